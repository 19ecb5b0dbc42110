// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerConfigRiskTest {
    @ParameterizedTest
    @CsvSource({
        "log.retention.bytes, -1073741824, 1000, true",
        "log.retention.bytes, 1000, -1073741824, false",
        "log.retention.ms, 1000, 2000, false",
        "log.local.retention.ms, -2, 1000, true",
        "log.local.retention.ms, 1000, -2, true",
        "log.local.retention.ms, 1000, 2000, false",
        "log.cleaner.min.compaction.lag.ms, , 1000, true",
        "log.flush.interval.messages, 9223372036854775807, 1000, true"
    })
    void aRestoreDoesNotLowerTheEffectiveLimit(String key, @Nullable String now, String saved, boolean refused) {
        assertThat(BrokerConfigRisk.objection(key, saved, Optional.ofNullable(now))
                        .isPresent())
                .isEqualTo(refused);
    }
}
