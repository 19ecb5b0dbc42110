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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Simulates a mirror and both cleaners. A copy is sound if each key has its latest value. */
class CompactedCopyProperties {
    private static final int LENGTH = 2000;
    private static final int RUN = 300;

    @Property(tries = 200)
    void aSoundCopyThatWasCompactedFurtherIsDrained(@ForAll long seed) {
        Random random = new Random(seed);
        List<RecordStamp> source = compact(history(random), random.nextBoolean() ? 0 : LENGTH / 2);

        assertThat(drained(source, compact(append(source), LENGTH)).describe()).startsWith("PASS");
    }

    @Property(tries = 500)
    void onlyAMirrorThatSkippedRecordsIsSaidTo(@ForAll long seed) {
        Random random = new Random(seed);
        List<RecordStamp> source = compact(history(random), random.nextInt(LENGTH));
        List<RecordStamp> copy = compact(append(restart(source, random)), random.nextInt(2 * LENGTH));

        assertThat(drained(compact(source, random.nextInt(LENGTH)), copy).describe())
                .doesNotContain("FAIL", "skipped");
    }

    @Property(tries = 1000)
    void aMirrorThatMissedItsFirstValuesIsNotDrained(@ForAll long seed) {
        Random random = new Random(seed);
        List<RecordStamp> source = compact(history(random), random.nextInt(LENGTH));
        List<RecordStamp> read = source.subList(1 + random.nextInt(random.nextBoolean() ? 4 : 2 * RUN), source.size());
        List<RecordStamp> copy =
                compact(append(random.nextBoolean() ? read : restart(read, random)), random.nextInt(2 * LENGTH));

        // If duplicates make up for the missed records exactly, the offsets are those of a sound copy.
        long end = copy.getLast().offset() + 1;
        if (end != LENGTH && end != source.size() && !table(source).equals(table(copy))) {
            assertThat(drained(compact(source, random.nextInt(LENGTH)), copy).describe())
                    .doesNotStartWith("PASS");
        }
    }

    private static List<RecordStamp> history(Random random) {
        return IntStream.range(0, LENGTH)
                .mapToObj(i -> new RecordStamp(i, NOW.plusMillis(i), ((1L + random.nextInt(2 * LENGTH)) << 32) | i))
                .toList();
    }

    /** The mirror goes back to its first record, or to a later one. */
    private static List<RecordStamp> restart(List<RecordStamp> records, Random random) {
        int killedAt = 1 + random.nextInt(records.size());
        List<RecordStamp> written = new ArrayList<>(records.subList(0, killedAt));
        written.addAll(records.subList(random.nextBoolean() ? 0 : random.nextInt(killedAt), records.size()));
        return written;
    }

    private static List<RecordStamp> append(List<RecordStamp> records) {
        return IntStream.range(0, records.size())
                .mapToObj(i -> new RecordStamp(
                        i, records.get(i).timestamp(), records.get(i).checksum()))
                .toList();
    }

    private static List<RecordStamp> compact(List<RecordStamp> log, long until) {
        Map<Integer, Long> newest = log.stream()
                .filter(record -> record.offset() < until)
                .collect(Collectors.toMap(RecordStamp::keyChecksum, RecordStamp::offset, Math::max));
        return log.stream()
                .filter(record -> record.offset() >= newest.getOrDefault(record.keyChecksum(), 0L))
                .toList();
    }

    private static Map<Integer, Long> table(List<RecordStamp> log) {
        return log.stream()
                .collect(Collectors.toMap(RecordStamp::keyChecksum, RecordStamp::checksum, (earlier, later) -> later));
    }

    private static CutoverItem drained(List<RecordStamp> source, List<RecordStamp> copy) {
        var compacted = Move.orders(Map.of("cleanup.policy", "compact"));
        return new Move()
                .sourceState(compacted)
                .targetState(compacted)
                .source(side -> sample(side, source))
                .target(side -> sample(side, copy))
                .item(CutoverRule.DRAINED);
    }

    private static ClusterEvidence.Builder sample(ClusterEvidence.Builder side, List<RecordStamp> log) {
        RecordStamp last = log.getLast();
        long end = last.offset() + 1;
        return side.logs(Move.logs(ORDERS, new SeenLog(0, end, end, Observed.present(Optional.of(last)))))
                .groups(Observed.present(Map.of()))
                .records(Observed.present(Map.of()))
                .samples(Observed.present(Stream.of(0L, (end - RUN) / 2, end - RUN)
                        .collect(Collectors.toMap(
                                from -> new RecordPosition(ORDERS, from),
                                from -> log.stream()
                                        .filter(record -> record.offset() >= from)
                                        .limit(RUN)
                                        .toList()))));
    }
}
