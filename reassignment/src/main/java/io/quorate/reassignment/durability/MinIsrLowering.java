// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.risk.ElrImpact;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Plans the steps that lower {@code min.insync.replicas} where it is above the value of an exact policy (one whose values are also upper
 * limits), for {@link DurabilityPlanner}.
 */
final class MinIsrLowering {

    private MinIsrLowering() {}

    static List<DurabilityStep.LowerMinIsr> steps(DurabilityPolicy policy, ClusterState state) {
        int wanted = policy.minInSyncReplicas();
        List<DurabilityStep.LowerMinIsr> steps = new ArrayList<>();
        for (Topic topic : policy.covered(state)) {
            int now = state.minInSyncReplicas(topic.name()).orElse(wanted);
            if (policy.isExact() && now > wanted) {
                steps.add(new DurabilityStep.LowerMinIsr(topic.name(), topic.id(), now, wanted));
            }
        }
        return steps;
    }

    /** Returns the cluster as it will be after these steps. Replicas are planned on that state. */
    static ClusterState stateAfterLowering(DurabilityPolicy policy, ClusterState state) {
        Map<String, ConfigSet> configs = new HashMap<>(state.topicConfigs().orElse(Map.of()));
        for (DurabilityStep.LowerMinIsr step : steps(policy, state)) {
            Map<String, ConfigValue> values = new HashMap<>(
                    configs.getOrDefault(step.topic(), new ConfigSet(Map.of())).values());
            values.put(ElrImpact.CONFIG, new ConfigValue(String.valueOf(step.to()), ConfigValue.Source.DYNAMIC_TOPIC));
            configs.put(step.topic(), new ConfigSet(values));
        }
        return state.topicConfigs().value().isEmpty()
                ? state
                : state.toBuilder()
                        .topicConfigs(Observed.of(configs, state.topicConfigs().gaps()))
                        .build();
    }
}
