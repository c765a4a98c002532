import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * An application that runs through an incident: SERVERS TOPIC:PARTITIONS[:transactional|:large]...
 * A producer with acks=all sends the values 0, 1, 2 ... to each partition, 50 a second, under the key "key (value % 5)". A consumer
 * group of one member reads them. The first values of a large topic are padded to 128 MiB in all, and come before all others.
 * A line on standard input ends the producer, and the end of the input ends the program. It prints:
 * acknowledged TOPIC-PARTITION OFFSET VALUE TIMESTAMP     in a transactional topic, once the commit is acknowledged
 * aborted TOPIC-PARTITION VALUE                           its transaction is never asked to commit
 * processed TOPIC-PARTITION OFFSET VALUE
 * error TEXT       a send or a poll has failed
 * flushed          the producer has ended, and every send has its answer
 */
public final class LiveLoad {
    private static final int KEYS = 5;
    /** If set, each key gets this many values and is never used again, so that later records do not hide the loss of a key. */
    private static final Integer VALUES_PER_KEY = Integer.getInteger("valuesPerKey");
    private static final int VALUES_PER_TRANSACTION = 5;
    private static final int PADDED_VALUES = 1_024;
    /** It has no zeros, so that a zeroed sector always damages it. */
    private static final byte[] PADDING = "x".repeat(128 * 1_024).getBytes();
    private static final int SLOWDOWN = Integer.getInteger("slowdown", 1);
    private static final int FIRST_VALUE = Integer.getInteger("firstValue", 0);
    private static final int PAUSE_MS = 20 * SLOWDOWN;
    private static final int RETRY_MS = Math.min(100 * SLOWDOWN, 1_000);
    /**
     * This has to exceed the pause between retries. A client returns to its bootstrap servers only while every broker that it knows is in its reconnect
     * backoff, and a producer that looks for its transaction coordinator checks that only after the pause.
     */
    private static final int RECONNECT_MS = Math.max(500, 2 * RETRY_MS);
    /** Longer than any incident, so that the clients never give up. */
    private static final int PATIENCE_MS = 900_000;

    private static volatile boolean producing = true;

    public static void main(String[] args) throws Exception {
        List<TopicPartition> partitions = new ArrayList<>();
        List<TopicPartition> transactional = new ArrayList<>();
        List<TopicPartition> large = new ArrayList<>();
        for (String topic : List.of(args).subList(1, args.length)) {
            String[] parts = topic.split(":");
            List<TopicPartition> list = topic.endsWith(":transactional") ? transactional : partitions;
            for (int index = 0; index < Integer.parseInt(parts[1]); index++) {
                list.add(new TopicPartition(parts[0], index));
                if (topic.endsWith(":large")) large.add(new TopicPartition(parts[0], index));
            }
        }
        Map<String, Object> common = Map.of("bootstrap.servers", args[0], "reconnect.backoff.max.ms", RECONNECT_MS, "request.timeout.ms", 10_000,
            "retry.backoff.ms", RETRY_MS);
        new Thread(() -> produce(new HashMap<>(common), partitions, large)).start();
        new Thread(() -> consume(new HashMap<>(common), partitions)).start();
        if (!transactional.isEmpty()) new Thread(() -> transact(new HashMap<>(common), transactional)).start();
        while (System.in.read() >= 0) producing = false;
        Runtime.getRuntime().halt(0);
    }

    private static void produce(Map<String, Object> config, List<TopicPartition> partitions, List<TopicPartition> large) {
        config.putAll(Map.of("acks", "all", "linger.ms", 0, "delivery.timeout.ms", PATIENCE_MS, "max.block.ms", PATIENCE_MS));
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (TopicPartition to : large) {
                for (int n = FIRST_VALUE; n < FIRST_VALUE + PADDED_VALUES; n++) {
                    var padded = record(to, n);
                    padded.headers().add("padding", PADDING);
                    send(producer, padded);
                }
            }
            producer.flush();
            for (int n = FIRST_VALUE; producing; n++) {
                for (TopicPartition to : partitions) send(producer, record(to, large.contains(to) ? PADDED_VALUES + n : n));
                Thread.sleep(PAUSE_MS);
            }
        } catch (Exception error) {
            report(error);
        }
        System.out.println("flushed");
    }

    private static void send(KafkaProducer<String, String> producer, ProducerRecord<String, String> record) {
        producer.send(record, (sent, error) -> {
            if (error == null) System.out.println(acknowledgement(sent, Integer.parseInt(record.value())));
            else report(error);
        });
    }

    /** Aborts every third transaction. After an error, a new producer takes over, as it does when an application restarts. */
    private static void transact(Map<String, Object> config, List<TopicPartition> partitions) {
        config.putAll(Map.of("transactional.id", "load", "linger.ms", 0, "delivery.timeout.ms", PATIENCE_MS, "max.block.ms", PATIENCE_MS));
        int value = FIRST_VALUE;
        while (producing) {
            var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
            try {
                Thread.sleep(PAUSE_MS);
                producer.initTransactions();
                for (int transaction = 1; producing; transaction++) {
                    boolean aborts = transaction % 3 == 0;
                    List<String> acknowledgements = new ArrayList<>();
                    producer.beginTransaction();
                    for (int sent = 0; sent < VALUES_PER_TRANSACTION; sent++) {
                        value++;
                        for (TopicPartition to : partitions) {
                            if (aborts) System.out.println("aborted " + to + " " + value);
                            acknowledgements.add(acknowledgement(producer.send(record(to, value)).get(), value));
                        }
                        Thread.sleep(PAUSE_MS);
                    }
                    if (aborts) {
                        producer.abortTransaction();
                    } else {
                        producer.commitTransaction();
                        acknowledgements.forEach(System.out::println);
                    }
                }
            } catch (Exception error) {
                report(error);
            } finally {
                producer.close(Duration.ZERO);
            }
        }
    }

    private static ProducerRecord<String, String> record(TopicPartition to, int value) {
        int key = VALUES_PER_KEY == null ? value % KEYS : value / VALUES_PER_KEY;
        return new ProducerRecord<>(to.topic(), to.partition(), "key " + key, Integer.toString(value));
    }

    private static String acknowledgement(RecordMetadata sent, int value) {
        return "acknowledged " + sent.topic() + "-" + sent.partition() + " " + sent.offset() + " " + value + " " + sent.timestamp();
    }

    private static void consume(Map<String, Object> config, List<TopicPartition> partitions) {
        String group = "load-" + partitions.get(0).topic() + (FIRST_VALUE == 0 ? "" : "-" + FIRST_VALUE);
        // The member keeps its partitions while the coordinator is away, so only a truncation makes it read a record twice.
        config.putAll(Map.of("group.id", group, "auto.offset.reset", "earliest",
            "auto.commit.interval.ms", 200 * SLOWDOWN, "session.timeout.ms", PATIENCE_MS, "max.poll.interval.ms", PATIENCE_MS,
            "heartbeat.interval.ms", 1_000, "fetch.max.wait.ms", 100 * SLOWDOWN));
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(partitions.stream().map(TopicPartition::topic).distinct().toList());
        while (true) {
            try {
                for (var record : consumer.poll(Duration.ofMillis(200))) {
                    System.out.println("processed " + record.topic() + "-" + record.partition() + " " + record.offset() + " " + record.value());
                }
            } catch (Exception error) {
                report(error);
            }
        }
    }

    private static void report(Exception error) {
        System.out.println("error " + error.toString().replace('\n', ' '));
    }
}
