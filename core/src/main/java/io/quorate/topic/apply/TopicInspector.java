// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.apache.kafka.common.KafkaException;

/** Implements {@link TopicReconciler#inspect}: reads the topics that an application uses, and has {@link UsageRules} judge them. */
record TopicInspector(TopicUsage usage, TopicReads reads) {
    TopicInspection inspect() {
        ClusterState state = reads.state(UsageRules.topicsToRead(usage));
        UsageRules rules = new UsageRules(usage, state);
        List<String> warnings = new ArrayList<>(rules.topicWarnings(reads.nearestNames(rules.missingTopics())));
        usage.streams()
                .forEach((application, factor) -> rules.streamsWarning(
                                application, factor, () -> defaultFactor(application, state))
                        .ifPresent(warnings::add));
        if (!usage.expanded().isEmpty()) {
            reads.streamsReaders(usage.expanded())
                    .ifPresent(readers -> usage.expanded()
                            .forEach(topic -> readers.growthWarnings(topic)
                                    .forEach(warning ->
                                            warnings.add("More partitions for topic " + topic + ": " + warning))));
        }
        return new TopicInspection(warnings, rules.declarations());
    }

    /**
     * Reads the cluster's default replication factor. The previewed topic name begins with the application id, because a Streams
     * application is allowed to create such topics.
     */
    private OptionalInt defaultFactor(String application, ClusterState state) {
        try {
            return new DefaultsReader(reads.calls(), state)
                    .read(List.of(application + "-quorate-preview-changelog"))
                    .replicationFactor();
        } catch (KafkaException _) {
            return OptionalInt.empty();
        }
    }
}
