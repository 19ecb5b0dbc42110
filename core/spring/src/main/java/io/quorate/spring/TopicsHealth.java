// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.health.HealthFinding;
import io.quorate.health.HealthSeverity;
import io.quorate.health.SightFinding;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.HealthSnapshot;
import io.quorate.health.monitor.ProbeAnswer;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What the health endpoint says, in the words that both lines of Spring Boot have.
 *
 * @param status {@code UP}, {@code DOWN}, or {@code UNKNOWN} before the first look
 * @param reason why
 */
record TopicsHealth(String status, String reason) {
    static TopicsHealth of(HealthMonitor monitor) {
        Optional<HealthSnapshot> last = monitor.latest();
        ProbeAnswer answer = monitor.readiness();
        if (last.isEmpty()) {
            return new TopicsHealth("UNKNOWN", answer.reason());
        }
        return answer.ok() ? new TopicsHealth("UP", remarks(last.get())) : new TopicsHealth("DOWN", answer.reason());
    }

    private static String remarks(HealthSnapshot snapshot) {
        String warnings = snapshot.health().findings().stream()
                .filter(finding -> finding.severity() != HealthSeverity.INFO)
                .map(HealthFinding::what)
                .collect(Collectors.joining(" "));
        boolean unverified = snapshot.health().findings().stream()
                .anyMatch(finding -> finding instanceof SightFinding && finding.severity() != HealthSeverity.INFO);
        return (unverified
                        ? "the brokers answer, but the topics could not be fully verified"
                        : "the brokers answer, and the topics can be written and read")
                + (warnings.isEmpty() ? "" : ". " + warnings);
    }
}
