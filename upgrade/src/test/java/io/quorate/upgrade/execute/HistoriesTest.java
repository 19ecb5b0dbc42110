// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.execute.HistoryJudge.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Generated histories of starts, repeats, kills, reverts and rollbacks, in which several things go wrong at once. {@link History} makes the
 * calls, {@link HistoryTroubles} disturbs them, and {@link HistoryJudge} holds the invariants.
 *
 * <p>{@code -Dquorate.histories=COUNT} runs more of them, and {@code -Dquorate.seed=NUMBER} (or {@code random}) names the first seed. To
 * repeat a failure, give its seed and a count of 1.
 */
@Tag("sweep")
class HistoriesTest {
    private static final int COUNT = Integer.getInteger("quorate.histories", 320);

    @Test
    void noHistoryBreaksAnInvariant() {
        String seed = System.getProperty("quorate.seed", "1");
        long firstSeed = seed.equals("random") ? new SplittableRandom().nextLong(1L << 48) : Long.parseLong(seed);
        Map<Invariant, List<History>> failures = new EnumMap<>(Invariant.class);
        List<History> histories = new ArrayList<>();
        for (int i = 0; i < COUNT; i++) {
            History history = new History(firstSeed + i);
            history.play();
            history.brokenInvariant().ifPresent(broken -> failures.computeIfAbsent(broken, any -> new ArrayList<>())
                    .add(history));
            histories.add(history);
        }

        assertThat(failures).withFailMessage(() -> describe(failures)).isEmpty();
        // A run that never does anything would keep every invariant.
        if (COUNT >= 100) {
            for (String event : List.of("-> ROLLED", "-> ROLLED_BACK", "-> killed", "again and is in sync")) {
                assertThat(histories.stream()
                                .filter(history -> history.describe().contains(event))
                                .count())
                        .as(event)
                        .isGreaterThan(COUNT / 20);
            }
        }
    }

    @Test
    void aRepeatedRollbackStillNamesTheSettingsThatItCouldNotRestore() {
        History history = new History(1517);

        history.play();

        assertThat(history.describe().lines().reduce((earlier, later) -> later).orElseThrow())
                .contains("ROLLED_BACK", "The previous settings of node 2 cannot be restored");
    }

    /** For each invariant, the seeds that break it, and the shortest of their histories. */
    private static String describe(Map<Invariant, List<History>> failures) {
        return failures.entrySet().stream()
                .map(failure ->
                        failure.getKey() + " is broken in " + failure.getValue().size() + " of " + COUNT
                                + " histories, with the seeds "
                                + failure.getValue().stream()
                                        .limit(20)
                                        .map(History::seed)
                                        .toList() + ":\n"
                                + failure.getValue().stream()
                                        .map(History::describe)
                                        .min(Comparator.comparingInt(String::length))
                                        .orElseThrow())
                .collect(Collectors.joining("\n\n"));
    }
}
