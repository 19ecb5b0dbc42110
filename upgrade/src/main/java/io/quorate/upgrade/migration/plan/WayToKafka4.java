// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan;

import io.quorate.internal.text.Lines;
import io.quorate.upgrade.migration.plan.internal.MigrationPreflight;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The plan that takes a ZooKeeper cluster to Kafka 4. It has three parts: an upgrade to the bridge release 3.9.2, the migration to KRaft,
 * and an upgrade to the target. You can stop after any part. When a part is complete, call {@link #of} again to plan the next part from the
 * cluster's new state. The plan is immutable, and making it does not change the cluster.
 *
 * @param target the release to upgrade to
 * @param part which part is next
 * @param upgrade the next upgrade, either to the bridge release or to the target; empty if the migration is next
 * @param migration the migration plan, made from the cluster's current state even if the migration is not the next part. Before the upgrade
 *     to the bridge release, the migration plan is only a preview: its failed preflight checks may pass after that upgrade
 */
public record WayToKafka4(KafkaVersion target, Part part, Optional<UpgradePlan> upgrade, MigrationPlan migration) {
    /** The parts, in order. */
    public enum Part {
        /** An upgrade to 3.9.2, including its finalization. */
        BRIDGE,
        /** The migration from ZooKeeper to KRaft, including its finalization. */
        MIGRATION,
        /** An upgrade to the target. */
        UPGRADE
    }

    /** Validates the components. */
    public WayToKafka4 {
        Objects.requireNonNull(target, "target");
        Objects.requireNonNull(part, "part");
        Objects.requireNonNull(upgrade, "upgrade");
        Objects.requireNonNull(migration, "migration");
    }

    /**
     * Plans the upgrade from the cluster's current state.
     *
     * @param survey a fresh observation of the cluster
     * @param request the new controllers and the migration settings
     * @param target the release to upgrade to
     * @return the plan, starting from the cluster's current state
     * @throws IllegalArgumentException if the target supports ZooKeeper
     */
    public static WayToKafka4 of(MigrationSurvey survey, MigrationRequest request, KafkaVersion target) {
        if (ReleaseTable.builtIn().release(target.line()).isPresent()
                && MigrationPreflight.BRIDGE.isAtLeast(target.line())) {
            throw new IllegalArgumentException(
                    target + " supports ZooKeeper, so no migration is needed: plan an upgrade to it instead.");
        }
        Optional<MigrationPhase> phase = survey.signs().phase();
        boolean isOlder = survey.cluster().versions().values().stream()
                .anyMatch(version -> !version.line().equals(Optional.of(MigrationPreflight.BRIDGE)));
        boolean isUnfinished = survey.settings().values().stream()
                .flatMap(one -> one.value("inter.broker.protocol.version").stream())
                .anyMatch(protocol -> !protocol.startsWith(MigrationPreflight.BRIDGE.toString()));
        Part part = phase.equals(Optional.of(MigrationPhase.FINALIZED))
                ? Part.UPGRADE
                : phase.equals(Optional.of(MigrationPhase.ZOOKEEPER)) && (isOlder || isUnfinished)
                        ? Part.BRIDGE
                        : Part.MIGRATION;
        return new WayToKafka4(
                target,
                part,
                next(part, target)
                        .map(release -> UpgradePlanner.targeting(UpgradeRequest.to(release)
                                        .policy(request.policy())
                                        .build())
                                .plan(survey.cluster())),
                MigrationPlan.of(survey, request));
    }

    private static Optional<KafkaVersion> next(Part part, KafkaVersion target) {
        return switch (part) {
            case BRIDGE -> Optional.of(MigrationPreflight.RECOMMENDED_RELEASE);
            case MIGRATION -> Optional.empty();
            case UPGRADE -> Optional.of(target);
        };
    }

    /** {@return the target release of the next part; empty if the migration is next} */
    public Optional<KafkaVersion> next() {
        return next(part, target);
    }

    /** {@return whether the next part may begin. If a preflight check blocks that part, {@link #describe} gives the reason} */
    public boolean isExecutable() {
        return upgrade.map(UpgradePlan::isExecutable).orElseGet(migration::isExecutable);
    }

    /** {@return human-readable text that lists the parts and shows the plan for the next part} */
    public String describe() {
        List<String> lines = new ArrayList<>();
        lines.add("From ZooKeeper to " + target + ", in three parts; you can stop after each:");
        lines.add(line(Part.BRIDGE, "1. upgrade to " + MigrationPreflight.RECOMMENDED_RELEASE + " and finalize"));
        lines.add(line(Part.MIGRATION, "2. migrate from ZooKeeper to KRaft and finalize, which 4.x requires"));
        lines.add(line(Part.UPGRADE, "3. upgrade to " + target));
        switch (part) {
            case BRIDGE -> {
                lines.add(upgrade.map(UpgradePlan::describe).orElse(""));
                lines.add("Then:");
                lines.add(migration.describe());
            }
            case MIGRATION -> lines.add(migration.describe());
            case UPGRADE -> lines.add(upgrade.map(UpgradePlan::describe).orElse(""));
        }
        return Lines.joinBlocks(lines);
    }

    private String line(Part one, String what) {
        String mark = one == part ? "> " : one.compareTo(part) < 0 ? "done " : "  ";
        return "  " + mark + what;
    }
}
