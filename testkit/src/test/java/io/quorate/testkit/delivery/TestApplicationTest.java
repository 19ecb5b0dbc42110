// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.internal.Await;
import io.quorate.testkit.cluster.internal.jvm.NodeProcess;
import io.quorate.testkit.time.Time;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.kafka.KafkaProperties;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** The applications only print their settings, and create no client. */
class TestApplicationTest {
    private static final String SERVERS = "127.0.0.1:1,127.0.0.1:2";
    private static final String LOGIN = "Login required password=\"a\\b $1 #c\";";
    private static final Duration WAIT = Duration.ofSeconds(60);

    private final List<TestApplication> started = new ArrayList<>();

    /** Prints each argument, and the system property and environment variable of that name, and waits. */
    public static final class Echo {
        private Echo() {}

        public static void main(String[] args) throws InterruptedException {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> System.out.println("shutdown hook")));
            for (String name : args) {
                System.out.println(name + "=" + System.getProperty(name, System.getenv(name)));
            }
            for (String option : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
                if (option.startsWith("-X")) {
                    System.out.println(option);
                }
            }
            System.out.println("pid " + ProcessHandle.current().pid() + " ready");
            Thread.sleep(120_000);
        }
    }

    /** Stands for a test's JVM: starts an application, and ends without running its shutdown hooks. */
    public static final class Parent {
        private Parent() {}

        public static void main(String[] args) {
            TestApplication child = TestApplication.of(Echo.class).args("AUDIT_KAFKA_SERVERS");
            child.start(cluster());
            System.out.println(awaitReady(child));
            Runtime.getRuntime().halt(0);
        }
    }

    public static final class Boot {
        public static void main(String[] args) {
            Environment environment = new SpringApplicationBuilder(Boot.class)
                    .bannerMode(Banner.Mode.OFF)
                    .logStartupInfo(false)
                    .run(args)
                    .getEnvironment();
            Binder binder = Binder.get(environment);
            KafkaProperties kafka =
                    binder.bind("spring.kafka", KafkaProperties.class).get();
            Stream.of(
                            kafka.buildProducerProperties(null),
                            kafka.buildConsumerProperties(null),
                            kafka.buildAdminProperties(null),
                            kafka.buildStreamsProperties(null))
                    .forEach(client -> System.out.println(
                            "client " + client.get("bootstrap.servers") + " " + client.get("security.protocol")));
            System.out.println("binder " + environment.getProperty("spring.cloud.stream.kafka.binder.brokers"));
            System.out.println("named " + environment.getProperty(System.getProperty("named")));
            System.out.println("ready");
        }
    }

    public static final class TopLevel {}

    /** What Kotlin makes of a top-level {@code main} in {@code TopLevel.kt}. */
    public static final class TopLevelKt {
        private TopLevelKt() {}

        public static void main(String[] args) {
            System.out.println("top-level main ready");
        }
    }

    /** Other top-level functions must not hide the {@code main} of {@link Echo}. */
    public static final class EchoKt {}

    @AfterEach
    void kill() {
        started.forEach(TestApplication::kill);
    }

    @Test
    void givesTheAddressAndSecuritySettingsButNoTuning() {
        TestApplication application = TestApplication.of(Echo.class)
                .args(
                        "bootstrap.servers",
                        "kafka.bootstrap.servers",
                        "KAFKA_BOOTSTRAP_SERVERS",
                        "kafka.sasl.jaas.config")
                .args("kafka.retry.backoff.ms", "own", "OWN", "option", "${security.protocol}", "@literal")
                .systemProperty("own", "${bootstrap.servers} ${other}")
                .environment("OWN", "${bootstrap.servers}")
                .jvmOptions("-Doption=${bootstrap.servers}");

        assertThat(run(application).lines().map(String::strip))
                .contains(
                        "bootstrap.servers=" + SERVERS,
                        "kafka.bootstrap.servers=" + SERVERS,
                        "KAFKA_BOOTSTRAP_SERVERS=" + SERVERS,
                        "kafka.sasl.jaas.config=" + LOGIN,
                        "kafka.retry.backoff.ms=null",
                        "own=" + SERVERS + " ${other}",
                        "OWN=" + SERVERS,
                        "option=" + SERVERS,
                        "SASL_PLAINTEXT=null",
                        "@literal=null",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1");
    }

    @Test
    void theUsersOptionsAndPrincipalWin() {
        TestApplication application = TestApplication.of(Echo.class)
                .args("spring.kafka.properties[sasl.jaas.config]")
                .systemProperty("sasl.jaas.config", new Password("shop"))
                .jvmOptions("-XX:+UseParallelGC", "-XX:-TieredCompilation");

        assertThat(run(application))
                .contains("[sasl.jaas.config]=shop", "-XX:+UseParallelGC")
                .doesNotContain("SerialGC", "TieredStopAtLevel");
    }

    @Test
    void killsAJarWithoutShutdownHooksAndStartsItAgain(@TempDir Path directory) throws IOException {
        TestApplication application = TestApplication.ofJar(
                jar(directory.resolve("my app.jar"), "Main-Class", Echo.class.getName(), Echo.class));
        long pid = pid(run(application));
        assertThatThrownBy(() -> application.start(cluster())).hasMessageContaining("already running");

        application.kill();

        assertThat(application.isAlive()).isFalse();
        assertThat(ProcessHandle.of(pid)).isEmpty();
        assertThat(application.logTail()).doesNotContain("shutdown hook");
        application.start(cluster());
        assertThat(application.isAlive()).isTrue();
    }

    @Test
    void startsATopLevelMainOfKotlin() {
        assertThat(run(TestApplication.of(TopLevel.class))).contains("top-level main");
    }

    @Test
    void theLogSaysWhyAnApplicationDidNotStart() {
        TestApplication application = TestApplication.of(TestApplicationTest.class);

        application.start(cluster());

        assertThat(Await.until(Time.system(), WAIT, () -> !application.isAlive()))
                .isTrue();
        assertThat(application.logTail()).contains("main(String[] args)");
    }

    @Test
    void onlyVariablesWithTheAddressOfBrokersAreReplaced() {
        assertThat(Map.of(
                        "SPRING_KAFKA_BOOTSTRAPSERVERS",
                        "a:1, b:2",
                        "AUDIT_BOOTSTRAP_SERVERS",
                        "SASL_SSL://a:1",
                        "BROKERS",
                        "[::1]:1"))
                .allSatisfy((name, value) -> assertThat(ApplicationClients.namesBrokers(name, value))
                        .as(name)
                        .isTrue());
        assertThat(Map.of(
                        "SHOP_KAFKA_TOPIC",
                        "orders",
                        "SHOP_KAFKA_UI",
                        "http://a:1",
                        "SHOP_KAFKA_SCHEMA_REGISTRY",
                        "a:1",
                        "MQTT_BROKERS",
                        "a:1"))
                .allSatisfy((name, value) -> assertThat(ApplicationClients.namesBrokers(name, value))
                        .as(name)
                        .isFalse());
    }

    @Test
    void theAgentLoadsFromADirectoryWithAnEqualsSign(@TempDir Path directory) throws IOException {
        Path files = Files.createDirectory(directory.resolve("label=my linux"));
        String agent = new ApplicationClients(files, SERVERS, "").prepareProcess();

        assertThat(run(TestApplication.of(Echo.class).jvmOptions(agent))).contains("ready");
    }

    @Test
    void aMissingJarIsRefused(@TempDir Path directory) {
        assertThatThrownBy(() -> TestApplication.ofJar(directory.resolve("shop.jar")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("shop.jar");
    }

    @Test
    @Tag("sweep")
    void overridesEveryAddressOfASpringBootApplication(@TempDir Path directory) throws IOException {
        String named = "spring.cloud.stream.binders.east.environment.spring.cloud.stream.kafka.binder.brokers";
        Path file = Files.write(
                directory.resolve("shop.properties"),
                Stream.of(
                                "spring.kafka.producer.bootstrap-servers",
                                "spring.kafka.consumer.properties.bootstrap.servers",
                                "spring.kafka.admin.properties[bootstrap.servers]",
                                "spring.kafka.streams.bootstrapServers[0]",
                                "spring.cloud.stream.kafka.binder.brokers",
                                named)
                        .map(name -> name + "=production")
                        .toList());
        // The first is how a jar runs, which does not have the testkit on its class path.
        for (boolean hasTestkit : List.of(false, true)) {
            String log = run(TestApplication.of(Boot.class)
                    .args("--spring.config.location=" + file)
                    .systemProperty("named", named)
                    .systemProperty("quorate.testkit.application", hasTestkit));

            assertThat(log.lines().map(String::strip))
                    .contains("binder " + SERVERS, "named " + (hasTestkit ? SERVERS : "production"))
                    .filteredOn(line -> line.startsWith("client "))
                    .hasSize(4)
                    .containsOnly("client " + SERVERS + " SASL_PLAINTEXT");
        }
    }

    @Test
    @Tag("sweep")
    void endsWithAParentThatHasAManifestOnlyJar(@TempDir Path directory) throws IOException {
        String entries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry).toUri().toString())
                .collect(Collectors.joining(" "));

        assertChildEndsWithParent(
                directory,
                "-cp",
                jar(directory.resolve("booter.jar"), "Class-Path", entries).toString());
    }

    @Test
    @Tag("sweep")
    void findsClassesOnTheModulePath(@TempDir Path directory) throws IOException {
        // As Surefire runs the tests of a module: the classes are patched into it, and are not on the class path.
        Path module = jar(directory.resolve("shop.jar"), "Automatic-Module-Name", "shop");
        Map<Boolean, String> entries = Stream.of(
                        System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .collect(Collectors.partitioningBy(
                        entry -> entry.endsWith(".jar"), Collectors.joining(File.pathSeparator)));

        assertChildEndsWithParent(
                directory,
                "--module-path=" + module,
                "--add-modules=shop,ALL-DEFAULT",
                "--patch-module",
                "shop=" + entries.get(false),
                "--class-path=" + entries.get(true));
    }

    private void assertChildEndsWithParent(Path directory, String... options) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(List.of(options));
        command.add(Parent.class.getName());
        Path log = directory.resolve("log");
        NodeProcess parent = NodeProcess.start(command, directory, log, Map.of("AUDIT_KAFKA_SERVERS", "127.0.0.1:3"));
        try {
            assertThat(parent.awaitEnd(WAIT)).isTrue();
        } finally {
            parent.kill();
        }
        assertThat(Files.readString(log)).contains("AUDIT_KAFKA_SERVERS=" + SERVERS);
        ProcessHandle.of(pid(Files.readString(log)))
                .map(NodeProcess::takeOver)
                .ifPresent(child -> assertThat(child.awaitEnd(WAIT)).isTrue());
    }

    private String run(TestApplication application) {
        started.add(application);
        application.start(cluster());
        return awaitReady(application);
    }

    private static String awaitReady(TestApplication application) {
        Await.until(Time.system(), WAIT, () -> application.logTail().contains("ready\n") || !application.isAlive());
        assertThat(application.logTail()).contains("ready\n");
        return application.logTail();
    }

    private static long pid(String log) {
        assertThat(log).contains("ready");
        return Long.parseLong(Pattern.compile("pid (\\d+)")
                .matcher(log)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
    }

    static TestCluster cluster() {
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                SERVERS,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.jaas.config",
                new Password(LOGIN),
                "retry.backoff.ms",
                20);
        return (TestCluster) Proxy.newProxyInstance(
                TestCluster.class.getClassLoader(),
                new Class<?>[] {TestCluster.class},
                (proxy, method, values) -> config);
    }

    private static Path jar(Path file, String attribute, String value, Class<?>... classes) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue(attribute, value);
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            for (Class<?> type : classes) {
                String name = type.getName().replace('.', '/') + ".class";
                jar.putNextEntry(new JarEntry(name));
                try (InputStream in = type.getResourceAsStream("/" + name)) {
                    in.transferTo(jar);
                }
            }
        }
        return file;
    }
}
