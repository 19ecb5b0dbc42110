// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ClientAudit;
import io.quorate.client.ClientRole;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeySuggestionTest {
    @ParameterizedTest
    @CsvSource({
        "log.retention.mins, log.retention.ms, milliseconds",
        "log.retention.hours, retention.ms, milliseconds",
        "LOG_RETENTION_M, log.retention.ms, milliseconds",
        "retention, retention.ms, milliseconds",
        "retention.mb, retention.ms, milliseconds",
        "retention.gbytes, retention.bytes, bytes",
        "batchSizeKb, batch.size, that key's unit"
    })
    void anotherUnitIsNamed(String written, String meant, String unit) {
        assertThat(KeySuggestion.withUnitReminder(written, meant))
                .isEqualTo(meant + " (with the value converted to " + unit + ")");
    }

    @ParameterizedTest
    @CsvSource({
        "lingr.ms, linger.ms",
        "lingerms, linger.ms",
        "log.roll.hour, log.roll.hours",
        "ack, acks",
        "acks., acks"
    })
    void aMisspellingKeepsItsValue(String written, String meant) {
        assertThat(KeySuggestion.withUnitReminder(written, meant)).isEqualTo(meant);
    }

    @Test
    void aKeyWithAnotherUnitIsStillAMistake() {
        assertThat(BrokerKeys.judge("log.retention.days", 4, 3)).isEqualTo(BrokerKeys.Verdict.MISTAKE);
        assertThat(BrokerKeys.suggestNearestKey("log.retention.days"))
                .contains("log.retention.ms (with the value converted to milliseconds)");
        assertThat(ClientAudit.of(ClientRole.PRODUCER)
                        .audit(Map.of("request.timeout.s", "30"))
                        .describe())
                .contains("Did you mean request.timeout.ms (with the value converted to milliseconds)?");
    }
}
