// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.claim.ClaimException;
import io.quorate.claim.HeldClaim;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.journal.UpgradeRecord;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.KafkaVersion;
import java.lang.reflect.Constructor;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.AbstractList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Conditions under which a roll stops no further node. Once the condition is gone, the same call finishes the roll. */
class RollStopsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Simulation simulation = Simulation.small();
    private final SimulatedCluster cluster = simulation.cluster();
    private final UpgradePlan plan = simulation.plan();

    @Test
    void aClaimThatIsLostBeforeTheStopKeepsTheNodeRunning() throws ReflectiveOperationException {
        assertBlockedAfterStops(startWithClaimThatIsLostIf(() -> true), 0, "the claim is lost");

        assertRepeatedCallFinishes();
    }

    @Test
    void aClaimThatIsLostWhileTheNodeIsDownEndsTheRunAfterItsStart() throws ReflectiveOperationException {
        assertBlockedAfterStops(startWithClaimThatIsLostIf(() -> !cluster.rounds.isEmpty()), 1, "the claim is lost");

        assertRepeatedCallFinishes();
    }

    @Test
    void anObjectionInTheLastPollKeepsTheNodeRunning() {
        SimulatedPartition partition = cluster.partitions.getFirst();
        Simulation lagging = afterFirstStopIntent(node -> partition.replicas.stream()
                .filter(other -> other != node && other != partition.leader)
                .forEach(other -> partition.lagging.put(other, Long.MAX_VALUE)));

        assertBlockedAfterStops(lagging.start(plan), 0, "could not be stopped safely");

        partition.lagging.clear();
        assertRepeatedCallFinishes();
    }

    @Test
    void aNodeWhoseStatusIsUnknownIsNeitherStoppedNorStarted() {
        Simulation cutOff = afterFirstStopIntent(simulation.lifecycle().unreachable::add);

        assertBlockedAfterStops(cutOff.start(plan), 0, "Could not determine whether node");

        simulation.lifecycle().unreachable.clear();
        assertRepeatedCallFinishes();
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.9.2", "4.3.0"})
    void aNodeThatRejoinsWithTheWrongReleaseEndsTheRun(String release) {
        Simulation wrongRelease = simulation.with(new FaultyJournal(simulation.journal()) {
            @Override
            void append(UpgradeJournalSession session, UpgradeRecord record) {
                session.append(record);
                cluster.nodes.values().stream()
                        .filter(node -> !node.running)
                        .forEach(node -> node.installed = KafkaVersion.of(release));
            }
        });

        assertBlockedAfterStops(wrongRelease.start(plan), 1, "rejoined with release");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aFailingCanaryTopicEndsEachCall(int stopsBeforeFailure) {
        AtomicBoolean isRepaired = new AtomicBoolean();
        RollingUpgradeCoordinator coordinator =
                withCanaryThatFailsIf(() -> cluster.rounds.size() >= stopsBeforeFailure && !isRepaired.get());

        assertBlockedAfterStops(coordinator.start(plan).await(PATIENCE), stopsBeforeFailure, "A record was lost.");
        assertBlockedAfterStops(coordinator.start(plan).await(PATIENCE), stopsBeforeFailure, "A record was lost.");

        isRepaired.set(true);
        assertThat(coordinator.start(plan).await(PATIENCE).outcome()).isEqualTo(Outcome.ROLLED);
    }

    @Test
    void aReassignmentThatDoesNotEndBlocksTheNextStop() {
        reassignWhile(() -> !cluster.rounds.isEmpty());

        assertBlockedAfterStops(simulation.start(plan), 1, "is being reassigned");

        reassignWhile(() -> false);
        assertRepeatedCallFinishes();
    }

    @Test
    void aReassignmentThatEndsIsAwaited() {
        BooleanSupplier isReassigning = () -> !cluster.rounds.isEmpty()
                && cluster.nanos() < Duration.ofMinutes(5).toNanos();
        reassignWhile(isReassigning);
        simulation.lifecycle().misfortune = node -> {
            if (cluster.rounds.size() > 1 && isReassigning.getAsBoolean()) {
                cluster.violations.add("node " + node + " was stopped during a reassignment");
            }
        };

        assertThat(simulation.start(plan).outcome()).isEqualTo(Outcome.ROLLED);
        assertThat(cluster.violations).isEmpty();
    }

    private void assertBlockedAfterStops(UpgradeResult result, int stops, String reason) {
        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.BLOCKED);
        assertThat(result.describe()).contains(reason);
        assertThat(cluster.rounds).hasSize(stops);
        assertThat(cluster.nodes.values()).allMatch(node -> node.running);
        assertThat(cluster.violations).isEmpty();
    }

    private void assertRepeatedCallFinishes() {
        assertThat(simulation.start(plan).outcome()).isEqualTo(Outcome.ROLLED);
        assertThat(cluster.nodes.values()).allMatch(node -> node.runs.equals(Simulation.NEW));
        assertThat(cluster.violations).isEmpty();
    }

    /** The intent to stop a node is written after the gate has admitted the node, and before the last poll. */
    private Simulation afterFirstStopIntent(IntConsumer event) {
        AtomicBoolean hasHappened = new AtomicBoolean();
        return simulation.with(new FaultyJournal(simulation.journal()) {
            @Override
            void append(UpgradeJournalSession session, UpgradeRecord record) {
                session.append(record);
                cluster.nodes.values().stream()
                        .filter(node -> record.values().containsValue(node.startId()))
                        .filter(node -> !hasHappened.getAndSet(true))
                        .forEach(node -> event.accept(node.nodeId));
            }
        });
    }

    private void reassignWhile(BooleanSupplier isReassigning) {
        OngoingReassignment move =
                new OngoingReassignment(new TopicPartition("t0", 0), List.of(1, 2, 3), List.of(3), List.of());
        cluster.details = state ->
                state.reassignments(Observed.present(isReassigning.getAsBoolean() ? List.of(move) : List.of()));
    }

    private UpgradeResult startWithClaimThatIsLostIf(BooleanSupplier isLost) throws ReflectiveOperationException {
        // A lease needs brokers. Without one, a claim asks only its parents for a loss, so their list reports it.
        ClaimException loss = construct(
                ClaimException.class,
                Reason.of(Problem.Kind.CONFLICT, new Subject.Cluster(), "Stopped, because the claim is lost."));
        List<HeldClaim> parents = new AbstractList<>() {
            @Override
            public HeldClaim get(int index) {
                if (isLost.getAsBoolean()) {
                    throw loss;
                }
                return HeldClaim.none();
            }

            @Override
            public int size() {
                return 1;
            }
        };
        HeldClaim claim = construct(HeldClaim.class, null, "a node", parents, false);
        ClusterGateway gateway = (ClusterGateway) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClusterGateway.class},
                (self, method, arguments) ->
                        method.getName().equals("claim") ? claim : method.invoke(cluster, arguments));
        return RollingUpgradeCoordinator.builder(gateway, simulation.lifecycle(), simulation.journal())
                .time(cluster)
                .build()
                .start(plan)
                .await(PATIENCE);
    }

    private static <T> T construct(Class<T> type, @Nullable Object... arguments) throws ReflectiveOperationException {
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            if (constructor.getParameterCount() == arguments.length) {
                constructor.setAccessible(true);
                return type.cast(constructor.newInstance(arguments));
            }
        }
        throw new NoSuchMethodException(type.getName());
    }

    private RollingUpgradeCoordinator withCanaryThatFailsIf(BooleanSupplier fails) {
        RollingUpgradeCoordinator.Builder builder = simulation.coordinator();
        new SimulatedCanary(() -> fails.getAsBoolean() ? List.of("A record was lost.") : List.of()).addTo(builder);
        return builder.build();
    }
}
