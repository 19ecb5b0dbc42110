// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.group.GroupChanges;
import io.quorate.group.ResetPlan;
import io.quorate.group.ResetProblem;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetResult;
import io.quorate.group.ResetTarget;
import io.quorate.health.bench.WireCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Applies a stored reset after its partition has lost or changed its leader. The timestamp of each record equals its offset. */
class ResetAfterFailoverTest {
    private static final TopicPartition PARTITION = new TopicPartition("topic-00000", 0);
    private static final long TARGET = 600;
    private static final long LOG_END = 1_000;

    private final WireCluster wire;
    private final Admin admin;
    private final GroupChanges changes;
    private final List<Long> commits = new CopyOnWriteArrayList<>();
    private final AtomicInteger lookupsByTime = new AtomicInteger();
    private final List<Map.Entry<Integer, String>> epochsAndMetadata = new CopyOnWriteArrayList<>();
    private volatile Optional<OffsetFetchResponseData.OffsetFetchResponsePartitions> existingCommit = Optional.empty();
    private volatile long logStart;
    private volatile int leader = 1;
    private volatile int leaderEpoch = 1;
    private volatile long firstOffsetOfLeaderEpoch;
    private volatile boolean knowsLogEnd = true;
    private volatile boolean failsLookupsByTime;
    private volatile Runnable afterReportingLogEnd = () -> {};

    ResetAfterFailoverTest() throws IOException {
        wire = new WireCluster(1, 1);
        wire.answerWith((nodeId, request) -> answer(request));
        admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()));
        changes = Quorate.connector()
                .callTimeout(Duration.ofSeconds(5))
                .using(admin)
                .groupChanges();
    }

    @AfterEach
    void close() throws IOException {
        admin.close(Duration.ZERO);
        wire.close();
    }

    @Test
    void aCleanFailoverDoesNotAffectThePlan() {
        ResetPlan plan = storedPlan(request());
        electLeaderWithLogEnd(TARGET);

        changes.apply(plan).requireSuccess();

        assertThat(commits).containsExactly(TARGET);
    }

    @Test
    void newRecordsBeforeTheTargetVoidThePlanEvenIfItAllowsUncheckedOffsets() {
        ResetPlan plan = storedPlan(request().allowUncheckedOffsets());
        electLeaderWithLogEnd(TARGET - 1);

        assertThat(changes.apply(plan).describe()).contains("was truncated");
        assertThat(commits).isEmpty();
    }

    @Test
    void anUncleanElectionWhileThePlanIsMadeVoidsIt() {
        afterReportingLogEnd = () -> electLeaderWithLogEnd(TARGET - 1);
        ResetPlan plan = storedPlan(request());

        assertThat(changes.apply(plan).describe()).contains("was truncated");
        assertThat(commits).isEmpty();
    }

    @Test
    void anOutageThatBeginsWhileThePlanIsMadeDoesNotTurnOffTheCheck() {
        afterReportingLogEnd = () -> leader = -1;
        ResetPlan plan = storedPlan(request());
        afterReportingLogEnd = () -> {};
        leader = 1;
        electLeaderWithLogEnd(TARGET - 1);

        assertThat(changes.apply(plan).describe()).contains("was truncated");
        assertThat(commits).isEmpty();
    }

    @Test
    void aFailedLookupEndsTheSearchAndRefusesThePlan() {
        ResetPlan plan = storedPlan(request());
        electLeaderWithLogEnd(TARGET);
        failsLookupsByTime = true;

        assertThat(changes.apply(plan).describe()).contains("could not be checked for newer records");
        assertThat(commits).isEmpty();
    }

    @Test
    void aNewPlanFromTheRequestOfAVoidPlanHasTheNewLeaderEpoch() {
        ResetPlan plan = storedPlan(request());
        electLeaderWithLogEnd(TARGET - 1);

        changes.apply(changes.plan(plan.request())).requireSuccess();

        assertThat(commits).containsExactly(TARGET);
    }

    @Test
    void aPlanThatAllowsUncheckedOffsetsIsAppliedAfterItsPartitionHasGoneOffline() {
        ResetPlan plan = storedPlan(request().allowUncheckedOffsets());
        leader = -1;

        changes.apply(plan).requireSuccess();

        assertThat(commits).containsExactly(TARGET);
    }

    @Test
    @Tag("sweep")
    void aLeaderThatCannotReportItsLogEndIsNotSearched() {
        ResetPlan plan = storedPlan(request());
        knowsLogEnd = false;

        ResetResult result = changes.apply(plan);

        assertThat(result.problems())
                .extracting(ResetProblem::category)
                .containsExactly(ResetProblem.Category.UNREADABLE);
        assertThat(commits).isEmpty();
        assertThat(lookupsByTime).hasValue(0);
    }

    @Test
    @Tag("sweep")
    void manyPlansWithDifferentTargetsShareOneSearch() {
        List<ResetPlan> plans = LongStream.range(TARGET - 60, TARGET + 60)
                .mapToObj(target -> storedPlan(request(new ResetTarget.Offset(target))))
                .toList();
        electLeaderWithLogEnd(TARGET);

        assertThat(changes.applyAll(plans).describe()).contains("was truncated");

        assertThat(commits)
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(TARGET - 60, TARGET).boxed().toList());
        assertThat(lookupsByTime).hasValueLessThanOrEqualTo(64);
    }

    @Test
    void aResetToEarliestIsVoidIfNewRecordsPrecedeTheOldLogStart() {
        logStart = TARGET;
        ResetPlan plan = storedPlan(request(new ResetTarget.Earliest()));
        logStart = 0;
        electLeaderWithLogEnd(TARGET - 8);

        assertThat(changes.apply(plan).describe()).contains("was truncated");
        changes.apply(storedPlan(request(new ResetTarget.Earliest()))).requireSuccess();

        assertThat(commits).containsExactly(0L);
    }

    @Test
    void aCleanFailoverDoesNotAffectAResetToEarliest() {
        logStart = TARGET;
        ResetPlan plan = storedPlan(request(new ResetTarget.Earliest()));
        electLeaderWithLogEnd(TARGET);

        changes.apply(plan).requireSuccess();

        assertThat(commits).containsExactly(TARGET);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the offset stays, 600, 1, 1, kept",
        "the offset moves, 599, 1, -1, ''",
        "the epoch is from another log, 600, 7, -1, kept"
    })
    void onlyACommitThatStaysKeepsItsEpochAndMetadata(
            String story, long offset, int epoch, int writtenEpoch, String metadata) {
        existingCommit = Optional.of(new OffsetFetchResponseData.OffsetFetchResponsePartitions()
                .setCommittedOffset(offset)
                .setCommittedLeaderEpoch(epoch)
                .setMetadata("kept"));

        changes.apply(storedPlan(request())).requireSuccess();

        assertThat(epochsAndMetadata).as(story).containsExactly(Map.entry(writtenEpoch, metadata));
    }

    private static ResetRequest.Builder request(ResetTarget target) {
        return ResetRequest.builder("group-0", target).partitions(Set.of(PARTITION));
    }

    private static ResetRequest.Builder request() {
        return request(new ResetTarget.Offset(TARGET));
    }

    private ResetPlan storedPlan(ResetRequest.Builder request) {
        return changes.restorePlan(changes.plan(request.build()).toJson());
    }

    /** Producers then fill the log up to {@link #LOG_END} again. */
    private void electLeaderWithLogEnd(long logEnd) {
        leaderEpoch = 2;
        firstOffsetOfLeaderEpoch = logEnd;
    }

    private Optional<ApiMessage> answer(ApiMessage request) {
        return switch (request) {
            case DescribeTopicPartitionsRequestData asked
            when asked.topics().getFirst().name().equals(PARTITION.topic()) -> {
                var response = new DescribeTopicPartitionsResponseData();
                response.topics()
                        .add(new DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic()
                                .setName(PARTITION.topic())
                                .setTopicId(new Uuid(1, 4711))
                                .setPartitions(List.of(
                                        new DescribeTopicPartitionsResponseData
                                                        .DescribeTopicPartitionsResponsePartition()
                                                .setLeaderId(leader)
                                                .setReplicaNodes(List.of(1, 2))
                                                .setIsrNodes(List.of(1))
                                                .setEligibleLeaderReplicas(List.of())
                                                .setLastKnownElr(List.of()))));
                yield Optional.of(response);
            }
            case ConsumerGroupDescribeRequestData asked ->
                Optional.of(new ConsumerGroupDescribeResponseData()
                        .setGroups(List.of(new ConsumerGroupDescribeResponseData.DescribedGroup()
                                .setGroupId(asked.groupIds().getFirst())
                                .setGroupState("Empty"))));
            case ListOffsetsRequestData asked -> {
                long timestamp =
                        asked.topics().getFirst().partitions().getFirst().timestamp();
                yield Optional.of(new ListOffsetsResponseData()
                        .setTopics(List.of(new ListOffsetsResponseData.ListOffsetsTopicResponse()
                                .setName(PARTITION.topic())
                                .setPartitions(List.of(lookUp(timestamp))))));
            }
            case OffsetFetchRequestData _ ->
                existingCommit.map(commit -> new OffsetFetchResponseData()
                        .setGroups(List.of(new OffsetFetchResponseData.OffsetFetchResponseGroup()
                                .setGroupId("group-0")
                                .setTopics(List.of(new OffsetFetchResponseData.OffsetFetchResponseTopics()
                                        .setName(PARTITION.topic())
                                        .setPartitions(List.of(commit)))))));
            case OffsetCommitRequestData asked -> {
                var commit = asked.topics().getFirst().partitions().getFirst();
                commits.add(commit.committedOffset());
                epochsAndMetadata.add(Map.entry(commit.committedLeaderEpoch(), commit.committedMetadata()));
                yield Optional.of(new OffsetCommitResponseData()
                        .setTopics(List.of(new OffsetCommitResponseData.OffsetCommitResponseTopic()
                                .setName(PARTITION.topic())
                                .setPartitions(
                                        List.of(new OffsetCommitResponseData.OffsetCommitResponsePartition())))));
            }
            default -> Optional.empty();
        };
    }

    /** The timestamp -2 asks for the log start, -1 for the log end, and -3 for the highest timestamp. */
    private ListOffsetsResponseData.ListOffsetsPartitionResponse lookUp(long timestamp) {
        var found = new ListOffsetsResponseData.ListOffsetsPartitionResponse();
        if (timestamp >= 0) {
            lookupsByTime.incrementAndGet();
            if (failsLookupsByTime) {
                return found.setErrorCode(Errors.UNKNOWN_SERVER_ERROR.code());
            }
        }
        if (timestamp == -2) {
            return found.setOffset(logStart);
        } else if (!knowsLogEnd) {
            return found.setErrorCode(Errors.OFFSET_NOT_AVAILABLE.code());
        } else if (timestamp == -1) {
            found.setOffset(LOG_END).setLeaderEpoch(leaderEpoch);
            afterReportingLogEnd.run();
            return found;
        }
        long offset = timestamp == -3 ? LOG_END - 1 : Math.max(logStart, timestamp);
        return offset >= LOG_END
                ? found
                : found.setOffset(offset)
                        .setTimestamp(offset)
                        .setLeaderEpoch(offset < firstOffsetOfLeaderEpoch ? 1 : leaderEpoch);
    }
}
