// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Cases in which the audit once disagreed with Kafka Streams. No client is created, so nothing connects to the addresses. */
class StreamsAuditTest {
    @Test
    void theClientsHaveTheirOwnDefaultRequestTimeout() {
        AuditReport report = audit("delivery.timeout.ms=35000");

        assertThat(report.errors()).isEmpty();
        assertThat(report.survival().suffers()).anyMatch(line -> line.contains("request.timeout.ms=30 s"));
        assertThat(audit("delivery.timeout.ms=30000").errors())
                .extracting(AuditFinding::rule)
                .containsExactly("P04");
    }

    private static AuditReport audit(String settings) {
        return ClientAudit.of(ClientRole.STREAMS).audit(application(settings));
    }

    private static Map<String, Object> application(String settings) {
        return new HashMap<>(ClientAuditTest.map("bootstrap.servers=k1:9092,k2:9092;application.id=shop;" + settings));
    }
}
