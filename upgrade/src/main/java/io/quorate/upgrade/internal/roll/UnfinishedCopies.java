// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.BrokerRelease;
import io.quorate.internal.gap.FailedLogins;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.plan.internal.waves.GateReason;
import io.quorate.upgrade.version.ReleaseLine;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Keeps a broker of Kafka 3.7 or 3.8 running while it copies the only in-sync replica of a partition to another log dir. After a cancelled
 * move, the controller can have the target log dir on record too early. The broker's next start then promotes the incomplete copy, and
 * records are lost. A replica that has an in-sync peer is not at risk, because it fetches the missing records again.
 *
 * <p>{@link PreStopCheck} asks in each poll in which the metadata allows a stop, unless the request overrides {@code REASSIGNMENTS} or its
 * safety level is {@code NONE}.
 */
record UnfinishedCopies(ClusterGateway gateway, ClusterState state) {
    /** The {@code metadata.version} levels from 3.7-IV2, which records log dirs, to 3.8-IV0. */
    private static final Set<Integer> AFFECTED_METADATA_LEVELS = Set.of(17, 18, 19, 20);

    private static final ReleaseLine FIRST_FIXED_RELEASE = new ReleaseLine(3, 9);

    /** Returns the reasons why this broker must not stop yet: its endangered copies, or a failure to list its copies. */
    List<GateReason> reasonsNotToStop(int broker) {
        int level = BrokerRelease.finalizedMetadataVersion(state.features());
        Set<TopicPartition> atRisk =
                AFFECTED_METADATA_LEVELS.contains(level) ? partitionsInSyncOnlyOn(broker) : Set.of();
        if (atRisk.isEmpty()) {
            return List.of();
        }
        Observed<Set<TopicPartition>> copies = gateway.futureReplicas(broker);
        List<GateReason> reasons = new ArrayList<>();
        // A missing ACL is ignored, because a restart must not need one more for this check. A failed login is not.
        copies.gaps().stream()
                .filter(gap -> gap.category() != Gap.Category.DENIED || FailedLogins.isFailedLogin(gap))
                .forEach(gap -> reasons.add(GateReason.notObserved(gap)));
        copies.orElse(Set.of()).stream()
                .filter(atRisk::contains)
                .limit(10)
                .forEach(partition -> reasons.add(new GateReason(
                        GateReason.Category.UNDER_REPLICATED,
                        new Subject.Partition(partition),
                        "its only in-sync replica is moving between log dirs of broker " + broker
                                + ". On Kafka 3.7.1 to 3.8.1, a restart during that move can lose records.",
                        "Wait for the move to finish, or cancel it.")));
        return reasons.isEmpty() || runsFixedRelease(broker) ? List.of() : reasons;
    }

    private Set<TopicPartition> partitionsInSyncOnlyOn(int broker) {
        Set<TopicPartition> found = new HashSet<>();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            for (int index = 0; index < topic.partitionCount(); index++) {
                if (topic.leader(index) == broker && topic.inSyncCount(index) == 1) {
                    found.add(topic.topicPartition(index));
                }
            }
        }
        return found;
    }

    private boolean runsFixedRelease(int broker) {
        return gateway.versions(Set.of(broker)).values().stream()
                .flatMap(version -> version.line().stream())
                .anyMatch(line -> line.isAtLeast(FIRST_FIXED_RELEASE));
    }
}
