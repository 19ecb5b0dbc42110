// SPDX-License-Identifier: Apache-2.0
package io.quorate.walk;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ten minutes of the {@link Walk}, half of them with claims. */
@Tag("full")
class WalkIT {
    @ParameterizedTest
    @CsvSource({"11, 3.5.2", "12, 3.8.0"})
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void noRuleBreaks(long seed, String release) throws Exception {
        assertThat(Walk.run(
                        seed, ClusterChoice.of(seed).withRelease(release), Integer.MAX_VALUE, Duration.ofMinutes(5)))
                .isPositive();
    }
}
