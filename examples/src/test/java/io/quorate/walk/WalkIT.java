// SPDX-License-Identifier: Apache-2.0
package io.quorate.walk;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ten minutes of the {@link Walk}, half of them with claims. */
@Tag("full")
class WalkIT {
    @ParameterizedTest
    @ValueSource(longs = {11, 12})
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void noRuleBreaks(long seed) throws Exception {
        assertThat(Walk.run(seed, ClusterChoice.of(seed), Integer.MAX_VALUE, Duration.ofMinutes(5)))
                .isPositive();
    }
}
