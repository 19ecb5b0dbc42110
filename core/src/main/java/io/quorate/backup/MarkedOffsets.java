// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The immutable offsets of a {@link GroupBackup}, with the partitions whose record time was not checked for transaction markers. The map
 * carries these marks, so a copy of it loses them.
 */
final class MarkedOffsets extends AbstractMap<TopicPartition, OffsetBackup> {
    private final Map<TopicPartition, OffsetBackup> offsets;
    private final Set<TopicPartition> unchecked;

    /** Both arguments must be immutable. */
    MarkedOffsets(Map<TopicPartition, OffsetBackup> offsets, Set<TopicPartition> unchecked) {
        this.offsets = offsets;
        this.unchecked = unchecked;
    }

    Set<TopicPartition> unchecked() {
        return unchecked;
    }

    @Override
    public Set<Entry<TopicPartition, OffsetBackup>> entrySet() {
        return offsets.entrySet();
    }

    @Override
    public @Nullable OffsetBackup get(@Nullable Object partition) {
        return offsets.get(partition);
    }

    @Override
    public boolean containsKey(@Nullable Object partition) {
        return offsets.containsKey(partition);
    }
}
