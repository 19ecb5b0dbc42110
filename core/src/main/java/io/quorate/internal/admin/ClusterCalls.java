// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.internal.ClientFeature;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AddRaftVoterOptions;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.DescribeFeaturesOptions;
import org.apache.kafka.clients.admin.DescribeMetadataQuorumOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.clients.admin.RemoveRaftVoterOptions;
import org.apache.kafka.clients.admin.UnregisterBrokerOptions;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.UnsupportedEndpointTypeException;

/** Brokers, the metadata quorum and features. */
public final class ClusterCalls {
    private final AdminCalls calls;
    private final Admin admin;

    ClusterCalls(AdminCalls calls) {
        this.calls = calls;
        this.admin = calls.admin();
    }

    /** The cluster's id and nodes. */
    public record Description(String clusterId, Collection<Node> nodes) {}

    /** Lists the brokers that are not fenced. */
    public Reply<Description> describe() {
        return describe(DescribeClusterOptions::new);
    }

    /** Needs brokers of 4.0 or newer. */
    public Reply<Description> describeWithFenced() {
        ClientFeature.FENCED_BROKERS.require();
        return describe(() -> new DescribeClusterOptions().includeFencedBrokers(true));
    }

    private Reply<Description> describe(Supplier<DescribeClusterOptions> options) {
        return calls.read(Call.single("DescribeCluster", timeoutMs -> {
                    DescribeClusterResult result =
                            admin.describeCluster(options.get().timeoutMs(timeoutMs));
                    return Call.both(result.clusterId(), result.nodes(), Description::new);
                })
                .bootstrapping());
    }

    /** The active controller with ZooKeeper; with KRaft, a random broker. */
    public Reply<Optional<Integer>> controller() {
        return calls.read(Call.single(
                "DescribeCluster", timeoutMs -> admin.describeCluster(new DescribeClusterOptions().timeoutMs(timeoutMs))
                        .controller()
                        .thenApply(node -> Optional.ofNullable(node).map(Node::id))));
    }

    /** Whether the client talks to controllers. Throws only if there is no response. */
    public boolean isControllerEndpoint() {
        TopicCollection none = TopicCollection.ofTopicIds(List.of(new Uuid(1, 1)));
        Optional<KafkaException> error = calls.read(Call.single("Metadata", timeoutMs -> admin.describeTopics(
                                        none, new DescribeTopicsOptions().timeoutMs(timeoutMs))
                                .allTopicIds())
                        .bootstrapping())
                .error();
        if (error.isPresent() && AdminErrors.classify(error.get()) == AdminErrors.Kind.OUTCOME_UNKNOWN) {
            throw error.get();
        }
        return error.filter(UnsupportedEndpointTypeException.class::isInstance).isPresent();
    }

    /** What the principal may do on the cluster; nothing before Kafka 2.3, which does not say. */
    public Reply<Set<AclOperation>> authorizedOperations() {
        return calls.read(Call.single("DescribeCluster", timeoutMs -> admin.describeCluster(
                        new DescribeClusterOptions().timeoutMs(timeoutMs).includeAuthorizedOperations(true))
                .authorizedOperations()
                .thenApply(allowed -> allowed == null ? Set.of() : allowed)));
    }

    public Reply<QuorumInfo> quorum() {
        return calls.read(Call.single("DescribeQuorum", timeoutMs -> admin.describeMetadataQuorum(
                                new DescribeMetadataQuorumOptions().timeoutMs(timeoutMs))
                        .quorumInfo())
                .needsOnCluster(AclOperation.DESCRIBE));
    }

    public Reply<FeatureMetadata> features() {
        return calls.read(Call.single(
                "ApiVersions", timeoutMs -> admin.describeFeatures(new DescribeFeaturesOptions().timeoutMs(timeoutMs))
                        .featureMetadata()));
    }

    public Reply<FeatureMetadata> features(int nodeId) {
        ClientFeature.NODE_FEATURES.require();
        return calls.read(Call.single("ApiVersions", timeoutMs -> admin.describeFeatures(
                        new DescribeFeaturesOptions().timeoutMs(timeoutMs).nodeId(nodeId))
                .featureMetadata()));
    }

    /** The cheapest request that goes to one particular broker. An error that is not transient is a response, too. */
    Reply<?> ping(int brokerId) {
        return ClientFeature.NODE_FEATURES.isAvailable()
                ? features(brokerId)
                : calls.configs().describe(ConfigCalls.broker(brokerId));
    }

    public void updateFeature(String feature, FeatureUpdate update, WriteMode mode) {
        calls.write(Call.single("UpdateFeatures", timeoutMs -> admin.updateFeatures(
                                Map.of(feature, update),
                                new UpdateFeaturesOptions()
                                        .timeoutMs(timeoutMs)
                                        .validateOnly(mode == WriteMode.VALIDATE_ONLY))
                        .all())
                .needsOnCluster(AclOperation.ALTER));
    }

    public void addVoter(String clusterId, int nodeId, Uuid directory, Set<RaftVoterEndpoint> endpoints) {
        calls.write(Call.single("AddRaftVoter", timeoutMs -> admin.addRaftVoter(
                                nodeId,
                                directory,
                                endpoints,
                                new AddRaftVoterOptions().timeoutMs(timeoutMs).setClusterId(Optional.of(clusterId)))
                        .all())
                .needsOnCluster(AclOperation.ALTER));
    }

    public void removeVoter(String clusterId, int nodeId, Uuid directory) {
        calls.write(Call.single("RemoveRaftVoter", timeoutMs -> admin.removeRaftVoter(
                                nodeId,
                                directory,
                                new RemoveRaftVoterOptions()
                                        .timeoutMs(timeoutMs)
                                        .setClusterId(Optional.of(clusterId)))
                        .all())
                .needsOnCluster(AclOperation.ALTER));
    }

    public void unregister(int brokerId) {
        calls.write(Call.single("UnregisterBroker", timeoutMs -> admin.unregisterBroker(
                                brokerId, new UnregisterBrokerOptions().timeoutMs(timeoutMs))
                        .all())
                .needsOnCluster(AclOperation.ALTER));
    }
}
