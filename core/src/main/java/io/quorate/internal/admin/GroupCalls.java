// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;

import io.quorate.internal.ClientFeature;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ClassicGroupDescription;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.ConsumerGroupListing;
import org.apache.kafka.clients.admin.DeleteConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.DeleteConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeClassicGroupsOptions;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeShareGroupsOptions;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListConsumerGroupsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupsResult;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListGroupsResult;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;

/** Groups, their members and their committed offsets. */
public final class GroupCalls {
    /** Without batching a group costs two round trips; this many fit into a timeout on a slow link too. */
    private static final int UNBATCHED_GROUPS = 16;

    private final AdminCalls calls;
    private final Admin admin;
    private final boolean batched;

    GroupCalls(AdminCalls calls) {
        this(calls, false);
    }

    private GroupCalls(AdminCalls calls, boolean batched) {
        this.calls = calls;
        this.admin = calls.admin();
        this.batched = batched;
    }

    /**
     * Reads many groups in one request if the cluster is known to support that. Before OffsetFetch 8 (Kafka 3.0) a request has one group,
     * and a call for many spends its timeout looking for coordinators. {@code Admin} does not expose API versions, so support is inferred
     * from group types in the listing (3.8), or else from {@code metadata.version} (KRaft 3.3).
     */
    public GroupCalls batchedIfSupported(List<GroupType> listedTypes) {
        return new GroupCalls(
                calls,
                listedTypes.size() <= 1
                        || !listedTypes.contains(GroupType.UNKNOWN)
                        || calls.cluster()
                                .features()
                                .map(features -> features.finalizedFeatures().containsKey("metadata.version"))
                                .observed("features")
                                .orElse(false));
    }

    /** The groups of the coordinators that responded, and the errors of the others. */
    public record Listing<L>(Collection<L> groups, Collection<Throwable> errors) {}

    public Listing<GroupListing> list() {
        ClientFeature.GROUPS_OF_EVERY_TYPE.require();
        return listing(timeoutMs -> {
            ListGroupsResult result = admin.listGroups(new ListGroupsOptions().timeoutMs(timeoutMs));
            return Call.both(result.valid(), result.errors(), Listing::new);
        });
    }

    @SuppressWarnings({"deprecation", "removal"}) // the only listing before 4.0
    public Listing<ConsumerGroupListing> listConsumerGroups() {
        return listing(timeoutMs -> {
            ListConsumerGroupsResult result =
                    admin.listConsumerGroups(new ListConsumerGroupsOptions().timeoutMs(timeoutMs));
            return Call.both(result.valid(), result.errors(), Listing::new);
        });
    }

    /**
     * Each broker lists the groups that it coordinates when it answers. If one is late, as after a restart, its groups may have moved to a
     * broker that has answered already, and no error says so. So a slow listing is joined with a second one, and may name a group twice.
     */
    private <L> Listing<L> listing(IntFunction<KafkaFuture<Listing<L>>> send) {
        Deadline prompt = Deadline.after(Duration.ofSeconds(1));
        Listing<L> first = listOnce(send);
        if (!prompt.hasPassed() || !first.errors().isEmpty()) {
            return first;
        }
        Listing<L> second = listOnce(send);
        return new Listing<>(
                Stream.concat(first.groups().stream(), second.groups().stream()).toList(), second.errors());
    }

    /** Errors come inside a successful result. They are raised so that the read is repeated, and the last result is kept. */
    private <L> Listing<L> listOnce(IntFunction<KafkaFuture<Listing<L>>> send) {
        AtomicReference<Listing<L>> last = new AtomicReference<>();
        Optional<KafkaException> error = calls.read(Call.single(
                                "ListGroups", timeoutMs -> send.apply(timeoutMs).thenApply(listing -> {
                                    last.set(listing);
                                    for (Throwable failure : listing.errors()) {
                                        if (failure instanceof KafkaException known && AdminErrors.isTransient(known)) {
                                            throw known;
                                        }
                                    }
                                    return listing;
                                }))
                        .bootstrapping())
                .error();
        return Optional.ofNullable(last.get()).orElseThrow(error::orElseThrow);
    }

    /** Why a group that was not listed must not be requested, if its coordinator is offline. */
    public Optional<KafkaException> offlineCoordinator(String groupId) {
        return Coordinators.ofGroups(calls).apply(groupId);
    }

    /**
     * False for a group whose coordinator is offline, or if looking for it would create {@code __consumer_offsets}. Old brokers, such as 2.6,
     * create that topic even when it is described.
     */
    public Predicate<String> mayHaveCoordinator() {
        return Coordinators.mayExist(calls);
    }

    public <T> Replies<String, T> describeConsumerGroups(
            Collection<String> ids, Function<ConsumerGroupDescription, T> convert) {
        return read(
                ids,
                "DescribeGroups",
                (batch, timeoutMs) -> Call.converted(
                        admin.describeConsumerGroups(batch, new DescribeConsumerGroupsOptions().timeoutMs(timeoutMs))
                                .describedGroups()::get,
                        convert));
    }

    public <T> Replies<String, T> describeClassicGroups(
            Collection<String> ids, Function<ClassicGroupDescription, T> convert) {
        ClientFeature.GROUPS_OF_EVERY_TYPE.require();
        return read(
                ids,
                "DescribeGroups",
                (batch, timeoutMs) -> Call.converted(
                        admin.describeClassicGroups(batch, new DescribeClassicGroupsOptions().timeoutMs(timeoutMs))
                                .describedGroups()::get,
                        convert));
    }

    public <T> Replies<String, T> describeShareGroups(
            Collection<String> ids, Function<ShareGroupDescription, T> convert) {
        ClientFeature.GROUPS_OF_EVERY_TYPE.require();
        return read(
                ids,
                "DescribeGroups",
                (batch, timeoutMs) -> Call.converted(
                        admin.describeShareGroups(batch, new DescribeShareGroupsOptions().timeoutMs(timeoutMs))
                                .describedGroups()::get,
                        convert));
    }

    public <T> Replies<String, T> describeStreamsGroups(
            Collection<String> ids, Function<StreamsGroupDescription, T> convert) {
        ClientFeature.STREAMS_GROUPS.require();
        return read(
                ids,
                "DescribeGroups",
                (batch, timeoutMs) -> Call.converted(
                        admin.describeStreamsGroups(batch, new DescribeStreamsGroupsOptions().timeoutMs(timeoutMs))
                                .describedGroups()::get,
                        convert));
    }

    /** All committed offsets of each group. */
    public Replies<String, Map<TopicPartition, OffsetAndMetadata>> offsets(Collection<String> ids) {
        return offsets(ids, false);
    }

    /** Leaves out the partitions that have a pending transactional commit. Brokers before 2.5 return them all. */
    public Replies<String, Map<TopicPartition, OffsetAndMetadata>> stableOffsets(Collection<String> ids) {
        return offsets(ids, true);
    }

    private Replies<String, Map<TopicPartition, OffsetAndMetadata>> offsets(Collection<String> ids, boolean stable) {
        return read(
                ids,
                "OffsetFetch",
                (batch, timeoutMs) -> batched
                        ? fetch(batch, stable, timeoutMs)
                        : id -> fetch(List.of(id), stable, timeoutMs).of(id));
    }

    private Call.Futures<String, Map<TopicPartition, OffsetAndMetadata>> fetch(
            List<String> ids, boolean stable, int timeoutMs) {
        var specs = ids.stream().collect(Collectors.toMap(id -> id, id -> new ListConsumerGroupOffsetsSpec()));
        return admin.listConsumerGroupOffsets(
                        specs,
                        new ListConsumerGroupOffsetsOptions()
                                .requireStable(stable)
                                .timeoutMs(timeoutMs))::partitionsToOffsetAndMetadata;
    }

    private <T> Replies<String, T> read(Collection<String> ids, String name, Call.Sender<String, T> sender) {
        Call<String, T> call = new Call<>(name, sender)
                .needs(id -> RequiredAcl.group(AclOperation.DESCRIBE, id))
                .splittable()
                .translating((id, error) -> AdminErrors.isUnparsable(error)
                        ? new KafkaException(
                                "A member's assignment cannot be parsed; fix or stop its client. " + error.getMessage(),
                                error)
                        : error);
        return calls.read(ids, batched ? call : call.maxKeys(UNBATCHED_GROUPS).sequential());
    }

    /** Commits in one request; Kafka accepts or rejects each partition separately. The caller has just read the group. */
    public Map<TopicPartition, KafkaException> commit(String groupId, Map<TopicPartition, OffsetAndMetadata> offsets) {
        return AdminErrors.ofGroupWrite(calls.write(
                offsets.keySet(),
                ofPartitions(
                        groupId,
                        AclOperation.READ,
                        new Call<>(
                                "OffsetCommit",
                                (batch, timeoutMs) -> admin.alterConsumerGroupOffsets(
                                                groupId,
                                                AdminCalls.subset(offsets, batch),
                                                new AlterConsumerGroupOffsetsOptions().timeoutMs(timeoutMs))
                                        ::partitionResult))));
    }

    /** Commits for many groups. A group fails if any of its partitions does. */
    public Map<String, KafkaException> commit(Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets) {
        return writeGroups(
                offsets.keySet(),
                new Call<String, Void>(
                                "OffsetCommit",
                                (batch, timeoutMs) -> id -> admin.alterConsumerGroupOffsets(
                                                id,
                                                offsets.get(id),
                                                new AlterConsumerGroupOffsetsOptions().timeoutMs(timeoutMs))
                                        .all())
                        .needs(id -> RequiredAcl.group(AclOperation.READ, id))
                        .needs(id -> RequiredAcl.topic(
                                AclOperation.READ,
                                requireNonNull(offsets.get(id)).keySet().stream()
                                        .map(TopicPartition::topic)
                                        .distinct()
                                        .sorted()
                                        .collect(Collectors.joining(", ")))));
    }

    public Map<String, KafkaException> delete(Collection<String> ids) {
        return writeGroups(
                ids,
                new Call<String, Void>(
                                "DeleteGroups",
                                (batch, timeoutMs) -> admin.deleteConsumerGroups(
                                                batch, new DeleteConsumerGroupsOptions().timeoutMs(timeoutMs))
                                        .deletedGroups()::get)
                        .needs(id -> RequiredAcl.group(AclOperation.DELETE, id)));
    }

    private Map<String, KafkaException> writeGroups(Collection<String> ids, Call<String, Void> call) {
        if (ids.isEmpty()) {
            return Map.of();
        }
        Function<String, Optional<KafkaException>> offline = Coordinators.ofGroups(calls);
        return AdminErrors.ofGroupWrite(
                calls.write(ids, call.maxKeys(UNBATCHED_GROUPS).guardedBy(keys -> offline)));
    }

    public Map<TopicPartition, KafkaException> deleteOffsets(String groupId, Collection<TopicPartition> partitions) {
        return writeGroup(
                groupId,
                partitions,
                ofPartitions(
                        groupId,
                        AclOperation.DELETE,
                        new Call<>(
                                "OffsetDelete",
                                (batch, timeoutMs) -> admin.deleteConsumerGroupOffsets(
                                                groupId,
                                                new HashSet<>(batch),
                                                new DeleteConsumerGroupOffsetsOptions().timeoutMs(timeoutMs))
                                        ::partitionResult)));
    }

    public Map<String, KafkaException> removeMembers(String groupId, Collection<String> instanceIds, String reason) {
        return writeGroup(
                groupId,
                instanceIds,
                new Call<String, Void>("LeaveGroup", (batch, timeoutMs) -> {
                            var options = new RemoveMembersFromConsumerGroupOptions(
                                    batch.stream().map(MemberToRemove::new).toList());
                            options.reason(reason);
                            var result = admin.removeMembersFromConsumerGroup(groupId, options.timeoutMs(timeoutMs));
                            return id -> result.memberResult(new MemberToRemove(id));
                        })
                        .needs(id -> RequiredAcl.group(AclOperation.READ, groupId)));
    }

    /** The caller has just read the group, and it has members. */
    public void removeAllMembers(String groupId, String reason) {
        var call = Call.single("LeaveGroup", timeoutMs -> {
                    var options = new RemoveMembersFromConsumerGroupOptions().timeoutMs(timeoutMs);
                    options.reason(reason);
                    return admin.removeMembersFromConsumerGroup(groupId, options)
                            .all();
                })
                .needs(key -> RequiredAcl.group(AclOperation.READ, groupId));
        AdminErrors.throwFirst(AdminErrors.ofGroupWrite(calls.write(List.of(call.name()), call)));
    }

    private <K> Map<K, KafkaException> writeGroup(String groupId, Collection<K> keys, Call<K, Void> call) {
        return AdminErrors.ofGroupWrite(calls.write(keys, call.guardedBy(batch -> {
            Optional<KafkaException> offline = offlineCoordinator(groupId);
            return key -> offline;
        })));
    }

    /** A change to one group's offsets is one request, so that no member can join in the middle of it. */
    static Call<TopicPartition, Void> ofPartitions(
            String groupId, AclOperation onGroup, Call<TopicPartition, Void> call) {
        return call.maxKeys(Integer.MAX_VALUE)
                .records(partition -> 0)
                .needs(partition -> RequiredAcl.group(onGroup, groupId))
                .needs(partition -> RequiredAcl.topic(AclOperation.READ, partition.topic()));
    }
}
