// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.internal.run.ListenerCertificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Empty or simplified answers for what the simulation does not model. */
interface PartialGateway extends ClusterGateway {

    @Override
    default ClusterState observeAll() {
        return observe();
    }

    @Override
    default boolean answers(int brokerId, Duration limit) {
        return answers(brokerId);
    }

    @Override
    default boolean acceptsNewLogin(int brokerId) {
        return false;
    }

    @Override
    default boolean refusesNewLogin(int brokerId) {
        return false;
    }

    @Override
    default Map<TopicPartition, Long> highWatermarksWithin(Set<TopicPartition> partitions, Duration limit) {
        return highWatermarks(partitions);
    }

    @Override
    default Map<String, String> overriddenSettings(int brokerId, Set<String> keys) {
        return Map.of();
    }

    @Override
    default Observed<Set<TopicPartition>> futureReplicas(int brokerId) {
        return Observed.of(Set.of(), List.of());
    }

    @Override
    default Optional<ListenerCertificate> certificate(Endpoint listener) {
        return Optional.empty();
    }

    @Override
    default List<String> brokersNotFollowing(Set<Integer> brokerIds) {
        return List.of();
    }

    @Override
    default void deleteProbeTopic() {}

    @Override
    default List<String> metricsSubscriptions() {
        return List.of();
    }
}
