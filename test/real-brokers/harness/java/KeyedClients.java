import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Kafka's own clients on partition 0 of a topic. Each input line is SERVERS TOPIC COMMAND, answered with one line.
 * A record is KEY=VALUE, or KEY for a tombstone. The commands:
 * write RECORD...   in the topic's open transaction, if it has one
 * begin, commit, abort
 * read              prints what a read_committed consumer gets
 * delete OFFSET     DeleteRecords
 * set NAME VALUE    changes the topic's configuration
 */
public final class KeyedClients {
    private static final Map<String, KafkaProducer<String, String>> TRANSACTIONS = new HashMap<>();

    public static void main(String[] args) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            try {
                System.out.println(run(List.of(line.split(" "))));
            } catch (Exception error) {
                System.out.println(error);
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static String run(List<String> words) throws Exception {
        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", words.get(0)));
        String topic = words.get(1);
        TopicPartition partition = new TopicPartition(topic, 0);
        switch (words.get(2)) {
            case "begin" -> {
                config.putAll(Map.of("transactional.id", topic, "transaction.timeout.ms", 900_000));
                TRANSACTIONS.put(topic, producer(config));
                TRANSACTIONS.get(topic).initTransactions();
                TRANSACTIONS.get(topic).beginTransaction();
            }
            case "commit" -> TRANSACTIONS.remove(topic).commitTransaction();
            case "abort" -> TRANSACTIONS.remove(topic).abortTransaction();
            case "write" -> {
                KafkaProducer<String, String> open = TRANSACTIONS.get(topic);
                KafkaProducer<String, String> producer = open == null ? producer(config) : open;
                for (String record : words.subList(3, words.size())) {
                    String[] parts = record.split("=");
                    producer.send(new ProducerRecord<>(topic, 0, parts[0], parts.length > 1 ? parts[1] : null)).get();
                }
                if (open == null) producer.close();
            }
            case "delete" -> {
                try (Admin admin = Admin.create(config)) {
                    RecordsToDelete before = RecordsToDelete.beforeOffset(Long.parseLong(words.get(3)));
                    admin.deleteRecords(Map.of(partition, before)).all().get();
                }
            }
            case "set" -> {
                try (Admin admin = Admin.create(config)) {
                    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
                    ConfigEntry entry = new ConfigEntry(words.get(3), words.get(4));
                    AlterConfigOp change = new AlterConfigOp(entry, AlterConfigOp.OpType.SET);
                    admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
                }
            }
            case "read" -> {
                return read(config, partition);
            }
            default -> throw new IllegalArgumentException(words.get(2));
        }
        return "ok";
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> config) {
        config.put("linger.ms", 0);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    private static String read(Map<String, Object> config, TopicPartition partition) {
        config.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            List<String> records = new ArrayList<>();
            while (consumer.position(partition) < end) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
                    records.add(record.value() == null ? record.key() : record.key() + "=" + record.value());
                }
            }
            return String.join(" ", records);
        }
    }
}
