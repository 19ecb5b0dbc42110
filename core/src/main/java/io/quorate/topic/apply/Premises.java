// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import io.quorate.internal.InheritedConfigs;
import io.quorate.topic.ConfigRisk;
import io.quorate.topic.TopicStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Compares the configs that steps were judged by with the present ones. */
final class Premises {
    private static final Pattern OR = Pattern.compile(" or ");

    private final ClusterState now;
    private final InheritedConfigs inherited;

    Premises(ClusterState now) {
        this.now = now;
        this.inherited = new InheritedConfigs(now);
    }

    /** Why a topic must not grow without consent to DATA_LOSS. */
    Optional<String> compaction(String topic) {
        ConfigSet configs = now.topicConfigs().orElse(Map.of()).get(topic);
        if (configs == null) {
            return Optional.of("its cleanup.policy could not be read, so it may be compacted now; plan again");
        }
        return inherited.compacts(configs)
                ? Optional.of("the topic is compacted now, so more partitions need consent to DATA_LOSS; plan again")
                : Optional.empty();
    }

    /** What has changed, other than to the value that the step sets. */
    Optional<String> changed(TopicStep.AlterConfigs step, Topic topic) {
        ConfigSet configs = now.topicConfigs().orElse(Map.of()).getOrDefault(topic.name(), new ConfigSet(Map.of()));
        Map<String, String> keys = new TreeMap<>(step.before());
        step.before().keySet().forEach(key -> keys.remove(InheritedConfigs.defaultOf(key)));
        List<String> changes = new ArrayList<>();
        keys.forEach((key, planned) -> {
            ConfigValue found = configs.values().get(key);
            String value = found == null ? "" : found.value();
            boolean isOverride = found != null && found.source() == ConfigValue.Source.DYNAMIC_TOPIC;
            String target = step.set().get(key);
            String defaults = step.before().get(InheritedConfigs.defaultOf(key));
            boolean isRemoved = step.removed().contains(key);
            boolean isDone = isOverride ? target != null && ConfigRisk.isSame(key, target, value) : isRemoved;
            List<String> judged = new ArrayList<>(List.of(planned));
            if (defaults != null && isRemoved) {
                String present = inherited
                        .describe(topic, key)
                        .orElse("unknown (reading it needs DESCRIBE_CONFIGS on the cluster)");
                if (!present.equals(defaults)) {
                    changes.add("expected default " + key + "=" + defaults + ", found " + present);
                }
            } else if (defaults != null) {
                // Any broker may describe the topic, and one that has stopped since changes nothing.
                judged.addAll(List.of(OR.split(defaults, -1)));
            }
            if (!isDone && !isAmong(key, value, judged)) {
                changes.add("expected " + key + "=" + planned + ", found " + value);
            } else if (defaults != null && !isRemoved && !isOverride) {
                inherited.known(key).forEach((present, brokers) -> {
                    if (!isAmong(key, present, judged)) {
                        changes.add("expected default " + key + "=" + defaults + ", found " + present + " on brokers "
                                + brokers);
                    }
                });
            }
        });
        return changes.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", changes) + "; plan again");
    }

    private static boolean isAmong(String key, String value, List<String> values) {
        return values.stream().anyMatch(other -> other.equals(value) || ConfigRisk.isSame(key, other, value));
    }
}
