// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.ControllerElections;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.internal.risk.ElrImpact;
import io.quorate.problem.Subject;
import io.quorate.result.Consent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Judges planned steps again by the planner's rules, with the replicas, ISRs and leaders of a later state. {@link ChangePlanning} attaches
 * it to a plan, and the run asks it before each write, once it has checked that the topic and its configs are still the planned ones.
 */
final class StepReview {
    /** Writing these configs can lose records only in the partitions that have no leader. */
    private static final Set<String> HARMFUL_WITHOUT_LEADER = Set.of(ControllerElections.CONFIG, ElrImpact.CONFIG);

    private final ClusterState planned;
    private final Set<Consent> consents;
    private final Map<String, List<ConfigEdit>> editsByTopic;

    StepReview(ClusterState planned, Set<Consent> consents, Map<String, List<ConfigEdit>> editsByTopic) {
        this.planned = planned;
        this.consents = Set.copyOf(consents);
        this.editsByTopic = Map.copyOf(editsByTopic);
    }

    boolean hasConsent(String topic, Risk risk) {
        return consents.contains(new TopicConsent(topic, risk));
    }

    /** Returns a function that says why a step is stale in this state, which must have the step's topic. */
    Function<TopicStep, Optional<String>> objectionsIn(ClusterState now) {
        ClusterState completed = withPlannedSettings(now);
        InheritedConfigs inheritedThen = new InheritedConfigs(planned);
        InheritedConfigs inheritedNow = new InheritedConfigs(completed);
        return step -> {
            if (step instanceof TopicStep.AlterConfigs alteration) {
                Topic before = planned.topic(alteration.topic()).orElseThrow();
                Topic present = now.topic(alteration.topic()).orElseThrow();
                return configObjection(
                        present,
                        new ConfigEffects(before, planned, inheritedThen),
                        new ConfigEffects(present, completed, inheritedNow));
            }
            return step instanceof TopicStep.ChangeReplicationFactor change
                    ? replicaObjection(change, now)
                    : Optional.empty();
        };
    }

    /**
     * A run reads only the premises of its steps, so the other settings come from the plan. Like a new plan, the result lacks the defaults
     * of a broker that has stopped.
     */
    private ClusterState withPlannedSettings(ClusterState now) {
        Map<Integer, ConfigSet> defaults = new HashMap<>(planned.brokerConfigs().orElse(Map.of()));
        defaults.keySet().retainAll(now.onlineBrokers());
        defaults.putAll(now.brokerConfigs().orElse(Map.of()));
        Map<Integer, ConfigSet> described = new HashMap<>(planned.describedTopicDefaults());
        now.describedTopicDefaults().forEach((broker, configs) -> {
            if (!configs.values().isEmpty()) {
                described.put(broker, configs);
            }
        });
        return now.toBuilder()
                .describedTopicDefaults(described)
                .topicConfigs(planned.topicConfigs())
                .brokerConfigs(Observed.present(defaults))
                .features(now.features().value().isPresent() ? now.features() : planned.features())
                .build();
    }

    private Optional<String> configObjection(Topic topic, ConfigEffects then, ConfigEffects now) {
        List<ConfigEdit> edits = editsByTopic.getOrDefault(topic.name(), List.of());
        Map<TopicDrift, List<ConfigRisk>> plannedRisks = then.judge(edits, risk -> true);
        Map<TopicDrift, List<ConfigRisk>> presentRisks = now.judge(edits, risk -> true);
        for (ConfigEdit edit : edits) {
            List<Risk> known = plannedRisks.getOrDefault(edit.drift(), List.of()).stream()
                    .map(ConfigRisk::risk)
                    .toList();
            for (ConfigRisk risk : presentRisks.getOrDefault(edit.drift(), List.of())) {
                if (!isCovered(risk.risk(), known, topic, edit.key())) {
                    return Optional.of("the risk of changing " + edit.key() + " has grown: " + risk.reason()
                            + "; to accept that, plan again with consent to " + risk.risk());
                }
            }
        }
        return Optional.empty();
    }

    /** Consent to DATA_LOSS covers only the loss that the plan found, because it may have been given for another config or partition. */
    private boolean isCovered(Risk risk, List<Risk> known, Topic topic, String key) {
        if (risk == Risk.DATA_LOSS) {
            return known.contains(risk) && !(HARMFUL_WITHOUT_LEADER.contains(key) && hasLostALeader(topic));
        }
        // A partition that has a leader again, but not yet a full ISR, turns the graver risk into the lesser one.
        return risk == Risk.SAFE
                || hasConsent(topic.name(), risk)
                || (risk == Risk.DURABILITY && known.contains(Risk.DATA_LOSS));
    }

    private boolean hasLostALeader(Topic topic) {
        Topic before = planned.topic(topic.name()).orElseThrow();
        return topic.partitions().stream()
                .filter(Partition::isOffline)
                .anyMatch(partition -> partition.index() >= before.partitionCount()
                        || before.leader(partition.index()) != Partition.NO_LEADER);
    }

    private Optional<String> replicaObjection(TopicStep.ChangeReplicationFactor step, ClusterState now) {
        Topic topic = now.topic(step.topic()).orElseThrow();
        boolean dropsReplicas = IntStream.range(0, topic.partitionCount())
                .anyMatch(index -> topic.targetReplicationFactor(index) > step.to());
        OptionalInt minIsr = now.minInSyncReplicas(step.topic());
        return ReplicaPlanning.refusalByRisk(
                        new Subject.Topic(step.topic()),
                        step.to(),
                        dropsReplicas,
                        minIsr.isPresent() ? minIsr : planned.minInSyncReplicas(step.topic()),
                        hasConsent(step.topic(), Risk.DURABILITY))
                .map(reason -> "the topic has changed: " + reason.message() + "; plan again");
    }
}
