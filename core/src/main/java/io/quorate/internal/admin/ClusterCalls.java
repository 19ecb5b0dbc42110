// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.internal.client.ClientFeature;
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
import org.apache.kafka.clients.admin.UnregisterControllerOptions;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.UnsupportedEndpointTypeException;

/**
 * The {@code Admin} calls about the cluster as a whole: its brokers, its metadata quorum and its features. Callers get an instance from
 * {@link AdminCalls}, which describes how reads and writes report errors.
 */
public final class ClusterCalls {
    private final AdminCalls calls;
    private final Admin admin;

    ClusterCalls(AdminCalls calls) {
        this.calls = calls;
        this.admin = calls.admin();
    }

    /** The cluster's id and nodes. */
    public record Description(String clusterId, Collection<Node> nodes) {}

    /** Lists the brokers that are not fenced. It fails if a {@link ClusterPin} names another cluster. */
    public Reply<Description> describe() {
        return describe(DescribeClusterOptions::new);
    }

    /** Lists the registered brokers, including the fenced ones. The client and the brokers must be Kafka 4.0 or newer. */
    public Reply<Description> describeWithFenced() {
        ClientFeature.FENCED_BROKERS.require();
        return describe(() -> new DescribeClusterOptions().includeFencedBrokers(true));
    }

    private Reply<Description> describe(Supplier<DescribeClusterOptions> options) {
        return calls.read(Call.withoutKeys("DescribeCluster", timeoutMs -> {
                    DescribeClusterResult result =
                            admin.describeCluster(options.get().timeoutMs(timeoutMs));
                    return Call.combine(result.clusterId(), result.nodes(), (clusterId, nodes) -> {
                        ClusterPin.refusal(ClusterPin.ownerOf(admin), clusterId).ifPresent(refusal -> {
                            throw refusal;
                        });
                        return new Description(clusterId, List.copyOf(nodes));
                    });
                })
                .bootstrapping()
                .sharedAs(options));
    }

    /**
     * Reads the id of the node that the cluster reports as its controller. With ZooKeeper that is the active controller, but with KRaft it
     * is a random broker.
     */
    public Reply<Optional<Integer>> readControllerId() {
        return calls.read(Call.withoutKeys(
                "DescribeCluster",
                timeoutMs -> admin.describeCluster(new DescribeClusterOptions().timeoutMs(timeoutMs))
                        .controller()
                        .thenApply(node -> Optional.ofNullable(node).map(Node::id))));
    }

    /**
     * Whether the client is connected to KRaft controllers and not to brokers. It describes a made-up topic id, which fails with
     * {@code UnsupportedEndpointTypeException} on a controller endpoint. Any other response means a broker. Throws only if there is no
     * response.
     */
    public boolean isControllerEndpoint() {
        TopicCollection madeUpTopic = TopicCollection.ofTopicIds(List.of(new Uuid(1, 1)));
        Optional<KafkaException> error = calls.read(Call.withoutKeys(
                                "Metadata",
                                timeoutMs -> admin.describeTopics(
                                                madeUpTopic, new DescribeTopicsOptions().timeoutMs(timeoutMs))
                                        .allTopicIds())
                        .bootstrapping())
                .error();
        if (error.isPresent() && AdminErrors.classify(error.get()) == AdminErrors.Kind.OUTCOME_UNKNOWN) {
            throw error.get();
        }
        return error.filter(UnsupportedEndpointTypeException.class::isInstance).isPresent();
    }

    /** Reads what the principal may do on the cluster resource. The set is empty before Kafka 2.3, which does not report that. */
    public Reply<Set<AclOperation>> readAuthorizedOperations() {
        return calls.read(Call.withoutKeys(
                "DescribeCluster",
                timeoutMs -> admin.describeCluster(new DescribeClusterOptions()
                                .timeoutMs(timeoutMs)
                                .includeAuthorizedOperations(true))
                        .authorizedOperations()
                        .thenApply(allowed -> allowed == null ? Set.of() : allowed)));
    }

    public Reply<QuorumInfo> describeQuorum() {
        return calls.read(Call.withoutKeys(
                        "DescribeQuorum",
                        timeoutMs -> admin.describeMetadataQuorum(
                                        new DescribeMetadataQuorumOptions().timeoutMs(timeoutMs))
                                .quorumInfo())
                .sharedAs()
                .needsClusterAcl(AclOperation.DESCRIBE));
    }

    /** Reads the supported and finalized features from a node that the client chooses. */
    public Reply<FeatureMetadata> describeFeatures() {
        return calls.read(Call.withoutKeys(
                        "ApiVersions",
                        timeoutMs -> admin.describeFeatures(new DescribeFeaturesOptions().timeoutMs(timeoutMs))
                                .featureMetadata())
                .sharedAs());
    }

    /** Reads the supported and finalized features from one node. Throws if kafka-clients is older than 4.2. */
    public Reply<FeatureMetadata> describeFeatures(int nodeId) {
        ClientFeature.NODE_FEATURES.require();
        return calls.read(Call.withoutKeys(
                        "ApiVersions",
                        timeoutMs -> admin.describeFeatures(new DescribeFeaturesOptions()
                                        .timeoutMs(timeoutMs)
                                        .nodeId(nodeId))
                                .featureMetadata())
                .sharedAs(nodeId));
    }

    /**
     * Sends the cheapest request that this kafka-clients can address to one broker, to find out whether the broker responds. Callers count
     * an error that is not transient, such as a denial, as a response.
     */
    public Reply<?> ping(int brokerId) {
        return ClientFeature.NODE_FEATURES.isAvailable()
                ? describeFeatures(brokerId)
                : calls.configs().describe(ConfigCalls.brokerResource(brokerId));
    }

    public void updateFeature(String feature, FeatureUpdate update, WriteMode mode) {
        calls.write(Call.withoutKeys(
                        "UpdateFeatures",
                        timeoutMs -> admin.updateFeatures(
                                        Map.of(feature, update),
                                        new UpdateFeaturesOptions()
                                                .timeoutMs(timeoutMs)
                                                .validateOnly(mode == WriteMode.VALIDATE_ONLY))
                                .all())
                .needsClusterAcl(AclOperation.ALTER));
    }

    public void addVoter(String clusterId, int nodeId, Uuid directoryId, Set<RaftVoterEndpoint> endpoints) {
        calls.write(Call.withoutKeys(
                        "AddRaftVoter",
                        timeoutMs -> admin.addRaftVoter(
                                        nodeId,
                                        directoryId,
                                        endpoints,
                                        new AddRaftVoterOptions()
                                                .timeoutMs(timeoutMs)
                                                .setClusterId(Optional.of(clusterId)))
                                .all())
                .needsClusterAcl(AclOperation.ALTER));
    }

    public void removeVoter(String clusterId, int nodeId, Uuid directoryId) {
        calls.write(Call.withoutKeys(
                        "RemoveRaftVoter",
                        timeoutMs -> admin.removeRaftVoter(
                                        nodeId,
                                        directoryId,
                                        new RemoveRaftVoterOptions()
                                                .timeoutMs(timeoutMs)
                                                .setClusterId(Optional.of(clusterId)))
                                .all())
                .needsClusterAcl(AclOperation.ALTER));
    }

    public void unregisterBroker(int brokerId) {
        calls.write(Call.withoutKeys(
                        "UnregisterBroker",
                        timeoutMs -> admin.unregisterBroker(
                                        brokerId, new UnregisterBrokerOptions().timeoutMs(timeoutMs))
                                .all())
                .needsClusterAcl(AclOperation.ALTER));
    }

    /** Needs Kafka 4.4 in the client and in {@code metadata.version}. Kafka 4.4.0 also unregisters a voter, unless that is the leader. */
    public void unregisterController(int controllerId) {
        ClientFeature.UNREGISTER_CONTROLLER.require();
        calls.write(Call.withoutKeys(
                        "UnregisterController",
                        timeoutMs -> admin.unregisterController(
                                        controllerId, new UnregisterControllerOptions().timeoutMs(timeoutMs))
                                .all())
                .needsClusterAcl(AclOperation.ALTER));
    }
}
