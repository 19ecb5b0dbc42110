// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.time.Time;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Which part of a cluster a monitor reads: all of it, or only an application's own topics. {@link AdminSource} uses it to configure each
 * observation.
 *
 * @param time the clock
 * @param topics the own topics of an application that only wants to know whether it can work; {@code null} to monitor the whole cluster
 * @param assumeVisible whether a topic list that cannot be checked for hidden topics counts as complete
 * @param spareZooKeeper whether the configs of {@code topics}, if they are in ZooKeeper, are read after changes instead of on a timer
 * @param absences those of {@code topics} that the monitor need not see
 */
record MonitorScope(
        Time time,
        @Nullable Set<String> topics,
        boolean assumeVisible,
        boolean spareZooKeeper,
        ExpectedAbsences absences) {
    private static final Set<Section> TOPIC_SECTIONS = EnumSet.of(Section.TOPICS, Section.TOPIC_CONFIGS);

    boolean isWholeCluster() {
        return topics == null;
    }

    /**
     * Configures {@code observer} to read the {@code due} sections and the {@code wantedTopics}, as far as they are in this scope. For own
     * topics, all sections but topics and topic configs are dropped, and the topics are requested by name instead of being listed.
     */
    ClusterObserver.Builder configureObserver(
            ClusterObserver.Builder observer, Set<Section> due, Predicate<String> wantedTopics) {
        observer.time(time);
        if (topics == null) {
            if (assumeVisible) {
                observer.assumeAllTopicsVisible();
            }
            // Check for hidden topics only together with the log dirs, because the check then needs no further request
            // on a healthy cluster. SectionCache keeps its result for the polls in between.
            if (!due.contains(Section.LOG_DIRS)) {
                observer.withoutVisibilityCheck();
            }
            return observer.sections(due).topics(wantedTopics);
        }
        return observer.sections(due.stream().filter(TOPIC_SECTIONS::contains).collect(Collectors.toSet()))
                .topicsByName(topics.stream().filter(wantedTopics).collect(Collectors.toSet()))
                .withoutListing();
    }
}
