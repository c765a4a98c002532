import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;

/**
 * Applications on a topic of one partition, which a test starts and stops. Each input line is SERVERS TOPIC NAME COMMAND, where
 * NAME is also the group. It is answered with one line: "ok" and the results, all separated by tabs, or the exception. The commands:
 * producer           starts to send the values 0, 1, 2 ... with acks=all, 50 a second
 * withEpochs         starts a consumer that commits its position, which includes the leader epoch
 * withoutEpochs      starts a consumer that commits bare offsets, as many frameworks do
 * streams STATE-DIR  starts a Kafka Streams application with exactly-once, which copies each record to the topic NAME-output
 * stop               closes the application
 * handled            the values that were acknowledged to it, or handed to it, over all its runs
 * committed          the group's offset and leader epoch
 */
public final class Applications {
    private static final int PAUSE_MS = 20;
    /** Longer than any incident, so that the producer never gives up. */
    private static final int PATIENCE_MS = 900_000;
    /** The shortest that brokers allow. A closed Streams application stays a member of its group for this long. */
    private static final int SESSION_MS = 6_000;

    private static final Map<String, AutoCloseable> running = new HashMap<>();
    private static final Map<String, Queue<String>> handled = new ConcurrentHashMap<>();

    public static void main(String[] args) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            try {
                List<String> results = run(line.split(" "));
                System.out.println(results.isEmpty() ? "ok" : "ok\t" + String.join("\t", results));
            } catch (Exception error) {
                System.out.println(error.toString().replace('\n', ' '));
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static List<String> run(String[] words) throws Exception {
        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", words[0], "reconnect.backoff.max.ms", 500));
        TopicPartition partition = new TopicPartition(words[1], 0);
        String name = words[2];
        Queue<String> values = handled.computeIfAbsent(name, absent -> new ConcurrentLinkedQueue<>());
        switch (words[3]) {
            case "producer" -> running.put(name, produce(config, partition, values));
            case "withEpochs" -> running.put(name, consume(config, partition, name, true, values));
            case "withoutEpochs" -> running.put(name, consume(config, partition, name, false, values));
            case "streams" -> running.put(name, stream(config, partition, name, words[4], values));
            case "stop" -> running.remove(name).close();
            case "handled" -> {
                return List.copyOf(values);
            }
            case "committed" -> {
                try (Admin admin = Admin.create(config)) {
                    OffsetAndMetadata at = admin.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata().get().get(partition);
                    return List.of(Long.toString(at.offset()), at.leaderEpoch().map(String::valueOf).orElse("none"));
                }
            }
            default -> throw new IllegalArgumentException(words[3]);
        }
        return List.of();
    }

    private static AutoCloseable produce(Map<String, Object> config, TopicPartition to, Queue<String> acknowledged) {
        config.putAll(Map.of("acks", "all", "linger.ms", 0, "delivery.timeout.ms", PATIENCE_MS, "max.block.ms", PATIENCE_MS));
        var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        int[] next = {0};
        return repeat(producer, () -> {
            String value = Integer.toString(next[0]++);
            producer.send(new ProducerRecord<>(to.topic(), value), (sent, error) -> {
                if (error == null) acknowledged.add(value);
            });
        });
    }

    private static AutoCloseable consume(Map<String, Object> config, TopicPartition from, String group, boolean withEpochs, Queue<String> values) {
        config.putAll(Map.of("group.id", group, "auto.offset.reset", "earliest", "enable.auto.commit", false, "fetch.min.bytes", 1_000));
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(from.topic()));
        return repeat(consumer, () -> {
            var records = consumer.poll(Duration.ofMillis(200)).records(from);
            if (records.isEmpty()) return;
            records.forEach(record -> values.add(record.value()));
            if (withEpochs) consumer.commitSync();
            else consumer.commitSync(Map.of(from, new OffsetAndMetadata(records.get(records.size() - 1).offset() + 1)));
        });
    }

    private static AutoCloseable stream(Map<String, Object> config, TopicPartition from, String name, String stateDir, Queue<String> values) {
        config.putAll(Map.of("application.id", name, "processing.guarantee", StreamsConfig.EXACTLY_ONCE_V2, "state.dir", stateDir,
            "commit.interval.ms", 500, "session.timeout.ms", SESSION_MS, "heartbeat.interval.ms", 1_000));
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(from.topic(), Consumed.with(Serdes.String(), Serdes.String()))
            .peek((key, value) -> values.add(value))
            .to(name + "-output", Produced.with(Serdes.String(), Serdes.String()));
        KafkaStreams streams = new KafkaStreams(builder.build(), new StreamsConfig(config));
        streams.setUncaughtExceptionHandler(error -> StreamThreadExceptionResponse.REPLACE_THREAD);
        streams.start();
        return streams;
    }

    /** Repeats the work in a thread. Closing the result ends the thread, and then the client. */
    private static AutoCloseable repeat(AutoCloseable client, Runnable work) {
        AtomicBoolean isStopped = new AtomicBoolean();
        Thread thread = new Thread(() -> {
            while (!isStopped.get()) {
                try {
                    Thread.sleep(PAUSE_MS);
                    work.run();
                } catch (KafkaException | InterruptedException error) {
                    System.err.println(error);
                }
            }
        });
        thread.start();
        return () -> {
            isStopped.set(true);
            thread.join();
            client.close();
        };
    }
}
