// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static io.quorate.testkit.assertion.KafkaAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.deploy.ServerProperties;
import io.quorate.deploy.StorageFormat;
import io.quorate.reassignment.Reassignments;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.QuorumKind;
import io.quorate.topology.TopologyChange;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.plan.UpgradeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A cluster under traffic, on which a test runs the samples of "From one broker to three". */
abstract class GrowthFixture {
    static final Duration LONG = Duration.ofSeconds(90);
    static final Duration RUN = Duration.ofMinutes(10);
    private static final Pattern NODE = Pattern.compile("\\.host\\(\"kafka-(\\d)\"\\)\\.logDir\\(\"/data/kafka\"\\)");

    @TempDir
    Path directory;

    Guide guide;
    Hosts hosts;
    Admin admin;
    Workload workload;
    AgedTopics aged;
    OwnFiles own;
    Quorate quorate;
    Reassignments moves;
    Upgrades upgrades;
    String release = KafkaDistribution.CURRENT;
    String listener = "CLIENT";
    String protocol = "PLAINTEXT";
    String alsoDeclared = "";
    String notCompared = "";
    String printed = "";
    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        Collections.reverse(opened);
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    TopologyChange growFromATopology(Executable startTheNewNodes) throws Throwable {
        List<Object> declared = run(declaration() + "Collections.addAll(results, three, growth);", Map.of());
        TopologyChange growth = (TopologyChange) declared.get(1);
        hosts.write(1, "format.sh", Files.readString(directory.resolve("node-1/format.sh")));
        hosts.copyFiles(2, 3);
        startTheNewNodes.execute();
        hosts.awaitBrokers(1, 2, 3);
        run(sample("DurabilityPlan plan") + sample("restartFor"), Map.of("TopologyChange growth", growth));
        run(sample("writeFiles(three.changeFrom"), Map.of("ClusterTopology three", declared.get(0)));
        hosts.copyFiles(2, 3);
        assertMatches(growth, 1, 2, 3);
        return growth;
    }

    String declaration() {
        return sample("growth = ")
                .replace(".quorum(", alsoDeclared + ".quorum(")
                .replace("SecurityProtocol.PLAINTEXT", "SecurityProtocol." + protocol);
    }

    /** Starts a new controller on the wrong disk, and then on the right one. It must not vote with either. */
    void startOnTheWrongDiskFirst(int id) throws Exception {
        startAsObserver(id);
        hosts.loseDisks(id);
        startAsObserver(id);
        workload.awaitTraffic(LONG);
    }

    void startAsObserver(int id) throws Exception {
        hosts.start(id);
        hosts.awaitControllerPorts(id);
        String disk = hosts.directoryId(id);
        // The leader appends twice a second, and auto-join takes about a second.
        long later = quorum().highWatermark() + 12;
        Await.until(() -> assertThat(quorum().observers())
                .anyMatch(observer ->
                        observer.replicaDirectoryId().toString().equals(disk) && observer.logEndOffset() > later));
        assertThat(quorum().voters()).noneMatch(voter -> voter.replicaId() == id);
    }

    /** A plan retires no voter that has just fetched. */
    void awaitSilenceOf(int id) throws Exception {
        Await.until(() -> assertThat(quorum().voters())
                .noneMatch(voter -> voter.replicaId() == id
                        && voter.lastFetchTimestamp().orElse(0) > System.currentTimeMillis() - 6000));
    }

    void assertALostDiskHeals(int id, Integer... voters) throws Exception {
        hosts.loseDisks(id);
        hosts.start(id);
        hosts.awaitControllerPorts(id);
        hosts.awaitVoters(admin, voters);
        workload.awaitTraffic(LONG);
    }

    QuorumInfo quorum() throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get();
    }

    void restart(UpgradeRequest.Builder request) {
        upgrades.start(upgrades.plan(request.build())).await(RUN).requireSuccess();
    }

    String sample(String words) {
        return guide.block("java", words);
    }

    /** Runs samples on loopback, and returns what they added to {@code results}. */
    List<Object> run(String samples, Map<String, Object> more) throws Exception {
        String quick = OwnFiles.QUICK.entrySet().stream()
                .map(entry -> ".property(\"" + entry.getKey() + "\", \"" + entry.getValue() + "\")")
                .collect(Collectors.joining());
        String local = NODE.matcher(samples)
                .replaceAll(node -> Matcher.quoteReplacement(onLoopback(Integer.parseInt(node.group(1)))))
                .replace("\"CLIENT\"", "\"" + listener + "\"")
                .replace("release(\"4.4.0\")", "release(\"4.4.0\")" + quick)
                .replace("4.4.0", release)
                .replace("writeFiles(", "new Helper().writeFiles(");
        List<Object> results = new ArrayList<>();
        Map<String, Object> variables = new HashMap<>(more);
        variables.putAll(Map.of(
                "Quorate quorate",
                quorate,
                "Reassignments moves",
                moves,
                "Upgrades upgrades",
                upgrades,
                "List<Object> results",
                results));
        try {
            printed += guide.run(
                    "class Helper {" + sample("static void").replace("static ", "") + "}\n" + local,
                    variables,
                    directory);
        } catch (AssertionError e) {
            throw new AssertionError(hosts.logs(), e);
        }
        workload.awaitTraffic(LONG);
        return results;
    }

    private String onLoopback(int id) {
        return ".host(\"127.0.0.1\").bindAddress(\"127.0.0.1\").port(\"CLIENT\", " + hosts.port(id, "CLIENT")
                + ").port(\"CONTROLLER\", " + hosts.port(id, "CONTROLLER") + ").logDir(Path.of(\"host-" + id
                + "/data\").toString())";
    }

    void assertMatches(TopologyChange change, Integer... nodes) throws Exception {
        hosts.awaitBrokers(nodes);
        assertVoters(nodes);
        awaitEveryReplicaInSync(nodes);
        assertThat(change.topology().difference(quorate.observe()).differences())
                .isEmpty();
        assertThat(change.topology().changeFrom(quorate.topology()).describe())
                .isEqualTo("Cluster kafka already has this topology." + notCompared);
    }

    void assertVoters(Integer... nodes) throws Exception {
        assertThat(quorum().voters()).map(QuorumInfo.ReplicaState::replicaId).containsExactlyInAnyOrder(nodes);
    }

    void assertNothingLost() throws Exception {
        aged.assertKept();
        assertThat(workload.stop(LONG)).isClean().acknowledgedAtLeast(100);
    }

    void generate(ClusterTopology topology, int id) throws IOException {
        hosts.write(id, "server.properties", ServerProperties.file(topology, id));
        hosts.write(
                id,
                "format.sh",
                StorageFormat.of(topology, id, "server.properties").shell("$KAFKA_HOME/bin/kafka-storage.sh"));
    }

    void startFromGeneratedFiles(QuorumKind quorum) throws Throwable {
        ClusterTopologyBuilder one =
                ClusterTopology.builder(OwnFiles.CLUSTER_ID).release(release).quorum(quorum);
        OwnFiles.QUICK.forEach(one::property);
        startTheFirstNode(() -> generate(
                one.property("log.retention.hours", "720")
                        .node(hosts.combined(1))
                        .build(),
                1));
    }

    private void connect() throws Exception {
        List<Object> results = new ArrayList<>();
        String local = sample("Quorate.connect")
                .replaceFirst("connect\\(\".*\"\\)", "connect(client)")
                .replaceAll("CommandLifecycle.sshBuilder[^;]*;", "hosts;");
        assertThat(local).doesNotContain("kafka-1");
        guide.run(
                local + "Collections.addAll(results, quorate, moves, upgrades);",
                Map.of(
                        "BrokerLifecycle hosts",
                        hosts,
                        "Map<String, Object> client",
                        hosts.client(1, 2, 3),
                        "List<Object> results",
                        results),
                directory);
        quorate = opened((Quorate) results.get(0));
        moves = (Reassignments) results.get(1);
        upgrades = (Upgrades) results.get(2);
    }

    void startTheFirstNode(Executable writeItsFiles) throws Throwable {
        startCluster(writeItsFiles, 1);
        startTraffic(hosts.client(1, 2, 3), 1);
    }

    void startCluster(Executable writeFiles, Integer... brokers) throws Throwable {
        guide = Guide.of("one-to-three");
        hosts = opened(new Hosts(directory, release, guide.block("sh", "format.sh")));
        own = new OwnFiles(hosts, guide);
        writeFiles.execute();
        Arrays.stream(brokers).forEach(hosts::start);
        Map<String, Object> settings = hosts.client(1, 2, 3, 4);
        settings.putAll(
                Map.of("metadata.max.age.ms", 1000, "request.timeout.ms", 5000, "default.api.timeout.ms", 10_000));
        admin = opened(Admin.create(settings));
        hosts.awaitBrokers(brokers);
        connect();
    }

    void startTraffic(Map<String, Object> client, int replicas) throws Exception {
        aged = new AgedTopics(admin, hosts.client(1, 2, 3));
        aged.add(10, replicas);
        admin.createTopics(List.of(new NewTopic("orders", 3, (short) replicas)))
                .all()
                .get();
        workload = opened(Workload.builder(client)
                .topics("orders")
                .producer(ProducerSpec.idempotent("shop"))
                .producer(ProducerSpec.transactional("checkout"))
                .group("shipping", 1)
                .recordsPerSecond(20)
                .start());
        workload.awaitTraffic(LONG);
    }

    void awaitEveryReplicaInSync(Integer... nodes) throws Exception {
        Await.until(() -> {
            Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                    .names()
                    .get();
            assertThat(topics).contains("orders", "__consumer_offsets", "__transaction_state");
            assertThat(admin.describeTopics(topics).allTopicNames().get().values())
                    .flatMap(topic -> topic.partitions())
                    .allSatisfy(partition ->
                            assertThat(partition.isr()).map(Node::id).containsExactlyInAnyOrder(nodes));
        });
    }

    String addresses(int... nodes) {
        return Arrays.stream(nodes).mapToObj(hosts::address).collect(Collectors.joining(","));
    }

    <T extends AutoCloseable> T opened(T resource) {
        opened.add(resource);
        return resource;
    }
}
