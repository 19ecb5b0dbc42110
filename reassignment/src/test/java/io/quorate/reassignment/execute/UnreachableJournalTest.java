// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.error.JournalException;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.internal.run.ClusterGateway;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.journal.MemoryJournal;
import io.quorate.reassignment.journal.ReassignmentJournal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.States;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.time.internal.ManualTime;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

/** A run loses its journal, and with it its lease, as soon as its first copy is in flight. It cannot tell whether it was replaced. */
class UnreachableJournalTest {
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);
    private static final long MB = ControllerModel.MB;

    private final ControllerModel cluster = new ControllerModel(PartitionModel.Rules.FROM_4_3, 1, 2, 3)
            .topic("orders", 1, List.of(List.of(1, 2), List.of(1, 2)));
    private final MemoryJournal journal = new MemoryJournal();
    private final ManualTime time = ManualTime.startingAt(States.NOW);
    private boolean isUnreachable;

    @Test
    void itLeavesItsCopiesAndItsThrottleToTheProcessThatResumesIt() {
        cluster.copying(1);

        // Without an outage, the run would set the throttle again.
        ReassignmentResult result = run(() -> cluster.throttles.forget("orders"));

        assertThat(result.outcome()).isEqualTo(Outcome.FAILED);
        assertThat(result.failure()).containsInstanceOf(JournalException.class);
        assertThat(result.describe()).contains("Resume the run from its journal");
        assertThat(cluster.ongoing()).hasSize(2);
        assertThat(cluster.throttles.set().keySet())
                .isNotEmpty()
                .allMatch(resource -> resource.type() == ConfigResource.Type.BROKER);

        cluster.copying(40);
        assertThat(new Rig(journal).resume(cluster).orElseThrow().isSuccess()).isTrue();
        assertThat(cluster.replicas().values()).containsOnly(List.of(1, 3));
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @Test
    void itOutlastsAnOutageInWhichItHasNothingToChange() {
        cluster.copying(1);
        cluster.under(() -> {
            isUnreachable &= cluster.partition("orders", 0).copied.getOrDefault(3, 0L) < 50 * MB;
            return CallFault.none();
        });

        ReassignmentResult result = run(() -> {});

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
    }

    @Test
    void aHaltStillCancelsItsCopies() {
        cluster.copying(0);

        ReassignmentResult result = run(() -> {});

        assertThat(result.describe()).contains("No progress for");
        assertThat(cluster.ongoing()).isEmpty();
        assertThat(cluster.replicas().values()).containsOnly(List.of(1, 2));
    }

    @Test
    void copiesThatWouldFillADiskAreStillCancelled() {
        cluster.copying(1);
        cluster.logDirs.total = 5_000 * MB;
        cluster.usable(4_000);

        ReassignmentResult result = run(() -> cluster.usable(10));

        assertThat(result.failure()).containsInstanceOf(JournalException.class);
        assertThat(cluster.ongoing()).isEmpty();
    }

    private ReassignmentResult run(Runnable atOutage) {
        ReassignmentPlan plan = Plans.of(cluster, Map.of(FIRST, List.of(1, 3), SECOND, List.of(1, 3)));
        AtomicBoolean hasBegun = new AtomicBoolean();
        return ReassignmentExecutor.builder(guarded(() -> {}, () -> {}), cluster.throttles)
                .journal(proxy(ReassignmentJournal.class, (_, method, arguments) -> {
                    Object result = invoke(journal, method, arguments);
                    return result instanceof JournalSession session ? failingInOutage(session) : result;
                }))
                .time(time)
                .throttle(DataRate.ofMegabytesPerSecond(10))
                .stallTimeout(Duration.ofMinutes(1))
                .listener(event -> {
                    if (event instanceof ReassignmentEvent.Advanced
                            && !cluster.ongoing().isEmpty()
                            && !hasBegun.getAndSet(true)) {
                        isUnreachable = true;
                        atOutage.run();
                    }
                })
                .build()
                .prepare(plan)
                .run();
    }

    private JournalSession failingInOutage(JournalSession session) {
        return proxy(JournalSession.class, (_, method, arguments) -> {
            if (isUnreachable && Set.of("append", "forget", "requireOwnership").contains(method.getName())) {
                throw new JournalException("the journal is unreachable", null);
            }
            return invoke(session, method, arguments);
        });
    }

    /** The model ignores guards, which the gateway to a real cluster runs before its calls. */
    private ClusterGateway guarded(Runnable beforePoll, Runnable beforeWrite) {
        return proxy(ClusterGateway.class, (_, method, arguments) -> {
            if (method.getName().equals("guarded")) {
                return guarded((Runnable) arguments[0], (Runnable) arguments[1]);
            }
            (Set.of("reassign", "electPreferredLeaders").contains(method.getName()) ? beforeWrite : beforePoll).run();
            return invoke(cluster, method, arguments);
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }
}
