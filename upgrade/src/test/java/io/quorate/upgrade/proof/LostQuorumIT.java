// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.fault.Recovery;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.json.UpgradePlanJson;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three controllers get certificates that the other nodes reject. The tool itself has no truststore. */
@Tag("full")
class LostQuorumIT {
    private static final Duration LIMIT = Duration.ofMinutes(8);
    private static final String KEYSTORE = "ssl.keystore.location";
    private static final Set<Integer> CONTROLLERS = Set.of(1, 2, 3);

    @Test
    void aWrongCertificateStaysInTheMinorityAndALostQuorumIsRolledBack(@TempDir Path directory) throws Exception {
        Pems pems = new Pems(directory);
        String valid = pems.issue("ours", "valid", Pems.LOOPBACK);
        String wrongName = pems.issue("ours", "wrong-name", "-ext san=dns:kafka.example");
        String untrusted = pems.issue("other", "untrusted", Pems.LOOPBACK);
        var builder = TestCluster.builder()
                .quorum(Quorum.STATIC)
                .startTimeout(LIMIT)
                .node(NodeSpec.broker(4))
                .property("broker.session.timeout.ms", "18000")
                .property("controller.quorum.fetch.timeout.ms", "6000")
                .property("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL")
                .property("ssl.keystore.type", "PEM")
                .property(KEYSTORE, valid)
                .property("ssl.truststore.type", "PEM")
                .property("ssl.truststore.location", pems.trusting("ours"));
        CONTROLLERS.forEach(node -> builder.node(NodeSpec.controller(node)));
        try (TestCluster cluster = builder.start()) {
            Upgrades upgrades = Upgrades.of(
                            Quorate.using(cluster.admin()),
                            new TestClusterLifecycle(cluster),
                            new MemoryUpgradeJournal())
                    .listener(event -> System.out.println(event.describe()));
            assertRestored(cluster, valid);

            assertThat(upgrades.start(plan(upgrades, wrongName, CONTROLLERS))
                            .await(LIMIT)
                            .describe())
                    .contains("BLOCKED", "does not name its host", "restarted no other node");
            assertRestored(cluster, valid);

            List<OptionalLong> before =
                    CONTROLLERS.stream().map(node -> cluster.node(node).pid()).toList();
            assertThat(upgrades.start(plan(upgrades, untrusted, CONTROLLERS))
                            .await(LIMIT)
                            .describe())
                    .contains("BLOCKED", "started again unchanged", "previous settings again");
            assertThat(CONTROLLERS)
                    .anyMatch(node -> before.contains(cluster.node(node).pid()));
            assertRestored(cluster, valid);

            UpgradePlan followers = loseQuorumAfterRoll(cluster, upgrades, untrusted);
            ByteArrayOutputStream saved = new ByteArrayOutputStream();
            UpgradePlanJson.write(followers, saved);

            assertThat(upgrades.rollBack(UpgradePlanJson.read(new ByteArrayInputStream(saved.toByteArray())))
                            .await(LIMIT)
                            .describe())
                    .contains("ROLLED_BACK", "There is no active controller");
            assertRestored(cluster, valid);

            // An operator who no longer has the plan makes it again, while the controllers are unknown.
            UpgradePlan again = upgrades.plan(
                    loseQuorumAfterRoll(cluster, upgrades, untrusted).request());
            assertThat(again.nodeIds()).containsExactly(4);

            assertThat(upgrades.rollBack(again).await(LIMIT).describe())
                    .contains("ROLLED_BACK", "There is no active controller");
            assertRestored(cluster, valid);
        }
    }

    /** A roll of the followers succeeds, and the next election fails. Returns the plan of that roll. */
    private static UpgradePlan loseQuorumAfterRoll(TestCluster cluster, Upgrades upgrades, String keystore)
            throws Exception {
        int leader = cluster.admin().describeMetadataQuorum().quorumInfo().get().leaderId();
        UpgradePlan followers = plan(upgrades, keystore, Set.of(leader % 3 + 1, (leader + 1) % 3 + 1));
        upgrades.start(followers).await(LIMIT).requireSuccess();
        cluster.kill(leader);
        new TestClusterLifecycle(cluster).start(new Fence("operator", 1), leader);
        return followers;
    }

    private static UpgradePlan plan(Upgrades upgrades, String keystore, Set<Integer> nodes) {
        return upgrades.plan(UpgradeRequest.restart()
                .onlyNodes(nodes)
                .change(ConfigChange.setting(KEYSTORE, keystore))
                .build());
    }

    private static void assertRestored(TestCluster cluster, String keystore) throws Exception {
        Recovery.of(cluster).await(LIMIT);
        cluster.admin()
                .createTopics(List.of(new NewTopic("probe-" + UUID.randomUUID(), 1, (short) 1)))
                .all()
                .get();
        assertThat(CONTROLLERS)
                .allMatch(node -> keystore.equals(cluster.properties(node).get(KEYSTORE)));
    }
}
