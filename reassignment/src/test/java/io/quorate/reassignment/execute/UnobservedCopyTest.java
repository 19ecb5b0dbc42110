// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.observe.Section;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.ReassignmentPlan;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A run with a stall timeout of five minutes loses sight of a copy. */
@Tag("sweep")
class UnobservedCopyTest {
    private final Rig rig = new Rig()
            .with(builder -> builder.pollInterval(Duration.ofSeconds(5)).reroutingExplicitTargets());
    private final ControllerModel cluster =
            new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4).topic("t", 1, List.of(List.of(1, 2)));
    private final PartitionModel partition = new PartitionModel(List.of(1, 2), 4_000 * ControllerModel.MB);
    private final ReassignmentPlan plan;

    enum Loss {
        CONNECTION,
        SIZES,
        REASSIGNMENTS,
        SLEEP
    }

    UnobservedCopyTest() {
        cluster.partitions.put(new TopicPartition("t", 0), partition);
        plan = Plans.of(cluster, Map.of(new TopicPartition("t", 0), List.of(1, 3)));
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    void theCopyIsKept(Loss loss) {
        lose(loss, 8, 40);

        rig.run(cluster, plan).requireSuccess();

        assertThat(cluster.submitted()).as("requests to start or cancel").isOne();
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    void aCopyThatIsThenSeenToStallIsCancelled(Loss loss) {
        lose(loss, 8, 0);

        assertThat(rig.run(cluster, plan).describe()).contains("INCOMPLETE", "No progress for 5 min");
        assertThat(partition.replicas).containsExactlyInAnyOrder(1, 2);
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(
            value = Loss.class,
            names = {"CONNECTION", "SIZES"})
    void aLongLossEndsTheRunAndLeavesTheThrottledCopyToTheNext(Loss loss) {
        lose(loss, 33, 40);

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.describe()).contains("FAILED", "could not be observed for 30 min", "Resume the run");
        assertThat(cluster.throttles.set()).isNotEmpty();
        rig.time.advance(Duration.ofMinutes(10));
        rig.resume(cluster).orElseThrow().requireSuccess();
        assertThat(cluster.submitted()).isOne();
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @Test
    void aCancellationWithoutAConnectionIsCarriedOutLater() {
        lose(Loss.CONNECTION, 8, 0);
        rig.on(event -> {
            if (event.describe().contains("no progress")) {
                rig.cancel();
            }
        });

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(partition.replicas).containsExactly(1, 2);
    }

    @ParameterizedTest
    @CsvSource({"65, 3", "1000, 4"})
    void sleepDoesNotUseUpTheGraceOfAReceiver(int minutesAway, int receiver) {
        AtomicBoolean slept = new AtomicBoolean();
        fromHalfWay(passed -> {
            if (passed.toMinutes() >= minutesAway) {
                cluster.start(3);
            } else {
                cluster.kill(3);
            }
            if (passed.toMinutes() >= 1 && !slept.getAndSet(true)) {
                rig.time.advance(Duration.ofHours(1));
            }
        });

        rig.run(cluster, plan);

        assertThat(partition.replicas).containsExactly(1, receiver);
    }

    /** The copy stands still until a minute after the loss, so that only the run's patience can save it. */
    private void lose(Loss loss, int minutes, long megabytesAfterwards) {
        Gap gap = AdminErrors.gap("brokers", new TimeoutException("no answer"));
        fromHalfWay(passed -> {
            cluster.copying(passed.toMinutes() > minutes ? megabytesAfterwards : 0);
            cluster.restrictions.reads.clear();
            if (passed.toSeconds() > 10 && passed.toMinutes() < minutes) {
                switch (loss) {
                    case CONNECTION -> CallFault.unreachable().run();
                    case SIZES -> cluster.restrictions.reads.put(Section.LOG_DIRS, gap);
                    case REASSIGNMENTS -> cluster.restrictions.reads.put(Section.REASSIGNMENTS, gap);
                    case SLEEP -> rig.time.advance(Duration.ofMinutes(minutes));
                }
            }
        });
    }

    /** Runs before every call once half is copied, with the time since then. */
    private void fromHalfWay(Consumer<Duration> action) {
        List<Instant> start = new ArrayList<>();
        cluster.under(() -> CallFault.before(() -> {
            rig.time.advance(Duration.ofMillis(200));
            if (start.isEmpty() && partition.copied.getOrDefault(3, 0L) > partition.size / 2) {
                start.add(rig.time.now());
            }
            start.forEach(time -> action.accept(Duration.between(time, rig.time.now())));
        }));
    }
}
