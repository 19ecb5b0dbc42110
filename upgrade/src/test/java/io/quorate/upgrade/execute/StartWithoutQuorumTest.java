// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Without a quorum, the partitions of a stopped node get no new leader, so the age of their records is known only before the stop. */
class StartWithoutQuorumTest {
    private static final String HOURS = "log.retention.hours";
    private static final String BREAKING_KEY = "ssl.client.auth";

    private final Simulation simulation = Simulation.small();
    private final SimulatedCluster cluster = simulation.cluster();
    private final UpgradePlan plan = simulation.restart(BREAKING_KEY, "required");

    @BeforeEach
    void loseTheQuorumAfterARestart() {
        cluster.nodes.values().forEach(node -> {
            node.files.put(HOURS, "720");
            node.loaded.put(HOURS, "720");
        });
        Instant oldestRecord = cluster.now().minus(Duration.ofDays(10));
        cluster.oldestRecords.put("t0", oldestRecord);
        simulation.start(plan).requireSuccess();
        cluster.rounds.clear();
        cluster.details = state -> isQuorumLost()
                ? state.quorum(Observed.unavailable(new Gap("quorum", Gap.Category.UNREACHABLE, "timed out")))
                        .reassignments(
                                Observed.unavailable(new Gap("reassignments", Gap.Category.UNREACHABLE, "timed out")))
                : state;
        simulation.lifecycle().misfortune =
                stopped -> cluster.oldestRecords.put("t0", isQuorumLost() ? Instant.EPOCH : oldestRecord);
        cluster.afterStart = started -> cluster.oldestRecords.put("t0", oldestRecord);
        // The simulation would take the unknown age for a real one.
        cluster.losses.areExpected = true;
    }

    @Test
    void anEditThatWasAcceptedBeforeTheStopDoesNotKeepTheNodeDown() {
        cluster.nodes.values().forEach(node -> node.files.put(HOURS, "300"));

        UpgradeResult result = simulation.rollBack(plan);

        result.requireSuccess();
        assertThat(result.warnings()).anyMatch(warning -> warning.contains("did not run with before"));
        assertThat(cluster.nodes.values()).allSatisfy(node -> {
            assertThat(node.running).isTrue();
            assertThat(node.loaded).containsEntry(HOURS, "300").doesNotContainKey(BREAKING_KEY);
        });
    }

    @Test
    void anEditThatDeletesRecordsStopsNoNode() {
        cluster.nodes.values().forEach(node -> node.files.put(HOURS, "24"));

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "would lose records", "Topics: t0");

        assertThat(cluster.rounds).isEmpty();
    }

    private boolean isQuorumLost() {
        long changedNodes = cluster.nodes.values().stream()
                .filter(node -> node.loaded.containsKey(BREAKING_KEY))
                .count();
        return changedNodes > 1;
    }
}
