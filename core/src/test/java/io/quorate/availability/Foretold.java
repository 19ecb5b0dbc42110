// SPDX-License-Identifier: Apache-2.0
package io.quorate.availability;

import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** The partitions that a verdict expects to suffer. */
public final class Foretold {
    private Foretold() {}

    public static List<TopicPartition> offline(Verdict verdict) {
        return verdict.reasons().stream()
                .filter(UnsafeReason.PartitionOffline.class::isInstance)
                .map(UnsafeReason.PartitionOffline.class::cast)
                .map(UnsafeReason.PartitionOffline::partition)
                .toList();
    }

    public static List<TopicPartition> underMinIsr(Verdict verdict) {
        return verdict.reasons().stream()
                .filter(UnsafeReason.UnderMinIsr.class::isInstance)
                .map(UnsafeReason.UnderMinIsr.class::cast)
                .map(UnsafeReason.UnderMinIsr::partition)
                .toList();
    }
}
