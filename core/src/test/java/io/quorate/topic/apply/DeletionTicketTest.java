// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Observed;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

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

    private static RecordDeletionPlan affecting(RecordDeletionPlan.AffectedGroup... groups) {
        return new RecordDeletionPlan(
                "cluster", Map.of(), List.of(), Observed.present(List.of(groups)), List.of(), false);
    }

    private static TopicDeletionPlan readBy(String... groups) {
        return new TopicDeletionPlan(
                "orders", affecting(), List.of(groups), List.of(), Optional.empty(), Instant.EPOCH);
    }
}
