// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ConfigScope;
import io.quorate.backup.LogRange;
import io.quorate.backup.QuotaBackup;
import io.quorate.group.CommittedOffset;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.ByPartition;
import io.quorate.problem.Finding;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;

/** One step of a restore from a backup. Each step applies to one <i>item</i>, such as a topic, an ACL or a group's offsets. */
public sealed interface RestoreStep {
    /** The planned action for an item. */
    enum Outcome {
        /** The item does not exist and will be created. */
        CREATE,
        /** The item exists and will be changed. */
        CHANGE,
        /** The item matches the backup, or is a group whose offsets have advanced since the backup. */
        SAME,
        /** The item differs from the backup, but the change is refused; the step includes a remedy. */
        REFUSED,
        /**
         * The item is skipped: either it cannot be restored to the target cluster, or its change was refused and you named the step in
         * {@link RestoreOptions.Builder#skipIfRefused}. Unlike {@link #REFUSED}, this outcome does not make the restore fail.
         */
        NOT_POSSIBLE;

        /** The word in descriptions. */
        String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /** {@return the item that this step applies to, which identifies the step across plans} */
    RestoreItem item();

    /** {@return the section of the restore that this step belongs to, such as topics, ACLs or offsets} */
    default RestoreSection section() {
        return item().section();
    }

    /** {@return what the step is about; its text is, for example, {@code topic orders}} */
    default Subject subject() {
        return item().subject();
    }

    /** {@return the planned action} */
    Outcome outcome();

    /** {@return the details of the change, or the reason why it is not made} */
    String detail();

    /** {@return whether the step writes to the cluster, by creating or changing something} */
    default boolean isWrite() {
        return outcome() == Outcome.CREATE || outcome() == Outcome.CHANGE;
    }

    /** {@return a human-readable, one-line description} */
    default String describe() {
        return Text.printable(
                outcome().word() + (isWrite() ? " " : ": ") + subject() + (detail().isEmpty() ? "" : ": " + detail()));
    }

    /**
     * Creates a topic.
     *
     * @param topic the topic name
     * @param replicas the replicas of each partition in the backup
     * @param placement whether to reuse the backup's replica assignment, or only its replication factor
     * @param configs the topic configs
     */
    record CreateTopic(String topic, List<List<Integer>> replicas, Placement placement, Map<String, String> configs)
            implements RestoreStep {
        /** Copies lists and configs. */
        public CreateTopic {
            replicas = replicas.stream().<List<Integer>>map(List::copyOf).toList();
            configs = Collections.unmodifiableMap(new TreeMap<>(configs));
        }

        /** {@return the replication factor: the number of replicas that each partition gets} */
        public int replicationFactor() {
            return replicas.getFirst().size();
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
     * @param topic the topic name
     * @param from the current partition count
     * @param to the new partition count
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
            return "partitions " + from + " -> " + to + "; keys will map to different partitions";
        }
    }

    /**
     * Sets configs on an existing resource. Its other configs are unchanged.
     *
     * @param scope the resource type
     * @param name the resource name
     * @param values the values by key
     * @param before the current overrides for these keys; a key is absent if the resource inherits its value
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
     * Sets quotas of an entity. Its other quotas are unchanged.
     *
     * @param quota the entity and the values to set
     * @param before the current values; a key is absent if that quota is not set on the entity
     */
    record SetQuota(QuotaBackup quota, Map<String, Double> before) implements RestoreStep {
        /** Copies the current values, sorted by key. */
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
     * Commits offsets for a group that has no members. A group that does not exist is created empty, and expires after
     * {@code offsets.retention.minutes} (default 7 days) if it is not used.
     *
     * @param group the group
     * @param commits the offsets to commit, by partition
     * @param before the group's current committed offsets in these partitions
     * @param typeName the type that the group gets if it is created: {@code Share} for a share group, and {@code Classic} for any other
     *     group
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
     * Gives a group without members the log start of partitions in which it has no valid commit, so that its consumers do not jump to the
     * end. The start is read when the step is applied, and a commit that has become valid by then is kept. This step is no fact of a ticket.
     *
     * @param group the group
     * @param partitions the partitions, in order
     * @param expired for those of them in which the group's position has expired, the offsets that it can no longer read: from that position
     *     to the log start at the time of planning
     */
    record CommitLogStarts(String group, List<TopicPartition> partitions, Map<TopicPartition, LogRange> expired)
            implements RestoreStep {
        /** Copies the partitions and the map, sorted. */
        public CommitLogStarts {
            partitions =
                    partitions.stream().distinct().sorted(ByPartition.ORDER).toList();
            expired = ByPartition.sorted(expired);
        }

        @Override
        public RestoreItem item() {
            return new RestoreItem.OfLogStarts(group);
        }

        @Override
        public Outcome outcome() {
            return Outcome.CHANGE;
        }

        @Override
        public String detail() {
            return "resumes at the log start of "
                    + partitions.stream()
                            .map(partition -> partition
                                    + Optional.ofNullable(expired.get(partition))
                                            .map(lost -> " (offsets " + lost.start() + " to " + (lost.end() - 1)
                                                    + " have expired)")
                                            .orElse(""))
                            .collect(Collectors.joining(", "));
        }
    }

    /**
     * An item that needs no change.
     *
     * @param item the item that matches the backup
     */
    record Same(RestoreItem item) implements RestoreStep {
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
     * An item that differs from the backup, but whose change is refused.
     *
     * @param item the affected item
     * @param reason the reason for the refusal, with the observed state
     * @param remedy the recommended action
     */
    record Refused(RestoreItem item, Reason reason, String remedy) implements RestoreStep, Problem {
        @Override
        public Kind kind() {
            return reason.kind();
        }

        @Override
        public Subject subject() {
            return item.subject();
        }

        @Override
        public Optional<Class<? extends Throwable>> errorType() {
            return reason.errorType();
        }

        @Override
        public Outcome outcome() {
            return Outcome.REFUSED;
        }

        @Override
        public String detail() {
            return reason.message() + "; " + remedy;
        }

        @Override
        public String message() {
            return Text.printable(subject() + ": " + reason.message());
        }
    }

    /**
     * An item that cannot be restored from the backup.
     *
     * @param item the affected item
     * @param reason why it cannot be restored
     */
    record NotPossible(RestoreItem item, Reason reason) implements RestoreStep, Finding {
        @Override
        public Outcome outcome() {
            return Outcome.NOT_POSSIBLE;
        }

        @Override
        public String detail() {
            return reason.message();
        }

        @Override
        public Level level() {
            return Level.WARNING;
        }

        @Override
        public String message() {
            return Text.printable(subject() + ": " + reason.message());
        }

        @Override
        public String remedy() {
            return "";
        }
    }
}
