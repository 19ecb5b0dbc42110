// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.group.CommittedOffset;
import io.quorate.internal.acl.AclText;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.jspecify.annotations.Nullable;

/** Formats the names of resources, and their changes, for the text of a restore plan. */
final class Phrases {
    private Phrases() {}

    static String group(String groupId) {
        return "group " + groupId;
    }

    static String topic(String name) {
        return "topic " + name;
    }

    static String acl(AclBinding acl) {
        return "acl " + AclText.of(acl);
    }

    static <V> String changes(Map<String, V> values, Map<String, V> before) {
        return values.entrySet().stream()
                .map(entry -> entry.getKey() + " "
                        + (before.containsKey(entry.getKey()) ? before.get(entry.getKey()) + " -> " : "= ")
                        + entry.getValue())
                .collect(Collectors.joining(", "));
    }

    static String commit(TopicPartition partition, @Nullable Long before, CommittedOffset to) {
        return partition + " " + (before == null ? "" : before + " -> ") + to.offset();
    }
}
