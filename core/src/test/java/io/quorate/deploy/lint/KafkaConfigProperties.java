// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.deploy.lint.LintFinding.Severity;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.io.IOException;
import java.io.StringReader;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;
import net.jqwik.api.statistics.Statistics;

/**
 * Compares the lint with Kafka's own {@code KafkaConfig}, on files that were copied and edited. A properties file names no release, so it
 * counts as refused only if every tested release refuses it.
 */
@Tag("sweep")
class KafkaConfigProperties {
    private static final List<String> RELEASES = List.of("3.9.2", KafkaDistribution.CURRENT);
    private static final List<URLClassLoader> KAFKAS = new ArrayList<>();

    /** The refusals that the lint is known to miss, as patterns for the file followed by Kafka's message. Missing keys are one more. */
    private static final List<String> KNOWN_MISSES = List.of(

            // A broker.id of -1 stands for none, so node.id is then a missing key.
            "broker.id=-1.*Invalid value -1 for configuration node.id",
            // No rule checks that the inter-broker listener is advertised and mapped.
            "at least one broker advertised listener|must be a listener name defined in advertised|defined in inter.broker.listener.name not found",
            // No rule reads the advertised listeners of a dedicated controller.
            "advertised.listeners=.*process.roles=controller\n.*(nonroutable|No security protocol defined)",
            // A ZooKeeper broker needs this key during a migration, and no rule checks whether one is enabled.
            "controller.listener.names must be empty when not running in KRaft mode");

    private static final String COMMON = """
            log.dirs=/data/kafka
            listener.security.protocol.map=INTERNAL:PLAINTEXT,EXTERNAL:SSL,CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
            """;
    private static final String KRAFT = COMMON + """
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
            """;
    private static final String BROKER = """
            listeners=INTERNAL://:9092,EXTERNAL://:9094
            advertised.listeners=INTERNAL://kafka-2:9092,EXTERNAL://kafka-2.example.com:9094
            inter.broker.listener.name=INTERNAL
            """;
    private static final List<String> ORIGINALS = List.of(
            KRAFT + BROKER.replace("//:9094", "//:9094,CONTROLLER://:9093")
                    + "process.roles=broker,controller\nnode.id=2\n",
            KRAFT + BROKER + "process.roles=broker\nnode.id=4\n",
            KRAFT + "process.roles=controller\nnode.id=2\nlisteners=CONTROLLER://:9093\n",
            COMMON + BROKER + "zookeeper.connect=zookeeper:2181\nbroker.id=2\n");

    /** Lines that are pasted from the file of another node, or from a guide. */
    private static final List<String> PASTED = List.of(
            "node.id=2",
            "node.id=4",
            "broker.id=2",
            "broker.id=4",
            "broker.id=-1",
            "process.roles=broker",
            "process.roles=controller",
            "process.roles=controller,broker",
            "controller.listener.names=CONTROLLER",
            "controller.listener.names=CONTROLLER,EXTERNAL",
            "controller.quorum.bootstrap.servers=kafka-1:9093",
            "controller.quorum.voters=kafka-1:9093",
            "inter.broker.listener.name=INTERNAL",
            "inter.broker.listener.name=EXTERNAL",
            "inter.broker.listener.name=CONTROLLER",
            "security.inter.broker.protocol=PLAINTEXT",
            "security.inter.broker.protocol=SSL",
            "listeners=PLAINTEXT://:9092",
            "listeners=PLAINTEXT://:9092,CONTROLLER://:9093",
            "listeners=CONTROLLER://:9093",
            "listeners=INTERNAL://10.0.0.2:9092,EXTERNAL://[fd00::2]:9092",
            "advertised.listeners=PLAINTEXT://kafka-2:9092",
            "advertised.listeners=CONTROLLER://kafka-2:9093",
            "advertised.listeners=INTERNAL://kafka-2:9092,CONTROLLER://kafka-2:9093",
            "advertised.listeners=INTERNAL://0.0.0.0:9092",
            "listener.security.protocol.map=INTERNAL:SASL_PLAINTEXT,EXTERNAL:SASL_SSL,CONTROLLER:PLAINTEXT",
            "sasl.enabled.mechanisms=PLAIN",
            "sasl.mechanism.inter.broker.protocol=PLAIN",
            "listener.name.internal.sasl.enabled.mechanisms=PLAIN",
            "num.partitions=three",
            "num.partitions=0",
            "auto.create.topics.enable=False");

    private static final List<String> EDITED_KEYS = List.of(
            "listeners",
            "advertised.listeners",
            "listener.security.protocol.map",
            "controller.listener.names",
            "inter.broker.listener.name",
            "security.inter.broker.protocol",
            "controller.quorum.voters",
            "node.id");

    /** Changes to a value. An empty result deletes the line. */
    private static final List<UnaryOperator<String>> CHANGES = List.of(
            value -> "",
            value -> value.toLowerCase(Locale.ROOT),
            value -> value.replace("INTERNAL", "Internal"),
            value -> value.replace("CONTROLLER", "controller"),
            value -> value.replace("EXTERNAL", "CLIENTS"),
            value -> value.replace("9094", "9092"),
            value -> value.replace("9092", "port"),
            value -> value.replace(":9094", ""),
            value -> value.replace("kafka-3:9093", "kafka-3:port"),
            value -> value.replace("//kafka-2", "//<host>"),
            value -> value.replace(",", ", "),
            value -> value.replaceAll(":(?=[A-Z])", ": "),
            value -> value.replaceFirst(",[^,]*$", ""),
            value -> value.replaceFirst("^[^,]*,", ""));

    private record Edit(String key, UnaryOperator<String> change) {}

    @BeforeContainer
    static void loadKafka() throws IOException {
        for (String release : RELEASES) {
            List<URL> jars = new ArrayList<>();
            for (Path jar : KafkaDistribution.of(release).jars()) {
                jars.add(jar.toUri().toURL());
            }
            KAFKAS.add(new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()));
        }
    }

    @AfterContainer
    static void closeKafka() throws IOException {
        for (URLClassLoader kafka : KAFKAS) {
            kafka.close();
        }
        KAFKAS.clear();
    }

    @Property(tries = 2000)
    void theLintSaysThatANodeDoesNotStartExactlyIfKafkaRefusesItsFile(@ForAll("editedFiles") String text)
            throws Exception {
        List<String> refusals = new ArrayList<>();
        for (URLClassLoader kafka : KAFKAS) {
            refusal(kafka, text).ifPresent(refusals::add);
        }
        List<String> errors = new EditedFile("server.properties", text)
                .findings().stream()
                        .filter(finding -> finding.severity() == Severity.ERROR)
                        .map(LintFinding::breaks)
                        .filter(breaks -> breaks.contains("does not start"))
                        .toList();
        boolean starts = refusals.size() < RELEASES.size();
        String outcome = starts ? "starts" : errors.isEmpty() ? "missed" : "refused";
        // Without enough files of both kinds, the comparison would prove nothing.
        Statistics.collect(outcome);
        Statistics.coverage(coverage -> {
            coverage.check("starts").percentage(share -> share > 20);
            coverage.check("refused").percentage(share -> share > 15);
        });
        if (starts) {
            assertThat(errors).as("the errors in a file that Kafka accepts").isEmpty();
        } else if (errors.isEmpty() && !lacksKey(text)) {
            // Releases without ZooKeeper refuse a ZooKeeper broker whatever its file says, so only the oldest one's
            // reason counts.
            List<String> reasons = text.contains("process.roles=") ? refusals : refusals.subList(0, 1);
            // One known miss is enough, because the lint then cannot tell that every release refuses the file.
            assertThat(reasons).as("the refusals that the lint misses").anyMatch(reason -> isKnownMiss(text + reason));
        }
    }

    /** A lone file is not checked for missing keys, because the command that starts Kafka may add them. */
    private static boolean lacksKey(String text) {
        List<String> needed = text.contains("process.roles=")
                ? List.of("listeners=", "node.id=|broker.id=", "controller.listener.names=", "controller.quorum.")
                : List.of("listeners=");
        return needed.stream().anyMatch(keys -> text.lines().noneMatch(line -> line.matches("(" + keys + ").*")));
    }

    private static boolean isKnownMiss(String fileAndRefusal) {
        return KNOWN_MISSES.stream().anyMatch(miss -> fileAndRefusal.matches("(?s).*(" + miss + ").*"));
    }

    @Provide
    Arbitrary<String> editedFiles() {
        Arbitrary<Edit> pasted = Arbitraries.of(PASTED)
                .map(line -> line.split("=", 2))
                .map(parts -> new Edit(parts[0], value -> parts[1]));
        Arbitrary<Edit> changed = Combinators.combine(Arbitraries.of(EDITED_KEYS), Arbitraries.of(CHANGES))
                .as(Edit::new);
        return Combinators.combine(
                        Arbitraries.of(ORIGINALS),
                        Arbitraries.oneOf(List.of(pasted, changed)).list().ofMaxSize(5))
                .as(KafkaConfigProperties::edited);
    }

    private static String edited(String original, List<Edit> edits) {
        Map<String, String> file = new TreeMap<>();
        original.lines().map(line -> line.split("=", 2)).forEach(parts -> file.put(parts[0], parts[1]));
        edits.forEach(edit -> file.put(edit.key(), edit.change().apply(file.getOrDefault(edit.key(), ""))));
        file.values().removeIf(String::isEmpty);
        StringBuilder text = new StringBuilder();
        file.forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
        return text.toString();
    }

    private static Optional<String> refusal(ClassLoader kafka, String text) throws Exception {
        Properties properties = new Properties();
        properties.load(new StringReader(text));
        ClassLoader previous = Thread.currentThread().getContextClassLoader();
        // Kafka loads the classes that its defaults name through the loader of the thread.
        Thread.currentThread().setContextClassLoader(kafka);
        try {
            kafka.loadClass("kafka.server.KafkaConfig")
                    .getMethod("fromProps", Properties.class, boolean.class)
                    .invoke(null, properties, false);
            return Optional.empty();
        } catch (InvocationTargetException e) {
            return Optional.of(String.valueOf(e.getCause()));
        } finally {
            Thread.currentThread().setContextClassLoader(previous);
        }
    }
}
