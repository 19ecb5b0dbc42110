// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ConfigScope;
import io.quorate.backup.QuotaBackup;
import io.quorate.group.CommittedOffset;
import io.quorate.internal.ByPartition;
import io.quorate.internal.DriftText;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Text;
import io.quorate.result.Finding;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;

/** One step of a restore. */
public sealed interface RestoreStep {
    /** What becomes of a thing. */
    enum Outcome {
        /** It is not there, and is made. */
        CREATE,
        /** It is there, and is changed. */
        CHANGE,
        /** It is as in the backup, or it is a group that has read on since. */
        SAME,
        /** It is left as it is, although it differs; somebody can do something about that. */
        REFUSED,
        /** It cannot be restored to this target, or was refused and skipped on request. The restore can still succeed. */
        NOT_POSSIBLE;

        /** The word in descriptions. */
        String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /** {@return what it is about: the same in each plan} */
    RestoreItem item();

    /** {@return which part of the restore it belongs to} */
    default RestoreSection section() {
        return item().section();
    }

    /**
     * Returns what it is about, for people.
     *
     * @return for example {@code topic orders}
     */
    default String subject() {
        return item().subject();
    }

    /** {@return what becomes of it} */
    Outcome outcome();

    /** {@return what is done, or why not} */
    String detail();

    /**
     * Tells whether the step writes to the cluster.
     *
     * @return {@code true} if it creates or changes something
     */
    default boolean isWrite() {
        return outcome() == Outcome.CREATE || outcome() == Outcome.CHANGE;
    }

    /** {@return one line for people} */
    default String describe() {
        return outcome().word() + (isWrite() ? " " : ": ") + subject() + (detail().isEmpty() ? "" : ": " + detail());
    }

    /**
     * Creates a topic.
     *
     * @param topic its name
     * @param replicas the replicas of each partition in the backup
     * @param placement whether the partitions get the same ones, or only as many
     * @param configs what is set on it
     */
    record CreateTopic(String topic, List<List<Integer>> replicas, Placement placement, Map<String, String> configs)
            implements RestoreStep {
        /** Copies lists and configs. */
        public CreateTopic {
            replicas = replicas.stream().<List<Integer>>map(List::copyOf).toList();
            configs = Collections.unmodifiableMap(new TreeMap<>(configs));
        }

        /**
         * Returns the replication factor.
         *
         * @return how many replicas each partition gets
         */
        public int replicationFactor() {
            return replicas.get(0).size();
        }

        @Override
        public RestoreItem item() {
            return new RestoreItem.OfTopic(topic);
        }

        @Override
        public Outcome outcome() {
            return Outcome.CREATE;
        }

        @Override
        public String detail() {
            return Text.count(replicas.size(), "partition") + ", "
                    + (placement == Placement.AS_IN_BACKUP
                            ? "replicas " + replicas
                            : "replication factor " + replicationFactor())
                    + (configs.isEmpty() ? "" : ", " + configs);
        }
    }

    /**
     * Adds the partitions that a topic lacks.
     *
     * @param topic its name
     * @param from how many it has
     * @param to how many it gets
     */
    record AddPartitions(String topic, int from, int to) implements RestoreStep {
        @Override
        public RestoreItem item() {
            return new RestoreItem.OfTopic(topic);
        }

        @Override
        public Outcome outcome() {
            return Outcome.CHANGE;
        }

        @Override
        public String detail() {
            return "partitions " + from + " -> " + to + "; keys will map to different partitions; " + DriftText.SKIPPED;
        }
    }

    /**
     * Sets configs on something that exists. What else is set there stays.
     *
     * @param scope what kind of thing
     * @param name which
     * @param values the values by key
     * @param before what is set for these keys now; one that is missing is inherited
     */
    record SetConfigs(ConfigScope scope, String name, Map<String, String> values, Map<String, String> before)
            implements RestoreStep {
        /** Copies both maps, sorted. */
        public SetConfigs {
            values = Collections.unmodifiableMap(new TreeMap<>(values));
            before = Collections.unmodifiableMap(new TreeMap<>(before));
        }

        @Override
        public RestoreItem item() {
            return new RestoreItem.OfConfigs(scope, name, Optional.empty());
        }

        @Override
        public Outcome outcome() {
            return before.isEmpty() ? Outcome.CREATE : Outcome.CHANGE;
        }

        @Override
        public String detail() {
            return Phrases.changes(values, before);
        }
    }

    /**
     * Sets quotas of an entity. Other limits that it has stay.
     *
     * @param quota the limits that are set
     * @param before what these limits are now; one that is missing is unlimited
     */
    record SetQuota(QuotaBackup quota, Map<String, Double> before) implements RestoreStep {
        /** Copies the limits, sorted. */
        public SetQuota {
            before = Collections.unmodifiableMap(new TreeMap<>(before));
        }

        @Override
        public RestoreItem item() {
            return new RestoreItem.OfQuota(quota.entity(), Optional.empty());
        }

        @Override
        public Outcome outcome() {
            return before.isEmpty() ? Outcome.CREATE : Outcome.CHANGE;
        }

        @Override
        public String detail() {
            return Phrases.changes(quota.limits(), before);
        }
    }

    /**
     * Creates an ACL.
     *
     * @param acl the ACL
     */
    record CreateAcl(AclBinding acl) implements RestoreStep {
        @Override
        public RestoreItem item() {
            return new RestoreItem.OfAcl(acl);
        }

        @Override
        public Outcome outcome() {
            return Outcome.CREATE;
        }

        @Override
        public String detail() {
            return "";
        }
    }

    /**
     * Commits offsets for a group without members. A group that is not there becomes an empty classic one, and is forgotten after
     * {@code offsets.retention.minutes} (default 7 days) if nobody uses it.
     *
     * @param group the group
     * @param commits the commits by partition
     * @param before the offsets that it has in these partitions now
     * @param typeName the type that it gets if it is new: {@code Share}, or {@code Classic} for all others
     */
    record CommitOffsets(
            String group,
            Map<TopicPartition, CommittedOffset> commits,
            Map<TopicPartition, Long> before,
            String typeName)
            implements RestoreStep {
        /** Copies both maps, sorted. */
        public CommitOffsets {
            commits = ByPartition.sorted(commits);
            before = ByPartition.sorted(before);
        }

        /**
         * Commits offsets for a group of consumers.
         *
         * @param group the group
         * @param commits the commits by partition
         * @param before the offsets that it has in these partitions now
         */
        public CommitOffsets(
                String group, Map<TopicPartition, CommittedOffset> commits, Map<TopicPartition, Long> before) {
            this(group, commits, before, GroupType.CLASSIC.toString());
        }

        @Override
        public RestoreItem item() {
            return new RestoreItem.OfGroup(group, Optional.empty());
        }

        @Override
        public Outcome outcome() {
            return before.isEmpty() ? Outcome.CREATE : Outcome.CHANGE;
        }

        @Override
        public String detail() {
            return commits.entrySet().stream()
                    .map(entry -> Phrases.commit(entry.getKey(), before.get(entry.getKey()), entry.getValue()))
                    .collect(Collectors.joining(", "));
        }
    }

    /**
     * Nothing to do.
     *
     * @param item what is as in the backup
     */
    record Same(RestoreItem item) implements RestoreStep {
        /**
         * Knows it by its text.
         *
         * @param section which part
         * @param subject what is as in the backup
         */
        public Same(RestoreSection section, String subject) {
            this(new RestoreItem.Other(section, subject));
        }

        @Override
        public Outcome outcome() {
            return Outcome.SAME;
        }

        @Override
        public String detail() {
            return "";
        }
    }

    /**
     * Not done, although it differs.
     *
     * @param item what it is about
     * @param reason why not, with what was seen
     * @param remedy what somebody can do about it
     */
    record Refused(RestoreItem item, String reason, String remedy) implements RestoreStep, Finding {
        /**
         * Knows it by its text.
         *
         * @param section which part
         * @param subject what it is about
         * @param reason why not
         * @param remedy what somebody can do about it
         */
        public Refused(RestoreSection section, String subject, String reason, String remedy) {
            this(new RestoreItem.Other(section, subject), reason, remedy);
        }

        @Override
        public Outcome outcome() {
            return Outcome.REFUSED;
        }

        @Override
        public String detail() {
            return Reasons.concat(reason, "; ", remedy);
        }

        @Override
        public Level level() {
            return Level.ERROR;
        }

        @Override
        public String message() {
            return subject() + ": " + reason;
        }
    }

    /**
     * Cannot be done from a backup.
     *
     * @param item what it is about
     * @param reason why not
     */
    record NotPossible(RestoreItem item, String reason) implements RestoreStep, Finding {
        /**
         * Knows it by its text.
         *
         * @param section which part
         * @param subject what it is about
         * @param reason why not
         */
        public NotPossible(RestoreSection section, String subject, String reason) {
            this(new RestoreItem.Other(section, subject), reason);
        }

        @Override
        public Outcome outcome() {
            return Outcome.NOT_POSSIBLE;
        }

        @Override
        public String detail() {
            return reason;
        }

        @Override
        public Level level() {
            return Level.WARNING;
        }

        @Override
        public String message() {
            return subject() + ": " + reason;
        }

        @Override
        public String remedy() {
            return "";
        }
    }
}
