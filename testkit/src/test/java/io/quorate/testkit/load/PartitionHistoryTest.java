// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.load.internal.history.PartitionHistory;
import io.quorate.testkit.load.internal.history.RecordCodec.Decoded;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class PartitionHistoryTest {
    private final PartitionHistory history = new PartitionHistory(HistoryBuilder.PARTITION, 1, 10);

    @Test
    void isReadToEndWhenTheGroupHasReachedTheEndOfTheLog() {
        history.recordEndOffset(20);
        history.recordPosition(20, OptionalLong.of(0));
        assertThat(history.isReadToEnd()).isTrue();
    }

    @Test
    void isNotReadToEndAsLongAsTheEndIsUnknown() {
        history.recordPosition(20, OptionalLong.of(0));
        assertThat(history.whyNotReadToEnd())
                .hasValueSatisfying(why -> assertThat(why).contains("could not be read"));
    }

    @Test
    void isNotReadToEndWhileTheGroupIsBehind() {
        history.recordEndOffset(20);
        history.recordPosition(19, OptionalLong.of(1));
        assertThat(history.whyNotReadToEnd()).hasValue("the group read up to offset 19 of 20");
    }

    @Test
    void doesNotBelieveAnEndBelowAnAcknowledgedOffset() {
        history.recordStoredOffset(20);
        history.recordEndOffset(20);
        history.recordPosition(20, OptionalLong.of(0));
        assertThat(history.whyNotReadToEnd())
                .hasValueSatisfying(why -> assertThat(why).contains("high watermark"));
    }

    @Test
    void doesNotBelieveAnEndBelowAnOffsetThatWasRead() {
        history.recordRead(20, Decoded.FOREIGN);
        history.recordEndOffset(20);
        history.recordPosition(20, OptionalLong.of(0));
        assertThat(history.isReadToEnd()).isFalse();
    }

    @Test
    void takesAnAcknowledgementWithoutAnOffset() {
        history.recordStoredOffset(-1);
        history.recordEndOffset(10);
        history.recordPosition(10, OptionalLong.of(0));
        assertThat(history.isReadToEnd()).isTrue();
    }
}
