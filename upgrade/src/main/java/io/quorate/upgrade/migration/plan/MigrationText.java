// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.migration.plan.internal.InheritedSettings;
import io.quorate.upgrade.migration.plan.internal.MigrationStep;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.plan.PreflightFinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** A plan of a migration as human-readable text. */
final class MigrationText {
    private MigrationText() {}

    static String of(MigrationPlan plan, Function<PreflightFinding, String> findingText) {
        Optional<MigrationPhase> now = plan.survey().signs().phase();
        List<String> lines = new ArrayList<>();
        lines.add("Migration from ZooKeeper to KRaft: cluster " + plan.clusterId() + ", brokers " + plan.brokerIds()
                + ", new controllers " + plan.request().voters());
        lines.add("Now: "
                + now.map(MigrationPhase::describe)
                        .orElse("unknown: " + plan.survey().signs().doubts()));
        lines.add("Preflight: " + (plan.preflight().isPassed() ? "passed" : "BLOCKED"));
        plan.preflight().findings().forEach(found -> lines.add("  " + findingText.apply(found)));
        Map<String, String> inherited = new InheritedSettings(plan.survey().settings(), plan.request()).values();
        if (!inherited.isEmpty()) {
            lines.add(Text.printable("Controller settings copied from the brokers: " + inherited));
        }
        if (!plan.request().controllerSettings().isEmpty()) {
            lines.add("Controller settings from the request: "
                    + new TreeMap<>(plan.request().controllerSettings()).keySet());
        }
        if (!plan.request().brokerSettings().isEmpty()) {
            lines.add(Text.printable("Broker settings from the request: "
                    + Secrets.hide(plan.request().brokerSettings())));
        }
        Map<String, String> given = new TreeMap<>(plan.request().controllerSettings());
        given.putAll(plan.request().brokerSettings());
        Secrets.pluginValuesWarning(given).ifPresent(text -> lines.add("Note: " + text));
        lines.add("Restarts: each broker twice, each controller once; one node at a time");
        for (MigrationPhase phase : MigrationPhase.values()) {
            if (phase != MigrationPhase.ZOOKEEPER) {
                lines.add((now.equals(Optional.of(phase)) ? "> " : "  ") + phase.describe());
                lines.add("      reached by: " + reachedBy(phase));
                lines.add("      rollback: " + phase.rollback());
            }
        }
        lines.add("Point of no return: when a controller that was restarted without ZooKeeper"
                + " becomes the active controller. Only finalizeMigration does that.");
        return Lines.joinBlocks(lines);
    }

    private static String reachedBy(MigrationPhase phase) {
        return switch (phase) {
            case ZOOKEEPER -> "";
            case CONTROLLERS_UP -> MigrationStep.START_CONTROLLERS.describe();
            case ENTERING -> MigrationStep.ENTER_MIGRATION.describe();
            case COPIED -> "automatic, when the last broker is in migration mode";
            case HYBRID -> MigrationStep.ENTER_KRAFT.describe();
            case DUAL_WRITE -> "the last of these restarts; stay here as long as you may want to roll back";
            case FINALIZED -> MigrationStep.FINALIZE.describe();
        };
    }
}
