// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Observed;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.topic.StreamsApplications;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ProducerState;

/**
 * The evidence of which replicas of one partition have the newer records, for {@link UncleanPlanning}.
 *
 * @param producers the idempotent producers that each replica knows, by broker id
 * @param sizes the bytes of each replica, by broker id; empty unless the topic {@link #keepsEverything}
 * @param now the time of the observation
 */
record Recency(Observed<Map<Integer, List<ProducerState>>> producers, Map<Integer, Long> sizes, Instant now) {
    static final Set<String> CONFIGS = Set.of("retention.ms", "retention.bytes", "remote.storage.enable");

    /** A little less than the default of {@code producer.id.expiration.ms}, because clocks differ. */
    private static final Duration NEAR_EXPIRY = Duration.ofHours(23);

    /** Whether neither retention, compaction, tiering nor Kafka Streams, which purges its repartition topics, removes records. */
    static boolean keepsEverything(String topic, ConfigSet configs) {
        EffectiveConfigs effective = EffectiveConfigs.of(configs);
        return !StreamsApplications.isPurgedByStreams(topic)
                && !effective.mayCompact()
                && !effective.isTiered()
                && (!effective.mayExpire() || effective.retainsForever());
    }

    /** Returns the first candidate, which is Kafka's choice, unless the evidence shows that a later one is ahead. */
    int newest(List<Integer> candidates) {
        return candidates.stream()
                .reduce((best, next) -> isAhead(next, best) ? next : best)
                .orElseThrow();
    }

    boolean isAhead(int broker, int other) {
        boolean larger = sizes.containsKey(other) && sizes.getOrDefault(broker, -1L) > sizes.get(other);
        // If each has a write that the other lacks, the logs have diverged.
        return (larger || hasLaterWrite(broker, other))
                && laterWrites(other, broker).findAny().isEmpty();
    }

    /** Names the evidence by which a broker {@link #isAhead}, as the end of a sentence. */
    String describeEvidence(int broker, int other) {
        return hasLaterWrite(broker, other)
                ? "judging by producer state."
                : "judging by log size, which misleads if deleteRecords or an earlier config has removed records.";
    }

    /**
     * Whether producer state shows a write that the other replica lacks. A producer that both know is evidence by itself. A producer that
     * the other does not know counts only if this broker knows all of the other's producers that are not near expiry.
     */
    private boolean hasLaterWrite(int broker, int other) {
        Map<Long, ProducerState> ours = states(broker);
        Map<Long, ProducerState> theirs = states(other);
        boolean knowsAll =
                theirs.values().stream().allMatch(state -> ours.containsKey(state.producerId()) || isOld(state));
        // A producer with an open transaction never expires. If the other replica knows no producer at all, its state
        // may have expired early, so such a producer proves nothing.
        return laterWrites(broker, other)
                .anyMatch(state -> theirs.containsKey(state.producerId())
                        || (knowsAll
                                && (!theirs.isEmpty()
                                        || state.currentTransactionStartOffset().isEmpty())));
    }

    /**
     * The producers on the first broker whose last write the other replica seems to lack. If the other replica does not know a producer,
     * that producer counts only if the replica answered, and the write is newer than all that the replica knows and too recent to have
     * expired there.
     */
    private Stream<ProducerState> laterWrites(int on, int than) {
        Map<Long, ProducerState> theirs = states(than);
        boolean answered = producers.orElse(Map.of()).containsKey(than);
        long latest = theirs.values().stream()
                .mapToLong(ProducerState::lastTimestamp)
                .max()
                .orElse(-1);
        return states(on).values().stream().filter(state -> {
            ProducerState there = theirs.get(state.producerId());
            return there == null ? answered && !isOld(state) && state.lastTimestamp() > latest : isLater(state, there);
        });
    }

    private Map<Long, ProducerState> states(int broker) {
        return producers.orElse(Map.of()).getOrDefault(broker, List.of()).stream()
                .collect(Collectors.toMap(ProducerState::producerId, state -> state));
    }

    private boolean isOld(ProducerState state) {
        return state.lastTimestamp() < now.minus(NEAR_EXPIRY).toEpochMilli();
    }

    /** Sequence numbers have 31 bits and wrap around. The shift gives their difference its sign, which is wrong above 2^30. */
    private static boolean isLater(ProducerState one, ProducerState other) {
        return one.producerEpoch() == other.producerEpoch()
                ? ((one.lastSequence() - other.lastSequence()) << 1) > 0 && one.lastTimestamp() >= other.lastTimestamp()
                : one.producerEpoch() > other.producerEpoch();
    }
}
