// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.cutover.CutoverSettings.Scope;
import io.quorate.internal.unit.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Decides whether clients can cut over from a source cluster to its mirror, the target. The check sends no requests to Kafka, so you must
 * first read both clusters with {@code CutoverObserver}. The check evaluates each {@link CutoverRule}. A rule never passes if the data that
 * it needs could not be read.
 *
 * <p>Offsets differ between the clusters, so the check matches sampled records by checksum and timestamp,
 * and compares counts. If that decides nothing, the rule is unknown. Between the samples, the check relies on MirrorMaker copying every
 * record in order, and the report {@linkplain CutoverReport#sampledPartitions names those partitions}. This class is immutable and thread-safe.
 *
 * <p>The samples lie at the start, middle and end of each log, and around each commit. An observer exceeds its sample size if that would
 * leave fewer than 16 records for each place. Compaction, transactions, retention and duplicates distort the counts. If the target has
 * {@code LogAppendTime}, records are matched by checksum alone.
 */
public final class CutoverCheck {
    /** The topic configs ignored by default, because MirrorMaker 2 does not replicate them or a migration changes them on purpose. */
    public static final Set<String> MAY_DIFFER = Set.of(
            "min.insync.replicas", "leader.replication.throttled.replicas", "follower.replication.throttled.replicas");

    /**
     * The topic configs that are compared even if a topic inherits them from the broker. These configs determine which records are accepted
     * and retained.
     */
    public static final Set<String> COMPARED_CONFIGS = Set.of(
            "cleanup.policy",
            "compression.type",
            "delete.retention.ms",
            "max.compaction.lag.ms",
            "max.message.bytes",
            "message.timestamp.after.max.ms",
            "message.timestamp.before.max.ms",
            "message.timestamp.type",
            "min.compaction.lag.ms",
            "min.insync.replicas",
            "retention.bytes",
            "retention.ms",
            "unclean.leader.election.enable");

    private static final Pattern OF_MIRRORS =
            Pattern.compile("__.*|mm2-.*\\.internal|.*\\.checkpoints\\.internal|heartbeats|.*\\.heartbeats");

    static final Predicate<String> DEFAULT_TOPICS =
            OF_MIRRORS.asMatchPredicate().negate();

    private final CutoverSettings settings;

    private CutoverCheck(CutoverSettings settings) {
        this.settings = settings;
    }

    /**
     * {@return a builder}
     *
     * @param mapping the mapping from source to target topic names
     */
    public static Builder builder(TopicMapping mapping) {
        return new Builder(mapping);
    }

    /**
     * Compares the two clusters. Has no side effects.
     *
     * @param source the observed source cluster
     * @param target the observed target cluster
     * @param rollback a backup of the source's committed offsets, kept for a rollback; empty if there is none
     * @return a report with the result of every rule
     * @throws IllegalArgumentException if both are the same cluster
     */
    public CutoverReport check(SeenCluster source, SeenCluster target, Optional<ClusterBackup> rollback) {
        String from = source.state().clusterId();
        String to = target.state().clusterId();
        if (from.equals(to)) {
            throw new IllegalArgumentException("Cannot compare cluster " + from
                    + " with itself: pass one observation of the source and one of the target");
        }
        Cutover cutover = new Cutover(source.evidence(), target.evidence(), settings);
        LogRules logs = new LogRules(cutover);
        TopicCutoverRules topics = new TopicCutoverRules(cutover);
        AccessRules access = new AccessRules(cutover);
        GroupCutoverRules groups = new GroupCutoverRules(cutover);
        Instant first = source.state().observedAt();
        Instant second = target.state().observedAt();
        return new CutoverReport(
                from,
                to,
                first.isBefore(second) ? first : second,
                List.of(
                        logs.producersStopped(),
                        logs.drained(),
                        topics.partitionsEqual(),
                        topics.configsEqual(),
                        access.aclsEqual(),
                        access.quotasEqual(),
                        groups.groupsPresent(),
                        new CommitRule(cutover).judge(),
                        groups.noActiveMembers(),
                        topics.minIsrMet(),
                        groups.rollbackSaved(rollback)),
                logs.sampledPartitions());
    }

    /** Builds a {@link CutoverCheck}. Not thread-safe. */
    public static final class Builder {
        private final TopicMapping mapping;
        private final Map<Scope, String> accepted = new HashMap<>();
        private Predicate<String> topics = DEFAULT_TOPICS;
        private Function<String, Optional<Duration>> history = name -> Optional.empty();
        private Predicate<String> groups = groupId -> true;
        private Set<String> mayDiffer = MAY_DIFFER;
        private Set<String> transactional = Set.of();
        private Set<String> principalsLeftOut = Set.of();
        private Duration stableFor = Duration.ofSeconds(5);
        private Duration repeatBudget = Duration.ofMinutes(1);
        private Duration rollbackAge = Duration.ofMinutes(10);

        private Builder(TopicMapping mapping) {
            this.mapping = Objects.requireNonNull(mapping, "mapping");
        }

        /**
         * Selects the source topics to migrate. The default is all topics except MirrorMaker's own and those whose names begin with
         * {@code __}. With the default, {@link CutoverRule#PARTITIONS_EQUAL} is unknown if a topic such as {@code device.heartbeats} or
         * {@code __outbox} may be an application's. Only the {@code __} topics of Kafka and of known vendors are left out without that.
         *
         * @param which selects topics by their name at the source
         * @return this builder
         */
        public Builder topics(Predicate<String> which) {
            this.topics = Objects.requireNonNull(which, "which");
            return this;
        }

        /**
         * Selects the source groups to migrate. The default is all groups with committed offsets in the selected topics.
         *
         * @param which selects groups by their id
         * @return this builder
         */
        public Builder groups(Predicate<String> which) {
            this.groups = Objects.requireNonNull(which, "which");
            return this;
        }

        /**
         * Sets which topic configs are not compared. The default is {@link #MAY_DIFFER}.
         *
         * @param keys the Kafka config names; they replace the default set
         * @return this builder
         */
        public Builder configsThatMayDiffer(Set<String> keys) {
            this.mayDiffer = Set.copyOf(keys);
            return this;
        }

        /**
         * Declares which topics receive transactional writes. Their records cannot be counted from offsets, because transaction markers
         * also use offsets. By default, a topic is recognised as transactional only if the sampled offsets include a marker.
         *
         * @param names the topic names on the source
         * @return this builder
         */
        public Builder transactionalTopics(Set<String> names) {
            this.transactional = Set.copyOf(names);
            return this;
        }

        /**
         * Allows copies to lack old records. By default, a copy needs every record that has not expired at the source. If several calls
         * select a topic, the last one applies.
         *
         * @param which selects topics by their name at the source
         * @param age the age, by timestamp, up to which records must be at the target; must be positive
         * @return this builder
         * @throws IllegalArgumentException if the age is not positive
         */
        public Builder requiredHistory(Predicate<String> which, Duration age) {
            Objects.requireNonNull(which, "which");
            Optional<Duration> required = Optional.of(Durations.requirePositive("requiredHistory", age));
            Function<String, Optional<Duration>> others = history;
            this.history = name -> which.test(name) ? required : others.apply(name);
            return this;
        }

        /**
         * Sets the principals whose ACLs are not compared, for example MirrorMaker's own. Default: none.
         *
         * @param principals the principals, such as {@code User:mirror-maker}
         * @return this builder
         */
        public Builder principalsLeftOut(Set<String> principals) {
            this.principalsLeftOut = Set.copyOf(principals);
            return this;
        }

        /**
         * Sets how long the source's end offsets must stay unchanged before its producers count as stopped. The default is 5 s.
         *
         * @param least the minimum duration; must be positive
         * @return this builder
         * @throws IllegalArgumentException if it is not positive
         */
        public Builder stableFor(Duration least) {
            this.stableFor = Durations.requirePositive("stableFor", least);
            return this;
        }

        /**
         * Sets how far a group's position on the target may be behind its position on the source. The distance is measured by record
         * timestamps. After the cutover, the group rereads the records between the two positions. The default is 1 minute.
         * Within the budget, repeats still leave the rule unknown for a Kafka Streams application with a changelog topic on the target.
         *
         * @param most the maximum duration; must be positive
         * @return this builder
         * @throws IllegalArgumentException if it is not positive
         */
        public Builder repeatBudget(Duration most) {
            this.repeatBudget = Durations.requirePositive("repeatBudget", most);
            return this;
        }

        /**
         * Sets the maximum age of the backup of the source's committed offsets. Default: 10 minutes.
         *
         * @param most the maximum duration; must be positive
         * @return this builder
         * @throws IllegalArgumentException if it is not positive
         */
        public Builder rollbackAge(Duration most) {
            this.rollbackAge = Durations.requirePositive("rollbackAge", most);
            return this;
        }

        /**
         * Allows the cutover even if the given rule cannot be verified, for example {@link CutoverRule#ACLS_EQUAL} if neither cluster has
         * an authorizer. An observed violation still fails the rule. By default, an unverified rule blocks the cutover.
         *
         * @param rule the rule
         * @param reason why that is acceptable; the report prints it
         * @return this builder
         * @throws IllegalArgumentException if there is no reason
         */
        public Builder acceptUnknown(CutoverRule rule, String reason) {
            return accept(new Scope(Objects.requireNonNull(rule, "rule"), Optional.empty()), reason);
        }

        /**
         * Allows the cutover even if the sampled records of one topic do not decide the given rule. Other topics, logs that could not be
         * read, and observed violations still block it. Call this once for each topic.
         *
         * @param rule {@link CutoverRule#DRAINED} or {@link CutoverRule#COMMITS_NOT_AHEAD}, the rules that compare records
         * @param topic the topic's name at the source
         * @param reason why that is acceptable; the report prints it
         * @return this builder
         * @throws IllegalArgumentException if it is another rule, or there is no reason
         */
        public Builder acceptUnknown(CutoverRule rule, String topic, String reason) {
            if (rule != CutoverRule.DRAINED && rule != CutoverRule.COMMITS_NOT_AHEAD) {
                throw new IllegalArgumentException(
                        rule + " cannot be accepted for one topic: use acceptUnknown(rule, reason)");
            }
            return accept(new Scope(rule, Optional.of(topic)), reason);
        }

        private Builder accept(Scope scope, String reason) {
            if (reason.isBlank()) {
                throw new IllegalArgumentException("acceptUnknown(" + scope.rule() + ") requires a reason");
            }
            accepted.put(scope, reason);
            return this;
        }

        /** {@return the check} */
        public CutoverCheck build() {
            return new CutoverCheck(new CutoverSettings(
                    mapping,
                    topics,
                    groups,
                    mayDiffer,
                    transactional,
                    principalsLeftOut,
                    history,
                    stableFor,
                    repeatBudget,
                    rollbackAge,
                    Map.copyOf(accepted)));
        }
    }
}
