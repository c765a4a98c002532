import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Kafka's share consumer. For each line SERVERS GROUP TOPIC LAST of standard input, it acknowledges records until it
 * has seen offset LAST, leaves the group, and prints the offsets that it received. A new group starts at the log start.
 */
public final class ShareConsumers {
    public static void main(String[] args) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ");
            startAtEarliest(words[0], words[1]);
            System.out.println(consume(words[0], words[1], words[2], Long.parseLong(words[3])));
        }
        Runtime.getRuntime().halt(0);
    }

    private static void startAtEarliest(String servers, String group) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        var change = new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", servers))) {
            admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
        }
    }

    private static TreeSet<Long> consume(String servers, String group, String topic, long last) {
        Map<String, Object> config = Map.of("bootstrap.servers", servers, "group.id", group);
        TreeSet<Long> offsets = new TreeSet<>();
        long giveUpAt = System.currentTimeMillis() + 90_000;
        try (var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (!offsets.contains(last)) {
                if (System.currentTimeMillis() > giveUpAt) throw new IllegalStateException("received only " + offsets);
                consumer.poll(Duration.ofMillis(200)).forEach(record -> offsets.add(record.offset()));
            }
            consumer.commitSync();
        }
        return offsets;
    }
}
