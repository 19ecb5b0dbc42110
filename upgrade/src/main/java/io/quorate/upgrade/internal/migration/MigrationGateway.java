// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.claim.Claims;
import io.quorate.claim.HeldClaim;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.Topic;
import io.quorate.group.ConsumerGroup;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.internal.run.ClusterGateway.FeatureChange;
import io.quorate.upgrade.internal.run.ListenerCertificate;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.FileValues;
import io.quorate.upgrade.plan.internal.PinChange;
import io.quorate.upgrade.version.DetectedVersion;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * The run's gateway, with the quorum read from the controllers. {@link MigrationSteps} uses it for all work that needs the quorum. Brokers
 * that use ZooKeeper cannot describe the quorum, so without this class the gate and the waits would not see it.
 *
 * <p>The other calls go to the brokers' gateway, except for {@link #acceptsNewLogin} and three calls that a migration must not make.
 */
final class MigrationGateway implements ClusterGateway {
    private final ClusterGateway brokerGateway;
    private final Supplier<Observed<MetadataQuorum>> quorum;

    MigrationGateway(ClusterGateway brokerGateway, Supplier<Observed<MetadataQuorum>> quorum) {
        this.brokerGateway = brokerGateway;
        this.quorum = quorum;
    }

    @Override
    public ClusterState observe() {
        return brokerGateway.observe().toBuilder().quorum(quorum.get()).build();
    }

    @Override
    public ClusterState observeAll() {
        return brokerGateway.observeAll().toBuilder().quorum(quorum.get()).build();
    }

    @Override
    public ClusterState observeReplicas() {
        return brokerGateway.observeReplicas().toBuilder().quorum(quorum.get()).build();
    }

    @Override
    public ClusterState observeBrokers() {
        return brokerGateway.observeBrokers();
    }

    @Override
    public ClusterState observeVisibility() {
        return brokerGateway.observeVisibility();
    }

    @Override
    public Observed<List<String>> ignoredDefaults(int brokerId) {
        return brokerGateway.ignoredDefaults(brokerId);
    }

    @Override
    public Observed<Map<Integer, BrokerSettings>> brokerSettings() {
        return brokerGateway.brokerSettings();
    }

    @Override
    public Map<String, OldestRecord> oldestRecords(Collection<Topic> topics) {
        return brokerGateway.oldestRecords(topics);
    }

    @Override
    public Optional<Map<TopicPartition, Long>> logSizes(int brokerId) {
        return brokerGateway.logSizes(brokerId);
    }

    @Override
    public OptionalLong bytesBehind(int brokerId, ClusterState state) {
        return brokerGateway.bytesBehind(brokerId, state);
    }

    @Override
    public boolean answers(int brokerId) {
        return brokerGateway.answers(brokerId);
    }

    @Override
    public boolean answers(int brokerId, Duration limit) {
        return brokerGateway.answers(brokerId, limit);
    }

    @Override
    public Optional<Problem> loginFailure(int brokerId, Duration limit) {
        return brokerGateway.loginFailure(brokerId, limit);
    }

    @Override
    public Optional<Problem> denial(int brokerId, Duration limit) {
        return brokerGateway.denial(brokerId, limit);
    }

    @Override
    public FileValues staticSettings(int brokerId, Set<String> keys) {
        return brokerGateway.staticSettings(brokerId, keys);
    }

    @Override
    public Map<TopicPartition, Long> highWatermarks(Set<TopicPartition> partitions) {
        return brokerGateway.highWatermarks(partitions);
    }

    @Override
    public Map<TopicPartition, Long> highWatermarksWithin(Set<TopicPartition> partitions, Duration limit) {
        return brokerGateway.highWatermarksWithin(partitions, limit);
    }

    @Override
    public Map<TopicPartition, Integer> leaderEpochs(Set<TopicPartition> partitions) {
        return brokerGateway.leaderEpochs(partitions);
    }

    @Override
    public Map<Integer, DetectedVersion> versions(Set<Integer> nodeIds) {
        return brokerGateway.versions(nodeIds);
    }

    @Override
    public Map<TopicPartition, KafkaException> electPreferredLeaders(Set<TopicPartition> partitions) {
        return brokerGateway.electPreferredLeaders(partitions);
    }

    @Override
    public Observed<Map<String, Integer>> finalizedFeatures(int brokerId) {
        return brokerGateway.finalizedFeatures(brokerId);
    }

    @Override
    public void changeFeature(String feature, int level, FeatureChange how) {
        throw new IllegalStateException("Feature levels cannot change during a migration");
    }

    @Override
    public Observed<Map<Integer, Integer>> minIsrDefaults() {
        return brokerGateway.minIsrDefaults();
    }

    @Override
    public void setClusterMinIsr(int minInSyncReplicas) {
        brokerGateway.setClusterMinIsr(minInSyncReplicas);
    }

    @Override
    public Observed<Map<String, ConsumerGroup>> groups() {
        return brokerGateway.groups();
    }

    @Override
    public List<String> brokersNotFollowing(Set<Integer> brokerIds) {
        return brokerGateway.brokersNotFollowing(brokerIds);
    }

    @Override
    public void deleteProbeTopic() {
        brokerGateway.deleteProbeTopic();
    }

    @Override
    public HeldClaim claim(Claims.Work work, Set<Integer> nodes, String purpose) {
        return brokerGateway.claim(work, nodes, purpose);
    }

    @Override
    public Map<String, String> overriddenSettings(int brokerId, Set<String> keys) {
        return brokerGateway.overriddenSettings(brokerId, keys);
    }

    @Override
    public Observed<Set<TopicPartition>> futureReplicas(int brokerId) {
        return brokerGateway.futureReplicas(brokerId);
    }

    @Override
    public Optional<ListenerCertificate> certificate(Endpoint listener) {
        return brokerGateway.certificate(listener);
    }

    @Override
    public List<String> metricsSubscriptions() {
        return brokerGateway.metricsSubscriptions();
    }

    @Override
    public Map<String, List<String>> scramMechanismsByUser() {
        return brokerGateway.scramMechanismsByUser();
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
        return brokerGateway.refusesNewLogin(brokerId);
    }
}
