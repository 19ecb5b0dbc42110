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
 * What of a cluster is looked at.
 *
 * @param time the clock
 * @param topics the topics that count, for an application that only wants to know whether it can work; {@code null} if all of
 *     the cluster does
 * @param assumeVisible whether a topic list that cannot be verified counts as complete
 * @param spareZooKeeper whether the configs of {@code topics} are read without a timer if they are in ZooKeeper
 */
record MonitorScope(Time time, @Nullable Set<String> topics, boolean assumeVisible, boolean spareZooKeeper) {
    private static final Set<Section> OF_TOPICS = EnumSet.of(Section.TOPICS, Section.TOPIC_CONFIGS);

    /** Whether all of the cluster counts. */
    boolean isWhole() {
        return topics == null;
    }

    /** Narrows a look to what is due and wanted. */
    ClusterObserver.Builder narrow(ClusterObserver.Builder observer, Set<Section> due, Predicate<String> wanted) {
        observer.time(time);
        if (topics == null) {
            if (assumeVisible) {
                observer.assumeAllTopicsVisible();
            }
            // With log dirs, the check needs no further request on a healthy cluster. KeptSections keeps its result.
            if (!due.contains(Section.LOG_DIRS)) {
                observer.withoutVisibilityCheck();
            }
            return observer.sections(due).topics(wanted);
        }
        return observer.sections(due.stream().filter(OF_TOPICS::contains).collect(Collectors.toSet()))
                .topicsByName(topics.stream().filter(wanted).collect(Collectors.toSet()))
                .withoutListing();
    }
}
