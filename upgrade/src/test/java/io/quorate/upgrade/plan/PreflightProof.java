// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.Quorate;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.ClusterWatch;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Target;
import io.quorate.upgrade.observe.UpgradeObserver;
import io.quorate.upgrade.plan.PreflightFinding.Severity;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseTable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Takes a real cluster to the edge of the preflight checks and then over it. {@code NearMissTest} does so with models for every check.
 *
 * <pre>.ci/bench upgrade io.quorate.upgrade.plan.PreflightProof</pre>
 */
final class PreflightProof {
    private final TestCluster cluster;
    private final Admin admin;
    private UpgradeRequest request = to(KafkaDistribution.CURRENT);

    private PreflightProof(TestCluster cluster) {
        this.cluster = cluster;
        this.admin = cluster.admin();
    }

    public static void main(String[] none) throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .version("4.0.1")
                .nodes(3)
                .logDirs(2)
                .property("replica.fetch.backoff.ms", "1000")
                .property("min.insync.replicas", "2")
                .start()) {
            PreflightProof proof = new PreflightProof(cluster);
            proof.releases();
            proof.settings();
            proof.records();
            proof.nodes();
        }
    }

    private void releases() {
        request = to("5.0.0");
        finds(PreflightCheck.PATH, "5.0");
        request = to("4.9.0");
        passes(PreflightCheck.PATH);
        request = to("4.2.0");
        finds(PreflightCheck.KNOWN_ISSUES, "KAFKA-20322");
        request = to("4.2.1");
        passes(PreflightCheck.KNOWN_ISSUES);
    }

    private void settings() throws Exception {
        admin.createTopics(List.of(
                        new NewTopic("t", Map.of(0, List.of(1, 3))).configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
        finds(PreflightCheck.REDUNDANCY, "t has 2 replicas");
        setOnTopic("min.insync.replicas", "1");
        passes(PreflightCheck.REDUNDANCY);
        setOnTopic("unclean.leader.election.enable", "true");
        finds(PreflightCheck.UNCLEAN_ELECTION, "t has unclean");
        setOnTopic("unclean.leader.election.enable", "false");
        passes(PreflightCheck.UNCLEAN_ELECTION);
        setOnTopic("segment.bytes", "1048575");
        finds(PreflightCheck.CONFIGS, "segment.bytes=1048575");
        setOnTopic("segment.bytes", "1048576");
        passes(PreflightCheck.CONFIGS);
        finds(PreflightCheck.ELR, "not set cluster-wide");
        set(new ConfigResource(ConfigResource.Type.BROKER, ""), "min.insync.replicas", "2");
        passes(PreflightCheck.ELR);
    }

    /** 110 records in 55 minutes are 10 in 5, and half as many again are tolerated. */
    private void records() throws Exception {
        send(110, Instant.now().minus(Duration.ofMinutes(30)));
        send(14, Instant.now());
        passes(PreflightCheck.TRAFFIC);
        send(2, Instant.now());
        finds(PreflightCheck.TRAFFIC, "records/s");
    }

    private void nodes() throws Exception {
        passes(PreflightCheck.SHUTDOWN);
        cluster.stop(3);
        finds(PreflightCheck.NODES, "broker 3 is registered but fenced");
        finds(PreflightCheck.QUORUM, "3");
        finds(PreflightCheck.REPLICATION, "t-0 has 1 of 2");
        passes(PreflightCheck.AVAILABILITY);
        setOnTopic("min.insync.replicas", "2");
        finds(PreflightCheck.AVAILABILITY, "t-0 has 1 in-sync");
        reassign(1, 2);
        passes(PreflightCheck.REPLICATION);
        reassign(1, 2, 3);
        finds(PreflightCheck.REASSIGNMENTS, "t-0 is being reassigned");

        cluster.install(3, KafkaDistribution.of("4.0.2"));
        cluster.configure(3, Map.of("replica.fetch.backoff.ms", "1001"), Set.of());
        cluster.start(3);
        List.of(
                        PreflightCheck.NODES,
                        PreflightCheck.QUORUM,
                        PreflightCheck.REASSIGNMENTS,
                        PreflightCheck.VERSIONS,
                        PreflightCheck.DISK)
                .forEach(this::passes);
        finds(PreflightCheck.SHUTDOWN, "on broker 3");

        cluster.stop(3);
        cluster.install(3, KafkaDistribution.of("4.1.2"));
        cluster.start(3);
        finds(PreflightCheck.VERSIONS, "node 3 runs 4.1.2");
        try (Faults faults = Faults.on(cluster)) {
            faults.failLogDir(Target.node(2));
            finds(PreflightCheck.DISK, "broker 2, ");
        }
    }

    private void finds(PreflightCheck check, String text) {
        await(
                check,
                finding -> finding.severity() != Severity.PASSED
                        && finding.describe().contains(text));
    }

    private void passes(PreflightCheck check) {
        await(check, finding -> finding.severity() == Severity.PASSED);
    }

    /** Brokers learn of a change a moment after it is acknowledged. */
    private void await(PreflightCheck check, Predicate<PreflightFinding> expected) {
        UpgradeObserver observer = UpgradeObserver.builder(Quorate.using(admin))
                .lifecycle(new TestClusterLifecycle(cluster))
                .callTimeout(Duration.ofSeconds(3))
                .build();
        ClusterWatch.using(ClusterObserver.builder(admin).build())
                .await(
                        state -> {
                            PreflightFinding finding =
                                    UpgradePlanner.targeting(request)
                                            .plan(observer.observe())
                                            .preflight()
                                            .findings()
                                            .stream()
                                            .filter(found -> found.check() == check)
                                            .findFirst()
                                            .orElseThrow();
                            if (!expected.test(finding)) {
                                return List.of(finding.describe());
                            }
                            System.out.println(finding.describe());
                            return List.of();
                        },
                        Duration.ofMinutes(1));
    }

    private static UpgradeRequest to(String release) {
        return UpgradeRequest.to(KafkaVersion.of(release))
                .alsoFinalize(ReleaseTable.ELR_VERSION)
                .build();
    }

    private void setOnTopic(String key, String value) throws Exception {
        set(new ConfigResource(ConfigResource.Type.TOPIC, "t"), key, value);
    }

    private void set(ConfigResource resource, String key, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        resource, List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private void reassign(Integer... replicas) throws Exception {
        admin.alterPartitionReassignments(Map.of(
                        new TopicPartition("t", 0), Optional.of(new NewPartitionReassignment(List.of(replicas)))))
                .all()
                .get();
    }

    private void send(int records, Instant timestamp) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>("t", 0, timestamp.toEpochMilli(), null, "v"))
                        .get();
            }
        }
    }
}
