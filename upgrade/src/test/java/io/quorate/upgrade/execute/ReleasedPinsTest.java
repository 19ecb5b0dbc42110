// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.journal.FileUpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.journal.UpgradeRecord;
import io.quorate.upgrade.json.UpgradePlanJson;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of restarts on a cluster with dynamic configs, as a released version wrote them on Kafka 3.8.1. */
class ReleasedPinsTest {
    private static final String CLUSTER = "q1Sh-9_ISia_zwGINzRvyQ";
    private static final Map<String, String> PINS =
            Map.of("1/log.roll.ms", "172800000 -> 86400000", "cluster/log.retention.ms", "259200000 -> 2592000000");

    @TempDir
    private Path directory;

    @Test
    void aPlanIsReadWholeAndMatchesItsTicket() throws IOException {
        ByteArrayOutputStream again = new ByteArrayOutputStream();
        try (InputStream in = Files.newInputStream(file("upgrade-plan.json").path())) {
            UpgradePlan plan = UpgradePlanJson.read(in);
            assertMatchesTicket(plan);
            UpgradePlanJson.write(plan, again);
        }

        ReleasedFile.assertWhole(file("upgrade-plan.json").text(), again.toString(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"upgrade-journal-pins", "upgrade-journal-defaults"})
    void everyRecordIsReadWhole(String name) throws IOException {
        Path again = directory.resolve("again");
        try (UpgradeJournalSession session = FileUpgradeJournal.in(again).open(CLUSTER)) {
            records(name).forEach(session::append);
        }

        Path journal = Path.of(CLUSTER, "upgrade.journal");
        ReleasedFile.assertWhole(
                file(name + "/" + journal).text().replaceAll("(?m)^\\p{XDigit}{8} ", ""),
                Files.readString(again.resolve(journal)));
    }

    @Test
    void aFinishedRunKeepsItsPlanAndItsPins() throws IOException {
        RunJournal run = run("upgrade-journal-pins");

        assertThat(run.outcome()).contains(Outcome.FINISHED);
        assertThat(run.intent(JournalKey.PINS).orElseThrow()).containsAllEntriesOf(PINS);
        assertMatchesTicket(RunOpening.savedPlan(run, Map.of()));
    }

    @Test
    void anInterruptedRunKeepsTheDefaultsThatItsBrokerLacked() throws IOException {
        RunJournal run = run("upgrade-journal-defaults");

        assertThat(run.interruptedNodes()).containsExactly(1);
        assertThat(run.intent(JournalKey.ignoredDefaults(Roll.Purpose.RESTART, 1))
                        .orElseThrow())
                .containsEntry("keys", "log.retention.ms,message.max.bytes,num.replica.fetchers");
        assertThat(RunOpening.savedPlan(run, Map.of()).isExecutable()).isTrue();
    }

    private static void assertMatchesTicket(UpgradePlan plan) throws IOException {
        plan.requireSameAs(file("ticket-restart.json").text());
        assertThat(plan.isExecutable()).isTrue();
        assertThat(plan.pinChanges()).isEqualTo(PINS);
        assertThat(plan.fingerprint()).isEqualTo("ba9263072386e93f5cef0e1e2947343faaecfdf99c1913c3c48629549e9ae5de");
    }

    private RunJournal run(String name) throws IOException {
        return new RunJournal(records(name), Simulation.small().cluster());
    }

    private List<UpgradeRecord> records(String name) throws IOException {
        return FileUpgradeJournal.in(file(name).copyTo(directory)).read(CLUSTER);
    }

    private static ReleasedFile file(String name) {
        return ReleasedFile.of("a4920b2/" + name);
    }
}
