// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ConfigScope;
import io.quorate.backup.QuotaBackup;
import io.quorate.internal.acl.AclText;
import io.quorate.problem.Subject;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;

/**
 * The resource that a restore step applies to. Each item has one step in a plan. Steps of different plans are matched by item equality, not
 * by their descriptions.
 */
public sealed interface RestoreItem {
    /** {@return the section of the restore that this item belongs to} A section is one stage, such as topics or configs. */
    RestoreSection section();

    /** {@return a human-readable label, for example {@code topic orders}} */
    Subject subject();

    /**
     * A topic.
     *
     * @param name the topic name
     */
    record OfTopic(String name) implements RestoreItem {
        @Override
        public RestoreSection section() {
            return RestoreSection.TOPICS;
        }

        @Override
        public Subject subject() {
            return new Subject.Topic(name);
        }
    }

    /**
     * Dynamic configs.
     *
     * @param scope the resource type
     * @param name the resource name
     * @param key a single config name; empty for all configs of the resource
     */
    record OfConfigs(ConfigScope scope, String name, Optional<String> key) implements RestoreItem {
        @Override
        public RestoreSection section() {
            return RestoreSection.CONFIGS;
        }

        @Override
        public Subject subject() {
            return key.<Subject>map(named -> new Subject.Config(scope.owner(name), named))
                    .orElseGet(() -> scope.subject(name));
        }
    }

    /**
     * Quotas.
     *
     * @param entity the quota entity, as in {@link QuotaBackup#entity()}
     * @param key a single quota key; empty for all quotas of the entity
     */
    record OfQuota(Map<String, Optional<String>> entity, Optional<String> key) implements RestoreItem {
        /** Copies the entity. */
        public OfQuota {
            entity = Map.copyOf(entity);
        }

        @Override
        public RestoreSection section() {
            return RestoreSection.QUOTAS;
        }

        @Override
        public Subject subject() {
            return new Subject.Quota(new QuotaBackup(entity, Map.of()).describeEntity()
                    + key.map(" "::concat).orElse(""));
        }
    }

    /**
     * An ACL.
     *
     * @param acl the ACL
     */
    record OfAcl(AclBinding acl) implements RestoreItem {
        @Override
        public RestoreSection section() {
            return RestoreSection.ACLS;
        }

        @Override
        public Subject subject() {
            return new Subject.Acl(AclText.of(acl));
        }
    }

    /**
     * The password of a SCRAM user.
     *
     * @param user the name of the user
     * @param mechanism the SCRAM mechanism, for example {@code SCRAM-SHA-512}
     */
    record OfScramUser(String user, String mechanism) implements RestoreItem {
        @Override
        public RestoreSection section() {
            return RestoreSection.SCRAM_USERS;
        }

        @Override
        public Subject subject() {
            return new Subject.Other("user " + user + " (" + mechanism + ")");
        }
    }

    /**
     * The committed offsets of a group.
     *
     * @param groupId the group
     * @param partition a single partition; empty for all of the group's partitions
     */
    record OfGroup(String groupId, Optional<TopicPartition> partition) implements RestoreItem {
        @Override
        public RestoreSection section() {
            return RestoreSection.OFFSETS;
        }

        @Override
        public Subject subject() {
            return partition
                    .<Subject>map(one -> new Subject.GroupOffset(groupId, one))
                    .orElseGet(() -> new Subject.Group(groupId));
        }
    }

    /**
     * The partitions in which a group gets the log start. It is an item of its own, because it is written even if the group's saved offsets
     * are refused, and no ticket depends on it.
     *
     * @param groupId the group
     */
    record OfLogStarts(String groupId) implements RestoreItem {
        @Override
        public RestoreSection section() {
            return RestoreSection.OFFSETS;
        }

        @Override
        public Subject subject() {
            return new Subject.Group(groupId);
        }
    }

    /**
     * Any other item, identified only by a label: a whole section, or something missing from the backup.
     *
     * @param section the restore section
     * @param subject a human-readable label
     */
    record Other(RestoreSection section, Subject subject) implements RestoreItem {
        /**
         * Creates an item whose subject is only words.
         *
         * @param section its section
         * @param subject the words
         */
        public Other(RestoreSection section, String subject) {
            this(section, new Subject.Other(subject));
        }
    }
}
