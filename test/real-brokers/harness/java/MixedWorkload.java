import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Kafka's own clients on all partitions of some topics. Each input line is SERVERS TOPIC,... COMMAND, answered with
 * "ok" and the results, between tabs. A record reads TOPIC-PARTITION OFFSET KEY VALUE. The commands:
 * write CODEC plain|commit|abort LABEL COUNT   COUNT records for each partition, with five keys
 * trim OFFSET                                  DeleteRecords
 * ends                                         TOPIC-PARTITION START END
 * read                                         all that a read_committed consumer gets
 * join GROUP RESET                             the same for a group member, which commits what it has read
 */
public final class MixedWorkload {
    public static void main(String[] args) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            try {
                List<String> results = new ArrayList<>(List.of("ok"));
                run(line.split(" "), results);
                System.out.println(String.join("\t", results));
            } catch (Exception error) {
                System.out.println(error.toString().replace('\n', ' '));
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static void run(String[] words, List<String> results) throws Exception {
        Map<String, Object> client = Map.of("bootstrap.servers", words[0]);
        List<String> topics = List.of(words[1].split(","));
        Map<String, Object> config = new HashMap<>(client);
        config.putAll(Map.of("isolation.level", "read_committed", "enable.auto.commit", false, "fetch.max.wait.ms", 50));
        if (words[2].equals("join")) config.putAll(Map.of("group.id", words[3], "auto.offset.reset", words[4]));
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> partitions = new ArrayList<>();
            for (String topic : topics) {
                for (PartitionInfo info : consumer.partitionsFor(topic)) {
                    partitions.add(new TopicPartition(topic, info.partition()));
                }
            }
            switch (words[2]) {
                case "write" -> write(client, partitions, words[3], words[4], words[5], Integer.parseInt(words[6]));
                case "trim" -> trim(client, partitions, Long.parseLong(words[3]));
                case "ends" -> {
                    Map<TopicPartition, Long> starts = consumer.beginningOffsets(partitions);
                    consumer.endOffsets(partitions).forEach((at, end) -> results.add(at + " " + starts.get(at) + " " + end));
                }
                case "read" -> {
                    consumer.assign(partitions);
                    consumer.seekToBeginning(partitions);
                    readToEnd(consumer, partitions, results);
                }
                case "join" -> {
                    consumer.subscribe(topics);
                    readToEnd(consumer, partitions, results);
                    consumer.commitSync();
                }
                default -> throw new IllegalArgumentException(words[2]);
            }
        }
    }

    private static void write(
        Map<String, Object> client, List<TopicPartition> partitions, String codec, String ending, String label, int count
    ) throws Exception {
        boolean isTransaction = !ending.equals("plain");
        Map<String, Object> config = new HashMap<>(client);
        config.put("compression.type", codec);
        if (isTransaction) config.put("transactional.id", "workload");
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            if (isTransaction) {
                producer.initTransactions();
                producer.beginTransaction();
            }
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (TopicPartition at : partitions) {
                for (int n = 0; n < count; n++) {
                    sent.add(producer.send(new ProducerRecord<>(at.topic(), at.partition(), "k" + n % 5, label + "/" + n)));
                }
            }
            for (Future<RecordMetadata> answer : sent) answer.get();
            if (ending.equals("commit")) producer.commitTransaction();
            if (ending.equals("abort")) producer.abortTransaction();
        }
        if (!isTransaction) return;
        try (var next = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            // This returns once the markers of the last transaction are written.
            next.initTransactions();
        }
    }

    private static void trim(Map<String, Object> client, List<TopicPartition> partitions, long offset) throws Exception {
        Map<TopicPartition, RecordsToDelete> before = new HashMap<>();
        for (TopicPartition at : partitions) before.put(at, RecordsToDelete.beforeOffset(offset));
        try (Admin admin = Admin.create(client)) {
            admin.deleteRecords(before).all().get();
        }
    }

    private static void readToEnd(
        KafkaConsumer<String, String> consumer, List<TopicPartition> partitions, List<String> results
    ) {
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
        do {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                String name = record.topic() + "-" + record.partition();
                results.add(name + " " + record.offset() + " " + record.key() + " " + record.value());
            }
        } while (consumer.assignment().size() < partitions.size()
            || partitions.stream().anyMatch(at -> consumer.position(at) < ends.get(at)));
    }
}
