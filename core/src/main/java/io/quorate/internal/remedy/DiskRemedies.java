// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.remedy;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.text.Text;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The remedies for full and failed disks, as sentences that health findings, alert rules and plans share. They summarize
 * {@code docs/on-call.md}, whose steps {@code DiskRunbooksIT} carries out.
 */
public final class DiskRemedies {
    /** Follows the advice to start a broker. A broker that is down cannot report its disks, so a full or lost disk cannot be ruled out. */
    public static final String BEFORE_START = "Free space on a full disk first. With a new disk, first recover the"
            + " offline partitions that have another replica, then format it (KRaft), never with the founding command of a dynamic quorum.";

    /**
     * For a failed log dir. It covers a full disk too, because Kafka reports a full log dir like a broken one. Offline partitions are
     * recovered before the disk is replaced, because a last in-sync replica that returns empty makes the other replicas truncate their
     * logs.
     */
    public static final String FAILED_LOG_DIR =
            "If the disk is full or can be repaired, fix that and restart the broker."
                    + " Otherwise first recover the offline partitions that have another replica. Then stop the broker,"
                    + " replace the disk, format it (KRaft:"
                    + " kafka-storage format --ignore-formatted; on a controller of a dynamic quorum, add"
                    + " --no-initial-controllers) and start the broker.";

    /** For a disk that is filling up. This remedy also works if no other disk can take a replica. */
    public static final String FREE_SPACE = "To free space in place, delete files that are not Kafka's, expand the"
            + " volume, or shorten the retention of the largest topics.";

    private DiskRemedies() {}

    /**
     * Returns the advice that corrects {@link #FREE_SPACE} for those of the topics that use tiered storage: shorten only their local
     * retention. Empty if none of the topics is tiered.
     */
    public static Optional<String> adviceForTieredTopics(ClusterState state, Stream<String> topics) {
        List<String> tiered = topics.filter(
                        topic -> EffectiveConfigs.of(state, topic).isTiered())
                .distinct()
                .sorted()
                .toList();
        return tiered.isEmpty()
                ? Optional.empty()
                : Optional.of("To shrink the replicas of tiered " + Text.named("topic", tiered)
                        + ", lower local.retention.ms or local.retention.bytes, which loses nothing. A lower retention.ms or"
                        + " retention.bytes deletes remote records first.");
    }
}
