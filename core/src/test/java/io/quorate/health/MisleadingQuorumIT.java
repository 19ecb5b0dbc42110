// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.availability.RestartSafety;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Target;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Quorums that describe themselves as sound, although one more stop would do harm. */
@Tag("full")
@Timeout(400)
class MisleadingQuorumIT {
    private static final int BROKER = 11;

    @Test
    void aControllerThatCameBackEmptyMakesNoStopSafe() throws Exception {
        try (TestCluster cluster = cluster().start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            // A cluster with a past: a long log, and a higher epoch than a new quorum has.
            cluster.admin()
                    .alterClientQuotas(IntStream.range(0, 1200)
                            .mapToObj(i -> new ClientQuotaAlteration(
                                    new ClientQuotaEntity(Map.of("client-id", "app" + i)),
                                    List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e7))))
                            .toList())
                    .all()
                    .get();
            cluster.kill(1);
            cluster.start(1);
            Await.until(() -> assertThat(quorum(cluster).observers()).anyMatch(broker -> broker.logEndOffset() > 1200));
            assertThat(quorate.observe().quorum().gaps()).isEmpty();

            cluster.kill(1);
            Files.move(
                    cluster.node(1).logDirs().getFirst().resolve("__cluster_metadata-0"),
                    cluster.directory().resolve("lost"));
            cluster.launch(1);
            Await.until(() -> assertThat(quorum(cluster).highWatermark()).isBetween(1L, 1000L));

            assertThat(quorate.health().findings()).anySatisfy(finding -> {
                assertThat(finding.status()).isEqualTo(HealthStatus.CRITICAL);
                assertThat(finding.message()).contains("shorter than a broker's");
                assertThat(finding.remedy()).doesNotStartWith("Start").contains("#controller-disks-are-lost");
            });
            assertThat(RestartSafety.check(quorate.observe(), Set.of(BROKER)).describe())
                    .contains("Restart no node");
            cluster.kill(1, BROKER);
        }
    }

    @Test
    void aVoterThatDiesAfterTheLeadersClockSteppedBackIsNoticed() throws Exception {
        try (TestCluster cluster = cluster()
                        .node(NodeSpec.controller(2))
                        .node(NodeSpec.controller(3))
                        .property("controller.quorum.fetch.timeout.ms", "10000")
                        // A batch that lingers during the step would wait for the clock to return.
                        .property("controller.quorum.append.linger.ms", "0")
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            int leader = quorum(cluster).leaderId();
            Await.until(() -> assertThat(quorum(cluster).voters())
                    .allMatch(voter -> voter.lastCaughtUpTimestamp().isPresent()));
            Faults.on(cluster).shiftClock(Target.node(leader), Duration.ofMinutes(-10));
            awaitRecords(cluster);
            assertThat(RestartSafety.check(quorate.observe(), Set.of(leader)).isSafe())
                    .isTrue();

            cluster.kill(leader % 3 + 1);
            awaitRecords(cluster);

            assertThat(quorate.health().findingIds()).contains("quorum-degraded");
            assertThat(RestartSafety.check(quorate.observe(), Set.of(leader)).isSafe())
                    .isFalse();
            assertThat(quorum(cluster).leaderId()).isEqualTo(leader);
        }
    }

    /** An idle leader writes two each second. */
    private static void awaitRecords(TestCluster cluster) throws Exception {
        long now = quorum(cluster).highWatermark();
        Await.until(() -> assertThat(quorum(cluster).highWatermark()).isGreaterThan(now + 14));
    }

    private static QuorumInfo quorum(TestCluster cluster) throws Exception {
        return cluster.admin().describeMetadataQuorum().quorumInfo().get();
    }

    private static TestClusterBuilder cluster() {
        return TestCluster.builder()
                .quorum(Quorum.STATIC)
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .startTimeout(Duration.ofMinutes(3))
                .node(NodeSpec.controller(1))
                .node(NodeSpec.broker(BROKER));
    }
}
