// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.health.metrics.ClusterMetrics;
import io.quorate.health.monitor.HealthMonitor;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;

/**
 * Publishes the results of the {@code HealthMonitor} as Micrometer metrics. It is not nested in {@link MonitorAutoConfiguration}, because
 * it must come after the monitor, and nested classes have no defined order.
 */
@AutoConfiguration(after = MonitorAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(name = "io.micrometer.core.instrument.binder.MeterBinder")
@ConditionalOnBean(value = MonitorAutoConfiguration.class, type = "io.micrometer.core.instrument.MeterRegistry")
@ConditionalOnSingleCandidate(HealthMonitor.class)
@ConditionalOnProperty(name = "quorate.health.metrics", matchIfMissing = true)
final class ClusterMetricsAutoConfiguration {
    /** Spring Boot binds it to its registries. There is no monitor if Kafka refuses its settings, or if its {@code KafkaAdmin} is unused. */
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    @Nullable
    ClusterMetrics quorateClusterMetrics(
            ObjectProvider<HealthMonitor> monitors,
            QuorateProperties properties,
            ConfigurableApplicationContext context) {
        // Spring AOT decides the conditions above when the application is built, so the switches are read again.
        HealthMonitor monitor = properties.isMonitoringEnabled()
                        && properties.health().metrics()
                        && !MonitorAutoConfiguration.wouldCreateUnusedAdmin(properties, context)
                ? monitors.getIfAvailable()
                : null;
        return monitor == null ? null : ClusterMetrics.builder(monitor).build();
    }
}
