// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.LogRange;
import io.quorate.backup.OffsetBackup;
import io.quorate.cluster.Observed;
import io.quorate.internal.config.EffectiveConfigs;
import org.apache.kafka.common.TopicPartition;

/**
 * Tells {@link OffsetRules} how far a group may be moved in a copy with {@code LogAppendTime}. Such a copy has new timestamps, so the lookup
 * of a saved time passes unread records if the clock of their producer was ahead. But every record that reached the copy before the backup
 * began was in the saved log, so the group had read all of those records except at most its lag.
 */
record AppendTimeBound(ClusterBackup backup, RestoreTarget target) {
    /** Returns the highest offset that skips no record, or {@code Long.MAX_VALUE} if the copy keeps its timestamps or the lag is unknown. */
    Observed<Long> find(TopicPartition partition, OffsetBackup saved, LogRange range) {
        if (!EffectiveConfigs.of(target.state(), partition.topic()).usesLogAppendTime()
                || saved.log().isEmpty()) {
            return Observed.present(Long.MAX_VALUE);
        }
        long lag = Math.max(0, saved.log().get().end() - saved.commit().offset());
        // The lookup returns a negative offset if no record has arrived since the backup began.
        return target.byTime()
                .getOrDefault(new PartitionTime(partition, backup.observedAt()), Observed.present(-1L))
                .map(firstLater -> Math.max(range.start(), (firstLater < 0 ? range.end() : firstLater) - lag));
    }

    /**
     * Whether the copy has more records before the offset than the group had read in the saved log. The bound relies on two clocks, and this
     * shows that they have probably failed it.
     */
    boolean isBeyondSavedPosition(TopicPartition partition, OffsetBackup saved, LogRange range, long offset) {
        long position = saved.commit().offset();
        return EffectiveConfigs.of(target.state(), partition.topic()).usesLogAppendTime()
                && offset > range.start()
                && saved.log()
                        .map(log -> offset > position || offset - range.start() > position - log.start())
                        .orElse(true);
    }
}
