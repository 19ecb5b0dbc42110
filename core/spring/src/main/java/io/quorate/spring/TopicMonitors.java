// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.health.HealthPolicy;
import io.quorate.health.HealthSection;
import io.quorate.health.TopicReadiness;
import io.quorate.health.monitor.HealthMonitor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.kafka.core.KafkaAdmin;

/** The monitors behind the health endpoint: the {@code HealthMonitor} bean for the primary cluster, and one for each other cluster. */
final class TopicMonitors implements AutoCloseable {
    private final List<Supplier<TopicsHealth>> parts = new ArrayList<>();
    private final List<HealthMonitor> own = new ArrayList<>();
    private final ObjectProvider<TopicsAtStart> startUp;

    TopicMonitors(QuorateProperties properties, ConfigurableApplicationContext context) {
        this.startUp = context.getBeanProvider(TopicsAtStart.class);
        Set<String> primary = new HashSet<>();
        HealthMonitor bean = context.getBeanProvider(HealthMonitor.class).getIfUnique();
        for (ClusterTopics cluster : clusters(properties, context)) {
            if (bean != null && cluster.admin().name().equals(DeclaredTopics.PRIMARY)) {
                primary.addAll(cluster.declaredTopics());
            } else if (!cluster.declaredTopics().isEmpty()) {
                own.add(start(
                        cluster.admin().admin(),
                        cluster.declaredTopics(),
                        properties.health().interval()));
            }
        }
        if (bean != null) {
            parts.add(() -> TopicsHealth.of(bean, primary));
        }
        own.forEach(monitor -> parts.add(() -> TopicsHealth.of(monitor, Set.of())));
    }

    /** Invalid declarations stop the application only through the start-up check, which may be turned off. */
    private List<ClusterTopics> clusters(QuorateProperties properties, ConfigurableApplicationContext context) {
        try {
            return ClusterTopics.of(properties, context);
        } catch (StartRefusedException e) {
            parts.add(() -> new TopicsHealth(TopicReadiness.Status.UNKNOWN, e.wrong()));
            return List.of();
        }
    }

    static HealthMonitor start(KafkaAdmin admin, Set<String> topics, Duration interval) {
        EnumSet<HealthSection> others = EnumSet.complementOf(
                EnumSet.of(HealthSection.BROKERS, HealthSection.TOPICS, HealthSection.TOPIC_CONFIGS));
        return HealthMonitor.builder(admin.getConfigurationProperties())
                .pollInterval(interval)
                .configInterval(interval)
                .topics(topics)
                .withoutGroups()
                .policy(HealthPolicy.builder()
                        .notToBeSeen(others.toArray(HealthSection[]::new))
                        .build())
                // The topics alone decide: the restart of a broker is no reason to take every instance out of service.
                .readyWhile(health -> true)
                .start();
    }

    TopicsHealth health() {
        List<TopicsHealth> all = new ArrayList<>();
        startUp.ifAvailable(check -> all.addAll(check.problems()));
        parts.forEach(part -> all.add(part.get()));
        return all.isEmpty()
                ? new TopicsHealth(TopicReadiness.Status.UNKNOWN, "no topics are declared")
                : TopicsHealth.worst(all);
    }

    @Override
    public void close() {
        own.forEach(HealthMonitor::close);
    }
}
