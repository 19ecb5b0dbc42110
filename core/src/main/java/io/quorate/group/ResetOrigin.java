// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ClusterCalls;
import io.quorate.internal.admin.Replies;
import io.quorate.internal.admin.Reply;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Uuid;

/** The cluster and the topics that a reset was planned for. Offsets mean nothing in any other. */
record ResetOrigin(String clusterId, Map<String, Uuid> topicIds) {
    static Observed<ResetOrigin> read(AdminCalls calls, ResetPlan plan) {
        Reply<ClusterCalls.Description> cluster = calls.cluster().describe();
        Replies<String, Uuid> ids = calls.topics()
                .describe(
                        plan.changes().stream()
                                .map(change -> change.partition().topic())
                                .distinct()
                                .toList(),
                        TopicDescription::topicId);
        return cluster.map(found -> {
                    Map<String, Uuid> topics = new TreeMap<>();
                    ids.forEach((topic, id) -> {
                        if (id.error()
                                .filter(error -> AdminErrors.classify(error) == AdminErrors.Kind.NOT_FOUND)
                                .isEmpty()) {
                            topics.put(topic, id.get());
                        }
                    });
                    return new ResetOrigin(found.clusterId(), topics);
                })
                .observed("ids of the cluster and its topics");
    }

    List<ResetProblem> differences(Observed<ResetOrigin> observed) {
        if (observed.value().isEmpty()) {
            return unreadable(observed);
        }
        ResetOrigin now = observed.value().get();
        if (!Objects.equals(clusterId, now.clusterId)) {
            return List.of(new ResetProblem(
                    ResetProblem.Kind.MOVED_SINCE,
                    "cluster",
                    "the plan is for cluster " + clusterId + ", but this is cluster " + now.clusterId
                            + "; check bootstrap.servers, or plan again"));
        }
        return topicIds.entrySet().stream()
                .filter(topic -> !topic.getValue().equals(now.topicIds.get(topic.getKey())))
                .map(topic -> new ResetProblem(
                        ResetProblem.Kind.MOVED_SINCE,
                        "topic " + topic.getKey(),
                        "it was deleted or recreated after the plan was made; plan again"))
                .toList();
    }

    static List<ResetProblem> unreadable(Observed<?> observed) {
        return observed.gaps().stream()
                .map(gap -> new ResetProblem(ResetProblem.Kind.UNREADABLE, gap.subject(), gap.cause()))
                .toList();
    }
}
