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
 * Tracks READ and WRITE on an application's topics. The monitor knows neither which of them the application needs nor whether its clients
 * use the same principal, so only the loss of everything that was granted is a failure. Used by one thread.
 */
final class TopicPermissions {
    private static final Set<AclOperation> USES = EnumSet.of(AclOperation.READ, AclOperation.WRITE);
    private static final int SHOWN = 5;

    private final Set<String> topics;
    private final Map<String, Set<AclOperation>> held = new TreeMap<>();
    private final Map<String, Set<AclOperation>> everHeld = new HashMap<>();

    TopicPermissions(Set<String> topics) {
        this.topics = topics;
    }

    /** A topic without a report keeps its last one, so that a lost request does not end a failure. */
    void update(Map<String, Set<AclOperation>> authorized) {
        authorized.forEach((topic, operations) -> {
            // The topic was just described, so a set without DESCRIBE is the placeholder of a service that reports
            // none.
            if (operations.contains(AclOperation.DESCRIBE)) {
                Set<AclOperation> uses = EnumSet.copyOf(USES);
                uses.retainAll(operations);
                held.put(topic, uses);
                everHeld.computeIfAbsent(topic, name -> EnumSet.noneOf(AclOperation.class))
                        .addAll(uses);
            }
        });
    }

    /** Adds the permissions to what the metadata shows. */
    TopicReadiness applyTo(TopicReadiness metadata) {
        if (metadata.status() == Status.DOWN || topics.isEmpty()) {
            return metadata;
        }
        List<String> down = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        held.forEach((topic, now) -> {
            Set<AclOperation> lost = EnumSet.copyOf(USES);
            lost.retainAll(everHeld.getOrDefault(topic, Set.of()));
            lost.removeAll(now);
            if (!lost.isEmpty()) {
                (now.isEmpty() ? down : unknown).add("the principal has lost " + names(lost) + " on topic " + topic);
            } else if (now.isEmpty()) {
                unknown.add("the monitor's principal has neither READ nor WRITE on topic " + topic);
            }
        });
        if (!down.isEmpty()) {
            return new TopicReadiness(Status.DOWN, Text.clauses(down, SHOWN));
        }
        if (!unknown.isEmpty()) {
            return new TopicReadiness(Status.UNKNOWN, Text.clauses(unknown, SHOWN) + "; " + metadata.reason());
        }
        return new TopicReadiness(metadata.status(), metadata.reason() + "; " + granted());
    }

    private String granted() {
        if (!held.keySet().containsAll(topics)) {
            return "READ and WRITE permissions were not checked";
        }
        Set<AclOperation> everywhere = EnumSet.copyOf(USES);
        held.values().forEach(everywhere::retainAll);
        return "the principal has " + (everywhere.isEmpty() ? "READ or WRITE" : names(everywhere)) + " on every topic";
    }

    private static String names(Set<AclOperation> operations) {
        return operations.stream().map(AclOperation::name).collect(Collectors.joining(" and "));
    }
}
