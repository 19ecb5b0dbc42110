// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.TieredPartition;
import io.quorate.internal.text.Text;
import java.util.Comparator;
import java.util.List;

/** Tiered storage problems that a health check found. */
public sealed interface TieredStorageFinding extends HealthFinding {
    /**
     * Segment uploads to remote storage are behind. If the backlog prevents retention from deleting segments, the severity is
     * {@code WARNING}. Otherwise, the severity is {@code INFO}.
     *
     * @param partitions the partitions that are behind, the worst first
     */
    record UploadsBehind(List<TieredPartition> partitions) implements TieredStorageFinding {
        /** Copies the list, sorted. */
        public UploadsBehind {
            partitions = partitions.stream()
                    .sorted(Comparator.comparing(TieredPartition::blocksRetention)
                            .thenComparingLong(one -> one.offsets().pending())
                            .reversed())
                    .toList();
        }

        @Override
        public String id() {
            return "uploads-behind";
        }

        @Override
        public HealthSeverity severity() {
            return partitions.stream().anyMatch(TieredPartition::blocksRetention)
                    ? HealthSeverity.WARNING
                    : HealthSeverity.INFO;
        }

        @Override
        public String message() {
            return "Uploads to remote storage are behind in " + Text.count(partitions.size(), "partition")
                    + ": "
                    + Text.list(
                            partitions.stream().map(TieredPartition::describe).toList()) + ".";
        }

        @Override
        public String producerImpact() {
            return severity() == HealthSeverity.INFO
                    ? FindingPhrases.NOT_YET_AFFECTED
                    : "Unaffected until the disks are full: retention cannot delete segments that have not been uploaded.";
        }

        @Override
        public String consumerImpact() {
            return FindingPhrases.NOT_YET_AFFECTED;
        }

        @Override
        public String remedy() {
            return "Check the leaders' logs for remote storage errors, and check"
                    + " remote.log.manager.copy.max.bytes.per.second. An open transaction also delays uploads.";
        }
    }
}
