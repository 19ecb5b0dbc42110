// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.Gap;
import io.quorate.internal.Durations;
import io.quorate.internal.admin.AdminCalls;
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
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Compares topics with their declarations, and creates or repairs them as far as you allow.
 *
 * <pre>{@code
 * TopicReconciler topics = quorate.topics();
 * TopicChanges changes = topics.plan(policies, Mode.CREATE_MISSING);
 * System.out.println(changes.describe()); // nothing has been changed yet
 * topics.applyPlan(changes).throwIfFailed();
 * }</pre>
 *
 * <ol>
 *   <li>It reads the topics, those with a policy by name: absent, denied and unreachable are three different answers.
 *   <li>It plans steps by {@link Mode} and consent. Nothing is ever deleted or created again.
 *   <li>Each step is refused if the topic is no longer what it was planned from. Brokers accept or reject each topic separately.
 *   <li>It waits until each topic can be written to: a leader, and in-sync replicas as {@code min.insync.replicas} wants.
 *   <li>In mode {@link Mode#REASSIGN}, it has replicas copied.
 *   <li>It reads again, and reports what is left.
 * </ol>
 *
 * <p>Any number of applications may do it at once: who comes second looks again. Run on Kafka 4.3.1 and 3.9.2;
 * {@code incrementalAlterConfigs} needs 2.3. Thread-safe. The caller owns {@code Admin} and closes it.
 */
public final class TopicReconciler {
    private final Admin admin;
    private final Duration callTimeout;
    private final Duration usableWithin;
    private final Time time;
    private final ReplicaSteps replicas;

    private TopicReconciler(Builder builder) {
        this.admin = builder.admin;
        this.callTimeout = builder.callTimeout;
        this.usableWithin = builder.usableWithin;
        this.time = builder.time;
        var bytesPerSecond = builder.bytesPerSecond;
        this.replicas = new ReplicaSteps(
                builder.reassigner,
                factors -> new TopicReassigner.Request(admin, callTimeout, time, factors, bytesPerSecond),
                builder.reassignWithin);
    }

    /**
     * Returns a reconciler with default settings.
     *
     * @param admin a client of the cluster; the caller closes it
     * @return the reconciler
     */
    public static TopicReconciler using(Admin admin) {
        return builder(admin).build();
    }

    /**
     * Returns a builder.
     *
     * @param admin a client of the cluster; the caller closes it
     * @return the builder
     */
    public static Builder builder(Admin admin) {
        return new Builder(admin);
    }

    /**
     * Reads the topics and compares them with what is declared. Changes nothing in the cluster.
     *
     * @param policies what is declared
     * @return every drift at once
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws IllegalArgumentException if the policies are for another cluster
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public TopicReport observe(TopicPolicies policies) {
        return TopicReads.complete(calls(), time).report(policies, Mode.VALIDATE);
    }

    /**
     * Reads the topics and plans what {@link #apply(TopicPolicies, Mode, TopicConsent...)} would do. Changes nothing in the
     * cluster.
     *
     * @param policies what is declared
     * @param mode how much may be changed
     * @param consents the risks that somebody takes, topic by topic
     * @return the changes, to be shown to somebody and given to {@link #apply(TopicChanges)}
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws IllegalArgumentException if the policies are for another cluster
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public TopicChanges plan(TopicPolicies policies, Mode mode, TopicConsent... consents) {
        return plan(observe(policies), mode, consents);
    }

    /**
     * Plans from what was read before, and leaves out what brokers would reject. Changes nothing in the cluster.
     *
     * @param report what {@link #observe} returned
     * @param mode how much may be changed
     * @param consents the risks that somebody takes, topic by topic
     * @return the changes; {@link TopicChanges#explain(TopicReport)} says why each is made
     */
    public TopicChanges plan(TopicReport report, Mode mode, TopicConsent... consents) {
        return validated(report, mode, Set.of(consents)).changes();
    }

    /**
     * Explains what {@link #plan(TopicReport, Mode, TopicConsent...)} plans, and says which steps brokers have not validated.
     *
     * @param report what {@link #observe} returned
     * @param mode how much may be changed
     * @param consents the risks that somebody takes, topic by topic
     * @return the plan for people and for pipelines
     */
    public PlanReport check(TopicReport report, Mode mode, TopicConsent... consents) {
        return validated(report, mode, Set.of(consents)).explain();
    }

    private ValidatedPlan validated(TopicReport report, Mode mode, Set<TopicConsent> consents) {
        return ValidatedPlan.of(
                calls(), report, replicas.possible(report, report.plan(mode, consents), Occasion.ANY_TIME));
    }

    /**
     * Reads the topics, changes what may be changed, and reads again. Blocks until the changed topics can be used, at most
     * as long as {@link Builder#usableWithin} says. Copies of replicas ({@link Mode#REASSIGN}) continue after it, unless {@link
     * Builder#reassignWithin} is set: {@link #reassignment()} has them, and {@code Admin} must stay open.
     *
     * @param policies what is declared
     * @param mode how much may be changed
     * @param consents the risks that somebody takes, topic by topic
     * @return what was found, done and left
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws IllegalArgumentException if the policies are for another cluster
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ReconcileResult apply(TopicPolicies policies, Mode mode, TopicConsent... consents) {
        return run(TopicReads.complete(calls(), time)).apply(policies, mode, Set.of(consents), Occasion.ANY_TIME);
    }

    /**
     * Returns the replicas that {@link Mode#REASSIGN} has begun to copy or to drop: wait for them, see how far they are, cancel.
     *
     * @return what this reconciler has begun last, ended or not; empty if nothing
     */
    public Optional<TopicReassignment> reassignment() {
        return replicas.running();
    }

    /**
     * Makes changes that were planned before, perhaps by somebody else and looked at by a person.
     *
     * @param changes what was planned
     * @return what became of each step, in their order; a step whose topic is no longer what it was planned from is refused
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws IllegalArgumentException if they were planned for another cluster
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public List<StepResult> apply(TopicChanges changes) {
        return run(TopicReads.complete(calls(), time)).apply(changes);
    }

    /**
     * Like {@link #apply(TopicChanges)}, with one result for the whole plan.
     *
     * @param changes the plan
     * @return a success if every step was done and the plan left no violation out
     */
    public OperationResult applyPlan(TopicChanges changes) {
        List<OperationResult> results = new ArrayList<>(apply(changes));
        changes.leftOut()
                .forEach(left -> results.add(OperationResult.ofFailures(List.of(new Gap(
                        left.drift().topic(),
                        Gap.Kind.NOT_ASKED,
                        left.drift().describe() + " (" + left.reason() + ")")))));
        return OperationResult.allOf(results);
    }

    private AdminCalls calls() {
        return new AdminCalls(admin, callTimeout);
    }

    private ReconcileRun run(TopicReads reads) {
        return new ReconcileRun(reads, replicas, time, usableWithin);
    }

    /**
     * Checks the topics of an application that is starting, and logs the warnings. Changes nothing in the cluster. See {@link #ensure}.
     *
     * @param policies what the application needs
     * @param timeout the limit for the whole check
     * @return the result, which may have warnings
     * @throws io.quorate.topic.TopicsViolatedException if a difference would harm the application
     */
    public StartUpResult require(TopicPolicies policies, Duration timeout) {
        return require(policies, Mode.VALIDATE, timeout);
    }

    /**
     * Like {@link #require(TopicPolicies, Duration)}, and changes what the mode allows without a consent.
     *
     * @param policies what the application needs
     * @param mode how much may be changed
     * @param timeout the limit for the whole check
     * @return the result, which may have warnings
     */
    public StartUpResult require(TopicPolicies policies, Mode mode, Duration timeout) {
        StartUpResult result = ensure(policies, mode, timeout).throwIfFailed();
        if (result.hasWarnings()) {
            LoggerFactory.getLogger(TopicReconciler.class).warn(result.describe());
        }
        return result;
    }

    /**
     * Checks the topics of an application that is starting, and changes what the mode allows. It reads only what is declared, so a
     * producer's or consumer's ACLs are enough. Transient errors are retried within the timeout. To get past a frozen broker, the
     * client needs a {@code request.timeout.ms} of about a sixth of it.
     *
     * @param policies what the application needs
     * @param mode how much may be changed
     * @param timeout the limit for the whole check, apart from {@link Builder#reassignWithin}
     * @param consents the accepted risks, topic by topic
     * @return the result, to be checked by the caller
     * @throws io.quorate.observe.ClusterObservationException if no broker responds in time, or the login fails
     * @throws IllegalArgumentException if the policies are for another cluster; nothing was changed then
     */
    public StartUpResult ensure(TopicPolicies policies, Mode mode, Duration timeout, TopicConsent... consents) {
        TopicReads reads = startUpReads(mode, timeout);
        ReconcileResult result = TopicStartUp.start(
                        () -> run(reads).apply(policies, mode, Set.of(consents), Occasion.START_UP),
                        StartUpRetry.confirming(policies, mode),
                        StartUpPolicy.waitUpTo(reads.waitAtMost(timeout).plusMillis(1)),
                        time)
                .result()
                .orElseThrow();
        return new StartUpResult(policies, result, policies::isHarmful, reads.nearestNames(result.after()));
    }

    /**
     * Looks for mistakes around the topics that an application uses without declaring them. Changes nothing in the cluster.
     *
     * @param usage what the application uses
     * @param timeout the limit for all calls together
     * @return warnings, and policies that would declare the topics
     * @throws io.quorate.observe.ClusterObservationException if no broker responds in time, or the login fails
     */
    public TopicInspection inspect(TopicUsage usage, Duration timeout) {
        return new TopicInspector(usage, startUpReads(Mode.VALIDATE, timeout)).inspect();
    }

    private TopicReads startUpReads(Mode mode, Duration timeout) {
        return TopicReads.atStartUp(calls(), time)
                .within(Durations.positive("timeout", timeout)
                        .plus(mode == Mode.REASSIGN ? replicas.within() : Duration.ZERO));
    }

    /**
     * Applies policies when an application starts, and deals with a cluster that cannot be reached as the start-up policy
     * says. Its result is strict; {@link #require} tolerates harmless differences. Replicas are copied only if {@link Builder#reassignWithin} is set: else an application would wait for hours.
     *
     * @param policies what is declared
     * @param mode how much may be changed
     * @param startUp what to do while the cluster cannot be reached
     * @param consents the risks that somebody takes, topic by topic
     * @return a handle: completed already unless the policy continues in the background
     * @throws io.quorate.observe.ClusterObservationException if no broker answers and the policy is to fail, or
     *     the time is over
     * @throws IllegalArgumentException if the policies are for another cluster
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public TopicStartUp start(TopicPolicies policies, Mode mode, StartUpPolicy startUp, TopicConsent... consents) {
        TopicReads reads = startUp instanceof StartUpPolicy.WaitUpTo wait
                ? startUpReads(mode, wait.timeout())
                : TopicReads.atStartUp(
                        startUp instanceof StartUpPolicy.FailFast ? calls().withQuotaWait(usableWithin) : calls(),
                        time);
        return TopicStartUp.start(
                () -> run(reads).apply(policies, mode, Set.of(consents), Occasion.START_UP),
                StartUpRetry.waitingForTopics(mode),
                startUp instanceof StartUpPolicy.WaitUpTo wait
                        ? StartUpPolicy.waitUpTo(
                                reads.waitAtMost(wait.timeout()).plusMillis(1))
                        : startUp,
                time);
    }

    /** Builds a {@link TopicReconciler}. Not thread-safe. */
    public static final class Builder {
        private final Admin admin;
        private Duration callTimeout = Duration.ofSeconds(10);
        private Duration usableWithin = Duration.ofSeconds(30);
        private Time time = Time.system();
        private Duration reassignWithin = Duration.ZERO;
        private OptionalLong bytesPerSecond = OptionalLong.empty();
        private @Nullable TopicReassigner reassigner;

        private Builder(Admin admin) {
            this.admin = Objects.requireNonNull(admin, "admin");
        }

        /**
         * Sets the deadline of each single call. If not set, 10 s: longer than a leader election.
         *
         * @param timeout more than zero
         * @return this builder
         */
        public Builder callTimeout(Duration timeout) {
            this.callTimeout = timeout;
            return this;
        }

        /**
         * Sets how long to wait until changed topics can be used. If not set, 30 s: as long as Kafka's clients wait for an
         * answer ({@code request.timeout.ms}).
         *
         * @param timeout zero does not wait
         * @return this builder
         */
        public Builder usableWithin(Duration timeout) {
            this.usableWithin = timeout;
            return this;
        }

        /**
         * Sets how long to wait until replicas are copied, which {@link Mode#REASSIGN} begins. What is not done by then continues. If
         * not set, {@code apply} does not wait, and {@code start} begins none.
         *
         * @param timeout zero does not wait
         * @return this builder
         */
        public Builder reassignWithin(Duration timeout) {
            this.reassignWithin = timeout;
            return this;
        }

        /**
         * Sets how much each broker may send, and how much receive, when replicas are copied. If not set, there is no throttle. If the process is
         * killed it stays on the brokers: a journal helps ({@code TopicReplicas}), or {@code ThrottleJanitor} removes it.
         *
         * @param rate in bytes per second; must be more than producers write to these topics
         * @return this builder
         */
        public Builder reassignmentThrottle(long rate) {
            this.bytesPerSecond = OptionalLong.of(rate);
            return this;
        }

        /**
         * Sets what copies replicas. If not set, that of {@code io.quorate:quorate-reassignment}, if it is on the class path.
         *
         * @param engine for example one that keeps a journal
         * @return this builder
         */
        public Builder reassigner(TopicReassigner engine) {
            this.reassigner = Objects.requireNonNull(engine, "engine");
            return this;
        }

        /**
         * Sets the clock. If not set, {@link Time#system()}.
         *
         * @param clock the clock
         * @return this builder
         */
        public Builder time(Time clock) {
            this.time = clock;
            return this;
        }

        /** {@return the reconciler} */
        public TopicReconciler build() {
            return new TopicReconciler(this);
        }
    }
}
