import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A consumer that commits without leader epochs, as older clients do, so that it cannot detect a truncation after a restart.
 * Each input line is SERVERS TOPIC-PARTITION,... COMMAND. It is answered with one line: "ok" and the results, all separated
 * by tabs, or the exception. The commands:
 * start      reads the partitions from their beginning, and commits after each poll
 * stop
 * progress   for each partition with a commit: TOPIC-PARTITION OFFSET, and the values that it has processed since the start
 */
public final class StoppedGroup {
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Map<TopicPartition, Set<String>> processed = new HashMap<>();
    private static volatile boolean running;
    private static Thread reader;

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

    private static List<String> run(String[] words) throws Exception {
        Set<TopicPartition> partitions = new HashSet<>();
        for (String name : words[1].split(",")) {
            int dash = name.lastIndexOf('-');
            partitions.add(new TopicPartition(name.substring(0, dash), Integer.parseInt(name.substring(dash + 1))));
        }
        switch (words[2]) {
            case "start" -> {
                for (TopicPartition partition : partitions) processed.put(partition, new HashSet<>());
                running = true;
                reader = new Thread(() -> read(consumerOf(words[0]), partitions));
                reader.start();
            }
            case "stop" -> {
                running = false;
                reader.join();
            }
            case "progress" -> {
                try (var consumer = consumerOf(words[0])) {
                    return consumer.committed(partitions).entrySet().stream().filter(commit -> commit.getValue() != null)
                        .map(commit -> commit.getKey() + " " + commit.getValue().offset() + " " + String.join(" ", processed.get(commit.getKey())))
                        .toList();
                }
            }
            default -> throw new IllegalArgumentException(words[2]);
        }
        return List.of();
    }

    private static KafkaConsumer<String, String> consumerOf(String servers) {
        Map<String, Object> config = Map.of("bootstrap.servers", servers, "group.id", "stopped", "enable.auto.commit", false,
            "auto.offset.reset", "earliest", "request.timeout.ms", 5_000, "retry.backoff.ms", 500, "fetch.min.bytes", 65_536);
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    private static void read(KafkaConsumer<String, String> consumer, Set<TopicPartition> partitions) {
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        while (running) {
            try {
                for (var record : consumer.poll(PAUSE)) {
                    TopicPartition partition = new TopicPartition(record.topic(), record.partition());
                    processed.get(partition).add(record.value());
                    offsets.put(partition, new OffsetAndMetadata(record.offset() + 1));
                }
                consumer.commitSync(offsets, PAUSE);
            } catch (KafkaException unavailable) {
                // The brokers fail on purpose, and the next round commits again.
            }
        }
        consumer.close(Duration.ZERO);
    }
}
