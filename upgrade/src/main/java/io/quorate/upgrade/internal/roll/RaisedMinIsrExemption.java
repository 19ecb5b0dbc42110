// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps a {@code min.insync.replicas} that a run has raised from blocking the rollback that lowers it again. If the value has reached a
 * topic's replication factor, the topic can spare no replica, and the gate would refuse to stop any of its brokers.
 *
 * <p>{@link PreStopCheck} passes every state that it reads through this class. Only the gate's view changes, and not the cluster, so the
 * run warns that writes to those topics may stall.
 */
final class RaisedMinIsrExemption {
    private static final String MIN_ISR_KEY = "min.insync.replicas";

    private final RunContext context;
    private final Set<String> reportedTopics = new TreeSet<>();

    RaisedMinIsrExemption(RunContext context) {
        this.context = context;
    }

    /**
     * Returns the state for the gate, in which each topic that can spare no replica because of this run can spare one. The state is
     * unchanged except in the rollback of a plan that changes this key.
     */
    ClusterState applyTo(ClusterState state) {
        if (!context.isRollingBack()
                || state.topicConfigs().value().isEmpty()
                || context.plan().brokerIds().stream()
                        .noneMatch(node ->
                                Changes.keys(context.plan().change(node)).contains(MIN_ISR_KEY))) {
            return state;
        }
        Map<String, String> baseline = context.journal().baseline();
        Map<String, ConfigSet> configs = new HashMap<>(state.topicConfigs().orElse(Map.of()));
        Set<String> exemptedTopics = new TreeSet<>();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            Map<String, ConfigValue> values = new HashMap<>(
                    configs.getOrDefault(topic.name(), new ConfigSet(Map.of())).values());
            ConfigValue currentMinIsr = values.get(MIN_ISR_KEY);
            int replicationFactor = topic.partitions().stream()
                    .mapToInt(Partition::targetReplicationFactor)
                    .min()
                    .orElse(0);
            int minIsrBeforeRun =
                    Integer.parseInt(baseline.getOrDefault(BaselineVerifier.MIN_ISR_PREFIX + topic.name(), "1"));
            // The run is the cause if the value comes from a broker's file, and the topic had a replica to spare
            // before the run. A topic that the policy lets go offline needs no exemption.
            if (currentMinIsr != null
                    && currentMinIsr.source() == ConfigValue.Source.STATIC_BROKER
                    && minIsrBeforeRun < replicationFactor
                    && replicationFactor <= Integer.parseInt(currentMinIsr.value())
                    && !context.plan().request().policy().interruptibleTopics().contains(topic.name())) {
                // The other configs stay, because a repair must see whether the topic allows unclean elections.
                values.put(MIN_ISR_KEY, new ConfigValue(String.valueOf(replicationFactor - 1), currentMinIsr.source()));
                configs.put(topic.name(), new ConfigSet(values));
                exemptedTopics.add(topic.name());
            }
        }
        if (reportedTopics.addAll(exemptedTopics)) {
            context.tracker()
                    .warn("Writes with acks=all to " + Text.named("topic", exemptedTopics) + " may stall while a broker"
                            + " restarts, because this run raised " + MIN_ISR_KEY + " to the number of replicas.");
        }
        return state.toBuilder()
                .topicConfigs(Observed.of(configs, state.topicConfigs().gaps()))
                .build();
    }
}
