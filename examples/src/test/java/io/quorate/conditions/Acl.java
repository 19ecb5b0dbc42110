// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** An ALLOW ACL that an operation needs. */
record Acl(AclOperation operation, Scope scope) {
    enum Scope {
        CLUSTER(ResourceType.CLUSTER, "the cluster"),
        ALL_TOPICS(ResourceType.TOPIC, "all topics"),
        TOPICS(ResourceType.TOPIC, "its topics"),
        ALL_GROUPS(ResourceType.GROUP, "all groups"),
        GROUP(ResourceType.GROUP, "the group"),
        ALL_TRANSACTIONS(ResourceType.TRANSACTIONAL_ID, "all transactional ids"),
        TRANSACTION(ResourceType.TRANSACTIONAL_ID, "the transactional id");

        final ResourceType type;
        final String label;

        Scope(ResourceType type, String label) {
            this.type = type;
            this.label = label;
        }
    }

    AclBinding binding(String user) {
        ResourcePattern pattern = switch (scope) {
            case CLUSTER -> new ResourcePattern(scope.type, "kafka-cluster", PatternType.LITERAL);
            case TOPICS, GROUP, TRANSACTION -> new ResourcePattern(scope.type, Names.PREFIX, PatternType.PREFIXED);
            default -> new ResourcePattern(scope.type, "*", PatternType.LITERAL);
        };
        return new AclBinding(pattern, new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    Acl withoutForeignTopics() {
        return scope == Scope.ALL_TOPICS ? new Acl(operation, Scope.TOPICS) : this;
    }
}
