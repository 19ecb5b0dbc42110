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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A log is written with one word for each offset: a key and a digit are a value, a key and a dash are its tombstone, a dot is an offset
 * without a record, and a question mark is a record that was not sampled.
 */
class LatestValuesTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a trial run wrote a value,     compact,          a1 b1 c1,      a1 b1 a9 c1",
        "a trial run deleted a key,     compact,          a1 b1 c1,      a1 b1 a- c1",
        "a trial run revived a key,     compact,          a1 a- c1,      a1 a- a9 c1",
        "an older value came back,      compact,          a1 a2 c1,      a1 a2 a1 c1",
        "the topic also has retention,  'compact,delete', a1 b1 c1,      a1 b1 a9 c1",
        "both values are in the tails,  compact,          d1 ? a1 b1 c1, d1 ? a1 b1 a9 c1"
    })
    void anotherLatestValueIsUnknown(String story, String policy, String source, String copy) {
        assertThat(drained(policy, source, copy))
                .startsWith("UNKNOWN")
                .contains("1 key has another latest value", "acceptUnknown(DRAINED, \"orders\", reason)");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the remedy was followed,          compact, a1 b1 c1 a1,   a1 b1 a9 c1 a1",
        "the source overwrote the trial,   compact, a1 a2 c1,      a1 a9 a2 c1",
        "the mirror restarted,             compact, a1 a2 c1,      a1 a2 a1 a2 c1",
        "only the source is compacted yet, compact, . a2 c1,       a1 a2 c1",
        "only the copy is compacted yet,   compact, a1 a2 c1,      . a2 c1",
        "the source has markers,           compact, a1 . a2 c1 .,  a1 a2 c1",
        "the source's newer value is unread, compact, d1 a1 ? c1,  d1 a1 a2 c1",
        "the copy's newer value is unread, compact, d1 a1 a2 c1,   d1 a1 ? c1",
        "the topic is no table,            delete,  a1 b1 c1,      a1 b1 a9 c1"
    })
    void aCopyWithTheSameLatestValuesIsDrained(String story, String policy, String source, String copy) {
        assertThat(drained(policy, source, copy)).startsWith("PASS");
    }

    @ParameterizedTest
    @CsvSource("a1 b1 a2, a1 b1")
    void aMirrorThatIsBehindIsOnlyToldToCatchUp(String source, String copy) {
        assertThat(drained("compact", source, copy)).startsWith("FAIL").doesNotContain("latest value");
    }

    private static String drained(String policy, String source, String copy) {
        var configs = Move.orders(Map.of("cleanup.policy", policy));
        return new Move()
                .sourceState(configs)
                .targetState(configs)
                .source(side -> read(side, source))
                .target(side -> read(side, copy))
                .item(CutoverRule.DRAINED)
                .describe();
    }

    private static ClusterEvidence.Builder read(ClusterEvidence.Builder side, String log) {
        String[] words = log.split(" ", -1);
        List<RecordStamp> run = new ArrayList<>();
        Map<RecordPosition, List<RecordStamp>> runs = new HashMap<>(Map.of(new RecordPosition(ORDERS, 0), run));
        for (int offset = 0; offset < words.length; offset++) {
            String word = words[offset];
            if (word.equals("?")) {
                run = new ArrayList<>();
                runs.put(new RecordPosition(ORDERS, offset + 1), run);
            } else if (!word.equals(".")) {
                long value = word.endsWith("-") ? Long.MIN_VALUE : word.charAt(1);
                run.add(new RecordStamp(offset, NOW, ((long) word.charAt(0) << 32) | value));
            }
        }
        var last = Observed.present(run.stream().reduce((earlier, later) -> later));
        return side.logs(Move.logs(ORDERS, new SeenLog(0, words.length, words.length, last)))
                .groups(Observed.present(Map.of()))
                .records(Observed.present(Map.of()))
                .samples(Observed.present(runs));
    }
}
