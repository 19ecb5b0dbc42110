// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.degraded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.EqualValues;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.plan.degraded.DegradedCluster.Disk;
import io.quorate.reassignment.plan.degraded.DegradedCluster.Host;
import io.quorate.reassignment.plan.degraded.DegradedCluster.Log;
import java.util.List;
import net.jqwik.api.Assume;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** An explicit target is checked like any other plan: what breaks a rule is refused, or gets a warning. */
class ExplicitTargetProperties {
    @Property(tries = 40)
    void aCopyOfAPlansValuesBehavesLikeItsOriginal(@ForAll long seed) {
        RandomInput input = new RandomInput(seed);
        TargetReplicas target = input.target();
        var plan = Outcome.of(input, requestFor(target)).plan();

        EqualValues.assertCopyBehavesAlike(List.of(target, plan.moves(), plan.problems(), plan.warnings()));
    }

    @Property(tries = 300)
    void aTargetThatCrowdsARackIsRefusedOrGetsAWarning(@ForAll long seed) {
        RandomInput input = new RandomInput(seed);
        DegradedCluster cluster = input.cluster();
        Outcome outcome = Outcome.of(input, requestFor(input.target()));

        for (Log log : outcome.logs()) {
            if (cluster.rackRepeats(outcome.replicasAfter(log)) > cluster.rackRepeats(log.brokers())) {
                assertThat(outcome.warnsOf(PlanWarning.Kind.RACKS))
                        .as("%s", outcome)
                        .isTrue();
            }
        }
    }

    @Property(tries = 500)
    void aTargetOnAFullOrCordonedLogDirIsRefusedOrGetsAWarning(@ForAll long seed) {
        RandomInput input = new RandomInput(seed);
        TargetReplicas target = input.target();
        Outcome outcome = Outcome.of(input, requestFor(target));

        for (Log log : outcome.logs()) {
            for (int id : outcome.added(log)) {
                Host host = input.cluster().host(id);
                boolean unfit = !host.acceptsReplicas()
                        || !outcome.namedDisks().stream().allMatch(Disk::acceptsReplicas)
                        || (host.disks().size() == 1
                                && outcome.incomingBytes(host) > 0
                                && outcome.usageAfter(host) > 0.86);
                if (unfit) {
                    assertThat(outcome.plan().warnings())
                            .as("%s", outcome)
                            .anyMatch(warning -> warning.kind() == PlanWarning.Kind.SIZES
                                    || warning.text().matches("(?s).*(cordoned|85).*"));
                }
            }
        }
    }

    @Property(tries = 300)
    void aTargetThatExceedsTheCapPerTopicIsRefusedOrGetsAWarning(@ForAll long seed) {
        RandomInput input = new RandomInput(seed);
        TargetReplicas target = input.target();
        int cap = input.between(1, 2);
        Outcome outcome = Outcome.of(input, requestFor(target).maxReplicasPerTopicAndBroker(cap));

        for (Log log : outcome.logs()) {
            for (int id : outcome.added(log)) {
                long held = outcome.logs().stream()
                        .filter(other -> other.name().topic().equals(target.topic())
                                && outcome.replicasAfter(other).contains(id))
                        .count();
                if (held > cap) {
                    assertThat(outcome.plan().warnings())
                            .as("%s", outcome)
                            .anyMatch(warning -> warning.kind() == PlanWarning.Kind.REPLICAS_PER_BROKER
                                    || warning.text().contains("maxReplicasPerTopicAndBroker"));
                }
            }
        }
    }

    @Property(tries = 200)
    void aTargetThatIsMetMovesNothing(@ForAll long seed) {
        RandomInput input = new RandomInput(seed);
        Log log = input.cluster().logs().getFirst();
        // A target is not met while one of its replicas is still being copied.
        Assume.that(log.copying().isEmpty());
        List<String> logDirs = log.replicas().stream()
                .map(replica -> replica.isOnline() ? replica.disk().path() : TargetReplicas.ANY_LOG_DIR)
                .toList();
        Outcome outcome = Outcome.of(
                input,
                requestFor(new TargetReplicas(log.name().topic(), log.name().partition(), log.brokers(), logDirs)));

        assertThat(outcome.plan().problems()).as("%s", outcome).isEmpty();
        assertThat(outcome.plan().moves()).as("%s", outcome).isEmpty();
        assertThat(outcome.plan().logDirMoves()).as("%s", outcome).isEmpty();
    }

    private static ReassignmentRequest.Builder requestFor(TargetReplicas target) {
        return ReassignmentRequest.builder(ReassignmentGoal.explicitTarget(target));
    }
}
