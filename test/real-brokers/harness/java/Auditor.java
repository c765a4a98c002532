import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Kafka's own clients, which check a topic after a recovery. Each input line is SERVERS TOPIC COMMAND. It is answered with
 * one line: "ok" and the results, all separated by tabs, or the exception. The commands:
 * read PARTITION          the values that a read_committed consumer gets
 * write PARTITION VALUE   with acks=all
 * probe PARTITION         writes a record, reads the log up to it with read_committed, and commits; gives the values before it
 * overrides               NAME=VALUE of each setting of the topic itself
 * id                      the topic's id
 * commit PARTITION OFFSET commits for the group "audited"
 * committed PARTITION     the offset of that group, if it has one
 * delete                  deletes the topic
 */
public final class Auditor {
    /** The time limit of each part of a probe. */
    private static final int PROBE_MS = 20_000;

    public static void main(String[] args) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            try {
                System.out.println("ok" + run(line.split(" ")).stream().map(one -> "\t" + one).collect(Collectors.joining()));
            } catch (Exception error) {
                System.out.println(error.toString().replace('\n', ' '));
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static List<Integer> brokers(String ids) {
        return List.of(ids.split(",")).stream().map(Integer::valueOf).toList();
    }

    private static List<String> run(String[] words) throws Exception {
        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", words[0]));
        String topic = words[1];
        switch (words[2]) {
            case "read" -> {
                return read(config, new TopicPartition(topic, Integer.parseInt(words[3])));
            }
            case "probe" -> {
                return probe(config, new TopicPartition(topic, Integer.parseInt(words[3])));
            }
            case "write" -> {
                config.putAll(Map.of("acks", "all", "linger.ms", 0, "delivery.timeout.ms", 60_000));
                try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                    producer.send(new ProducerRecord<>(topic, Integer.parseInt(words[3]), null, words[4])).get();
                }
            }
            case "overrides" -> {
                try (Admin admin = Admin.create(config)) {
                    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
                    return admin.describeConfigs(List.of(resource)).all().get().get(resource).entries().stream()
                        .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                        .map(entry -> entry.name() + "=" + entry.value()).sorted().toList();
                }
            }
            case "id" -> {
                try (Admin admin = Admin.create(config)) {
                    return List.of(admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).topicId().toString());
                }
            }
            case "commit", "committed" -> {
                config.putAll(Map.of("group.id", "audited", "enable.auto.commit", false, "default.api.timeout.ms", PROBE_MS));
                TopicPartition partition = new TopicPartition(topic, Integer.parseInt(words[3]));
                try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                    if (words[2].equals("commit")) consumer.commitSync(Map.of(partition, new OffsetAndMetadata(Long.parseLong(words[4]))));
                    OffsetAndMetadata committed = consumer.committed(Set.of(partition)).get(partition);
                    if (committed != null) return List.of(String.valueOf(committed.offset()));
                }
            }
            case "create" -> {
                try (Admin admin = Admin.create(config)) {
                    admin.createTopics(List.of(new NewTopic(topic, Map.of(0, brokers(words[3]))))).all().get();
                }
            }
            case "grow" -> {
                try (Admin admin = Admin.create(config)) {
                    NewPartitions more = NewPartitions.increaseTo(Integer.parseInt(words[3]), List.of(brokers(words[4])));
                    admin.createPartitions(Map.of(topic, more)).all().get();
                }
            }
            case "delete" -> {
                try (Admin admin = Admin.create(config)) {
                    admin.deleteTopics(List.of(topic)).all().get();
                }
            }
            default -> throw new IllegalArgumentException(words[2]);
        }
        return List.of();
    }

    private static List<String> probe(Map<String, Object> config, TopicPartition partition) throws Exception {
        config.putAll(Map.of("request.timeout.ms", PROBE_MS / 4, "default.api.timeout.ms", PROBE_MS, "max.block.ms", PROBE_MS,
            "delivery.timeout.ms", PROBE_MS, "acks", "all", "linger.ms", 0));
        long written;
        var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        try {
            var record = new ProducerRecord<>(partition.topic(), partition.partition(), "probe", "probe");
            written = producer.send(record).get(PROBE_MS, TimeUnit.MILLISECONDS).offset();
        } finally {
            producer.close(Duration.ZERO);
        }
        config.putAll(Map.of("group.id", "probe-" + System.nanoTime(), "enable.auto.commit", false, "isolation.level", "read_committed",
            "auto.offset.reset", "earliest", "fetch.max.wait.ms", 20));
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            List<String> values = new ArrayList<>();
            long deadline = System.currentTimeMillis() + PROBE_MS;
            while (consumer.position(partition) <= written) {
                if (System.currentTimeMillis() > deadline) {
                    throw new IllegalStateException("a consumer stops at offset " + consumer.position(partition) + " of " + written);
                }
                for (var record : consumer.poll(Duration.ofMillis(200))) if (record.offset() < written) values.add(record.value());
            }
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(written + 1)));
            return values;
        }
    }

    private static List<String> read(Map<String, Object> config, TopicPartition partition) {
        config.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest", "fetch.max.wait.ms", 20));
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            List<String> values = new ArrayList<>();
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
            }
            return values;
        }
    }
}
