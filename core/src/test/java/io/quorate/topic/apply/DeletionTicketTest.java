// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeletionTicketTest {
    @Test
    void readersMayStopAfterTheReviewButNotStart() {
        readBy("audit").requireSameAs(readBy("audit", "billing").toJson());
        readBy().requireSameAs(readBy("audit").toJson());

        assertThatThrownBy(() -> readBy("billing").requireSameAs(readBy("audit").toJson()))
                .hasMessageContaining("active groups");
    }

    @Test
    void aFurtherGroupThatLosesRecordsVoidsTheTicket() {
        var billing = new RecordDeletionPlan.AffectedGroup(
                "billing", new TopicPartition("orders", 0), OptionalLong.of(1), 3, true);

        affecting().requireSameAs(affecting(billing).toJson());
        assertThatThrownBy(() -> affecting(billing).requireSameAs(affecting().toJson()))
                .hasMessageContaining("risk to group billing");
    }

    @Test
    void aNewReaderWithoutMembersVoidsATicketThatListsItsReaders() {
        String ticket = idle(10, "audit").toJson();

        assertThat(restore(ticket).outdatedBy(idle(10))).isEmpty();
        assertThat(restore(ticket).outdatedBy(idle(10, "audit"))).isEmpty();
        assertThat(restore(ticket).outdatedBy(idle(10, "audit", "job")))
                .containsExactly(
                        Reason.outdated(new Subject.Group("job"), "group job has started to read it; plan again"));
        assertThatThrownBy(() -> idle(10, "job").requireSameAs(ticket)).hasMessageContaining("risk to group job");
        assertThat(restore(ticket.replace("\"readers\"", "\"other\"")).outdatedBy(idle(10, "job")))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"10,10,false", "10,9,false", "-1,-1,false", "10,11,true", "10,-1,true"})
    void theHighestTimestampRevealsAWriteThatMovesNoOffset(long planned, long now, boolean written) {
        assertThat(restore(idle(planned).toJson()).outdatedBy(idle(now))).hasSize(written ? 1 : 0);
    }

    @Test
    void anAddedPartitionVoidsTheTicketButOneThatWasOfflineDoesNot() {
        Gap offline = new Gap(
                DeletionReader.logSubject(new TopicPartition("orders", 1)), Gap.Category.UNREACHABLE, "no leader");

        assertThat(restore(withEmptyPartitions(1).toJson()).outdatedBy(withEmptyPartitions(2)))
                .containsExactly(Reason.outdated(
                        new Subject.Topic("orders"), "partitions were added after the plan was made; plan again"));
        assertThat(restore(withEmptyPartitions(1, offline).toJson()).outdatedBy(withEmptyPartitions(2)))
                .isEmpty();
        assertThat(restore(withEmptyPartitions(1, offline).toJson()).outdatedBy(withEmptyPartitions(3)))
                .hasSize(1);
    }

    private static TopicDeletionPlan withEmptyPartitions(int count, Gap... gaps) {
        List<RecordDeletionPlan.Cut> cuts = IntStream.range(0, count)
                .mapToObj(index -> new RecordDeletionPlan.Cut(new TopicPartition("orders", index), 0, 0, 0))
                .toList();
        var records = new RecordDeletionPlan(
                "cluster", Map.of(), cuts, Observed.of(List.of(), List.of(gaps)), List.of(), false);
        return new TopicDeletionPlan(
                "orders", records, List.of(), List.of(), List.of(), Optional.empty(), Instant.EPOCH);
    }

    private static TopicDeletionPlan restore(String ticket) {
        return StoredPlanJson.read(ticket, TopicDeletionPlan::new);
    }

    private static TopicDeletionPlan idle(long highestTimestamp, String... readers) {
        var orders = new TopicPartition("orders", 0);
        RecordDeletionPlan records = Deletions.ofRecords(
                        List.of(new RecordDeletionPlan.Cut(orders, 5, 0, 5)), List.of())
                .withMarks(new DeletionLogMarks(Map.of(), Map.of(orders, highestTimestamp)));
        return new TopicDeletionPlan(
                "orders", records, List.of(), List.of(readers), List.of(), Optional.empty(), Instant.EPOCH);
    }

    private static RecordDeletionPlan affecting(RecordDeletionPlan.AffectedGroup... groups) {
        return new RecordDeletionPlan(
                "cluster", Map.of(), List.of(), Observed.present(List.of(groups)), List.of(), false);
    }

    private static TopicDeletionPlan readBy(String... groups) {
        return new TopicDeletionPlan(
                "orders", affecting(), List.of(groups), List.of(groups), List.of(), Optional.empty(), Instant.EPOCH);
    }
}
