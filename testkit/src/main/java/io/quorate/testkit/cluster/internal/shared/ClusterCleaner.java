// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.shared;

import io.quorate.testkit.cluster.Role;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.cluster.internal.Await;
import io.quorate.testkit.internal.ClientFeature;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.Nullable;

/**
 * Empties a shared cluster for its next user, through an admin client. Removes the dynamic configs of brokers, groups and client metrics,
 * the quotas, the ACLs, the SCRAM users, and all topics. Deleting the internal topics also removes groups, their offsets and transactions.
 * The brokers recreate those topics on demand, as in a new cluster. {@link SharedClusters} calls it before each reuse.
 */
final class ClusterCleaner {
    private static final ConfigResource OF_ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final String FEATURE = "feature.";
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(20);

    private final Admin admin;
    private final Collection<Integer> brokers;

    ClusterCleaner(TestCluster cluster) {
        this.admin = cluster.admin();
        this.brokers = cluster.nodes().stream()
                .filter(node -> node.roles().contains(Role.BROKER))
                .map(TestNode::nodeId)
                .toList();
    }

    /**
     * Reads the finalized feature levels and the cluster-wide dynamic configs, which a new cluster may already have because of its
     * features. The values of the new cluster are saved as the baseline for {@link #empty}.
     */
    Map<String, String> readBaseline() {
        Map<String, String> all = new TreeMap<>();
        get(admin.describeFeatures().featureMetadata())
                .finalizedFeatures()
                .forEach((name, levels) -> all.put(FEATURE + name, levels.toString()));
        get(admin.describeConfigs(List.of(OF_ALL_BROKERS)).all()).values().stream()
                .flatMap(config -> config.entries().stream())
                .filter(entry -> isSetOn(OF_ALL_BROKERS, entry))
                .forEach(entry -> all.put(entry.name(), String.valueOf(entry.value())));
        return all;
    }

    /**
     * Removes everything but the super user and the baseline's configs, and waits until every broker has caught up. Throws if a feature
     * level differs from the baseline.
     */
    void empty(String superUser, Map<String, String> baseline) {
        Map<String, String> now = readBaseline();
        now.keySet().removeIf(key -> !key.startsWith(FEATURE));
        if (!baseline.entrySet().containsAll(now.entrySet())) {
            throw new TestClusterException("Cannot empty the shared cluster: its feature levels changed from "
                    + baseline + " to " + now + ", and not every feature can be downgraded");
        }
        resetConfigs(baseline);
        removeQuotas();
        removeAcls();
        removeUsers(superUser);
        removeTopics();
        long offset = leaderEndOffset(get(admin.describeMetadataQuorum().quorumInfo()));
        // Reset the configs on each poll: the broker that described them earlier may have lagged behind.
        if (!Await.until(
                Time.system(), CATCH_UP_TIMEOUT, () -> areBrokersCaughtUpAndEmpty(offset) && resetConfigs(baseline))) {
            throw new TestClusterException("Cannot empty the shared cluster: the topics, groups and configs"
                    + " of the previous test were not removed from brokers " + brokers + " within "
                    + CATCH_UP_TIMEOUT.toSeconds()
                    + " s");
        }
    }

    /** Resets the dynamic configs to the baseline, and returns {@code true} only if there was nothing to reset. */
    private boolean resetConfigs(Map<String, String> baseline) {
        List<ConfigResource> resources = new ArrayList<>(groupAndClientMetricsResources());
        resources.add(OF_ALL_BROKERS);
        brokers.forEach(broker -> resources.add(new ConfigResource(ConfigResource.Type.BROKER, broker.toString())));
        Map<ConfigResource, Collection<AlterConfigOp>> resets = new HashMap<>();
        get(admin.describeConfigs(resources).all()).forEach((resource, config) -> {
            // The default resource holds the cluster-wide configs, which go back to their values in the baseline. Every
            // other dynamic config is deleted, which a null value stands for.
            List<AlterConfigOp> ops = config.entries().stream()
                    .filter(entry -> isSetOn(resource, entry))
                    .filter(entry ->
                            !resource.isDefault() || !Objects.equals(entry.value(), baseline.get(entry.name())))
                    .map(entry -> reset(entry.name(), resource.isDefault() ? baseline.get(entry.name()) : null))
                    .toList();
            if (!ops.isEmpty()) {
                resets.put(resource, ops);
            }
        });
        if (!resets.isEmpty()) {
            get(admin.incrementalAlterConfigs(resets).all());
        }
        return resets.isEmpty();
    }

    private static AlterConfigOp reset(String key, @Nullable String value) {
        return new AlterConfigOp(
                new ConfigEntry(key, value), value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET);
    }

    /**
     * Lists the group and client metrics config resources. Clients and brokers before 4.1 cannot list them, so these configs then remain.
     */
    private Collection<ConfigResource> groupAndClientMetricsResources() {
        if (!ClientFeature.CONFIG_RESOURCES.isAvailable()) {
            return List.of();
        }
        try {
            return get(admin.listConfigResources(
                            Set.of(ConfigResource.Type.GROUP, ConfigResource.Type.CLIENT_METRICS),
                            new ListConfigResourcesOptions())
                    .all());
        } catch (TestClusterException e) {
            if (e.getCause() instanceof UnsupportedVersionException) {
                return List.of();
            }
            throw e;
        }
    }

    /** Whether the entry is a dynamic config of this very resource. A broker also reports the cluster-wide values that it inherits. */
    private static boolean isSetOn(ConfigResource resource, ConfigEntry entry) {
        return switch (entry.source()) {
            case DYNAMIC_BROKER_CONFIG -> !resource.isDefault();
            case DYNAMIC_DEFAULT_BROKER_CONFIG -> resource.isDefault();
            case STATIC_BROKER_CONFIG, DEFAULT_CONFIG, UNKNOWN -> false;
            // The sources of the dynamic configs of groups and client metrics.
            default -> resource.type() != ConfigResource.Type.BROKER;
        };
    }

    private void removeQuotas() {
        List<ClientQuotaAlteration> removals =
                get(admin.describeClientQuotas(ClientQuotaFilter.all()).entities()).entrySet().stream()
                        .map(quota -> new ClientQuotaAlteration(
                                quota.getKey(),
                                quota.getValue().keySet().stream()
                                        .map(key -> new ClientQuotaAlteration.Op(key, null))
                                        .toList()))
                        .toList();
        if (!removals.isEmpty()) {
            get(admin.alterClientQuotas(removals).all());
        }
    }

    private void removeAcls() {
        try {
            get(admin.deleteAcls(List.of(AclBindingFilter.ANY)).all());
        } catch (TestClusterException e) {
            if (!(e.getCause() instanceof SecurityDisabledException)) {
                throw e;
            }
        }
    }

    private void removeUsers(String superUser) {
        List<UserScramCredentialAlteration> removals = get(
                        admin.describeUserScramCredentials().all())
                .values()
                .stream()
                .filter(user -> !user.name().equals(superUser))
                .flatMap(user -> user.credentialInfos().stream()
                        .<UserScramCredentialAlteration>map(
                                info -> new UserScramCredentialDeletion(user.name(), info.mechanism())))
                .toList();
        if (!removals.isEmpty()) {
            get(admin.alterUserScramCredentials(removals).all());
        }
    }

    private void removeTopics() {
        Set<String> topics =
                get(admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
        if (topics.isEmpty()) {
            return;
        }
        try {
            get(admin.deleteTopics(topics).all());
        } catch (TestClusterException e) {
            if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                throw e; // an unknown topic is fine: a lagging broker listed one that was just deleted
            }
        }
    }

    /** The end offset of the metadata log on the quorum's leader. */
    private static long leaderEndOffset(QuorumInfo quorum) {
        return quorum.voters().stream()
                .filter(voter -> voter.replicaId() == quorum.leaderId())
                .mapToLong(QuorumInfo.ReplicaState::logEndOffset)
                .findFirst()
                .orElseThrow(
                        () -> new TestClusterException("Cannot empty the shared cluster: it has no active controller"));
    }

    /** Whether all brokers have fetched the metadata log up to the offset, and none has a replica or a group any more. */
    private boolean areBrokersCaughtUpAndEmpty(long offset) {
        QuorumInfo quorum = get(admin.describeMetadataQuorum().quorumInfo());
        Set<Integer> caughtUpNodes = Stream.concat(quorum.voters().stream(), quorum.observers().stream())
                .filter(replica -> replica.logEndOffset() >= offset)
                .map(QuorumInfo.ReplicaState::replicaId)
                .collect(Collectors.toSet());
        return caughtUpNodes.containsAll(brokers)
                && get(admin.describeLogDirs(brokers).allDescriptions()).values().stream()
                        .flatMap(logDirs -> logDirs.values().stream())
                        .allMatch(logDir -> logDir.replicaInfos().isEmpty())
                && hasNoGroups();
    }

    /** Coordinators let go of their groups a moment after the replicas of their topic are gone. */
    @SuppressWarnings({"deprecation", "removal"})
    private boolean hasNoGroups() {
        return ClientFeature.GROUP_STATES.isAvailable()
                ? get(admin.listGroups().valid()).isEmpty()
                : get(admin.listConsumerGroups().valid()).isEmpty();
    }

    private <T> T get(KafkaFuture<T> future) {
        try {
            return future.get(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new TestClusterException("Cannot empty the shared cluster: " + e.getCause(), e.getCause());
        } catch (TimeoutException e) {
            throw new TestClusterException(
                    "Cannot empty the shared cluster: no response within " + RESPONSE_TIMEOUT.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TestClusterException("Interrupted while emptying the shared cluster", e);
        }
    }
}
