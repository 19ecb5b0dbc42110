// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.health.ExpiringCertificates;
import io.quorate.health.SightFinding;
import io.quorate.health.TopicReadiness;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.ProbeAnswer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The status and the reason that the health endpoint shows, independent of the version of Spring Boot. */
record TopicsHealth(TopicReadiness.Status status, String reason) {
    /** The worst status, with the reasons for it. */
    static TopicsHealth worst(List<TopicsHealth> parts) {
        TopicReadiness.Status status = Stream.of(
                        TopicReadiness.Status.DOWN, TopicReadiness.Status.UNKNOWN, TopicReadiness.Status.UP)
                .filter(one -> parts.stream().anyMatch(part -> part.status == one))
                .findFirst()
                .orElse(TopicReadiness.Status.UNKNOWN);
        return new TopicsHealth(
                status,
                parts.stream()
                        .filter(part -> part.status == status)
                        .map(TopicsHealth::reason)
                        .collect(Collectors.joining("; ")));
    }

    static TopicsHealth of(HealthMonitor monitor) {
        // Before the first poll, a monitor that is not ready means UNKNOWN rather than DOWN.
        boolean polled = monitor.latest().isPresent();
        ProbeAnswer answer = monitor.readiness();
        if (!answer.ok()) {
            return new TopicsHealth(
                    polled ? TopicReadiness.Status.DOWN : TopicReadiness.Status.UNKNOWN,
                    answer.reason() + diagnosis(monitor, answer.reason()));
        }
        return monitor.topicReadiness()
                .map(topics -> new TopicsHealth(topics.status(), topics.reason() + certificates(monitor)))
                .orElse(new TopicsHealth(TopicReadiness.Status.UP, answer.reason()));
    }

    private static String certificates(HealthMonitor monitor) {
        return monitor.latest()
                .flatMap(snapshot -> snapshot.health().finding(ExpiringCertificates.class))
                .map(finding -> ". " + finding.message())
                .orElse("");
    }

    /**
     * Returns the cause and the remedy of an outage, to be appended to {@code reason}, which lacks the cause if the snapshot is stale. They
     * come from the monitor's latest snapshot, so that a health request opens no connection.
     */
    private static String diagnosis(HealthMonitor monitor, String reason) {
        return outage(monitor)
                .map(finding ->
                        (reason.contains(finding.message()) ? "" : ". " + finding.message()) + " " + finding.remedy())
                .orElse("");
    }

    static Optional<SightFinding.Unreachable> outage(HealthMonitor monitor) {
        return monitor.latest().stream()
                .flatMap(snapshot -> snapshot.health().findings().stream())
                .filter(SightFinding.Unreachable.class::isInstance)
                .map(SightFinding.Unreachable.class::cast)
                .findFirst();
    }
}
