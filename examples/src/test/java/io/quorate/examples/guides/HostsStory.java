// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static io.quorate.examples.guides.Operator.on;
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
import io.quorate.testkit.load.WorkloadReport;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.QuorumKind;
import io.quorate.topology.TopologyChange;
import io.quorate.topology.TopologyNode;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.CommandLifecycle;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeEvent;
import io.quorate.upgrade.state.NodeStage;
import io.quorate.upgrade.version.KafkaVersion;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Runs the samples of "From one broker to three" and "Upgrades" under traffic, beginning on an older release. Kafka's own clients and
 * systemd judge the result. {@link HostsIT} runs this program.
 */
final class HostsStory {
    static final String OLD = "3.9.2";
    static final String NEW = KafkaDistribution.CURRENT;

    private static final String SERVERS = "kafka-1:9092,kafka-2:9092,kafka-3:9092";
    private static final Map<Integer, String> HOSTS = new TreeMap<>(Map.of(1, "kafka-1", 2, "kafka-2", 3, "kafka-3"));
    private static final Duration RUN = Duration.ofMinutes(10);

    /** Few partitions, and a cleaner that fits a small heap. */
    private static final Map<String, String> SMALL = Map.of(
            "offsets.topic.num.partitions", "3",
            "transaction.state.log.num.partitions", "3",
            "log.cleaner.dedupe.buffer.size", "2097152");

    /** The stage of its next restart at which a node's host rejects ssh. */
    private final Map<Integer, NodeStage> outages = new ConcurrentHashMap<>();

    private final Guide guide;
    private final Path directory;
    private final Admin admin;
    private final Quorate quorate;
    private final Reassignments moves;
    private final Upgrades upgrades;
    private final BrokerLifecycle nodes;

    private HostsStory(Guide guide, Path directory, Admin admin) throws Exception {
        this.guide = guide;
        this.directory = directory;
        this.admin = admin;
        List<Object> results = new ArrayList<>();
        guide.run(
                guide.block("java", "Quorate.connect")
                        + "Collections.addAll(results, quorate, moves, upgrades, nodes);",
                Map.of("List<Object> results", results),
                directory);
        quorate = (Quorate) results.get(0);
        moves = (Reassignments) results.get(1);
        upgrades = ((Upgrades) results.get(2)).listener(this::onEvent);
        nodes = (BrokerLifecycle) results.get(3);
    }

    public static void main(String[] arguments) throws Exception {
        Guide guide = Guide.of("one-to-three");
        for (int id : HOSTS.keySet()) {
            on(id, "ln -s kafka_2.13-" + OLD + " /opt/kafka");
            Operator.installNodeScript(id);
        }
        startTheFirstNode(guide);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", SERVERS))) {
            awaitBrokers(admin, 1);
            admin.createTopics(List.of(new NewTopic("orders", 3, (short) 1)))
                    .all()
                    .get();
            new HostsStory(guide, Path.of(arguments[0]), admin).run();
        }
    }

    private void run() throws Exception {
        try (quorate;
                Workload workload = Workload.builder(Map.of("bootstrap.servers", SERVERS))
                        .topics("orders")
                        .producer(ProducerSpec.idempotent("shop"))
                        .group("shipping", 1)
                        .recordsPerSecond(10)
                        .start()) {
            workload.awaitTraffic(Await.LIMIT);
            restartTheFirstNode(grow());
            planWithoutSudo();
            UpgradePlan plan = upgrades.plan(KafkaVersion.of(NEW));
            assertThat(plan.describe()).contains("java PASSED", "clients PASSED", "hosts PASSED");
            upgradeToAReleaseThatCannotStart(plan);
            upgradeAndRollBack(plan);
            workload.awaitTraffic(Await.LIMIT);
            upgradeAndFinalize();
            workload.awaitTraffic(Await.LIMIT);
            WorkloadReport report = workload.stop(Await.LIMIT);
            System.err.println(report.describe());
            assertThat(report).isClean().acknowledgedAtLeast(100);
        }
    }

    private static void startTheFirstNode(Guide guide) {
        ClusterTopologyBuilder builder = ClusterTopology.builder(OwnFiles.CLUSTER_ID)
                .release(OLD)
                .quorum(QuorumKind.DYNAMIC)
                .property("log.retention.hours", "720")
                .node(TopologyNode.combined(1)
                        .host("kafka-1")
                        .logDir("/data/kafka")
                        .build());
        SMALL.forEach(builder::property);
        ClusterTopology one = builder.build();
        start(
                guide,
                1,
                ServerProperties.file(one, 1),
                StorageFormat.of(one, 1, "server.properties").shell("$KAFKA_HOME/bin/kafka-storage.sh"));
    }

    private static void start(Guide guide, int id, String settings, String format) {
        Operator.write(id, "/etc/kafka/server.properties", settings);
        Operator.write(id, "/etc/kafka/format.sh", format);
        on(id, "cd /etc/kafka; KAFKA_HOME=/opt/kafka; " + guide.block("sh", "format.sh"));
        on(id, "systemctl start connect exporter");
    }

    private TopologyChange grow() throws Exception {
        String small = SMALL.entrySet().stream()
                .map(entry -> ".property(\"" + entry.getKey() + "\", \"" + entry.getValue() + "\")")
                .collect(Collectors.joining());
        String declaration = guide.block("java", "growth = ")
                .replace(NEW + "\")", OLD + "\")" + small)
                .replace("writeFiles(", "new Helper().writeFiles(");
        String helper = "class Helper {" + guide.block("java", "static void").replace("static ", "") + "}\n";
        List<Object> results = new ArrayList<>();
        runSample(
                guide,
                helper + declaration + "results.add(growth);",
                Map.of("Quorate quorate", quorate, "List<Object> results", results));
        for (int id : List.of(2, 3)) {
            Path files = directory.resolve("node-" + id);
            start(
                    guide,
                    id,
                    Files.readString(files.resolve("server.properties")),
                    Files.readString(files.resolve("format.sh")));
        }
        awaitBrokers(admin, 3);
        runSample(guide, guide.block("java", "DurabilityPlan plan"), Map.of("Reassignments moves", moves));
        assertThat(admin.describeMetadataQuorum().quorumInfo().get().voters()).hasSize(3);
        return (TopologyChange) results.getFirst();
    }

    private void restartTheFirstNode(TopologyChange growth) throws Exception {
        assertThat(nodes.metric(1, "kafka.server:type=KafkaServer,name=BrokerState", "Value")
                        .value())
                .as("running, read without jcmd")
                .contains(3.0);
        String invocation = "systemctl show -P InvocationID exporter";
        String before = on(1, invocation);
        outages.put(1, NodeStage.STARTING);
        runSample(
                guide,
                guide.block("java", "restartFor"),
                Map.of("Upgrades upgrades", upgrades, "TopologyChange growth", growth));

        Operator.assertSshWasRejected(1);
        assertEverythingRuns(OLD);
        assertThat(on(1, invocation)).as("the stop took the exporter down").isNotEqualTo(before);
        assertThat(admin.describeConfigs(List.of(new ConfigResource(ConfigResource.Type.BROKER, "1")))
                        .all()
                        .get()
                        .values())
                .map(config -> config.get("default.replication.factor").value())
                .containsExactly("3");
    }

    private void planWithoutSudo() {
        UpgradePlan plan = Upgrades.of(quorate, CommandLifecycle.overSsh(HOSTS), new MemoryUpgradeJournal())
                .plan(UpgradeRequest.restart().build());
        assertThat(plan.isExecutable()).isFalse();
        assertThat(plan.describe()).contains("hosts FAILED", "sudo()");
    }

    private void upgradeToAReleaseThatCannotStart(UpgradePlan plan) throws Exception {
        String script = "/opt/kafka_2.13-" + NEW + "/bin/kafka-server-start.sh";
        HOSTS.keySet().forEach(id -> on(id, "sed -i s/UseSerialGC/UseNoSuchGC/ " + script));
        String result = upgrades.start(plan).await(RUN).describe();

        assertThat(result).contains("BLOCKED", "Unrecognized VM option 'UseNoSuchGC'");
        assertEverythingRuns(OLD);
        HOSTS.keySet().forEach(id -> on(id, "sed -i s/UseNoSuchGC/UseSerialGC/ " + script));
    }

    private void upgradeAndRollBack(UpgradePlan plan) throws Exception {
        outages.put(2, NodeStage.SWAPPING);
        upgrades.start(plan).await(RUN).requireSuccess();
        Operator.assertSshWasRejected(2);
        assertEverythingRuns(NEW);

        upgrades.rollBack(plan).await(RUN).requireSuccess();
        assertEverythingRuns(OLD);
    }

    private void upgradeAndFinalize() throws Exception {
        Guide page = Guide.of("upgrades");
        runSample(page, page.steps(), Map.of("Quorate quorate", quorate));

        assertEverythingRuns(NEW);
        Await.until(() -> {
            FeatureMetadata features =
                    admin.describeFeatures().featureMetadata().get();
            assertThat(Objects.requireNonNull(features.finalizedFeatures().get("metadata.version"))
                            .maxVersionLevel())
                    .isEqualTo(
                            Objects.requireNonNull(features.supportedFeatures().get("metadata.version"))
                                    .maxVersion());
        });
    }

    private void assertEverythingRuns(String release) throws Exception {
        for (int id : HOSTS.keySet()) {
            Await.until(() -> assertThat(on(id, "systemctl is-active kafka connect exporter || true")
                            .lines())
                    .as("kafka, connect and exporter on host %d", id)
                    .containsExactly("active", "active", "active"));
            assertThat(on(id, "journalctl -q -u idle"))
                    .as("the idle unit never ran")
                    .isEmpty();
            assertThat(on(id, "ls -l /proc/$(systemctl show -P MainPID kafka)/fd || true"))
                    .contains("kafka_2.13-" + release + ".jar");
        }
        Await.until(() -> assertThat(admin.describeTopics(List.of("orders", "__consumer_offsets"))
                        .allTopicNames()
                        .get()
                        .values())
                .flatMap(topic -> topic.partitions())
                .allSatisfy(partition -> assertThat(partition.isr()).hasSize(3)));
    }

    private void onEvent(UpgradeEvent event) {
        System.err.println(event.at() + " " + event.describe());
        if (event instanceof UpgradeEvent.NodeChanged changed
                && outages.remove(changed.state().nodeId(), changed.state().stage())) {
            Operator.rejectSshForFiveSeconds(changed.state().nodeId());
        }
    }

    private void runSample(Guide page, String statements, Map<String, Object> variables) throws Exception {
        System.err.print(page.run(statements, variables, directory));
    }

    private static void awaitBrokers(Admin admin, int count) throws Exception {
        Await.until(() -> assertThat(admin.describeCluster().nodes().get()).hasSize(count));
    }
}
