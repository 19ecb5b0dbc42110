// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.error.OperationInterruptedException;
import java.util.Map;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;

class WritesTest {
    private final Writes writes = new Writes();

    @Test
    void aWriteWhoseWaitIsInterruptedMayHaveBeenApplied() {
        assertThatThrownBy(() -> writes.record(1, () -> {
                    throw new OperationInterruptedException("a reassignment");
                }))
                .isInstanceOf(OperationInterruptedException.class);

        assertThat(writes.hasUnconfirmed()).isTrue();
    }

    @Test
    void aDeniedWriteHasChangedNothing() {
        var _ = writes.record(1, () -> Map.of("orders", new TopicAuthorizationException("no")));

        assertThat(writes.isEmpty()).isTrue();
    }
}
