// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.Quorate;
import io.quorate.error.RefusedException;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.StopRequest;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With unstable features, Kafka 4.4.0 supports metadata.version 34, so it stands in for later releases. */
@Tag("full")
class NewerReleaseIT {
    @Test
    void finalizesAnUnknownLevelAndPlansTheNextRelease() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .nodes(1)
                        .version("4.4.0")
                        .startTimeout(Duration.ofMinutes(2))
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            UpgradePlan fromKnown = on(quorate, "4.4.0").plan(to("4.6.0").build());
            cluster.stop(1);
            cluster.configure(1, Map.of("unstable.feature.versions.enable", "true"), Set.of());
            cluster.start(1);
            UpgradePlan fromUnknown = on(quorate, "4.5.0").plan(to("4.6.0").build());
            Upgrades upgrades = on(quorate, "4.6.0");

            assertThat(cluster.admin()
                            .describeFeatures()
                            .featureMetadata()
                            .get()
                            .supportedFeatures())
                    .doesNotContainKey("test.feature.version");
            UpgradePlan again = upgrades.plan(
                    to("4.6.0").alsoFinalize("test.feature.version").build());
            assertThat(again.describe())
                    .contains(
                            "test.feature.version will not be finalized",
                            "no data on whether the metadata format changes")
                    .doesNotContain("no metadata format change");
            upgrades.finalizeUpgrade(again).await(Proof.ENOUGH).requireSuccess();
            assertThat(Proof.metadataVersion(cluster)).containsExactly((short) 34);

            for (UpgradePlan first : new UpgradePlan[] {fromKnown, fromUnknown}) {
                assertThatExceptionOfType(RefusedException.class)
                        .isThrownBy(() -> upgrades.rollBack(first))
                        .withMessageContaining("raised to 34 outside this plan");
            }
            UpgradePlan next = upgrades.plan(to("4.7.0").build());
            assertThat(next.isExecutable()).as(next.describe()).isTrue();
            assertThat(next.rollbackBeforeFinalization().isPossible()).isTrue();
        }
    }

    private static Upgrades on(Quorate quorate, String release) {
        return Upgrades.of(quorate, new Host(release), new MemoryUpgradeJournal());
    }

    private static UpgradeRequest.Builder to(String release) {
        return UpgradeRequest.to(KafkaVersion.of(release))
                .policy(new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of()));
    }

    /** Only reports a release. */
    private record Host(String release) implements BrokerLifecycle {
        @Override
        public NodeStatus status(int node) {
            return NodeStatus.running(node, "1", Optional.of(KafkaVersion.of(release)));
        }

        @Override
        public void stop(Fence fence, int node, StopRequest request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void install(Fence fence, int node, KafkaVersion version) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void applyConfig(Fence fence, int node, ConfigChange change) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void start(Fence fence, int node) {
            throw new UnsupportedOperationException();
        }
    }
}
