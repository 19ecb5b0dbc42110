// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.json;

import io.quorate.internal.json.JsonWriter;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.FinalizationStep;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.Rollback;
import io.quorate.upgrade.plan.RollbackStep;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.Wave;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.UpgradePath;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Converts a plan to maps, lists, numbers and strings in a fixed order, which {@link UpgradePlanJson} writes as JSON. */
final class PlanWriter {
    static final String TYPE = "type";

    private PlanWriter() {}

    static Map<String, Object> plan(UpgradePlan plan) {
        int format = format(plan.request());
        Map<String, Object> fields = JsonWriter.object(
                "format", format,
                "clusterId", plan.clusterId(),
                "era", plan.era().name(),
                "request", request(plan.request()),
                "versions",
                        new TreeMap<>(plan.versions())
                                .values().stream().map(PlanWriter::version).toList(),
                "path", path(plan.path()),
                "rolls", plan.rolls().stream().map(PlanWriter::roll).toList(),
                "finalization",
                        plan.finalization().stream()
                                .map(PlanWriter::finalization)
                                .toList(),
                "pointOfNoReturn",
                        JsonWriter.object(
                                "where", plan.pointOfNoReturn().where().name(),
                                "description", plan.pointOfNoReturn().description()),
                "preflight",
                        plan.preflight().findings().stream()
                                .map(PlanWriter::finding)
                                .toList(),
                "rounds",
                        JsonWriter.object(
                                "predicted", plan.rounds().predicted(),
                                "lowerBound", plan.rounds().lowerBound(),
                                "bound", plan.rounds().bound()),
                "rollbackBeforeFinalization", rollback(plan.rollbackBeforeFinalization()),
                "rollbackAfterFinalization", rollback(plan.rollbackAfterFinalization()));
        if (!plan.pinChanges().isEmpty()) {
            fields.put("pinChanges", plan.pinChanges());
        }
        if (!plan.previousSettings().isEmpty()) {
            fields.put("previousSettings", plan.previousSettings());
        }
        if (format == UpgradePlanJson.SCOPED) {
            fields.put("roles", byName(plan.roles(), NodeRole::name));
            fields.put("chosenNodes", plan.request().chosenNodes());
            fields.put("roleChanges", byName(plan.request().roleChanges(), PlanWriter::change));
            fields.put("nodeChanges", byName(plan.request().nodeChanges(), PlanWriter::change));
        }
        return fields;
    }

    /** The oldest format that can hold the plan. */
    private static int format(UpgradeRequest request) {
        if (!Changes.describeScopes(request).isEmpty()) {
            return UpgradePlanJson.SCOPED;
        }
        return Changes.secrets(request).isEmpty() ? UpgradePlanJson.FORMAT : UpgradePlanJson.WITHOUT_SECRETS;
    }

    private static <V> Map<String, Object> byName(Map<?, V> map, Function<V, Object> write) {
        Map<String, Object> fields = new LinkedHashMap<>();
        map.forEach((key, value) -> fields.put(String.valueOf(key), write.apply(value)));
        return fields;
    }

    private static Map<String, Object> request(UpgradeRequest request) {
        Map<String, String> overrides = new TreeMap<>();
        request.overrides().forEach((check, reason) -> overrides.put(check.name(), reason));
        RestartPolicy policy = request.policy();
        return JsonWriter.object(
                "target", request.target(),
                "source", request.source(),
                "policy",
                        JsonWriter.object(
                                "level", policy.level().name(),
                                "isrMargin", policy.isrMargin(),
                                "quorumRule", policy.quorumRule().name(),
                                "interruptibleTopics", new TreeSet<>(policy.interruptibleTopics())),
                "parallelism",
                        JsonWriter.object(
                                "maxNodes", request.parallelism().maxNodes(),
                                "spread", request.parallelism().spread().name()),
                "change", change(request.change()),
                "canaryRule", request.canaryRule().name(),
                "optionalFeatures", new TreeSet<>(request.optionalFeatures()),
                "controllers", new TreeSet<>(request.controllers()),
                "overrides", overrides);
    }

    private static Map<String, Object> change(ConfigChange change) {
        return JsonWriter.object("set", Secrets.hide(change.set()), "unset", change.unset());
    }

    private static Map<String, Object> version(DetectedVersion version) {
        return JsonWriter.object(
                "node", version.nodeId(),
                "line", version.line(),
                "exact", version.exact(),
                "evidence", version.evidence());
    }

    private static Map<String, Object> path(UpgradePath path) {
        return switch (path) {
            case UpgradePath.Direct direct ->
                JsonWriter.object(TYPE, "direct", "from", direct.from(), "to", direct.to(), "notes", direct.notes());
            case UpgradePath.Bridge bridge ->
                JsonWriter.object(
                        TYPE,
                        "bridge",
                        "from",
                        bridge.from(),
                        "to",
                        bridge.to(),
                        "steps",
                        bridge.steps(),
                        "reason",
                        bridge.reason());
            case UpgradePath.Forbidden forbidden -> JsonWriter.object(TYPE, "forbidden", "reason", forbidden.reason());
            case UpgradePath.Unchanged _ -> JsonWriter.object(TYPE, "unchanged");
        };
    }

    private static Map<String, Object> roll(Roll roll) {
        return JsonWriter.object(
                "purpose", roll.purpose().name(),
                "version", roll.version(),
                "change", change(roll.change()),
                "waves", roll.waves().stream().map(PlanWriter::wave).toList());
    }

    private static Map<String, Object> wave(Wave wave) {
        return JsonWriter.object(
                "role", wave.role().name(),
                "kind", wave.kind().name(),
                "nodes", wave.steps().stream().map(PlanWriter::step).toList());
    }

    private static Map<String, Object> step(NodeStep step) {
        return JsonWriter.object("node", step.nodeId(), "rack", step.rack(), "from", version(step.from()));
    }

    private static Map<String, Object> finalization(FinalizationStep step) {
        return JsonWriter.object(
                "feature", step.feature(),
                "from", step.fromLevel(),
                "to", step.toLevel(),
                "reversibility", step.reversibility().name(),
                "note", step.note());
    }

    private static Map<String, Object> finding(PreflightFinding finding) {
        return JsonWriter.object(
                "check", finding.check().name(),
                "severity", finding.severity().name(),
                "saw", finding.saw(),
                "remedy", finding.remedy(),
                "override", finding.override());
    }

    private static Map<String, Object> rollback(Rollback way) {
        return switch (way) {
            case Rollback.Refused refused ->
                JsonWriter.object(
                        TYPE,
                        "refused",
                        "reasons",
                        refused.problems().stream().map(Problem::message).toList());
            case Rollback.Possible possible ->
                JsonWriter.object(
                        TYPE,
                        "possible",
                        "steps",
                        possible.steps().stream().map(PlanWriter::rollbackStep).toList());
        };
    }

    private static Map<String, Object> rollbackStep(RollbackStep step) {
        return switch (step) {
            case RollbackStep.LowerFeature lower ->
                JsonWriter.object(
                        TYPE, "lower", "feature", lower.feature(), "from", lower.fromLevel(), "to", lower.toLevel());
            case RollbackStep.AwaitSnapshots _ -> JsonWriter.object(TYPE, "awaitSnapshots");
            case RollbackStep.RollBack back -> JsonWriter.object(TYPE, "roll", "roll", roll(back.roll()));
        };
    }
}
