import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One Kafka process of a test. Formats its storage and runs the server in one JVM, since starting JVMs is what costs. It
 * ends at once when its standard input ends: so no broker outlives the test run that started it, however that run ended.
 *
 * Arguments: start PROPERTIES | zookeeper PROPERTIES | format PROPERTIES KAFKA_STORAGE_ARGUMENT... | format-and-start PROPERTIES KAFKA_STORAGE_ARGUMENT...
 */
public final class KafkaNode {
    public static void main(String[] args) throws Exception {
        endWithStandardInput();
        String task = args[0];
        String properties = args[1];
        if (task.equals("zookeeper")) {
            // Only Kafka 3 brings it along.
            Class.forName("org.apache.zookeeper.server.quorum.QuorumPeerMain")
                .getMethod("main", String[].class)
                .invoke(null, (Object) new String[] {properties});
            return;
        }
        if (!task.equals("start")) {
            List<String> format = new ArrayList<>(List.of("format", "--ignore-formatted", "--config", properties));
            format.addAll(Arrays.asList(args).subList(2, args.length));
            int code = runStorageTool(format.toArray(new String[0]));
            if (code != 0 || task.equals("format")) System.exit(code);
        }
        kafka.Kafka.main(new String[] {properties});
    }

    /** kafka-storage in this JVM; gives its exit code. By reflection: no two lines of Kafka have the same. */
    private static int runStorageTool(String[] arguments) throws Exception {
        Class<?> tool = Class.forName("kafka.tools.StorageTool");
        for (Method method : tool.getMethods()) {
            if (!method.getName().equals("execute")) continue;
            boolean takesOutput = method.getParameterCount() == 2;
            return (int) (takesOutput ? method.invoke(null, arguments, System.out) : method.invoke(null, (Object) arguments));
        }
        // Up to Kafka 3.6 there is only main, which ends the JVM: it throws instead.
        Class<?> exit = Class.forName("org.apache.kafka.common.utils.Exit");
        Class<?> procedure = Class.forName("org.apache.kafka.common.utils.Exit$Procedure");
        Object throwing = Proxy.newProxyInstance(exit.getClassLoader(), new Class<?>[] {procedure}, (proxy, called, values) -> {
            throw new Ended((int) values[0]);
        });
        exit.getMethod("setExitProcedure", procedure).invoke(null, throwing);
        try {
            tool.getMethod("main", String[].class).invoke(null, (Object) arguments);
            return 0;
        } catch (InvocationTargetException failed) {
            if (failed.getCause() instanceof Ended) return ((Ended) failed.getCause()).code;
            throw failed;
        } finally {
            exit.getMethod("resetExitProcedure").invoke(null);
        }
    }

    private static final class Ended extends Error {
        final int code;

        Ended(int code) {
            this.code = code;
        }
    }

    private static void endWithStandardInput() {
        Thread watcher = new Thread(() -> {
            try {
                while (System.in.read() >= 0) { }
            } catch (IOException gone) {
                // as good as the end
            }
            Runtime.getRuntime().halt(137);
        }, "ends-with-standard-input");
        watcher.setDaemon(true);
        watcher.start();
    }
}
