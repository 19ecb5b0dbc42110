// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.health.TopicReadiness;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.HealthSnapshot;
import io.quorate.health.monitor.ProbeAnswer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the health endpoint says, independent of the line of Spring Boot. */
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

    /** A monitor of the whole cluster knows nothing of the application's topics, so they are looked up in its last snapshot. */
    static TopicsHealth of(HealthMonitor monitor, Set<String> declared) {
        Optional<HealthSnapshot> last = monitor.latest();
        ProbeAnswer answer = monitor.readiness();
        Optional<TopicReadiness> topics = monitor.topicReadiness()
                .or(() -> last.flatMap(HealthSnapshot::state).map(state -> TopicReadiness.of(declared, state)));
        if (last.isEmpty()) {
            return new TopicsHealth(TopicReadiness.Status.UNKNOWN, answer.reason());
        }
        return topics.filter(found -> answer.ok() || found.status() == TopicReadiness.Status.DOWN)
                .map(found -> new TopicsHealth(found.status(), found.reason()))
                .orElse(new TopicsHealth(TopicReadiness.Status.DOWN, answer.reason()));
    }
}
