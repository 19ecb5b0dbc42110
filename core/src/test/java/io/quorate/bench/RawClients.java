// SPDX-License-Identifier: Apache-2.0
package io.quorate.bench;

import io.quorate.observe.Live;
import io.quorate.testkit.cluster.Layout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The jobs of {@link DistantBenchmark} with Kafka's clients alone. Requests that do not depend on each other are sent together. */
final class RawClients {
    private RawClients() {}

    /** The producer is idempotent, with five requests in flight. Returns how many records were acknowledged. */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback counts
    static long copy(Map<String, Object> client, String source, String target) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.putAll(Map.of(
                "batch.size",
                1 << 18,
                "linger.ms",
                20,
                "compression.type",
                "gzip",
                "fetch.max.wait.ms",
                20,
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest"));
        AtomicLong copied = new AtomicLong();
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
                var consumer =
                        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(source).stream()
                    .map(info -> new TopicPartition(source, info.partition()))
                    .toList();
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            long giveUp = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
            while (System.nanoTime() - giveUp < 0
                    && ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                for (var record : consumer.poll(Duration.ofMillis(100))) {
                    producer.send(
                            new ProducerRecord<>(target, record.key(), record.value()),
                            (metadata, error) -> copied.addAndGet(error == null ? 1 : 0));
                }
            }
        }
        return copied.get();
    }

    /** Reads what a backup holds if no group lags, without checking that the listings are complete. */
    static void backup(Admin admin, Layout layout) {
        var nodes = admin.describeCluster().nodes();
        var names = admin.listTopics().names();
        var listing = admin.listGroups().all();
        List<Future<?>> asked = new ArrayList<>(List.of(
                admin.describeFeatures().featureMetadata(),
                admin.listPartitionReassignments().reassignments(),
                admin.describeAcls(AclBindingFilter.ANY).values(),
                admin.describeClientQuotas(ClientQuotaFilter.all()).entities(),
                admin.describeUserScramCredentials().all()));
        if (layout != Layout.ZOOKEEPER) {
            asked.add(admin.listConfigResources(
                            Set.of(ConfigResource.Type.GROUP, ConfigResource.Type.CLIENT_METRICS),
                            new ListConfigResourcesOptions())
                    .all());
        }
        asked.add(admin.describeTopics(Live.get(names)).allTopicNames());
        asked.add(configs(admin, ConfigResource.Type.TOPIC, Live.get(names)));
        asked.add(brokerConfigs(admin, Live.get(nodes)));
        var groups = Live.get(listing).stream()
                .collect(Collectors.toMap(GroupListing::groupId, _ -> new ListConsumerGroupOffsetsSpec()));
        // Before Kafka 3.0, a request has one group.
        var commits = (layout == Layout.ZOOKEEPER
                        ? groups.keySet().stream().map(admin::listConsumerGroupOffsets)
                        : Stream.of(admin.listConsumerGroupOffsets(groups)))
                .toList();
        List<OffsetSpec> specs = new ArrayList<>(List.of(OffsetSpec.earliest(), OffsetSpec.latest()));
        if (layout != Layout.ZOOKEEPER) {
            asked.add(configs(admin, ConfigResource.Type.GROUP, groups.keySet()));
            specs.add(OffsetSpec.maxTimestamp());
        }
        List<TopicPartition> partitions = commits.stream()
                .flatMap(some -> Live.get(some.all()).values().stream())
                .flatMap(offsets -> offsets.keySet().stream())
                .distinct()
                .toList();
        for (OffsetSpec spec : specs) {
            asked.add(offsets(admin, partitions, spec, IsolationLevel.READ_UNCOMMITTED));
        }
        asked.forEach(Live::get);
    }

    /** One after the other, because a second connection would cost more than it saves. */
    static void startUp(Admin admin, List<String> topics) {
        Live.get(admin.describeCluster().nodes());
        Live.get(admin.describeTopics(topics).allTopicNames());
        Live.get(configs(admin, ConfigResource.Type.TOPIC, topics));
    }

    /** Reads each group's offsets and members before its commit, but no topic or log. */
    static void reset(Admin admin, List<String> groups) {
        for (String group : groups) {
            var offsets = Live.get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
            if (Live.get(admin.describeConsumerGroups(List.of(group)).all()).values().stream()
                    .allMatch(one -> one.members().isEmpty())) {
                Live.get(admin.alterConsumerGroupOffsets(group, offsets).all());
            }
        }
    }

    static void health(Admin admin, Layout layout) {
        var nodes = admin.describeCluster().nodes();
        var names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names();
        List<Future<?>> asked = new ArrayList<>(List.of(
                admin.describeFeatures().featureMetadata(),
                admin.listPartitionReassignments().reassignments()));
        if (layout != Layout.ZOOKEEPER) {
            asked.add(admin.describeMetadataQuorum().quorumInfo());
        }
        var topics = admin.describeTopics(Live.get(names)).allTopicNames();
        asked.add(configs(admin, ConfigResource.Type.TOPIC, Live.get(names)));
        asked.add(brokerConfigs(admin, Live.get(nodes)));
        asked.add(admin.describeLogDirs(Live.get(nodes).stream().map(Node::id).toList())
                .allDescriptions());
        List<TopicPartition> partitions = Live.get(topics).values().stream()
                .flatMap(topic ->
                        topic.partitions().stream().map(info -> new TopicPartition(topic.name(), info.partition())))
                .toList();
        for (IsolationLevel isolation : IsolationLevel.values()) {
            asked.add(offsets(admin, partitions, OffsetSpec.latest(), isolation));
        }
        asked.forEach(Live::get);
    }

    private static Future<?> offsets(
            Admin admin, List<TopicPartition> partitions, OffsetSpec spec, IsolationLevel isolation) {
        return admin.listOffsets(
                        partitions.stream().collect(Collectors.toMap(one -> one, one -> spec)),
                        new ListOffsetsOptions(isolation))
                .all();
    }

    private static Future<?> brokerConfigs(Admin admin, Collection<Node> nodes) {
        return configs(
                admin,
                ConfigResource.Type.BROKER,
                Stream.concat(Stream.of(""), nodes.stream().map(Node::idString)).toList());
    }

    private static Future<?> configs(Admin admin, ConfigResource.Type type, Collection<String> names) {
        return admin.describeConfigs(names.stream()
                        .map(name -> new ConfigResource(type, name))
                        .toList())
                .all();
    }
}
