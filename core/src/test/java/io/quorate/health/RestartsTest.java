// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.health.BrokerFinding.Absence;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A broker that restarts is another thing than one that died, and either is one thing with all that follows from it. */
class RestartsTest {
    private static final Duration SESSION = Duration.ofSeconds(9);
    private static final Topic FULL = Seen.three("orders", List.of(1, 2, 3));
    private static final Topic THIN = Seen.three("orders", List.of(1, 2));

    private final HealthCheck check = HealthCheck.with(HealthPolicy.defaults());

    @Test
    void aBrokerThatFollowsUntilItIsFencedWasShutDownAndStartsWhenItFollowsAgain() {
        ClusterHealth well = check.check(Seen.with(FULL));
        ClusterHealth down = check.check(without(Duration.ofSeconds(1)), well);
        assertThat(absence(down)).isEqualTo(Absence.SHUT_DOWN);
        assertThat(down.describe()).contains("offline: broker 3 is shut down", "If a restart is in progress, wait");

        ClusterHealth still = check.check(without(Duration.ofSeconds(2)), down);
        assertThat(absence(still)).isEqualTo(Absence.SHUT_DOWN);
        ClusterHealth later = check.check(without(Duration.ofSeconds(40)), still);
        assertThat(absence(later)).isEqualTo(Absence.SHUT_DOWN);
        ClusterHealth starting = check.check(without(Duration.ZERO), later);
        assertThat(absence(starting)).isEqualTo(Absence.STARTING);

        ClusterHealth back = check.check(Seen.with(THIN), starting);
        assertThat(back.describe())
                .contains("Broker 3 is out of sync in 1 partition: it has just restarted and is catching up");
        assertThat(check.check(Seen.with(THIN), back).describe()).contains("has just restarted");
        ClusterHealth whole = check.check(Seen.with(FULL), back);
        assertThat(check.check(Seen.with(THIN), whole).describe()).doesNotContain("has just restarted");
    }

    @Test
    void aBrokerThatWasSilentForASessionWhenItWasFencedIsDead() {
        ClusterHealth well = check.check(Seen.with(FULL));

        ClusterHealth dead = check.check(without(SESSION), well);

        assertThat(absence(dead)).isEqualTo(Absence.FENCED);
        assertThat(dead.describe()).contains("offline: broker 3 is fenced", "remedy:    Start the brokers");
        assertThat(absence(check.check(without(SESSION)))).isEqualTo(Absence.FENCED);
    }

    @Test
    void whatFollowsFromADeadBrokerStandsWithIt() {
        ClusterHealth health = check.check(without(SESSION));

        assertThat(health.findingIds())
                .containsExactly(
                        "quorum-degraded", "brokers-missing", "partitions-at-min-isr", "partitions-under-replicated");
        assertThat(health.causes()).singleElement().satisfies(cause -> {
            assertThat(cause.finding().id()).isEqualTo("brokers-missing");
            assertThat(cause.effects()).hasSize(3);
            assertThat(cause.status()).isEqualTo(HealthStatus.CRITICAL);
            assertThat(cause.message())
                    .startsWith("1 broker is offline: broker 3 is fenced. ")
                    .contains("the quorum is lost");
        });
        assertThat(health.describe().lines().filter(line -> line.contains("remedy:")))
                .satisfiesExactly(
                        broker -> assertThat(broker).contains("unregister"),
                        voter -> assertThat(voter).contains("DurabilityPolicy that retires"));
        assertThat(health.describe()).contains("resulting in CRITICAL quorum-degraded");
    }

    @Test
    void whatAnotherBrokerHasPartInStandsForItself() {
        Topic both = Seen.three("orders", List.of(1));
        ClusterState state =
                without(SESSION).toBuilder().topics(Clusters.topics(both)).build();

        assertThat(check.check(state).causes())
                .extracting(cause -> cause.finding().id())
                .contains("brokers-missing", "partitions-under-replicated", "partitions-under-min-isr");
    }

    /** Broker 3 is fenced, and has been silent for so long. */
    private static ClusterState without(Duration silent) {
        return Seen.with(THIN).toBuilder()
                .brokers(Seen.fenced(3, 3))
                .quorum(Observed.present(Clusters.quorum(
                        Clusters.voter(1, Duration.ZERO), Clusters.voter(2, Duration.ZERO), Clusters.voter(3, silent))))
                .build();
    }

    private static Absence absence(ClusterHealth health) {
        return health.finding(BrokerFinding.BrokersMissing.class)
                .orElseThrow()
                .brokers()
                .getFirst()
                .state();
    }
}
