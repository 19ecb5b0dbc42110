// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TopicCheckTest {
    private static final String KEY = "request.timeout.ms";

    @Test
    void aRequestTimesOutBeforeTheCallUnlessTheUserSetItsTimeout() {
        assertThat(TopicCheck.adminConfigs(Map.of(), Duration.ofSeconds(30))).containsEntry(KEY, 5000);
        assertThat(TopicCheck.adminConfigs(Map.of(), Duration.ofSeconds(4))).containsEntry(KEY, 2000);
        assertThat(TopicCheck.adminConfigs(Map.of(KEY, "60000"), Duration.ofSeconds(4)))
                .containsEntry(KEY, "60000");
    }
}
