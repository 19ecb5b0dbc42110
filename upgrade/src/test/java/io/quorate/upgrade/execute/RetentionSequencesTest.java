// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Sweeps;
import io.quorate.upgrade.execute.RetentionOperation.Edit;
import io.quorate.upgrade.execute.RetentionOperation.Ending;
import io.quorate.upgrade.execute.RetentionOperation.Means;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the rules of {@link RetentionScene} on sequences of up to three operations. It takes a seeded sample, unless it runs with
 * {@code -Dquorate.sequences=all}. Run that when the rules for pins change.
 */
@Tag("sweep")
class RetentionSequencesTest {
    private static final int SAMPLE_PER_LENGTH = Sweeps.share(400);

    private record Sequence(String text, SimulatedRetention cluster) {}

    @ParameterizedTest
    @CsvSource({"RAISE, ABORT, 1440", "LOWER, REVERT, 360"})
    void thePinsOfAnUnfinishedRunDoNotMisleadTheNext(Edit edit, Ending ending, long expected) throws Exception {
        boolean isRaise = edit == Edit.RAISE;
        SimulatedRetention cluster = new SimulatedRetention(RetentionState.of(
                Map.of(RetentionState.HOURS, 720L),
                isRaise ? Map.of(RetentionState.CLUSTER, 720L) : Map.of(RetentionState.CLUSTER, 720L, "2", 720L)));

        cluster.perform(new RetentionOperation(edit, isRaise ? List.of(2) : List.of(1, 2), Means.REQUEST, ending));
        cluster.perform(RetentionOperation.ofDefault(Edit.LOWER));
        cluster.perform(new RetentionOperation(Edit.RAISE, List.of(2), Means.REQUEST, Ending.ROLL_BACK));

        assertThat(cluster.state().effective(1)).isEqualTo(expected);
    }

    @Test
    void noSequenceShortensHidesOrLeavesATimeUnasked() throws Exception {
        boolean isSample = !"all".equals(System.getProperty("quorate.sequences"));
        Random random = new Random(Long.getLong("quorate.seed", 1));
        List<RetentionOperation> operations = RetentionOperation.all();
        List<Sequence> sequences = RetentionState.starts().stream()
                .map(start -> new Sequence(start.toString(), new SimulatedRetention(start)))
                .toList();
        // The whole search continues only one of the sequences that end alike. The sample also varies the rest of the
        // journal.
        Set<List<Object>> reached = new HashSet<>();
        Map<String, String> failures = new TreeMap<>();
        for (int length = 1; length <= 3; length++) {
            List<Sequence> longer = new ArrayList<>();
            for (Sequence sequence : sequences) {
                for (RetentionOperation operation : operations) {
                    // A rollback finishes its change first, and no operation follows the third.
                    if ((length == 3 && operation.ending() == Ending.FINISH)
                            || (isSample
                                    && random.nextInt(sequences.size() * operations.size()) >= SAMPLE_PER_LENGTH)) {
                        continue;
                    }
                    Sequence next = new Sequence(
                            sequence.text() + "\n" + operation,
                            sequence.cluster().copy());
                    try {
                        next.cluster().perform(operation);
                        if (length < 3
                                && (isSample || reached.add(next.cluster().identity()))) {
                            longer.add(next);
                        }
                    } catch (AssertionError e) {
                        String message = String.valueOf(e.getMessage()).strip();
                        failures.putIfAbsent(
                                message.lines().findFirst().orElse(""), next.text() + "\n" + message + "\n");
                    }
                }
            }
            sequences = longer;
        }
        assertThat(failures.values())
                .as("the shortest sequence that breaks each rule")
                .isEmpty();
    }
}
