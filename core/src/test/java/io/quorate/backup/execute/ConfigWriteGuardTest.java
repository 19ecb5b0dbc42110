// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.plan.BrokerDefaultsBackup;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestorePlanner;
import io.quorate.backup.plan.UncleanElectionBackup;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.topic.Risk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigWriteGuardTest {
    @ParameterizedTest
    @CsvSource({"scratch, 0", "created-by-the-run, 0", "orders, 1"})
    void uncleanElectionIsNotTurnedOnOnceItsTopicIsOffline(String offlineTopic, int objections) {
        UncleanElectionBackup given = UncleanElectionBackup.create();
        RestoreOptions options = RestoreOptions.builder()
                .consent("configs of topic orders unclean.leader.election.enable", Risk.DURABILITY)
                .build();
        RestorePlan plan = RestorePlanner.plan(given.backup(), given.target(), options);
        assertThat(plan.writes()).hasSize(1);

        Map<String, Topic> topics =
                new HashMap<>(given.target().state().topics().orElse(Map.of()));
        Partition offline = Partition.builder(0)
                .replicas(List.of(1))
                .isr(List.of())
                .leader(Partition.NO_LEADER)
                .build();
        topics.put(offlineTopic, Topic.builder(offlineTopic).partition(offline).build());
        ClusterState now = given.target().state().toBuilder()
                .topics(Observed.present(topics))
                .build();

        assertThat(new ConfigWriteGuard(plan, given.target()).findObjections(plan.writes(), () -> now))
                .hasSize(objections);
    }

    @ParameterizedTest
    @CsvSource({"2160, true, 1", "2160, false, 0", "336, true, 0"})
    void aBrokerThatHasFailedSinceThePlanGetsNoShorterPin(String hours, boolean hasFailed, int objections) {
        BrokerDefaultsBackup given =
                BrokerDefaultsBackup.create(Map.of("log.index.interval.bytes", "8192"), Map.of(1, "336", 2, hours));
        RestorePlan plan = given.plan(RestoreOptions.defaults());
        ClusterState before = given.target().state();
        ClusterState now = before.toBuilder()
                .brokers(Observed.present(before.brokers().orElse(List.of()).subList(0, hasFailed ? 1 : 2)))
                .build();

        assertThat(plan.writes()).hasSize(1);
        assertThat(new ConfigWriteGuard(plan, given.target()).findObjections(plan.writes(), () -> now))
                .hasSize(objections);
    }
}
