// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.health.monitor.HealthMonitor;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;
import org.springframework.kafka.core.KafkaAdmin;

/**
 * Defines the {@code HealthMonitor} that polls the application's topics. It is lazy, and normally starts only for a health endpoint or a
 * meter registry. A {@code HealthMonitor} bean of the application replaces it.
 *
 * <p>A bean condition sees only the beans defined before it. So this class, and those that follow it, come after the auto-configurations of
 * other libraries, which may define a {@code KafkaAdmin} or a monitor.
 */
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(name = "org.springframework.kafka.core.KafkaAdmin")
@ConditionalOnBean(QuorateProperties.class)
@ConditionalOnProperty(name = "quorate.health.enabled", matchIfMissing = true)
final class MonitorAutoConfiguration {
    static final String MONITOR = "quorateHealthMonitor";
    private static final Logger LOGGER = LoggerFactory.getLogger(TopicMonitors.class);

    /**
     * Matches if there is a {@code HealthMonitor} bean, or if monitoring is enabled and there is a {@code KafkaAdmin}. The second case
     * covers several {@code KafkaAdmin} beans without a primary one, for which no {@code HealthMonitor} bean is defined.
     */
    static final class HasSomethingToMonitor extends AnyNestedCondition {
        HasSomethingToMonitor() {
            super(ConfigurationPhase.REGISTER_BEAN);
        }

        @ConditionalOnBean(HealthMonitor.class)
        static final class OneMonitor {}

        @ConditionalOnBean(value = MonitorAutoConfiguration.class, type = "org.springframework.kafka.core.KafkaAdmin")
        static final class SeveralClusters {}
    }

    /**
     * Whether the health endpoint and the metrics must not ask for the monitor, because that would create a {@code KafkaAdmin} that is made
     * on demand, and for which nothing is declared. The application itself may ask.
     */
    static boolean wouldCreateUnusedAdmin(QuorateProperties properties, ConfigurableApplicationContext context) {
        if (!context.containsLocalBean(MONITOR)
                || context.getBeanFactory().containsSingleton(MONITOR)
                || !ClusterTopics.isPrimaryOnDemand(context.getBeanFactory())) {
            return false;
        }
        try {
            return TopicMonitors.withClassLoaderOf(context, () -> ClusterTopics.of(properties, context)).stream()
                    .noneMatch(cluster -> cluster.admin().name().equals(DeclaredTopics.PRIMARY));
        } catch (StartRefusedException _) {
            return false; // something is declared, although it is invalid
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnSingleCandidate(KafkaAdmin.class)
    static class Monitor {
        /** Lazy, so that there is neither a thread nor a connection as long as nobody asks. */
        @Bean(name = MONITOR, destroyMethod = "close")
        @Lazy
        @ConditionalOnMissingBean
        @Nullable
        HealthMonitor quorateHealthMonitor(
                ObjectProvider<KafkaAdmin> kafka,
                QuorateProperties properties,
                ConfigurableApplicationContext context) {
            return TopicMonitors.withClassLoaderOf(context, () -> start(kafka, properties, context))
                    .orElse(null);
        }

        /** Invalid settings do not stop an application that has declared nothing to Quorate, nor a {@link TrainingRun}. */
        private static Optional<HealthMonitor> start(
                ObjectProvider<KafkaAdmin> kafka,
                QuorateProperties properties,
                ConfigurableApplicationContext context) {
            if (!properties.isMonitoringEnabled()) {
                return Optional.empty();
            }
            // This comes first, because ClusterTopics leaves out a lazy KafkaAdmin that does not exist yet.
            KafkaAdmin admin = kafka.getObject();
            Optional<ClusterTopics> cluster;
            try {
                cluster = ClusterTopics.of(properties, context).stream()
                        .filter(one -> one.admin().name().equals(DeclaredTopics.PRIMARY))
                        .findFirst();
            } catch (StartRefusedException _) {
                // The start-up check reports the invalid declaration. If that check is off, the health endpoint does.
                cluster = Optional.empty();
            }
            ClientSources sources = context.getBean(ClientSources.class);
            ClientSource source = cluster.map(ClusterTopics::connection).orElseGet(() -> sources.choose(admin));
            try {
                return Optional.of(
                        TopicMonitors.start(source, cluster, properties.health().interval()));
            } catch (KafkaException | IllegalArgumentException e) {
                if (cluster.map(ClusterTopics::hasProperties).orElse(true) && !TrainingRun.isActive()) {
                    throw e;
                }
                String reason = String.valueOf(e.getMessage());
                LOGGER.warn(
                        "The Kafka cluster is not monitored. {}\n{}",
                        reason,
                        sources.origins(source).describe(reason));
                return Optional.empty();
            }
        }
    }
}
