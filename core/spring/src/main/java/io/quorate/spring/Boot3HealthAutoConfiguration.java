// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.Ordered;

/**
 * Adds the component {@code quorate} to the health endpoint of Spring Boot 3. {@code Boot4HealthAutoConfiguration} is the same, except for
 * the packages of Spring Boot's classes.
 */
@AutoConfiguration(after = MonitorAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
@ConditionalOnBean(QuorateProperties.class)
@Conditional(MonitorAutoConfiguration.HasSomethingToMonitor.class)
@ConditionalOnEnabledHealthIndicator("quorate")
final class Boot3HealthAutoConfiguration {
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
