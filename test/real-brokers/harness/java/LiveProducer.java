import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Sends the words of each input line as one batch to partition 0, and prints each once it is acknowledged. Keeps trying while no one leads. */
public final class LiveProducer {
  public static void main(String[] arguments) throws Exception {
    var settings = new Properties();
    settings.put("bootstrap.servers", arguments[0]);
    settings.put("delivery.timeout.ms", "600000");
    settings.put("request.timeout.ms", "10000");
    settings.put("linger.ms", "60000");
    settings.put("reconnect.backoff.max.ms", "500");
    var lines = new BufferedReader(new InputStreamReader(System.in));
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (String line; (line = lines.readLine()) != null; ) {
        for (var text : line.split(" ")) {
          producer.send(new ProducerRecord<>(arguments[1], 0, "key", text), (sent, error) -> {
            System.out.println(error == null ? text : text + " failed: " + error);
          });
        }
        producer.flush();
      }
    }
  }
}
