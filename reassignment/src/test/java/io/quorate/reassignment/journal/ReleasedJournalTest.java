// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.reassignment.internal.journal.RecordedRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Journals that a released version wrote: one of a run that was killed while replicas moved, and both plans after their end. */
@ParameterizedClass
@CsvSource({
    "76c3d39, cc3ddfe237816fd0119fc547afb4b68e, 0e88c98b6b6f11c7beca9f58cf600994",
    "2319528, 5f1977c8f5c5c3174e4e0d6f50ece13f, d42e42fb69153c166b6c84f82722b390"
})
class ReleasedJournalTest {
    private static final String CLUSTER = "q1Sh-9_ISia_zwGINzRvyQ";

    @TempDir
    private Path directory;

    private final String release;
    private final String move;
    private final String rollback;

    ReleasedJournalTest(String release, String move, String rollback) {
        this.release = release;
        this.move = move;
        this.rollback = rollback;
    }

    @Test
    void aKilledRunIsFoundWithWhatItOwes() throws IOException {
        FileJournal journal = FileJournal.in(
                ReleasedFile.of(release + "/reassignment-journal-killed").copyTo(directory));

        assertThat(journal.unfinished(CLUSTER)).containsExactly(move);
        try (JournalSession session = journal.open(CLUSTER, move)) {
            RecordedRun state = RecordedRun.of(session);
            assertThat(state.isWhole()).isTrue();
            assertThat(state.isSettled()).isFalse();
            assertThat(state.phase()).contains("MOVING");
            assertThat(state.throttlesOwed())
                    .hasSize(8)
                    .contains(
                            new JournalRecord.ThrottlePreImage(
                                    new ConfigResource(ConfigResource.Type.BROKER, "1"),
                                    "leader.replication.throttled.rate",
                                    Optional.of("77000000")),
                            new JournalRecord.ThrottlePreImage(
                                    new ConfigResource(ConfigResource.Type.TOPIC, "orders"),
                                    "follower.replication.throttled.replicas",
                                    Optional.of("0:9")));
            assertKept(session, "reassignment-journal-killed");
        }
    }

    @Test
    void runsThatHaveEndedOweNothing() throws IOException {
        FileJournal journal = FileJournal.in(
                ReleasedFile.of(release + "/reassignment-journal-ended").copyTo(directory));

        assertThat(journal.unfinished(CLUSTER)).isEmpty();
        for (String plan : List.of(move, rollback)) {
            try (JournalSession session = journal.open(CLUSTER, plan)) {
                RecordedRun state = RecordedRun.of(session);
                assertThat(state.outcome()).contains(JournalRecord.Ended.Outcome.FINISHED);
                assertThat(state.isSettled()).isTrue();
                assertKept(session, "reassignment-journal-ended");
            }
        }
    }

    /** The records of a topic are the lines of a file, by key. */
    @Test
    void recordsOfATopicAreThoseOfAFile() throws IOException {
        List<String> lines = ReleasedFile.of(release + "/reassignment-journal-topic.txt")
                .text()
                .lines()
                .map(line -> line.substring(line.indexOf('\t') + 1))
                .toList();
        Path file = Files.write(directory.resolve("lines"), lines);
        RecordedRun state = new RecordedRun();

        FileJournal.read(file, state);

        assertThat(state.isWhole()).isTrue();
        assertThat(state.throttlesOwed()).hasSize(8);
    }

    private void assertKept(JournalSession session, String name) throws IOException {
        String file = CLUSTER + "/" + session.planId() + ".journal";
        Path again = directory.resolve("again");
        try (JournalSession copy = FileJournal.in(again).open(CLUSTER, session.planId())) {
            copy.append(Records.read(session));
        }
        ReleasedFile.assertWhole(
                ReleasedFile.of(release + "/" + name + "/" + file)
                        .text()
                        .lines()
                        .collect(joining("\n")),
                Files.readString(again.resolve(file)));
    }
}
