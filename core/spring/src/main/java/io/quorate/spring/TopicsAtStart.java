// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.internal.text.Lines;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Runs the start-up check.
 *
 * <ol>
 *   <li>When this bean is created: after the application's own beans, or earlier if one of them needs a client ({@link
 *       TopicsBeforeClients}). In that case once more after them, if they declared further topics.
 *   <li>{@code KafkaAdmin} then does what was left to it.
 *   <li>Before listeners start, stopped groups get offset 0 in the partitions that it has added, its work is verified,
 *       and the topics that nobody declared are inspected.
 * </ol>
 */
final class TopicsAtStart implements InitializingBean, SmartLifecycle, DisposableBean {
    private static final Logger LOGGER = LoggerFactory.getLogger(TopicsAtStart.class);

    private final QuorateProperties properties;
    private final ConfigurableApplicationContext context;
    private final Connections connections;
    private final UsedTopics used;
    private final Map<String, Set<String>> checkedBeans = new HashMap<>();
    private final List<TopicCheck> unfinished = new ArrayList<>();
    private final Set<String> contacted = new HashSet<>();
    private final Set<String> unreachable = new HashSet<>();
    private final Set<String> logged = new HashSet<>();
    private final List<BackgroundCheck> background = new CopyOnWriteArrayList<>();
    private volatile boolean started;
    private volatile boolean running;

    TopicsAtStart(QuorateProperties properties, ConfigurableApplicationContext context, Connections connections) {
        this.properties = properties;
        this.context = context;
        this.connections = connections;
        this.used = new UsedTopics(context.getBeanFactory(), connections);
    }

    @Override
    public void afterPropertiesSet() {
        if (properties.checksAtStart() && properties.startup().newTopics()) {
            NewTopicBeans.waiting(context.getBeanFactory())
                    .forEach(bean -> LOGGER.warn(
                            "A Kafka client is needed while the class that defines the bean {} is being created, so its topics cannot be created"
                                    + " first, and a broker may auto-create them with one replica. Make the @Bean method static.",
                            bean));
        }
        try {
            prepare();
        } catch (BeanCreationException e) {
            // A KafkaAdmin waits for the bean that needs a client. The check then runs after the application's beans.
            if (!e.contains(BeanCurrentlyInCreationException.class)) {
                throw e;
            }
        }
    }

    /** Checks the clusters whose topics have not been checked yet. */
    void prepare() {
        for (TopicCheck check : checks()) {
            if (recordBeanTopicsIfChanged(check)) {
                run(check, () -> {
                    TopicCheck own = check.withoutBeansOverruledByOthers(connections);
                    recordBeanTopicsIfChanged(own);
                    if (own.prepare(connections)) {
                        unfinished.add(own);
                    }
                });
            }
        }
    }

    private List<TopicCheck> checks() {
        if (!properties.checksAtStart()) {
            return List.of();
        }
        List<ClusterTopics> clusters = ClusterTopics.of(properties, context);
        List<String> unchecked = clusters.stream()
                .flatMap(cluster -> cluster.unchecked().stream())
                .toList();
        if (!unchecked.isEmpty() && properties.startup().onDrift() == QuorateProperties.OnDrift.FAIL) {
            throw Refusals.newTopics(Lines.joinBlocks(unchecked));
        }
        unchecked.stream().filter(logged::add).forEach(reason -> LOGGER.warn("Not checked at start-up: {}", reason));
        return clusters.stream()
                .filter(cluster -> !DeclaredTopics.isEmpty(cluster.policies()))
                .map(cluster -> new TopicCheck(cluster, properties.startup()))
                .toList();
    }

    /**
     * Records the cluster's {@code NewTopic} topics. Returns true for the first call for a cluster, and whenever these topics have changed
     * since the previous call.
     */
    private boolean recordBeanTopicsIfChanged(TopicCheck check) {
        Set<String> beans = check.cluster().beanTopics();
        return !beans.equals(checkedBeans.put(check.cluster().admin().name(), beans));
    }

    /**
     * Runs a step of the check, unless its cluster is known to be unreachable. If the step cannot reach the cluster, either refuses the
     * start, or marks the cluster for a {@link BackgroundCheck}.
     */
    private void run(TopicCheck check, Runnable step) {
        SpringAdmin admin = check.cluster().admin();
        if (unreachable.contains(admin.name())) {
            return;
        }
        try {
            if (contacted.add(admin.name())) {
                check.requireFirstResponse(connections);
            }
            step.run();
        } catch (UnreachableException e) {
            StartRefusedException refusal = connections.refusal(check.cluster().connection(), e);
            if (!check.mayContinueInBackground()) {
                throw refusal;
            }
            LOGGER.warn("{}\nThe application starts, and the check continues in the background.", refusal.problem());
            unreachable.add(admin.name());
            boolean leftToKafkaAdmin = check.leavesUnreachableClusterToSpring();
            // Withhold every topic until the cluster has been checked, or none if KafkaAdmin may try.
            admin.withhold(topic -> !leftToKafkaAdmin);
        }
    }

    /** Called again when a test resumes a paused context. */
    @Override
    public void start() {
        running = true;
        if (started) {
            return;
        }
        started = true;
        unfinished.forEach(check -> check.moveStoppedGroups(connections));
        Set<String> declared = new HashSet<>();
        for (TopicCheck check : checks()) {
            SpringAdmin admin = check.cluster().admin();
            declared.addAll(check.cluster().declaredTopics());
            // Verify if the NewTopic beans were not checked in their present form, or if work was left to KafkaAdmin.
            if (recordBeanTopicsIfChanged(check)
                    || unfinished.stream()
                            .anyMatch(
                                    earlier -> earlier.cluster().admin().name().equals(admin.name()))) {
                run(check, () -> check.verify(connections));
            }
            if (unreachable.contains(admin.name())) {
                background.add(new BackgroundCheck(check, properties, context));
            } else {
                admin.release();
            }
        }
        background.forEach(BackgroundCheck::start);
        if (properties.checksAtStart() && properties.startup().inspect() && unreachable.isEmpty()) {
            used.inspect(declared);
        } else {
            connections.close();
        }
    }

    /** Returns the problems of the background checks that have not passed yet. */
    List<TopicsHealth> problems() {
        return background.stream().flatMap(check -> check.problem().stream()).toList();
    }

    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public void destroy() {
        background.forEach(BackgroundCheck::close);
        used.close();
    }
}
