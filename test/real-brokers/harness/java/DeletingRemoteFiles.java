import java.io.File;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/** RemoteFiles that really deletes a segment when the broker asks for it. */
public final class DeletingRemoteFiles implements RemoteStorageManager {
    private final RemoteFiles files = new RemoteFiles();
    private File folder;

    @Override
    public void configure(Map<String, ?> configs) {
        files.configure(configs);
        folder = new File((String) configs.get("dir"));
    }

    @Override
    public void close() { }

    @Override
    public Optional<RemoteLogSegmentMetadata.CustomMetadata> copyLogSegmentData(
        RemoteLogSegmentMetadata segment, LogSegmentData data) throws RemoteStorageException {
        return files.copyLogSegmentData(segment, data);
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start) throws RemoteStorageException {
        return files.fetchLogSegment(segment, start);
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int end) throws RemoteStorageException {
        return files.fetchLogSegment(segment, start, end);
    }

    @Override
    public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type) throws RemoteStorageException {
        return files.fetchIndex(segment, type);
    }

    @Override
    public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) {
        String prefix = segment.remoteLogSegmentId().id() + ".";
        for (File file : folder.listFiles((parent, name) -> name.startsWith(prefix))) file.delete();
    }
}
