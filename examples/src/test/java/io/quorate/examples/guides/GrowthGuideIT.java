// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static io.quorate.testkit.assertion.KafkaAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.deploy.KubernetesManifests;
import io.quorate.deploy.ServerProperties;
import io.quorate.deploy.StorageFormat;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.QuorumKind;
import io.quorate.topology.TopologyChange;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradePlan;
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
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs "From one broker to three" as printed, under traffic and with old records, in each of its four ways. Only its addresses,
 * directories and the way to reach the hosts are replaced. Kafka's own clients judge the result.
 */
@Isolated("reads what the guide prints")
@DisabledOnOs(OS.WINDOWS)
@Timeout(900)
@Tag("full")
class GrowthGuideIT {
    private static final Duration LONG = Duration.ofSeconds(90);
    private static final Duration RUN = Duration.ofMinutes(10);
    private static final Pattern NODE = Pattern.compile("\\.host\\(\"kafka-(\\d)\"\\)\\.logDir\\(\"/data/kafka\"\\)");

    @TempDir
    Path directory;

    private Guide guide;
    private Hosts hosts;
    private Admin admin;
    private Workload workload;
    private AgedTopics aged;
    private OwnFiles own;
    private Quorate quorate;
    private Reassignments moves;
    private Upgrades upgrades;
    private String release = KafkaDistribution.CURRENT;
    private String listener = "CLIENT";
    private String printed = "";
    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        Collections.reverse(opened);
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void generatedFilesGrowAlthoughTheNewNodesStartWhileTheFirstIsDown() throws Throwable {
        startFromGeneratedFiles(QuorumKind.DYNAMIC);
        TopologyChange growth = growFromATopology(() -> {
            hosts.kill(1);
            startWithoutNodeOne();
            hosts.start(1);
        });
        loseNodeOne();
        changeAgainFromATopology(growth);

        String shown = guide.blocks("text").get(0);
        assertThat(printed).contains(shown.substring(0, shown.indexOf("..."))).doesNotContain("Warning:");
    }

    @Test
    void ownFilesGrowAndABadValueIsReverted() throws Throwable {
        listener = "PLAINTEXT";
        startTheFirstNode(() -> own.firstWithKRaft("controller.quorum.bootstrap.servers=", "--standalone"));
        assertThat(quorate.topology().describe()).contains("Kafka " + release.replaceFirst("\\.\\d+$", ","));
        TopologyChange growth = growFromATopology(() -> hosts.start(2, 3));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KubernetesManifests.builder(growth.topology()).build())
                .withMessageContaining("empty volume");

        TopologyChange bad = growth.topology().toBuilder()
                .property("metric.reporters", "no.Such")
                .build()
                .changeFrom(quorate.topology());
        assertThat(upgrades.start(upgrades.plan(UpgradeRequest.restartFor(bad).build()))
                        .await(RUN)
                        .describe())
                .contains("BLOCKED", "runs with its previous settings again");
        assertMatches(growth, 1, 2, 3);
        changeAgainFromATopology(growth);
    }

    @Test
    void ownManifestGrowsFromAStaticQuorum() throws Throwable {
        startTheFirstNode(() -> own.firstWithKRaft("controller.quorum.voters=1@", ""));
        makeTheQuorumDynamic();
        own.editManifest(1, 2, 3);
        growWithoutATopology(ConfigChange.NONE);
        assertVoters(1, 2, 3);
        raiseTheRetention();
        own.editManifest(4);
        fillAndRetireTheFourth();
        moves.unregister(4);
    }

    @Test
    void zooKeeperNeedsNoTopology() throws Throwable {
        release = "3.9.2";
        startTheFirstNode(() -> own.firstWithZooKeeper());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> assertThat(quorate.topology()).isNull())
                .withMessageContainingAll("uses ZooKeeper", "durability plan");
        own.copyWithZooKeeper(2, 3);
        growWithoutATopology(ConfigChange.of(own.replicationDefaults(), Set.of()));
        raiseTheRetention();
        own.copyWithZooKeeper(4);
        fillAndRetireTheFourth();
    }

    @Test
    void beforeKafka37NewTopicsStayWritableAndTheLastRunRaisesTheDefault() throws Throwable {
        release = "3.6.2";
        startTheFirstNode(() -> own.firstWithZooKeeper());
        own.copyWithZooKeeper(2, 3);
        growWithoutATopology(ConfigChange.of(own.replicationDefaults(), Set.of()));

        assertThat(printed).containsSubsequence("is not raised yet", "as the cluster default");
        assertNothingLost();
    }

    /** The order in which files for a new cluster bring it down: node 1 gets its new files too, and is up last. */
    @Test
    void onKafka39ItGrowsAlthoughEveryNodeGetsItsNewFilesAtOnce() throws Throwable {
        release = "3.9.2";
        startFromGeneratedFiles(QuorumKind.DYNAMIC);
        replaceNodeOne(growFromATopology(() -> {
            hosts.stop(1);
            hosts.copyFiles(1);
            startWithoutNodeOne();
            hosts.start(1);
        }));
    }

    @Test
    void aStaticQuorumIsMadeDynamicFirst() throws Throwable {
        startFromGeneratedFiles(QuorumKind.STATIC);
        replaceNodeOne(growFromATopology(() -> {
            run(sample("alsoFinalize"), Map.of());
            hosts.start(3, 2);
        }));

        assertThat(printed).contains("1. Make the quorum dynamic").doesNotContain("Warning:");
    }

    private TopologyChange growFromATopology(Executable startTheNewNodes) throws Throwable {
        TopologyChange growth = (TopologyChange)
                run(sample("growth = ") + "results.add(growth);", Map.of()).get(0);
        hosts.write(1, "format.sh", Files.readString(directory.resolve("node-1/format.sh")));
        hosts.copyFiles(2, 3);
        startTheNewNodes.execute();
        hosts.awaitBrokers(1, 2, 3);
        run(sample("DurabilityPlan plan") + sample("restartFor"), Map.of("TopologyChange growth", growth));
        assertMatches(growth, 1, 2, 3);
        return growth;
    }

    private void growWithoutATopology(ConfigChange change) throws Exception {
        hosts.start(2, 3);
        hosts.awaitBrokers(1, 2, 3);
        run(sample("DurabilityPlan plan"), Map.of());
        assertANewTopicIsWritable("between");
        // The restart is refused while that topic has one replica.
        run(sample("DurabilityPlan plan"), Map.of());
        restart(UpgradeRequest.restart().onlyNodes(Set.of(1)).change(change));
        run(sample("DurabilityPlan plan"), Map.of());
        awaitEveryReplicaInSync(1, 2, 3);
        for (String id : List.of("1", "2", "3")) {
            assertMinIsrIsTwo(new ConfigResource(ConfigResource.Type.BROKER, id));
        }
        assertMinIsrIsTwo(new ConfigResource(ConfigResource.Type.TOPIC, "between"));
        assertANewTopicIsWritable("after");
    }

    private void assertMinIsrIsTwo(ConfigResource resource) throws Exception {
        Await.until(() -> assertThat(
                        admin.describeConfigs(List.of(resource)).all().get().values())
                .map(config -> config.get("min.insync.replicas").value())
                .containsExactly("2"));
    }

    private void assertANewTopicIsWritable(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, Optional.empty(), Optional.empty())))
                .all()
                .get();
        Map<String, Object> settings = Map.of("bootstrap.servers", addresses(1, 2, 3), "acks", "all");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            assertThat(producer.send(new ProducerRecord<>(topic, "record"))).succeedsWithin(LONG);
        }
    }

    private void raiseTheRetention() throws Exception {
        restart(UpgradeRequest.restart().change(ConfigChange.setting("log.retention.hours", "2160")));
        aged.add(60, 3);
    }

    private void changeAgainFromATopology(TopologyChange growth) throws Exception {
        raiseTheRetention();
        TopologyChange outdated = growth.topology().changeFrom(quorate.topology());
        assertThat(outdated.describe()).contains("property(\"log.retention.ms\", \"7776000000\")");
        UpgradePlan refused = upgrades.plan(UpgradeRequest.restartFor(outdated).build());
        assertThat(refused.isExecutable()).isFalse();
        assertThat(refused.describe()).contains("DATA_LOSS", "aged-60");

        run(sample("growth = ").replace("\"720\"", "\"2160\"") + sample("fourth = "), Map.of());
        hosts.copyFiles(4);
        fillAndRetireTheFourth();
        moves.unregister(4);
    }

    private void fillAndRetireTheFourth() throws Exception {
        hosts.start(4);
        hosts.awaitBrokers(1, 2, 3, 4);
        run(sample("addBrokers"), Map.of());
        aged.assertKept();
        run(sample("decommission"), Map.of());
        hosts.stop(4);
        hosts.awaitBrokers(1, 2, 3);
        awaitEveryReplicaInSync(1, 2, 3);
        assertNothingLost();
    }

    /** Follows the steps that a change lists for a controller. */
    private void replaceNodeOne(TopologyChange growth) throws Exception {
        loseNodeOne();
        TopologyChange swap = growth.topology()
                .withBrokers(hosts.combined(4))
                .withoutBroker(1)
                .changeFrom(quorate.topology());
        generate(swap.topology(), 4);
        hosts.start(4);
        hosts.awaitBrokers(1, 2, 3, 4);
        moves.start(moves.plan(ReassignmentGoal.decommission(1))).await(RUN).requireSuccess();
        hosts.stop(1);
        workload.awaitTraffic(LONG);
        moves.start(moves.plan(DurabilityPolicy.builder().retire(Set.of(1)).build()))
                .await(RUN)
                .requireSuccess();
        restart(UpgradeRequest.restartFor(swap));
        assertMatches(swap, 2, 3, 4);
        assertNothingLost();
    }

    private void makeTheQuorumDynamic() throws InterruptedException {
        hosts.run(guide.blocks("sh").get(2).replace("kafka-1:9092", hosts.address(1)));
    }

    private void restart(UpgradeRequest.Builder request) {
        upgrades.start(upgrades.plan(request.build())).await(RUN).requireSuccess();
    }

    private String sample(String words) {
        return guide.block("java", words);
    }

    /** Runs samples on loopback, and returns what they added to {@code results}. */
    private List<Object> run(String samples, Map<String, Object> more) throws Exception {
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

    private void assertMatches(TopologyChange change, Integer... nodes) throws Exception {
        hosts.awaitBrokers(nodes);
        assertVoters(nodes);
        awaitEveryReplicaInSync(nodes);
        assertThat(change.topology().difference(quorate.observe()).differences())
                .isEmpty();
        assertThat(change.topology().changeFrom(quorate.topology()).describe())
                .isEqualTo("Cluster kafka already has this topology.");
    }

    private void assertVoters(Integer... nodes) throws Exception {
        assertThat(admin.describeMetadataQuorum().quorumInfo().get().voters())
                .map(QuorumInfo.ReplicaState::replicaId)
                .containsExactlyInAnyOrder(nodes);
    }

    private void assertNothingLost() throws Exception {
        aged.assertKept();
        assertThat(workload.stop(LONG)).isClean().acknowledgedAtLeast(100);
    }

    private void generate(ClusterTopology topology, int id) throws IOException {
        hosts.write(id, "server.properties", ServerProperties.file(topology, id));
        hosts.write(
                id,
                "format.sh",
                StorageFormat.of(topology, id, "server.properties").shell("$KAFKA_HOME/bin/kafka-storage.sh"));
    }

    private void startFromGeneratedFiles(QuorumKind quorum) throws Throwable {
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
                .replaceFirst("connect\\(\".*\"\\)", "connect(\"" + addresses(1, 2, 3) + "\")")
                .replaceAll("CommandLifecycle.sshBuilder[^;]*;", "hosts;");
        assertThat(local).doesNotContain("kafka-1");
        guide.run(
                local + "Collections.addAll(results, quorate, moves, upgrades);",
                Map.of("BrokerLifecycle hosts", hosts, "List<Object> results", results),
                directory);
        quorate = opened((Quorate) results.get(0));
        moves = (Reassignments) results.get(1);
        upgrades = (Upgrades) results.get(2);
    }

    private void startTheFirstNode(Executable writeItsFiles) throws Throwable {
        guide = Guide.of("one-to-three");
        hosts = opened(new Hosts(directory, release, guide.blocks("sh").get(0)));
        own = new OwnFiles(hosts, guide);
        writeItsFiles.execute();
        hosts.start(1);
        admin = opened(Admin.create(Map.of(
                "bootstrap.servers", addresses(1, 2, 3, 4),
                "metadata.max.age.ms", 1000,
                "request.timeout.ms", 5000,
                "default.api.timeout.ms", 10_000)));
        hosts.awaitBrokers(1);
        connect();
        aged = new AgedTopics(admin, addresses(1, 2, 3));
        aged.add(10, 1);
        admin.createTopics(List.of(new NewTopic("orders", 3, (short) 1))).all().get();
        workload = opened(Workload.builder(Map.of("bootstrap.servers", addresses(1, 2, 3)))
                .topics("orders")
                .producer(ProducerSpec.idempotent("shop"))
                .producer(ProducerSpec.transactional("checkout"))
                .group("shipping", 1)
                .recordsPerSecond(20)
                .start());
        workload.awaitTraffic(LONG);
    }

    /** The new nodes are a majority of the new topology. They get the time for several elections, and must hold none. */
    private void startWithoutNodeOne() throws Exception {
        hosts.start(3, 2);
        hosts.awaitControllerPorts(2, 3);
        String controllers = "127.0.0.1:" + hosts.port(2, "CONTROLLER") + ",127.0.0.1:" + hosts.port(3, "CONTROLLER");
        try (Admin direct = Admin.create(Map.of(
                "bootstrap.controllers", controllers, "request.timeout.ms", 8000, "default.api.timeout.ms", 8000))) {
            assertThat(direct.describeMetadataQuorum().quorumInfo()).failsWithin(LONG);
        }
    }

    private void loseNodeOne() throws Exception {
        hosts.kill(1);
        hosts.awaitBrokers(2, 3);
        workload.awaitTraffic(LONG);
        hosts.start(1);
        awaitEveryReplicaInSync(1, 2, 3);
    }

    private void awaitEveryReplicaInSync(Integer... nodes) throws Exception {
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

    private String addresses(int... nodes) {
        return Arrays.stream(nodes).mapToObj(hosts::address).collect(Collectors.joining(","));
    }

    private <T extends AutoCloseable> T opened(T resource) {
        opened.add(resource);
        return resource;
    }
}
