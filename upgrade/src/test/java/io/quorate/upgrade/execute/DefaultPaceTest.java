// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.PreferredLeaderNotAvailableException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With its defaults a run waits for proof, and no longer. All times are those of the simulation's clock. */
class DefaultPaceTest {
    private static final Duration RESTART = SimulatedNode.BOOT.plus(SimulatedNode.CATCH_UP);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration MOMENT = Duration.ofSeconds(1);

    private SimulatedCluster.Weather weather = SimulatedCluster.Weather.CALM;
    private final SimulatedCluster cluster = Simulation.combined(now -> weather.blow(now));
    private final Simulation simulation = Simulation.of(cluster);

    @Test
    void addsLessThanAFifthToTheRestartsOfAHealthyCluster() {
        cluster.highWatermark = cluster::nanos;

        UpgradeResult result = roll(simulation);

        assertThat(result.outcome()).isEqualTo(Outcome.ROLLED);
        assertThat(result.warnings()).isEmpty();
        assertThat(cluster.nanos() / (3.0 * RESTART.toNanos())).isBetween(1.0, 1.2);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 20, 30, 40, 50})
    void aSlowStartDoesNotDelayNoticingThatTheBrokerIsInSync(int recoverySeconds) {
        Duration recovery = Duration.ofSeconds(recoverySeconds);
        cluster.nodes.values().forEach(node -> node.recovery = recovery);

        UpgradeResult result = roll(simulation);

        assertThat(result.outcome()).isEqualTo(Outcome.ROLLED);
        assertThat(result.timings())
                .hasSize(3)
                .allSatisfy(timing -> assertThat(timing.rejoin().minus(recovery).minus(RESTART))
                        .isBetween(Duration.ZERO, Duration.ofMillis(400)));
    }

    @Test
    void soaksForAMinuteAndWarnsIfRecordsStopAtTheFirstNode() {
        cluster.highWatermark = () -> cluster.rounds.size();

        UpgradeResult result = roll(simulation);

        assertThat(result.timings().get(0).settle()).isGreaterThanOrEqualTo(MINUTE);
        assertThat(result.timings().get(1).settle()).isLessThan(MOMENT);
        assertThat(result.warnings()).singleElement().asString().contains("No records were written");
    }

    @Test
    void doesNotBlameProducersIfTheFirstNodeLeadsNothing() {
        cluster.highWatermark = cluster::nanos;
        cluster.electionError = Optional.of(new PreferredLeaderNotAvailableException("not available"));

        UpgradeResult result = roll(simulation);

        assertThat(result.outcome()).isEqualTo(Outcome.ROLLED);
        assertThat(result.warnings())
                .anyMatch(text -> text.contains("not available"))
                .noneMatch(text -> text.contains("producers"));
    }

    @Test
    void doesNotWaitForRecordsThatNobodyWrites() {
        assertThat(roll(simulation).timings().getFirst().settle()).isLessThan(MOMENT);
    }

    @Test
    void soaksForAMinuteIfOffsetsCannotBeRead() {
        cluster.highWatermark = () -> {
            throw new KafkaException("denied");
        };

        assertThat(roll(simulation).timings().getFirst().settle()).isGreaterThanOrEqualTo(MINUTE);
    }

    @Test
    void doesNotSoakAPatchRelease() {
        SimulatedCluster patched = Simulation.combined(weather, KafkaVersion.of("4.3.0"));
        patched.highWatermark = () -> patched.rounds.size();

        assertThat(roll(Simulation.of(patched)).timings().getFirst().settle()).isLessThan(MOMENT);
    }

    @Test
    void keepsASoakThatWasAskedFor() {
        cluster.highWatermark = cluster::nanos;

        UpgradeResult result = simulation
                .coordinator()
                .canarySoak(Duration.ofMinutes(5))
                .build()
                .start(simulation.plan())
                .await(MINUTE);

        assertThat(result.timings().getFirst().settle()).isGreaterThanOrEqualTo(Duration.ofMinutes(5));
    }

    @ParameterizedTest
    @EnumSource(names = {"BROKER", "CONTROLLER"})
    void doesNotTakeWhatKafkaStillSaysOfTheOldProcessForTheNewOne(NodeRole role) {
        SimulatedCluster separate = new SimulatedCluster(now -> {
            if (now.nodes.values().stream().allMatch(node -> node.isOnline(now.nanos()))) {
                now.stale = Optional.empty();
            }
        });
        for (int i = 0; i < 6; i++) {
            separate.add(i < 3 ? NodeRole.BROKER : NodeRole.CONTROLLER, Optional.empty(), Simulation.OLD);
        }
        separate.addPartition(List.of(1, 2, 3));
        Simulation slowToNotice = Simulation.of(separate);
        ClusterState whole = separate.observe();
        slowToNotice.lifecycle().misfortune = nodeId -> {
            if (separate.node(nodeId).role == role
                    && nodeId
                            != whole.quorum().value().orElseThrow().leadership().leaderId()) {
                separate.stale = Optional.of(whole);
            }
        };

        UpgradeResult result = roll(slowToNotice);

        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.ROLLED);
        assertThat(separate.violations).isEmpty();
    }

    @Test
    void slowsDownAfterAnElectionThatItDidNotCause() {
        weather = now ->
                now.epoch = 1 + (int) (now.nanos() / Duration.ofSeconds(3).toNanos());

        UpgradeResult result = roll(simulation);

        assertThat(result.outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(result.describe()).contains("changed between polls");
        assertThat(cluster.rounds).hasSize(1);
    }

    @Test
    void putsTheOldReleaseBackOnANodeThatEndsAsSoonAsItLeads() {
        weather = now -> now.partitions.stream()
                .map(partition -> now.node(partition.leader))
                .filter(leader -> leader.runs.equals(Simulation.NEW))
                .forEach(leader -> leader.running = false);

        UpgradeResult result = roll(simulation);

        assertThat(result.outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(result.describe()).contains("then exited unexpectedly", "runs 3.9.2 again");
        assertThat(cluster.rounds).hasSize(1);
    }

    private static UpgradeResult roll(Simulation simulation) {
        UpgradePlan plan = simulation.plan();
        return simulation.run(coordinator -> coordinator.start(plan));
    }
}
