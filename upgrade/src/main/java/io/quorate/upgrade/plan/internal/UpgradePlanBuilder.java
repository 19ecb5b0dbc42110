// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.upgrade.plan.FinalizationStep;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.PointOfNoReturn;
import io.quorate.upgrade.plan.PreflightReport;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.Rollback;
import io.quorate.upgrade.plan.RoundCount;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.UpgradePath;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Assembles an {@link UpgradePlan} for the planner, for the reader of stored plans, and for a run that fits its plan to the cluster. It is
 * not exported, so that users cannot make a plan that lacks its preflight findings or its previous settings. Not thread-safe.
 */
@CanIgnoreReturnValue
public final class UpgradePlanBuilder {
    private static volatile @Nullable Function<Parts, UpgradePlan> constructor;

    private final String clusterId;
    private final Era era;
    private final UpgradeRequest request;
    private Map<Integer, DetectedVersion> versions = Map.of();
    private Map<Integer, NodeRole> roles = Map.of();
    private @Nullable UpgradePath path;
    private List<Roll> rolls = List.of();
    private List<FinalizationStep> finalization = List.of();
    private @Nullable PointOfNoReturn pointOfNoReturn;
    private @Nullable PreflightReport preflight;
    private @Nullable RoundCount rounds;
    private Map<String, String> pinChanges = Map.of();
    private Map<String, String> previousSettings = Map.of();
    private @Nullable Rollback rollbackBefore;
    private @Nullable Rollback rollbackAfter;

    /** The arguments of the plan's constructor, which copies the collections. */
    public record Parts(
            String clusterId,
            Era era,
            UpgradeRequest request,
            Map<Integer, DetectedVersion> versions,
            Map<Integer, NodeRole> roles,
            UpgradePath path,
            List<Roll> rolls,
            List<FinalizationStep> finalization,
            PointOfNoReturn pointOfNoReturn,
            PreflightReport preflight,
            RoundCount rounds,
            Map<String, String> pinChanges,
            Map<String, String> previousSettings,
            Rollback rollbackBefore,
            Rollback rollbackAfter) {}

    public UpgradePlanBuilder(String clusterId, Era era, UpgradeRequest request) {
        this.clusterId = Objects.requireNonNull(clusterId, "clusterId");
        this.era = Objects.requireNonNull(era, "era");
        this.request = Objects.requireNonNull(request, "request");
    }

    /** Returns a builder with every part of the plan. */
    public static UpgradePlanBuilder copyOf(UpgradePlan plan) {
        return new UpgradePlanBuilder(plan.clusterId(), plan.era(), plan.request())
                .versions(plan.versions())
                .roles(plan.roles())
                .path(plan.path())
                .rolls(plan.rolls())
                .finalization(plan.finalization())
                .pointOfNoReturn(plan.pointOfNoReturn())
                .preflight(plan.preflight())
                .rounds(plan.rounds())
                .pinChanges(plan.pinChanges())
                .previousSettings(plan.previousSettings())
                .rollback(plan.rollbackBeforeFinalization(), plan.rollbackAfterFinalization());
    }

    /** {@link UpgradePlan} calls this when it is initialized, because Java cannot open a constructor to just one other package. */
    public static void registerConstructor(Function<Parts, UpgradePlan> value) {
        constructor = value;
    }

    public UpgradePlanBuilder versions(Map<Integer, DetectedVersion> value) {
        this.versions = value;
        return this;
    }

    public UpgradePlanBuilder roles(Map<Integer, NodeRole> value) {
        this.roles = value;
        return this;
    }

    public UpgradePlanBuilder path(UpgradePath value) {
        this.path = value;
        return this;
    }

    public UpgradePlanBuilder rolls(List<Roll> value) {
        this.rolls = value;
        return this;
    }

    public UpgradePlanBuilder finalization(List<FinalizationStep> value) {
        this.finalization = value;
        return this;
    }

    public UpgradePlanBuilder pointOfNoReturn(PointOfNoReturn value) {
        this.pointOfNoReturn = value;
        return this;
    }

    public UpgradePlanBuilder preflight(PreflightReport value) {
        this.preflight = value;
        return this;
    }

    public UpgradePlanBuilder rounds(RoundCount value) {
        this.rounds = value;
        return this;
    }

    public UpgradePlanBuilder pinChanges(Map<String, String> value) {
        this.pinChanges = value;
        return this;
    }

    public UpgradePlanBuilder previousSettings(Map<String, String> value) {
        this.previousSettings = value;
        return this;
    }

    /** Sets how to roll back before and after finalization. */
    public UpgradePlanBuilder rollback(Rollback before, Rollback after) {
        this.rollbackBefore = before;
        this.rollbackAfter = after;
        return this;
    }

    /** Returns the plan. Every part that is not a collection must have been set. */
    public UpgradePlan build() {
        try {
            MethodHandles.lookup().ensureInitialized(UpgradePlan.class);
        } catch (IllegalAccessException e) {
            throw new LinkageError("UpgradePlan must be public", e);
        }
        return Objects.requireNonNull(constructor)
                .apply(new Parts(
                        clusterId,
                        era,
                        request,
                        versions,
                        roles,
                        Objects.requireNonNull(path, "path"),
                        rolls,
                        finalization,
                        Objects.requireNonNull(pointOfNoReturn, "pointOfNoReturn"),
                        Objects.requireNonNull(preflight, "preflight"),
                        Objects.requireNonNull(rounds, "rounds"),
                        pinChanges,
                        previousSettings,
                        Objects.requireNonNull(rollbackBefore, "rollbackBefore"),
                        Objects.requireNonNull(rollbackAfter, "rollbackAfter")));
    }
}
