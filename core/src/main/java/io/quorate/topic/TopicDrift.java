// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.internal.gap.FailedLogins;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** A drift is one difference between a topic and its policy (the declared settings). It includes a remedy and the remedy's risk. */
public sealed interface TopicDrift extends Finding {
    /** Whether action is required. */
    enum Severity {
        /** The topic does not match its declaration, so action is required. */
        VIOLATION,
        /** For information only; no action is required. */
        REMARK
    }

    /** {@return the topic} */
    String topic();

    /** {@return the risk of fixing only this drift} A {@link TopicChanges} plan names every risk of the topic's combined changes. */
    Risk risk();

    /** {@return the expected and the observed state, as a sentence without a full stop} */
    String describe();

    /** {@return what to do about it; a sentence without a full stop} */
    @Override
    String remedy();

    /**
     * {@return {@code ERROR} for a violation; for a remark, {@code INFO} if {@link #risk()} is {@code NONE}, otherwise {@code WARNING}} A
     * violation is an error even if it is not {@linkplain TopicPolicies#isHarmful harmful} enough to fail an application's start-up check.
     */
    @Override
    default Level level() {
        if (severity() == Severity.VIOLATION) {
            return Level.ERROR;
        }
        return risk() == Risk.NONE ? Level.INFO : Level.WARNING;
    }

    @Override
    default String message() {
        return topic() + ": " + describe();
    }

    /** {@return whether action is required} */
    default Severity severity() {
        return Severity.VIOLATION;
    }

    /** {@return whether {@code TopicReconciler} can fix the drift without a reassignment, given any required {@link TopicConsent}} */
    default boolean isFixableOnline() {
        return risk() == Risk.SAFE || risk().canBeConsentedTo();
    }

    /**
     * {@return whether the drift is about this topic config}
     *
     * @param key the name of the config, such as {@code min.insync.replicas}
     */
    default boolean concerns(String key) {
        return switch (this) {
            case Config config -> config.key().equals(key);
            case Inherited inherited -> inherited.key().equals(key);
            case UndeclaredOverride override -> override.key().equals(key);
            case RuleBroken broken -> broken.setting().equals(key);
            case NotReadable unread -> unread.gap().subject().equals(GapSubjects.configKeySubject(key, topic()));
            case Missing _,
                    Recreated _,
                    NameCollision _,
                    TooFewPartitions _,
                    TooManyPartitions _,
                    ReplicationFactor _,
                    Undeclared _ -> false;
        };
    }

    /** {@return the drift as a problem of a caller who needs the topic as it is declared} */
    default Reason toProblem() {
        Subject subject = new Subject.Topic(topic());
        return switch (this) {
            case Missing _ -> Reason.of(UnknownTopicOrPartitionException.class, subject, message());
            case NotReadable unread -> unread.gap().withMessage(message());
            case NameCollision _ -> Reason.of(InvalidTopicException.class, subject, message());
            case Recreated _ -> Reason.of(Problem.Kind.CONFLICT, subject, message());
            case TooManyPartitions _, RuleBroken _ -> Reason.of(Problem.Kind.INVALID, subject, message());
            case TooFewPartitions _, ReplicationFactor _, Config _, Inherited _, Undeclared _, UndeclaredOverride _ ->
                Reason.of(Problem.Kind.FAILED, subject, message());
        };
    }

    /**
     * A declared topic does not exist.
     *
     * @param policy the policy that declares the topic
     * @param minReplicationFactor the fewest replicas that the topic's rules allow; 0 if they have no minimum
     */
    record Missing(TopicPolicy policy, int minReplicationFactor) implements TopicDrift {
        @Override
        public String topic() {
            return policy.subject();
        }

        @Override
        public Risk risk() {
            return Risk.SAFE;
        }

        @Override
        public String describe() {
            return Text.printable(
                    "topic does not exist" + (policy.owner().isEmpty() ? "" : "; its owner is " + policy.owner()));
        }

        @Override
        public String remedy() {
            return canBeCreated()
                    ? "create it, for example with mode create-missing"
                    : "declare its partition count so that it can be created, or create it manually";
        }

        @Override
        public boolean isFixableOnline() {
            return canBeCreated();
        }

        boolean canBeCreated() {
            return policy.partitions().isPresent();
        }
    }

    /**
     * Part of a topic's state could not be read, so the topic could not be verified.
     *
     * @param topic the topic name
     * @param gap what could not be read and why, for example because the request was denied or the cluster was unreachable. A gap does not
     *     mean that the topic is absent
     * @param scope what {@code topic} names
     */
    record NotReadable(String topic, Gap gap, Scope scope) implements TopicDrift {
        /** What could not be verified. */
        public enum Scope {
            /** The topic that the drift names. */
            NAMED_TOPIC,
            /** The subject of the gap, which no policy declares by name. The drift has its text instead of a topic's name. */
            SUBJECT_OF_GAP,
            /** All topics. */
            ALL_TOPICS
        }

        /**
         * Creates the drift of one topic.
         *
         * @param topic the topic name
         * @param gap what could not be read, and why
         */
        public NotReadable(String topic, Gap gap) {
            this(topic, gap, Scope.NAMED_TOPIC);
        }

        @Override
        public Risk risk() {
            return Risk.IMPOSSIBLE;
        }

        @Override
        public String describe() {
            return "not verified: " + gap.describe();
        }

        @Override
        public String remedy() {
            return switch (gap.category()) {
                case DENIED ->
                    FailedLogins.remedyForDenial(
                            gap,
                            gap.subject().equals(TopicValidation.REASSIGNMENTS)
                                    ? "grant this principal DESCRIBE on the cluster (ACL),"
                                            + " or reassign the replicas of a lost broker and check again when all are in sync"
                                    : "grant this principal DESCRIBE and DESCRIBE_CONFIGS on the topic (ACLs)");
                case UNREACHABLE -> "check that the brokers are running and reachable, then retry";
                case VANISHED -> "the topic is being created or deleted; retry";
                case UNSUPPORTED ->
                    "correct the name if it is misspelled; otherwise this cluster does"
                            + " not report it, so remove it from the policy or the rules";
                case NOT_ASKED -> "observe topics, topic configs and brokers before validating";
                case FAILED -> "check the broker logs for the cause, then retry";
            };
        }
    }

    /**
     * The topic was deleted and created again after its id was declared in the policy.
     *
     * @param topic the topic name
     * @param declared the id in the policy
     * @param seen the current topic id
     */
    record Recreated(String topic, Uuid declared, Uuid seen) implements TopicDrift {
        @Override
        public Risk risk() {
            return Risk.IDENTITY;
        }

        @Override
        public String describe() {
            return "expected topic id " + declared + ", found " + seen + ": the topic was deleted and recreated";
        }

        @Override
        public String remedy() {
            return "find out why it was recreated and what was lost, then declare the new id";
        }
    }

    /**
     * The declared name and the name of an existing topic collide in metric names, because the two names differ only in '.' and '_'.
     *
     * @param topic the declared name
     * @param existing the name of the existing topic
     */
    record NameCollision(String topic, String existing) implements TopicDrift {
        @Override
        public Risk risk() {
            return Risk.IMPOSSIBLE;
        }

        @Override
        public String describe() {
            return "its name collides with existing topic " + existing + ": the names differ only in '.' and '_'";
        }

        @Override
        public String remedy() {
            return "use " + existing + ", or choose a different name";
        }
    }

    /**
     * The topic has fewer partitions than declared.
     *
     * @param topic the topic name
     * @param declared the declared partition range
     * @param seen the actual partition count
     * @param risk {@link Risk#ORDERING}, or a more severe risk if keys, compaction or Kafka Streams depend on the partition count
     */
    record TooFewPartitions(String topic, PartitionRange declared, int seen, Risk risk) implements TopicDrift {
        @Override
        public String describe() {
            return "expected " + declared.counted() + ", found " + seen;
        }

        @Override
        public String remedy() {
            return switch (risk) {
                case IMPOSSIBLE ->
                    "do not add partitions to a Kafka Streams topic; reset the application, which recreates it";
                case DATA_LOSS ->
                    "adding partitions would split the records of a key: copy the data to a new topic with "
                            + Text.count(declared.minimum(), "partition") + ", or consent to DATA_LOSS";
                default -> "add " + Text.count(declared.minimum() - seen, "partition") + ", with consent to ORDERING";
            };
        }
    }

    /**
     * The topic has more partitions than declared.
     *
     * @param topic the topic name
     * @param declared the declared partition range
     * @param seen the actual partition count
     */
    record TooManyPartitions(String topic, PartitionRange declared, int seen) implements TopicDrift {
        @Override
        public Risk risk() {
            return Risk.IMPOSSIBLE;
        }

        @Override
        public String describe() {
            return "expected " + declared.counted() + ", found " + seen;
        }

        @Override
        public String remedy() {
            return "declare " + Text.count(seen, "partition")
                    + ", or copy the data to a new topic: Kafka cannot remove partitions";
        }
    }

    /**
     * The replication factor of some partitions differs from the declared one.
     *
     * @param topic the topic name
     * @param declared the declared replication factor
     * @param partitions a map from each actual replication factor to the number of partitions that have it
     */
    record ReplicationFactor(String topic, int declared, SortedMap<Integer, Integer> partitions) implements TopicDrift {
        /** Copies the counts. */
        public ReplicationFactor {
            partitions = Collections.unmodifiableSortedMap(new TreeMap<>(partitions));
        }

        @Override
        public Risk risk() {
            return partitions.firstKey() < declared ? Risk.HEAVY : Risk.DURABILITY;
        }

        @Override
        public String describe() {
            return "expected replication factor " + declared + ", found "
                    + partitions.entrySet().stream()
                            .map(entry -> entry.getKey() + " on " + Text.count(entry.getValue(), "partition"))
                            .collect(Collectors.joining(", "));
        }

        @Override
        public String remedy() {
            return "use mode reassign, with io.quorate:quorate-reassignment on the class path"
                    + (dropsReplicas() ? " and consent to DURABILITY, as partitions lose replicas" : "");
        }

        /** Tells whether a partition has more replicas than declared. */
        boolean dropsReplicas() {
            return partitions.lastKey() > declared;
        }

        /** Returns {@code false}: the reconciler fixes this drift only in {@link Mode#REASSIGN}, as copying replicas may take hours. */
        @Override
        public boolean isFixableOnline() {
            return false;
        }
    }

    /**
     * A config value differs from the declared one.
     *
     * @param topic the topic name
     * @param key the config name
     * @param declared the declared value
     * @param seen the effective value and its source
     * @param risk the risk of changing the value
     * @param reason the explanation of the risk
     */
    record Config(String topic, String key, String declared, ConfigValue seen, Risk risk, String reason)
            implements TopicDrift {
        @Override
        public String describe() {
            return Text.printable(
                    "expected " + key + "=" + declared + ", found " + seen.value() + " (" + seen.source() + ")");
        }

        @Override
        public String remedy() {
            return switch (risk) {
                case SAFE -> "set it, for example with mode reconcile-safe: " + reason;
                case IMPOSSIBLE -> "set it later: " + reason;
                default -> "set it with consent to " + risk + " (it " + risk.cost() + "): " + reason;
            };
        }
    }

    /**
     * A topic exists, but no policy declares it. Its name matches one of the {@linkplain Ownership names or prefixes} that the policies
     * manage. {@code TopicReconciler} never deletes the topic; use {@code TopicDeletion} for that.
     *
     * @param topic the topic name
     * @param severity the severity, which is {@code VIOLATION} if the policies {@linkplain TopicPolicies.Builder#exact() forbid undeclared
     *     topics}. An internal topic of Kafka Streams always gets {@code REMARK}
     */
    record Undeclared(String topic, Severity severity) implements TopicDrift {
        @Override
        public Risk risk() {
            return Risk.DATA_LOSS;
        }

        @Override
        public String describe() {
            return "topic is owned by this declaration, but not declared";
        }

        @Override
        public String remedy() {
            return "declare it, or delete it manually if its records are not needed: no mode deletes topics";
        }

        @Override
        public boolean isFixableOnline() {
            return false;
        }
    }

    /**
     * The topic has a config override that no policy declares.
     *
     * @param topic the topic name
     * @param key the config name
     * @param value the value of the override
     * @param severity {@code VIOLATION} if the policy {@linkplain TopicPolicy#isExact() forbids undeclared overrides}
     */
    record UndeclaredOverride(String topic, String key, String value, Severity severity) implements TopicDrift {
        @Override
        public Risk risk() {
            return Risk.UNKNOWN_OWNER;
        }

        @Override
        public String describe() {
            return Text.printable(key + "=" + value + " is set on the topic but not declared");
        }

        @Override
        public String remedy() {
            return "declare it, or remove it with consent to UNKNOWN_OWNER and any other risk that the plan names";
        }
    }

    /**
     * A config has the declared value only because the brokers' default is the same.
     *
     * @param topic the topic name
     * @param key the config name
     * @param seen the value and where it comes from
     * @param severity the severity, which is {@code VIOLATION} if the policy requires declared values to be set on the topic itself
     */
    record Inherited(String topic, String key, ConfigValue seen, Severity severity) implements TopicDrift {
        @Override
        public Risk risk() {
            return severity == Severity.VIOLATION ? Risk.SAFE : Risk.NONE;
        }

        @Override
        public String describe() {
            return Text.printable(key + " is " + seen.value() + " as declared, but inherited from the broker default ("
                    + seen.source() + ")");
        }

        @Override
        public String remedy() {
            return severity == Severity.VIOLATION
                    ? "set it on the topic, for example with mode reconcile-safe"
                    : "no action needed; pinDefaults() in the policy would set it on the topic";
        }
    }

    /**
     * The topic breaks a rule that applies to all topics, or is not co-partitioned as declared.
     *
     * @param topic the topic name
     * @param rule which kind of rule is broken
     * @param setting the config that the rule is about, or the setting in which patterns contradict each other; otherwise empty
     * @param details what the rule requires and what was found, as far as the kind of rule does not say it
     * @param advice what to do, as far as the kind of rule does not say it
     * @param conflicts how the patterns that govern the topic declare what the rules forbid
     */
    record RuleBroken(
            String topic, BrokenRule rule, String setting, String details, String advice, List<String> conflicts)
            implements TopicDrift {
        /** Copies the conflicts. */
        public RuleBroken {
            conflicts = List.copyOf(conflicts);
        }

        @Override
        public String describe() {
            return rule.finding() + details;
        }

        @Override
        public String remedy() {
            return rule.remedy()
                    + advice
                    + (conflicts.isEmpty()
                            ? ""
                            : "; also change the pattern or the rule, because " + String.join(", and ", conflicts));
        }

        RuleBroken withConflicts(List<String> found) {
            return new RuleBroken(topic, rule, setting, details, advice, found);
        }

        @Override
        public Risk risk() {
            return Risk.IMPOSSIBLE;
        }

        @Override
        public boolean isFixableOnline() {
            return false;
        }
    }
}
