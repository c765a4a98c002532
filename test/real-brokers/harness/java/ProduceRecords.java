import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Kafka's own producer writes records for tests, one job for each line of standard input:
 * BOOTSTRAP_SERVER TOPIC COMPRESSION FROM COUNT plain|commit|abort
 * Record n has the key "key n", a value that begins with "TOPIC n" (every tenth: 200,000 bytes of it), the time 1,700,000,000,000 + n and a header.
 */
public final class ProduceRecords {
    public static void main(String[] args) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) run(line.split(" "));
        System.exit(0);
    }

    private static void run(String[] job) throws Exception {
        String topic = job[1];
        boolean transactional = !job[5].equals("plain");
        Properties properties = new Properties();
        properties.put("bootstrap.servers", job[0]);
        properties.put("compression.type", job[2]);
        properties.put("acks", "all");
        properties.put("linger.ms", "50");
        properties.put("batch.size", "400000");
        properties.put("max.request.size", "4000000");
        properties.put("key.serializer", "org.apache.kafka.common.serialization.StringSerializer");
        properties.put("value.serializer", "org.apache.kafka.common.serialization.StringSerializer");
        if (transactional) properties.put("transactional.id", "test-" + topic);
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(properties)) {
            if (transactional) {
                producer.initTransactions();
                producer.beginTransaction();
            }
            int from = Integer.parseInt(job[3]);
            for (int n = from; n < from + Integer.parseInt(job[4]); n++) {
                String value = topic + " " + n;
                if (n % 10 == 0) value = (value + ", ").repeat(200_000 / value.length()).substring(0, 200_000);
                ProducerRecord<String, String> record = new ProducerRecord<>(topic, 0, 1_700_000_000_000L + n, "key " + n, value);
                record.headers().add("n", Integer.toString(n).getBytes(StandardCharsets.UTF_8));
                producer.send(record);
            }
            producer.flush();
            if (job[5].equals("commit")) producer.commitTransaction();
            if (job[5].equals("abort")) producer.abortTransaction();
        }
    }
}
