// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Clusters;
import io.quorate.cluster.Observed;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.internal.topic.GroupStanding;
import io.quorate.result.ReleasedTicket;
import io.quorate.topic.apply.RecordDeletionPlan.AffectedGroup;
import io.quorate.topic.apply.RecordDeletionPlan.Cut;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Released tickets to delete records and a topic. Their plans are assembled as {@link DeletionReader} does, which needs a broker. */
class ReleasedDeletionTicketsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final AffectedGroup STOPPED = behind("stopped");
    private static final AffectedGroup RUNNING = behind("running");
    private static final AffectedGroup GROUP_DENIED = behind("group-denied");
    private static final AffectedGroup TOPIC_DENIED = behind("topic-denied");
    private static final Map<AffectedGroup, GroupStanding> OBSTACLES = Map.of(
            RUNNING, GroupStanding.MEMBERS,
            GROUP_DENIED, GroupStanding.NO_READ_ON_GROUP,
            TOPIC_DENIED, GroupStanding.NO_READ_ON_TOPIC);

    @Test
    void aTicketMovesOnlyTheGroupsWithoutAnObstacle() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("records");

        ticket.assertIsOf(recordsBefore(5, OBSTACLES), "groups", "movesStoppedGroups");

        RecordDeletionPlan restored = readRecordDeletion(ticket, false);
        ticket.assertIsOf(restored, "cuts", "groups", "movesStoppedGroups");
        assertThat(restored.groupsLeftBehind()).containsExactly(RUNNING, GROUP_DENIED, TOPIC_DENIED);
        OBSTACLES.forEach((group, obstacle) ->
                assertThat(restored.moves().standing(group)).isEqualTo(obstacle));

        ticket.assertRefuses(recordsBefore(6, OBSTACLES), "new start of orders-0");
        ticket.assertRefuses(recordsBefore(5, OBSTACLES).leavingGroups(), "movesStoppedGroups");
        ticket.assertRefuses(recordsBefore(5, Map.of(STOPPED, GroupStanding.MEMBERS)), "group stopped now has members");
    }

    @Test
    void aTicketThatLeavesGroupsMovesNone() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("records-leaving-groups");

        ticket.assertIsOf(recordsBefore(5, Map.of()).leavingGroups(), "movesStoppedGroups");

        RecordDeletionPlan restored = readRecordDeletion(ticket, false);
        ticket.assertIsOf(restored, "movesStoppedGroups");
        assertThat(restored.groupsLeftBehind()).containsExactly(STOPPED, RUNNING, GROUP_DENIED, TOPIC_DENIED);
        ticket.assertRefuses(recordsBefore(5, Map.of()), "movesStoppedGroups");
    }

    @Test
    void aTicketThatMovesGroupsMovesAll() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("records-moving-groups");

        ticket.assertIsOf(recordsBefore(5, OBSTACLES).movingGroups(), "movesGroups");

        RecordDeletionPlan restored = readRecordDeletion(ticket, true);
        ticket.assertIsOf(restored, "groups");
        assertThat(restored.groupsLeftBehind()).isEmpty();
        ticket.assertRefuses(recordsBefore(5, OBSTACLES), "moves groups");
    }

    @Test
    void aTicketToDeleteATopicCoversFewerReadersButNoNewOne() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("topic-deletion");

        ticket.assertIsOf(topicReadBy(List.of("running"), List.of("running", "stopped")));

        TopicDeletionPlan restored =
                StoredPlanJson.readApplicablePlan(ticket.json(), TopicDeletionPlan.KIND, TopicDeletionPlan::new);
        ticket.assertIsOf(restored, "cuts", "groups", "readers", "streamsWarnings", "lastWrite", "idle");
        topicReadBy(List.of(), List.of("stopped")).requireSameAs(ticket.json());
        ticket.assertRefuses(topicReadBy(List.of("stopped"), List.of("stopped")), "active groups");
        ticket.assertRefuses(topicReadBy(List.of(), List.of("job")), "risk to group job");
    }

    private static AffectedGroup behind(String groupId) {
        return new AffectedGroup(groupId, ORDERS, OptionalLong.of(1), 4, true);
    }

    private static RecordDeletionPlan recordsBefore(long offset, Map<AffectedGroup, GroupStanding> obstacles) {
        Map<List<Object>, GroupStanding> obstaclesByKey = new HashMap<>();
        obstacles.forEach((group, obstacle) -> obstaclesByKey.put(DeletionRules.key(group), obstacle));
        return records(new Cut(ORDERS, offset, 0, 9), List.of(STOPPED, RUNNING, GROUP_DENIED, TOPIC_DENIED))
                .withMoves(new DeletionMoves(DeletionMoves.Choice.STOPPED, obstaclesByKey))
                .withMarks(new DeletionLogMarks(Map.of(ORDERS, 3), Map.of()));
    }

    private static TopicDeletionPlan topicReadBy(List<String> activeGroups, List<String> readers) {
        Instant lastWrite = Clusters.NOW.minusSeconds(3600);
        return new TopicDeletionPlan(
                "orders",
                records(new Cut(ORDERS, 5, 0, 5), List.of(STOPPED))
                        .withMarks(new DeletionLogMarks(Map.of(), Map.of(ORDERS, lastWrite.toEpochMilli()))),
                activeGroups,
                readers,
                List.of("a Kafka Streams application reads it"),
                Optional.of(lastWrite),
                Clusters.NOW);
    }

    private static RecordDeletionPlan records(Cut cut, List<AffectedGroup> groups) {
        return new RecordDeletionPlan(
                "cluster", Map.of("orders", new Uuid(7, 1)), List.of(cut), Observed.present(groups), List.of(), false);
    }

    private static RecordDeletionPlan readRecordDeletion(ReleasedTicket ticket, boolean movesGroups) {
        return StoredPlanJson.readApplicablePlan(
                ticket.json(), RecordDeletionPlan.KIND, stored -> RecordDeletionPlan.read(stored, movesGroups));
    }
}
