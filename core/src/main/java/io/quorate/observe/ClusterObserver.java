// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.Durations;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;

/**
 * Reads a cluster through {@code Admin} into a {@link ClusterState}. It changes nothing in the cluster.
 *
 * <pre>{@code
 * ClusterObserver observer = ClusterObserver.builder(admin)
 *         .sections(Set.of(Section.TOPICS)) // nothing else is read
 *         .build();
 * ClusterState state = observer.observe();
 * }</pre>
 *
 * <ol>
 *   <li>The brokers are read first, fenced ones too; the active controller is taken from the metadata quorum.
 *   <li>What brokers know by themselves is asked at the same time, topics in requests of at most 200, brokers one by one
 *       and only those that are online, each call with a deadline of its own.
 *   <li>What brokers must ask the active controller for comes last: where the quorum is lost, it would hold up the rest.
 *   <li>What does not come back is a gap in its section, never an empty section.
 * </ol>
 *
 * <p>A client with {@code bootstrap.controllers} sees the quorum and the features, also while no broker answers; what only brokers
 * tell is {@code UNSUPPORTED} then.
 *
 * <p>Run on Kafka 4.3.1; what an older release does not know is {@code UNSUPPORTED} in its section.
 * Thread-safe. The caller owns {@code Admin} and closes it.
 */
public final class ClusterObserver {
    private final AdminCalls calls;
    private final Time time;
    private final Set<Section> sections;
    private final Predicate<String> topics;
    private final Set<String> namedTopics;
    private final boolean listing;
    private final boolean checkVisibility;
    private final boolean assumeVisible;
    private final Set<String> topicConfigKeys;

    private ClusterObserver(Builder builder) {
        this.calls = new AdminCalls(builder.admin, builder.callTimeout);
        this.time = builder.time;
        this.sections = builder.sections.clone();
        this.topics = builder.topics;
        this.namedTopics = builder.namedTopics;
        this.listing = builder.listing;
        this.checkVisibility = builder.checkVisibility;
        this.assumeVisible = builder.assumeVisible;
        this.topicConfigKeys = builder.topicConfigKeys;
    }

    /**
     * Returns an observer with default settings.
     *
     * @param admin a client of the cluster; the caller closes it
     * @return the observer
     */
    public static ClusterObserver using(Admin admin) {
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
     * Reads the cluster once. Blocks for a few call time-outs at most, however many brokers do not answer.
     *
     * @return what was seen
     * @throws ClusterObservationException if no broker answers
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ClusterState observe() {
        var observedAt = time.now();
        BrokerReader.Registered registered = new BrokerReader(calls).read();
        ClusterState.Builder state =
                ClusterState.builder(registered.clusterId(), observedAt).brokers(registered.brokers());
        Set<Integer> online = state.build().onlineBrokers();

        // Admin has one request in flight to each broker. A broker that waits for a controller which is not there
        // would hold up what it knows by itself, so that comes first.
        Observed<Set<String>> listed =
                listing && readsTopics() ? calls.topics().names().observed("topics") : Observed.present(Set.of());
        askBrokers(registered.brokers(), online, listed, state).forEach(Runnable::run);
        TopicVisibility visibility = visibility(listed, state);
        state.topicVisibility(assumeVisible ? visibility.acknowledged() : visibility);
        askController(state).forEach(Runnable::run);
        return new ChangedTopics(calls, new TopicReader(calls, online), new ConfigReader(calls, topicConfigKeys))
                .resolve(state.build(), listed.orElse(Set.of()));
    }

    private boolean readsTopics() {
        return sections.contains(Section.TOPICS) || sections.contains(Section.TOPIC_CONFIGS);
    }

    private TopicVisibility visibility(Observed<Set<String>> listed, ClusterState.Builder state) {
        if (!checkVisibility || !listing || !sections.contains(Section.TOPICS)) {
            return TopicVisibility.unknown(new Gap("the check", Gap.Kind.NOT_ASKED, "it was not requested"));
        }
        if (listed.value().isEmpty()) {
            return TopicVisibility.unknown(listed.gaps().get(0));
        }
        VisibilityCheck check = new VisibilityCheck(calls, listed.value().get());
        return sections.contains(Section.LOG_DIRS)
                ? check.withLogDirs(state.build())
                : check.withoutLogDirs(state.build());
    }

    /** Sends every question that brokers answer by themselves, and returns what waits for each answer. */
    private List<Runnable> askBrokers(
            Observed<List<Broker>> registered,
            Set<Integer> online,
            Observed<Set<String>> listed,
            ClusterState.Builder state) {
        List<Runnable> answers = new ArrayList<>();
        ConfigReader configReader = new ConfigReader(calls, topicConfigKeys);
        if (readsTopics()) {
            answers.addAll(askTopics(online, listed, configReader, state));
        }
        if (sections.contains(Section.FEATURES)) {
            answers.add(into(state::features, new QuorumReader(calls).askFeatures()));
        }
        if (sections.contains(Section.BROKER_CONFIGS)) {
            answers.add(into(state::brokerConfigs, ofEach(registered, () -> configReader.askBrokers(online))));
            answers.add(into(state::clusterDefaults, configReader.askClusterDefaults()));
        }
        if (sections.contains(Section.LOG_DIRS)) {
            answers.add(into(state::logDirs, ofEach(registered, () -> new LogDirReader(calls).ask(online))));
        }
        return answers;
    }

    private List<Runnable> askTopics(
            Set<Integer> online, Observed<Set<String>> listed, ConfigReader configReader, ClusterState.Builder state) {
        TopicReader topicReader = new TopicReader(calls, online);

        if (listed.value().isEmpty()) {
            Gap unlisted = listed.gaps().get(0);
            state.topics(Observed.unavailable(unlisted)).topicConfigs(Observed.unavailable(unlisted));
            return List.of();
        }
        List<String> names =
                listed.value().get().stream().filter(topics).sorted().toList();
        Set<String> unlisted = new TreeSet<>(namedTopics);
        names.forEach(unlisted::remove);
        List<Runnable> answers = new ArrayList<>();
        if (sections.contains(Section.TOPICS)) {
            answers.add(into(state::topics, topicReader.askTopics(names, unlisted)));
        }
        if (sections.contains(Section.TOPIC_CONFIGS)) {
            answers.add(into(state::topicConfigs, configReader.askTopics(names, unlisted)));
        }
        return answers;
    }

    /** Sends every question that brokers forward to the active controller. */
    private List<Runnable> askController(ClusterState.Builder state) {
        List<Runnable> answers = new ArrayList<>();
        if (sections.contains(Section.QUORUM)) {
            answers.add(into(state::quorum, new QuorumReader(calls).askQuorum()));
        }
        if (sections.contains(Section.REASSIGNMENTS)) {
            answers.add(into(state::reassignments, new TopicReader(calls, Set.of()).askReassignments()));
        }
        return answers;
    }

    /** Asks each broker; where nobody tells which there are, nothing was seen of any. */
    private static <T> Supplier<Observed<T>> ofEach(
            Observed<List<Broker>> registered, Supplier<Supplier<Observed<T>>> question) {
        return registered.value().isPresent()
                ? question.get()
                : () -> Observed.unavailable(registered.gaps().get(0));
    }

    private static <T> Runnable into(Consumer<Observed<T>> section, Supplier<Observed<T>> answer) {
        return () -> section.accept(answer.get());
    }

    /** Builds a {@link ClusterObserver}. Not thread-safe. */
    public static final class Builder {
        private final Admin admin;
        private Duration callTimeout = Duration.ofSeconds(10);
        private Time time = Time.system();
        private EnumSet<Section> sections = EnumSet.allOf(Section.class);
        private Predicate<String> topics = name -> true;
        private Set<String> namedTopics = Set.of();
        private boolean listing = true;
        private boolean checkVisibility = true;
        private boolean assumeVisible;
        private Set<String> topicConfigKeys = Set.of();

        private Builder(Admin admin) {
            this.admin = Objects.requireNonNull(admin, "admin");
        }

        /**
         * Sets the deadline of each single call. If not set, 10 s: longer than a leader election, and short enough not to
         * wait for the default of {@code Admin}, 60 s, when a broker has just died.
         *
         * @param timeout more than zero
         * @return this builder
         * @throws IllegalArgumentException if it is not more than zero
         */
        public Builder callTimeout(Duration timeout) {
            this.callTimeout = Durations.positive("callTimeout", timeout);
            return this;
        }

        /**
         * Sets the clock. If not set, {@link Time#system()}.
         *
         * @param clock the clock
         * @return this builder
         */
        public Builder time(Time clock) {
            this.time = Objects.requireNonNull(clock, "clock");
            return this;
        }

        /**
         * Sets what is asked for beside the brokers. If not set, everything.
         *
         * @param wanted the sections
         * @return this builder
         */
        public Builder sections(Set<Section> wanted) {
            this.sections = wanted.isEmpty() ? EnumSet.noneOf(Section.class) : EnumSet.copyOf(wanted);
            return this;
        }

        /**
         * Sets which topics are asked for. If not set, all, internal ones too.
         *
         * @param wanted tells by name
         * @return this builder
         */
        public Builder topics(Predicate<String> wanted) {
            this.topics = Objects.requireNonNull(wanted, "wanted");
            return this;
        }

        /**
         * Sets topics that are asked for by name, also where the brokers do not list them: a listing leaves out what the
         * principal may not describe, so only an answer about the name tells denied from absent. If not set, none are.
         *
         * @param names the topics; one that does not exist is simply not seen, one that may not be described is a gap
         * @return this builder
         */
        public Builder topicsByName(Set<String> names) {
            this.namedTopics = Set.copyOf(names);
            return this;
        }

        /**
         * Asks for the topics of {@link #topicsByName} alone: the brokers list no others, which costs them much where there are
         * many. If not set, they do.
         *
         * @return this builder
         */
        public Builder withoutListing() {
            this.listing = false;
            return this;
        }

        /**
         * Sets which configs of topics are read beside those that decide about safety and those that are set on the topic.
         * If not set, no others.
         *
         * @param keys spelled as Kafka spells them
         * @return this builder
         */
        public Builder topicConfigKeys(Set<String> keys) {
            this.topicConfigKeys = Set.copyOf(keys);
            return this;
        }

        /**
         * Acknowledges that the principal may describe every topic, where that cannot be verified: without DESCRIBE on the cluster, or on a
         * service that reports neither log dirs nor ACLs. If not set, operations that could harm a hidden topic refuse there. Topics that are
         * known to be hidden are reported either way.
         *
         * @return this builder
         */
        public Builder assumeAllTopicsVisible() {
            this.assumeVisible = true;
            return this;
        }

        /**
         * Leaves {@link ClusterState#topicVisibility()} unknown, for frequent polls and for callers that need only some topics. If not set, it
         * is checked whenever topics are listed, which takes a few more requests unless log dirs are read anyway.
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
