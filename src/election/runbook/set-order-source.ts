/**
 * `SetOrder.java`: sets orders of replicas with Kafka's own admin client. kafka-reassign-partitions refuses every list with a broker that is down ("Unknown
 * broker id", ReassignPartitionsCommand.verifyBrokerIds; measured on 4.4.0), and the controller accepts it.
 */
export const SET_ORDER_SOURCE = `import java.io.*;
import java.util.*;
import com.fasterxml.jackson.databind.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.TopicPartition;

/** SetOrder FILE SERVERS [CLIENT_PROPERTIES]: FILE is one of kafka-reassign-partitions. */
public class SetOrder {
  public static void main(String[] args) throws Exception {
    Properties client = new Properties();
    if (args.length > 2) try (InputStream in = new FileInputStream(args[2])) { client.load(in); }
    client.put("bootstrap.servers", args[1]);
    Map<TopicPartition, Optional<NewPartitionReassignment>> orders = new HashMap<>();
    for (JsonNode one : new ObjectMapper().readTree(new File(args[0])).get("partitions")) {
      List<Integer> replicas = new ArrayList<>();
      for (JsonNode id : one.get("replicas")) replicas.add(id.asInt());
      TopicPartition partition = new TopicPartition(one.get("topic").asText(), one.get("partition").asInt());
      orders.put(partition, Optional.of(new NewPartitionReassignment(replicas)));
    }
    try (Admin admin = Admin.create(client)) { admin.alterPartitionReassignments(orders).all().get(); }
  }
}
`
