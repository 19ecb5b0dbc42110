// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group.internal;

import io.quorate.health.group.GroupHealth;
import io.quorate.health.group.GroupStatus;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Remembers that a group lost records, because its jump over them would otherwise look like catching up. */
final class RecentLoss {
    /** {@link GroupHealth} has no component for the loss, so these words in its reason carry it. */
    private static final String REASON = "lost unread records to retention or a purge in ";

    /** Six minutes with the monitor's default, which bridges the five between two retention checks of a broker. */
    private static final int POLLS_TO_REMEMBER = 36;

    private @Nullable TopicPartition partition;
    private int pollsSinceLoss;

    Optional<TopicPartition> partition() {
        return Optional.ofNullable(partition);
    }

    /** Returns the topic of the loss that is remembered. */
    Optional<String> topic() {
        return Optional.ofNullable(partition).map(TopicPartition::topic);
    }

    void forgetTopic(String topic) {
        if (partition != null && partition.topic().equals(topic)) {
            partition = null;
        }
    }

    void recordLoss(TopicPartition lostIn) {
        partition = lostIn;
        pollsSinceLoss = 0;
    }

    /**
     * Records one poll. While a loss is recent, returns a verdict that names the loss and is LAGGING or worse; otherwise {@code verdict}.
     */
    PartitionVerdict recordPollAndAdjust(PartitionVerdict verdict, boolean caughtUp) {
        if (partition == null || ++pollsSinceLoss > (caughtUp ? PartitionWindow.WINDOW_POLLS : POLLS_TO_REMEMBER)) {
            partition = null;
            return verdict;
        }
        return verdict.status().isAlarming()
                ? new PartitionVerdict(verdict.status(), verdict.reason() + "; " + REASON + partition)
                : new PartitionVerdict(GroupStatus.LAGGING, REASON + partition);
    }
}
