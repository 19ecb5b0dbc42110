// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.claim.HeldClaim;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.admin.ClusterPin;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.observe.Section;
import io.quorate.reassignment.durability.DurabilityStep;
import io.quorate.reassignment.plan.LogDirMove;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The calls that a run makes to a cluster, apart from those for throttles. {@link AdminGateway} sends them to brokers, and the tests have
 * an implementation that can fail at each call.
 */
public interface ClusterGateway {
    /** Whether a reassignment may change how many replicas a partition has (KIP-860). */
    enum FactorChange {
        ALLOWED,
        /** The controller refuses it, where it can (Kafka 4.1). */
        FORBIDDEN
    }

    ClusterState observe(Set<Section> sections, Predicate<String> topics);

    /** As {@link #observe}, without listing the other topics, and with the log dirs of only these brokers. */
    ClusterState observeOnly(Set<Section> sections, Set<String> topics, Set<Integer> brokers);

    /** Returns a value that is equal for all gateways to the same cluster. */
    default Object clusterKey(String clusterId) {
        return this;
    }

    /** Keeps the clients on this cluster until the pin is closed. */
    default ClusterPin pinTo(String clusterId) {
        return ClusterPin.NONE;
    }

    /** Claims nodes for a run, or the whole cluster if none is named. */
    default HeldClaim claim(Set<Integer> nodes, String purpose) {
        return HeldClaim.none();
    }

    /** Throws if a claim that the caller works under is lost. */
    default void requireParentClaims() {}

    /** Has the next call test the login, even if a recent one was rejected. It sends nothing, and any thread may call it. */
    default void requireFreshLoginAnswer() {}

    /** Returns a gateway that first runs a check, which may throw: one for each poll, and one for each change. */
    default ClusterGateway guarded(Runnable beforePoll, Runnable beforeWrite) {
        return this;
    }

    /** Checks whether the principal sees every topic. {@link #observe} does not, because polls use it. */
    TopicVisibility topicVisibility();

    /** Observes all topics together with their {@link #topicVisibility}, which then costs few requests, and none beside the log dirs. */
    ClusterState observeWithVisibility(Set<Section> sections);

    /** Reads the configs of online brokers. Leaves out those that cannot be read. */
    Map<Integer, BrokerSettings> brokerSettings(Set<Integer> brokers);

    /** Reads the configs of topics without listing the others. Leaves out those that cannot be read. */
    Map<String, ConfigSet> topicConfigs(Set<String> topics);

    /** Reads the oldest record of each partition. */
    Map<TopicPartition, OldestRecord> oldestRecords(Set<TopicPartition> partitions);

    /** Lists the partitions that are being reassigned, with a single request. */
    Set<TopicPartition> reassigning();

    /** Starts or cancels reassignments. Returns what was refused. */
    Map<TopicPartition, KafkaException> reassign(Map<TopicPartition, ReplicaTarget> targets, FactorChange factorChange);

    /** Asks for the election of preferred leaders. Returns the error of each partition that failed. */
    Map<TopicPartition, KafkaException> electPreferredLeaders(Set<TopicPartition> partitions);

    /** Asks brokers to put replicas into certain log dirs. Returns what was refused. */
    Map<LogDirMove, KafkaException> moveLogDirs(Collection<LogDirMove> moves);

    /** Returns the size and offset lag of each copy that brokers are making between their log dirs. */
    Map<LogDirMove, ReplicaInfo> futureReplicas(Set<Integer> brokers);

    /**
     * Reads {@code cordoned.log.dirs} as it is set on brokers themselves: empty where it is not. Brokers that do not know it,
     * before Kafka 4.3, are left out.
     */
    Map<Integer, Optional<String>> cordons(Set<Integer> brokers);

    /**
     * Sets {@code cordoned.log.dirs} of a broker (KIP-1066), or deletes it where the value is empty. {@code warnings} gets a text if the
     * broker does not confirm the change in time.
     */
    void cordon(int broker, Optional<String> logDirs, Consumer<String> warnings);

    /**
     * Sets {@code min.insync.replicas} of topics, of brokers, or as the default of the cluster (broker {@code ""}). The
     * controller then forgets the eligible leader replicas of all partitions that it is for (ClearElrRecord of 4.3.1), so it
     * is not called while one of them has replicas out of sync.
     */
    void setMinIsr(Map<ConfigResource, Integer> values);

    void addVoter(String clusterId, DurabilityStep.AddVoter voter);

    /** Removes a voter from the controller quorum. Does nothing if there is no such voter. */
    void removeVoter(String clusterId, int node, Uuid directory);

    /** Unregisters a broker. One that still runs would be shut out. */
    void unregister(int broker);

    /** Unregisters a controller, which needs Kafka 4.4. Does nothing if it is not registered. */
    void unregisterController(int node);
}
