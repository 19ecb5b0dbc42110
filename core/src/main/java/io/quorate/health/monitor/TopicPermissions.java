// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.health.TopicReadiness;
import io.quorate.health.TopicReadiness.Status;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Tracks the principal's READ and WRITE permissions on an application's own topics, and lowers the topics' readiness when permissions are
 * missing. Without it, a topic would stay {@code UP} after its ACLs were removed, as long as it can be described. {@link OwnTopics} calls
 * it on the monitor's thread after each poll that reached the cluster.
 *
 * <p>The monitor knows neither which of the two permissions the application needs, nor whether the application's clients use the same
 * principal. So a topic is {@code DOWN} only if the principal had one of them at an earlier poll and has neither now. Losing one and
 * keeping the other, or never having had either, makes the topic {@code UNKNOWN}.
 */
final class TopicPermissions {
    private static final Set<AclOperation> READ_AND_WRITE = EnumSet.of(AclOperation.READ, AclOperation.WRITE);
    private static final int MAX_REASONS_SHOWN = 5;

    private final Set<String> topics;

    /** By topic, which of READ and WRITE the last report showed. A topic that was never reported has no entry. */
    private final Map<String, Set<AclOperation>> held = new TreeMap<>();

    private final Map<String, Set<AclOperation>> everHeld = new HashMap<>();

    TopicPermissions(Set<String> topics) {
        this.topics = topics;
    }

    /** Records the reported operations. A topic without a report keeps its last one, so that a lost request does not end a failure. */
    void update(Map<String, Set<AclOperation>> authorized) {
        authorized.forEach((topic, operations) -> {
            // The topic was just described, so a real report includes DESCRIBE. A set without DESCRIBE is the
            // placeholder of a service that does not report operations.
            if (operations.contains(AclOperation.DESCRIBE)) {
                Set<AclOperation> granted = EnumSet.copyOf(READ_AND_WRITE);
                granted.retainAll(operations);
                held.put(topic, granted);
                everHeld.computeIfAbsent(topic, name -> EnumSet.noneOf(AclOperation.class))
                        .addAll(granted);
            }
        });
    }

    /** Whether any report has shown READ or WRITE on the topic. */
    boolean wasEverUsable(String topic) {
        return !everHeld.getOrDefault(topic, Set.of()).isEmpty();
    }

    /**
     * Combines the permissions with the readiness that follows from the metadata alone. The status can only get worse. If the permissions
     * are in order, they are only added to the reason.
     */
    TopicReadiness applyTo(TopicReadiness fromMetadata) {
        if (fromMetadata.status() == Status.DOWN || topics.isEmpty()) {
            return fromMetadata;
        }
        List<String> downReasons = new ArrayList<>();
        List<String> unknownReasons = new ArrayList<>();
        held.forEach((topic, heldNow) -> {
            Set<AclOperation> lost = EnumSet.copyOf(READ_AND_WRITE);
            lost.retainAll(everHeld.getOrDefault(topic, Set.of()));
            lost.removeAll(heldNow);
            if (!lost.isEmpty()) {
                (heldNow.isEmpty() ? downReasons : unknownReasons)
                        .add("the principal has lost " + joinNames(lost) + " on topic " + topic);
            } else if (heldNow.isEmpty()) {
                unknownReasons.add("the monitor's principal has neither READ nor WRITE on topic " + topic);
            }
        });
        if (!downReasons.isEmpty()) {
            return new TopicReadiness(Status.DOWN, Text.clauses(downReasons, MAX_REASONS_SHOWN));
        }
        if (!unknownReasons.isEmpty()) {
            return new TopicReadiness(
                    Status.UNKNOWN, Text.clauses(unknownReasons, MAX_REASONS_SHOWN) + "; " + fromMetadata.reason());
        }
        return new TopicReadiness(fromMetadata.status(), fromMetadata.reason() + "; " + describeGrants());
    }

    private String describeGrants() {
        if (!held.keySet().containsAll(topics)) {
            return "READ and WRITE permissions were not checked";
        }
        Set<AclOperation> heldOnEveryTopic = EnumSet.copyOf(READ_AND_WRITE);
        held.values().forEach(heldOnEveryTopic::retainAll);
        return "the principal has " + (heldOnEveryTopic.isEmpty() ? "READ or WRITE" : joinNames(heldOnEveryTopic))
                + " on every topic";
    }

    private static String joinNames(Set<AclOperation> operations) {
        return operations.stream().map(AclOperation::name).collect(Collectors.joining(" and "));
    }
}
