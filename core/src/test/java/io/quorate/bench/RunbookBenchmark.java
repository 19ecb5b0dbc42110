// SPDX-License-Identifier: Apache-2.0
package io.quorate.bench;

import io.quorate.observe.Live;
import io.quorate.testkit.cluster.TestCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Times the housekeeping runbook of the examples beside the same steps as Kafka's tools, each in a new JVM. It is in this module
 * because the tools are on its test class path. The arguments are the rounds (5) and the class path of the examples (their jar).
 *
 * <p>The JVMs use G1 and 256 MB, without the shell scripts. A discarded round precedes the measured ones.
 */
public final class RunbookBenchmark {
    /** The heap and the collector that Kafka's scripts ask for; both sides get them. */
    private static final String JVM_OPTIONS = "-Xmx256M -XX:+UseG1GC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn";

    private final TestCluster cluster;

    private RunbookBenchmark(TestCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Prints the median and range of the wall times. The two ways take turns, after one round that warms up the broker.
     *
     * @param arguments the number of rounds, and the class path of the examples
     * @throws Exception if a command fails, or the cluster is not as expected afterwards
     */
    public static void main(String[] arguments) throws Exception {
        int rounds = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 5;
        String examples = arguments.length > 1 ? arguments[1] : "examples/target/examples.jar";
        if (rounds < 1 || (!examples.contains(File.pathSeparator) && !Files.exists(Path.of(examples)))) {
            throw new IllegalArgumentException(
                    "Needs 1 or more rounds, and " + examples + ", which mvn -DskipTests package builds");
        }
        List<Double> runbook = new ArrayList<>();
        List<Double> tools = new ArrayList<>();
        try (TestCluster cluster = TestCluster.builder().nodes(1).start()) {
            RunbookBenchmark benchmark = new RunbookBenchmark(cluster);
            for (int round = 0; round <= rounds; round++) {
                runbook.add(benchmark.seconds("runbook" + round, name -> benchmark.runbook(name, examples)));
                tools.add(benchmark.seconds("tools" + round, benchmark::tools));
            }
        }
        print("the runbook, 1 JVM", runbook);
        print("Kafka's tools, 8 JVMs", tools);
    }

    private interface Way {
        void run(String name) throws IOException, InterruptedException;
    }

    /** Prepares a topic with 10 old and 10 new records and an idle group, runs one way, and checks what it did. */
    private double seconds(String name, Way way) throws IOException, InterruptedException {
        TopicPartition partition = new TopicPartition(name, 0);
        String group = name + "-idle";
        Live.get(cluster.admin()
                .createTopics(List.of(new NewTopic(name, 1, (short) 1)))
                .all());
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            for (int number = 0; number < 20; number++) {
                long time = Instant.now()
                        .minus(Duration.ofDays(number < 10 ? 2 : 0))
                        .toEpochMilli();
                Live.get(producer.send(new ProducerRecord<>(name, 0, time, "key", "value")));
            }
        }
        Live.get(cluster.admin()
                .alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(20)))
                .all());

        long start = System.nanoTime();
        way.run(name);
        double seconds = (System.nanoTime() - start) / 1e9;

        long first = Live.get(cluster.admin()
                        .listOffsets(Map.of(partition, OffsetSpec.earliest()))
                        .partitionResult(partition))
                .offset();
        if (first != 10
                || Live.get(cluster.admin().listGroups().all()).stream()
                        .anyMatch(left -> left.groupId().equals(group))) {
            throw new IllegalStateException(
                    name + ": the group is left, or the log starts at " + first + ", not at 10");
        }
        return seconds;
    }

    private void runbook(String name, String classPath) throws IOException, InterruptedException {
        java(
                classPath,
                "io.quorate.examples.Main runbook housekeeping --bootstrap-server " + cluster.bootstrapServers()
                        + " --trim " + name + " --older-than P1D --delete-groups " + name + "- --yes");
    }

    private void tools(String name) throws IOException, InterruptedException {
        tool("MetadataQuorumCommand", "describe --status");
        tool("TopicCommand", "--describe --under-replicated-partitions");
        tool("LogDirsCommand", "--describe");
        long dayAgo = Instant.now().minus(Duration.ofDays(1)).toEpochMilli();
        String found =
                tool("GetOffsetShell", "--topic " + name + " --time " + dayAgo).strip();
        Path file = Files.writeString(
                cluster.directory().resolve("offsets.json"),
                "{\"version\":1,\"partitions\":[{\"topic\":\"" + name + "\",\"partition\":0,\"offset\":"
                        + found.substring(found.lastIndexOf(':') + 1) + "}]}");
        tool("DeleteRecordsCommand", "--offset-json-file", file.toString());
        String groups = tool("consumer.group.ConsumerGroupCommand", "--list --state Empty")
                .lines()
                .filter(line -> line.startsWith(name + "-"))
                .map(line -> " --group " + line.substring(0, line.indexOf(' ')))
                .collect(Collectors.joining());
        tool("consumer.group.ConsumerGroupCommand", "--delete" + groups);
        tool("LeaderElectionCommand", "--election-type preferred --all-topic-partitions");
    }

    private String tool(String type, String words, String... more) throws IOException, InterruptedException {
        return java(
                System.getProperty("java.class.path"),
                "org.apache.kafka.tools." + type + " --bootstrap-server " + cluster.bootstrapServers() + " " + words,
                more);
    }

    private String java(String classPath, String words, String... more) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Path out = cluster.directory().resolve("command.out");
        Process process = new ProcessBuilder(Stream.of(
                                new String[] {java, "-cp", classPath}, (JVM_OPTIONS + " " + words).split(" ", -1), more)
                        .flatMap(Stream::of)
                        .toList())
                .redirectOutput(out.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            if (!process.waitFor(2, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw new IllegalStateException(words + " failed: " + Files.readString(out));
            }
            return Files.readString(out);
        } finally {
            process.destroyForcibly();
        }
    }

    private static void print(String way, List<Double> seconds) {
        List<Double> sorted = seconds.stream().skip(1).sorted().toList();
        System.out.printf(
                Locale.ROOT,
                "%s: %.1f s (%.1f to %.1f)%n",
                way,
                sorted.get(sorted.size() / 2),
                sorted.get(0),
                sorted.get(sorted.size() - 1));
    }
}
