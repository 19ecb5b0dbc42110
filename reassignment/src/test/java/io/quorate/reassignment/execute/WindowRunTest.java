// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.durability.DurabilityStep;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.States;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.progress.DurabilityEvent;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.reassignment.throttle.TimeWindow;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs with a time window. The clock starts at noon. */
@Tag("sweep")
class WindowRunTest {
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);
    private static final TopicPartition ORDERS_1 = new TopicPartition("orders", 1);
    private static final TimeWindow NOON = TimeWindow.daily(LocalTime.NOON, LocalTime.of(13, 0), ZoneOffset.UTC);
    private static final DataRate FAST = DataRate.ofMegabytesPerSecond(10);

    private final ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4)
            .topic("orders", 1, List.of(List.of(1, 2), List.of(1, 2)))
            .topic("ledger", 1, List.of(List.of(1, 2)));
    private final ReassignmentPlan plan = Plans.of(cluster, Map.of(ORDERS_0, List.of(3, 2), ORDERS_1, List.of(3, 2)));
    private final Rig rig = new Rig()
            .with(builder -> builder.window(NOON)
                    .pollInterval(Duration.ofMinutes(1))
                    .stallTimeout(Duration.ofMinutes(20))
                    .stallWarningAfter(Duration.ofMinutes(5))
                    .limits(AdmissionLimits.builder().replicasIntoBroker(1).build()));

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void slowsDownOutsideItsWindowWithoutStallingAndSpeedsUpAgain(boolean throttled) {
        rig.throttle = Optional.of(FAST).filter(rate -> throttled);
        rig.atFirstFlight(this::closeWindow);
        List<String> rates = new ArrayList<>();
        cluster.under(() -> {
            cluster.copying(isOpen() ? 40 : 0);
            if (!cluster.ongoing().isEmpty()
                    && (rates.isEmpty() || !rates.getLast().equals(rate()))) {
                rates.add(rate());
            }
            assertThat(isOpen() || cluster.submitted() == 1).isTrue();
            return CallFault.none();
        });

        assertThat(rig.run(cluster, plan).isSuccess()).isTrue();

        String inside = throttled ? "10000000" : "none";
        assertThat(rates).containsExactly(inside, "1000000", inside);
        assertThat(rig.events).noneMatch(ReassignmentEvent.Stalled.class::isInstance);
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @Test
    void holdsNoThrottleWhileItWaitsAndLetsAnotherThrottledRunFinishFirst() {
        rig.on(event -> {
            if (event instanceof ReassignmentEvent.MovesStarted && cluster.submitted() == 0) {
                closeWindow();
            } else if (event instanceof ReassignmentEvent.Holding holding
                    && holding.reasons().toString().contains("only one rate")) {
                assertThat(rate()).isEqualTo("777");
                cluster.meddleByCancelling("ledger", 0);
                otherThrottle("", "");
            }
        });
        AtomicBoolean other = new AtomicBoolean();
        cluster.under(() -> {
            if (!isOpen() && cluster.submitted() == 1 && cluster.throttles.set().isEmpty() && !other.getAndSet(true)) {
                otherThrottle("777", "0:4");
                cluster.meddle("ledger", 0, List.of(1, 4));
                cluster.partition("ledger", 0).copied.put(4, -1_000_000 * ControllerModel.MB);
            }
            return CallFault.none();
        });

        assertThat(rig.run(cluster, plan).isSuccess()).isTrue();

        assertThat(other).isTrue();
        assertThat(cluster.ongoing()).isEmpty();
        assertThat(cluster.throttles.set()).isEmpty();
    }

    /** A broker that has not confirmed the restore may still show the run's own rate, which must not stay for good. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anEqualRateBetweenTwoWindowsIsAnOperatorsUnlessTheBrokerLags(boolean lags) {
        var broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        if (lags) {
            cluster.restrictions.lagging.add(1);
        }
        // The second copy outlasts its window too, so the run has to overwrite the rate.
        rig.on(event -> {
            if (event instanceof ReassignmentEvent.MovesStarted) {
                closeWindow();
            }
        });
        AtomicBoolean isSet = new AtomicBoolean();
        cluster.under(() -> {
            if (!isOpen() && cluster.submitted() == 1 && cluster.throttles.set().isEmpty() && !isSet.getAndSet(true)) {
                cluster.throttles.set(broker, ThrottleGateway.LEADER_RATE, "10000000");
            }
            return CallFault.none();
        });

        assertThat(rig.run(cluster, plan).isSuccess()).isTrue();

        assertThat(isSet).isTrue();
        assertThat(cluster.throttles.set())
                .isEqualTo(lags ? Map.of() : Map.of(broker, Map.of(ThrottleGateway.LEADER_RATE, "10000000")));
    }

    @Test
    void aRunThatIsResumedOutsideItsWindowSlowsDownItsCopies() {
        cluster.copying(0);
        rig.atFirstFlight(CallFault.kill());
        assertThatThrownBy(() -> rig.run(cluster, plan)).isInstanceOf(CallFault.Killed.class);
        closeWindow();

        rig.atFirstFlight(rig::detach);
        rig.run(cluster, plan);

        assertThat(rate()).isEqualTo("1000000");
        assertThat(cluster.submitted()).isEqualTo(1);
    }

    @Test
    void anUnthrottledRunThatIsResumedInsideItsWindowRemovesTheSlowRate() {
        rig.throttle = Optional.empty();
        cluster.copying(0);
        rig.atFirstFlight(this::closeWindow);
        cluster.under(() -> rate().equals("none") ? CallFault.none() : CallFault.before(CallFault.kill()));
        assertThatThrownBy(() -> rig.run(cluster, plan)).isInstanceOf(CallFault.Killed.class);
        cluster.unharmed();
        rig.time.advance(Duration.ofHours(23));

        rig.atFirstFlight(rig::detach);
        rig.run(cluster, plan);

        assertThat(cluster.ongoing()).hasSize(1);
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @Test
    void aCancelOutsideTheWindowEndsAtOnceIfNothingMustBeCopiedBack() {
        var originals = cluster.replicas();
        cluster.copying(0);
        rig.atFirstFlight(() -> {
            closeWindow();
            rig.cancel();
        });

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.CANCELLED);

        assertThat(cluster.replicas()).isEqualTo(originals);
        assertThat(rig.time.now()).isBefore(States.NOW.plus(Duration.ofDays(1)));
    }

    @Test
    void aRollbackCopiesOnlyInsideTheWindow() {
        var originals = cluster.replicas();
        AtomicBoolean cancelled = new AtomicBoolean();
        rig.on(event -> {
            if (event instanceof ReassignmentEvent.Advanced now
                    && now.progress().count(MoveState.DONE) == 1
                    && !cancelled.getAndSet(true)) {
                closeWindow();
                rig.cancel();
            }
        });
        cluster.under(() -> {
            assertThat(isOpen() || cluster.partition("orders", 0).adding.isEmpty())
                    .isTrue();
            return CallFault.none();
        });

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.CANCELLED);

        assertThat(cluster.replicas()).isEqualTo(originals);
        assertThat(isOpen()).isTrue();
    }

    @Test
    void electionsAndMovesBetweenLogDirsWaitForTheWindow() {
        closeWindow();
        cluster.partition("orders", 0).leader = 2;
        cluster.under(() -> {
            assertThat(isOpen() || cluster.partition("orders", 0).leader == 2).isTrue();
            return CallFault.none();
        });
        var request = ReassignmentRequest.builder(ReassignmentGoal.evacuateLeadership(2))
                .build();
        rig.run(cluster, ReassignmentPlanner.plan(ControllerModel.CLUSTER, Plans.map(cluster), request))
                .throwIfFailed();
        assertThat(cluster.partition("orders", 0).leader).isEqualTo(1);

        cluster.unharmed();
        cluster.logDirs.moves().add(new LogDirMove("ledger", 0, 1, "/other"));
        closeWindow();
        cluster.logDirs.whenAsked(() -> assertThat(isOpen()).isTrue());
        var target = new TargetReplicas("orders", 0, List.of(1, 2), List.of("/other", TargetReplicas.ANY_LOG_DIR));
        rig.run(cluster, Plans.observed(cluster, ReassignmentGoal.explicitTarget(target)))
                .throwIfFailed();
        assertThat(cluster.logDirs.moves()).hasSize(2);
    }

    @Test
    void refusesARateOutsideTheWindowThatIsBelowTheLowest() {
        rig.with(builder -> builder.window(NOON.throttleOutside(DataRate.ofBytesPerSecond(5))));

        assertThatThrownBy(() -> rig.run(cluster, plan)).hasMessageContaining("5 B/s is below the minimum of 1 MB/s");
    }

    @Test
    void noStepOfADurabilityPlanStartsOutsideTheWindow() {
        SimulatedCluster small = new SimulatedCluster(
                States.withTopic(States.cluster(1, 2, 3), "orders", List.of(1), List.of(1), List.of(1)));
        DurabilityPlan steps =
                DurabilityPlanner.targeting(DurabilityPolicy.builder().build()).plan(small.truth());
        RunControl control = new RunControl(rig.time, Duration.ofMinutes(30), Duration.ofMinutes(1), Optional.of(NOON));
        List<DurabilityEvent> waits = new ArrayList<>();
        int[] writes = {0};
        closeWindow();

        DurabilityResult result = new DurabilityRun(steps, small.executor(rig.time), control, event -> {
                    if (event instanceof DurabilityEvent.StepStarted started) {
                        small.spreading(started.position().step() instanceof DurabilityStep.SpreadLeaders);
                    } else if (event instanceof DurabilityEvent.StepFinished && isOpen()) {
                        writes[0] = small.writes();
                        closeWindow();
                    } else if (event.describe().contains("outside the time window")) {
                        waits.add(event);
                    }
                    assertThat(isOpen() || small.writes() == writes[0]).isTrue();
                })
                .run();

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(waits).hasSizeGreaterThanOrEqualTo(4);
    }

    private void closeWindow() {
        rig.time.advance(Duration.ofHours(1));
    }

    private boolean isOpen() {
        return rig.time.now().atOffset(ZoneOffset.UTC).getHour() == 12;
    }

    private String rate() {
        return cluster.throttles
                .set()
                .getOrDefault(new ConfigResource(ConfigResource.Type.BROKER, "1"), Map.of())
                .getOrDefault(ThrottleGateway.LEADER_RATE, "none");
    }

    private void otherThrottle(String rate, String replicas) {
        cluster.throttles.change(
                new ConfigResource(ConfigResource.Type.BROKER, "1"), ThrottleGateway.LEADER_RATE, rate);
        cluster.throttles.change(
                new ConfigResource(ConfigResource.Type.TOPIC, "ledger"), ThrottleGateway.FOLLOWER_REPLICAS, replicas);
    }
}
