// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import io.quorate.error.JournalException;
import io.quorate.error.JournalInUseException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.claim.Lease;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.internal.topics.JournalTopics;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A journal that stores the progress of reassignment plans in a compacted, single-partition Kafka topic. Any machine can therefore resume a
 * plan that another machine began. Each record has a unique key, so compaction does not remove it. When a plan has ended, the journal
 * deletes the plan's records by writing tombstones. Opening the journal reads the whole topic, which contains the unfinished plans and any
 * deleted records that compaction has not yet removed.
 *
 * <p>One process at a time owns a cluster's journal. Ownership is a {@linkplain Builder#lease(Duration) lease}, which expires unless the
 * owner renews it by writing to the topic. A second process that opens the journal waits for the lease to expire, and gets a
 * {@link JournalInUseException} if the lease is renewed. If the lease expires, the second process takes over and fences the earlier
 * owner's transactional producer. If the earlier owner was paused rather than terminated, it detects the takeover before its next write. An
 * owner whose build of Quorate writes no lease cannot be waited for, so a second process fences it without
 * waiting. The journal reads only committed records from the topic.
 *
 * <p>An owner whose lease has expired because it cannot reach the journal keeps watching its copies. If it has to change the cluster before
 * the journal is back, its run fails and can be resumed. It still cancels its own copies if it halts, if they would fill a disk, or if its
 * caller stops it.
 *
 * <p>The {@code transactional.id} is {@code quorate-reassignment-} followed by the id of the cluster whose partitions are reassigned. For
 * any topic but the default one, a slash and the topic's name follow, so journals in different topics do not fence each other. A journal
 * still uses the shorter id, and so fences a run in the default topic, if its principal may use only that id, or to fence an
 * earlier owner that may have used it: one that has written the last record with it or, in an empty journal, one whose expired lease
 * does not say that it had the longer id. A tool that knows only the shared id cannot fence the longer one, so update all tools that
 * share a topic together.
 *
 * <p>If the topic does not exist, the journal creates it with one partition and three replicas. If the cluster has fewer than three
 * brokers, the topic gets one replica per broker. The topic's {@code min.insync.replicas} is one less than its replication factor, but at
 * least 1. Unclean leader election is disabled. A durability run creates the topic as its policy asks, if these values do not meet it.
 * Thread-safe.
 *
 * <p>To keep journals in different topics independent, allow {@code WRITE} on transactional ids with the prefix
 * {@code quorate-reassignment-}. The journal creates {@code __transaction_state} if it is missing. Without {@code CREATE} on that topic, it
 * gets the brokers' defaults, so plan again after a durability run.
 */
public final class TopicJournal implements ReassignmentJournal {
    private static final Logger LOGGER = LoggerFactory.getLogger(TopicJournal.class);
    static final String DEFAULT_TOPIC = "__quorate_reassignment";

    static {
        JournalTopics.register(TopicJournal.class, TopicJournal::createTopicsFor);
    }

    private final JournalTopic topic;
    private final Duration lease;

    private TopicJournal(Builder builder) {
        this.lease = builder.lease;
        this.topic =
                new JournalTopic(Map.copyOf(builder.clientConfig), builder.topic, builder.callTimeout, builder.time);
    }

    /**
     * Returns a builder.
     *
     * @param clientConfig the client settings for the cluster that has the topic: {@code bootstrap.servers} and any security settings. This
     *     cluster may be different from the one whose partitions are reassigned.
     * @return a builder
     */
    public static Builder builder(Map<String, Object> clientConfig) {
        return new Builder(clientConfig);
    }

    @Override
    public JournalSession open(String clusterId, String planId) {

        topic.ensureCompactedTopic();
        return TopicSession.open(topic, clusterId, planId, lease);
    }

    /**
     * Durability runs call this through {@link JournalTopics} before they open the journal.
     * Opening creates the journal's topic, and makes Kafka
     * create {@code __transaction_state}, with defaults that may not meet the run's policy. This method creates such a topic as the policy
     * asks, if the policy covers it and the journal is in the given cluster. It never changes an existing topic. A failure is only logged,
     * because opening the journal needs fewer permissions.
     *
     * @param clusterId the cluster that the policy is for
     * @param policy the policy of the run
     */
    void createTopicsFor(String clusterId, DurabilityPolicy policy) {
        try {
            topic.createTopicsFor(clusterId, policy);
        } catch (JournalException e) {
            LOGGER.warn(
                    "Could not create the topics that the journal needs as the durability policy asks. If the run ends without"
                            + " meeting the policy, plan again: {}",
                    e.getCause() instanceof KafkaException cause ? AdminErrors.reason(cause) : e.getMessage());
        }
    }

    @Override
    public List<String> unfinished(String clusterId) {
        Map<String, JournalState> plans = new LinkedHashMap<>();
        topic.read(clusterId, topic.endOffset())
                .forEach((key, entry) -> plans.computeIfAbsent(key.planId(), id -> new JournalState())
                        .accept(entry.record()));
        plans.values().removeIf(JournalState::isSettled);
        return List.copyOf(plans.keySet());
    }

    /** Builds a {@link TopicJournal}. */
    public static final class Builder {
        private final Map<String, Object> clientConfig;
        private String topic = DEFAULT_TOPIC;
        private Duration callTimeout = Duration.ofSeconds(30);
        private Time time = Time.system();
        private Duration lease = Lease.DEFAULT_EXPIRY;

        private Builder(Map<String, Object> clientConfig) {
            this.clientConfig = Objects.requireNonNull(clientConfig, "clientConfig");
        }

        /**
         * Sets the topic.
         *
         * @param topic the topic's name. The {@code cleanup.policy} of an existing topic must be exactly {@code compact}. The default is
         *     {@code __quorate_reassignment}.
         * @return this builder
         */
        public Builder topic(String topic) {
            this.topic = Objects.requireNonNull(topic, "topic");
            return this;
        }

        /**
         * Sets how long each call to the brokers may take.
         *
         * @param callTimeout the timeout; must be at least one second. The default is 30 s.
         * @return this builder
         * @throws IllegalArgumentException if the timeout is less than one second
         */
        public Builder callTimeout(Duration callTimeout) {
            if (callTimeout.compareTo(Duration.ofSeconds(1)) < 0) {
                throw new IllegalArgumentException("The call timeout must be at least 1 s, not " + callTimeout);
            }
            this.callTimeout = callTimeout;
            return this;
        }

        /**
         * Sets how long a lease lasts if the owner does not renew it. After that time, another process can take over. If the owner has
         * crashed, {@code open} waits up to that long.
         *
         * @param duration the duration of the lease; must be at least 3 s. The default is 30 s.
         * @return this builder
         */
        public Builder lease(Duration duration) {
            this.lease = Lease.requireValidExpiry(duration);
            return this;
        }

        /**
         * Sets the clock used for waiting.
         *
         * @param time the clock. The default is the system clock.
         * @return this builder
         */
        public Builder time(Time time) {
            this.time = Objects.requireNonNull(time, "time");
            return this;
        }

        /** {@return the journal} Nothing is created or read yet. */
        public TopicJournal build() {
            return new TopicJournal(this);
        }
    }
}
