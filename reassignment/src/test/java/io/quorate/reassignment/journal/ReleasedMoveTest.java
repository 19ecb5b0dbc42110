// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.reassignment.internal.journal.PlanId;
import io.quorate.reassignment.internal.journal.RecordedRun;
import io.quorate.reassignment.internal.run.RunRates;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.States;
import io.quorate.reassignment.plan.Tickets;
import io.quorate.reassignment.throttle.DataRate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ticket of a move, and the journal of its run, whose throttle was changed while it waited for its window. */
class ReleasedMoveTest {
    private static final String CLUSTER = "q1Sh-9_ISia_zwGINzRvyQ";

    @TempDir
    private Path directory;

    @Test
    void theTicketKeepsItsLimitAndTheIdOfItsJournal() throws IOException {
        Topic single = Topic.builder("single")
                .id(Uuid.fromString("pQQ9gmYHS0aGQ2nci7wOCw"))
                .partition(Partition.builder(0)
                        .leader(1)
                        .replicas(List.of(1))
                        .isr(List.of(1))
                        .build())
                .build();
        ClusterState base = States.withMinIsr(States.cluster(1, 2), "single", 1, ConfigValue.Source.STATIC_BROKER);
        ClusterState state = ClusterState.builder(CLUSTER, States.NOW)
                .brokers(base.brokers())
                .topicConfigs(base.topicConfigs())
                .brokerConfigs(base.brokerConfigs())
                .logDirs(base.logDirs())
                .reassignments(base.reassignments())
                .topics(Observed.present(Map.of("single", single)))
                .build();

        ReassignmentPlan plan =
                Tickets.restore(ReleasedFile.of("bb4c173/ticket-factor.json").text(), state);

        assertThat(plan.isExecutable()).as(plan.describe()).isTrue();
        assertThat(plan.toJson()).contains("\"maxReplicasPerBroker\": 500");
        assertThat(PlanId.of(plan)).isEqualTo("b4c2b0206efcc0f0abc5a068b7eb8f57");
    }

    @Test
    void theJournalKeepsTheWindowAndBothThrottles() throws IOException {
        RunRates first = ratesAfter(4);
        RunRates changed = ratesAfter(5);

        assertThat(first.throttle()).contains(DataRate.ofMegabytesPerSecond(20));
        assertThat(changed.throttle()).contains(DataRate.ofMegabytesPerSecond(30));
        assertThat(List.of(first, changed)).allSatisfy(rates -> {
            assertThat(rates.lowest()).isEqualTo(DataRate.ofMegabytesPerSecond(1));
            assertThat(rates.window().orElseThrow().toString()).contains("03:17", "Europe/Zurich");
        });
    }

    private RunRates ratesAfter(int records) throws IOException {
        List<String> lines = ReleasedFile.of("bb4c173/reassignment-journal-topic.txt")
                .text()
                .lines()
                .filter(line -> line.startsWith(CLUSTER))
                .limit(records)
                .map(line -> line.substring(line.indexOf('\t') + 1))
                .toList();
        RecordedRun state = new RecordedRun();
        FileJournal.read(Files.write(directory.resolve("lines"), lines), state);
        assertThat(state.isResumable()).isTrue();
        return RunRates.of(state).orElseThrow();
    }
}
