// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.text.Reasons;
import io.quorate.observe.ClusterConditions;
import io.quorate.upgrade.internal.FormerControllers;
import io.quorate.upgrade.internal.roll.NodeRoller;
import io.quorate.upgrade.internal.roll.Verifier;
import io.quorate.upgrade.internal.run.ClusterGateway.FeatureChange;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunClaims;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.internal.run.VisibilityGuard;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.FinalizationStep;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.RunPhase;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.ReleaseTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;

/**
 * Raises feature levels one by one, or unpins the protocol node by node, which cannot be rolled back. Every node
 * is proven to run the target before, controllers too: below {@code metadata.version} 3.7-IV0 the active controller checks
 * only itself and the brokers, and a controller that cannot read the new level dies.
 */
public final class FeatureFinalizer {
    /** A value of RUN_BEGUN: the purposes of the run's rolls, separated by commas. */
    public static final String ROLLS = "rolls";

    private static final Pattern UNSUPPORTED_BY =
            Pattern.compile("(Controller|Broker) (\\d{1,9}) (only|does not) support");

    private final RunContext context;
    private final Verifier verifier;

    FeatureFinalizer(RunContext context, Verifier verifier) {
        this.context = context;
        this.verifier = verifier;
    }

    void run() {
        context.tracker()
                .phase(RunPhase.FINALIZING, context.plan().pointOfNoReturn().description());
        if (context.plan().era() == Era.ZOOKEEPER) {
            unpin(Roll.Purpose.PROTOCOL, "inter.broker.protocol.version");
            unpin(Roll.Purpose.MESSAGE_FORMAT, "log.message.format.version");
        }
        for (FinalizationStep step : context.plan().finalization()) {
            // Nodes come and go between two steps, so each is proven again.
            new RunClaims(context).onCluster(this::requireReady, () -> raise(step));
        }
    }

    private void requireReady() {
        new VersionCheck(context).require();
        awaitHealthy();
        new VisibilityGuard(context).require();
        requireExecutable();
    }

    /** A finalization that has begun can only be completed. */
    private void requireExecutable() {
        if (!Downgrade.hasBegunFinalization(context.journal())) {
            new Preconditions(context).requireExecutable();
        }
    }

    /** A plan that was made during the finalization lacks a roll if no running broker has the setting any more. The journal knows it. */
    private void unpin(Roll.Purpose purpose, String key) {
        RunJournal journal = context.journal();
        List<Roll> rolls = context.plan().rolls();
        boolean isBegun = journal.touched().stream()
                .anyMatch(node -> journal.isIntended(Action.STOP, RunJournal.restartKey(purpose.name(), node)));
        Optional<Roll> planned =
                rolls.stream().filter(roll -> roll.purpose() == purpose).findFirst();
        boolean isJournaled = Downgrade.hasBegunFinalization(journal)
                && (isBegun || journal.begun(ROLLS).contains(purpose.name()));
        if (planned.isEmpty() && !isJournaled) {
            return;
        }
        // A node that the run left down has passed this check, and must be started before it can pass again.
        if (!Downgrade.hasBegunFinalization(journal) || journal.interrupted().isEmpty()) {
            new VersionCheck(context).require();
        }
        requireExecutable();
        Roll roll = planned.orElseGet(() -> new Roll(
                purpose,
                Optional.empty(),
                ConfigChange.unsetting(key),
                rolls.get(0).waves()));
        context.tracker().phase(RunPhase.FINALIZING, roll.describe());
        new NodeRoller(context, roll, verifier).run(Set.of());
    }

    /** No replica out of sync unless that was overridden, no controller behind, no registration of a node that the plan does not have. */
    private void awaitHealthy() {
        boolean acceptsLag = context.plan().preflight().overridden().stream()
                .anyMatch(finding -> finding.check() == PreflightCheck.REPLICATION
                        || finding.check() == PreflightCheck.AVAILABILITY
                        || finding.check() == PreflightCheck.REASSIGNMENTS);
        await("every replica to be in sync before a feature level is raised", () -> {
            ClusterState state = context.gateway().observe();
            RunStoppedException.ifDenied(state.topics().gaps());
            RunStoppedException.ifDenied(state.quorum().gaps());
            List<String> missing = new ArrayList<>(
                    ClusterConditions.everyIsrFull(topic -> !acceptsLag).missing(state));
            Set<Integer> strangers = new TreeSet<>();
            for (Broker broker : state.brokers().orElse(List.of())) {
                if (!context.plan().nodeIds().contains(broker.nodeId())) {
                    strangers.add(broker.nodeId());
                } else if (!broker.isOnline()) {
                    missing.add("broker " + broker.nodeId() + " is fenced");
                }
            }
            if (!strangers.isEmpty()) {
                missing.add("brokers " + strangers
                        + " are registered but not in the plan; start or unregister them, then finalize again");
            }
            state.quorum().gaps().forEach(gap -> missing.add(gap.describe()));
            MetadataQuorum quorum = state.quorum().value().orElse(null);
            if (quorum != null) {
                missing.addAll(quorum.notCaughtUp(QuorumImpact.TOLERANCE));
            }
            return missing;
        });
    }

    private void raise(FinalizationStep step) {
        int level = level(step.feature());
        if (level >= step.toLevel()) {
            context.tracker().note(step.feature() + " is already at level " + level);
            awaitSeen(step);
            return;
        }
        if (step.feature().equals(ReleaseTable.ELR_VERSION)) {
            new MinIsrGuard(context).fix();
        }
        try {
            change(step, FeatureChange.TRY);
        } catch (KafkaException e) {
            RunStoppedException.ifDenied(List.of(AdminErrors.gap("update of " + step.feature(), e)));
            if (AdminErrors.isTransient(e)) {
                throw e;
            }
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    List.of(
                            Reasons.causedBy(
                                    step.feature() + " cannot be raised from " + level + " to " + step.toLevel() + ": "
                                            + AdminErrors.reason(e),
                                    e),
                            "This feature level is unchanged. " + remedy(AdminErrors.reason(e))
                                    + " Then finalize again."));
        }
        context.journal()
                .intend(
                        Action.FEATURE,
                        step.feature(),
                        Map.of("from", String.valueOf(level), "to", String.valueOf(step.toLevel())));
        change(step, FeatureChange.RAISE);
        awaitSeen(step);
        context.journal().done(Action.FEATURE, step.feature(), Map.of());
        context.tracker().note("Raised " + step.feature() + " from " + level + " to " + step.toLevel());
        if (step.feature().equals(ReleaseTable.ELR_VERSION)) {
            verifier.verify();
            context.tracker().phase(RunPhase.FINALIZING, "");
        }
    }

    private String remedy(String refusal) {
        Matcher node = UNSUPPORTED_BY.matcher(refusal);
        if (node.find()) {
            NodeRole role = context.plan().roles().get(Integer.valueOf(node.group(2)));
            if (node.group(1).equals("Controller") && (role == null || !role.isController())) {
                return FormerControllers.REMEDY;
            }
            if (role == null) {
                return "Start that broker on the target release, or unregister it if it was decommissioned"
                        + " (Reassignments.unregister).";
            }
        }
        return "Fix the error that the controller reported.";
    }

    private void change(FinalizationStep step, FeatureChange how) {
        AdminCalls.writeAndRecheck(
                () -> context.gateway().changeFeature(step.feature(), step.toLevel(), how),
                () -> Recheck.appliedIf(level(step.feature()) >= step.toLevel()));
    }

    private int level(String feature) {
        return new RequiredReads(context).level(feature);
    }

    private void awaitSeen(FinalizationStep step) {
        await("every broker to report " + step.feature() + "=" + step.toLevel(), () -> {
            List<String> missing = new ArrayList<>();
            for (int node : context.plan().brokerIds()) {
                Observed<Map<String, Integer>> seen = context.gateway().finalizedFeatures(node);
                RunStoppedException.ifDenied(seen.gaps());
                // Where kafka-clients cannot ask this broker, any of them has to do.
                boolean any = seen.gaps().stream().anyMatch(Gap::needsNewerClient);
                int level = any ? level(step.feature()) : seen.orElse(Map.of()).getOrDefault(step.feature(), 0);
                seen.gaps().stream().filter(gap -> !gap.needsNewerClient()).forEach(gap -> missing.add(gap.describe()));
                if ((any || seen.isComplete()) && level < step.toLevel()) {
                    missing.add("broker " + node + " reports level " + level);
                }
            }
            return missing;
        });
    }

    private void await(String what, Supplier<List<String>> poll) {
        context.await(what, context.settings().nodeTimeout(), poll);
    }
}
