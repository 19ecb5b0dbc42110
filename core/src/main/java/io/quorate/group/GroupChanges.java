// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.HiddenShareOffsets;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.admin.ShareOffsets;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.internal.records.PrecedingRecords;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.records.Records;
import io.quorate.result.OperationResult;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/**
 * Changes consumer, share and Streams groups: resets offsets, deletes groups and committed offsets, and removes members. A reset is planned
 * first, and the plan shows how many offsets the group will skip or read again.
 *
 * <pre>{@code
 * GroupChanges groups = quorate.groupChanges();
 * ResetPlan plan = groups.plan(ResetRequest.builder("billing", new ResetTarget.Earliest()).build());
 * LOGGER.info(plan.describe());
 * groups.apply(plan).requireSuccess();
 * }</pre>
 *
 * <p>A change can time out, for example while {@code __consumer_offsets} does not accept writes. The change is then reported as a failure,
 * but may still take effect later.
 *
 * <p>Requires Kafka 2.5 or later, except that removing static members works with Kafka 2.3 or later.
 *
 * <p>Thread-safe. The caller owns {@code Admin} and closes it.
 */
public final class GroupChanges {

    private final AdminCalls calls;
    private final ResetReader resets;
    private final ResetRun run;

    /**
     * For Quorate's own use. Call {@code quorate.groupChanges()} instead.
     *
     * @param context the settings of the {@code Quorate}
     * @param records its reader of records, if it has client settings
     */
    public GroupChanges(FeatureContext context, Optional<Records> records) {
        this.calls = context.calls();
        this.resets = new ResetReader(calls, context);
        this.run = new ResetRun(context, new PrecedingRecords(records.orElse(null)));
    }

    /**
     * Plans a reset. Changes nothing.
     *
     * <p>If the target is a time and a partition has no record at or after that time, the partition is reset to its log end offset.
     *
     * <p>By default, the plan is refused if the target is {@linkplain ResetRequest.Builder#outOfRange out of range}, such as a time in the
     * future or an offset outside the log. However, {@link ResetTarget.Current} and {@link ResetTarget.Offsets} may name an offset outside
     * the log if the group has already committed that offset. The plan then keeps the offset, and says so in a note.
     *
     * <p>The plan counts how many offsets the group will skip or read again, from the group's position to the target. The position is the
     * committed offset, or the log start offset if the partition has no committed offset. A share group has no single position, because it
     * can acknowledge records out of order, and Kafka reports only how many are acknowledged, not which. The plan therefore estimates the
     * position: a share group with start offset 100 that has acknowledged 5 later records counts as being at offset 105.
     *
     * <p>A share group's plan is refused if an outage hides its start offset in a partition that the request covers.
     *
     * <p>If the principal has {@code DESCRIBE} on the cluster, this method checks whether a DENY ACL hides any topics from the principal.
     * The group's offsets in hidden topics are not reset, and the plan includes a note about those topics. Planning can be slower if any
     * DENY ACL covers {@code DESCRIBE} on a topic, or if the cluster sets {@code allow.everyone.if.no.acl.found}. The check is skipped if
     * the request names its topics or partitions.
     *
     * <p>The plan is refused if the group does not exist or has members, if the request selects nothing, if something that the plan needs
     * is unreadable, or if the target is a time and a partition's records have no timestamps. An offline partition does not stop an
     * export of a consumer group with {@link ResetTarget.Current}. A reset by time that moves the group forward past records whose age
     * could not be checked needs {@link ResetRequest.Builder#allowUncheckedOffsets}.
     *
     * @param request the group and its target offsets
     * @return the plan, with its changes and every problem that prevents it from being applied
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ResetPlan plan(ResetRequest request) {
        return run.plan(List.of(request)).getFirst();
    }

    /**
     * Restores a plan that another process created. The restored plan keeps the planned offsets, even if the target was "latest" or a time.
     * This method does not contact the cluster. If the plan is outdated, {@link #apply} later refuses it and reports what has changed.
     *
     * <p>If the plan's only problem was that the group had members, you can restore the plan and apply it once the members have stopped.
     * The members may have consumed more records since planning. What {@link #apply} does then depends on the changes that the plan lists:
     * <ul>
     *   <li>If the plan rewinds any partition, all partitions are reset to their targets, so the group also rereads those records.
     *   <li>If the plan only skips records, a partition in which the group has already passed the target keeps its committed offset.
     *   <li>If the plan changes no offset, it is refused, because applying it would now rewind the group.
     * </ul>
     *
     * <p>{@link #apply} also refuses the plan in these cases:
     *
     * <ul>
     *   <li>One of its partitions is offline.
     *   <li>Retention has passed the target. {@code Earliest} and {@code OutOfRange.CLAMP} go to the new start of the log instead.
     *   <li>After an unclean election, the reset would skip new records, and one of them has a higher timestamp than all records that
     *       survived. A ticket without {@code leaderEpoch} lacks this check.
     *   <li>The reset names a topic that has got more partitions, and the group would miss records in them. A ticket without partition
     *       counts lacks this check.
     * </ul>
     *
     * @param json the result of {@link ResetPlan#toJson()}
     * @return the plan, with the same {@link ResetPlan#fingerprint() fingerprint} as the original plan
     * @throws IllegalArgumentException if the text is not the JSON of a reset plan, or if the plan had a problem other than active members
     * @throws io.quorate.result.PlanChangedException if the plan's changes were edited in the JSON
     */
    public ResetPlan restorePlan(String json) {
        ResetPlan plan = StoredPlanJson.readApplicablePlan(json, StoredReset.KIND, StoredReset::read);
        plan.requireSameAs(json);
        return plan;
    }

    /**
     * Applies a plan. Nothing is written if the plan has problems, the group now has members, a committed offset has changed, or a target
     * offset is no longer in the partition's log. One exception applies to {@link ResetTarget.Earliest} and
     * {@link ResetRequest.OutOfRange#CLAMP}: if retention has deleted a target offset, the reset uses the log start offset instead.
     *
     * <p>If the request names a topic and partitions have been added to it, nothing is written if the reset would miss records in them.
     * Otherwise, the result has a note about new partitions in which the group has no committed offset.
     *
     * <p>Nothing is written either if an unclean election has truncated a log, and newer records have taken offsets before the target.
     * The check uses lookups by time, so it misses those records if none has a higher timestamp than the records that survived.
     * With {@link ResetRequest.Builder#allowUncheckedOffsets}, it leaves out a partition whose log cannot be read now, or could not be
     * read when the plan was made. A commit whose offset stays keeps its leader epoch and its metadata.
     *
     * <p>A clean failover does not affect the plan, unless lookups by time cannot find the records before the target; then plan again.
     * The check for a truncation is skipped for a restored plan without {@code leaderEpoch}.
     *
     * @param plan the plan
     * @return the offsets that were committed, and the reasons why the other offsets were not
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ResetResult apply(ResetPlan plan) {
        return run.apply(List.of(plan)).getFirst();
    }

    /**
     * Plans a reset of every group that has committed offsets and is of type {@code classic} or {@code consumer}. Share groups and Streams
     * groups are left out. Changes nothing.
     *
     * @param target the offsets to reset to
     * @return a plan for each group, ordered by id. If the group listing may be incomplete, the list also contains a plan with the group id
     *     {@code *}. That plan reports the problem and cannot be applied
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public List<ResetPlan> planAll(ResetTarget target) {
        return run.planAll(target);
    }

    /**
     * Plans resets of several groups, for example the groups returned by {@link OffsetsCsv#read(java.nio.file.Path)}. Changes nothing.
     *
     * @param targets the offsets to reset to, by group id
     * @return a plan for each group, ordered by group id
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public List<ResetPlan> planAll(Map<String, ? extends ResetTarget> targets) {
        return run.plan(new TreeMap<String, ResetTarget>(targets)
                .entrySet().stream()
                        .map(one -> ResetRequest.builder(one.getKey(), one.getValue())
                                .build())
                        .toList());
    }

    /**
     * Applies plans in order. A refused plan does not stop the others. Each group's members and committed offsets are checked right before
     * its write. The ids of the topics and the ranges of their logs are shared by the plans, and read again every 10 s. After a
     * change of leader, they also share the search for a truncation.
     *
     * @param plans the plans
     * @return a success if every plan was applied in full
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public OperationResult applyAll(List<ResetPlan> plans) {
        return OperationResult.allOf(run.apply(List.copyOf(plans)));
    }

    /** Returns the check of whether a write was applied to a key. The outcome is unknown unless the state was read completely. */
    static <K, S> Function<K, Recheck> recheck(Observed<S> state, BiFunction<S, K, Recheck> check) {
        return key -> state.isComplete() ? check.apply(state.value().orElseThrow(), key) : Recheck.UNKNOWN;
    }

    /**
     * Deletes groups of any type, together with their committed offsets. Kafka refuses to delete groups that have members. A consumer that
     * assigns its partitions manually is not a member, so its group can be deleted even while the consumer is running.
     *
     * @param groupIds the groups
     * @return a success if every group was deleted
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public OperationResult delete(Collection<String> groupIds) {
        return GroupResults.of(new TreeSet<>(groupIds), Subject.Group::new, deleteGroups(groupIds));
    }

    List<Gap> deleteGroups(Collection<String> groupIds) {
        return GroupResults.writeGaps(
                AdminCalls.writeAndRecheck(
                        new TreeSet<>(groupIds), calls.groups()::delete, ids -> this::recheckDeletion),
                Subject.Group::new);
    }

    private Recheck recheckDeletion(String groupId) {
        try {
            return Recheck.appliedIf(DescribedGroups.phase(describe(groupId)) == GroupPhase.DEAD);
        } catch (KafkaException e) {
            if (AdminErrors.classify(e) != AdminErrors.Kind.NOT_FOUND) {
                throw e;
            }
            // Kafka also reports "not found" for a group of another type, so confirm the deletion in the listing.
            return GroupChanges.<String, Map<String, ListedGroup>>recheck(
                            new GroupListings(calls).read(groupId::equals),
                            (listed, id) -> Recheck.appliedIf(listed.isEmpty()))
                    .apply(groupId);
        }
    }

    private ConsumerGroupDescription describe(String groupId) {
        calls.groups().errorIfCoordinatorOffline(groupId).ifPresent(offline -> {
            throw offline;
        });
        return calls.groups()
                .describeConsumerGroups(List.of(groupId), group -> group)
                .only()
                .get();
    }

    /**
     * Deletes committed offsets. Kafka refuses this for topics that members are subscribed to. For a share group, offsets can be deleted
     * only for entire topics, so it is enough to name one partition of each topic.
     *
     * @param groupId the group
     * @param partitions the partitions whose committed offsets are deleted
     * @return the partitions whose committed offsets were not deleted, and why; empty if every deletion succeeded
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public List<Gap> deleteOffsets(String groupId, Set<TopicPartition> partitions) {
        if (partitions.isEmpty()) {
            return List.of();
        }
        return resets.isShareGroup(groupId)
                ? deleteShareOffsets(groupId, partitions)
                : deleteConsumerOffsets(groupId, partitions);
    }

    private static Set<String> topicsOf(Set<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    }

    private List<Gap> deleteShareOffsets(String groupId, Set<TopicPartition> partitions) {
        return GroupResults.writeGaps(
                AdminCalls.writeAndRecheck(
                        topicsOf(partitions),
                        topics -> ShareOffsets.delete(calls, groupId, topics),
                        // The group's type is not looked up again: if that failed, it would seem to have no offsets.
                        topics -> recheck(
                                ShareOffsets.findPartitionsWithOffsets(calls, groupId, Set.copyOf(topics)),
                                (remaining, topic) ->
                                        Recheck.appliedIf(!topicsOf(remaining).contains(topic)))),
                topic -> topicOffsetsSubject(groupId, topic));
    }

    private List<Gap> deleteConsumerOffsets(String groupId, Set<TopicPartition> partitions) {
        return GroupResults.writeGaps(
                AdminCalls.writeAndRecheck(
                        partitions,
                        some -> calls.groups().deleteOffsets(groupId, some),
                        some -> recheck(
                                resets.readCommits(groupId),
                                (commits, partition) -> Recheck.appliedIf(!commits.containsKey(partition)))),
                partition -> commitSubject(groupId, partition));
    }

    /**
     * Removes static members, for example those on a machine that will not come back, so that the group need not wait for their session to
     * end. A member that is still running rejoins.
     *
     * @param groupId the group
     * @param instanceIds the {@code group.instance.id} of each member
     * @param reason the reason, for the brokers' logs
     * @return a success if every given member was removed
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public OperationResult evictMembers(String groupId, Set<String> instanceIds, String reason) {
        return GroupResults.of(
                instanceIds, id -> memberSubject(groupId, id), removeMembers(groupId, instanceIds, reason));
    }

    List<Gap> removeMembers(String groupId, Set<String> instanceIds, String reason) {
        if (instanceIds.isEmpty()) {
            // Without instance ids, Kafka would remove all members.
            return List.of();
        }
        return GroupResults.writeGaps(
                AdminCalls.writeAndRecheck(
                        instanceIds, ids -> calls.groups().removeMembers(groupId, ids, reason), ids -> {
                            Set<String> left = describe(groupId).members().stream()
                                    .flatMap(member -> member.groupInstanceId().stream())
                                    .collect(Collectors.toSet());
                            return id -> Recheck.appliedIf(!left.contains(id));
                        }),
                id -> memberSubject(groupId, id));
    }

    /**
     * Removes all members, including static members whose clients have stopped. Members that are still running rejoin.
     *
     * @param groupId the group
     * @param reason the reason, for the brokers' logs
     * @return a success if all members that the group had before the call were removed; a group that does not exist is a failure
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public OperationResult evictAllMembers(String groupId, String reason) {
        Subject subject = new Subject.Part("members", new Subject.Group(groupId));
        ConsumerGroupDescription group;
        try {
            group = describe(groupId);
        } catch (KafkaException e) {
            return GroupResults.ofFailures(List.of(AdminErrors.gap(subject, e)));
        }
        if (DescribedGroups.phase(group) == GroupPhase.DEAD) {
            // Brokers before 4.0 describe a missing group as dead.
            return GroupResults.ofFailures(List.of(new Gap(
                    Gap.Category.VANISHED,
                    Reason.of(GroupIdNotFoundException.class, subject, "Group " + groupId + " not found."))));
        }
        if (group.members().isEmpty()) {
            // Kafka's client rejects the request for an empty group.
            return GroupResults.ofFailures(List.of());
        }
        try {
            AdminCalls.writeAndRecheck(
                    () -> calls.groups().removeAllMembers(groupId, reason),
                    () -> Recheck.appliedIf(Collections.disjoint(memberIds(group), memberIds(describe(groupId)))));
            return GroupResults.of(List.of(subject), Function.identity(), List.of());
        } catch (KafkaException e) {
            return GroupResults.ofFailures(List.of(AdminErrors.writeGap(subject, e)));
        }
    }

    /**
     * {@return the result of {@link #deleteOffsets}: a success if every committed offset was deleted} Unlike that method, this one
     * deletes nothing and fails if a share group would also lose its offset in a partition that is not named. While a share
     * coordinator is offline, Kafka may hide such an offset, so the call then fails unless it names every partition of its topics. Quorate
     * sees that outage only with {@code DESCRIBE} on {@code __share_group_state}, and can miss a coordinator that has only just failed.
     *
     * @param groupId the group
     * @param partitions the partitions whose committed offsets are deleted
     */
    public OperationResult deleteCommits(String groupId, Set<TopicPartition> partitions) {
        if (partitions.isEmpty()) {
            return GroupResults.ofFailures(List.of());
        }
        if (!resets.isShareGroup(groupId)) {
            return GroupResults.of(
                    partitions,
                    partition -> commitSubject(groupId, partition),
                    deleteConsumerOffsets(groupId, partitions));
        }
        Subject subject = GapSubjects.shareOffsetsSubject(groupId);
        Observed<Set<TopicPartition>> withOffsets =
                ShareOffsets.findPartitionsWithOffsets(calls, groupId, topicsOf(partitions));
        List<String> others = withOffsets.orElse(Set.of()).stream()
                .filter(partition -> !partitions.contains(partition))
                .map(TopicPartition::toString)
                .sorted()
                .toList();
        if (!others.isEmpty()) {
            String reason =
                    "not deleted, because Kafka deletes them only for whole topics, so the group could skip records in "
                            + Text.named("partition", others)
                            + ". Reset the named partitions instead; or, while every partition has a leader, export the offsets"
                            + " (OffsetsCsv), call deleteOffsets, and import those to keep before a consumer starts";
            return GroupResults.ofFailures(
                    List.of(new Gap(Gap.Category.FAILED, Reason.of(Problem.Kind.UNSAFE, subject, reason))));
        }
        if (withOffsets.isComplete() && mayHideUnnamedOffset(partitions)) {
            String reason =
                    "not deleted, because Kafka deletes them only for whole topics, and may hide an offset in another"
                            + " partition while a share coordinator is offline. Repeat the call when every partition of"
                            + " __share_group_state has a leader, or name every partition of the topics";
            return GroupResults.ofFailures(List.of(new Gap(subject, Gap.Category.UNREACHABLE, reason)));
        }
        return withOffsets.isComplete()
                ? GroupResults.of(
                        topicsOf(partitions),
                        topic -> topicOffsetsSubject(groupId, topic),
                        deleteShareOffsets(groupId, partitions))
                : GroupResults.ofFailures(withOffsets.gaps());
    }

    /** Whether the topics have a partition that is not named, while an offline share coordinator can hide its start offset. */
    private boolean mayHideUnnamedOffset(Set<TopicPartition> named) {
        LeaderCalls leaders = calls.leaders(List.of());
        boolean hasUnnamedPartition = leaders.partitionCounts(topicsOf(named)).orElse(Map.of()).entrySet().stream()
                .flatMap(topic -> IntStream.range(0, topic.getValue())
                        .mapToObj(index -> new TopicPartition(topic.getKey(), index)))
                .anyMatch(partition -> !named.contains(partition));
        return hasUnnamedPartition && HiddenShareOffsets.isAnyCoordinatorOffline(leaders);
    }

    private static Set<String> memberIds(ConsumerGroupDescription group) {
        return group.members().stream().map(MemberDescription::consumerId).collect(Collectors.toSet());
    }

    private static Subject topicOffsetsSubject(String groupId, String topic) {
        return new Subject.Part("offsets of group " + groupId, "in", new Subject.Topic(topic));
    }

    private static Subject commitSubject(String groupId, TopicPartition partition) {
        return new Subject.Part("committed offset of group " + groupId, "for", new Subject.Partition(partition));
    }

    private static Subject memberSubject(String groupId, String instanceId) {
        return new Subject.Part("member " + instanceId, new Subject.Group(groupId));
    }
}
