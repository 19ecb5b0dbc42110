// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.claim.Claims;
import io.quorate.internal.connection.Diagnoses;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.text.Text;
import io.quorate.internal.unit.Durations;
import io.quorate.result.ChangeResult;
import io.quorate.result.CombinedResult;
import io.quorate.result.Consent;
import io.quorate.result.OperationResult;
import io.quorate.time.Time;
import io.quorate.topic.Mode;
import io.quorate.topic.PlanReport;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicReport;
import io.quorate.topic.apply.ReplicaSteps.Occasion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Compares topics with their declared settings, and creates or repairs them. You choose which kinds of change are allowed.
 *
 * <pre>{@code
 * TopicReconciler topics = quorate.topics();
 * TopicChanges changes = topics.plan(policies, Mode.CREATE_MISSING);
 * System.out.println(changes.describe()); // nothing has been changed yet
 * topics.applyPlan(changes).requireSuccess();
 * }</pre>
 *
 * <ol>
 *   <li>The reconciler asks for each declared topic by name, so it can tell whether a topic is missing, denied or unreachable.
 *   <li>It plans steps according to the {@link Mode} and the {@linkplain TopicConsent risks that you accept}. No topic is ever deleted or
 *       recreated.
 *   <li>It refuses a step if its topic has changed since planning. Brokers accept or reject each topic separately.
 *   <li>It waits until each changed partition has a leader and at least {@code min.insync.replicas} in-sync replicas.
 *   <li>It gives the stopped groups that read a topic offset 0 in the partitions that it has added. If a group runs, or the principal may
 *       not commit for it, adding partitions needs consent to {@link io.quorate.topic.Risk#SKIPPED_RECORDS}. A start-up check needs no such
 *       consent: it logs those groups, and never fails because of a group.
 *   <li>In mode {@link Mode#REASSIGN}, it reassigns replicas.
 *   <li>It reads the topics again, and reports the remaining differences, which are called drifts. A drift that requires action is a
 *       violation.
 * </ol>
 *
 * <p>At start-up, an application can check its topics by calling {@link #require}, {@link #ensure} or {@link #start}. Such a call is a
 * <em>start-up check</em>.
 *
 * <p>The reconciler was tested with Kafka 4.3.1 and 3.9.2. Changing configs requires Kafka 2.3 or later.
 *
 * <p>This class is thread-safe. The caller owns {@code Admin} and closes it. Any number of applications may reconcile concurrently. A step
 * that another client has already applied succeeds as {@code DONE_BY_ANOTHER}. If a change times out, the topic is read again, and the
 * change is repeated once if it was not applied.
 *
 * <p>Besides individual topics, {@link TopicPolicies} can declare name patterns and rules. A pattern configures every matching topic. A
 * rule is a requirement for all topics. If two patterns declare contradictory values for a setting, that setting is not changed, and the
 * plan names both patterns. Rules and patterns apply to the topics that the principal may describe. If the reconciler detects that ACLs
 * hide other topics, its {@link TopicReport} says so in a "Not checked" line. Hidden topics do not cause a check to fail.
 *
 * <p>A new topic that declares neither a replication factor nor a min ISR gets three replicas and {@code min.insync.replicas=2}, or the
 * cluster's defaults if those are higher. On a cluster with one or two brokers, the topic gets one replica on each broker and the default
 * min ISR. If the reconciler chooses the replication factor and there are enough brokers, it chooses at least min ISR + 1. For example, a
 * declared or default min ISR of 3 leads to at least four replicas. The broker count excludes controllers. It includes stopped brokers,
 * except in ZooKeeper mode.
 *
 * <p>If the cluster rejects a value that the reconciler chose for a new topic, the cluster's default is used instead. The result names the
 * chosen values. These values do not become part of the policy, so later checks do not enforce them.
 *
 * <p>The reconciler learns the cluster's defaults from a {@code validateOnly} request to create a topic with one partition. That request
 * counts against a controller mutation quota. If the cluster has dedicated controllers, the response does not reflect a min ISR that is set
 * only on the brokers. To find such a value, the reconciler also reads a broker's configs, which needs {@code DESCRIBE_CONFIGS} on the
 * cluster. If neither the {@code validateOnly} request nor the broker's configs reveal the defaults, the reconciler sets no min ISR, so the
 * new topic inherits the default. The topic then gets one replica on each usable broker if the cluster has up to three brokers, and the
 * default replication factor otherwise.
 *
 * <p>While a topic is being reassigned by any client, the reconciler adds no partitions to it, and compares the declared replication factor
 * with the one that the topic will have afterwards. A partition may be in a reassignment if it has more replicas than declared and one of
 * them is out of sync. If the reconciler cannot list reassignments (it needs {@code DESCRIBE} on the cluster), it reports that partition's
 * replication factor as not verified. A partition can also look like this just after a reassignment, because metadata lags. If the
 * out-of-sync replica is on a running broker, the reconciler therefore rereads the topic for up to 5 s before reporting a drift.
 *
 * <p>The risk of a config change can depend on defaults that the topic inherits, and brokers can have different defaults. The reconciler
 * therefore reads the defaults of each broker, including synonyms such as {@code log.retention.hours}. These cases are special:
 *
 * <ul>
 *   <li>A stopped broker is assumed to have the defaults of the other brokers. However, if all replicas of a partition are on stopped
 *       brokers, the reconciler assumes the worst case: the unknown default has the value that makes the planned change riskiest.
 *   <li>In a start-up check, or without {@code DESCRIBE_CONFIGS} on the cluster, the reconciler does not read the brokers' configs. Before a
 *       change that could delete records, it has each broker of the topic describe the topic, through a short-lived client. If a broker
 *       is silent for up to 5 s, or the {@code Admin} is your own and may not read the brokers' configs, the change gets a warning.
 *   <li>If a step removes an override, the topic falls back to the broker default. For this step, even a start-up check tries to read the
 *       default on all brokers that host the topic. If that fails, the reconciler assumes the worst case.
 * </ul>
 */
public final class TopicReconciler {
    private final FeatureContext context;
    private final Duration usableWithin;
    private final ReplicaSteps replicas;
    private final @Nullable Diagnoses diagnoses;

    private TopicReconciler(Builder builder) {
        this.context = new FeatureContext(builder.admin, builder.callTimeout, builder.time, builder.assumeVisible);
        this.usableWithin = builder.usableWithin;
        this.diagnoses = builder.diagnoses;
        var bytesPerSecond = builder.bytesPerSecond;
        Claims claims = builder.claims == null ? new Claims(context, null) : builder.claims;
        this.replicas = new ReplicaSteps(
                builder.reassigner,
                (engine, factors) -> engine.start(
                        new TopicReassigner.Request(
                                context.admin(),
                                context.callTimeout(),
                                context.time(),
                                context.assumesAllTopicsVisible(),
                                factors,
                                bytesPerSecond),
                        claims),
                builder.reassignWithin);
    }

    /**
     * {@return a builder}
     *
     * @param admin a client of the cluster; the caller closes it
     */
    public static Builder builder(Admin admin) {
        return new Builder(FeatureContext.withDefaults(admin));
    }

    /**
     * Reads the topics and compares them with the policies. Changes nothing in the cluster.
     *
     * @param policies the declared topics
     * @return all differences
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws IllegalArgumentException if the policies are for another cluster
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public TopicReport observe(TopicPolicies policies) {
        return TopicReads.complete(context).report(policies, Mode.VALIDATE);
    }

    /**
     * Reads the topics and plans what {@link #apply(TopicPolicies, Mode, Consent...)} would do. Changes nothing in the cluster.
     *
     * @param policies the declared topics
     * @param mode the allowed changes
     * @param consents the accepted risks, by topic
     * @return the changes, to review and pass to {@link #applyPlan(TopicChanges)}
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws IllegalArgumentException if the policies are for another cluster
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public TopicChanges plan(TopicPolicies policies, Mode mode, Consent... consents) {
        return plan(observe(policies), mode, consents);
    }

    /**
     * Plans from an earlier report, and omits steps that brokers would reject. Changes nothing in the cluster.
     *
     * @param report the report from {@link #observe}
     * @param mode the allowed changes
     * @param consents the accepted risks, by topic
     * @return the changes; {@link TopicChanges#explain(TopicReport)} says why each is made
     */
    public TopicChanges plan(TopicReport report, Mode mode, Consent... consents) {
        return validated(report, mode, Set.copyOf(List.of(consents))).changes();
    }

    /**
     * Explains the plan that {@link #plan(TopicReport, Mode, Consent...)} makes, and says which steps brokers have not validated.
     *
     * <p>Brokers validate new topics and config changes, and run their policy plug-ins on them. Partitions count against the controller
     * mutation quota even if they are only validated. If such a quota is set, or quotas cannot be read, this method therefore has the
     * brokers validate only a sample of the new topics: one topic for each combination of replication factor and configs, with its
     * partition count reduced to one.
     *
     * <p>If the principal is read-only or throttled, or the brokers do not respond, the method checks Apache Kafka's rules locally. A step
     * that adds partitions is always checked locally: the cluster needs enough brokers for the topic's replication factor, and the step may
     * add at most 10,000 partitions (the KRaft controller's limit). A step that was not fully validated stays in the plan. {@code apply}
     * does not validate first, because brokers run the same checks on the write itself.
     *
     * @param report the report from {@link #observe}
     * @param mode the allowed changes
     * @param consents the accepted risks, by topic
     * @return the plan, with text, JSON and an exit code
     */
    public PlanReport check(TopicReport report, Mode mode, Consent... consents) {
        return validated(report, mode, Set.copyOf(List.of(consents))).explain();
    }

    private ValidatedPlan validated(TopicReport report, Mode mode, Set<Consent> consents) {
        return ValidatedPlan.of(
                context.calls(),
                report,
                replicas.withoutImpossibleSteps(report, report.plan(mode, consents), Occasion.ANY_TIME));
    }

    /**
     * Reads the topics, applies the allowed changes, and reads them again. Blocks until the changed topics are usable,
     * for at most {@link Builder#usableWithin}. Unless {@link Builder#reassignWithin} is set, a reassignment ({@link
     * Mode#REASSIGN}) continues after the call: follow it with {@link #reassignment()}, and keep {@code Admin} open.
     *
     * @param policies the declared topics
     * @param mode the allowed changes
     * @param consents the accepted risks, by topic
     * @return the changes made and the remaining drifts
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws IllegalArgumentException if the policies are for another cluster
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ReconcileResult apply(TopicPolicies policies, Mode mode, Consent... consents) {
        return run(TopicReads.complete(context))
                .apply(policies, mode, Set.copyOf(List.of(consents)), Occasion.ANY_TIME);
    }

    /**
     * {@return the latest reassignment that this reconciler started in {@link Mode#REASSIGN}, or empty if it started none} The reassignment
     * may be running or finished. Use the result to await, monitor or cancel it.
     */
    public Optional<TopicReassignment> reassignment() {
        return replicas.latestReassignment();
    }

    /**
     * Applies changes that were planned earlier. A step is refused if its topic has changed since planning.
     *
     * <p>The risk of a step can depend on other configs and on broker defaults. If one of those configs or defaults has changed, the step
     * is also refused. Adding partitions to a compacted topic requires consent to {@code DATA_LOSS}. If a topic has become compacted since
     * planning and you did not give that consent, the step that adds partitions is refused. Without consent to {@code SKIPPED_RECORDS}, it is
     * also refused if a group that reads the topic has started since planning.
     *
     * <p>A plan for another cluster is refused, with an {@link io.quorate.error.OutdatedPlanException} as the cause of the failure.
     *
     * @param changes the plan
     * @return a success if every step was done and the plan has no {@linkplain TopicChanges#leftOut() unfixed violations}
     */
    public CombinedResult applyPlan(TopicChanges changes) {
        List<? extends OperationResult> steps = applySteps(changes);
        // The text follows the plan, while the order of the problems decides which of them a caller acts on.
        return new CombinedResult(
                OperationResult.allOf(withLeftOut(steps, changes.leftOut())).describe(),
                withLeftOut(steps, changes.problems()));
    }

    private static List<OperationResult> withLeftOut(
            List<? extends OperationResult> steps, List<TopicChanges.LeftOut> leftOut) {
        List<OperationResult> results = new ArrayList<>(steps);
        for (TopicChanges.LeftOut left : leftOut) {
            String text =
                    "Not done: " + left.drift().message() + " (" + left.reason().message() + ")";
            results.add(ChangeResult.notMade(text, left.withMessage(Text.printable(text))));
        }
        return results;
    }

    /** Returns the result of each step, in order, without the violations that the plan leaves unfixed. */
    List<? extends OperationResult> applySteps(TopicChanges changes) {
        return run(TopicReads.complete(context)).apply(changes);
    }

    private ReconcileRun run(TopicReads reads) {
        return new ReconcileRun(reads, replicas, context.time(), usableWithin);
    }

    /**
     * Checks the topics of an application that is starting, and logs the warnings. Changes nothing in the cluster. {@link #ensure}
     * describes the ACLs and client settings that the check needs. This method applies the rules in {@code policies} only to
     * {@linkplain TopicPolicies#forOwnTopics the application's own topics}; to apply them to all topics, use {@link #observe}.
     *
     * @param policies the topics that the application needs
     * @param timeout the time limit for the whole check
     * @return the result, which may have warnings
     * @throws io.quorate.topic.TopicsViolatedException if a difference would harm the application. With
     *     {@link TopicPolicies#failingIfUnsafe()}, only a difference that leaves a topic unusable or less durable than declared counts as
     *     harmful
     */
    @CanIgnoreReturnValue
    public StartUpResult require(TopicPolicies policies, Duration timeout) {
        return require(policies, Mode.VALIDATE, timeout);
    }

    /**
     * Like {@link #require(TopicPolicies, Duration)}, but also makes the changes that the mode allows. Changes that require a consent are
     * not made.
     *
     * @param policies the topics that the application needs
     * @param mode the allowed changes
     * @param timeout the time limit for the whole check
     * @return the result, which may have warnings
     */
    @CanIgnoreReturnValue
    public StartUpResult require(TopicPolicies policies, Mode mode, Duration timeout) {
        StartUpResult result = ensure(policies.forOwnTopics(), mode, timeout);
        result.requireSuccess();
        if (result.hasWarnings()) {
            LoggerFactory.getLogger(TopicReconciler.class).warn(result.describe());
        }
        return result;
    }

    /**
     * Checks the topics of an application that is starting, and makes the changes that the mode allows. The check normally reads only the
     * declared topics and settings, and a producer's or consumer's ACLs are enough for these reads. Transient errors are retried within the
     * timeout. To fail over from an unresponsive broker in time, the {@code Admin} client needs a {@code request.timeout.ms} of about a
     * sixth of {@code timeout}.
     *
     * <p>On a busy machine, the client's wait for an unresponsive broker may last several times as long as {@code request.timeout.ms}. To
     * prevent this, set {@code metadata.recovery.rebootstrap.trigger.ms} (kafka-clients 4.0 or newer) to just under twice
     * {@code request.timeout.ms}. When the client rebootstraps, it discards the brokers that it has discovered, so list several brokers in
     * {@code bootstrap.servers}. {@code Quorate.connect} sets both the request timeout and the rebootstrap trigger.
     *
     * <p>Policies can declare {@linkplain TopicPolicies#owned() owned names}, which are the topic names and prefixes that the application
     * manages. The check requests the list of all topics from the brokers only if the policies have rules, patterns or owned names, or if
     * it needs to suggest a similar name for a missing topic. If the policies have rules but no owned names, the rules apply to the whole
     * cluster. The check then reads every topic, so that you can use {@link StartUpResult#failingOn} to fail on a drift of any topic. If
     * other teams' topics do not matter, pass {@link TopicPolicies#forOwnTopics()} to this method and to {@link #start}.
     *
     * @param policies the topics that the application needs
     * @param mode the allowed changes
     * @param timeout the time limit for the whole check; in mode {@code REASSIGN}, {@link Builder#reassignWithin} is added to it
     * @param consents the accepted risks, topic by topic
     * @return the result, to be checked by the caller
     * @throws io.quorate.observe.ClusterObservationException if no broker responds in time, or the login fails
     * @throws IllegalArgumentException if the policies are for another cluster; nothing was changed then
     */
    public StartUpResult ensure(TopicPolicies policies, Mode mode, Duration timeout, Consent... consents) {
        TopicReads reads = startUpReads(mode, timeout);
        ReconcileResult result = startUp(
                        () -> run(reads).apply(policies, mode, Set.copyOf(List.of(consents)), Occasion.START_UP),
                        StartUpRetry.confirming(policies, mode),
                        StartUpPolicy.waitUpTo(reads.waitAtMost(timeout).plusMillis(1)))
                .result()
                .orElseThrow();
        return new StartUpResult(policies, result, policies::isHarmful, reads.nearestNames(result.after()));
    }

    /**
     * Checks the topics that an application uses but does not declare. For example, this method warns if a consumed topic does not exist,
     * or a retry topic is less durable than its main topic. Changes nothing in the cluster.
     *
     * @param usage the topics that the application uses
     * @param timeout the time limit for all calls together
     * @return warnings, and policies that would declare the topics
     * @throws io.quorate.observe.ClusterObservationException if no broker responds in time, or the login fails
     */
    public TopicInspection inspect(TopicUsage usage, Duration timeout) {
        return diagnosed(new TopicInspector(usage, startUpReads(Mode.VALIDATE, timeout))::inspect);
    }

    private TopicReads startUpReads(Mode mode, Duration timeout) {
        return TopicReads.atStartUp(context.calls(), context)
                .within(Durations.requirePositive("timeout", timeout)
                        .plus(mode == Mode.REASSIGN ? replicas.reassignWithin() : Duration.ZERO));
    }

    /**
     * Applies policies at application start-up, and handles an unreachable cluster according to the start-up policy.
     * {@link TopicStartUp#result()} treats every violation as a failure. Pass that result to {@link StartUpResult#of} to tolerate harmless
     * differences, as {@link #require} does. Replicas are reassigned only if {@link Builder#reassignWithin} is set, because a reassignment
     * can take hours.
     *
     * @param policies the declared topics
     * @param mode the allowed changes
     * @param startUp what to do while the cluster cannot be reached
     * @param consents the accepted risks, by topic
     * @return a handle to the check, which has already completed unless {@code startUp} retries in the background
     * @throws io.quorate.observe.ClusterObservationException if no broker responds to the single attempt of {@link StartUpPolicy#failFast},
     *     or within the timeout of {@link StartUpPolicy#waitUpTo}
     * @throws IllegalArgumentException if the policies are for another cluster
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public TopicStartUp start(TopicPolicies policies, Mode mode, StartUpPolicy startUp, Consent... consents) {
        TopicReads reads = switch (startUp) {
            case FailFast _ -> TopicReads.atStartUp(context.calls().withQuotaWait(usableWithin), context);
            case WaitUpTo wait -> startUpReads(mode, wait.timeout());
            case ContinueAndRetry _ -> TopicReads.atStartUp(context.calls(), context);
        };
        return startUp(
                () -> run(reads).apply(policies, mode, Set.copyOf(List.of(consents)), Occasion.START_UP),
                StartUpRetry.waitingForTopics(mode),
                startUp instanceof WaitUpTo wait
                        ? StartUpPolicy.waitUpTo(
                                reads.waitAtMost(wait.timeout()).plusMillis(1))
                        : startUp);
    }

    /**
     * Runs a start-up check, with the connection diagnosis if that is enabled. A check in the background is diagnosed per attempt. A check
     * that blocks is diagnosed only after its last attempt, so that the attempts can use the whole timeout.
     */
    private TopicStartUp startUp(Supplier<ReconcileResult> attempt, StartUpRetry retry, StartUpPolicy policy) {
        return switch (policy) {
            case ContinueAndRetry _ -> TopicStartUp.start(() -> diagnosed(attempt), retry, policy, context.time());
            case FailFast _, WaitUpTo _ -> diagnosed(() -> TopicStartUp.start(attempt, retry, policy, context.time()));
        };
    }

    private <T> T diagnosed(Supplier<T> call) {
        return diagnoses == null ? call.get() : diagnoses.callWithDiagnosis(call);
    }

    /** Builds a {@link TopicReconciler}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private final Admin admin;
        private Duration callTimeout;
        private Duration usableWithin = Duration.ofSeconds(30);
        private Time time;
        private final boolean assumeVisible;
        private Duration reassignWithin = Duration.ZERO;
        private OptionalLong bytesPerSecond = OptionalLong.empty();
        private @Nullable TopicReassigner reassigner;
        private @Nullable Claims claims;
        private @Nullable Diagnoses diagnoses;

        /**
         * For Quorate's own use. Call {@code TopicReconciler.builder(admin)} instead.
         *
         * @param context the settings of the {@code Quorate}
         */
        public Builder(FeatureContext context) {
            this.admin = context.admin();
            this.callTimeout = context.callTimeout();
            this.time = context.time();
            this.assumeVisible = context.assumesAllTopicsVisible();
        }

        /**
         * Sets the timeout of each {@code Admin} call. The default is 10 s, which outlasts a leader election.
         *
         * @param timeout the timeout; must be positive
         * @return this builder
         */
        public Builder callTimeout(Duration timeout) {
            this.callTimeout = timeout;
            return this;
        }

        /**
         * Sets how long to wait for changed topics to become usable. The default is 30 s, like a client's {@code request.timeout.ms}.
         *
         * @param timeout the maximum time to wait; zero disables waiting
         * @return this builder
         */
        public Builder usableWithin(Duration timeout) {
            this.usableWithin = timeout;
            return this;
        }

        /**
         * Sets how long to wait for a reassignment in {@link Mode#REASSIGN}; the reassignment continues after the timeout. By default
         * {@code apply} does not wait, and start-up checks do not reassign.
         *
         * @param timeout the maximum time to wait; zero disables waiting
         * @return this builder
         */
        public Builder reassignWithin(Duration timeout) {
            this.reassignWithin = timeout;
            return this;
        }

        /**
         * Sets the replication throttle of each broker for reassignments. By default, there is no throttle. If the process is killed, the
         * throttle stays on the brokers. You can then remove the throttle with {@code ThrottleJanitor}. If you passed a
         * {@code TopicReplicas} with a journal (a log for crash recovery) to {@link #reassigner}, you can resume the reassignment instead.
         *
         * @param rate the rate in bytes per second; must exceed the produce rate of the reassigned topics times their new replication
         *     factor
         * @return this builder
         */
        public Builder reassignmentThrottle(long rate) {
            this.bytesPerSecond = OptionalLong.of(rate);
            return this;
        }

        /**
         * Sets the reassignment engine. The default is the engine in {@code io.quorate:quorate-reassignment}, if it is on the class path.
         *
         * @param engine the engine, for example an engine that records its progress so that a reassignment can be resumed
         * @return this builder
         */
        public Builder reassigner(TopicReassigner engine) {
            this.reassigner = Objects.requireNonNull(engine, "engine");
            return this;
        }

        /**
         * Sets the clock. The default is {@link Time#system()}.
         *
         * @param clock the clock
         * @return this builder
         */
        public Builder time(Time clock) {
            this.time = clock;
            return this;
        }

        /**
         * Enables a {@link io.quorate.observe.ConnectionDiagnosis}, which reports why a start-up check cannot connect. An unresponsive port
         * then adds about 4 s to the check's timeout. {@code Quorate.connect} enables the diagnosis.
         *
         * @param clientSettings the settings that the {@code Admin} was created with
         * @return this builder
         */
        public Builder diagnoseWith(Map<String, ?> clientSettings) {
            this.diagnoses = Diagnoses.of(clientSettings);
            return this;
        }

        /**
         * Lets the reconciler take claims (expiring locks on nodes) when it changes replication factors. If anyone has called
         * {@link Claims#enable()} on the cluster, the reconciler can change replication factors only if you call this method.
         *
         * @param ofCluster the cluster's claims, from {@code Quorate.claims()}
         * @return this builder
         */
        public Builder claims(Claims ofCluster) {
            this.claims = Objects.requireNonNull(ofCluster, "ofCluster");
            return this;
        }

        /** {@return the reconciler} */
        public TopicReconciler build() {
            return new TopicReconciler(this);
        }
    }
}
