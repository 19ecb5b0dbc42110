// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.Observed;
import io.quorate.group.CommittedOffset;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupPartition;
import io.quorate.group.GroupPhase;
import io.quorate.group.PartitionLag;
import io.quorate.group.internal.UncommittedLog;
import io.quorate.health.group.GroupHealth;
import io.quorate.health.group.GroupStatus;
import io.quorate.health.group.internal.GroupWindows;
import io.quorate.health.monitor.TailProofs.Content;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** When the monitor looks for evidence about a group's logs, and which status follows from it. */
@CanIgnoreReturnValue
class GroupEvidenceTest {
    private static final long NO_COMMIT = -1;

    private final TrailingMarkers markers = new TrailingMarkers();
    private final GroupWindows windows = new GroupWindows();
    private final Map<TopicPartition, GroupPartition> positions = new HashMap<>();
    private final Map<TopicPartition, UncommittedLog> logs = new HashMap<>();
    private final List<GroupStatus> statuses = new ArrayList<>();
    private Uuid topicId = new Uuid(1, 1);
    private Content content = Content.RECORDS;
    private Instant now = Instant.parse("2026-11-20T12:00:00Z");
    private int members = 1;
    private int checks;

    @Test
    void aFewRecordsThatWaitAreAStallAfterOneCheck() {
        assertThat(set(0, 3, 5).polls(30).status()).isEqualTo(GroupStatus.STALLED);
        assertThat(checks).isOne();
        assertThat(set(0, 5, 5).polls(1).status()).isEqualTo(GroupStatus.OK);
    }

    @Test
    void withoutEvidenceASmallLagIsTolerated() {
        content = Content.UNKNOWN;
        assertThat(set(0, 3, 103).polls(30).status()).isEqualTo(GroupStatus.OK);
        assertThat(checks).isOne();
    }

    @Test
    void aLagOfOneIsAStallOnlyIfTheGroupIsKnownToCommitTheNextOffset() {
        assertThat(set(0, 4, 5).polls(30).status()).isEqualTo(GroupStatus.OK);
        set(0, 5, 5).polls(1);
        assertThat(set(0, 7, 8).polls(30).status()).isEqualTo(GroupStatus.STALLED);
    }

    @Test
    void lateMarkersNeverRaiseAnAlarm() {
        content = Content.ONLY_MARKERS;
        set(0, 5, 5).polls(3);
        set(0, 5, 6).polls(5);
        set(0, 5, 7).polls(20);

        assertThat(set(0, 5, 8).polls(20).maxLag()).hasValue(0);
        assertThat(statuses).containsOnly(GroupStatus.OK);
    }

    @Test
    void aTransactionalTopicIsNotCheckedAfterEachBurstButAfterALateMarker() {
        content = Content.ONLY_MARKERS;
        for (int burst = 1; burst <= 10; burst++) {
            set(0, burst * 10L, burst * 10L + 1).polls(20);
        }
        assertThat(checks).isOne();

        set(0, 200, 200).polls(2);
        assertThat(set(0, 200, 201).polls(20).status()).isEqualTo(GroupStatus.OK);
        assertThat(statuses).noneMatch(GroupStatus::isAlarming);
    }

    @Test
    void healthyGroupsCauseNoCheck() {
        set(1, NO_COMMIT, 0).set(2, 9, 9);
        for (int poll = 0; poll < 60; poll++) {
            set(0, poll / 3, poll / 3 + 1).polls(1);
        }

        assertThat(checks).isZero();
        assertThat(statuses).noneMatch(GroupStatus::isAlarming);
    }

    @Test
    void aJobWithoutMembersThatCommitsAtCheckpointsCausesNoCheck() {
        members = 0;
        for (int poll = 0; poll < 60; poll++) {
            set(0, poll / 6 * 6L, poll + 1).polls(1);
        }

        assertThat(checks).isZero();
    }

    @Test
    void aFurtherMarkerDoesNotStopAJobWithoutMembers() {
        members = 0;
        content = Content.ONLY_MARKERS;
        set(0, 5, 6).polls(20);
        set(0, 5, 7).polls(20);

        assertThat(statuses).noneMatch(GroupStatus::isAlarming);
    }

    @Test
    void anEmptyPartitionWithoutACommitHasNoLagButItsRecordsMustLeadToACommit() {
        assertThat(set(0, 5, 5).set(1, NO_COMMIT, 0).polls(20).maxLag()).hasValue(0);
        assertThat(set(1, NO_COMMIT, 3).polls(9).maxLag()).isEmpty();
        assertThat(statuses).containsOnly(GroupStatus.OK);
        assertThat(polls(1).status()).isEqualTo(GroupStatus.STALLED);
        assertThat(set(1, 3, 3).polls(1).status()).isEqualTo(GroupStatus.OK);
    }

    @Test
    void withoutEvidenceAPartitionWithoutACommitStallsOnlyBeyondTheTolerance() {
        content = Content.UNKNOWN;
        assertThat(set(0, 5, 5).set(1, NO_COMMIT, 900).polls(20).status()).isEqualTo(GroupStatus.UNKNOWN);
        assertThat(set(1, NO_COMMIT, 1000).polls(20).status()).isEqualTo(GroupStatus.UNKNOWN);
        assertThat(set(1, NO_COMMIT, 1001).polls(1).status()).isEqualTo(GroupStatus.STALLED);
        assertThat(set(0, 5, 7).polls(1).maxLag()).hasValue(2);
    }

    @Test
    void aGroupThatNeverCommitsStaysQuiet() {
        for (int poll = 0; poll < 30; poll++) {
            set(0, NO_COMMIT, poll * 10L).polls(1);
        }

        assertThat(statuses).containsOnly(GroupStatus.UNKNOWN);
        assertThat(checks).isZero();
    }

    @Test
    void aGroupThatLostAllItsCommitsWithItsTopicCanStillStall() {
        set(0, 5, 5).polls(1);
        topicId = new Uuid(2, 2);
        set(0, NO_COMMIT, 0).polls(1);

        assertThat(set(0, NO_COMMIT, 4).polls(10).status()).isEqualTo(GroupStatus.STALLED);
    }

    @Test
    void aRecreatedTopicHasNeitherTheCommitsNorTheAgesNorTheProofsOfTheOldOne() {
        content = Content.ONLY_MARKERS;
        set(0, 50, 52).polls(100);
        topicId = new Uuid(2, 2);
        content = Content.RECORDS;

        GroupHealth health = set(0, 10, 500).polls(1);

        assertThat(health.status()).isEqualTo(GroupStatus.UNKNOWN);
        assertThat(health.behind().orElseThrow().atLeast()).isEqualTo(Duration.ZERO);
        topicId = new Uuid(3, 3);
        assertThat(set(0, 50, 52).polls(10).status()).isEqualTo(GroupStatus.STALLED);
    }

    private GroupEvidenceTest set(int index, long commit, long end) {
        TopicPartition partition = new TopicPartition("orders", index);
        logs.put(partition, new UncommittedLog(partition, true, 0, end));
        positions.put(
                partition,
                commit == NO_COMMIT
                        ? new GroupPartition(Optional.empty(), new PartitionLag.NoCommit())
                        : new GroupPartition(
                                Optional.of(new CommittedOffset(commit, Optional.empty(), "")),
                                PartitionLag.between(commit, 0, end)));
        return this;
    }

    private GroupHealth polls(int count) {
        ConsumerGroup group = new ConsumerGroup(
                "billing",
                GroupType.CLASSIC,
                members == 0 ? GroupPhase.EMPTY : GroupPhase.STABLE,
                OptionalInt.of(members),
                Observed.present(positions),
                Optional.of(members == 0 ? Set.of() : Set.of("orders")));
        GroupRead read = markers.examine(
                Observed.present(Map.of("billing", group)),
                Map.of("orders", topicId),
                Map.of("billing", logs),
                tails -> {
                    checks++;
                    return tails.values().stream().collect(Collectors.toMap(tail -> tail, tail -> content));
                });
        now = now.plusSeconds(10);
        GroupHealth health = Objects.requireNonNull(windows.add(read.groups(), read.evidence(), now)
                .orElse(Map.of())
                .get("billing"));
        statuses.add(health.status());
        return count == 1 ? health : polls(count - 1);
    }
}
