// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.onetothree;

import io.quorate.Quorate;
import io.quorate.cluster.Observed;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupPartition;
import io.quorate.group.PartitionLag;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;

/** How far the consumer groups of a cluster are behind, all together. */
final class Lag {
    /** The lag of a group whose lag cannot be read. */
    private static final long UNKNOWN = -1;

    private final Admin admin;

    Lag(Admin admin) {
        this.admin = admin;
    }

    /** Polls until the lag is at most {@code normal} or the time is over. Returns the last lag observed, or -1 if it could not be read. */
    long awaitAtMost(long normal, Duration patience) {
        Time time = Time.system();
        long deadline = time.nanos() + patience.toNanos();
        long lag = readTotalLag();
        while ((lag == UNKNOWN || lag > normal) && time.nanos() < deadline) {
            try {
                time.sleep(Duration.ofMillis(500));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return lag;
            }
            lag = readTotalLag();
        }
        return lag;
    }

    private long readTotalLag() {
        Observed<Map<String, ConsumerGroup>> groups =
                Quorate.using(admin).groups().observe();
        if (!groups.isComplete()) {
            return UNKNOWN;
        }
        long sum = 0;
        for (ConsumerGroup group : groups.orElse(Map.of()).values()) {
            if (!group.partitions().isComplete()) {
                return UNKNOWN;
            }
            for (GroupPartition partition : group.partitions().orElse(Map.of()).values()) {
                switch (partition.lag()) {
                    case PartitionLag.Lag lag -> sum += lag.offsets();
                    case PartitionLag.NoCommit _ -> {}
                    case PartitionLag.BelowLogStart _, PartitionLag.BeyondLogEnd _, PartitionLag.EndUnknown _ -> {
                        return UNKNOWN;
                    }
                }
            }
        }
        return sum;
    }
}
