// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.TieredPartition;
import io.quorate.internal.config.EffectiveConfigs;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The part of a tiered partition that is on its leader's disk, {@code bytes} in all. {@link TieredStorage} uses it to estimate how many
 * bytes await upload, and how many of those are past local retention. Sends no requests.
 */
record LocalLog(TieredPartition.Offsets offsets, long bytes, ConfigSet configs) {
    static final Set<String> KEYS =
            Set.of("segment.bytes", "retention.ms", "retention.bytes", "local.retention.ms", "local.retention.bytes");

    /**
     * Derives the first pending offset as brokers do for {@code OffsetSpec.earliestPendingUpload}, which needs 4.2 on both sides ({@code
     * UnifiedLog.fetchEarliestPendingUploadOffset}). Empty while a new leader does not know what was uploaded before.
     */
    static Optional<TieredPartition.Offsets> offsets(long start, long localStart, long latestTiered, long end) {
        return latestTiered < 0 && localStart > start
                ? Optional.empty()
                : Optional.of(new TieredPartition.Offsets(start, localStart, Math.max(latestTiered + 1, start), end));
    }

    /** Returns the local retention time; empty if it is unlimited. */
    Optional<Duration> retention() {
        return EffectiveConfigs.of(configs).finiteLimit("local.retention.ms").map(Duration::ofMillis);
    }

    /** Estimates the backlog. The records before {@code firstRetained} are older than {@link #retention}. */
    TieredPartition.Backlog backlog(long firstRetained) {
        long pending = pendingBytesBefore(offsets.end());
        EffectiveConfigs effective = EffectiveConfigs.of(configs);
        long bySize = effective
                .finiteLimit("local.retention.bytes")
                .map(most -> pending - most)
                .orElse(0L);
        return new TieredPartition.Backlog(
                pending,
                Math.max(bySize, pendingBytesBefore(firstRetained)),
                effective.limit("segment.bytes").orElseThrow());
    }

    private long pendingBytesBefore(long offset) {
        long count = Math.min(offset, offsets.end()) - Math.max(offsets.firstPending(), offsets.localStart());
        return count <= 0 ? 0 : Math.round((double) bytes * count / (offsets.end() - offsets.localStart()));
    }
}
