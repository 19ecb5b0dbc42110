// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.records.PrecedingRecords;
import io.quorate.internal.records.TruncationSearch;
import io.quorate.problem.Reason;
import io.quorate.records.Records;
import io.quorate.result.CombinedResult;
import io.quorate.result.Consent;
import io.quorate.time.Time;
import io.quorate.topic.Risk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Deletes the oldest records of partitions. You first create a plan and then apply it. The plan lists the groups that have not yet consumed
 * those records. Deleted records cannot be restored.
 *
 * <pre>{@code
 * RecordDeletionPlan plan = quorate.recordDeletion().plan("orders", midnight);
 * System.out.println(plan.describe());
 * quorate.recordDeletion().apply(plan, new TopicConsent("orders", Risk.DATA_LOSS)).requireSuccess();
 * }</pre>
 *
 * <p>The committed offsets of stopped groups are moved to the new log start offset, so that those groups read the kept records. A group that has members, or that the principal may not move, stays as it is. If it {@linkplain RecordDeletionPlan#groupsThatMaySkip() may skip the kept records}, the plan also needs consent to {@link Risk#SKIPPED_RECORDS}. {@link RecordDeletionPlan#movingGroups()} insists
 * on moving every group, and {@link RecordDeletionPlan#leavingGroups()} moves none.
 *
 * <p>The principal needs DELETE on the topics, and DESCRIBE on the groups so that the plan can list them. To move a group, it needs READ on
 * the group and on the topic.
 *
 * <p>This class is thread-safe. If no broker responds, each method throws
 * {@link io.quorate.observe.ClusterObservationException}.
 *
 * <p>A plan is refused if a topic is internal or has {@code cleanup.policy=compact}, or if a partition has no leader. It is also refused if
 * the cutoff time is in the future, or if an offset is beyond the end of the log or inside an open transaction. If ACLs may hide some
 * groups, or groups cannot be read, the plan says so but is not refused. It can miss a share group whose coordinator or leader has only
 * just failed, or whose offline coordinator the principal cannot see for lack of DESCRIBE on {@code __share_group_state}. Unless
 * the principal has DESCRIBE on the cluster, the plan also misses a group that a DENY ACL hides despite an ALLOW ACL for all groups. A group
 * whose committed offsets cannot be read is not moved, so it may skip the kept records.
 *
 * <p>A deletion succeeds once every live replica has confirmed the new log start offset. After a timeout, apply the same plan again. If the
 * records were deleted but a group's committed offsets could not be moved, make and apply a new plan for the same offsets.
 */
public final class RecordDeletion {
    /** A little more than Kafka's default {@code auto.commit.interval.ms}. */
    private static final Duration COMMIT_WAIT = Duration.ofSeconds(7);

    private final AdminCalls calls;
    private final Time time;
    private final PrecedingRecords preceding;

    /**
     * For Quorate's own use. Call {@code quorate.recordDeletion()} instead.
     *
     * @param context the settings of the {@code Quorate}
     * @param records its reader of records, if it has client settings
     */
    public RecordDeletion(FeatureContext context, Optional<Records> records) {
        this.calls = context.calls();
        this.time = context.time();
        this.preceding = new PrecedingRecords(records.orElse(null));
    }

    /**
     * Plans to delete the records before the given offsets. Changes nothing.
     *
     * @param before the first offset to keep, by partition; -1 for the current last stable offset. An empty map deletes nothing
     * @return the plan: the records to delete, the groups that have not consumed them, and any blocking problems
     */
    public RecordDeletionPlan plan(Map<TopicPartition, Long> before) {
        return readerOf(before).planBeforeOffsets(before);
    }

    private DeletionReader readerOf(Map<TopicPartition, Long> offsets) {
        return new DeletionReader(
                calls, offsets.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet()));
    }

    /**
     * Plans to delete the records that precede a cutoff time. In each partition, this method looks up the first record whose timestamp is
     * at or after that time. The plan deletes all records before that record, but never goes beyond the last stable offset. Changes
     * nothing.
     *
     * <p>Kafka's timestamp lookup treats records without a timestamp as old, although their age is unknown. This method therefore fetches
     * the last record that would be deleted. If that record has a timestamp, it is older than the cutoff, and so is everything written
     * before it; the plan deletes all of these. Otherwise, the plan goes no further than the last record with a timestamp before the
     * cutoff, and includes a note. The fetch needs READ on the topic, and an instance from {@code Quorate.connect}.
     *
     * <p>If the record cannot be fetched, the plan says so, because it may delete recent records that have no timestamp. The plan still
     * detects and keeps records without a timestamp in these cases:
     *
     * <ul>
     *   <li>No record with a timestamp precedes them in the partition.
     *   <li>They are the latest records of an idempotent producer, and the principal may describe producers (this needs READ on the topic).
     *   <li>They fill a whole segment, records newer than the cutoff time follow them, and the brokers run Kafka 3.0 or newer.
     * </ul>
     *
     * @param topic the topic
     * @param before the cutoff time; a time in the future is refused
     * @return the plan: the records to delete, the groups that have not consumed them, and any blocking problems
     */
    public RecordDeletionPlan plan(String topic, Instant before) {
        return new DeletionReader(calls, Set.of(topic)).planBeforeTime(before, time.now(), preceding);
    }

    /**
     * Plans to delete every record that a topic has now, whatever its timestamp. Changes nothing.
     *
     * <p>Records that are written after this call are kept, even if the plan is stored and applied later. Records from the start of an open
     * transaction onwards are also kept, and the plan warns about them.
     *
     * @param topic the topic
     * @return the plan: the records to delete, the groups that have not consumed them, and any blocking problems
     */
    public RecordDeletionPlan planPurge(String topic) {
        return new DeletionReader(calls, Set.of(topic)).planAllRecords();
    }

    /**
     * Plans a deletion like {@link #plan(Map)}, but reads the offsets from a file. The file has the {@code --offset-json-file} format of
     * {@code kafka-delete-records.sh}. Changes nothing.
     *
     * @param offsetJsonFile the file
     * @return the plan: the records to delete, the groups that have not consumed them, and any blocking problems
     * @throws IOException if the file cannot be read
     * @throws IllegalArgumentException if the file is malformed, or names a partition twice
     */
    public RecordDeletionPlan plan(Path offsetJsonFile) throws IOException {
        return plan(OffsetJsonFile.read(offsetJsonFile));
    }

    /**
     * Reads back a plan that another process made. The restored plan has the original offsets; a cutoff time is not looked up again.
     * If the plan no longer matches the cluster, {@link #apply} refuses the plan and says what has changed. A ticket that has
     * neither {@code movesStoppedGroups} nor {@code movesGroups} set to true moves no group. Sends no request.
     *
     * <p>Partitions that were added after planning are left alone. {@link #apply} refuses the plan in these cases:
     *
     * <ul>
     *   <li>One of its partitions is offline.
     *   <li>A stopped group that the plan moves has got members. The plan is valid again once the group stops, or has read past the deleted
     *       records.
     *   <li>Another group has started to read, and would lose unread records.
     *   <li>After an unclean election, the plan would delete new records, and one of them has a higher timestamp than all records that
     *       survived. A ticket without {@code leaderEpoch} lacks this check.
     * </ul>
     *
     * @param json the result of {@link RecordDeletionPlan#toJson()}
     * @return the plan, with the same fingerprint (the digest that identifies the planned changes)
     * @throws IllegalArgumentException if the JSON does not describe an executable record deletion plan
     * @throws io.quorate.result.PlanChangedException if the planned changes were edited in the JSON
     */
    public RecordDeletionPlan restorePlan(String json) {
        RecordDeletionPlan plan = StoredPlanJson.readApplicablePlan(
                json,
                RecordDeletionPlan.KIND,
                stored -> RecordDeletionPlan.read(stored, stored.booleanField("movesGroups")));
        plan.requireSameAs(json);
        return plan;
    }

    /**
     * Applies a plan, as {@link #apply(RecordDeletionPlan, Collection)} does.
     *
     * @param plan the plan
     * @param consents your acceptance of {@link Risk#DATA_LOSS} for each topic that loses records, and of {@link Risk#SKIPPED_RECORDS} where a group may skip
     * @return the result, with the reason for each failure
     */
    public CombinedResult apply(RecordDeletionPlan plan, Consent... consents) {
        return apply(plan, List.of(consents));
    }

    /**
     * Applies a plan. Nothing is deleted if the plan has problems, a consent is missing, the cluster id or a topic id has changed since
     * planning, a group would lose more unread records than the plan says, or a group that the plan moves has started and may skip records. Once these checks pass, each partition succeeds or fails independently. The result names the groups that were not moved.
     *
     * <p>The groups are read again, and their present state decides whether {@link Risk#SKIPPED_RECORDS} is needed. So a purge can come to need it once new records have arrived, and no plan needs it for a group that has passed the cut by now. If that consent is missing for a topic that was written to since planning, this method waits up to 7 s for the groups' next commits before it refuses.
     *
     * <p>A consumer that starts between the deletion and the move of its group may jump to the end. If a stopped group has committed past the new
     * start by then, the result is a failure that names it, because its commit does not tell whether it has read the kept records.
     *
     * <p>Nothing is deleted either if an unclean election has truncated a log, and newer records have taken the planned offsets. They are
     * found by lookups by time, so they are missed if none has a higher timestamp than the records that survived.
     *
     * <p>A clean failover does not affect the plan. The check for a truncation is skipped for a restored plan without {@code
     * leaderEpoch}. After a timeout, the request is repeated only if that check passes again and the topic still has its id (Kafka 2.8
     * added ids).
     *
     * @param plan the plan
     * @param consents your acceptance of {@link Risk#DATA_LOSS} for each topic that loses records, and of {@link Risk#SKIPPED_RECORDS} where a group may skip
     * @return the result. It is successful if Kafka reports every new log start offset, and if all planned group offsets were committed
     */
    public CombinedResult apply(RecordDeletionPlan plan, Collection<? extends Consent> consents) {
        List<Reason> problems = new ArrayList<>(plan.problems());
        plan.consentsToDataLoss().stream()
                .filter(consent -> !consents.contains(consent))
                .forEach(consent -> problems.add(Reason.needsConsent(
                        consent.subject(),
                        "topic " + consent.topic() + " would lose records; consent with new TopicConsent(\""
                                + consent.topic() + "\", Risk.DATA_LOSS)")));
        if (!problems.isEmpty()) {
            problems.addAll(DeletionSkips.findRefusals(plan.groupsThatMaySkip(), consents));
            return DeletionRun.refused(plan, problems);
        }
        RecordDeletionPlan now = planAgainOnceGroupsHaveCommitted(plan, consents);
        List<Reason> outdated = new ArrayList<>(DeletionRules.reasonsOutdated(plan, now));
        if (outdated.isEmpty()) {
            outdated.addAll(plan.findTruncations(
                            TruncationSearch.using(calls.leaders(List.of())),
                            now.marks().leaderEpochs())
                    .values());
        }

        return outdated.isEmpty()
                ? new DeletionRun(calls, time, now).run(plan, consents)
                : DeletionRun.refused(now, outdated);
    }

    /**
     * While a topic is being written to, the commits of a consumer that has caught up trail the log end, so it seems to lag behind the cut of
     * a purge. Its next commit shows that it cannot skip anything.
     */
    private RecordDeletionPlan planAgainOnceGroupsHaveCommitted(
            RecordDeletionPlan plan, Collection<? extends Consent> consents) {
        return Poller.every(Duration.ofSeconds(1), time)
                .timeout(COMMIT_WAIT)
                .until(
                        "waiting for the commits of running groups",
                        () -> readerOf(plan.offsets()).planAgain(plan),
                        now -> !now.isExecutable() || !DeletionRules.lacksConsentWhileWrittenTo(plan, now, consents))
                .last();
    }
}
