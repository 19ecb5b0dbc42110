// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.reassignment.internal.run.RunRates;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.plan.States;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Released journals of a run that was detached under its own limits, and of one that ended incomplete without a copy in flight. */
class ReleasedRunsTest {
    private static final AdmissionLimits LIMITS = AdmissionLimits.builder()
            .replicasIntoBroker(1)
            .replicasOutOfBroker(3)
            .partitionsInFlight(4)
            .bytesIntoBroker(5_000_000_000L)
            .startsPerSecond(6)
            .allReplicasAtOnce()
            .order(AdmissionLimits.Order.LARGE_FIRST)
            .oneTopicAtATime()
            .build();
    private static final List<Integer> TARGET = List.of(1, 3);

    private final ControllerModel cluster = cluster();

    @TempDir
    private Path directory;

    @Test
    void theJournalKeepsEveryLimit() throws IOException {
        UnfinishedRun run = UnfinishedRun.find(FileJournal.in(copyOf("journal-limits")), ControllerModel.CLUSTER)
                .orElseThrow();

        assertThat(RunRates.of(run.history().state()).orElseThrow().limits().limits())
                .isEqualTo(LIMITS.forRun());
    }

    @Test
    void theResumedRunCopiesOneReplicaAtATime() throws IOException {
        AtomicInteger mostCopies = new AtomicInteger();

        rig(copyOf("journal-limits"))
                .on(_ -> mostCopies.accumulateAndGet(cluster.ongoing().size(), Math::max))
                .resume(cluster)
                .orElseThrow()
                .requireSuccess();

        assertThat(mostCopies).hasValue(1);
        assertThat(cluster.submitted()).isGreaterThanOrEqualTo(3);
    }

    @Test
    void anIncompleteRunWithoutCopiesDoesNotOwnALaterCopy() throws IOException {
        runAnotherPlanDuringACopy(copyOf("journal-no-copies"));

        assertThat(cluster.ongoing()).extracting(OngoingReassignment::target).containsExactly(TARGET);
    }

    @Test
    void withoutThatPhaseTheRunOwnsTheCopyAndItIsCancelled() throws IOException {
        Path journal = copyOf("journal-no-copies");
        String planId =
                FileJournal.in(journal).unfinished(ControllerModel.CLUSTER).getFirst();
        Path file = journal.resolve(ControllerModel.CLUSTER).resolve(planId + ".journal");
        Files.writeString(file, Files.readString(file).replaceAll(".*\"no copies in flight\".*\n", ""));

        runAnotherPlanDuringACopy(journal);

        assertThat(cluster.ongoing()).isEmpty();
    }

    private void runAnotherPlanDuringACopy(Path journal) {
        cluster.copying(0);
        cluster.meddle("orders", 0, TARGET);
        rig(journal).run(cluster, Plans.of(cluster, Map.of(new TopicPartition("orders", 1), List.of(2, 1))));
    }

    private Path copyOf(String journal) throws IOException {
        return ReleasedFile.of("0682cb05/" + journal).copyTo(directory);
    }

    private static Rig rig(Path journal) {
        return new Rig().with(builder -> builder.journal(FileJournal.in(journal)));
    }

    /** The cluster on which both runs began. They move replicas from broker 2 to broker 3. */
    private static ControllerModel cluster() {
        ControllerModel cluster = new ControllerModel(PartitionModel.Rules.FROM_4_3, 1, 2, 3)
                .topic("orders", 2, Collections.nCopies(3, List.of(1, 2)));
        cluster.topicIds.put("orders", States.idOf("orders"));
        cluster.observe(Set.of(), _ -> false); // Brokers answer one poll late, so this hides the random id.
        return cluster;
    }
}
