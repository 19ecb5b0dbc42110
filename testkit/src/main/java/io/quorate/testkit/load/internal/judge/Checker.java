// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.judge;

import io.quorate.testkit.load.Anomaly;
import io.quorate.testkit.load.internal.history.OutcomeLog;
import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Compares what was read with what some producers sent. These are the rules of every verdict in the testkit:
 *
 * <ol>
 *   <li>A sequence number that was never sent is corrupt.
 *   <li>The first read of a sequence number is the record. A further one is a duplicate, and nothing else.
 *   <li>A first read below the highest sequence number of the same producer and stream is a reordering.
 *   <li>A first read of a record of an aborted transaction is an aborted read.
 *   <li>An acknowledged sequence number that was never read is missing.
 * </ol>
 *
 * <p>Not thread-safe.
 */
public final class Checker {
    private final List<OutcomeLog> outcomes;
    private final List<BitSet> read;
    private final Map<Writer, Integer> highest = new HashMap<>();

    private record Writer(int producer, Object stream) {}

    public Checker(List<OutcomeLog> outcomes) {
        this.outcomes = List.copyOf(outcomes);
        this.read = outcomes.stream().map(log -> new BitSet()).toList();
    }

    /**
     * Marks the next record as read, and returns its anomalies. Call it in the order in which the records are in the log.
     *
     * @param stream the order is compared only among records with equal streams, such as those of one partition
     */
    public List<Anomaly.Kind> check(int producer, int sequence, Object stream) {
        if (producer >= outcomes.size() || sequence >= outcomes.get(producer).sent()) {
            return List.of(Anomaly.Kind.CORRUPT);
        }
        if (read.get(producer).get(sequence)) {
            return List.of(Anomaly.Kind.DUPLICATED);
        }
        read.get(producer).set(sequence);
        List<Anomaly.Kind> found = new ArrayList<>();
        // merge returns the highest number so far, which exceeds this one only if a later record came first.
        if (highest.merge(new Writer(producer, stream), sequence, Math::max) > sequence) {
            found.add(Anomaly.Kind.REORDERED);
        }
        if (outcomes.get(producer).outcome(sequence) == Outcome.ABORTED) {
            found.add(Anomaly.Kind.ABORTED_READ);
        }
        return found;
    }

    /** The acknowledged sequence numbers of a producer that have not been read. */
    public IntStream missing(int producer) {
        OutcomeLog log = outcomes.get(producer);
        BitSet present = read.get(producer);
        return IntStream.iterate(present.nextClearBit(0), at -> at < log.sent(), at -> present.nextClearBit(at + 1))
                .filter(sequence -> log.outcome(sequence) == Outcome.ACKNOWLEDGED);
    }
}
