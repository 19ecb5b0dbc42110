// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.health.SightFinding;
import io.quorate.health.TopicReadiness;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.HealthMonitorBuilder;
import io.quorate.health.monitor.MonitorCounters;
import io.quorate.internal.connection.ClientSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Supplies the health endpoint with the worst status of the monitors and of the start-up checks that continue in the background. Quorate's
 * {@code HealthMonitor} bean covers the primary cluster. For every cluster with declared topics that this bean does not cover, this class
 * starts a monitor of its own.
 */
final class TopicMonitors implements AutoCloseable {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    private final List<Supplier<TopicsHealth>> parts = new ArrayList<>();
    private final List<HealthMonitor> own = new ArrayList<>();
    private final ObjectProvider<TopicsAtStart> startUp;
    private final ClientSources sources;
    private final boolean enabled;

    TopicMonitors(QuorateProperties properties, ConfigurableApplicationContext context) {
        this.startUp = context.getBeanProvider(TopicsAtStart.class);
        this.sources = context.getBean(ClientSources.class);
        this.enabled = properties.isMonitoringEnabled();
        HealthMonitor bean = properties.enabled()
                        && !(enabled && MonitorAutoConfiguration.wouldCreateUnusedAdmin(properties, context))
                ? context.getBeanProvider(HealthMonitor.class).getIfUnique()
                : null;
        // A monitor of the application, or of a parent context, may cover other topics than those declared here.
        boolean coversPrimary = context.containsLocalBean(MonitorAutoConfiguration.MONITOR);
        List<ClusterTopics> clusters = enabled && !TrainingRun.isActive()
                ? withClassLoaderOf(context, () -> readClustersOrAddProblem(properties, context))
                : List.of();
        if (bean != null && (!coversPrimary || clusters.isEmpty())) {
            parts.add(() -> TopicsHealth.of(bean));
        }
        for (ClusterTopics cluster : clusters) {
            if (coversPrimary && cluster.admin().name().equals(DeclaredTopics.PRIMARY)) {
                if (bean != null) {
                    addHealthOf(bean, cluster);
                }
            } else if (!cluster.declaredTopics().isEmpty()) {
                HealthMonitor monitor = withClassLoaderOf(
                        context,
                        () -> start(
                                cluster.connection(),
                                Optional.of(cluster),
                                properties.health().interval()));
                own.add(monitor);
                addHealthOf(monitor, cluster);
            }
        }
    }

    private void addHealthOf(HealthMonitor monitor, ClusterTopics cluster) {
        SettingOrigins origins = sources.origins(cluster.connection());
        BooleanSupplier leftBehind = sources.watchForFailoverWithout(cluster.connection());
        parts.add(() -> {
            TopicsHealth health = TopicsHealth.of(monitor);
            SightFinding.Unreachable outage = TopicsHealth.outage(monitor).orElse(null);
            if (outage == null) {
                return health;
            }
            if (leftBehind.getAsBoolean()) {
                return new TopicsHealth(
                        TopicReadiness.Status.UNKNOWN,
                        "the application's clients have switched to other bootstrap servers. To monitor those, give"
                                + " KafkaAdmin the same supplier of bootstrap servers. At its present ones, "
                                + health.reason());
            }
            MonitorCounters polls = monitor.counters();
            // Report UNKNOWN if Quorate's properties declare nothing, no poll was ever answered, and the application
            // may connect with other settings. Such an outage says nothing about the application's health.
            boolean adminMayBeUnused = !cluster.hasProperties()
                    && polls.looks() == polls.unanswered() + polls.skipped()
                    && (cluster.admin().isOpaque()
                            || sources.mayConnectOtherwise(cluster.admin().admin(), outage.remedy()));
            return new TopicsHealth(
                    adminMayBeUnused ? TopicReadiness.Status.UNKNOWN : health.status(),
                    health.reason() + " " + origins.describe(outage.remedy()));
        });
    }

    /**
     * Runs {@code work} with the application's class loader. Any thread may create a lazy bean, and a thread of the common pool does not
     * see the classes in an executable jar.
     */
    static <T> T withClassLoaderOf(ConfigurableApplicationContext context, Supplier<T> work) {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(context.getBeanFactory().getBeanClassLoader());
        try {
            return work.get();
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    /**
     * Returns the clusters. If the declarations are invalid, adds an UNKNOWN status with the reason instead: only the start-up check, which
     * may be turned off, stops the application for that.
     */
    private List<ClusterTopics> readClustersOrAddProblem(
            QuorateProperties properties, ConfigurableApplicationContext context) {
        try {
            return ClusterTopics.of(properties, context);
        } catch (StartRefusedException e) {
            parts.add(() -> new TopicsHealth(TopicReadiness.Status.UNKNOWN, e.problem()));
            return List.of();
        }
    }

    /** Starts a monitor of the cluster's declared topics. Without a cluster, it only checks that the brokers respond. */
    static HealthMonitor start(ClientSource source, Optional<ClusterTopics> cluster, Duration interval) {
        Map<String, Object> configs = source.settings();
        HealthMonitorBuilder builder = HealthMonitor.builder(configs);
        if (configs.get(ClientSource.SERVERS) != null) {
            // The bean may have a supplier of addresses, such as an ABSwitchCluster.
            builder.bootstrapServers(() -> String.join(",", source.addresses()));
        }
        // What the start-up check tolerates must not keep the application from becoming ready.
        cluster.ifPresent(declared -> builder.topicsThatMayBeHidden(declared.topicsThatMayBeHiddenFrom(source))
                .topicsThatMayComeLater(declared.admin().autoCreates() ? Set.of() : declared.topicsOfBeansAlone()));
        return builder.callTimeout(ClientSettings.of(configs).callTimeout(CALL_TIMEOUT))
                .pollInterval(interval)
                .configInterval(interval)
                .spareZooKeeper()
                .topics(cluster.map(ClusterTopics::declaredTopics).orElse(Set.of()))
                .withoutGroups()
                // The topics alone decide: the restart of a broker is no reason to take every instance out of service.
                .readyWhile(health -> true)
                .start();
    }

    TopicsHealth health() {
        List<TopicsHealth> all = new ArrayList<>();
        startUp.ifAvailable(check -> all.addAll(check.problems()));
        parts.forEach(part -> all.add(part.get()));
        return all.isEmpty()
                ? new TopicsHealth(
                        TopicReadiness.Status.UNKNOWN, enabled ? "no topics are declared" : "monitoring is turned off")
                : TopicsHealth.worst(all);
    }

    @Override
    public void close() {
        own.forEach(HealthMonitor::close);
    }
}
