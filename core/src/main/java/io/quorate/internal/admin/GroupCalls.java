// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.quorate.internal.client.ClientFeature;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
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
import org.jspecify.annotations.Nullable;

/**
 * The {@code Admin} calls for groups, their members and their committed offsets. Callers get an instance from {@link AdminCalls}, which
 * describes how reads and writes report errors.
 *
 * <p>For a group whose coordinator is offline, {@code Admin} repeats its lookup without a pause until the call times out. Most writes here
 * check for that first. Reads do not, and neither do the writes whose caller has just read the group. So before reading a group that no
 * broker has listed, use {@link #errorIfCoordinatorOffline} or {@link #mayHaveCoordinator}.
 */
public final class GroupCalls {
    /** The leaders of this topic's partitions are the group coordinators. */
    public static final String OFFSETS_TOPIC = "__consumer_offsets";

    /** Without batching, each group costs two round trips. This many groups fit into one call timeout even on a slow link. */
    private static final int MAX_UNBATCHED_GROUPS = 16;

    private final AdminCalls calls;
    private final Admin admin;
    /** Whether reads may name many groups in one request. If not, they are sent for 16 groups at a time, one batch after another. */
    private final boolean batchesReads;

    private final @Nullable BiConsumer<String, Traits> traitsListener;

    GroupCalls(AdminCalls calls) {
        this(calls, false, null);
    }

    private GroupCalls(AdminCalls calls, boolean batchesReads, @Nullable BiConsumer<String, Traits> traitsListener) {
        this.calls = calls;
        this.admin = calls.admin();
        this.batchesReads = batchesReads;
        this.traitsListener = traitsListener;
    }

    /**
     * Returns an instance that reads many groups in one request, if the cluster is known to support that. Before OffsetFetch 8 (Kafka 3.0)
     * a request has one group, and a call for many spends its timeout looking for coordinators.
     *
     * <p>{@code Admin} does not expose API versions, so support is inferred: from a listing in which every group has a type (Kafka 3.8), or
     * else from a finalized {@code metadata.version} (KRaft 3.3), which takes a request. With at most one group, support does not matter.
     *
     * @param listedTypes the type of each group that will be read, as the listing reported it
     */
    public GroupCalls batchedIfSupported(List<GroupType> listedTypes) {
        return new GroupCalls(
                calls,
                listedTypes.size() <= 1
                        || !listedTypes.contains(GroupType.UNKNOWN)
                        || calls.cluster()
                                .describeFeatures()
                                .map(features -> features.finalizedFeatures().containsKey("metadata.version"))
                                .observed("features")
                                .orElse(false),
                traitsListener);
    }

    /**
     * What the description of a classic or consumer group tells about a commit for it.
     *
     * @param lacksProtocolType whether the group has only ever had commits
     * @param authorizedOperations what the principal may do with the group; empty if the cluster does not report that
     */
    public record Traits(boolean lacksProtocolType, Set<AclOperation> authorizedOperations) {}

    /**
     * Returns an instance whose descriptions of classic and consumer groups also pass each group's traits to the listener, on the client's
     * thread. Before Kafka 2.3 they then fail as unsupported.
     */
    public GroupCalls reportingTraitsTo(BiConsumer<String, Traits> listener) {
        return new GroupCalls(calls, batchesReads, listener);
    }

    private void reportTraits(String groupId, boolean lacksProtocolType, @Nullable Set<AclOperation> allowed) {
        if (traitsListener != null) {
            traitsListener.accept(groupId, new Traits(lacksProtocolType, requireNonNullElse(allowed, Set.of())));
        }
    }

    /** The groups of the coordinators that responded, and the errors of the others. */
    public record Listing<L>(Collection<L> groups, Collection<Throwable> errors) {}

    public Listing<GroupListing> list() {
        ClientFeature.GROUPS_OF_EVERY_TYPE.require();
        return listAndRepeatIfSlow(timeoutMs -> {
            ListGroupsResult result = admin.listGroups(new ListGroupsOptions().timeoutMs(timeoutMs));
            return Call.combine(result.valid(), result.errors(), Listing::new);
        });
    }

    @SuppressWarnings({"deprecation", "removal"}) // the only listing before 4.0
    public Listing<ConsumerGroupListing> listConsumerGroups() {
        return listAndRepeatIfSlow(timeoutMs -> {
            ListConsumerGroupsResult result =
                    admin.listConsumerGroups(new ListConsumerGroupsOptions().timeoutMs(timeoutMs));
            return Call.combine(result.valid(), result.errors(), Listing::new);
        });
    }

    /**
     * Lists the groups, and does so again if the first listing had no errors but took a second or more. Each broker lists the groups that
     * it coordinates at the moment when it answers. If one broker is late, as after a restart, its groups may have moved to a broker that
     * has already answered, and no error reports that. The two listings are joined, so the result may name a group twice.
     */
    private <L> Listing<L> listAndRepeatIfSlow(IntFunction<KafkaFuture<Listing<L>>> send) {
        Deadline slowAfter = Deadline.after(Duration.ofSeconds(1));
        Listing<L> first = listOnce(send);
        if (!slowAfter.hasPassed() || !first.errors().isEmpty()) {
            return first;
        }
        Listing<L> second = listOnce(send);
        return new Listing<>(
                Stream.concat(first.groups().stream(), second.groups().stream()).toList(), second.errors());
    }

    /**
     * Kafka reports the errors of single brokers inside a successful result. A transient one is thrown here, so that the read is retried.
     * Returns the last listing that arrived, even if it still has errors, and throws only if none arrived.
     */
    private <L> Listing<L> listOnce(IntFunction<KafkaFuture<Listing<L>>> send) {
        AtomicReference<Listing<L>> lastListing = new AtomicReference<>();
        Optional<KafkaException> error = calls.read(Call.withoutKeys(
                                "ListGroups",
                                timeoutMs -> send.apply(timeoutMs).thenApply(listing -> {
                                    lastListing.set(listing);
                                    for (Throwable failure : listing.errors()) {
                                        if (failure instanceof KafkaException kafkaError
                                                && AdminErrors.isTransient(kafkaError)) {
                                            throw kafkaError;
                                        }
                                    }
                                    return listing;
                                }))
                        .bootstrapping())
                .error();
        return Optional.ofNullable(lastListing.get()).orElseThrow(error::orElseThrow);
    }

    /**
     * Returns an error if the group's coordinator is known to be offline, in which case no request for the group should be sent. Each call
     * describes {@code __consumer_offsets}.
     */
    public Optional<KafkaException> errorIfCoordinatorOffline(String groupId) {
        return errorIfCoordinatorOffline(groupId, calls.leaders(List.of()));
    }

    /** Like the method above, from the description that {@code leaders} has or gets. */
    public static Optional<KafkaException> errorIfCoordinatorOffline(String groupId, LeaderCalls leaders) {
        return OfflineCoordinators.errorsForGroups(leaders).apply(groupId);
    }

    /**
     * Returns a test that is false for a group whose coordinator is offline. It is false for all groups if describing
     * {@code __consumer_offsets} fails for another reason than a missing ACL, because a lookup of a coordinator would create that topic if
     * it is missing. Old brokers, such as 2.6, create the topic even when it is only described.
     */
    public static Predicate<String> mayHaveCoordinator(LeaderCalls leaders) {
        return OfflineCoordinators.safeToLookUp(leaders);
    }

    public <T> Replies<String, T> describeConsumerGroups(
            Collection<String> ids, Function<ConsumerGroupDescription, T> convert) {
        return readGroups(
                ids,
                "DescribeGroups",
                (batch, timeoutMs) -> Call.converted(
                        admin.describeConsumerGroups(
                                        batch,
                                        new DescribeConsumerGroupsOptions()
                                                .includeAuthorizedOperations(traitsListener != null)
                                                .timeoutMs(timeoutMs))
                                .describedGroups()::get,
                        group -> {
                            reportTraits(group.groupId(), group.isSimpleConsumerGroup(), group.authorizedOperations());
                            return convert.apply(group);
                        }));
    }

    public <T> Replies<String, T> describeClassicGroups(
            Collection<String> ids, Function<ClassicGroupDescription, T> convert) {
        ClientFeature.GROUPS_OF_EVERY_TYPE.require();
        return readGroups(
                ids,
                "DescribeGroups",
                (batch, timeoutMs) -> Call.converted(
                        admin.describeClassicGroups(
                                        batch,
                                        new DescribeClassicGroupsOptions()
                                                .includeAuthorizedOperations(traitsListener != null)
                                                .timeoutMs(timeoutMs))
                                .describedGroups()::get,
                        group -> {
                            reportTraits(group.groupId(), group.isSimpleConsumerGroup(), group.authorizedOperations());
                            return convert.apply(group);
                        }));
    }

    public <T> Replies<String, T> describeShareGroups(
            Collection<String> ids, Function<ShareGroupDescription, T> convert) {
        ClientFeature.GROUPS_OF_EVERY_TYPE.require();
        return readGroups(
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
        return readGroups(
                ids,
                "DescribeGroups",
                (batch, timeoutMs) -> Call.converted(
                        admin.describeStreamsGroups(batch, new DescribeStreamsGroupsOptions().timeoutMs(timeoutMs))
                                .describedGroups()::get,
                        convert));
    }

    /**
     * Reads what the principal may do with each classic or consumer group. The set is empty if the cluster does not report that, and before
     * Kafka 2.3 the call fails as unsupported.
     */
    public Replies<String, Set<AclOperation>> readAuthorizedOperations(Collection<String> ids) {
        return readGroups(
                ids,
                "DescribeGroups",
                (batch, timeoutMs) -> Call.converted(
                        admin.describeConsumerGroups(
                                        batch,
                                        new DescribeConsumerGroupsOptions()
                                                .includeAuthorizedOperations(true)
                                                .timeoutMs(timeoutMs))
                                .describedGroups()::get,
                        group -> group.authorizedOperations() == null ? Set.of() : group.authorizedOperations()));
    }

    /** Reads what the principal may do with each Streams group. The set is empty if the cluster does not report that. */
    public Replies<String, Set<AclOperation>> readAuthorizedOperationsOfStreamsGroups(Collection<String> ids) {
        ClientFeature.STREAMS_GROUPS.require();
        return readGroups(
                ids,
                "DescribeGroups",
                (batch, timeoutMs) -> Call.converted(
                        admin.describeStreamsGroups(
                                        batch,
                                        new DescribeStreamsGroupsOptions()
                                                .includeAuthorizedOperations(true)
                                                .timeoutMs(timeoutMs))
                                .describedGroups()::get,
                        group -> group.authorizedOperations() == null ? Set.of() : group.authorizedOperations()));
    }

    /** Reads all committed offsets of each group. */
    public Replies<String, Map<TopicPartition, OffsetAndMetadata>> fetchOffsets(Collection<String> ids) {
        return fetchOffsets(ids, false);
    }

    /**
     * Reads the committed offsets of each group, except in partitions that have a pending transactional commit. Brokers before 2.5 return
     * those too.
     */
    public Replies<String, Map<TopicPartition, OffsetAndMetadata>> fetchStableOffsets(Collection<String> ids) {
        return fetchOffsets(ids, true);
    }

    private Replies<String, Map<TopicPartition, OffsetAndMetadata>> fetchOffsets(
            Collection<String> ids, boolean requireStable) {
        return readGroups(
                ids,
                "OffsetFetch",
                (batch, timeoutMs) -> batchesReads
                        ? sendOffsetFetch(batch, requireStable, timeoutMs)
                        : id -> sendOffsetFetch(List.of(id), requireStable, timeoutMs)
                                .of(id));
    }

    private Call.Futures<String, Map<TopicPartition, OffsetAndMetadata>> sendOffsetFetch(
            List<String> ids, boolean requireStable, int timeoutMs) {
        var specs = ids.stream().collect(Collectors.toMap(id -> id, id -> new ListConsumerGroupOffsetsSpec()));
        return admin.listConsumerGroupOffsets(
                specs,
                new ListConsumerGroupOffsetsOptions()
                        .requireStable(requireStable)
                        .timeoutMs(timeoutMs))::partitionsToOffsetAndMetadata;
    }

    /**
     * Sends a read for each group. A member whose assignment cannot be parsed makes {@code Admin} fail the whole batch, so the call is
     * splittable: a batch is halved until only the groups of such members have the error.
     */
    private <T> Replies<String, T> readGroups(
            Collection<String> ids, String requestName, Call.Sender<String, T> sender) {
        Call<String, T> call = new Call<>(requestName, sender)
                .needsAcl(id -> RequiredAcl.group(AclOperation.DESCRIBE, id))
                .splittable()
                .translatingErrors((id, error) -> AdminErrors.isUnparsable(error)
                        ? new KafkaException(
                                "A member's assignment cannot be parsed; fix or stop its client. " + error.getMessage(),
                                error)
                        : error);
        return calls.read(
                ids,
                batchesReads ? call : call.maxKeysPerBatch(MAX_UNBATCHED_GROUPS).sequential());
    }

    /**
     * Commits offsets for one group in one request, and returns the error of each partition that Kafka rejected. It does not check the
     * coordinator, so the caller must have just read the group.
     */
    public Map<TopicPartition, KafkaException> commit(String groupId, Map<TopicPartition, OffsetAndMetadata> offsets) {
        return AdminErrors.explainGroupWriteTimeouts(calls.write(
                offsets.keySet(),
                asSingleOffsetsRequest(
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

    /** Commits offsets for many groups, and returns the error of each group that failed. A group fails if any of its partitions does. */
    public Map<String, KafkaException> commit(Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets) {
        return commit(offsets, calls.leaders(List.of()));
    }

    /** Like the method above. It finds offline coordinators in the description that {@code leaders} has or gets. */
    public Map<String, KafkaException> commit(
            Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets, LeaderCalls leaders) {
        return writeToGroups(
                offsets.keySet(),
                leaders,
                new Call<String, Void>(
                                "OffsetCommit",
                                (batch, timeoutMs) -> id -> admin.alterConsumerGroupOffsets(
                                                id,
                                                offsets.get(id),
                                                new AlterConsumerGroupOffsetsOptions().timeoutMs(timeoutMs))
                                        .all())
                        .needsAcl(id -> RequiredAcl.group(AclOperation.READ, id))
                        .needsAcl(id -> RequiredAcl.topic(
                                AclOperation.READ,
                                requireNonNull(offsets.get(id)).keySet().stream()
                                        .map(TopicPartition::topic)
                                        .distinct()
                                        .sorted()
                                        .collect(Collectors.joining(", ")))));
    }

    public Map<String, KafkaException> delete(Collection<String> ids) {
        return writeToGroups(
                ids,
                calls.leaders(List.of()),
                new Call<String, Void>(
                                "DeleteGroups",
                                (batch, timeoutMs) -> admin.deleteConsumerGroups(
                                                batch, new DeleteConsumerGroupsOptions().timeoutMs(timeoutMs))
                                        .deletedGroups()::get)
                        .needsAcl(id -> RequiredAcl.group(AclOperation.DELETE, id)));
    }

    /** Sends a write whose keys are group ids. A group whose coordinator is offline fails without being sent. */
    private Map<String, KafkaException> writeToGroups(
            Collection<String> ids, LeaderCalls leaders, Call<String, Void> call) {
        if (ids.isEmpty()) {
            return Map.of();
        }
        Function<String, Optional<KafkaException>> offlineError = OfflineCoordinators.errorsForGroups(leaders);
        return AdminErrors.explainGroupWriteTimeouts(
                calls.write(ids, call.maxKeysPerBatch(MAX_UNBATCHED_GROUPS).withPrecheck(keys -> offlineError)));
    }

    public Map<TopicPartition, KafkaException> deleteOffsets(String groupId, Collection<TopicPartition> partitions) {
        return writeToOneGroup(
                groupId,
                partitions,
                asSingleOffsetsRequest(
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

    /** Removes static members by their {@code group.instance.id}, and returns the error of each id that failed. */
    public Map<String, KafkaException> removeMembers(String groupId, Collection<String> instanceIds, String reason) {
        return writeToOneGroup(
                groupId,
                instanceIds,
                new Call<String, Void>("LeaveGroup", (batch, timeoutMs) -> {
                            var options = new RemoveMembersFromConsumerGroupOptions(
                                    batch.stream().map(MemberToRemove::new).toList());
                            options.reason(reason);
                            var result = admin.removeMembersFromConsumerGroup(groupId, options.timeoutMs(timeoutMs));
                            return id -> result.memberResult(new MemberToRemove(id));
                        })
                        .needsAcl(id -> RequiredAcl.group(AclOperation.READ, groupId)));
    }

    /** Removes every member of the group. The caller must have just read the group, and found that it has members. */
    public void removeAllMembers(String groupId, String reason) {
        var call = Call.withoutKeys("LeaveGroup", timeoutMs -> {
                    var options = new RemoveMembersFromConsumerGroupOptions().timeoutMs(timeoutMs);
                    options.reason(reason);
                    return admin.removeMembersFromConsumerGroup(groupId, options)
                            .all();
                })
                .needsAcl(key -> RequiredAcl.group(AclOperation.READ, groupId));
        AdminErrors.throwFirst(AdminErrors.explainGroupWriteTimeouts(calls.write(List.of(call.name()), call)));
    }

    /** Sends a write whose keys are partitions or members of one group. If its coordinator is offline, all keys fail without being sent. */
    private <K> Map<K, KafkaException> writeToOneGroup(String groupId, Collection<K> keys, Call<K, Void> call) {
        return AdminErrors.explainGroupWriteTimeouts(calls.write(keys, call.withPrecheck(batch -> {
            Optional<KafkaException> offlineError = errorIfCoordinatorOffline(groupId);
            return key -> offlineError;
        })));
    }

    /**
     * Lifts the batch limits of a change to one group's offsets, so that it is one request and no member can join in the middle of it. Also
     * declares the ACLs that the change needs: the given operation on the group, and READ on each topic.
     */
    static Call<TopicPartition, Void> asSingleOffsetsRequest(
            String groupId, AclOperation groupOperation, Call<TopicPartition, Void> call) {
        return call.maxKeysPerBatch(Integer.MAX_VALUE)
                .recordsPerKey(partition -> 0)
                .needsAcl(partition -> RequiredAcl.group(groupOperation, groupId))
                .needsAcl(partition -> RequiredAcl.topic(AclOperation.READ, partition.topic()));
    }
}
