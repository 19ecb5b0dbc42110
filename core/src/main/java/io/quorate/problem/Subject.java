// SPDX-License-Identifier: Apache-2.0
package io.quorate.problem;

import java.util.Objects;
import org.apache.kafka.common.TopicPartition;

/** The part of a cluster that a consent or a problem is about. Its {@link #text()} has the words that plans use for it, and {@link #parse} reads those of a consent. */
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

        @Override
        public String toString() {
            return text();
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

        @Override
        public String toString() {
            return text();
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

        @Override
        public String toString() {
            return text();
        }
    }

    /**
     * A partition.
     *
     * @param name its topic and index
     */
    record Partition(TopicPartition name) implements Subject {
        @Override
        public String text() {
            return name.toString();
        }

        @Override
        public String toString() {
            return text();
        }
    }

    /**
     * A part or a property of another subject, such as {@code configs of topic orders} or {@code last write to orders-0}.
     *
     * @param name what it is, such as {@code configs}
     * @param preposition what joins the name to the whole in the text
     * @param whole the subject that it belongs to
     */
    record Part(String name, String preposition, Subject whole) implements Subject {
        /**
         * Creates a part whose preposition is "of".
         *
         * @param name what it is
         * @param whole the subject that it belongs to
         */
        public Part(String name, Subject whole) {
            this(name, "of", whole);
        }

        @Override
        public String text() {
            return name + " " + preposition + " " + whole.text();
        }

        @Override
        public String toString() {
            return text();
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

        @Override
        public String toString() {
            return text();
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

        @Override
        public String toString() {
            return text();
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

        @Override
        public String toString() {
            return text();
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

        @Override
        public String toString() {
            return text();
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

        @Override
        public String toString() {
            return text();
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

        @Override
        public String toString() {
            return text();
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

        @Override
        public String toString() {
            return text();
        }
    }

    /**
     * Anything else, such as the loggers of a broker.
     *
     * @param text the words for it
     */
    record Other(String text) implements Subject {
        @Override
        public String toString() {
            return text;
        }
    }
}
