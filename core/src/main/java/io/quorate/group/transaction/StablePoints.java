// SPDX-License-Identifier: Apache-2.0
package io.quorate.group.transaction;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** Finds the partitions whose last stable offset is behind the end of the log. */
final class StablePoints {
    private StablePoints() {}

    /** The partitions in which a transaction is open, for a moment or for long. One that cannot be asked leaves a gap. */
    static List<TopicPartition> heldBack(AdminCalls calls, List<Topic> topics, List<Gap> gaps) {
        LeaderCalls leaders = calls.leaders(topics);
        List<TopicPartition> partitions = LeaderCalls.partitions(topics);
        // The end first: a stable offset that is still behind it afterwards is not explained by writes in between.
        var ends = new OffsetQuery(
                        "transactions in ", partition -> OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED)
                .send(leaders, partitions);
        List<TopicPartition> written = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            Observed<Long> end = ends.get(partition).get();
            gaps.addAll(end.gaps());
            if (end.orElse(0L) > 0) {
                written.add(partition);
            }
        }
        var stable = OffsetQuery.end(IsolationLevel.READ_COMMITTED).send(leaders, written);
        List<TopicPartition> held = new ArrayList<>();
        for (TopicPartition partition : written) {
            Observed<Long> last = stable.get(partition).get();
            gaps.addAll(last.gaps());
            if (last.orElse(Long.MAX_VALUE) < ends.get(partition).get().orElse(0L)) {
                held.add(partition);
            }
        }
        return held;
    }
}
