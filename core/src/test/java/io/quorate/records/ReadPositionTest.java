// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ReadPositionTest {
    private static final String STORED = "orders.DLT:b8tRS7h4TJ2Vt43Dp85v2A:0=20,2=5,10=0";

    @Test
    void theStoredTextKeepsItsShape() {
        Map.of(
                        STORED,
                        new ReadPosition(
                                "orders.DLT",
                                Uuid.fromString("b8tRS7h4TJ2Vt43Dp85v2A"),
                                new TreeMap<>(Map.of(0, 20L, 2, 5L, 10, 0L))),
                        "orders::0=9223372036854775807",
                        new ReadPosition("orders", Uuid.ZERO_UUID, new TreeMap<>(Map.of(0, Long.MAX_VALUE))),
                        "orders::",
                        ReadPosition.beginningOf("orders"))
                .forEach((text, position) -> {
                    assertThat(position).hasToString(text);
                    assertThat(ReadPosition.parse(text + "\n")).isEqualTo(position);
                });
    }

    @Test
    void otherTextIsRefused() {
        for (String text :
                List.of("", "{0=20}", "orders:0=20", "orders:b8tR:0=20", "a::0=", "a::0=1,", "a::0=1,0=2", "a::0=-1")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> ReadPosition.parse(text))
                    .withMessageContaining("beginningOf");
        }
    }

    @Test
    void aPositionFitsOnlyItsTopicAndNeedsNoOffsetForEachPartition() {
        ReadPosition position = ReadPosition.parse(STORED);
        var query = RecordQuery.bytes("orders.DLT");

        assertThat(query.fromPosition(position).selection().partitionsOf(12)).hasSize(12);
        assertThat(query.fromPosition(position)).isNotEqualTo(query.fromOffsets(position.offsets()));
        assertThat(query.fromPosition(position).fromOffset(1)).isEqualTo(query.fromOffset(1));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RecordQuery.bytes("orders").fromPosition(position))
                .withMessageContaining("orders.DLT");
    }
}
