// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.topic.TopicPlanBasis;
import io.quorate.topic.TopicStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Checks whether the premises of planned steps still hold. The premises are the topic configs, broker defaults and replicas by which the risk
 * of a step was judged. {@link TopicChangeRun} asks before it writes a step, and before it repeats the write.
 */
final class Premises {

    private final ClusterState now;
    private final InheritedConfigs inherited;
    private final Function<TopicStep, Optional<String>> plannerObjections;

    Premises(TopicPlanBasis basis, ClusterState now) {
        this.plannerObjections = basis.objectionsIn(now);
        this.now = now;
        this.inherited = new InheritedConfigs(now);
    }

    /** For a topic that was not compacted at planning time, returns why adding partitions is refused: it is, or may be, compacted now. */
    Optional<String> compactionObjection(String topic) {
        ConfigSet configs = now.topicConfigs().orElse(Map.of()).get(topic);
        if (configs == null) {
            return Optional.of("its cleanup.policy could not be read, so it may be compacted now; plan again");
        }
        return inherited.isCompactedOnAnyBroker(configs)
                ? Optional.of("the topic is compacted now, so more partitions need consent to DATA_LOSS; plan again")
                : Optional.empty();
    }

    /**
     * Describes the premises of a config change that no longer hold; empty if all hold. A config that already has the value that the step
     * sets does not count as changed.
     *
     * <p>{@code step.before()} has the effective value of each config at planning time. {@code step.brokerDefaults()} may
     * also have the broker defaults, of which there are several if brokers differed.
     */
    Optional<String> describeChangedPremises(TopicStep.AlterConfigs step, Topic topic) {
        ConfigSet configs = now.topicConfigs().orElse(Map.of()).getOrDefault(topic.name(), new ConfigSet(Map.of()));
        Map<String, String> plannedValues = new TreeMap<>(step.before());

        List<String> changes = new ArrayList<>();
        plannedValues.forEach((key, planned) -> {
            ConfigValue found = configs.values().get(key);
            String value = found == null ? "" : found.value();
            boolean isOverride = found != null && found.source() == ConfigValue.Source.DYNAMIC_TOPIC;
            String target = step.set().get(key);
            List<String> plannedDefaults = step.brokerDefaults().get(key);
            boolean isRemoved = step.removed().contains(key);
            boolean isDone = isOverride ? target != null && ConfigRisk.isSame(key, target, value) : isRemoved;
            List<String> acceptedValues = new ArrayList<>(List.of(planned));
            if (plannedDefaults != null && isRemoved) {
                // The step removes the override, so the default that then applies must be exactly the planned one.
                List<String> present = inherited
                        .valuesWithoutOverride(topic, key)
                        .orElse(List.of("unknown (reading it needs DESCRIBE_CONFIGS on the cluster)"));
                if (!present.equals(plannedDefaults) && !differsOnlyByStoppedBrokers(topic, key, plannedDefaults)) {
                    changes.add("expected default " + key + "=" + String.join(" or ", plannedDefaults) + ", found "
                            + String.join(" or ", present));
                }
            } else if (plannedDefaults != null) {
                // The topic inherits the config, and any broker may have described it, so each planned default is
                // accepted. A default that is gone because its broker has stopped is no change.
                acceptedValues.addAll(plannedDefaults);
            }
            boolean isAnotherBrokersView = !isOverride && !isRemoved && areDescribedDefaults(key, planned, value);
            if (!isDone && !isAnotherBrokersView && !isAmong(key, value, acceptedValues)) {
                changes.add("expected " + key + "=" + planned + ", found " + value);
            } else if (plannedDefaults != null && !isRemoved && !isOverride) {
                // The topic was described by one broker, so also check the defaults of the others.
                inherited.brokersByDefaultValue(key).forEach((present, brokers) -> {
                    if (!isAmong(key, present, acceptedValues)) {
                        changes.add("expected default " + key + "=" + String.join(" or ", plannedDefaults) + ", found "
                                + present + " on brokers " + brokers);
                    }
                });
            }
        });
        return changes.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", changes) + "; plan again");
    }

    /**
     * Whether both values are defaults that brokers have described. The difference then only shows that another broker has answered, and
     * the planner's rules judge the step under each of those defaults.
     */
    private boolean areDescribedDefaults(String key, String planned, String present) {
        List<String> defaults = now.describedTopicDefaults().values().stream()
                .flatMap(configs -> Optional.ofNullable(configs.values().get(key)).stream())
                .map(ConfigValue::value)
                .toList();
        return isAmong(key, planned, defaults) && isAmong(key, present, defaults);
    }

    /**
     * Whether a broker of the topic has stopped, and every broker that was read has a planned default. The planner's rules then judge what
     * the unread default may risk.
     */
    private boolean differsOnlyByStoppedBrokers(Topic topic, String key, List<String> planned) {
        Set<String> readDefaults = inherited.brokersByDefaultValue(key).keySet();

        return !now.onlineBrokers().containsAll(InheritedConfigs.replicaBrokers(topic, Set.of()))
                && !readDefaults.isEmpty()
                && readDefaults.stream().allMatch(value -> isAmong(key, value, planned));
    }

    /** Returns why the planner's rules object to the step, given the present replicas, ISRs and leaders of its topic. */
    Optional<String> describeGrownRisk(TopicStep step) {
        return plannerObjections.apply(step);
    }

    private static boolean isAmong(String key, String value, List<String> values) {
        return values.stream().anyMatch(other -> other.equals(value) || ConfigRisk.isSame(key, other, value));
    }
}
