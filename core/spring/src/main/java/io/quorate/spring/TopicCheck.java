// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.position.AddedPartitions;
import io.quorate.internal.text.NearestName;
import io.quorate.observe.ClusterObservationException;
import io.quorate.spring.QuorateProperties.OnDrift;
import io.quorate.time.Time;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicDrift;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicStep;
import io.quorate.topic.apply.StartUpResult;
import io.quorate.topic.apply.StepResult;
import io.quorate.topic.apply.TopicUsage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The start-up check of one cluster, which {@link TopicsAtStart} and {@link BackgroundCheck} run. Core decides which drifts are harmful.
 * This class adds Spring's rules: a {@code NewTopic} bean asks for its topic to be created or to get more partitions, as far as the
 * settings of its {@code KafkaAdmin} allow.
 *
 * <p>The check's client keeps a configured {@code request.timeout.ms} that is shorter than the check's timeout. Otherwise it uses an eighth
 * of the timeout (1 to 5 s), to get past a frozen broker. Once the timeout is used up, each further cluster gets a second.
 */
final class TopicCheck {
    private static final Logger LOGGER = LoggerFactory.getLogger(TopicsAtStart.class);

    /** With {@code autoCreate} off, plain Spring does not wait for the cluster at all, and a {@link TrainingRun} usually has none. */
    private static final Duration BRIEF_TIMEOUT = Duration.ofSeconds(2);

    /** The default of both {@code quorate.startup.timeout} and {@code KafkaAdmin}'s operation timeout. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    /** How long a broker may take to learn of a change that the controller has confirmed. */
    private static final Duration LONGEST_LAG = Duration.ofSeconds(10);

    private final ClusterTopics cluster;
    private final QuorateProperties.StartUp settings;
    private final SpringAdmin admin;
    private final ClientSource connection;
    private final Set<String> declared;
    private final TopicPolicies all;
    private final List<AddedPartitions> growthsByKafkaAdmin = new ArrayList<>();

    TopicCheck(ClusterTopics cluster, QuorateProperties.StartUp settings) {
        this.cluster = cluster;
        this.settings = settings;
        this.admin = cluster.admin();
        this.connection = cluster.connection();
        this.declared = cluster.declaredTopics();
        this.all = switch (settings.onDrift()) {
            case FAIL -> cluster.policies();
            case FAIL_IF_HARMFUL, WARN -> cluster.policies().forOwnTopics();
            case FAIL_IF_UNSAFE -> cluster.policies().forOwnTopics().failingIfUnsafe();
        };
    }

    ClusterTopics cluster() {
        return cluster;
    }

    /**
     * Whether {@code KafkaAdmin} may still try to create its topics if the check cannot reach the cluster. This applies if there are only
     * {@code NewTopic} beans, and its operation timeout is longer than the check's timeout.
     */
    boolean leavesUnreachableClusterToSpring() {
        return hasOnlyBeans()
                && !settings.startsWithoutCluster()
                && admin.autoCreates()
                && Duration.ofSeconds(admin.admin().getOperationTimeout()).compareTo(settings.timeout()) > 0;
    }

    /**
     * Whether the application may start although the cluster is unreachable. With only {@code NewTopic} beans, plain Spring starts without
     * a cluster too, unless {@code KafkaAdmin} is set to fail fast.
     */
    boolean mayContinueInBackground() {
        return settings.startsWithoutCluster()
                || leavesUnreachableClusterToSpring()
                || (hasOnlyBeans() && !(admin.autoCreates() && admin.failsFast()));
    }

    private boolean hasOnlyBeans() {
        return !cluster.hasProperties() && !isStrict();
    }

    /**
     * Gives up on a cluster that does not respond as soon as {@code KafkaAdmin} would, if there are only {@code NewTopic} beans, unless the
     * check's timeout was raised to wait for the cluster. Like the operation timeout, this limits one response, and not the whole check.
     */
    void requireFirstResponse(Connections connections) {
        if (TrainingRun.isActive()) {
            var _ = clusterId(connections, BRIEF_TIMEOUT);
        } else if (hasOnlyBeans() && admin.autoCreates() && settings.timeout().compareTo(DEFAULT_TIMEOUT) <= 0) {
            // Spring Boot rounds a timeout of less than a second down to zero.
            Duration operationTimeout =
                    Duration.ofSeconds(Math.max(1, admin.admin().getOperationTimeout()));
            if (operationTimeout.compareTo(settings.timeout()) < 0) {
                var _ = clusterId(connections, operationTimeout);
            }
        }
    }

    private String clusterId(Connections connections, Duration limit) {
        return connections
                .check(
                        connection,
                        limit,
                        limit,
                        (topics, timeout) ->
                                topics.ensure(TopicPolicies.builder().build(), Mode.VALIDATE, timeout))
                .details()
                .after()
                .state()
                .clusterId();
    }

    /**
     * Returns the check without the beans that are overruled by what is declared for another {@code KafkaAdmin} of the same cluster. {@link
     * #prepare} has told the admins that share an address. Those with another address, or whose check comes first, are compared by cluster id.
     */
    TopicCheck withoutBeansOverruledByOthers(Connections connections) {
        for (ClusterTopics other : cluster.others()) {
            if (!other.declaresBeanOf(cluster) || admin.isOverruledBy(other.admin())) {
                continue;
            }
            String id = clusterId(connections, settings.timeout());
            try {
                // Nothing is changed, so there is no need to confirm a drift by reading again.
                StartUpResult found = new TopicCheck(other, settings)
                        .ensure(connections, other.policies().forOwnTopics().failingIfUnsafe(), Mode.VALIDATE);
                boolean sameCluster =
                        found.details().after().state().clusterId().equals(id);
                admin.overrule(
                        other.admin(), sameCluster ? new OverruledBeans(other, found, Set.of())::contains : _ -> false);
            } catch (UnreachableException e) {
                // This cluster has just responded, so one that is silent at another address is taken for another
                // cluster.
                if (cluster.sharesAddressWith(other)) {
                    throw e;
                }
            }
        }
        return cluster.others().isEmpty() ? this : new TopicCheck(cluster.reread(), settings);
    }

    /**
     * Checks the topics, makes the changes that are allowed, and withholds from {@code KafkaAdmin} the topics that need nothing more.
     * Returns whether {@code KafkaAdmin} has work left, after which {@link #verify} must run.
     */
    boolean prepare(Connections connections) {
        StartUpResult result = ensure(connections).failingOn(this::failsBeforeKafkaAdmin);
        Set<String> leftToSpring = result.warnings().stream()
                .filter(this::isLeftToSpring)
                .map(TopicDrift::topic)
                .collect(Collectors.toSet());
        ClusterState state = result.details().after().state();
        List<TopicDrift> retryGrowths = growthsByRetryBeans(connections, state);
        OverruledBeans overruled = new OverruledBeans(
                cluster,
                result,
                retryGrowths.stream()
                        .filter(drift -> isStrict() || drift.risk() != Risk.ORDERING)
                        .map(TopicDrift::topic)
                        .collect(Collectors.toSet()));
        addTopicsOfRetryBeans(leftToSpring, overruled, state);
        // If the start may go on and KafkaAdmin has work left, verify reports the result after that work.
        if (leftToSpring.isEmpty() || !result.isSuccess()) {
            logOrRefuseStart(result);
        } else {
            warnOfGrowth(result);
        }
        List<TopicDrift> growing = result.warnings().stream()
                .filter(drift -> drift instanceof TopicDrift.TooFewPartitions && isLeftToSpring(drift))
                .toList();
        if (!growing.isEmpty()) {
            warnOfGrowthByKafkaAdmin(connections, growing);
        }
        admin.overrule(admin, overruled::contains);
        cluster.others().stream()
                .filter(other -> cluster.hasProperties() && cluster.sharesAddressWith(other))
                .forEach(other -> other.admin().overrule(admin, overruled::contains));
        Map<String, NewTopic> replacements = applyReplacements(overruled, result);
        Set<String> replaced = replacements.keySet();
        for (String topic : leftToSpring) {
            Optional.ofNullable(replacements.get(topic))
                    .or(() -> cluster.bean(topic).filter(bean -> !overruled.contains(bean)))
                    .ifPresent(bean -> state.topic(topic)
                            .filter(existing -> existing.partitionCount() < bean.numPartitions())
                            .ifPresent(existing -> growthsByKafkaAdmin.add(
                                    new AddedPartitions(topic, existing.partitionCount(), bean.numPartitions()))));
        }
        admin.withhold(topic ->
                cluster.bean(topic).isPresent() && (!leftToSpring.contains(topic) || replaced.contains(topic)));
        if (admin.admin().getClusterId() == null) {
            admin.admin().setClusterId(state.clusterId()); // saves it a client of its own for observations
        }
        return !leftToSpring.isEmpty();
    }

    /** A retry bean adds nothing to the policy of its topic, so it causes no drift. {@code KafkaAdmin} applies it. */
    private void addTopicsOfRetryBeans(Set<String> leftToSpring, OverruledBeans overruled, ClusterState state) {
        for (String topic : all.topics()) {
            cluster.bean(topic)
                    .filter(_ -> !declared.contains(topic) && admin.autoCreates())
                    .ifPresent(bean -> {
                        if (overruled.addsPartitions(bean) && overruled.contains(bean)) {
                            LOGGER.warn(
                                    "Topic {} does not get the {} partitions of @RetryableTopic, because its declaration, its compaction or"
                                            + " quorate.startup.on-drift=fail forbids that. Correct numPartitions, or declare the count under quorate.topics.",
                                    topic,
                                    bean.numPartitions());
                        } else if (state.topic(topic).map(Topic::partitionCount).orElse(0) < bean.numPartitions()) {
                            leftToSpring.add(topic);
                        }
                    });
        }
    }

    /** Returns the drifts that the retry beans would cause if they were declarations. Their risks tell whether partitions may be added. */
    private List<TopicDrift> growthsByRetryBeans(Connections connections, ClusterState state) {
        TopicPolicies.Builder wanted = TopicPolicies.builder();
        cluster.beanTopics().stream()
                .flatMap(topic -> cluster.bean(topic).stream())
                .filter(NewTopicBeans::isForRetries)
                .filter(bean -> state.topic(bean.name())
                        .filter(topic -> topic.partitionCount() < bean.numPartitions())
                        .isPresent())
                .forEach(bean -> wanted.topic(TopicPolicy.named(bean.name())
                        .partitions(bean.numPartitions())
                        .build()));
        TopicPolicies policies = wanted.build().failingIfUnsafe();
        return policies.policies().isEmpty()
                ? List.of()
                : ensure(connections, policies, Mode.VALIDATE).details().after().violations().stream()
                        .filter(TopicDrift.TooFewPartitions.class::isInstance)
                        .toList();
    }

    /**
     * Makes the changes that were left to {@code KafkaAdmin} but for which it must not get the bean, and returns them by topic. They go
     * through {@code KafkaAdmin}, so they need the same ACLs as the beans would. {@link #verify} judges what a failure leaves.
     */
    private Map<String, NewTopic> applyReplacements(OverruledBeans overruled, StartUpResult result) {
        List<NewTopic> replacements = new ArrayList<>();
        result.warnings().stream()
                .filter(this::isLeftToSpring)
                .collect(Collectors.groupingBy(TopicDrift::topic))
                .forEach((topic, drifts) -> cluster.bean(topic)
                        .flatMap(bean -> overruled.replacement(bean, drifts))
                        .ifPresent(replacements::add));
        Map<String, NewTopic> byTopic = replacements.stream().collect(Collectors.toMap(NewTopic::name, topic -> topic));
        if (!replacements.isEmpty()) {
            try {
                admin.admin().createOrModifyTopics(replacements.toArray(NewTopic[]::new));
            } catch (org.springframework.kafka.KafkaException | KafkaException | IllegalStateException e) {
                LOGGER.error("KafkaAdmin could not configure the topics {}.", byTopic.keySet(), e);
            }
        }
        return byTopic;
    }

    private void warnOfGrowthByKafkaAdmin(Connections connections, List<TopicDrift> growing) {
        TopicUsage.Builder usage = TopicUsage.builder();
        for (TopicDrift drift : growing) {
            usage.addsPartitionsTo(drift.topic());
            LOGGER.warn(
                    "KafkaAdmin will add partitions to topic {} for its NewTopic bean ({}). That changes the partition of most keys;"
                            + " to forbid it, declare the topic as keyed.",
                    drift.topic(),
                    drift.describe());
        }
        try {
            connections
                    .call(connection.settings(), (topics, timeout) -> topics.inspect(usage.build(), timeout))
                    .warnings()
                    .forEach(LOGGER::warn);
        } catch (ClusterObservationException | KafkaException e) {
            LOGGER.warn("Could not check whether Kafka Streams depends on these topics: {}", e.getMessage());
        }
    }

    /**
     * Warns about Kafka Streams applications that are affected by partitions that the check has added. Called for a result that is not
     * reported itself, because a later read cannot tell whom the added partitions affect.
     */
    private static void warnOfGrowth(StartUpResult result) {
        for (StepResult done : result.details().results()) {
            if (done.isSuccess() && done.step() instanceof TopicStep.GrowPartitions growth) {
                result.details()
                        .changes()
                        .basis()
                        .streamsWarning(growth.topic())
                        .ifPresent(LOGGER::warn);
            }
        }
    }

    /** Moves the stopped groups of the topics whose partitions {@link #prepare} has left to {@code KafkaAdmin}, once it has added them. */
    void moveStoppedGroups(Connections connections) {
        if (!growthsByKafkaAdmin.isEmpty()) {
            connections.moveStoppedGroups(connection.settings(), List.copyOf(growthsByKafkaAdmin));
            growthsByKafkaAdmin.clear();
        }
    }

    /** Checks what {@code KafkaAdmin} has done. */
    void verify(Connections connections) {
        logOrRefuseStart(validateAfterChanges(connections, this::failsStart));
    }

    /** Repeats a validation that would refuse the start, because the broker that responds may not know of the latest changes yet. */
    private StartUpResult validateAfterChanges(Connections connections, Predicate<TopicDrift> fails) {
        Predicate<StartUpResult> starts = result -> result.isSuccess() || settings.onDrift() == OnDrift.WARN;
        return Poller.every(Duration.ofMillis(100), Time.system())
                .timeout(Collections.min(List.of(LONGEST_LAG, settings.timeout())))
                .until(
                        "the changed topics",
                        () -> {
                            StartUpResult result =
                                    ensure(connections, all, Mode.VALIDATE).failingOn(fails);
                            if (!starts.test(result)) {
                                // A client keeps asking the broker that it is connected to, which may never catch up. A
                                // new one picks at random.
                                connections.close();
                            }
                            return result;
                        },
                        starts)
                .last();
    }

    private boolean failsBeforeKafkaAdmin(TopicDrift drift) {
        return !isLeftToSpring(drift) && failsStart(drift);
    }

    /** Checks all topics, and changes those for which {@link #mayChange} holds. One read is enough if all topics are as declared. */
    private StartUpResult ensure(Connections connections) {
        // The topics of NewTopic beans are created even in mode VALIDATE, as they are in plain Spring.
        Mode mode = settings.mode() == Mode.VALIDATE ? Mode.CREATE_MISSING : settings.mode();
        Set<String> readOnlyTopics = all.topics();
        readOnlyTopics.removeIf(this::mayChange);
        if (readOnlyTopics.isEmpty()) {
            return ensure(connections, all, mode);
        }
        StartUpResult found = ensure(connections, all, Mode.VALIDATE);
        List<TopicDrift> drifts = found.details().after().violations();
        // Change nothing if no changeable topic has a drift, or if a drift of a read-only topic fails the start anyway.
        if (drifts.stream().allMatch(drift -> readOnlyTopics.contains(drift.topic()))
                || (settings.onDrift() != OnDrift.WARN
                        && drifts.stream()
                                .anyMatch(drift ->
                                        readOnlyTopics.contains(drift.topic()) && failsBeforeKafkaAdmin(drift)))) {
            return found;
        }
        // Reduce the policies of the read-only topics to their names, which leads to no change.
        StartUpResult changed = ensure(
                connections,
                all.with(policy -> readOnlyTopics.contains(policy.subject())
                        ? TopicPolicy.named(policy.subject()).build()
                        : policy),
                mode);
        warnOfGrowth(changed);
        if (changed.failingOn(this::failsBeforeKafkaAdmin).isSuccess()) {
            return validateAfterChanges(connections, this::failsBeforeKafkaAdmin);
        }
        // Validate against the full policies again. The exception is a failed step together with a violation of a
        // changeable topic that KafkaAdmin will not fix: unless drifts only warn, that result is returned as it is.
        return changed.details().results().stream().allMatch(StepResult::isSuccess)
                        || settings.onDrift() == OnDrift.WARN
                        || changed.violations().stream()
                                .allMatch(drift -> readOnlyTopics.contains(drift.topic()) || isLeftToSpring(drift))
                ? ensure(connections, all, Mode.VALIDATE)
                : changed;
    }

    private StartUpResult ensure(Connections connections, TopicPolicies policies, Mode mode) {
        // Plain Spring would not wait for the cluster in this case, so the check waits only briefly.
        boolean brief = !admin.autoCreates() && hasOnlyBeans();
        Duration hostWait = brief ? Duration.ZERO : settings.timeout();
        return connections.check(
                connection,
                hostWait,
                brief ? BRIEF_TIMEOUT : settings.timeout(),
                (topics, timeout) -> topics.ensure(policies, mode, timeout, consents())
                        .failingOn(drift ->
                                policies.isHarmful(drift) || (isStrict() && Connections.isUnreachable(drift))));
    }

    /**
     * Returns the configured consents. A key that comes from an environment variable has lost its case and separators, so it stands for the
     * declared topic that it matches, if there is exactly one.
     */
    private TopicConsent[] consents() {
        List<TopicConsent> consents = new ArrayList<>();
        settings.consents().forEach((key, risks) -> {
            List<String> meant = declared.stream()
                    .filter(topic -> NearestName.normalize(topic).equals(key))
                    .toList();
            risks.forEach(risk -> consents.add(new TopicConsent(meant.size() == 1 ? meant.getFirst() : key, risk)));
        });
        return consents.stream().distinct().toArray(TopicConsent[]::new);
    }

    /**
     * Whether the check itself may create or change the topic: it has a bean that {@code KafkaAdmin} would create, or it is in the
     * properties and the mode allows changes. Beans with replica assignments are left to {@code KafkaAdmin}, and a topic that only an
     * environment variable names is never created.
     */
    private boolean mayChange(String topic) {
        Optional<NewTopic> bean = cluster.bean(topic).filter(_ -> admin.autoCreates());
        if (bean.filter(placed -> placed.replicasAssignments() != null).isPresent()
                || cluster.isNamedByVariable(topic)) {
            return false;
        }
        return bean.isPresent() || (cluster.isInProperties(topic) && settings.mode() != Mode.VALIDATE);
    }

    /** Whether {@code KafkaAdmin} is about to remove the drift, as it would without Quorate. */
    private boolean isLeftToSpring(TopicDrift drift) {
        NewTopic bean =
                cluster.bean(drift.topic()).filter(_ -> admin.autoCreates()).orElse(null);
        if (bean == null) {
            return false;
        }
        if (drift instanceof TopicDrift.TooFewPartitions few) {
            // The risk is worse than ORDERING if keys, compaction or Kafka Streams depend on the partition count.
            return !isStrict()
                    && few.risk() == Risk.ORDERING
                    && bean.numPartitions() >= few.declared().minimum();
        }
        if (drift instanceof TopicDrift.Config config) {
            return admin.modifiesConfigs()
                    && bean.configs() != null
                    && config.declared().equals(bean.configs().get(config.key()));
        }
        // KafkaAdmin creates the missing topics that the check cannot: those with replica assignments, and those
        // without a partition count, which are not "fixable online".
        return drift instanceof TopicDrift.Missing
                ? bean.replicasAssignments() != null || !drift.isFixableOnline()
                : isDeniedReadOfBeanTopic(drift);
    }

    private boolean failsStart(TopicDrift drift) {
        boolean onlyBean = cluster.bean(drift.topic()).isPresent() && !cluster.isInProperties(drift.topic());
        // A topic that only @RetryableTopic asks for never fails the start.
        if (onlyBean && !declared.contains(drift.topic())) {
            return false;
        }
        // With autoCreate off, the application may create the topic later by calling initialize() itself.
        boolean comesLater = onlyBean && drift instanceof TopicDrift.Missing && !admin.autoCreates();
        return isStrict() || (!comesLater && !isDeniedReadOfBeanTopic(drift) && all.isHarmful(drift));
    }

    /**
     * Whether the drift is a denied read of a topic that only a {@code NewTopic} bean declares. The application's clients may have another
     * principal than {@code KafkaAdmin}, which would only log the denial.
     */
    private boolean isDeniedReadOfBeanTopic(TopicDrift drift) {
        return drift instanceof TopicDrift.NotReadable unread
                && unread.gap().category() == Gap.Category.DENIED
                && GapSubjects.isOfTopic(unread.gap(), drift.topic())
                && cluster.bean(drift.topic()).isPresent()
                && !cluster.isInProperties(drift.topic());
    }

    private boolean isStrict() {
        return settings.onDrift() == OnDrift.FAIL;
    }

    private Optional<String> hint(TopicDrift drift) {
        String topic = drift.topic();
        if (drift instanceof TopicDrift.Missing && cluster.isNamedByVariable(topic)) {
            return Optional.of("Only an environment variable names topic " + topic
                    + ", so no mode creates it. Correct the variable, or set QUORATE_TOPICS_"
                    + topic.toUpperCase(Locale.ROOT) + "_NAME to the topic's name.");
        }
        String acl = drift instanceof TopicDrift.TooFewPartitions
                ? "ALTER"
                : drift instanceof TopicDrift.Config ? "ALTER_CONFIGS" : "CREATE";
        return isLeftToSpring(drift)
                ? Optional.of("KafkaAdmin did not create or change topic " + topic
                        + " as its bean declares; see its log for the reason. It needs the ACL " + acl
                        + " on the topic.")
                : Optional.empty();
    }

    private void logOrRefuseStart(StartUpResult result) {
        if (!result.isSuccess() && settings.onDrift() != OnDrift.WARN) {
            List<String> hints = new ArrayList<>();
            result.violations().forEach(drift -> hint(drift).ifPresent(hints::add));
            if (result.violations().stream().noneMatch(all.failingIfUnsafe()::isHarmful)) {
                hints.add("To start with a warning instead, for example after a rollback, set"
                        + " quorate.startup.on-drift=fail-if-unsafe. It fails only if a topic is unusable or less"
                        + " durable than declared.");
            } else if (result.violations().stream().allMatch(drift -> drift.concerns("min.insync.replicas"))) {
                hints.add("If min.insync.replicas was lowered for an outage, leave it until the replicas are back."
                        + " To start meanwhile, set QUORATE_STARTUP_ONDRIFT=warn in the environment.");
            }
            throw Refusals.drift(result, hints);
        }
        if (result.isSuccess() && !result.hasWarnings()) {
            LOGGER.info(result.describe());
        } else {
            LOGGER.warn(result.describe());
        }
    }
}
