// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.risk;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.Topic;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Whether a change of an inherited config deletes records that exist now, or why that cannot be ruled out. Restarts, rollbacks and
 * reassignments all ask {@link #judge}, and each decides what to do about the answer.
 */
public enum RecordLoss {
    NONE,
    CERTAIN,
    /** The topic's configs were not read, so it may override the key. */
    CONFIGS_UNKNOWN,
    AGE_UNKNOWN,
    SIZE_UNKNOWN,
    /** Only some patch releases of the broker's version have the bug that causes the change. The caller that assumed the bug says so. */
    RELEASE_UNKNOWN;

    /** Whether the loss is certain, or cannot be ruled out. */
    public boolean isPossible() {
        return this != NONE;
    }

    /**
     * Compares a new retention time with the age of the oldest record, and a new size with the size of the log. For any other key, or a new
     * limit that is unknown, a log that is not empty loses records if the previous value is known.
     */
    public static RecordLoss judge(InheritedChange change, LogFacts log, Instant now) {
        RecordLoss loss = change.risksDataLoss() && !(log.oldest() instanceof OldestRecord.Empty)
                ? compareWithLimit(change, log, now)
                : NONE;
        if (loss == NONE) {
            return NONE;
        }
        if (!change.areOverridesKnown()) {
            return CONFIGS_UNKNOWN;
        }
        return log.oldest() instanceof OldestRecord.Unknown ? AGE_UNKNOWN : loss;
    }

    /** Returns the topics for which a loss is possible. It reads the oldest records only of those whose change has that risk. */
    public static Set<String> findTopicsAtRisk(
            List<InheritedChange> changes,
            ClusterState state,
            Function<Collection<Topic>, Map<String, OldestRecord>> readOldest,
            boolean isTieringEnabled) {
        Map<String, OldestRecord> oldest = readOldest.apply(changes.stream()
                .filter(change -> change.risksDataLoss() && !change.isOfUnobservedTopics())
                .map(InheritedChange::topic)
                .distinct()
                .toList());
        return changes.stream()
                .filter(change -> judge(
                                change, LogFacts.ofTopic(change, state, oldest, isTieringEnabled), state.observedAt())
                        .isPossible())
                .map(change -> change.topic().name())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static RecordLoss compareWithLimit(InheritedChange change, LogFacts log, Instant now) {
        // A change that risks a loss never lifts the limit, so the number is not negative.
        Long limit = change.numberAfter().orElse(null);
        if (limit == null || !Set.of("retention.ms", "retention.bytes").contains(change.key())) {
            return change.before().isPresent() ? CERTAIN : NONE;
        }
        if (change.key().equals("retention.ms")) {
            Instant keptFrom = Instant.ofEpochMilli(now.toEpochMilli() - limit);
            if (log.oldest() instanceof OldestRecord.At(Instant timestamp)) {
                return timestamp.isBefore(keptFrom) ? CERTAIN : NONE;
            }
            // No record is older than the epoch.
            return Instant.EPOCH.isBefore(keptFrom) ? AGE_UNKNOWN : NONE;
        }
        // No request reports the size of the remote part, so a tiered log counts as above any limit.
        if (change.isTiered() || log.localBytes().orElse(0) > limit) {
            return CERTAIN;
        }
        return log.localBytes().isEmpty() || (log.isTieringEnabled() && !change.areOverridesKnown())
                ? SIZE_UNKNOWN
                : NONE;
    }
}
