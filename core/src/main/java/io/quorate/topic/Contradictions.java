// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.internal.config.ConfigType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds patterns that cannot both hold for a topic. Following one would violate the other, and the next run would change it back.
 * {@link TopicValidation} reports them, and {@link ChangePlanning} then leaves the disputed setting alone.
 */
final class Contradictions {
    private static final String PARTITIONS = "partitions";
    private static final String REPLICATION_FACTOR = "the replication factor";

    private final Map<String, List<TopicDrift>> byTopic;

    Contradictions(List<TopicDrift> drifts) {
        this.byTopic = drifts.stream()
                .filter(BrokenRule.CONTRADICTION::matches)
                .collect(Collectors.groupingBy(TopicDrift::topic));
    }

    /** The contradiction that forbids removing a drift. */
    Optional<String> contradictionBlocking(TopicDrift drift) {
        return key(drift)
                .flatMap(key -> byTopic.getOrDefault(drift.topic(), List.of()).stream()
                        .filter(one -> one.concerns(key))
                        .map(TopicDrift::describe)
                        .findFirst());
    }

    private static Optional<String> key(TopicDrift drift) {
        if (drift instanceof TopicDrift.TooFewPartitions) {
            return Optional.of(PARTITIONS);
        }
        return drift instanceof TopicDrift.ReplicationFactor
                ? Optional.of(REPLICATION_FACTOR)
                : ConfigEdit.of(drift).map(ConfigEdit::key);
    }

    /** One drift for each setting in which two of the patterns contradict each other. */
    static List<TopicDrift> find(String topic, List<TopicPolicy> patterns) {
        Map<String, TopicDrift> found = new TreeMap<>();
        for (int index = 0; index < patterns.size(); index++) {
            TopicPolicy one = patterns.get(index);
            for (TopicPolicy other : patterns.subList(index + 1, patterns.size())) {
                for (Clash clash : clashes(one, other)) {
                    found.putIfAbsent(
                            clash.key(),
                            new TopicDrift.RuleBroken(
                                    topic,
                                    BrokenRule.CONTRADICTION,
                                    clash.key(),
                                    clash.key() + ": " + one.subject() + " declares " + clash.one() + ", and "
                                            + other.subject() + " declares " + clash.other(),
                                    "",
                                    List.of()));
                }
            }
        }
        return List.copyOf(found.values());
    }

    private static List<Clash> clashes(TopicPolicy one, TopicPolicy other) {
        List<Clash> clashes = new ArrayList<>();
        one.configs().forEach((key, value) -> {
            String second = other.configs().get(key);
            if (second != null && !ConfigType.same(key, value, second)) {
                clashes.add(new Clash(key, value, second));
            }
        });
        one.partitions()
                .ifPresent(first -> other.partitions()
                        .filter(second -> first.minimum() > second.maximum() || second.minimum() > first.maximum())
                        .ifPresent(second -> clashes.add(new Clash(PARTITIONS, first.toString(), second.toString()))));
        one.replicationFactor().ifPresent(first -> {
            int second = other.replicationFactor().orElse(first);
            if (second != first) {
                clashes.add(new Clash(REPLICATION_FACTOR, String.valueOf(first), String.valueOf(second)));
            }
        });
        return clashes;
    }

    private record Clash(String key, String one, String other) {}
}
