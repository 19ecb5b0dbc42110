// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.claim.Claims;
import io.quorate.claim.HeldClaim;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.group.ConsumerGroup;
import io.quorate.internal.BrokerSettings;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.internal.run.ClusterGateway.FeatureChange;
import io.quorate.upgrade.internal.run.ListenerCertificate;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.PinChange;
import io.quorate.upgrade.version.DetectedVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Reads the quorum from the controllers, because brokers that use ZooKeeper cannot describe it. */
final class MigrationGateway implements ClusterGateway {
    private final ClusterGateway brokers;
    private final Supplier<Observed<MetadataQuorum>> quorum;

    MigrationGateway(ClusterGateway brokers, Supplier<Observed<MetadataQuorum>> quorum) {
        this.brokers = brokers;
        this.quorum = quorum;
    }

    @Override
    public ClusterState observe() {
        return brokers.observe().toBuilder().quorum(quorum.get()).build();
    }

    @Override
    public ClusterState observeAll() {
        return brokers.observeAll().toBuilder().quorum(quorum.get()).build();
    }

    @Override
    public ClusterState observeReplicas() {
        return brokers.observeReplicas().toBuilder().quorum(quorum.get()).build();
    }

    @Override
    public ClusterState observeBrokers() {
        return brokers.observeBrokers();
    }

    @Override
    public ClusterState observeVisibility() {
        return brokers.observeVisibility();
    }

    @Override
    public Observed<List<String>> ignoredDefaults(int brokerId) {
        return brokers.ignoredDefaults(brokerId);
    }

    @Override
    public Observed<Map<Integer, BrokerSettings>> brokerSettings() {
        return brokers.brokerSettings();
    }

    @Override
    public Map<String, Instant> oldestRecords(Collection<Topic> topics) {
        return brokers.oldestRecords(topics);
    }

    @Override
    public Optional<Map<TopicPartition, Long>> logSizes(int brokerId) {
        return brokers.logSizes(brokerId);
    }

    @Override
    public OptionalLong bytesBehind(int brokerId, ClusterState state) {
        return brokers.bytesBehind(brokerId, state);
    }

    @Override
    public boolean answers(int brokerId) {
        return brokers.answers(brokerId);
    }

    @Override
    public boolean answers(int brokerId, Duration limit) {
        return brokers.answers(brokerId, limit);
    }

    @Override
    public Optional<String> loginFailure(int brokerId, Duration limit) {
        return brokers.loginFailure(brokerId, limit);
    }

    @Override
    public Optional<String> denial(int brokerId, Duration limit) {
        return brokers.denial(brokerId, limit);
    }

    @Override
    public Map<String, Optional<String>> staticSettings(int brokerId, Set<String> keys) {
        return brokers.staticSettings(brokerId, keys);
    }

    @Override
    public Map<TopicPartition, Long> highWatermarks(Set<TopicPartition> partitions) {
        return brokers.highWatermarks(partitions);
    }

    @Override
    public Map<TopicPartition, Long> highWatermarksWithin(Set<TopicPartition> partitions, Duration limit) {
        return brokers.highWatermarksWithin(partitions, limit);
    }

    @Override
    public Map<TopicPartition, Integer> leaderEpochs(Set<TopicPartition> partitions) {
        return brokers.leaderEpochs(partitions);
    }

    @Override
    public Map<Integer, DetectedVersion> versions(Set<Integer> nodeIds) {
        return brokers.versions(nodeIds);
    }

    @Override
    public Map<TopicPartition, KafkaException> electPreferredLeaders(Set<TopicPartition> partitions) {
        return brokers.electPreferredLeaders(partitions);
    }

    @Override
    public Observed<Map<String, Integer>> finalizedFeatures(int brokerId) {
        return brokers.finalizedFeatures(brokerId);
    }

    @Override
    public void changeFeature(String feature, int level, FeatureChange how) {
        throw new IllegalStateException("Feature levels cannot change during a migration");
    }

    @Override
    public Observed<Map<Integer, Integer>> minIsrDefaults() {
        return brokers.minIsrDefaults();
    }

    @Override
    public void setClusterMinIsr(int minInSyncReplicas) {
        brokers.setClusterMinIsr(minInSyncReplicas);
    }

    @Override
    public Observed<Map<String, ConsumerGroup>> groups() {
        return brokers.groups();
    }

    @Override
    public List<String> brokersNotFollowing(Set<Integer> brokerIds) {
        return brokers.brokersNotFollowing(brokerIds);
    }

    @Override
    public void deleteProbeTopic() {
        brokers.deleteProbeTopic();
    }

    @Override
    public HeldClaim claim(Claims.Work work, Set<Integer> nodes, String purpose) {
        return brokers.claim(work, nodes, purpose);
    }

    @Override
    public Map<String, String> overriddenSettings(int brokerId, Set<String> keys) {
        return brokers.overriddenSettings(brokerId, keys);
    }

    @Override
    public Observed<Set<TopicPartition>> futureReplicas(int brokerId) {
        return brokers.futureReplicas(brokerId);
    }

    @Override
    public Optional<ListenerCertificate> certificate(Endpoint listener) {
        return brokers.certificate(listener);
    }

    @Override
    public List<String> metricsSubscriptions() {
        return brokers.metricsSubscriptions();
    }

    @Override
    public UpgradeSurvey observeSurvey(UpgradeRequest request) {
        throw new UnsupportedOperationException("A migration has its own survey");
    }

    @Override
    public void changePin(PinChange pin) {
        throw new UnsupportedOperationException("A migration changes no pin");
    }

    /** Always answers that it is unknown, so a migration never takes a refused login for proof of a wrong certificate. */
    @Override
    public boolean acceptsNewLogin(int brokerId) {
        return false;
    }

    @Override
    public boolean refusesNewLogin(int brokerId) {
        return brokers.refusesNewLogin(brokerId);
    }
}
