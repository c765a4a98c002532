import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Kafka's own clients, which write the disks of RestartedNodes. Each topic has one partition, on broker 1.
 *
 * Words: SERVER create TOPIC KEY=VALUE... | SERVER delete TOPIC | SERVER trim TOPIC OFFSET | SERVER plain|commit|abort TOPIC KEY=VALUE...
 */
final class DiskWorkload {
    private static final int RECORDS_PER_BATCH = 2;

    /** After producing, it answers with the offsets that were acknowledged. */
    static String run(String[] words) throws Exception {
        Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", words[0], "retry.backoff.ms", "20"));
        String task = words[1];
        String topic = words[2];
        List<String> rest = List.of(words).subList(3, words.length);
        if (List.of("plain", "commit", "abort").contains(task)) return produce(settings, task, topic, rest);
        try (Admin admin = Admin.create(settings)) {
            if (task.equals("create")) {
                Map<String, String> configs = new HashMap<>();
                for (String pair : rest) configs.put(pair.split("=")[0], pair.split("=")[1]);
                admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(1))).configs(configs))).all().get();
            } else if (task.equals("delete")) {
                admin.deleteTopics(List.of(topic)).all().get();
            } else {
                RecordsToDelete before = RecordsToDelete.beforeOffset(Long.parseLong(rest.get(0)));
                admin.deleteRecords(Map.of(new TopicPartition(topic, 0), before)).all().get();
            }
        }
        return "done";
    }

    private static String produce(Map<String, Object> settings, String task, String topic, List<String> pairs) throws Exception {
        boolean isTransaction = !task.equals("plain");
        settings.putAll(Map.of("enable.idempotence", "true", "acks", "all", "linger.ms", "1000"));
        if (isTransaction) settings.put("transactional.id", "writer");
        List<String> offsets = new ArrayList<>();
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            if (isTransaction) {
                producer.initTransactions();
                producer.beginTransaction();
            }
            for (int from = 0; from < pairs.size(); from += RECORDS_PER_BATCH) {
                var sent = pairs.stream().skip(from).limit(RECORDS_PER_BATCH)
                    .map(pair -> producer.send(new ProducerRecord<>(topic, 0, pair.split("=")[0], pair.split("=")[1])))
                    .toList();
                producer.flush();
                for (var one : sent) offsets.add(String.valueOf(one.get().offset()));
            }
            if (task.equals("commit")) producer.commitTransaction();
            if (task.equals("abort")) producer.abortTransaction();
        }
        return String.join(" ", offsets);
    }
}
