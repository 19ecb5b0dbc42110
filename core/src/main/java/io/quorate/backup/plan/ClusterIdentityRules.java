// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.TopicBackup;
import io.quorate.cluster.Topic;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * Decides whether the target of a restore is the cluster, or has the very topic, that the backup was taken from. Also plans the
 * {@code CLUSTER} section, which compares the cluster id and the feature levels and writes nothing.
 */
final class ClusterIdentityRules {
    private static final RestoreItem ID = new RestoreItem.Other(RestoreSection.CLUSTER, "cluster id");

    private ClusterIdentityRules() {}

    static boolean isSameCluster(ClusterBackup backup, RestoreTarget target) {
        return backup.clusterId().equals(target.cluster().clusterId());
    }

    static boolean isSameTopic(ClusterBackup backup, RestoreTarget target, Topic topic) {
        TopicBackup saved = backup.topics().orElse(Map.of()).get(topic.name());
        return isSameCluster(backup, target)
                && saved != null
                && saved.id().equals(topic.id())
                && !topic.id().equals(Uuid.ZERO_UUID);
    }

    /** Whether the ids prove that the topic was deleted and created again in the backup's own cluster. */
    static boolean isRecreated(ClusterBackup backup, RestoreTarget target, Topic topic) {
        return isSameCluster(backup, target) && hasIds(backup, topic) && !isSameTopic(backup, target, topic);
    }

    static boolean hasIds(ClusterBackup backup, Topic topic) {
        TopicBackup saved = backup.topics().orElse(Map.of()).get(topic.name());
        return saved != null
                && !saved.id().equals(Uuid.ZERO_UUID)
                && !topic.id().equals(Uuid.ZERO_UUID);
    }

    static void decide(ClusterBackup backup, RestoreTarget target, Steps steps) {
        if (isSameCluster(backup, target)) {
            steps.addSame(ID);
        } else {
            steps.addNotPossible(
                    ID,
                    "the backup is from cluster " + backup.clusterId() + ", but this is "
                            + target.cluster().clusterId() + ": its offsets and per-broker configs do not apply here");
        }
        var saved = steps.savedOrReportGaps(RestoreSection.CLUSTER, backup.features());
        if (saved.isEmpty()) {
            return;
        }
        steps.observedOrRefuse(RestoreSection.CLUSTER, target.cluster().features())
                .ifPresent(seen -> new TreeMap<>(saved.get().finalized()).forEach((feature, level) -> {
                    int now = seen.level(feature).orElse(0);
                    RestoreItem item = new RestoreItem.Other(RestoreSection.CLUSTER, "feature " + feature);
                    if (now >= level) {
                        steps.addSame(item);
                    } else {
                        steps.addNotPossible(
                                item,
                                "the backup has level " + level + ", but the target has " + now
                                        + "; upgrade the nodes and finalize the feature if you depend on it");
                    }
                }));
    }
}
