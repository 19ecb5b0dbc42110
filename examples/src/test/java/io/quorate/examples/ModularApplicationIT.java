// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.Artifacts;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.testkit.security.Security;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The jars on the module path: an application requires ours, and ours require what is behind them. */
class ModularApplicationIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(
            TestCluster.builder().nodes(1).security(Security.saslScram().overTls()));

    private static final String DEPENDENCIES =
            ".*/(kafka-clients|zstd-jni|lz4-java|snappy-java|slf4j-api|jspecify|jackson-core|fastcsv|j2html|resilience4j-[a-z]+)-[0-9.-]+\\.jar";

    private static final Map<String, String> SOURCES = Map.of("module-info.java", """
            module shop {
                requires io.quorate.reassignment;
                requires io.quorate.upgrade;
            }
            """, "shop/Shop.java", """
            package shop;

            import io.quorate.Quorate;
            import io.quorate.cluster.*;
            import io.quorate.reassignment.Reassignments;
            import io.quorate.records.RecordQuery;
            import io.quorate.topic.*;
            import io.quorate.topic.apply.TopicReconciler;
            import io.quorate.topology.ClusterTopology;
            import io.quorate.upgrade.version.ReleaseTable;
            import java.time.*;
            import java.util.*;
            import org.apache.kafka.clients.admin.Admin;

            public class Shop {
                public static void main(String[] args) {
                    // Port 1 of this machine: nobody answers, and the verdict says so.
                    try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:1"))) {
                        Quorate quorate = Quorate.connector().callTimeout(Duration.ofSeconds(1)).using(admin);
                        System.out.println(quorate.health().findingIds());
                        System.out.println(Reassignments.of(quorate) != null && ReleaseTable.builtIn() != null);
                        System.out.println(Quorate.using(admin).topics().plan(twoReplicas(), Mode.REASSIGN).describe());
                        System.out.println(ClusterTopology.builder(ClusterTopology.randomClusterId())
                                .release("4.3.1").combined(1, 2, 3).build().html().startsWith("<"));
                    }
                    try (Quorate quorate = Quorate.connect(java.nio.file.Path.of(args[0]))) {
                        quorate.records().forEach(RecordQuery.text("compressed"), read -> System.out.println(read.value()));
                    }
                }

                /** Core finds what copies replicas in the other module. */
                private static TopicReport twoReplicas() {
                    Endpoint nobody = new Endpoint("127.0.0.1", 1);
                    Partition partition = Partition.builder(0)
                            .leader(1).replicas(List.of(1)).isr(List.of(1)).build();
                    ClusterState state = ClusterState.builder("here", Instant.EPOCH)
                            .brokers(Observed.present(
                                    List.of(new Broker(1, nobody, null, false), new Broker(2, nobody, null, false))))
                            .topics(Observed.present(Map.of("a", Topic.builder("a").partition(partition).build())))
                            .build();
                    return TopicPolicies.builder()
                            .topic(TopicPolicy.named("a").replicationFactor(2).build()).build().validate(state);
                }
            }
            """);

    private static final String YAML_SOURCE = """
            package shop;

            import io.quorate.topic.yaml.*;

            public class Shop {
                public static void main(String[] args) {
                    var policies = TopicPolicyFile.parse("topics: {orders: {partitions: 12}}", "topics.yaml");
                    System.out.println(TopicPolicyFile.format(policies));
                    try {
                        TopicPolicyFile.parse("topics:\\n  orders: ]", "broken.yaml");
                    } catch (TopicPolicyFileException e) {
                        System.out.println(e.getMessage());
                    }
                }
            }
            """;

    @Test
    void requiresOurJarsAlone(@TempDir Path directory) throws Exception {
        TestCluster cluster = KAFKA.cluster();
        cluster.admin()
                .createTopics(List.of(new NewTopic("compressed", 1, (short) 1)))
                .all()
                .get();
        Properties settings = new Properties();
        cluster.clientConfig()
                .forEach((key, value) -> settings.setProperty(
                        key, value instanceof Password secret ? secret.value() : value.toString()));
        settings.setProperty("client.id", "shop");
        try (var out = Files.newOutputStream(directory.resolve("client.properties"))) {
            settings.store(out, null);
        }
        for (String codec : List.of("gzip", "snappy", "lz4", "zstd")) {
            settings.setProperty("compression.type", codec);
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                producer.send(new ProducerRecord<>("compressed", codec)).get();
            }
        }
        for (Map.Entry<String, String> source : SOURCES.entrySet()) {
            Path file = directory.resolve(source.getKey());
            Files.createDirectories(file.getParent());
            Files.writeString(file, source.getValue());
        }
        String modules = modulePath(List.of(jar("core"), jar("reassignment"), jar("upgrade")));

        // As in a build: kafka-clients brings zstd-jni for run time only.
        String forCompiler = Stream.of(modules.split(File.pathSeparator))
                .filter(entry -> !entry.contains("zstd-jni"))
                .collect(Collectors.joining(File.pathSeparator));
        run(directory, "javac", "-p", forCompiler, "-d", "classes", "module-info.java", "shop/Shop.java");
        String said = run(
                directory,
                "java",
                "-p",
                modules + File.pathSeparator + "classes",
                "-m",
                "shop/shop.Shop",
                "client.properties");

        assertThat(said)
                .contains(
                        "[cluster-unreachable]\ntrue\nwill change the replication factor of topic a from 1 to 2\ntrue\n",
                        "gzip\nsnappy\nlz4\nzstd\n");
    }

    @ParameterizedTest
    @CsvSource({"2.10, org.snakeyaml.engine.v2", "3.2, org.snakeyaml.engine"})
    void readsAndWritesYamlWithTheEngineThatTheApplicationBrings(String version, String module, @TempDir Path directory)
            throws Exception {
        Files.writeString(
                directory.resolve("module-info.java"),
                "module shop { requires io.quorate.core; requires " + module + "; }");
        Files.writeString(directory.resolve("Shop.java"), YAML_SOURCE);
        Path engine =
                Artifacts.resolve("org.snakeyaml:snakeyaml-engine:" + version).getFirst();
        String modules = modulePath(List.of(jar("core"), engine));

        run(directory, "javac", "-p", modules, "-d", "classes", "module-info.java", "Shop.java");
        String said = run(directory, "java", "-p", modules + File.pathSeparator + "classes", "-m", "shop/shop.Shop");

        assertThat(said).contains("partitions: 12", "broken.yaml:2");
    }

    @ParameterizedTest
    @CsvSource({"core", "reassignment", "upgrade"})
    void everyPackageIsExportedButInternalOnes(String module) throws IOException {
        ModuleDescriptor descriptor = ModuleFinder.of(jar(module))
                .find("io.quorate." + module)
                .orElseThrow()
                .descriptor();

        List<String> exported = descriptor.exports().stream()
                .filter(export -> !export.isQualified())
                .map(ModuleDescriptor.Exports::source)
                .toList();
        assertThat(exported)
                .containsExactlyInAnyOrderElementsOf(descriptor.packages().stream()
                        .filter(name -> !name.contains(".internal"))
                        .toList());
    }

    /** The modules are compiled on the class path, so the compiler does not notice a missing export. */
    @ParameterizedTest
    @CsvSource({"reassignment", "upgrade"})
    void coreExportsEachInternalPackageToTheModulesThatUseIt(String module) throws IOException {
        Pattern internalPackage = Pattern.compile("io/quorate/internal(/[a-z]+)*(?=/[A-Z])");
        Set<String> used = new TreeSet<>();
        try (JarFile classes = new JarFile(jar(module).toFile())) {
            for (JarEntry entry : Collections.list(classes.entries())) {
                String content = new String(classes.getInputStream(entry).readAllBytes(), ISO_8859_1);
                internalPackage
                        .matcher(content)
                        .results()
                        .forEach(name -> used.add(name.group().replace('/', '.')));
            }
        }

        assertThat(used).isNotEmpty();
        assertThat(ModuleFinder.of(jar("core"))
                        .find("io.quorate.core")
                        .orElseThrow()
                        .descriptor()
                        .exports())
                .filteredOn(export -> export.targets().contains("io.quorate." + module))
                .map(ModuleDescriptor.Exports::source)
                .containsAll(used);
    }

    /** Returns these jars, and those that every application gets with ours. */
    private static String modulePath(List<Path> jars) {
        return Stream.concat(
                        jars.stream().map(Path::toString),
                        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                                .filter(entry -> entry.matches(DEPENDENCIES)))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** What Maven has just built, not the classes: they alone have the descriptor. */
    private static Path jar(String module) throws IOException {
        Path target = Path.of("..", module, "target").toAbsolutePath().normalize();
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(target, "quorate-" + module + "-*.jar")) {
            for (Path jar : jars) {
                if (!jar.toString().matches(".*-(sources|javadoc|tests)\\.jar")) {
                    return jar;
                }
            }
        }
        throw new AssertionError("No jar in " + target + ". Run mvn -DskipTests package.");
    }

    private static String run(Path directory, String tool, String... arguments) throws Exception {
        List<String> command = Stream.concat(
                        Stream.of(Path.of(System.getProperty("java.home"), "bin", tool)
                                .toString()),
                        Stream.of(arguments))
                .toList();
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
        return said;
    }
}
