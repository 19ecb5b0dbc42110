// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.probe;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.error.KafkaOperationException;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.connection.ClientContext;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.connection.Diagnoser;
import io.quorate.internal.connection.Diagnoses;
import io.quorate.internal.connection.PollingAdmin;
import io.quorate.internal.text.Text;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.ClusterWatch;
import io.quorate.observe.Section;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/**
 * Writes one record to each broker with {@code acks=all}, reads it back, and measures both latencies. This detects a broker that is
 * registered but hung, which metadata does not show.
 *
 * <p>The probe topic has one partition for each broker, and that broker normally leads the partition. Only {@link #prepareTopic} creates
 * the topic. Each record has 8 bytes and is deleted after 10 minutes. At one probe per second, each replica of a partition therefore stores
 * less than 100 kB, in at most two segments of 1 MiB.
 *
 * <p>Thread-safe: concurrent runs execute one at a time.
 */
public final class BrokerProbe implements AutoCloseable {
    private final Map<String, Object> configs;
    private final String topic;
    private final Duration timeout;
    private final Time time;
    private final PollingAdmin admin;
    /** The partition count to wait for at the next run, because the topic was just created or grown; otherwise 0. */
    private int awaitedPartitions;

    private @Nullable ProbeClients clients;

    private BrokerProbe(Builder builder) {
        this.configs = Diagnoses.attachTo(builder.configs);
        this.topic = builder.topic;
        this.timeout = builder.timeout;
        this.time = builder.time;
        this.admin = new PollingAdmin("probe", () -> configs, timeout);
    }

    /**
     * Returns a builder.
     *
     * @param clientConfigs {@code bootstrap.servers} and any security settings; the probe sets all other client configs
     * @return the builder
     */
    public static Builder builder(Map<String, Object> clientConfigs) {
        return new Builder(clientConfigs);
    }

    /**
     * Creates the probe topic, or adds partitions for new brokers. Changes nothing if the topic already has a partition for each online
     * broker. Call it once, and again after you add brokers or lift a cordon: a cordoned broker gets no new replica, and so is not probed
     * unless it has a partition already.
     *
     * @return a human-readable summary of the changes
     * @throws KafkaOperationException if the topic could not be created
     * @throws OperationInterruptedException if the thread is interrupted
     */
    public synchronized String prepareTopic() {
        ProbeTopic prepared = new ProbeTopic(topic, timeout);
        String summary = prepared.prepare(admin.getOrCreate());
        awaitedPartitions = Math.max(awaitedPartitions, prepared.requestedPartitions());
        return summary;
    }

    /**
     * Sends a record to each online broker and reads it back. This method blocks for at most a few times the configured
     * {@linkplain Builder#timeout timeout}. The first run opens the connections, so it takes longer.
     *
     * @return a result for each online broker
     * @throws OperationInterruptedException if the thread is interrupted
     */
    public synchronized ProbeReport run() {
        Instant at = time.now();
        try {
            return run(at, admin.poll(this::observeTopic));
        } catch (OperationInterruptedException e) {
            throw e;
        } catch (RuntimeException e) {
            closeClients();
            return new ProbeReport(
                    at,
                    List.of(),
                    Optional.of("Could not run the probe: "
                            + AdminErrors.gap("cluster", e).describe()));
        }
    }

    private ProbeReport run(Instant at, ClusterState state) {
        Optional<Topic> seen = state.topic(topic);
        if (seen.isEmpty()) {
            String why = state.topics().gaps().stream()
                    .findFirst()
                    .map(Gap::describe)
                    .orElse("it does not exist");
            return new ProbeReport(
                    at,
                    List.of(),
                    Optional.of("Could not run the probe: topic " + topic + " is unavailable (" + why
                            + "). Call prepareTopic() once."));
        }
        Map<Integer, Integer> led = new TreeMap<>();
        for (Partition partition : seen.get().partitions()) {
            if (!partition.isOffline()) {
                led.putIfAbsent(partition.leader(), partition.index());
            }
        }
        List<BrokerAnswer> answers = new ArrayList<>();
        boolean isFirst = clients == null;
        Map<Integer, BrokerAnswer> measured = clients().run(led);
        if (measured.values().stream().noneMatch(BrokerAnswer.Answered.class::isInstance) && !isFirst) {
            // No broker answered, so the clients may hold addresses that are gone: replace them at the next run. New
            // clients get a second run first, because connecting takes time.
            closeClients();
        }
        for (Broker broker : state.brokers().orElse(List.of())) {
            if (broker.isOnline()) {
                BrokerAnswer answer = measured.get(broker.nodeId());
                answers.add(answer == null ? leadsNothing(broker.nodeId(), seen.get()) : answer);
            }
        }
        return new ProbeReport(at, withDiagnosis(answers), Optional.empty());
    }

    /**
     * Adds a diagnosis of the connection to the failed answers. Waits only half the timeout for it, so that the report of a hung broker is
     * not delayed long; a slower diagnosis continues and serves the next run.
     */
    private List<BrokerAnswer> withDiagnosis(List<BrokerAnswer> answers) {
        if (answers.stream().noneMatch(BrokerAnswer.Failed.class::isInstance)) {
            return answers;
        }
        Optional<Diagnoser.Fault> fault =
                Diagnoses.of(configs).diagnose(ClientContext.DIAGNOSIS_MAX_AGE, timeout.dividedBy(2));
        return answers.stream()
                .map(answer -> fault.isPresent() && answer instanceof BrokerAnswer.Failed failed
                        ? new BrokerAnswer.Failed(
                                failed.nodeId(),
                                failed.after(),
                                fault.get().diagnosis().addTo(failed.cause()))
                        : answer)
                .toList();
    }

    private BrokerAnswer leadsNothing(int nodeId, Topic seen) {
        if (seen.replicaGap().isPresent()) {
            return new BrokerAnswer.LeadsNothing(
                    nodeId, "the cluster does not report replicas, so no partition can be assigned to it");
        }
        return seen.partitions().stream()
                .filter(partition -> partition.preferredLeader() == nodeId)
                .findFirst()
                .map(own -> new BrokerAnswer.LeadsNothing(
                        nodeId,
                        seen.topicPartition(own.index()) + " is "
                                + (own.isOffline() ? "offline" : "currently led by broker " + own.leader())))
                .orElseGet(() -> new BrokerAnswer.LeadsNothing(
                        nodeId,
                        "topic " + topic
                                + " has no partition for it; call prepareTopic(), which skips a cordoned broker"));
    }

    /** Reads the brokers and the probe topic. Once after the topic was created or grown, first waits until its partitions have leaders. */
    private ClusterState observeTopic(Admin client) {
        ClusterObserver observer = ClusterObserver.builder(client)
                .callTimeout(timeout)
                .withoutVisibilityCheck()
                .sections(Set.of(Section.TOPICS))
                .topics(topic::equals)
                .time(time)
                .build();
        int partitions = awaitedPartitions;
        awaitedPartitions = 0;
        if (partitions > 0) {
            // Brokers hear of a new topic one after the other.
            try {
                return ClusterWatch.using(observer).await(state -> unmetTopicConditions(state, partitions), timeout);
            } catch (OperationInterruptedException e) {
                throw e;
            } catch (KafkaOperationException _) {
                return observer.observe();
            }
        }
        return observer.observe();
    }

    private List<String> unmetTopicConditions(ClusterState state, int partitions) {
        boolean ready = state.topic(topic)
                .filter(seen -> seen.partitionCount() >= partitions
                        && seen.partitions().stream().noneMatch(Partition::isOffline))
                .isPresent();
        return ready
                ? List.of()
                : List.of("topic " + topic + " does not have " + Text.count(partitions, "partition")
                        + " with a leader yet");
    }

    private ProbeClients clients() {
        ProbeClients current = clients;
        if (current == null) {
            current = new ProbeClients(ClientSettings.of(configs), topic, timeout, time);
            clients = current;
        }
        return current;
    }

    /** Closes the clients; a later run creates new ones. The topic stays. */
    @Override
    public synchronized void close() {
        try {
            closeClients();
        } finally {
            admin.close(timeout);
        }
    }

    private void closeClients() {
        ProbeClients current = clients;
        clients = null;
        if (current != null) {
            current.close();
        }
    }

    /** Builds a {@link BrokerProbe}. Not thread-safe. */
    public static final class Builder {
        private final Map<String, Object> configs;
        private String topic = "quorate-probe";
        private Duration timeout = Duration.ofSeconds(5);
        private Time time = Time.system();

        private Builder(Map<String, Object> clientConfigs) {
            this.configs = new HashMap<>(clientConfigs);
        }

        /**
         * Sets the topic. The default is {@code quorate-probe}.
         *
         * @param name the topic name; no other client should write to the topic
         * @return this builder
         */
        public Builder topic(String name) {
            this.topic = Objects.requireNonNull(name, "name");
            return this;
        }

        /**
         * Sets how long a record may take to be written and read back. The default is 5 s.
         *
         * @param longest the timeout; must be at least 100 ms
         * @return this builder
         * @throws IllegalArgumentException if the timeout is less than 100 ms
         */
        public Builder timeout(Duration longest) {
            if (longest.compareTo(Duration.ofMillis(100)) < 0) {
                throw new IllegalArgumentException("timeout must be at least 100 ms, but is " + longest);
            }
            this.timeout = longest;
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

        /** {@return the probe, which does not connect until it is run} */
        public BrokerProbe build() {
            return new BrokerProbe(this);
        }
    }
}
