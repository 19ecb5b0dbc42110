// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group;

import io.quorate.group.LagSum;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.text.Text;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * Whether a consumer group keeps up with its topics. Unknown values are empty, never 0. Topics that the members no longer read are left out
 * of all figures.
 *
 * @param groupId the group id
 * @param status the worst status of any of its partitions
 * @param reason a human-readable reason for the status. If one partition causes the status, the reason names that partition
 * @param lag the total lag; empty if the committed offsets could not be read
 * @param maxLag the largest partition lag, in offsets; empty if no partition has a known lag. Also empty if the lag of some partitions is
 *     unknown and the lag of all other partitions is 0
 * @param behind the age of the oldest unconsumed record; empty in the same cases as {@code maxLag}
 * @param members the number of members; empty if the group could not be described
 * @param recentLoss the partition in which the group has recently lost unread records to retention or a purge; empty if it has lost none
 */
public record GroupHealth(
        String groupId,
        GroupStatus status,
        String reason,
        Optional<LagSum> lag,
        OptionalLong maxLag,
        Optional<LagTime> behind,
        OptionalInt members,
        Optional<TopicPartition> recentLoss) {
    /**
     * {@return whether records were recently deleted before the group's members had committed them} This holds for 36 polls after the
     * last loss, or for ten if the group has caught up. Meanwhile, the status is {@link GroupStatus#LAGGING} or worse.
     *
     * <p>Deleted offsets may be transaction markers, so a single one never counts, and up to 100 count only if the group had a backlog or
     * was stalled. The monitor sees a loss only while the commit is below the log start offset.
     *
     * <p>Records that a share group has acknowledged do not count as lost. Kafka reports how many those are, not which, so the loss is
     * too low if the group has acknowledged newer records before older ones. Under heavy writes, a small loss can read as none.
     */
    public boolean isLosingRecords() {
        return recentLoss.isPresent();
    }

    /** {@return a human-readable summary} */
    public String describe() {
        return Text.printable("group " + groupId + " is " + status + ": " + reason
                + lag.map(sum -> "; lag " + sum.describe()).orElse("")
                + behind.map(time -> ", " + time.describe() + " behind").orElse(""));
    }

    /**
     * {@return the group's health as a JSON object with {@code groupId}, {@code status}, {@code reason}, {@code lag}, {@code maxLag},
     * {@code behind} and {@code members}} See {@code docs/json.md}.
     */
    public String toJson() {
        return JsonWriter.lines(JsonObject.of("groupId", groupId)
                .put("status", status.name())
                .put("reason", reason)
                .put(
                        "lag",
                        lag.map(sum -> JsonObject.of("offsets", sum.offsets()).put("exact", sum.isExact())))
                .put("maxLag", maxLag)
                .put(
                        "behind",
                        behind.map(
                                time -> JsonObject.of("atLeast", time.atLeast()).put("exact", time.exact())))
                .put("members", members));
    }
}
