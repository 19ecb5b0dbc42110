// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ClusterState;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.unit.Durations;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/**
 * Reads a cluster through {@code Admin} into a {@link ClusterState}. It changes nothing in the cluster. The state consists of sections,
 * such as the topics or the quorum. A gap describes data that could not be read, and gives the cause.
 *
 * <pre>{@code
 * ClusterObserver observer = ClusterObserver.builder(admin)
 *         .sections(Set.of(Section.TOPICS)) // nothing else is read
 *         .build();
 * ClusterState state = observer.observe();
 * }</pre>
 *
 * <ol>
 *   <li>The brokers are read first, including fenced ones. The active controller is taken from the metadata quorum.
 *   <li>Data that brokers serve locally is requested concurrently. Topics are requested in batches of at most 200, and each online broker
 *       is queried separately. Each call has its own timeout.
 *   <li>Requests that brokers forward to the active controller are sent last, because without a quorum these requests would delay the other
 *       requests.
 *   <li>If one of those requests timed out, or they took more than 2 s longer than those for topics, the brokers and topics are read again,
 *       because a broker may have been fenced and have left the ISRs during the wait. If a response to this second read is late, another
 *       broker is asked too. The reassignments are read again only if one was under way or a replica is out of sync.
 *   <li>A failed request is recorded as a {@link io.quorate.cluster.Gap} in the affected {@link Section} of the state. A section that could
 *       not be read is therefore never mistaken for an empty section.
 * </ol>
 *
 * <p>A client with {@code bootstrap.controllers} reads the quorum and the features even while all brokers are down. With such a client,
 * each section that only brokers serve has a gap of kind {@code UNSUPPORTED}. With any client, a section that the cluster's Kafka release
 * does not support has the same kind of gap.
 *
 * <p>This class is thread-safe. The caller owns {@code Admin} and closes it.
 */
public final class ClusterObserver {
    private final AdminCalls calls;
    private final Time time;
    private final @Nullable Duration timeout;
    private final Observation.Request request;

    private ClusterObserver(Builder builder) {
        this.calls = new AdminCalls(builder.admin, builder.callTimeout);
        this.time = builder.time;
        this.timeout = builder.timeout;
        this.request = new Observation.Request(
                builder.sections.clone(),
                new Observation.Topics(builder.topics, builder.namedTopics, builder.listing),
                new Observation.Configs(builder.topicConfigs, builder.topicConfigKeys),
                builder.checkVisibility,
                builder.assumeVisible);
    }

    /**
     * Returns a builder.
     *
     * @param admin a client of the cluster; the caller closes it
     * @return the builder
     */
    public static Builder builder(Admin admin) {
        return new Builder(FeatureContext.withDefaults(admin));
    }

    /**
     * Reads the cluster once. This method blocks for at most a few times the {@linkplain Builder#callTimeout call timeout}, regardless of
     * how many brokers do not respond. It never blocks for longer than {@link Builder#timeout}.
     *
     * @return the observed state
     * @throws ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ClusterState observe() {
        return new Observation(timeout == null ? calls : calls.within(timeout), request).read(time);
    }

    /** Builds a {@link ClusterObserver}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private final Admin admin;
        private Duration callTimeout;
        private @Nullable Duration timeout;
        private Time time;
        private EnumSet<Section> sections = EnumSet.allOf(Section.class);
        private Predicate<String> topics = name -> true;
        private Predicate<String> topicConfigs = name -> true;
        private Set<String> namedTopics = Set.of();
        private boolean listing = true;
        private boolean checkVisibility = true;
        private boolean assumeVisible;
        private Set<String> topicConfigKeys = Set.of();

        /**
         * For Quorate's own use. Call {@code ClusterObserver.builder(admin)} instead.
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
         * Sets the timeout of each call. The default is 10 s: longer than a leader election, but shorter than the 60 s that
         * {@code Admin} would wait for a broker that has just failed.
         *
         * @param timeout the timeout; must be positive
         * @return this builder
         * @throws IllegalArgumentException if it is not positive
         */
        public Builder callTimeout(Duration timeout) {
            this.callTimeout = Durations.requirePositive("callTimeout", timeout);
            return this;
        }

        /**
         * Sets the overall timeout of each {@link ClusterObserver#observe()}, including retries. The timeout is measured with the system
         * clock. A section that is not read in time is marked with a {@link io.quorate.cluster.Gap} of kind {@code UNREACHABLE}. If the
         * broker list is not read in time, {@code observe()} throws {@link ClusterObservationException}. If not set, only
         * {@link #callTimeout} applies.
         *
         * @param limit the timeout; must not be negative. If it is zero, no request is sent
         * @return this builder
         * @throws IllegalArgumentException if it is negative
         */
        public Builder timeout(Duration limit) {
            this.timeout = Durations.requireNotNegative("timeout", limit);
            return this;
        }

        /**
         * Sets the clock. The default is {@link Time#system()}.
         *
         * @param clock the clock
         * @return this builder
         */
        public Builder time(Time clock) {
            this.time = Objects.requireNonNull(clock, "clock");
            return this;
        }

        /**
         * Sets the sections to read in addition to the brokers. By default, all are read. The observer may read the features and broker
         * configs even if you leave them out, provided that the principal may read them. It does so if a topic has fewer replicas than its
         * {@code min.insync.replicas}: whether that topic accepts writes depends on the broker's Kafka release, which these two sections
         * reveal.
         *
         * @param wanted the sections
         * @return this builder
         */
        public Builder sections(Set<Section> wanted) {
            this.sections = wanted.isEmpty() ? EnumSet.noneOf(Section.class) : EnumSet.copyOf(wanted);
            return this;
        }

        /**
         * Sets the topics to read. By default, all are read, including internal ones.
         *
         * @param wanted a filter on topic names
         * @return this builder
         */
        public Builder topics(Predicate<String> wanted) {
            this.topics = Objects.requireNonNull(wanted, "wanted");
            return this;
        }

        /**
         * Sets topics to describe by name, even if the brokers do not list them. A listing omits topics that the principal may
         * not describe, so only a request by name distinguishes a denied topic from a missing one. The default is none.
         *
         * @param names the topics. A topic that does not exist is absent from the state, and a topic that the principal may not describe is
         *     reported as a {@link io.quorate.cluster.Gap}
         * @return this builder
         */
        public Builder topicsByName(Set<String> names) {
            this.namedTopics = Set.copyOf(names);
            return this;
        }

        /**
         * Reads only the topics that are passed to {@link #topicsByName}. This avoids listing all topics, which is expensive on a large
         * cluster. By default, topics are listed.
         *
         * @return this builder
         */
        public Builder withoutListing() {
            this.listing = false;
            return this;
        }

        /**
         * Sets the topics whose configs are read for {@link Section#TOPIC_CONFIGS}. The principal needs DESCRIBE_CONFIGS on each of these
         * topics. The configs of other topics are absent from the state, and their absence is not reported as a failed read. If no topic is
         * selected, no request is sent. If not set, the configs of all observed topics are read.
         *
         * @param wanted a filter on topic names
         * @return this builder
         */
        public Builder topicConfigs(Predicate<String> wanted) {
            this.topicConfigs = Objects.requireNonNull(wanted, "wanted");
            return this;
        }

        /**
         * Sets additional topic configs to read. The default is none. The observer already reads the configs that are set on the topic and
         * the configs that affect safety, such as {@code min.insync.replicas}.
         *
         * @param keys the Kafka names of the configs
         * @return this builder
         */
        public Builder topicConfigKeys(Set<String> keys) {
            this.topicConfigKeys = Set.copyOf(keys);
            return this;
        }

        /**
         * Declares that the principal is authorized to describe every topic. The observer cannot verify this if the principal lacks
         * DESCRIBE on the cluster, or if the cluster reports neither log dirs nor ACLs. In those cases, operations that could harm a hidden
         * topic refuse to run unless you call this method. If the observer finds a topic that ACLs hide,
         * {@link ClusterState#topicVisibility()} lists that topic as hidden even if you call this method.
         *
         * @return this builder
         */
        public Builder assumeAllTopicsVisible() {
            this.assumeVisible = true;
            return this;
        }

        /**
         * Skips the check for topics that ACLs hide from the principal, so {@link ClusterState#topicVisibility()} is unknown. Use this
         * method for frequent polls and for callers that need only some topics. By default, visibility is checked whenever topics are
         * listed. The check sends a few extra requests, unless the observer already reads the log dirs.
         *
         * @return this builder
         */
        public Builder withoutVisibilityCheck() {
            this.checkVisibility = false;
            return this;
        }

        /** {@return the observer} */
        public ClusterObserver build() {
            return new ClusterObserver(this);
        }
    }
}
