// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.error.OperationInterruptedException;
import io.quorate.health.TopicReadiness;
import io.quorate.internal.poll.Poller;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.kafka.core.KafkaAdmin;

/**
 * Repeats the start-up check in a background thread until it passes. {@link TopicsAtStart} starts one for each cluster that was unreachable
 * at start-up. Until then the cluster's topics are normally withheld from its {@code KafkaAdmin}, so this class lets the {@code KafkaAdmin}
 * create them once the cluster has been checked.
 */
final class BackgroundCheck implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(TopicsAtStart.class);
    private static final Duration WHILE_UNREACHABLE = Duration.ofSeconds(1);

    private final TopicCheck check;
    private final QuorateProperties properties;
    private final BeanFactory beans;
    private final Thread thread = new Thread(this::run, "quorate-topics-at-start");
    private volatile Optional<TopicsHealth> problem = Optional.of(
            new TopicsHealth(TopicReadiness.Status.UNKNOWN, "the start-up check has not reached the cluster yet"));

    BackgroundCheck(TopicCheck check, QuorateProperties properties, BeanFactory beans) {
        this.check = check;
        this.properties = properties;
        this.beans = beans;
    }

    void start() {
        thread.setDaemon(true);
        thread.start();
    }

    /** Empty once the check has passed. */
    Optional<TopicsHealth> problem() {
        return problem;
    }

    private void run() {
        try {
            // Retry quickly at first. Use the health interval once the check has found a problem, or after ten polls.
            Poller.pacedBy(
                            (polls, elapsed) -> hasFailed() || polls > 10
                                    ? properties.health().interval()
                                    : WHILE_UNREACHABLE,
                            Time.system())
                    .until("the start-up check", this::attempt, passed -> passed);
        } catch (OperationInterruptedException _) {
            LOGGER.debug("The application closed before the start-up check passed.");
        }
    }

    private boolean hasFailed() {
        return problem.filter(health -> health.status() == TopicReadiness.Status.DOWN)
                .isPresent();
    }

    private boolean attempt() {
        SpringAdmin admin = check.cluster().admin();
        try (Connections connections = new Connections(properties.startup().timeout(), beans)) {
            TopicCheck own = check.withoutBeansOverruledByOthers(connections);
            boolean unfinished = own.prepare(connections);
            if (admin.autoCreates()) {
                initialize(admin.admin());
            }
            if (unfinished) {
                own.moveStoppedGroups(connections);
                own.verify(connections);
            }
            admin.release();
            problem = Optional.empty();
        } catch (UnreachableException e) {
            LOGGER.debug("The start-up check has not reached the cluster: {}", e.getMessage());
        } catch (StartRefusedException e) {
            // Log only the first refusal. The health endpoint gets the latest one.
            if (!hasFailed()) {
                LOGGER.error(
                        "The start-up check failed in the background, and is repeated until it passes. {}",
                        e.getMessage());
            }
            problem = Optional.of(new TopicsHealth(TopicReadiness.Status.DOWN, e.problem()));
        }
        return problem.isEmpty();
    }

    private static void initialize(KafkaAdmin admin) {
        try {
            admin.initialize();
        } catch (IllegalStateException e) {
            LOGGER.error("KafkaAdmin could not configure its topics.", e); // as it would log at the start
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
