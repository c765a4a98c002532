import java.io.BufferedReader;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import javax.management.ObjectName;
import org.apache.kafka.common.utils.Utils;

/**
 * Starts and kills Kafka nodes inside one JVM, since a warm start costs a tenth of a cold one. It reads one command from
 * each line of its standard input, with tabs between the words, and answers each with one line. It ends with its input.
 *
 * format WORD... | start NAME PROPERTIES LOG MS | zookeeper NAME FOLDER PORT LOG | state NAME | stop NAME | idle | kill |
 * sessions NAME | client WORD...
 */
public final class RestartedNodes {
    /** These threads belong to the JVM or to a static pool, whichever node happened to start them. */
    private static final Pattern SHARED = Pattern.compile("ForkJoinPool.*|CompletableFutureDelay.*|metrics-meter-tick.*|process reaper.*");
    /** Kafka exits after this line, but only at the end of a shutdown that may wait for minutes. */
    private static final Pattern FATAL = Pattern.compile("Fatal error during \\w+ startup");
    private static final Map<String, Node> NODES = new ConcurrentHashMap<>();
    private static final Set<String> OWN_DESCRIPTORS = new HashSet<>();

    /** All threads of one start. The group tells whose log a line belongs to, and who has called exit. */
    private static final class Node extends ThreadGroup {
        final OutputStream log;
        final CompletableFuture<String> outcome = new CompletableFuture<>();
        volatile boolean hasExited;
        volatile boolean isKilled;
        volatile Object server;
        volatile Thread failingThread;

        Node(String name, String logFile) throws IOException {
            super(name);
            log = new FileOutputStream(logFile);
        }

        void exited() {
            hasExited = true;
            outcome.complete("exits");
        }

        List<Thread> threads() {
            Thread[] all = new Thread[activeCount() + 64];
            List<Thread> own = new ArrayList<>(Arrays.asList(all).subList(0, enumerate(all)));
            own.removeIf(thread -> SHARED.matcher(thread.getName()).matches());
            return own;
        }

        @Override
        public void uncaughtException(Thread thread, Throwable error) {
            if (!isKilled) error.printStackTrace();
        }
    }

    public static void main(String[] args) throws Exception {
        PrintStream answers = System.out;
        System.setErr(new NodeLog());
        System.setOut(System.err);
        catchExits();
        Thread hurrying = new Thread(RestartedNodes::hurryShutdowns);
        hurrying.setDaemon(true);
        hurrying.start();
        // The JVM opens some sockets for itself when the first channel is closed.
        java.nio.channels.SocketChannel.open().close();
        preClose();
        OWN_DESCRIPTORS.addAll(descriptors().keySet());
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = commands.readLine()) != null; ) {
            try {
                answers.println(answer(line.split("\t")));
            } catch (Throwable error) {
                answers.println("failed " + (error + " " + error.getCause()).replace('\n', ' '));
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static String answer(String[] words) throws Exception {
        switch (words[0]) {
            case "start": return launch(words[1], words[3], Long.parseLong(words[4]), () -> startKafka(words[2]));
            case "zookeeper": return launch(words[1], words[4], 60_000, () -> startZooKeeper(words[2], Integer.parseInt(words[3])));
            case "format": return format(words);
            case "sessions": return awaitNoSessions(NODES.get(words[1]).server);
            case "state": return NODES.get(words[1]).hasExited ? "exits" : "starts";
            case "stop": return stop(NODES.get(words[1]));
            case "idle": return idle();
            case "kill": return kill();
            case "client": return DiskWorkload.run(Arrays.copyOfRange(words, 1, words.length));
            default: throw new IllegalArgumentException(words[0]);
        }
    }

    private static String launch(String name, String log, long deadlineMs, Callable<Object> start) throws IOException {
        Node node = new Node(name, log);
        Node before = NODES.put(name, node);
        if (before != null) NODES.put(name + System.nanoTime(), before);
        new Thread(node, () -> {
            try {
                node.server = start.call();
                node.outcome.complete("starts");
            } catch (Throwable error) {
                if (node.isKilled) return;
                Throwable cause = error instanceof InvocationTargetException ? error.getCause() : error;
                org.slf4j.LoggerFactory.getLogger("kafka.Kafka$").error("Exiting Kafka due to fatal exception", cause);
                node.exited();
            }
        }, "main").start();
        return node.outcome.completeOnTimeout("hangs", deadlineMs, TimeUnit.MILLISECONDS).join();
    }

    private static String format(String[] words) throws Exception {
        Method tool = KafkaNode.class.getDeclaredMethod("runStorageTool", String[].class);
        tool.setAccessible(true);
        Object code = tool.invoke(null, (Object) words);
        // Up to Kafka 3.6, that has replaced the exit procedure.
        catchExits();
        return code.equals(0) ? "done" : "failed with " + code;
    }

    /** Kafka's own main method builds its server in the same way. */
    private static Object startKafka(String properties) throws Exception {
        Class<?> main = Class.forName("kafka.Kafka$");
        Method build = main.getDeclaredMethod("buildServer", Properties.class);
        build.setAccessible(true);
        Object server = build.invoke(main.getField("MODULE$").get(null), Utils.loadProps(properties));
        server.getClass().getMethod("startup").invoke(server);
        return server;
    }

    /** Only Kafka 2 and 3 bring ZooKeeper along, so it is reached by reflection. */
    private static Object startZooKeeper(String folder, int port) throws Exception {
        Class<?> type = Class.forName("org.apache.zookeeper.server.ZooKeeperServer");
        Object server = type.getConstructor(File.class, File.class, int.class).newInstance(new File(folder), new File(folder), 200);
        Class<?> factories = Class.forName("org.apache.zookeeper.server.ServerCnxnFactory");
        Object factory = factories.getMethod("createFactory", InetSocketAddress.class, int.class)
            .invoke(null, new InetSocketAddress("127.0.0.1", port), 0);
        factories.getMethod("startup", type).invoke(factory, server);
        return server;
    }

    private static String awaitNoSessions(Object zooKeeper) throws Exception {
        Object database = zooKeeper.getClass().getMethod("getZKDatabase").invoke(zooKeeper);
        Method sessions = database.getClass().getMethod("getSessionWithTimeOuts");
        while (!((Map<?, ?>) sessions.invoke(database)).isEmpty()) Thread.sleep(20);
        return "done";
    }

    private static String stop(Node node) throws Exception {
        CompletableFuture<String> stopped = new CompletableFuture<>();
        new Thread(node, () -> {
            try {
                node.server.getClass().getMethod("shutdown").invoke(node.server);
                stopped.complete("done");
            } catch (Throwable error) {
                stopped.completeExceptionally(error);
            }
        }, "kafka-shutdown-hook").start();
        return stopped.get(120, TimeUnit.SECONDS);
    }

    /** Each reaper sleeps for up to a second before it notices its shutdown, and they are shut down one after the other. */
    private static void hurryShutdowns() {
        for (;; LockSupport.parkNanos(20_000_000)) {
            for (Thread thread : allThreads()) {
                if (!thread.getName().toLowerCase().contains("reaper")) continue;
                try {
                    if ((boolean) thread.getClass().getMethod("isShutdownInitiated").invoke(thread)) thread.interrupt();
                } catch (ReflectiveOperationException otherKind) {
                    // Such a thread ends in its own time.
                }
            }
        }
    }

    /** Waits until no node has had work for several looks in a row. A thread that waits for a core counts as working. */
    private static String idle() throws InterruptedException {
        long deadline = System.nanoTime() + 1_000_000_000L;
        for (int quiet = 0; quiet < 5; Thread.sleep(3)) {
            if (System.nanoTime() > deadline) return "busy";
            long[] ids = allThreads().stream().mapToLong(Thread::getId).toArray();
            quiet++;
            for (ThreadInfo info : ManagementFactory.getThreadMXBean().getThreadInfo(ids)) {
                if (info != null && info.getThreadState() == Thread.State.RUNNABLE && !info.isInNative()) quiet = 0;
            }
        }
        return "done";
    }

    /** Does to all nodes what SIGKILL does to a process. After any answer but "done", the JVM must be replaced. */
    @SuppressWarnings({"deprecation", "removal"})
    private static String kill() throws Exception {
        for (Node node : NODES.values()) node.isKilled = true;
        long deadline = System.nanoTime() + 3_000_000_000L;
        Set<Object> ended = new HashSet<>();
        for (List<Thread> left; !(left = allThreads()).isEmpty(); Thread.sleep(2)) {
            if (System.nanoTime() > deadline) return "survived " + left;
            for (Thread thread : left) endPoolOf(thread, ended);
            for (Thread thread : left) {
                thread.stop();
                thread.interrupt();
            }
        }
        for (Node node : NODES.values()) node.log.close();
        NODES.clear();
        releaseDescriptors();
        forgetMetrics();
        return "done";
    }

    /** A pool would replace each thread that dies. It is ended only once, since a stopped thread may keep its lock. */
    private static void endPoolOf(Thread thread, Set<Object> ended) throws ReflectiveOperationException {
        Object target = field(Thread.class, "target").get(thread);
        if (target == null || !target.getClass().getName().endsWith("ThreadPoolExecutor$Worker")) return;
        ExecutorService pool = (ExecutorService) field(target.getClass(), "this$0").get(target);
        if (ended.add(pool)) pool.shutdownNow();
    }

    /** Frees ports and locks. Each number stays taken, since the collector may still close it for its dead owner. */
    private static void releaseDescriptors() throws Exception {
        for (Map.Entry<String, String> open : descriptors().entrySet()) {
            String target = open.getValue();
            boolean isOfNode = target.startsWith("socket:") || target.startsWith(System.getProperty("nodes.folder"));
            if (!isOfNode || OWN_DESCRIPTORS.contains(open.getKey())) continue;
            FileDescriptor descriptor = new FileDescriptor();
            field(FileDescriptor.class, "fd").setInt(descriptor, Integer.parseInt(open.getKey()));
            preClose().invoke(null, descriptor);
        }
    }

    private static Method preClose() throws ReflectiveOperationException {
        Method method = Class.forName("sun.nio.ch.FileDispatcherImpl").getDeclaredMethod("preClose0", FileDescriptor.class);
        method.setAccessible(true);
        return method;
    }

    private static Map<String, String> descriptors() {
        Map<String, String> targets = new HashMap<>();
        for (String name : new File("/proc/self/fd").list()) {
            try {
                targets.put(name, Files.readSymbolicLink(Path.of("/proc/self/fd", name)).toString());
            } catch (IOException closed) {
                // The listing itself had one open.
            }
        }
        return targets;
    }

    /** Static registries would keep each dead node in memory, and Kafka logs its version only if its bean is new. */
    private static void forgetMetrics() throws Exception {
        Class<?> yammer = firstClass("org.apache.kafka.server.metrics.KafkaYammerMetrics", "kafka.metrics.KafkaYammerMetrics");
        var registry = (com.yammer.metrics.core.MetricsRegistry) yammer.getMethod("defaultRegistry").invoke(null);
        for (var name : new ArrayList<>(registry.allMetrics().keySet())) registry.removeMetric(name);
        var beans = ManagementFactory.getPlatformMBeanServer();
        for (String domain : List.of("kafka*:*", "org.apache.*:*")) {
            for (ObjectName name : beans.queryNames(new ObjectName(domain), null)) beans.unregisterMBean(name);
        }
    }

    /** A thread that calls exit or halt never returns, as in a process of its own. */
    private static void catchExits() throws Exception {
        Class<?> exit = firstClass("org.apache.kafka.common.utils.Exit", "org.apache.kafka.common.utils.internals.Exit");
        Class<?> procedure = Class.forName(exit.getName() + "$Procedure");
        Object ending = Proxy.newProxyInstance(exit.getClassLoader(), new Class<?>[] {procedure}, (proxy, called, values) -> {
            Node node = currentNode();
            if (node != null) node.exited();
            while (node != null && !node.isKilled) LockSupport.parkNanos(50_000_000);
            throw new ThreadDeath();
        });
        exit.getMethod("setExitProcedure", procedure).invoke(null, ending);
        exit.getMethod("setHaltProcedure", procedure).invoke(null, ending);
    }

    /** It has no buffer, in which a killed thread could leave its words for the next node. */
    private static final class NodeLog extends PrintStream {
        NodeLog() {
            super(OutputStream.nullOutputStream());
        }

        @Override
        public void println(Object line) {
            println(String.valueOf(line));
        }

        @Override
        public void println(String line) {
            Node node = currentNode();
            if (node == null) return;
            // Many of Kafka's loops catch everything, log it and go on. This ends them.
            if (node.isKilled) throw new ThreadDeath();
            try {
                node.log.write((line + "\n").getBytes(StandardCharsets.UTF_8));
            } catch (IOException error) {
                setError();
            }
            if (FATAL.matcher(line).find()) node.failingThread = Thread.currentThread();
        }

        /** The logger flushes after an entry's stack trace. An earlier exit would let a test read the log without its cause. */
        @Override
        public void flush() {
            Node node = currentNode();
            if (node != null && node.failingThread == Thread.currentThread()) node.exited();
        }
    }

    private static Node currentNode() {
        if (SHARED.matcher(Thread.currentThread().getName()).matches()) return null;
        ThreadGroup group = Thread.currentThread().getThreadGroup();
        while (group != null && !(group instanceof Node)) group = group.getParent();
        return (Node) group;
    }

    private static List<Thread> allThreads() {
        List<Thread> all = new ArrayList<>();
        for (Node node : NODES.values()) all.addAll(node.threads());
        return all;
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static Class<?> firstClass(String name, String otherwise) throws ClassNotFoundException {
        try {
            return Class.forName(name);
        } catch (ClassNotFoundException moved) {
            return Class.forName(otherwise);
        }
    }
}
