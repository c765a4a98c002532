import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.InvalidPathException;
import java.nio.file.Paths;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;

/**
 * Finds how far the batches of each segment are intact. It runs on a broker's host for host-segment-check.ts, because
 * Java is the only program there that computes CRC-32C. It only reads, and judges nothing: segment-flaws.ts goes on
 * from the byte at which this stops. After a change, run "node build/compile-java.mjs".
 *
 * The arguments are the number of threads, a number of bytes and the segments. It prints a dot whenever it has read that
 * many bytes. At its end it prints a line for each segment: the size of the intact batches, the offset that follows
 * them, whether they show compaction, and whether only zeros follow them.
 */
public final class SegmentCheck implements Runnable {
  private static final int HEADER_BYTES = 61;
  /** The CRC covers a batch from this byte on. */
  private static final int CRC_START = 21;

  private static final AtomicInteger nextSegment = new AtomicInteger();
  private static final AtomicLong bytesRead = new AtomicLong();
  private static long bytesPerDot;
  private static String[] arguments;
  private static String[] lines;

  private final ByteBuffer buffer = ByteBuffer.allocateDirect(1024 * 1024);
  private final CRC32C crc = new CRC32C();

  public static void main(String[] given) throws InterruptedException {
    arguments = given;
    bytesPerDot = Long.parseLong(given[1]);
    lines = new String[given.length - 2];
    Thread[] readers = new Thread[Integer.parseInt(given[0])];
    for (int index = 0; index < readers.length; index++) {
      readers[index] = new Thread(new SegmentCheck());
      readers[index].start();
    }
    for (Thread reader : readers) reader.join();
    System.out.println();
    System.out.println(String.join("\n", lines));
  }

  @Override
  public void run() {
    for (int index = nextSegment.getAndIncrement(); index < lines.length; index = nextSegment.getAndIncrement()) {
      lines[index] = check(arguments[index + 2]);
    }
  }

  private String check(String segment) {
    long intactBytes = 0;
    long endOffset = Long.parseLong(segment.substring(segment.lastIndexOf('/') + 1).substring(0, 20));
    boolean showsCompaction = false;
    boolean isRestZero = false;
    try (FileChannel file = FileChannel.open(Paths.get(segment))) {
      buffer.limit(0);
      while (fill(file, HEADER_BYTES)) {
        int at = buffer.position();
        long baseOffset = buffer.getLong(at);
        long size = 12L + buffer.getInt(at + 8);
        int leaderEpoch = buffer.getInt(at + 12);
        byte magic = buffer.get(at + 16);
        long storedCrc = Integer.toUnsignedLong(buffer.getInt(at + 17));
        int attributes = Short.toUnsignedInt(buffer.getShort(at + 21));
        long offsets = buffer.getInt(at + 23) + 1L;
        long records = Integer.toUnsignedLong(buffer.getInt(at + 57));
        boolean isHeader = magic == 2 && size >= HEADER_BYTES && leaderEpoch >= -1 && attributes <= 0x7f;
        if (!isHeader || baseOffset < endOffset || offsets < 1 || records > offsets) break;
        buffer.position(at + CRC_START);
        if (crcOfNext(file, size - CRC_START) != storedCrc) break;
        showsCompaction |= baseOffset > endOffset || records < offsets;
        intactBytes += size;
        endOffset = baseOffset + offsets;
      }
      isRestZero = isZeroFrom(file, intactBytes);
    } catch (IOException | InvalidPathException unreadable) {
      // The caller reads on from the last intact batch, and meets the error itself.
    }
    return String.format(Locale.ROOT, "%d %d %b %b", intactBytes, endOffset, showsCompaction, isRestZero);
  }

  /** Returns -1 if the file ends before these bytes do. */
  private long crcOfNext(FileChannel file, long bytes) throws IOException {
    crc.reset();
    for (long left = bytes; left > 0; ) {
      if (!fill(file, 1)) return -1;
      int limit = buffer.limit();
      int piece = (int) Math.min(left, buffer.remaining());
      buffer.limit(buffer.position() + piece);
      crc.update(buffer);
      buffer.limit(limit);
      left -= piece;
    }
    return crc.getValue();
  }

  private boolean isZeroFrom(FileChannel file, long position) throws IOException {
    file.position(position);
    buffer.limit(0);
    while (fill(file, 1)) {
      if (buffer.get() != 0) return false;
    }
    return true;
  }

  /** Reads until the buffer has this many bytes left. Returns false if the file ends first. */
  private boolean fill(FileChannel file, int wanted) throws IOException {
    while (buffer.remaining() < wanted) {
      buffer.compact();
      int count = file.read(buffer);
      buffer.flip();
      if (count < 0) return false;
      long before = bytesRead.getAndAdd(count);
      if ((before + count) / bytesPerDot > before / bytesPerDot) printDot();
    }
    return true;
  }

  private static void printDot() {
    System.out.print('.');
    // The connection is closed, so no one waits for the result.
    if (System.out.checkError()) System.exit(1);
  }
}
