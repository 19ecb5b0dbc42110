// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.Ordered;

/**
 * Adds the component {@code quorate} to the health endpoint of Spring Boot 4. {@code Boot3HealthAutoConfiguration} is the same, except for
 * the packages of Spring Boot's classes.
 */
@AutoConfiguration(after = MonitorAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
@ConditionalOnBean(QuorateProperties.class)
@Conditional(MonitorAutoConfiguration.HasSomethingToMonitor.class)
@ConditionalOnEnabledHealthIndicator("quorate")
final class Boot4HealthAutoConfiguration {
    @Bean
    TopicMonitors quorateTopicMonitors(QuorateProperties properties, ConfigurableApplicationContext context) {
        return new TopicMonitors(properties, context);
    }

    @Bean
    HealthIndicator quorateHealthIndicator(TopicMonitors monitors) {
        return () -> {
            TopicsHealth health = monitors.health();
            return Health.status(health.status().name())
                    .withDetail("reason", health.reason())
                    .build();
        };
    }
}
