// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.States;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Many small partitions on a cluster that finishes 250 of them in a second, as two processors do, however many are in flight, and
 * answers after 5 ms. One request for everything would take just that long.
 */
class RunSpeedTest {
    private static final int PER_SECOND = 250;
    private static final Duration CALL = Duration.ofMillis(5);

    private final ManualTime time = ManualTime.startingAt(States.NOW);
    private long finished;

    @ParameterizedTest
    @CsvSource({"200, 40", "1000, 130"})
    void keepsTheClusterBusyWithDefaultSettingsAndAsksSeldom(int partitions, int mostCalls) {
        ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4)
                .topic("many", 1, Collections.nCopies(partitions, List.of(1, 2)))
                .allowingAtOnce(2);
        cluster.copying(0);
        Map<TopicPartition, List<Integer>> targets = new HashMap<>();
        for (int i = 0; i < partitions; i++) {
            TopicPartition name = new TopicPartition("many", i);
            cluster.partitions.put(name, new PartitionModel(List.of(1, 2), 1_000));
            targets.put(name, List.of(1, 4));
        }
        ReassignmentPlan plan = Plans.of(cluster, targets);
        cluster.under(() -> {
            time.advance(CALL);
            work(cluster);
            return CallFault.none();
        });

        ReassignmentExecutor executor = ReassignmentExecutor.builder(cluster, cluster.throttles)
                .time(time)
                .build();
        ReassignmentResult result = executor.prepare(plan).run();

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        double least = (double) partitions / PER_SECOND;
        assertThat(result.took().toMillis() / 1e3).isLessThan(least * 1.1 + 0.1);
        assertThat(cluster.calls()).isLessThan(mostCalls);
        assertThat(cluster.submitted()).isEqualTo(partitions);
    }

    @Test
    void makesNoCheapPollOnceItKnowsThatItsCopiesHaveEnded() {
        ControllerModel cluster =
                new ControllerModel(Rules.FROM_4_3, 1, 2, 3).topic("orders", 1, List.of(List.of(1, 2)));
        TopicPartition name = new TopicPartition("orders", 0);
        ReassignmentPlan plan = Plans.of(cluster, Map.of(name, List.of(1, 3)));
        RecordedCalls calls = new RecordedCalls();
        // The copy ends between two polls, once the run has begun to follow it with cheap ones.
        cluster.under(() -> {
            boolean ends = calls.all().contains("observeOnly")
                    && calls.afterLast("observeOnly").contains("reassigning");
            cluster.copying(ends ? 1_000 : 0);
            return CallFault.none();
        });

        ReassignmentExecutor.builder(calls.of(cluster), cluster.throttles)
                .time(time)
                .build()
                .prepare(plan)
                .run()
                .requireSuccess();

        assertThat(calls.afterLast("reassigning")).startsWith("observe").doesNotContain("observeOnly");
    }

    /** What was not in flight when its time came is lost time. */
    private void work(ControllerModel cluster) {
        long due = time.nanos() * PER_SECOND / 1_000_000_000;
        for (PartitionModel partition : cluster.partitions.values()) {
            if (finished >= due) {
                return;
            }
            if (!partition.adding.isEmpty()) {
                partition.copy(4, partition.size, Rules.FROM_4_3, cluster.online);
                finished++;
            }
        }
        finished = due;
    }
}
