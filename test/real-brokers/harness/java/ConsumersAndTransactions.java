import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Kafka's own clients, one command for each line of standard input, each answered with one line:
 * consume SERVERS GROUP TOPIC COUNT ISOLATION   reads so many records of partition 0, commits, and prints the offset of the first
 * begin SERVERS TRANSACTIONAL_ID TOPIC   writes one record in a transaction and leaves that open
 * commit   ends it
 * abort   aborts it
 * next TOPIC   writes one record in the next transaction of that producer
 */
public final class ConsumersAndTransactions {
    private static KafkaProducer<String, String> producer;

    public static void main(String[] args) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ");
            switch (words[0]) {
                case "consume" -> System.out.println(consume(words));
                case "begin" -> System.out.println(begin(words));
                case "abort" -> {
                    producer.abortTransaction();
                    System.out.println("aborted");
                }
                case "next" -> System.out.println(next(words[1]));
                default -> {
                    producer.commitTransaction();
                    System.out.println("committed");
                }
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static long consume(String[] words) {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", words[1]);
        properties.put("group.id", words[2]);
        properties.put("enable.auto.commit", "false");
        properties.put("auto.offset.reset", "earliest");
        properties.put("max.poll.records", "1");
        properties.put("isolation.level", words[5]);
        properties.put("key.deserializer", "org.apache.kafka.common.serialization.StringDeserializer");
        properties.put("value.deserializer", "org.apache.kafka.common.serialization.StringDeserializer");
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(properties)) {
            consumer.assign(List.of(new TopicPartition(words[3], 0)));
            long first = -1;
            for (int left = Integer.parseInt(words[4]); left > 0; ) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(500))) {
                    if (first < 0) first = record.offset();
                    left--;
                }
            }
            consumer.commitSync();
            return first;
        }
    }

    private static String begin(String[] words) throws Exception {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", words[1]);
        properties.put("transactional.id", words[2]);
        properties.put("acks", "all");
        properties.put("key.serializer", "org.apache.kafka.common.serialization.StringSerializer");
        properties.put("value.serializer", "org.apache.kafka.common.serialization.StringSerializer");
        producer = new KafkaProducer<>(properties);
        producer.initTransactions();
        return next(words[3]);
    }

    private static String next(String topic) throws Exception {
        producer.beginTransaction();
        return "offset " + producer.send(new ProducerRecord<>(topic, 0, "key", "in a transaction")).get().offset();
    }
}
