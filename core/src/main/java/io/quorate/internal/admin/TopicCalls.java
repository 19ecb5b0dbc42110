// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DeleteTopicsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;

/**
 * The {@code Admin} calls that list, describe, create, grow and delete topics. Callers get an instance from {@link AdminCalls}, which
 * describes how reads and writes report errors.
 *
 * <p>Writes turn off the client's own retries after a violation of the mutation quota, because {@link AdminCalls} waits for that quota.
 * Each write also declares a probe: a harmless request whose response shows {@link ZooKeeperGuard} that ZooKeeper is reachable again.
 */
public final class TopicCalls {
    private final AdminCalls calls;
    private final Admin admin;

    TopicCalls(AdminCalls calls) {
        this.calls = calls;
        this.admin = calls.admin();
    }

    /** Lists the topics that the principal may describe, including internal topics. */
    public Reply<Set<String>> listNames() {
        return calls.read(Call.withoutKeys(
                                "Metadata",
                                timeoutMs -> admin.listTopics(new ListTopicsOptions()
                                                .timeoutMs(timeoutMs)
                                                .listInternal(true))
                                        .names())
                        .sharedAs())
                .map(LinkedHashSet::new);
    }

    /**
     * Reads what the principal may do on each topic. The set is empty if the cluster does not report that, and before Kafka 2.3 the call
     * fails as unsupported.
     */
    public Replies<String, Set<AclOperation>> readAuthorizedOperations(Collection<String> names) {
        return describeWithAuthorizedOperations(
                names, topic -> topic.authorizedOperations() == null ? Set.of() : topic.authorizedOperations());
    }

    <T> Replies<String, T> describeWithAuthorizedOperations(
            Collection<String> names, Function<TopicDescription, T> convert) {
        return calls.read(
                names, describeCall(convert, () -> new DescribeTopicsOptions().includeAuthorizedOperations(true)));
    }

    public <T> Replies<String, T> describe(Collection<String> names, Function<TopicDescription, T> convert) {
        return calls.read(names, describeCall(convert, DescribeTopicsOptions::new));
    }

    /** Like {@link #describe}, for an operation that begins with this read: see {@link Call#bootstrapping}. */
    <T> Replies<String, T> describeAsFirstCall(Collection<String> names, Function<TopicDescription, T> convert) {
        return calls.read(
                names, describeCall(convert, DescribeTopicsOptions::new).bootstrapping());
    }

    private <T> Call<String, T> describeCall(
            Function<TopicDescription, T> convert, Supplier<DescribeTopicsOptions> options) {
        return new Call<String, T>(
                        "DescribeTopics",
                        (batch, timeoutMs) -> Call.converted(
                                admin.describeTopics(batch, options.get().timeoutMs(timeoutMs))
                                        .topicNameValues()::get,
                                convert))
                .sharedAs(convert, options)
                .needsAcl(name -> RequiredAcl.topic(AclOperation.DESCRIBE, name));
    }

    public Map<String, KafkaException> create(Collection<NewTopic> topics, WriteMode mode) {
        Map<String, NewTopic> byName = new LinkedHashMap<>();
        topics.forEach(topic -> byName.put(topic.name(), topic));
        return calls.write(
                byName.keySet(),
                new Call<String, Void>(
                                "CreateTopics",
                                (batch, timeoutMs) -> admin.createTopics(
                                                batch.stream().map(byName::get).toList(),
                                                new CreateTopicsOptions()
                                                        .timeoutMs(timeoutMs)
                                                        .retryOnQuotaViolation(false)
                                                        .validateOnly(mode == WriteMode.VALIDATE_ONLY))
                                        .values()::get)
                        .writesZooKeeper(
                                name -> true,
                                (client, batch) -> client.createTopics(
                                                batch.stream().map(byName::get).toList(),
                                                new CreateTopicsOptions()
                                                        .retryOnQuotaViolation(false)
                                                        .validateOnly(true))
                                        .all())
                        .recordsPerKey(name -> estimateMetadataRecords(requireNonNull(byName.get(name))))
                        .needsAcl(name -> RequiredAcl.topic(AclOperation.CREATE, name)));
    }

    /** Estimates the metadata records that creating the topic writes: one for the topic, and one for each partition and each config. */
    private static int estimateMetadataRecords(NewTopic topic) {
        int partitions = topic.replicasAssignments() == null
                ? Math.max(1, topic.numPartitions())
                : topic.replicasAssignments().size();
        return 1 + partitions + (topic.configs() == null ? 0 : topic.configs().size());
    }

    public Map<String, KafkaException> addPartitions(Map<String, NewPartitions> partitions, WriteMode mode) {
        return calls.write(
                partitions.keySet(),
                new Call<String, Void>(
                                "CreatePartitions",
                                (batch, timeoutMs) -> admin.createPartitions(
                                                AdminCalls.subset(partitions, batch),
                                                new CreatePartitionsOptions()
                                                        .timeoutMs(timeoutMs)
                                                        .retryOnQuotaViolation(false)
                                                        .validateOnly(mode == WriteMode.VALIDATE_ONLY))
                                        .values()::get)
                        .writesZooKeeper(
                                name -> true,
                                (client, batch) -> client.createPartitions(
                                                AdminCalls.subset(partitions, batch),
                                                new CreatePartitionsOptions()
                                                        .retryOnQuotaViolation(false)
                                                        .validateOnly(true))
                                        .all())
                        .recordsPerKey(
                                name -> requireNonNull(partitions.get(name)).totalCount())
                        .needsAcl(name -> RequiredAcl.topic(AclOperation.ALTER, name)));
    }

    /** Deletes a topic by its id, or by its name if the id is {@code Uuid.ZERO_UUID}. */
    public void delete(String name, Uuid id) {
        TopicCollection topic = id.equals(Uuid.ZERO_UUID)
                ? TopicCollection.ofTopicNames(List.of(name))
                : TopicCollection.ofTopicIds(List.of(id));
        calls.write(Call.withoutKeys(
                        "DeleteTopics",
                        timeoutMs -> admin.deleteTopics(
                                        topic,
                                        new DeleteTopicsOptions()
                                                .timeoutMs(timeoutMs)
                                                .retryOnQuotaViolation(false))
                                .all())
                .writesZooKeeper(
                        key -> true,
                        (client, keys) -> client.describeConfigs(List.of(ConfigCalls.topicResource(name)))
                                .all())
                .needsAcl(key -> RequiredAcl.topic(AclOperation.DELETE, name)));
    }
}
