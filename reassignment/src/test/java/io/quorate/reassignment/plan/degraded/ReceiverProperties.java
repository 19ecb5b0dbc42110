// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.degraded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.RackRule;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.degraded.DegradedCluster.Disk;
import io.quorate.reassignment.plan.degraded.DegradedCluster.Host;
import io.quorate.reassignment.plan.degraded.DegradedCluster.Log;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Where a plan may put replicas: on which brokers, disks and racks. */
class ReceiverProperties {
    /** The documented limit of 85 %, and the 1 % that a disk above it may still receive. */
    private static final double HIGHEST_USAGE = 0.86;

    @Property(tries = 600)
    void onlyUsableBrokersAndLogDirsReceiveReplicas(@ForAll long seed) {
        RandomInput input = new RandomInput(seed);
        Outcome outcome = Outcome.of(input, input.request(input.plannedGoal()));

        assertThat(outcome.namedDisks()).as("%s", outcome).allMatch(Disk::acceptsReplicas);
        for (Log log : outcome.logs()) {
            assertThat(outcome.added(log))
                    .as("%s in %s", log.name(), outcome)
                    .allMatch(id -> input.cluster().host(id).acceptsReplicas() && !outcome.isExcluded(id));
        }
    }

    @Property(tries = 1000)
    void aDecommissionFillsNoDiskBeyondItsLimitWhileAnotherBrokerHasRoom(@ForAll long seed) {
        RandomInput input = new RandomInput(seed);
        int leaving = input.broker();
        Outcome outcome = Outcome.of(
                input,
                input.request(ReassignmentGoal.decommission(leaving))
                        .movement(MovementPolicy.FORCED_ONLY)
                        .racks(RackRule.IGNORE));

        for (Log log : outcome.logs()) {
            boolean fitsElsewhere = input.cluster().hosts().stream()
                    .filter(host -> host.acceptsReplicas() && !outcome.isExcluded(host.id()))
                    .filter(host -> !log.brokers().contains(host.id())
                            && !outcome.added(log).contains(host.id()))
                    .anyMatch(host -> host.disks().size() == 1
                            && outcome.bytesAfter(host) + log.bytes() < 0.8 * DegradedCluster.DISK_BYTES);
            for (int id : outcome.added(log)) {
                Host receiver = input.cluster().host(id);
                // The planner places one replica at a time, so it may miss a better combination of several.
                boolean isOnlyCopy = outcome.incomingBytes(receiver) == log.bytes();
                if (fitsElsewhere && isOnlyCopy && receiver.disks().size() == 1) {
                    assertThat(outcome.usageAfter(receiver))
                            .as("%s in %s", log.name(), outcome)
                            .isLessThanOrEqualTo(HIGHEST_USAGE);
                }
            }
        }
    }

    @Property(tries = 600)
    void aReliefKeepsReceiversBelowItsLimitWithTheCopiesInFlightAndLeavesOfflineReplicas(@ForAll long seed) {
        RandomInput input = new RandomInput(seed);
        double limit = input.between(60, 80) / 100.0;
        Outcome outcome = Outcome.of(input, input.request(ReassignmentGoal.relieveDisks(limit)));

        for (Host host : input.cluster().hosts()) {
            if (outcome.incomingBytes(host) > 0 && host.disks().size() == 1) {
                assertThat(outcome.usageAfter(host))
                        .as("broker %d in %s", host.id(), outcome)
                        .isLessThanOrEqualTo(limit + 1e-9);
            }
        }
        for (Log log : outcome.logs()) {
            assertThat(outcome.dropped(log)).as("%s in %s", log.name(), outcome).noneMatch(log.offline()::contains);
        }
    }

    @Property(tries = 800)
    void strictRacksCrowdNoRackAndWarnOfThoseThatStayCrowded(@ForAll long seed) {
        RandomInput input = new RandomInput(seed);
        DegradedCluster cluster = input.cluster();
        Outcome outcome = Outcome.of(input, input.request(input.plannedGoal()).racks(RackRule.STRICT));

        for (Log log : outcome.logs()) {
            long repeats = cluster.rackRepeats(outcome.replicasAfter(log));
            assertThat(repeats)
                    .as("%s in %s", log.name(), outcome)
                    .isLessThanOrEqualTo(cluster.rackRepeats(log.brokers()));
            if (repeats > 0 && outcome.plan().request().inScope(log.name().topic())) {
                assertThat(outcome.warnsOf(PlanWarning.Kind.RACKS))
                        .as("a warning of %s in %s", log.name(), outcome)
                        .isTrue();
            }
        }
    }

    @Property(tries = 400)
    void strictRacksRefuseNoClusterWithoutRacks(@ForAll long seed) {
        RandomInput input = new RandomInput(seed);
        if (input.cluster().host(1).rack() == null) {
            Outcome outcome = Outcome.of(input, input.request(input.anyGoal()).racks(RackRule.STRICT));

            assertThat(outcome.plan().problems())
                    .as("%s", outcome)
                    .noneMatch(PlanProblem.RacksNotSpread.class::isInstance);
        }
    }
}
