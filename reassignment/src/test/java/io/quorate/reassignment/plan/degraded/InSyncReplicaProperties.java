// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.degraded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.degraded.DegradedCluster.Log;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Which replicas a plan keeps, and which ones it lets lead, when some are lagging or offline. */
class InSyncReplicaProperties {
    @Property(tries = 1000)
    void aLowerFactorDropsNoInSyncReplicaWhileItKeepsAFollowerThatIsOutOfSync(@ForAll long seed) {
        Outcome outcome = lowerFactor(seed);

        for (Log log : outcome.logs()) {
            if (dropsInSyncReplica(outcome, log)) {
                assertThat(outcome.replicasAfter(log))
                        .as("%s in %s", log.name(), outcome)
                        .filteredOn(id ->
                                id != log.preferredLeader() && log.brokers().contains(id))
                        .isSubsetOf(log.inSync());
            }
        }
    }

    @Property(tries = 300)
    void aLowerFactorWarnsIfItKeepsALaggingPreferredLeaderInsteadOfAnInSyncReplica(@ForAll long seed) {
        Outcome outcome = lowerFactor(seed);

        for (Log log : outcome.logs()) {
            if (dropsInSyncReplica(outcome, log)
                    && outcome.replicasAfter(log).contains(log.preferredLeader())
                    && !log.inSync().contains(log.preferredLeader())) {
                assertThat(outcome.plan().warnings())
                        .as("%s in %s", log.name(), outcome)
                        .anyMatch(warning -> warning.text().matches("(?s).*(out.of.sync|not in sync).*"));
            }
        }
    }

    @Property(tries = 500)
    void aLowerFactorKeepsACompleteReplicaOfAnOfflinePartition(@ForAll long seed) {
        Outcome outcome = lowerFactor(seed);

        for (Log log : outcome.logs()) {
            // A move that also adds a replica cannot finish, and so drops nothing, until the partition has a leader.
            if (log.leader() < 0 && outcome.added(log).isEmpty()) {
                assertThat(outcome.replicasAfter(log))
                        .as("%s in %s", log.name(), outcome)
                        .containsAnyElementsOf(log.complete());
            }
        }
    }

    @Property(tries = 400)
    void anEvacuatedBrokerHandsItsLeadershipToAnInSyncReplica(@ForAll long seed) {
        RandomInput input = new RandomInput(seed);
        int evacuated = input.broker();
        Outcome outcome = Outcome.of(input, input.request(ReassignmentGoal.evacuateLeadership(evacuated)));

        for (Log log : outcome.logs()) {
            List<Integer> successors =
                    log.inSync().stream().filter(id -> id != evacuated).toList();
            if ((log.leader() == evacuated || log.preferredLeader() == evacuated)
                    && log.copying().isEmpty()
                    && !successors.stream().allMatch(outcome::isExcluded)) {
                assertThat(outcome.replicasAfter(log).getFirst())
                        .as("the preferred leader of %s in %s", log.name(), outcome)
                        .isIn(successors);
                assertThat(outcome.plan().elections().getOrDefault(log.name(), log.leader()))
                        .as("the leader of %s in %s", log.name(), outcome)
                        .isIn(successors);
            }
        }
    }

    @Property(tries = 1000)
    void noExcludedOrOfflineReplicaBecomesThePreferredLeaderIfAnotherCanLead(@ForAll long seed) {
        RandomInput input = new RandomInput(seed);
        Outcome outcome = Outcome.of(input, input.request(input.plannedGoal()));

        for (Log log : outcome.logs()) {
            List<Integer> replicas = outcome.replicasAfter(log);
            List<Integer> eligible = replicas.stream()
                    .filter(id -> !outcome.isExcluded(id) && !log.offline().contains(id))
                    .toList();
            boolean anotherCanLead = eligible.stream()
                    .anyMatch(id ->
                            log.inSync().contains(id) || outcome.added(log).contains(id));
            if (replicas.getFirst() != log.preferredLeader() && anotherCanLead) {
                assertThat(replicas.getFirst())
                        .as("%s in %s", log.name(), outcome)
                        .isIn(eligible);
            }
        }
    }

    @Property(tries = 300)
    void aPlanThatCopiesAPartitionWithoutALeaderSaysSo(@ForAll long seed) {
        RandomInput input = new RandomInput(seed);
        Outcome outcome = Outcome.of(input, input.request(input.anyGoal()));

        if (outcome.logs().stream()
                .anyMatch(log -> log.leader() < 0 && !outcome.added(log).isEmpty())) {
            assertThat(outcome.plan().warnings())
                    .as("%s", outcome)
                    .anyMatch(warning -> warning.text().contains("nothing to copy from"));
        }
    }

    private static Outcome lowerFactor(long seed) {
        RandomInput input = new RandomInput(seed);
        int factor = input.between(input.cluster().minInSyncReplicas(), 2);
        return Outcome.of(input, input.request(ReassignmentGoal.changeReplicationFactor(factor)));
    }

    /** Returns whether the partition loses an in-sync replica for which no new replica makes up. */
    private static boolean dropsInSyncReplica(Outcome outcome, Log log) {
        return outcome.dropped(log).stream().filter(log.inSync()::contains).count()
                > outcome.added(log).size();
    }
}
