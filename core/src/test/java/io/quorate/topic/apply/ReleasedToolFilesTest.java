// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.election.Elections;
import io.quorate.group.OffsetsCsv;
import io.quorate.group.ResetTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Files in the formats of Kafka's tools, as a released version wrote them. */
class ReleasedToolFilesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition AUDIT = new TopicPartition("shop.audit", 11);

    @Test
    void anElectionFileKeepsItsPartitions() throws IOException {
        assertThat(Elections.readPartitions(file("election.json"))).containsExactly(ORDERS, AUDIT);
    }

    @Test
    void aDeleteRecordsFileKeepsItsOffsets() throws IOException {
        assertThat(OffsetJsonFile.read(file("delete-records.json")))
                .isEqualTo(Map.of(ORDERS, 60L, AUDIT, 5_000_000_000L));
    }

    @Test
    void exportedOffsetsKeepTheirGroupsAndPartitions() throws IOException {
        var billing = new ResetTarget.Offsets(Map.of(ORDERS, 3L, AUDIT, 5_000_000_000L));

        assertThat(OffsetsCsv.read(file("offsets.csv"), "billing")).isEqualTo(billing);
        assertThat(OffsetsCsv.read(file("offsets-of-groups.csv")))
                .isEqualTo(Map.of("billing", billing, "audit, \"eu\"", new ResetTarget.Offsets(Map.of(ORDERS, 3L))));
    }

    @Test
    void offsetsMayBeSeparatedBySemicolons() throws IOException {
        assertThat(OffsetsCsv.read(ReleasedFile.of("866db1d/offsets.csv").path()))
                .isEqualTo(Map.of("billing", new ResetTarget.Offsets(Map.of(ORDERS, 1L))));
    }

    @Test
    void offsetsMayHaveATitleAHeaderAndAnotherOrderOfColumns() throws IOException {
        var billing = new ResetTarget.Offsets(Map.of(ORDERS, 5L, new TopicPartition("orders", 1), 7L));

        assertThat(OffsetsCsv.read(ReleasedFile.of("a4920b2/offsets.csv").path()))
                .isEqualTo(Map.of("billing", billing));
    }

    private static Path file(String name) {
        return ReleasedFile.of("c83581d/" + name).path();
    }
}
