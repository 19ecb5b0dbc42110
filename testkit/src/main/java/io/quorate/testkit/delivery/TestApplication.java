// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.internal.ClusterFiles;
import io.quorate.testkit.cluster.internal.OpenClusters;
import io.quorate.testkit.cluster.internal.jvm.NodeProcess;
import io.quorate.testkit.cluster.internal.jvm.PausedProcess;
import io.quorate.testkit.cluster.internal.spec.NodeJava;
import io.quorate.testkit.internal.ApplicationProperties;
import io.quorate.testkit.load.WorkloadException;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * An application that a {@link DeliveryCheck} runs as a child process, so that the check can kill it with SIGKILL. The process uses the
 * test's JDK and working directory, and ends with the test's JVM. Configure this object from one thread, before the check runs.
 *
 * <p>The application gets the address and the security settings of the test cluster:
 *
 * <ul>
 *   <li>as the properties of Spring Boot (including the properties for each kind of client), Spring Cloud Stream, Quarkus and Micronaut
 *   <li>as system properties with Kafka's names, such as {@code bootstrap.servers} and {@code kafka.bootstrap.servers}
 *   <li>as environment variables, such as {@code BOOTSTRAP_SERVERS} and {@code KAFKA_BOOTSTRAP_SERVERS}
 *   <li>through placeholders such as <code>${bootstrap.servers}</code>, which you can use in arguments, JVM options, system properties and
 *       environment variables
 * </ul>
 *
 * <p><b>Broker addresses that the application reads from any other setting are not redirected to the test cluster.</b> Set them to
 * <code>${bootstrap.servers}</code> yourself. You must do so for the application's custom properties, and for an address that is configured
 * on an individual Quarkus or Micronaut channel or client. If the application runs from a jar, you must also do so for an address that is
 * configured on an individual Spring Cloud Stream binding or named binder.
 *
 * <p>If a client from the kafka-clients library has a bootstrap address outside the test cluster, a Java agent stops the client before it
 * connects, and the check fails. The agent allows two kinds of outside address. The first is any {@code host:port} that appears in the text
 * that you pass to {@link #args}, {@link #jvmOptions}, {@link #systemProperty} or {@link #environment}. The second is the address of
 * another {@link TestCluster} in the test's JVM, provided that the other cluster is open when the application starts. The check's
 * {@link DeliveryReport} names the outside addresses that clients used.
 *
 * <p>The placeholder <code>${quorate.instance}</code> resolves to 1 in the first instance of the application. It resolves to 2 in a
 * {@linkplain DeliveryCheck#allowSecondInstance second instance}, even after that instance is restarted.
 *
 * <p>The check lowers the connection timeout of Spring Boot's database connection pool from 30 s to 1 s, so that the application's
 * database calls fail quickly while the database is down.
 */
public final class TestApplication {
    /** The prefixes of Kafka's settings in the system properties of plain clients, Quarkus and Micronaut. */
    private static final List<String> PREFIXES =
            List.of("", "kafka.", "kafka-streams.", "mp.messaging.connector.smallrye-kafka.");

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^}]+)}");
    private static final Pattern COLLECTOR = Pattern.compile("-XX:\\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC");
    static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);

    private final List<String> launch;
    private final List<String> args = new ArrayList<>();
    private final List<String> jvmOptions = new ArrayList<>();
    private final Map<String, String> properties = new HashMap<>();
    private final Map<String, String> environment = new HashMap<>();
    private volatile @Nullable Path directory;
    private volatile @Nullable NodeProcess process;
    private volatile @Nullable NodeProcess second;
    private volatile @Nullable ApplicationClients clients;
    private volatile @Nullable ApplicationLog log;
    private volatile int instance = 1;
    private int runs;

    private TestApplication(String... launch) {
        this.launch = List.of(launch);
    }

    /**
     * Describes an application on the test's class path. That class path includes test classes and resources. If the test runs on the
     * module path, its Java modules are added to the application's class path.
     *
     * <p>In Kotlin, {@code ShopApplication::class.java} also finds a top-level {@code main} in {@code ShopApplication.kt}. For a
     * {@code main} in another file, such as {@code Main.kt}, pass {@code Class.forName("shop.MainKt")}.
     *
     * @param mainClass the class with the {@code main} method
     * @return the application, not yet started
     */
    public static TestApplication of(Class<?> mainClass) {
        return new TestApplication("-cp", classPath(mainClass), mainClassName(mainClass));
    }

    /** Kotlin compiles top-level functions into a class that Kotlin source cannot name. */
    private static String mainClassName(Class<?> given) {
        String ofFile = given.getName() + "Kt";
        boolean topLevel = given.getResource("/" + ofFile.replace('.', '/') + ".class") != null
                && Stream.of(given.getMethods())
                        .noneMatch(method -> method.getName().equals("main"));
        return topLevel ? ofFile : given.getName();
    }

    /**
     * Describes an application that {@code java -jar} starts, such as a Spring Boot jar.
     *
     * @param jar the executable jar
     * @return the application, not yet started
     * @throws IllegalArgumentException if there is no such file
     */
    public static TestApplication ofJar(Path jar) {
        if (!Files.isRegularFile(jar)) {
            throw new IllegalArgumentException(
                    "There is no jar at " + jar.toAbsolutePath() + ". Package the application before this test runs.");
        }
        return new TestApplication("-jar", jar.toAbsolutePath().toString());
    }

    /**
     * Adds arguments to pass to {@code main}.
     *
     * @param arguments the arguments
     * @return this application
     */
    public TestApplication args(String... arguments) {
        args.addAll(List.of(arguments));
        return this;
    }

    /**
     * Adds JVM options. Unless the options say otherwise, the JVM uses the serial collector and only the C1 compiler, because this
     * combination starts fastest.
     *
     * @param options the options, such as {@code -Xmx256m}
     * @return this application
     */
    public TestApplication jvmOptions(String... options) {
        jvmOptions.addAll(List.of(options));
        return this;
    }

    /**
     * Sets a system property. By default, the application gets the security settings of the cluster's super user. If you set a Kafka
     * security setting here, your value is also used in every framework property and environment variable for that setting. For example,
     * this call runs the application as another principal: {@code cluster.principal("shop").forEach(application::systemProperty)}.
     *
     * @param name the name
     * @param value the value, which is converted to text
     * @return this application
     */
    public TestApplication systemProperty(String name, Object value) {
        properties.put(
                Objects.requireNonNull(name, "name"),
                value instanceof Password secret ? secret.value() : value.toString());
        return this;
    }

    /**
     * Sets an environment variable. The process inherits the test's variables, except {@code KAFKA_*} and variables that set JVM options.
     * An inherited variable that holds broker addresses, such as {@code AUDIT_KAFKA_SERVERS}, is redirected to the test cluster.
     *
     * @param name the name
     * @param value the value
     * @return this application
     */
    public TestApplication environment(String name, String value) {
        environment.put(Objects.requireNonNull(name, "name"), Objects.requireNonNull(value, "value"));
        return this;
    }

    /**
     * Prepares a new run, with a new log and new files for the agent. Clients may use the cluster's bootstrap servers and the given
     * addresses of its nodes.
     */
    synchronized void prepare(TestCluster cluster, List<String> nodes) {
        requireStopped();
        instance = 1;
        runs++;
        log = new ApplicationLog(cluster, directory().resolve("log-" + runs));
        clients = new ApplicationClients(
                directory(),
                cluster.clientConfig().get("bootstrap.servers") + " " + nodes,
                args + " " + jvmOptions + " " + properties + " " + environment);
    }

    ApplicationLog log() {
        return Objects.requireNonNull(log);
    }

    ApplicationClients clients() {
        return Objects.requireNonNull(clients);
    }

    /** Returns once the process exists. If the application then fails, {@link #isAlive} and {@link #logTail} show it. */
    synchronized void start(TestCluster cluster) {
        requireStopped();
        if (clients == null) {
            prepare(cluster, List.of());
        }
        process = launch(cluster, instance);
    }

    private void requireStopped() {
        if (isAlive()) {
            throw new IllegalStateException(
                    "The application is already running. Give each check its own TestApplication.");
        }
    }

    synchronized NodeProcess startSecond(TestCluster cluster) {
        NodeProcess started = launch(cluster, 2);
        second = started;
        return started;
    }

    /** The second instance takes the place of the first, which has ended. */
    synchronized void promoteSecond() {
        process = second;
        second = null;
        instance = 2;
    }

    private NodeProcess launch(TestCluster cluster, int number) {
        Map<String, Object> client = new HashMap<>(cluster.clientConfig());
        Map<String, Object> ofCluster = ApplicationProperties.connection(client);
        properties.forEach((name, value) -> client.put(name, resolve(value, ofCluster)));
        Map<String, Object> connection = ApplicationProperties.connection(client);
        Map<String, String> variables = new HashMap<>();
        System.getenv().forEach((name, value) -> {
            if (ApplicationClients.namesBrokers(name, value)) {
                variables.put(name, String.valueOf(connection.get("bootstrap.servers")));
            }
        });
        connection.forEach((key, value) -> Stream.of(key, "kafka." + key)
                .forEach(name -> variables.put(name.toUpperCase(Locale.ROOT).replace('.', '_'), value.toString())));
        Map<String, Object> placeholders = new HashMap<>(connection);
        placeholders.put("quorate.instance", number);
        environment.forEach((name, value) -> variables.put(name, resolve(value, placeholders)));
        // A file keeps passwords out of the process list, and takes a class path of any length.
        Path options = directory().resolve("options");
        try {
            Files.write(
                    options,
                    prepareArgumentFileText(connection, placeholders)
                            .getBytes(Charset.forName(System.getProperty("native.encoding"))));
        } catch (IOException e) {
            throw new WorkloadException("The application was not started: cannot write " + options + ": " + e, e);
        }
        List<String> command =
                new ArrayList<>(List.of(NodeJava.current().executable().toString(), "@" + options));
        args.forEach(argument -> command.add(resolve(argument, placeholders)));
        NodeProcess started = NodeProcess.start(command, Path.of("").toAbsolutePath(), log().file(), variables);
        // Windows has no shell for the watchdog, which leaves the shutdown hook.
        if (File.separatorChar == '/') {
            PausedProcess.killWhenThisJvmExits(started.pid());
        }
        return started;
    }

    /** False on Windows, where the request would be a kill. */
    boolean canTerminate() {
        return Objects.requireNonNull(process).handle().supportsNormalTermination();
    }

    /** Sends SIGTERM, and SIGKILL after the grace period of Kubernetes. Returns whether the process ended before that. */
    boolean terminate() {
        NodeProcess running = Objects.requireNonNull(process);
        List<ProcessHandle> descendants = running.handle().descendants().toList();
        running.askToStop();
        boolean ended = running.awaitEnd(EXIT_TIMEOUT);
        killWithDescendants(running);
        descendants.forEach(ProcessHandle::destroyForcibly);
        return ended;
    }

    /** Sends SIGKILL to each instance that runs and the processes that it started, and waits for its exit. */
    synchronized void kill() {
        killWithDescendants(second);
        killWithDescendants(process);
    }

    static void killWithDescendants(@Nullable NodeProcess running) {
        if (running == null || !running.isAlive()) {
            return;
        }
        List<ProcessHandle> descendants = running.handle().descendants().toList();
        running.kill();
        descendants.forEach(ProcessHandle::destroyForcibly);
        if (!running.awaitEnd(EXIT_TIMEOUT)) {
            throw new WorkloadException(
                    "Process " + running.pid() + " of the application did not exit on SIGKILL.", null);
        }
    }

    boolean isAlive() {
        NodeProcess running = process;
        return running != null && running.isAlive();
    }

    /** The end of what all its processes wrote to standard output and error, indented. */
    String logTail() {
        return log == null ? "    (not started)" : log().tail();
    }

    private Path directory() {
        if (directory == null) {
            ClusterFiles files = ClusterFiles.in(null);
            OpenClusters.add(this, () -> {
                kill();
                files.deleteUnlessKept();
            });
            directory = files.directory();
        }
        return directory;
    }

    /** The content of the launcher's argument file. Of two options for the same setting, the later one counts. */
    private String prepareArgumentFileText(Map<String, Object> connection, Map<String, Object> placeholders)
            throws IOException {
        Map<String, Object> all = new HashMap<>(ApplicationProperties.of(connection));
        PREFIXES.forEach(prefix -> connection.forEach((key, value) -> all.put(prefix + key, value)));
        all.put("quarkus.kafka-streams.bootstrap-servers", connection.get("bootstrap.servers"));
        all.put(ApplicationProperties.CHILD, true);
        all.put("spring.datasource.hikari.connection-timeout", 1_000);
        properties.forEach((name, value) -> all.put(name, resolve(value, placeholders)));
        List<String> options = new ArrayList<>();
        String chosen = jvmOptions + " " + environment.values();
        if (!COLLECTOR.matcher(chosen).find()) {
            options.add("-XX:+UseSerialGC");
        }
        if (!chosen.contains("Tiered")) {
            options.add("-XX:TieredStopAtLevel=1");
        }
        all.forEach((name, value) -> options.add("-D" + name + "=" + value));
        jvmOptions.forEach(option -> options.add(resolve(option, placeholders)));
        options.add(clients().prepareProcess());
        options.addAll(launch);
        return options.stream()
                .map(option -> option.replaceAll("[\\\\\"]", "\\\\$0")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r"))
                .collect(Collectors.joining("\"\n\"", "\"", "\"\n"));
    }

    /** Replaces the known placeholders. Unknown ones stay, since they may be the application's. */
    private static String resolve(String text, Map<String, Object> placeholders) {
        return PLACEHOLDER
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        String.valueOf(placeholders.getOrDefault(found.group(1), found.group()))));
    }

    /**
     * The class path for the child process, from this JVM's class loaders, modules and class path. A manifest-only jar needs no special
     * handling: the child follows its {@code Class-Path} as this JVM does.
     */
    private static String classPath(Class<?> mainClass) {
        List<URI> locations = new ArrayList<>();
        for (ClassLoader loader = mainClass.getClassLoader(); loader != null; loader = loader.getParent()) {
            if (loader instanceof URLClassLoader isolated) {
                Stream.of(isolated.getURLs())
                        .forEach(url -> locations.add(URI.create(url.toString().replace(" ", "%20"))));
            }
        }
        ModuleLayer.boot()
                .configuration()
                .modules()
                .forEach(module -> module.reference().location().ifPresent(locations::add));
        List<String> entries = new ArrayList<>();
        // Build tools patch the test classes into the module under test.
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("--patch-module="))
                .forEach(option -> entries.add(option.split("=", 3)[2]));
        locations.stream()
                .filter(uri -> "file".equals(uri.getScheme()))
                .forEach(uri -> entries.add(Path.of(uri).toString()));
        entries.add(System.getProperty("java.class.path", ""));
        return entries.stream().filter(entry -> !entry.isEmpty()).collect(Collectors.joining(File.pathSeparator));
    }
}
