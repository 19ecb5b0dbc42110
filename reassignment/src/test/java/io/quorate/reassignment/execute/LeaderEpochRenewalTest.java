// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PreferredLeaderNotAvailableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.junit.jupiter.api.Test;

/** A log dir of broker 1 is emptied. Of its four partitions, only the first is empty, led by it, and replicated. */
class LeaderEpochRenewalTest {
    private static final class Case {
        final Rig rig = new Rig();
        final ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2, 3)
                .topic("t", 1, List.of(List.of(1, 2), List.of(2, 1), List.of(1), List.of(1, 2)));
        final Set<Integer> handedOver = new HashSet<>();
        final Map<TopicPartition, List<Integer>> before = cluster.replicas();
        final ReassignmentPlan plan;

        Case() {
            cluster.partitions.replaceAll(
                    (name, old) -> name.partition() < 3 ? new PartitionModel(old.replicas, 0) : old);
            cluster.logDirs.spare.add("/other");
            plan = Plans.observed(cluster, ReassignmentGoal.emptyLogDir(1, "/data"));
            cluster.unharmed();
            cluster.under(() -> CallFault.before(this::noteLeaders));
        }

        void noteLeaders() {
            before.forEach((name, replicas) -> {
                if (cluster.partition("t", name.partition()).leader != replicas.getFirst()) {
                    handedOver.add(name.partition());
                }
            });
        }

        ReassignmentResult run() {
            ReassignmentResult result = rig.run(cluster, plan);
            assertThat(cluster.replicas()).isEqualTo(before);
            assertThat(cluster.partition("t", 0).leader).isEqualTo(1);
            return result;
        }
    }

    @Test
    void onlyTheAffectedLeaderIsElectedAgainWhicheverCallTimesOut() {
        Case calm = new Case();
        assertThat(calm.run().describe()).startsWith("COMPLETED").doesNotContain("KAFKA-15608");
        assertThat(calm.handedOver).containsExactly(0);

        for (int call = 1; call <= calm.cluster.calls(); call++) {
            for (CallFault fault :
                    List.of(CallFault.before(CallFault.timeout()), CallFault.after(CallFault.timeout()))) {
                Case disturbed = new Case();
                disturbed.cluster.failing(call, fault);
                assertThat(disturbed.run().describe())
                        .as("call %d", call)
                        .startsWith("COMPLETED")
                        .doesNotContain("KAFKA-15608");
                assertThat(disturbed.handedOver).as("call %d", call).containsExactly(0);
            }
        }
    }

    @Test
    void aFailedElectionOfThePreferredLeaderIsRepeated() {
        Case disturbed = new Case();
        AtomicBoolean failed = new AtomicBoolean();
        disturbed.cluster.under(() -> CallFault.before(() -> {
            PartitionModel partition = disturbed.cluster.partition("t", 0);
            boolean fails = partition.leader == 2 && partition.replicas.getFirst() == 1 && !failed.getAndSet(true);
            disturbed.cluster.restrictions.elections =
                    fails ? Optional.of(new TimeoutException("late")) : Optional.empty();
        }));

        assertThat(disturbed.run().describe()).startsWith("COMPLETED").doesNotContain("KAFKA-15608");
        assertThat(failed).isTrue();
    }

    @Test
    void aPreferredLeaderThatIsNotAvailableDoesNotDelayTheRun() {
        Case stopping = new Case();
        stopping.cluster.under(() -> CallFault.before(() -> {
            if (stopping.cluster.partition("t", 0).leader == 2) {
                stopping.cluster.restrictions.elections =
                        Optional.of(new PreferredLeaderNotAvailableException("shutting down"));
            }
        }));

        assertThat(stopping.rig.run(stopping.cluster, stopping.plan).describe())
                .startsWith("COMPLETED")
                .doesNotContain("KAFKA-15608");
        assertThat(stopping.cluster.replicas()).isEqualTo(stopping.before);
        assertThat(stopping.cluster.partition("t", 0).leader).isEqualTo(2);
    }

    @Test
    void aCancelledRunRenewsTheEpochOfAFinishedCopy() {
        Case cancelled = new Case();
        cancelled.rig.atFirstFlight(cancelled.rig::cancel);

        assertThat(cancelled.run().outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(cancelled.handedOver).containsExactly(0);
    }

    @Test
    void aResumedRunRenewsTheEpochOfACopyThatFinishedMeanwhile() {
        Case resumed = new Case();
        resumed.rig.atFirstFlight(resumed.rig::detach);
        assertThat(resumed.run().outcome()).isEqualTo(Outcome.DETACHED);
        assertThat(resumed.handedOver).isEmpty();

        assertThat(resumed.run().outcome()).isEqualTo(Outcome.COMPLETED);
        assertThat(resumed.handedOver).containsExactly(0);
    }

    @Test
    void aClusterWithoutElectionsGetsAWarning() {
        Case restricted = new Case();
        restricted.cluster.restrictions.elections = Optional.of(new UnsupportedVersionException("no ElectLeaders"));

        assertThat(restricted.run().describe())
                .startsWith("COMPLETED")
                .contains("t-0 is empty", "no ElectLeaders", "write a record");
    }

    @Test
    void aPartitionWithoutAnInSyncFollowerGetsAWarning() {
        Case alone = new Case();
        alone.rig.atFirstFlight(() -> alone.cluster.kill(2));

        assertThat(alone.run().describe()).startsWith("COMPLETED").contains("t-0 is empty", "no follower is in sync");
    }
}
