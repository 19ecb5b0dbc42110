// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/** Reads and changes the cluster as its super-user, with Kafka's client alone. */
final class Oracle implements AutoCloseable {
    private final Brokers brokers;
    Admin admin;

    Oracle(Brokers brokers) {
        this.brokers = brokers;
        admin = connect();
    }

    private Admin connect() {
        Map<String, Object> config = brokers.clientConfig();
        config.put("request.timeout.ms", 15_000);
        config.put("retry.backoff.ms", 20);
        return Admin.create(config);
    }

    /** Forgets brokers that have failed. */
    void reconnect() {
        close();
        admin = connect();
    }

    static ConfigResource topic(String name) {
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }

    static ConfigResource broker(Object id) {
        return new ConfigResource(ConfigResource.Type.BROKER, id.toString());
    }

    List<Integer> onlineBrokers() throws Exception {
        return admin.describeCluster().nodes().get().stream().map(Node::id).toList();
    }

    List<Integer> registeredBrokers() throws Exception {
        return admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true)).nodes().get().stream()
                .map(Node::id)
                .toList();
    }

    Set<String> topics() throws Exception {
        return new TreeSet<>(admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get());
    }

    TopicDescription describe(String topic) throws Exception {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
    }

    List<TopicPartitionInfo> partitions() throws Exception {
        return admin.describeTopics(topics()).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    static boolean isOffline(TopicPartitionInfo partition) {
        return partition.leader() == null || partition.leader().id() < 0;
    }

    List<List<Integer>> replicas(String topic) throws Exception {
        return describe(topic).partitions().stream()
                .map(partition -> partition.replicas().stream().map(Node::id).toList())
                .toList();
    }

    Set<TopicPartition> reassignments() throws Exception {
        return admin.listPartitionReassignments().reassignments().get().keySet();
    }

    long offset(TopicPartition partition, OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get()
                .offset();
    }

    String config(String topic, String key) throws Exception {
        return config(topic(topic), key);
    }

    String config(ConfigResource resource, String key) throws Exception {
        return admin.describeConfigs(List.of(resource))
                .all()
                .get()
                .get(resource)
                .get(key)
                .value();
    }

    record DynamicConfig(ConfigResource resource, String key, String value) {}

    /** The dynamic configs of all topics, of running brokers, and of the cluster. */
    Set<DynamicConfig> dynamicConfigs() throws Exception {
        List<ConfigResource> resources = new ArrayList<>(List.of(broker("")));
        topics().forEach(name -> resources.add(topic(name)));
        brokers.running().forEach(node -> resources.add(broker(node.nodeId())));
        Set<DynamicConfig> found = new HashSet<>();
        admin.describeConfigs(resources)
                .all()
                .get()
                .forEach((resource, config) -> config.entries().stream()
                        .filter(entry -> resource.isDefault()
                                || entry.source().name().equals("DYNAMIC_" + resource.type() + "_CONFIG"))
                        .forEach(entry -> found.add(new DynamicConfig(resource, entry.name(), entry.value()))));
        return found;
    }

    Map<TopicPartition, Long> commits(String group) throws Exception {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .forEach((partition, commit) -> offsets.put(partition, commit.offset()));
        return offsets;
    }

    List<String> groups() throws Exception {
        return admin.listGroups().all().get().stream()
                .map(GroupListing::groupId)
                .toList();
    }

    Collection<MemberDescription> members(String group) throws Exception {
        return admin.describeConsumerGroups(List.of(group))
                .all()
                .get()
                .get(group)
                .members();
    }

    Set<AclBinding> acls() throws Exception {
        return Set.copyOf(admin.describeAcls(AclBindingFilter.ANY).values().get());
    }

    Map<ClientQuotaEntity, Map<String, Double>> quotas() throws Exception {
        return admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get();
    }

    static ClientQuotaEntity user(String name) {
        return new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, name));
    }

    /** Null removes the quota. */
    void quota(String user, String key, Double value) throws Exception {
        admin.alterClientQuotas(List.of(
                        new ClientQuotaAlteration(user(user), List.of(new ClientQuotaAlteration.Op(key, value)))))
                .all()
                .get();
        brokers.awaitMetadata();
    }

    void create(String topic, Map<Integer, List<Integer>> replicas) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, replicas))).all().get();
        Await.until(() -> assertThat(describe(topic).partitions())
                .hasSize(replicas.size())
                .noneMatch(Oracle::isOffline));
        brokers.awaitMetadata();
    }

    void delete(Set<String> topics) throws Exception {
        admin.deleteTopics(topics).all().get();
        Await.until(() -> assertThat(topics()).noneMatch(topics::contains));
        brokers.awaitMetadata();
    }

    /** Null removes the config. */
    void set(ConfigResource resource, String key, String value) throws Exception {
        var change = new AlterConfigOp(
                new ConfigEntry(key, value), value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
        brokers.awaitMetadata();
    }

    void commit(String group, TopicPartition partition, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    void startMove(TopicPartition partition, List<Integer> replicas) throws Exception {
        admin.alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
        brokers.awaitMetadata();
    }

    void move(TopicPartition partition, List<Integer> replicas) throws Exception {
        startMove(partition, replicas);
        Await.until(() -> assertThat(reassignments()).doesNotContain(partition));
        admin.electLeaders(ElectionType.PREFERRED, Set.of(partition))
                .partitions()
                .get();
        brokers.awaitMetadata();
    }

    @Override
    public void close() {
        admin.close(Duration.ofSeconds(1));
    }
}
