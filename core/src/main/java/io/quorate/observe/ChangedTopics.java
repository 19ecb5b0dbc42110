// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.poll.Poller;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Resolves for an {@link Observation} the gaps of topics that were listed and then not found, because they were just created or deleted.
 */
record ChangedTopics(AdminCalls calls, TopicReader topicReader, ConfigReader configReader) {
    private static final Duration PROPAGATION = Duration.ofMillis(100);

    /** Reads such topics again. One counts as deleted only if a new listing lacks it too; otherwise its gap stays. */
    ClusterState resolve(ClusterState state, Set<String> listed) {
        Set<Subject> subjects = Stream.concat(state.topics().gaps().stream(), state.topicConfigs().gaps().stream())
                .filter(gap -> gap.category() == Gap.Category.VANISHED)
                .map(Gap::subject)
                .collect(Collectors.toSet());
        if (subjects.isEmpty() || calls.timeLeft().compareTo(PROPAGATION) <= 0) {
            return state;
        }
        List<String> changed = listed.stream()
                .filter(name ->
                        subjects.contains(Gap.topicSubject(name)) || subjects.contains(Gap.topicConfigsSubject(name)))
                .sorted()
                .toList();
        Poller.pause(Time.system(), PROPAGATION, "topics that were just created or deleted");
        Observed<Map<String, Topic>> topics =
                topicReader.askTopics(changed, Set.of()).get();
        Observed<Map<String, ConfigSet>> configs = configReader
                .askTopics(state.topicConfigs().value().isPresent() ? changed : List.of(), Set.of())
                .get();
        Set<String> stillListed = calls.topics().listNames().observed("topics").orElse(listed);
        Set<String> deleted =
                changed.stream().filter(name -> !stillListed.contains(name)).collect(Collectors.toSet());
        return state.toBuilder()
                .topics(merged(state.topics(), topics, deleted, Gap::topicSubject))
                .topicConfigs(merged(state.topicConfigs(), configs, deleted, Gap::topicConfigsSubject))
                .build();
    }

    private static <T> Observed<Map<String, T>> merged(
            Observed<Map<String, T>> first,
            Observed<Map<String, T>> second,
            Set<String> deleted,
            Function<String, Subject> subject) {
        if (first.value().isEmpty()) {
            return first;
        }
        Map<String, T> values = new HashMap<>(first.value().get());
        values.putAll(second.orElse(Map.of()));
        values.keySet().removeAll(deleted);
        Set<Subject> resolved = Stream.concat(deleted.stream(), second.orElse(Map.of()).keySet().stream())
                .map(subject)
                .collect(Collectors.toSet());
        return Observed.of(
                values,
                first.gaps().stream()
                        .filter(gap -> !resolved.contains(gap.subject()))
                        .toList());
    }
}
