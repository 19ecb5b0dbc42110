// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover.observe;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.junit.jupiter.api.Test;

class CutoverObserverTest {
    @Test
    void aConsumerWithAGroupGetsAWarningThatNamesIt() {
        try (var consumer = new MockConsumer<byte[], byte[]>("none")) {
            assertThat(ConsumerGroupGuard.groupId(consumer)
                            .map(ConsumerGroupGuard::warning)
                            .orElseThrow())
                    .contains("group.id=" + consumer.groupMetadata().groupId(), "without group.id");
        }
    }

    @Test
    void aConsumerWithoutAGroupGetsNoWarning() {
        try (var consumer = new MockConsumer<byte[], byte[]>("none") {
            @Override
            public ConsumerGroupMetadata groupMetadata() {
                throw new InvalidGroupIdException("no group.id");
            }
        }) {
            assertThat(ConsumerGroupGuard.groupId(consumer).map(ConsumerGroupGuard::warning))
                    .isEmpty();
        }
    }
}
