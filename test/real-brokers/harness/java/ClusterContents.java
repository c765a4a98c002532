import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Kafka's own clients, which put every kind of metadata into a cluster and report what they find of it. Each input line
 * is SERVERS COMMAND ARGUMENT. It is answered with one line: "ok" and the results, separated by tabs, or the exception.
 * fill TOPIC       gives partition 0 a committed offset, and adds settings, a SCRAM user and the ACL with which it reads
 * describe SASL    what the cluster holds, apart from the loaded topic; SASL is the address at which the user logs in
 * load TOPIC       begins to write to partition 0 with acks=all, 20 times a second
 * unload TOPIC     stops that, and gives the number of acknowledged writes, and then each failed or missing one
 */
public final class ClusterContents {
    private static final String USER = "reader";
    private static final String GROUP = "group";
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");

    private static final ConcurrentLinkedQueue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private static final ConcurrentLinkedQueue<String> failed = new ConcurrentLinkedQueue<>();
    private static volatile boolean isLoading;
    private static Thread loader;
    private static String filled;
    private static String loaded;

    public static void main(String[] args) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            try {
                System.out.println("ok\t" + String.join("\t", run(line.split(" "))));
            } catch (Exception error) {
                System.out.println(error.toString().replace('\n', ' '));
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static List<String> run(String[] words) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", words[0]);
        switch (words[1]) {
            case "fill" -> fill(config, words[2]);
            case "load" -> load(config, words[2]);
            case "describe" -> {
                return describe(config, words[2]);
            }
            case "unload" -> {
                isLoading = false;
                loader.join();
                List<String> results = new ArrayList<>(acknowledged);
                results.removeAll(read(config, new TopicPartition(words[2], 0)));
                results.addAll(failed);
                results.add(0, String.valueOf(acknowledged.size()));
                return results;
            }
            default -> throw new IllegalArgumentException(words[1]);
        }
        return List.of();
    }

    private static void fill(Map<String, Object> config, String topic) throws Exception {
        filled = topic;
        try (Admin admin = Admin.create(config)) {
            admin.incrementalAlterConfigs(Map.of(
                new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(set("max.message.bytes", "54321")),
                ALL_BROKERS, List.of(set("log.cleaner.backoff.ms", "12345")))).all().get();
            var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(USER, credential, USER))).all().get();
            admin.createAcls(List.of(new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:" + USER, "*", AclOperation.READ, AclPermissionType.ALLOW)))).all().get();
        }
        try (var consumer = consumer(with(config, Map.of("group.id", GROUP)))) {
            consumer.commitSync(Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(2)));
        }
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    }

    private static List<String> describe(Map<String, Object> config, String saslServer) throws Exception {
        List<String> facts = new ArrayList<>();
        try (Admin admin = Admin.create(config)) {
            var topics = new TreeMap<>(admin.describeTopics(admin.listTopics().names().get()).allTopicNames().get());
            for (var topic : topics.values()) {
                facts.add("topic " + topic.name() + " " + topic.topicId());
                if (topic.name().equals(loaded)) continue;
                for (var partition : topic.partitions()) {
                    var name = new TopicPartition(topic.name(), partition.partition());
                    facts.add("records " + name + " " + read(config, name));
                }
            }
            facts.add("offsets " + admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata().get());
            for (var resource : List.of(ALL_BROKERS, new ConfigResource(ConfigResource.Type.TOPIC, filled))) {
                admin.describeConfigs(List.of(resource)).all().get().get(resource).entries().stream()
                    .filter(entry -> entry.source().name().startsWith("DYNAMIC"))
                    .map(entry -> "setting " + entry.name() + "=" + entry.value()).sorted().forEach(facts::add);
            }
            facts.add("acls " + admin.describeAcls(AclBindingFilter.ANY).values().get());
        }
        var login = Map.<String, Object>of("bootstrap.servers", saslServer, "security.protocol", "SASL_PLAINTEXT",
            "sasl.mechanism", "SCRAM-SHA-256", "sasl.jaas.config",
            "org.apache.kafka.common.security.scram.ScramLoginModule required username=" + USER + " password=" + USER + ";");
        facts.add("user reads " + read(login, new TopicPartition(filled, 0)));
        return facts;
    }

    /** A write that is not acknowledged within ten seconds fails. */
    private static void load(Map<String, Object> config, String topic) throws Exception {
        var limits = Map.<String, Object>of("acks", "all", "request.timeout.ms", 5_000, "delivery.timeout.ms", 10_000, "linger.ms", 0);
        var producer = new KafkaProducer<>(with(config, limits), new StringSerializer(), new StringSerializer());
        producer.send(new ProducerRecord<>(topic, 0, null, "first")).get();
        loaded = topic;
        isLoading = true;
        loader = new Thread(() -> {
            try (producer) {
                for (int number = 0; isLoading; number++) {
                    String value = String.valueOf(number);
                    producer.send(new ProducerRecord<>(topic, 0, null, value), (sent, error) -> {
                        if (error == null) acknowledged.add(value);
                        else failed.add(value + ": " + error);
                    });
                    Thread.sleep(50);
                }
            } catch (Exception error) {
                failed.add(error.toString());
            }
        });
        loader.start();
    }

    private static List<String> read(Map<String, Object> config, TopicPartition partition) {
        try (var consumer = consumer(with(config, Map.of("auto.offset.reset", "earliest", "fetch.max.wait.ms", 20)))) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            List<String> values = new ArrayList<>();
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
            }
            return values;
        }
    }

    private static KafkaConsumer<String, String> consumer(Map<String, Object> config) {
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    private static Map<String, Object> with(Map<String, Object> config, Map<String, Object> more) {
        Map<String, Object> all = new HashMap<>(config);
        all.putAll(more);
        return all;
    }
}
