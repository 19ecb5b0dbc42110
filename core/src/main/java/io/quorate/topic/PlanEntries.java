// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.topic.PlanReport.Decision;
import io.quorate.topic.PlanReport.Entry;
import io.quorate.topic.PlanReport.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Builds the entries of {@link TopicChanges#explain}: for each drift that a plan fixes or leaves out, the step or the reason. */
final class PlanEntries {
    private PlanEntries() {}

    /** A step that has no entry in {@code outcomes} is reported as planned. */
    static List<Entry> of(TopicReport report, TopicChanges changes, Map<TopicStep, Decision> outcomes) {
        Map<String, List<TopicStep>> steps = new HashMap<>();
        changes.steps()
                .forEach(step -> steps.computeIfAbsent(step.topic(), name -> new ArrayList<>())
                        .add(step));
        DriftRisks risks = new DriftRisks(report);
        Set<TopicDrift> leftOut = new HashSet<>();
        List<Entry> entries = new ArrayList<>();
        for (TopicChanges.LeftOut left : changes.leftOut()) {
            TopicDrift drift = left.drift();
            leftOut.add(drift);
            if (left.ground() == TopicChanges.LeftOut.Ground.REJECTION) {
                entries.add(new Entry(
                        drift.topic(),
                        drift.describe(),
                        Risk.IMPOSSIBLE,
                        new Decision(Status.FAILED, left.reason().message())));
                continue;
            }
            Status status = drift instanceof TopicDrift.NotReadable ? Status.UNKNOWN : Status.LEFT_OUT;
            entries.add(entry(risks, drift, status, left.reason().message().replace(risks.detail(drift), "")));
        }
        for (TopicDrift drift : report.drifts()) {
            if (!leftOut.contains(drift)) {
                for (TopicStep step : steps.getOrDefault(drift.topic(), List.of())) {
                    describeFix(step, drift).ifPresent(text -> {
                        Decision outcome = outcomes.getOrDefault(step, new Decision(Status.PLANNED, ""));
                        String detail = outcome.text().isEmpty() ? "" : " (" + outcome.text() + ")";
                        entries.add(entry(risks, drift, outcome.status(), text + detail));
                    });
                }
            }
        }
        entries.sort(Comparator.comparing(Entry::subject));
        return entries;
    }

    private static Entry entry(DriftRisks risks, TopicDrift drift, Status status, String text) {
        return new Entry(
                drift.topic(),
                risks.describe(drift) + risks.warnings(drift),
                risks.of(drift).getFirst(),
                new Decision(status, text));
    }

    /** Describes how the step fixes the drift; empty if the step is not about this drift. */
    private static Optional<String> describeFix(TopicStep step, TopicDrift drift) {
        return switch (step) {
            case TopicStep.Create _ ->
                drift instanceof TopicDrift.Missing ? Optional.of(step.describe()) : Optional.empty();
            case TopicStep.GrowPartitions _ ->
                drift instanceof TopicDrift.TooFewPartitions ? Optional.of(step.describe()) : Optional.empty();
            case TopicStep.ChangeReplicationFactor _ ->
                drift instanceof TopicDrift.ReplicationFactor ? Optional.of(step.describe()) : Optional.empty();
            case TopicStep.AlterConfigs alteration -> describeConfigFix(alteration, drift);
        };
    }

    private static Optional<String> describeConfigFix(TopicStep.AlterConfigs alteration, TopicDrift drift) {
        return switch (drift) {
            case TopicDrift.Config config -> describeNewValue(alteration, config.key());
            case TopicDrift.Inherited inherited -> describeNewValue(alteration, inherited.key());
            case TopicDrift.UndeclaredOverride override ->
                alteration.removed().contains(override.key())
                        ? Optional.of("remove " + override.key())
                        : Optional.empty();
            case TopicDrift.Missing _,
                    TopicDrift.NotReadable _,
                    TopicDrift.Recreated _,
                    TopicDrift.NameCollision _,
                    TopicDrift.TooFewPartitions _,
                    TopicDrift.TooManyPartitions _,
                    TopicDrift.ReplicationFactor _,
                    TopicDrift.Undeclared _,
                    TopicDrift.RuleBroken _ -> Optional.empty();
        };
    }

    private static Optional<String> describeNewValue(TopicStep.AlterConfigs alteration, String key) {
        return Optional.ofNullable(alteration.set().get(key)).map(value -> "set " + key + " to " + value);
    }
}
