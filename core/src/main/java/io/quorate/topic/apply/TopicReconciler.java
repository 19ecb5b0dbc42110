// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.result.OperationResult;
import io.quorate.time.Time;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicReport;
import io.quorate.topic.TopicStep;
import io.quorate.topic.apply.ReplicaSteps.Occasion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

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
        this.replicas = new ReplicaSteps(
                builder.reassigner,
                factors -> new TopicReassigner.Request(
                        builder.admin, builder.callTimeout, builder.time, factors, builder.bytesPerSecond),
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
        return policies.validate(observer(policies).observe());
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
        return plan(observe(policies), mode, Set.of(consents), Occasion.ANY_TIME);
    }

    /**
     * Plans from what was read before. Changes nothing in the cluster.
     *
     * @param report what {@link #observe} returned
     * @param mode how much may be changed
     * @param consents the risks that somebody takes, topic by topic
     * @return the changes; {@link TopicChanges#explain(TopicReport)} says why each is made
     */
    public TopicChanges plan(TopicReport report, Mode mode, TopicConsent... consents) {
        return plan(report, mode, Set.of(consents), Occasion.ANY_TIME);
    }

    private TopicChanges plan(TopicReport report, Mode mode, Set<TopicConsent> consents, Occasion occasion) {
        return replicas.possible(report, report.plan(mode, consents), occasion);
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
        return apply(policies, mode, Set.of(consents), Occasion.ANY_TIME, calls());
    }

    private ReconcileResult apply(
            TopicPolicies policies, Mode mode, Set<TopicConsent> consents, Occasion occasion, AdminCalls calls) {
        ReconcileResult first = applyOnce(policies, mode, consents, occasion, calls);
        boolean hasNewReplicas = first.results().stream()
                .anyMatch(result -> result.step() instanceof TopicStep.ChangeReplicationFactor
                        && result.outcome() == StepResult.Outcome.DONE);
        // A higher min.insync.replicas waits for the replicas that it needs.
        return hasNewReplicas ? first.then(applyOnce(policies, mode, consents, occasion, calls)) : first;
    }

    private ReconcileResult applyOnce(
            TopicPolicies policies, Mode mode, Set<TopicConsent> consents, Occasion occasion, AdminCalls calls) {
        TopicReport before = observe(policies);
        TopicChanges changes = plan(before, mode, consents, occasion);
        if (changes.steps().isEmpty()) {
            return new ReconcileResult(before, changes, List.of(), before);
        }
        TopicChangeRun run = change(changes, calls);
        ClusterState after = finish(run, observer(policies));
        return new ReconcileResult(before, changes, run.results(), policies.validate(after));
    }

    private ClusterState finish(TopicChangeRun run, ClusterObserver observer) {
        ClusterState after = run.awaitUsable(observer, time, usableWithin);
        run.compareTopicsOfOthers(after);
        return run.reassign(replicas) ? run.awaitUsable(observer, time, usableWithin) : after;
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
        TopicChangeRun run = change(changes, calls());
        finish(run, observer(changes));
        return run.results();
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

    private TopicChangeRun change(TopicChanges changes, AdminCalls calls) {
        ClusterState now = observer(changes).observe();
        if (!now.clusterId().equals(changes.clusterId())) {
            throw new IllegalArgumentException("Did not change topics: the changes were planned for cluster "
                    + changes.clusterId() + ", and this is cluster " + now.clusterId() + ". Check bootstrap.servers.");
        }
        TopicChangeRun run = new TopicChangeRun(
                calls, changes, now, topics -> observer(topics::contains, topics, TopicChangeRun.configKeys(changes))
                        .observe());
        run.change();
        return run;
    }

    /**
     * Applies policies when an application starts, and deals with a cluster that cannot be reached as the start-up policy
     * says. Replicas are copied only if {@link Builder#reassignWithin} is set: else an application would wait for hours.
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
        AdminCalls calls = startUp instanceof StartUpPolicy.ContinueAndRetry
                ? calls()
                : calls().withQuotaWait(startUp instanceof StartUpPolicy.WaitUpTo wait ? wait.timeout() : usableWithin);
        return TopicStartUp.start(
                () -> apply(policies, mode, Set.of(consents), Occasion.START_UP, calls), mode, startUp, time);
    }

    private ClusterObserver observer(TopicPolicies policies) {
        ClusterObserver.Builder observer = observing(policies::concerns, policies.topics(), policies.configKeys());
        // Rules for the whole cluster, which concern any name, and patterns may apply to hidden topics.
        boolean openEnded = policies.concerns("")
                || policies.policies().stream()
                        .anyMatch(policy -> policy.topic().isEmpty());
        return (openEnded ? observer : observer.withoutVisibilityCheck()).build();
    }

    private ClusterObserver observer(TopicChanges changes) {
        Set<String> topics = TopicChangeRun.topics(changes);
        return observer(topics::contains, topics, TopicChangeRun.configKeys(changes));
    }

    private ClusterObserver observer(Predicate<String> wanted, Set<String> topics, Set<String> configKeys) {
        return observing(wanted, topics, configKeys).withoutVisibilityCheck().build();
    }

    private ClusterObserver.Builder observing(Predicate<String> wanted, Set<String> topics, Set<String> configKeys) {
        return ClusterObserver.builder(admin)
                .callTimeout(callTimeout)
                .time(time)
                .sections(EnumSet.of(Section.TOPICS, Section.TOPIC_CONFIGS, Section.FEATURES))
                .topics(wanted)
                .topicsByName(topics)
                .topicConfigKeys(configKeys);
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
