// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import static io.quorate.backup.cutover.Move.ORDERS;
import static io.quorate.cluster.Clusters.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.cutover.internal.ClusterEvidence;
import io.quorate.backup.cutover.internal.RecordPosition;
import io.quorate.backup.cutover.internal.RecordStamp;
import io.quorate.backup.cutover.internal.SeenLog;
import io.quorate.cluster.Observed;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A log is written with one character for each offset: a lower-case letter is a value of that key, the upper-case letter is its tombstone,
 * and a dot is a record that was removed.
 */
class DeletedKeysTest {
    @Test
    void aKeyWhoseTombstoneTheMirrorMissedIsUnknown() {
        assertThat(drained(move("compact", ".b.c", "abc")))
                .startsWith("UNKNOWN")
                .contains("1 key has a value at the target but none at the source, the first at offset 0")
                .contains("acceptUnknown(DRAINED, \"orders\", reason)");
    }

    @Test
    void keysAreFoundIfTheSourceHasNoRecordLeft() {
        assertThat(drained(move("compact", "....", "ab"))).startsWith("UNKNOWN").contains("2 keys have a value");
    }

    @Test
    void aTombstoneThatIsWrittenAgainAtTheSourceSettlesIt() {
        assertThat(drained(move("compact", ".b.cA", "abcA"))).startsWith("PASS");
    }

    @Test
    void aCopyThatIsCompactedLaterThanTheSourceIsDrained() {
        assertThat(drained(move("compact", ".b.c", "abAc"))).startsWith("PASS");
        assertThat(drained(move("compact", ".b.c", ".bAc"))).startsWith("PASS");
    }

    @Test
    void aCopyMayHoldOtherKeysIfTheSourceHasRemovedNothing() {
        assertThat(drained(move("compact", "bc", "abc"))).startsWith("PASS");
        assertThat(drained(move("compact", "", "a"))).startsWith("PASS");
    }

    @Test
    void aCopyMayKeepKeysThatRetentionCanHaveRemoved() {
        assertThat(drained(move("compact,delete", ".b.c", "abc"))).startsWith("PASS");
        assertThat(drained(move("delete", ".b.c", "abc"))).startsWith("PASS");
    }

    @Test
    void aKeyThatWasMirroredAfterTheSourceWasObservedIsNotCalledDeleted() {
        assertThat(drained(move("compact", ".b", "bbc"))).startsWith("FAIL").doesNotContain("tombstone");
    }

    @Test
    void aKeyThatWasNotSampledAtTheSourceIsNotCalledDeleted() {
        Move move = move("compact", "abc", "abc")
                .source(side -> side.samples(Observed.present(Map.of(new RecordPosition(ORDERS, 0), records("a")))));

        assertThat(drained(move)).startsWith("PASS");
    }

    private static String drained(Move move) {
        return move.item(CutoverRule.DRAINED).describe();
    }

    private static Move move(String policy, String source, String copy) {
        var configs = Move.orders(Map.of("cleanup.policy", policy));
        return new Move()
                .sourceState(configs)
                .targetState(configs)
                .source(side -> readWhole(side, source))
                .target(side -> readWhole(side, copy));
    }

    private static ClusterEvidence.Builder readWhole(ClusterEvidence.Builder side, String log) {
        List<RecordStamp> records = records(log);
        var last = Observed.present(records.stream().reduce((earlier, later) -> later));
        return side.logs(Move.logs(ORDERS, new SeenLog(0, log.length(), log.length(), last)))
                .groups(Observed.present(Map.of()))
                .records(Observed.present(Map.of()))
                .samples(Observed.present(Map.of(new RecordPosition(ORDERS, 0), records)));
    }

    private static List<RecordStamp> records(String log) {
        return IntStream.range(0, log.length())
                .filter(offset -> log.charAt(offset) != '.')
                .mapToObj(offset -> {
                    long key = Character.toLowerCase(log.charAt(offset));
                    long tombstoneBit = Character.isUpperCase(log.charAt(offset)) ? Long.MIN_VALUE : 0;
                    return new RecordStamp(offset, NOW, tombstoneBit | (key << 32));
                })
                .toList();
    }
}
