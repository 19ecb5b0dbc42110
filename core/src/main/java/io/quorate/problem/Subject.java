// SPDX-License-Identifier: Apache-2.0
package io.quorate.problem;

import java.util.Objects;
import org.apache.kafka.common.TopicPartition;

/** The part of a cluster that a consent is about. Its {@link #text()} has the words that plans use for it, and {@link #parse} reads them. */
public sealed interface Subject {
    /** {@return the words for this subject in plans and tickets, such as {@code topic orders}} */
    String text();

    /**
     * Reads the {@link #text()} of a subject. A legal topic name alone also means that topic.
     *
     * @param text the words of a plan
     * @return a subject with this text; {@link Other} if the words belong to no other type
     * @throws IllegalArgumentException if the text is blank
     */
    static Subject parse(String text) {
        return SubjectParser.parse(text);
    }

    /** The cluster as a whole, including the defaults that all its brokers share. */
    record Cluster() implements Subject {
        @Override
        public String text() {
            return "the cluster";
        }
    }

    /**
     * A broker.
     *
     * @param nodeId its node id
     */
    record Broker(int nodeId) implements Subject {
        @Override
        public String text() {
            return "broker " + nodeId;
        }
    }

    /**
     * A topic.
     *
     * @param name its name
     */
    record Topic(String name) implements Subject {
        /** Requires a name. */
        public Topic {
            Objects.requireNonNull(name, "name");
        }

        @Override
        public String text() {
            return "topic " + name;
        }
    }

    /**
     * A group.
     *
     * @param groupId its id
     */
    record Group(String groupId) implements Subject {
        @Override
        public String text() {
            return "group " + groupId;
        }
    }

    /**
     * The committed offset of a group in one partition.
     *
     * @param groupId the group's id
     * @param partition the partition
     */
    record GroupOffset(String groupId, TopicPartition partition) implements Subject {
        @Override
        public String text() {
            return "group " + groupId + " in " + partition;
        }
    }

    /**
     * One dynamic config that a backup restores.
     *
     * @param owner the topic, broker or group that has the config, or the {@link Cluster} for a default of all brokers
     * @param key the name of the config
     */
    record Config(Subject owner, String key) implements Subject {
        @Override
        public String text() {
            return (owner instanceof Cluster ? "cluster-wide defaults" : "configs of " + owner.text()) + " " + key;
        }
    }

    /**
     * A principal, with its ACLs and passwords.
     *
     * @param name its type and name, such as {@code User:shop}
     */
    record Principal(String name) implements Subject {
        @Override
        public String text() {
            return name;
        }
    }

    /**
     * The quotas of a user, a client id or an address.
     *
     * @param entity whom they limit, such as {@code user shop}. In a restore, the key of one limit may follow
     */
    record Quota(String entity) implements Subject {
        @Override
        public String text() {
            return "quota of " + entity;
        }
    }

    /**
     * One ACL that a backup restores.
     *
     * @param rule the ACL, such as {@code deny User:shop from * READ on literal topic orders}
     */
    record Acl(String rule) implements Subject {
        @Override
        public String text() {
            return "acl " + rule;
        }
    }

    /**
     * A resource as ACLs name it.
     *
     * @param pattern its pattern type, resource type and name, such as {@code literal topic orders}
     */
    record AclResource(String pattern) implements Subject {
        @Override
        public String text() {
            return pattern;
        }
    }

    /**
     * Anything else, such as the loggers of a broker.
     *
     * @param text the words for it
     */
    record Other(String text) implements Subject {}
}
