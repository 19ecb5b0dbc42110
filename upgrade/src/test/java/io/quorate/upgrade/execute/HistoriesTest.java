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
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Generated histories of starts, repeats, kills, reverts and rollbacks, in which several things go wrong at once. {@link History} makes the
 * calls, {@link HistoryTroubles} disturbs them, and {@link HistoryJudge} holds the invariants. In a {@link FaultyChangeHistory},
 * the run's own change hurts the cluster, and a rollback must bring it back. In a {@link MishapHistory}, only one thing goes wrong, but
 * the operator also plans again and edits files.
 *
 * <p>{@code -Dquorate.histories=COUNT} runs more of them, and {@code -Dquorate.seed=NUMBER} (or {@code random}) names the first seed. To
 * repeat a failure, give its seed and a count of 1.
 */
@Tag("sweep")
class HistoriesTest {
    private static final int COUNT = Integer.getInteger("quorate.histories", 220);

    /** Fewer, because each of them plans several times. Rounded up, so that a count of 1 repeats a failure. */
    private static final int MISHAP_COUNT = Math.ceilDiv(COUNT * 3, 5);

    @Test
    void noHistoryBreaksAnInvariant() {
        playHistories(History::new, COUNT, List.of("-> ROLLED", "-> ROLLED_BACK", "-> killed", "again and is in sync"));
    }

    /**
     * Once the only cause of a failure is the run's own change, repeating {@code rollBack} ends with every node up, on its old release and
     * settings, except for values that it keeps on purpose and names.
     */
    @Test
    void aRepeatedRollbackArrives() {
        playHistories(
                FaultyChangeHistory::new,
                COUNT,
                List.of(
                        "-> ROLLED_BACK",
                        " CRASHES\n",
                        "The canary could not write",
                        "the operator approves",
                        "the records grow older"));
    }

    /**
     * Whatever the single mishap, no edit of another key is undone, no start deletes records, a success is true of the cluster, a revert
     * returns to what the node ran with just before, and a rollback arrives once the mishap is over.
     */
    @Test
    void aMishapCostsNeitherEditsNorRecordsNorTheWayBack() {
        playHistories(
                MishapHistory::new,
                MISHAP_COUNT,
                List.of(
                        "-> FINISHED",
                        "-> ROLLED_BACK",
                        "again and is in sync",
                        "the operator writes",
                        "a plain restart follows",
                        "is decommissioned"));
    }

    @Test
    void aRepeatedRollbackStillNamesTheSettingsThatItCouldNotRestore() {
        History history = new History(1517);

        history.play();

        assertThat(history.describe().lines().reduce((earlier, later) -> later).orElseThrow())
                .contains("ROLLED_BACK", "The previous settings of node 2 cannot be restored");
    }

    @Test
    void aRollbackIsBlockedUntilItCanRestartANodeThatIsStillShuttingDown() {
        History history = new History(244335240078700L);

        history.play();

        assertThat(history.brokenInvariant()).as(history.describe()).isEmpty();
        assertThat(history.describe())
                .containsSubsequence("-> BLOCKED [The rollback is not complete", "node 2", "-> ROLLED_BACK");
    }

    @Test
    void aRollbackHoldsBackTheBrokerThatAKilledRunLeftDownWithAShortRetention() {
        History history = new History(244335240079082L);

        history.play();

        assertThat(history.brokenInvariant()).as(history.describe()).isEmpty();
        assertThat(history.describe()).containsSubsequence("-> killed", "Broker 2 was not started", "-> ROLLED_BACK");
    }

    private static void playHistories(
            LongFunction<GeneratedHistory> historyOfSeed, int count, List<String> commonEvents) {
        String seed = System.getProperty("quorate.seed", "1");
        long firstSeed = seed.equals("random") ? new SplittableRandom().nextLong(1L << 48) : Long.parseLong(seed);
        Map<Invariant, List<GeneratedHistory>> failures = new EnumMap<>(Invariant.class);
        List<String> descriptions = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            GeneratedHistory history = historyOfSeed.apply(firstSeed + i);
            history.play();
            history.brokenInvariant()
                    .ifPresent(broken -> failures.computeIfAbsent(broken, _ -> new ArrayList<>())
                            .add(history));
            descriptions.add(history.describe());
        }

        assertThat(failures).withFailMessage(() -> describe(failures, count)).isEmpty();
        // A run that never does anything would keep most invariants.
        if (count >= 100) {
            for (String event : commonEvents) {
                assertThat(descriptions.stream()
                                .filter(description -> description.contains(event))
                                .count())
                        .as(event)
                        .isGreaterThan(count / 20);
            }
        }
    }

    /** For each invariant, the seeds that break it, and the shortest of their histories. */
    private static String describe(Map<Invariant, List<GeneratedHistory>> failures, int count) {
        return failures.entrySet().stream()
                .map(failure ->
                        failure.getKey() + " is broken in " + failure.getValue().size() + " of " + count
                                + " histories, with the seeds "
                                + failure.getValue().stream()
                                        .limit(20)
                                        .map(GeneratedHistory::seed)
                                        .toList() + ":\n"
                                + failure.getValue().stream()
                                        .map(GeneratedHistory::describe)
                                        .min(Comparator.comparingInt(String::length))
                                        .orElseThrow())
                .collect(Collectors.joining("\n\n"));
    }
}
