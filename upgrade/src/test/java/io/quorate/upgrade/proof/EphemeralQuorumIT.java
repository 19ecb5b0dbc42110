// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.Await;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.fault.Recovery;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.internal.roll.ServerLog;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.DescribeMetadataQuorumOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The three voters of a dynamic quorum, each on an {@code emptyDir}, lose their quorum to an untrusted certificate or to crashes. */
@Tag("full")
class EphemeralQuorumIT {
    private static final Duration LIMIT = Duration.ofMinutes(8);
    private static final String PROTOCOLS = "ssl.enabled.protocols";
    private static final List<Integer> VOTERS = List.of(1, 2, 3);

    @TempDir
    private Path directory;

    @Test
    void dedicatedControllersKeepTheMetadataAndAreRepairedByHand() throws Exception {
        loseAndRepairQuorum(
                List.of(NodeSpec.controller(1), NodeSpec.controller(2), NodeSpec.controller(3), NodeSpec.broker(4)),
                List.of(4));
    }

    @Test
    void combinedNodesKeepTheirDataAndAreRepairedByHand() throws Exception {
        loseAndRepairQuorum(VOTERS.stream().map(NodeSpec::combined).toList(), VOTERS);
    }

    @Test
    void aResumedRunLeavesACrashedControllerAloneUntilTheQuorumIsBack() throws Exception {
        var builder = TestCluster.builder().quorum(Quorum.DYNAMIC).node(NodeSpec.broker(4));
        VOTERS.forEach(voter -> builder.node(NodeSpec.controller(voter)));
        try (TestCluster cluster = builder.start()) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic(AcknowledgedRecords.PARTITION.topic(), Map.of(0, List.of(4)))))
                    .all()
                    .get();
            Recovery.of(cluster).await(LIMIT);
            AcknowledgedRecords records = new AcknowledgedRecords(cluster);
            records.write("all");
            ImitatedPods pods = new ImitatedPods(cluster, Set.copyOf(VOTERS), () -> {});
            Upgrades upgrades = pods.upgrades().canarySoak(Duration.ZERO);
            UpgradePlan plan =
                    upgrades.plan(UpgradeRequest.restart().onlyNodes(Set.of(2)).build());
            pods.failBeforeNextStop();
            assertThatThrownBy(() -> upgrades.start(plan).await(LIMIT).requireSuccess())
                    .hasStackTraceContaining("has crashed");
            cluster.kill(2);
            cluster.kill(3);
            Await.until(() -> assertThatThrownBy(() -> cluster.admin()
                            .describeMetadataQuorum(new DescribeMetadataQuorumOptions().timeoutMs(3_000))
                            .quorumInfo()
                            .get())
                    .isInstanceOf(ExecutionException.class));

            String blocked = upgrades.start(plan).await(LIMIT).describe();

            assertThat(blocked).contains("BLOCKED", "Node 2 was not restarted", "the cluster's metadata");
            assertThat(cluster.node(2).dataDirectory()).isNotEmptyDirectory();

            // What the kubelet does.
            cluster.launch(2);
            cluster.launch(3);
            Recovery.of(cluster).await(LIMIT);
            upgrades.start(plan).await(LIMIT).requireSuccess();
            records.assertAllKept();
        }
    }

    private void loseAndRepairQuorum(List<NodeSpec> nodes, List<Integer> replicas) throws Exception {
        Pems pems = new Pems(directory);
        String valid = pems.issue("ours", "valid", Pems.LOOPBACK);
        String renewed = pems.issue("other", "renewed", Pems.LOOPBACK);
        Path keystore = Files.copy(Path.of(valid), directory.resolve("in-place.pem"));
        var builder = TestCluster.builder()
                .quorum(Quorum.DYNAMIC)
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .startTimeout(LIMIT)
                .property("controller.quorum.fetch.timeout.ms", "6000")
                .property("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL")
                .property("ssl.keystore.type", "PEM")
                .property("ssl.keystore.location", keystore.toString())
                .property("ssl.truststore.type", "PEM")
                .property("ssl.truststore.location", pems.trusting("ours"));
        nodes.forEach(builder::node);
        try (TestCluster cluster = builder.start()) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic(AcknowledgedRecords.PARTITION.topic(), Map.of(0, replicas))))
                    .all()
                    .get();
            Recovery.of(cluster).await(LIMIT);
            AcknowledgedRecords records = new AcknowledgedRecords(cluster);
            records.write("all");
            ImitatedPods pods = new ImitatedPods(cluster, Set.copyOf(VOTERS), () -> {});
            Upgrades upgrades = pods.upgrades().canarySoak(Duration.ZERO);
            UpgradePlan plan = upgrades.plan(UpgradeRequest.restart()
                    .onlyNodes(Set.copyOf(VOTERS))
                    .change(ConfigChange.setting(PROTOCOLS, "TLSv1.3"))
                    .override(PreflightCheck.DATA_LOSS, "no consent covers the metadata")
                    .build());

            // A keystore in the request would be tested by an early election, whose winner varies.
            Files.write(keystore, Files.readAllBytes(Path.of(renewed)));
            String[] refusal = {"BLOCKED", "no persistent storage", "without a quorum"};
            assertThat(upgrades.start(plan).await(LIMIT).describe()).contains(refusal);
            assertThat(upgrades.rollBack(plan).await(LIMIT).describe()).contains(refusal);
            assertThat(pods.stops()).doesNotHaveDuplicates();

            // The steps of docs/upgrades/recovery.md. Without a quorum, a combined node takes five minutes to shut down
            // cleanly.
            Files.write(keystore, Files.readAllBytes(Path.of(valid)));
            int empty = pods.stops().getLast();
            for (int node : VOTERS.stream().filter(voter -> voter != empty).toList()) {
                cluster.kill(node);
                cluster.launch(node);
                var listener = cluster.node(node).controllerEndpoint().orElseThrow();
                Await.until(() -> assertThatCode(() -> new Socket(listener.host(), listener.port()).close())
                        .doesNotThrowAnyException());
            }
            Await.until(() -> {
                var quorum =
                        cluster.admin().describeMetadataQuorum().quorumInfo().get();
                assertThat(quorum.leaderId()).isIn(VOTERS).isNotEqualTo(empty);
            });
            cluster.kill(empty);
            cluster.launch(empty);
            assertThatCode(() -> Recovery.of(cluster).await(LIMIT))
                    .as(() -> VOTERS.stream()
                            .map(node ->
                                    ServerLog.lastError(new TestClusterLifecycle(cluster), node, Pattern.compile("^")))
                            .toList()
                            .toString())
                    .doesNotThrowAnyException();
            records.assertAllKept();

            assertThat(upgrades.rollBack(plan).await(LIMIT).describe()).contains("ROLLED_BACK");
            assertThat(VOTERS).noneMatch(node -> cluster.properties(node).containsKey(PROTOCOLS));
            records.write("all");
            records.assertAllKept();
        }
    }
}
