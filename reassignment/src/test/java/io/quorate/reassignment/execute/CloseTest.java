// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.States;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.throttle.TimeWindow;
import io.quorate.time.internal.ManualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CloseTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final ControllerModel cluster =
            new ControllerModel(Rules.FROM_4_3, 1, 2).topic("orders", 1, List.of(List.of(1)));
    private final ReassignmentPlan plan = Plans.of(cluster, Map.of(new TopicPartition("orders", 0), List.of(2)));

    @Test
    void theJournalIsFreeWhenARunThatWaitsForItsWindowIsClosed(@TempDir Path directory) throws Exception {
        LocalTime now = LocalTime.now(ZoneOffset.UTC);
        CompletableFuture<Boolean> waiting = new CompletableFuture<>();
        ReassignmentExecution first = builder()
                .journal(FileJournal.in(directory))
                .window(TimeWindow.daily(now.plusHours(2), now.plusHours(3), ZoneOffset.UTC))
                .listener(event -> {
                    if (event instanceof ReassignmentEvent.Holding) {
                        waiting.complete(true);
                    }
                })
                .build()
                .start(plan);
        try (first) {
            waiting.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }

        assertThat(first.await(Duration.ZERO).outcome()).isEqualTo(Outcome.DETACHED);
        try (ReassignmentExecution second = builder()
                .journal(FileJournal.in(directory))
                .time(ManualTime.startingAt(States.NOW))
                .build()
                .start(plan)) {
            assertThat(second.await(PATIENCE).outcome()).isEqualTo(Outcome.COMPLETED);
        }
    }

    @Test
    void aListenerThatClosesItsRunDoesNotWaitForItself() {
        CompletableFuture<ReassignmentExecution> run = new CompletableFuture<>();
        run.complete(builder().listener(event -> run.join().close()).build().start(plan));

        assertThat(run.join().await(PATIENCE).outcome()).isEqualTo(Outcome.DETACHED);
    }

    private ReassignmentExecutor.Builder builder() {
        return ReassignmentExecutor.builder(cluster, cluster.throttles);
    }
}
