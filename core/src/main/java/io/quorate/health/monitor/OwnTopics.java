// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.health.TopicReadiness;
import io.quorate.health.TopicReadiness.Status;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The readiness of an application's own topics, from poll to poll. Used by one thread. */
final class OwnTopics {
    /** With one poll a second, this covers the default timeout of a start-up that creates topics. */
    static final int EARLY_POLLS = 30;

    private static final Duration EARLY_PAUSE = Duration.ofSeconds(1);

    private final Set<String> topics;
    private final ClusterSource source;
    private final Duration interval;
    private final TopicPermissions permissions;
    private int earlyPollsLeft = EARLY_POLLS;

    OwnTopics(Set<String> topics, ClusterSource source, Duration interval) {
        this.topics = topics;
        this.source = source;
        this.interval = interval;
        this.permissions = new TopicPermissions(topics);
    }

    /** The topics whose readiness depends on {@code min.insync.replicas}, which must then be current. */
    static Set<String> outOfSync(Set<String> topics, ClusterState state) {
        return topics.stream()
                .filter(name -> state.topic(name)
                        .filter(topic -> !topic.partitions().stream().allMatch(Partition::isFullyInSync))
                        .isPresent())
                .collect(Collectors.toSet());
    }

    /** The topics whose readiness depends on a broker's release that is not known. */
    static Set<String> withUnknownCap(Set<String> topics, ClusterState state) {
        return topics.stream()
                .filter(name ->
                        state.topic(name).flatMap(state.minIsr()::unknownCap).isPresent())
                .collect(Collectors.toSet());
    }

    TopicReadiness check(HealthSnapshot snapshot) {
        TopicReadiness readiness = snapshot.state()
                .map(this::check)
                .orElseGet(() -> new TopicReadiness(
                        Status.DOWN, "the cluster is unreachable: " + MonitorCycle.reasons(snapshot.health(), 1)));
        if (readiness.status() != Status.DOWN) {
            earlyPollsLeft = 0;
        }
        return readiness;
    }

    private TopicReadiness check(ClusterState state) {
        Set<String> found =
                topics.stream().filter(name -> state.topic(name).isPresent()).collect(Collectors.toSet());
        // Limited to one interval, so that this optional request does not make the snapshot stale.
        permissions.update(source.authorizedOperations(found, interval));
        TopicReadiness readiness = permissions.applyTo(TopicReadiness.of(topics, state));
        return state.brokers().gaps().stream()
                .filter(gap -> gap.kind() == Gap.Kind.UNREACHABLE && readiness.status() == Status.UP)
                .findFirst()
                .map(silent -> new TopicReadiness(Status.UNKNOWN, silent.describe()))
                .orElse(readiness);
    }

    /** Shortens the first pauses: an application often creates its topics just after its monitor has started. */
    Duration nextPause(Duration usual) {
        if (earlyPollsLeft == 0) {
            return usual;
        }
        earlyPollsLeft--;
        return Collections.min(List.of(usual, EARLY_PAUSE));
    }
}
