// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ClusterState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks the configuration of a client, and reports what is wrong, why, and how to fix it. Kafka's clients silently accept many settings
 * that cause data loss or stalls, so the audit checks the effective configuration, including defaults.
 *
 * <pre>{@code
 * ClientAudit.builder(ClientRole.PRODUCER)
 *         .goal(ClientGoal.ZERO_LOSS)
 *         .cluster(quorate.observe())
 *         .topics(Set.of("orders"))
 *         .build()
 *         .audit(config)
 *         .throwIfErrors();
 * }</pre>
 *
 * <p>An invalid configuration is reported as a finding, never as an exception. The audit opens no connections, resolves no host names and
 * shows no secrets. It parses the configuration with the kafka-clients library on the class path. That library may log the settings at INFO
 * level, but does not log passwords. Immutable and thread-safe.
 *
 * <p>What the audit cannot read, such as an unresolved placeholder or an imported file, makes the report
 * {@linkplain AuditReport#isComplete() incomplete}. That is an error only if the goal forbids loss and depends on it. For such a goal, a
 * misspelled key of a guarantee, such as {@code isolation.levl}, is an error too.
 *
 * <p>For Streams, the embedded producer and consumer are audited as well, and the config keys in their findings begin with
 * {@code producer.} and {@code consumer.}. With spring-kafka on the class path, a missing {@code group.id} or {@code enable.auto.commit} is
 * only a warning, because Spring's Kafka listeners set both.
 */
public final class ClientAudit {
    private static final Comparator<AuditFinding> WORST_FIRST = Comparator.comparing(AuditFinding::severity)
            .thenComparing(AuditFinding::rule)
            .thenComparing(AuditFinding::key)
            .thenComparing(AuditFinding::seen);

    private final ClientRole role;
    private final ClientGoal goal;
    private final @Nullable ClusterState cluster;
    private final Optional<Set<String>> topics;
    private final Map<String, String> groupConfig;
    private final @Nullable Duration recordTime;
    private final boolean ownClassPath;

    private ClientAudit(Builder builder) {
        this.role = builder.role;
        this.goal = builder.goal;
        this.cluster = builder.cluster;
        this.topics = builder.topics;
        this.groupConfig = builder.groupConfig;
        this.recordTime = builder.recordTime;
        this.ownClassPath = builder.ownClassPath;
    }

    /**
     * Returns an audit with default settings.
     *
     * @param role the kind of client
     * @return the audit
     */
    public static ClientAudit of(ClientRole role) {
        return builder(role).build();
    }

    /**
     * Returns a builder.
     *
     * @param role the kind of client
     * @return the builder
     */
    public static Builder builder(ClientRole role) {
        return new Builder(role);
    }

    /**
     * Audits a configuration.
     *
     * @param config the client configuration: a map, or {@code Properties}, whose defaults count if the client reads them
     * @return the report with all findings
     */
    public AuditReport audit(Map<?, ?> config) {
        return applyRules(config, FileOmissions.NONE);
    }

    /**
     * Audits a client that is configured in a file. Also reports settings that are in the file but are never passed to the client.
     *
     * @param client one of {@link ClientConfigFile#clients()}
     * @return the report with all findings
     * @throws IllegalArgumentException if the client's role differs from the role that this audit was built for
     */
    public AuditReport audit(ConfiguredClient client) {
        if (client.role() != role) {
            throw new IllegalArgumentException("Cannot audit " + client + ": its role is "
                    + client.role().lowerCase() + ", but this audit is for the role " + role.lowerCase());
        }
        AuditReport report = applyRules(client.configToAudit(), client.omissions());
        List<AuditFinding> findings = new ArrayList<>(client.findings());
        findings.addAll(report.findings());
        return report(findings, report.survival(), report.unread());
    }

    /**
     * Audits several clients that run at the same time. In addition to the checks of {@link #audit}, each {@code
     * group.instance.id} and {@code transactional.id} must be unique.
     *
     * @param configs the configuration of each client, by a name of your choice
     * @return a report for each name
     */
    public Map<String, AuditReport> auditTogether(Map<String, ? extends Map<?, ?>> configs) {
        Map<String, AuditReport> reports = new LinkedHashMap<>();
        Map<String, Set<String>> usedBy = new TreeMap<>();
        configs.forEach((name, config) -> {
            reports.put(name, audit(config));
            identities(config)
                    .forEach(id ->
                            usedBy.computeIfAbsent(id, _ -> new TreeSet<>()).add(name));
        });
        usedBy.forEach((id, names) -> {
            if (names.size() > 1) {
                names.forEach(name ->
                        reports.computeIfPresent(name, (_, report) -> withDuplicateIdFinding(report, id, names)));
            }
        });
        return reports;
    }

    private AuditReport applyRules(Map<?, ?> config, FileOmissions omissions) {
        EffectiveConfig effective = EffectiveConfig.of(role, config);
        AuditContext context = AuditContext.of(effective, this);
        effective.unreadKeys().forEach(context::addUnread);
        omissions.unreadSources().forEach(source -> context.addUnread(source.name()));
        CommonRules.check(context);
        SecurityRules.check(context);
        ManagedServiceRules.check(context);
        ClassRules.check(context);
        switch (role) {
            case PRODUCER -> ProducerRules.check(context);
            case CONSUMER -> ConsumerRules.check(context);
            case ADMIN -> AdminRules.check(context);
            case STREAMS -> StreamsRules.check(context);
        }
        Refusals.check(context);
        if (cluster != null) {
            ServerRules.check(context, cluster);
        }
        GuaranteeRules.check(context, omissions);
        return report(context.findings(), SurvivalAnalysis.of(context, omissions), context.unread());
    }

    private static Set<String> identities(Map<?, ?> config) {
        Set<String> found = new TreeSet<>();
        for (String key : List.of(ConsumerRules.INSTANCE, ProducerRules.TRANSACTIONAL_ID)) {
            Object value = new HashMap<>(PropertyDefaults.applyTo(config)).get(key);
            if (value != null) {
                found.add(key + "=" + Secrets.text(value));
            }
        }
        return found;
    }

    private AuditReport withDuplicateIdFinding(AuditReport report, String id, Set<String> names) {
        List<AuditFinding> more = new ArrayList<>(report.findings());
        more.add(new AuditFinding(
                "G12",
                Severity.WARNING,
                "",
                id,
                "the clients " + String.join(", ", names) + " use the same id, so they keep fencing each other",
                "Give each instance a unique id"));
        return report(more, report.survival(), report.unread());
    }

    private AuditReport report(List<AuditFinding> findings, Survival survival, List<String> unread) {
        return new AuditReport(
                role, goal, findings.stream().distinct().sorted(WORST_FIRST).toList(), survival, unread);
    }

    ClientGoal goal() {
        return goal;
    }

    Optional<ClusterState> cluster() {
        return Optional.ofNullable(cluster);
    }

    Optional<Set<String>> topics() {
        return topics;
    }

    Map<String, String> groupConfig() {
        return groupConfig;
    }

    Optional<Duration> recordTime() {
        return Optional.ofNullable(recordTime);
    }

    boolean hasOwnClassPath() {
        return ownClassPath;
    }

    /** Builds a {@link ClientAudit}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private final ClientRole role;
        private ClientGoal goal = ClientGoal.UNSTATED;
        private @Nullable ClusterState cluster;
        private Optional<Set<String>> topics = Optional.empty();
        private Map<String, String> groupConfig = Map.of();
        private @Nullable Duration recordTime;
        private boolean ownClassPath;

        private Builder(ClientRole role) {
            this.role = Objects.requireNonNull(role, "role");
        }

        /**
         * Sets the goal that the configuration must meet, such as no data loss. The default is {@link ClientGoal#UNSTATED}.
         *
         * @param newGoal the goal
         * @return this builder
         */
        public Builder goal(ClientGoal newGoal) {
            this.goal = Objects.requireNonNull(newGoal, "newGoal");
            return this;
        }

        /**
         * Sets the cluster state, so that topics, racks, features and broker configs are checked too. If not set, only the client is
         * audited. The audit reports a finding if a part of the state could not be read.
         *
         * @param state the complete state of the cluster, as a {@code ClusterObserver} reads it by default
         * @return this builder
         */
        public Builder cluster(ClusterState state) {
            this.cluster = Objects.requireNonNull(state, "state");
            return this;
        }

        /**
         * Sets the topics that the client produces to or consumes from. If not set, all non-internal topics are checked, and a problem with
         * a topic is an error only if the goal forbids data loss.
         *
         * @param names the topic names; an empty set selects none
         * @return this builder
         */
        public Builder topics(Set<String> names) {
            this.topics = Optional.of(Set.copyOf(names));
            return this;
        }

        /**
         * Sets the config of the client's group. With {@code group.protocol=streams} the group config determines the number of standby
         * replicas. If you do not call this method, the audit assumes Kafka's default, which is no standby replicas.
         *
         * @param values the configs that {@code Admin.describeConfigs} reports for the group
         * @return this builder
         */
        public Builder groupConfig(Map<String, String> values) {
            this.groupConfig = Map.copyOf(values);
            return this;
        }

        /**
         * Sets how long a consumer takes to process one record. If not set, the audit does not check whether the records of
         * a poll can be processed within {@code max.poll.interval.ms}.
         *
         * @param time the time for one record
         * @return this builder
         */
        public Builder processingTimePerRecord(Duration time) {
            this.recordTime = Objects.requireNonNull(time, "time");
            return this;
        }

        /**
         * Declares that the client runs with a different class path from the audit, for example because a separate tool audits the client's
         * config file. If the audit cannot load a configured class, the finding then has severity {@code INFO}. By default, that finding is
         * an error.
         *
         * @return this builder
         */
        public Builder onAnotherClassPath() {
            this.ownClassPath = true;
            return this;
        }

        /** {@return the audit} */
        public ClientAudit build() {
            return new ClientAudit(this);
        }
    }
}
