// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.execute;

import io.quorate.backup.ConfigScope;
import io.quorate.backup.plan.RestoreItem;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestorePlanner;
import io.quorate.backup.plan.RestoreStep;
import io.quorate.backup.plan.RestoreTarget;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.bugs.BlindPin;
import io.quorate.internal.bugs.RetentionPins;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.internal.risk.ElrImpact;
import io.quorate.problem.Reason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Judges the config writes whose harm depends on leaders, ISRs or running brokers again, just before {@link ClusterRestore} makes them. A broker may have
 * failed while the restore validated its steps and created topics.
 *
 * @param plan the plan that was made at the start of the run
 * @param target the target from which that plan was made
 */
record ConfigWriteGuard(RestorePlan plan, RestoreTarget target) {
    /** Returns the steps that must not be written. Reads the topics and features only if a step depends on them. */
    Map<RestoreStep, Gap> findObjections(List<RestoreStep> steps, Supplier<ClusterState> reader) {
        Map<RestoreStep, Gap> objections = new HashMap<>();
        List<RestoreStep.SetConfigs> sets = steps.stream()
                .filter(RestoreStep.SetConfigs.class::isInstance)
                .map(RestoreStep.SetConfigs.class::cast)
                .filter(step -> !pinsOf(step, nodeId -> true).byResource().isEmpty()
                        || step.values().containsKey(ElrImpact.CONFIG)
                        || EffectiveConfigs.of(step.values()).allowsUncleanElection())
                .toList();
        if (sets.isEmpty()) {
            return objections;
        }
        ClusterState now = reader.get();
        RestorePlan again = RestorePlanner.plan(plan.backup(), withCurrentPartitions(now), plan.options());
        Map<RestoreStep, List<String>> outdated = plan.configWritesOutdatedBy(again);
        for (RestoreStep.SetConfigs step : sets) {
            findLossOfEligibleLeaders(step, now)
                    .or(() -> findBlindPin(step, now))
                    .or(() ->
                            outdated.getOrDefault(step, List.of()).stream().reduce((one, other) -> one + "; " + other))
                    .ifPresent(reason -> objections.put(
                            step,
                            new Gap(Gap.Category.FAILED, Reason.outdated(step.subject(), reason + "; plan again"))));
        }
        return objections;
    }

    /** Unlike the planner's rules, this check also covers the topics that the restore has created. */
    private Optional<String> findLossOfEligibleLeaders(RestoreStep.SetConfigs step, ClusterState now) {
        RestoreItem item = new RestoreItem.OfConfigs(step.scope(), step.name(), Optional.of(ElrImpact.CONFIG));
        return ConfigRisk.ofEligibleLeaders(
                        now, step.scope().resource(step.name()), step.values().keySet())
                .filter(risk -> !plan.options().acceptedRisks(item).contains(risk.risk()))
                .map(ConfigRisk::reason);
    }

    /** The write takes its pins from the brokers that still run, and so overrides the file of one that has failed since. */
    private Optional<String> findBlindPin(RestoreStep.SetConfigs step, ClusterState now) {
        RetentionPins pins = pinsOf(step, now.onlineBrokers()::contains);
        boolean isAsPlanned =
                pins.byResource().equals(pinsOf(step, nodeId -> true).byResource());
        return isAsPlanned
                ? Optional.empty()
                : BlindPin.find(pins, target.state()).map(BlindPin::describe);
    }

    /** Returns the pins of a step that writes the cluster's defaults, given the brokers that can be read. Other steps get none. */
    private RetentionPins pinsOf(RestoreStep.SetConfigs step, Predicate<Integer> isRead) {
        if (step.scope() != ConfigScope.BROKER || !step.name().equals(ConfigScope.EVERY_BROKER)) {
            return RetentionPins.of(Map.of(), Map.of());
        }
        Map<Integer, ConfigSet> configs =
                new HashMap<>(target.state().brokerConfigs().orElse(Map.of()));
        configs.keySet().removeIf(isRead.negate());
        return RetentionPins.of(
                target.state().toBuilder()
                        .brokerConfigs(Observed.present(configs))
                        .build(),
                Map.of(RetentionPins.CLUSTER, step.values()));
    }

    /** Leaves out the topics that the run has created, because with them an empty target would need consents that it did not need before. */
    private RestoreTarget withCurrentPartitions(ClusterState now) {
        Set<String> known = target.state().topics().orElse(Map.of()).keySet();
        if (known.isEmpty()) {
            return target;
        }
        Map<String, Topic> topics = new HashMap<>(now.topics().orElse(Map.of()));
        topics.keySet().retainAll(known);
        List<Gap> gaps = now.topics().gaps().stream()
                .filter(gap ->
                        GapSubjects.affectedTopic(gap).map(known::contains).orElse(true))
                .toList();
        ClusterState state =
                target.state().toBuilder().topics(Observed.of(topics, gaps)).build();
        return new RestoreTarget(state, target.cluster(), target.logs(), target.byTime());
    }
}
