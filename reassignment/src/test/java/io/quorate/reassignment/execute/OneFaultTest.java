// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.error.KafkaOperationException;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.TargetReplicas;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One timeout at any call changes no outcome; one denial at any call ends the run. */
@CanIgnoreReturnValue
@Tag("sweep")
class OneFaultTest {
    enum Job {
        DECOMMISSION,
        EVACUATION,
        REBALANCE,
        LOG_DIRS,
        CANCELLED,
        AFTER_A_KILL
    }

    private static final class Run {
        final Rig rig = new Rig();
        final ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2, 3)
                .topic("orders", 1, List.of(List.of(1, 2), List.of(1, 2), List.of(2, 1)));
        final ReassignmentPlan plan;

        Run(Job job) {
            ReassignmentGoal goal = switch (job) {
                case DECOMMISSION, CANCELLED, AFTER_A_KILL -> new ReassignmentGoal.Decommission(Set.of(1));
                case EVACUATION -> new ReassignmentGoal.EvacuateLeadership(Set.of(1));
                case REBALANCE -> new ReassignmentGoal.Rebalance();
                case LOG_DIRS ->
                    new ReassignmentGoal.ExplicitTarget(
                            List.of(new TargetReplicas("orders", 0, List.of(1, 3), List.of("/other", "/other"))));
            };
            cluster.copying(10);
            if (job == Job.AFTER_A_KILL) {
                rig.atFirstFlight(CallFault.kill());
                assertThatThrownBy(() -> rig.run(cluster, Plans.observed(cluster, goal)))
                        .isInstanceOf(CallFault.Killed.class);
            } else if (job == Job.CANCELLED) {
                rig.atFirstFlight(rig::cancel);
            }
            plan = job == Job.LOG_DIRS
                    ? ReassignmentPlanner.plan(
                            ControllerModel.CLUSTER, Plans.map(cluster), ReassignmentRequest.of(goal))
                    : Plans.observed(cluster, goal);
        }

        ReassignmentResult with(int call, CallFault fault) {
            return rig.run(cluster.failing(call, fault), plan);
        }

        List<Object> state() {
            var leaders = cluster.partitions.values().stream()
                    .map(partition -> partition.leader)
                    .toList();
            return List.of(
                    cluster.replicas(),
                    leaders,
                    cluster.ongoing(),
                    cluster.cordoned,
                    cluster.throttles.set(),
                    Set.copyOf(cluster.logDirs.moves()));
        }
    }

    @ParameterizedTest
    @EnumSource(Job.class)
    void aLostRequestOrResponseChangesNothing(Job job) {
        Run expected = new Run(job);
        Outcome outcome = expected.with(1, CallFault.none()).throwIfFailed().outcome();
        for (CallFault fault : List.of(CallFault.before(CallFault.timeout()), CallFault.after(CallFault.timeout()))) {
            for (int call = 1; call <= expected.cluster.calls(); call++) {
                Run run = new Run(job);

                ReassignmentResult result = run.with(call, fault);

                assertThat(result.outcome())
                        .as("call %s: %s", call, result.describe())
                        .isEqualTo(outcome);
                assertThat(result.pendingCleanup()).isEmpty();
                assertThat(run.state()).as("call %s", call).isEqualTo(expected.state());
            }
        }
    }

    @ParameterizedTest
    @EnumSource(value = Job.class, names = "AFTER_A_KILL", mode = EnumSource.Mode.EXCLUDE)
    void aDenialEndsTheRunAndWhatIsLeftIsNamed(Job job) {
        Run whole = new Run(job);
        whole.with(1, CallFault.none());
        for (int call = 1; call <= whole.cluster.calls(); call++) {
            Run run = new Run(job);
            String text;
            try {
                ReassignmentResult result = run.with(call, CallFault.before(CallFault.denial()));
                text = result.describe();
                assertThat(result.isSuccess()).as("call %s: %s", call, text).isFalse();
            } catch (KafkaOperationException refused) {
                text = String.valueOf(refused.getMessage());
            }

            assertThat(text).as("call %s", call).contains("not allowed");
            assertThat(run.cluster.calls() - call)
                    .as("calls after call %s", call)
                    .isLessThan(12);
            assertThat(run.cluster.ongoing()).isEmpty();
            assertThat(run.cluster.throttles.set().isEmpty() || text.contains("throttle"))
                    .as(text)
                    .isTrue();
            assertThat(run.cluster.cordoned.isEmpty() || text.contains("cordoned"))
                    .as(text)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource(Job.class)
    void aLoginThatFailsForFourMinutesChangesNothing(Job job) {
        Run expected = new Run(job);
        Outcome outcome = expected.with(1, CallFault.none()).throwIfFailed().outcome();
        for (int call = 1; call <= expected.cluster.calls(); call++) {
            Run run = new Run(job);
            run.rig.events.clear();
            ReassignmentResult result = run.with(call, CallFault.before(() -> {
                if (!run.rig.events.isEmpty()) { // the run has started
                    Instant end = run.rig.time.now().plusSeconds(240);
                    Runnable failure = () -> {
                        throw new SaslAuthenticationException("The token has expired");
                    };
                    run.cluster.under(
                            () -> run.rig.time.now().isBefore(end) ? CallFault.before(failure) : CallFault.none());
                    failure.run();
                }
            }));

            assertThat(result.outcome())
                    .as("call %s: %s", call, result.describe())
                    .isEqualTo(outcome);
            assertThat(run.state()).as("call %s", call).isEqualTo(expected.state());
        }
    }

    @Test
    void unregistersDespiteALostRequestOrResponse() {
        for (CallFault fault : List.of(CallFault.before(CallFault.timeout()), CallFault.after(CallFault.timeout()))) {
            for (int call = 1; call <= 3; call++) {
                Run run = new Run(Job.REBALANCE);
                run.cluster.failing(call, fault).kill(3);

                ReassignmentExecutor.builder(run.cluster, run.cluster.throttles)
                        .time(run.rig.time)
                        .build()
                        .unregister(3);

                assertThat(run.cluster.brokers).containsExactly(1, 2);
            }
        }
    }
}
