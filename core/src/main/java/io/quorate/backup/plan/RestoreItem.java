// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ConfigScope;
import io.quorate.backup.QuotaBackup;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;

/**
 * What a step of a restore is about. It has one step in a plan, and two plans speak of the same if their items are equal, whatever
 * their texts say.
 */
public sealed interface RestoreItem {
    /** {@return which part of the restore it belongs to} */
    RestoreSection section();

    /** {@return what it is for people, for example {@code topic orders}} */
    String subject();

    /**
     * A topic.
     *
     * @param name its name
     */
    record OfTopic(String name) implements RestoreItem {
        @Override
        public RestoreSection section() {
            return RestoreSection.TOPICS;
        }

        @Override
        public String subject() {
            return "topic " + name;
        }
    }

    /**
     * Dynamic configs.
     *
     * @param scope what kind of resource has them
     * @param name which
     * @param key a single one; empty for all of the resource
     */
    record OfConfigs(ConfigScope scope, String name, Optional<String> key) implements RestoreItem {
        @Override
        public RestoreSection section() {
            return RestoreSection.CONFIGS;
        }

        @Override
        public String subject() {
            return scope.subject(name) + part(" ", key);
        }
    }

    /**
     * Quotas.
     *
     * @param entity whose they are, as in {@link QuotaBackup#entity()}
     * @param key a single limit; empty for all of the entity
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
        public String subject() {
            return new QuotaBackup(entity, Map.of()).subject() + part(" ", key);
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
        public String subject() {
            return Phrases.acl(acl);
        }
    }

    /**
     * The password of a SCRAM user.
     *
     * @param user the name of the user
     * @param mechanism for example {@code SCRAM-SHA-512}
     */
    record OfScramUser(String user, String mechanism) implements RestoreItem {
        @Override
        public RestoreSection section() {
            return RestoreSection.SCRAM_USERS;
        }

        @Override
        public String subject() {
            return "user " + user + " (" + mechanism + ")";
        }
    }

    /**
     * The commits of a group.
     *
     * @param groupId the group
     * @param partition a single partition; empty for all of the group
     */
    record OfGroup(String groupId, Optional<TopicPartition> partition) implements RestoreItem {
        @Override
        public RestoreSection section() {
            return RestoreSection.OFFSETS;
        }

        @Override
        public String subject() {
            return Phrases.group(groupId) + part(" in ", partition);
        }
    }

    /**
     * Anything else, which has a text only: a whole section, or what the backup lacks.
     *
     * @param section which part of the restore it belongs to
     * @param subject what it is
     */
    record Other(RestoreSection section, String subject) implements RestoreItem {}

    private static String part(String before, Optional<?> part) {
        return part.map(named -> before + named).orElse("");
    }
}
