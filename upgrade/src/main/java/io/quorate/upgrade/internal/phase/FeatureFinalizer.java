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
import io.quorate.observe.ClusterConditions;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.FormerControllers;
import io.quorate.upgrade.internal.roll.BaselineVerifier;
import io.quorate.upgrade.internal.roll.NodeRoller;
import io.quorate.upgrade.internal.run.ClusterGateway.FeatureChange;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunClaims;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.internal.run.VisibilityGuard;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.FinalizationStep;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.ChangeObstacles;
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
 * Performs {@code finalizeUpgrade}, the point of no return of an upgrade. With KRaft, it raises the feature levels one by one. With
 * ZooKeeper, it restarts the brokers without the settings that pin their protocol and message format to the old version.
 *
 * <p>It first proves that every node runs the target release, including the controllers. Kafka's own check is not enough: below
 * {@code metadata.version} 3.7-IV0 the active controller checks only itself and the brokers, and a controller that cannot read the new
 * level dies.
 */
public final class FeatureFinalizer {
    /** The key under which the run's first journal record lists the purposes of its rolls, separated by commas, if there are several. */
    public static final String ROLL_PURPOSES_KEY = "rolls";

    /** Finds the role and the id of the node that Kafka names when it refuses a feature level. */
    private static final Pattern REFUSING_NODE =
            Pattern.compile("(Controller|Broker) (\\d{1,9}) (only|does not) support");

    private final RunContext context;
    private final BaselineVerifier verifier;

    FeatureFinalizer(RunContext context, BaselineVerifier verifier) {
        this.context = context;
        this.verifier = verifier;
    }

    void run() {
        context.tracker()
                .enterPhase(
                        RunPhase.FINALIZING, context.plan().pointOfNoReturn().description());
        if (context.plan().era() == Era.ZOOKEEPER) {
            requireRemovableSettingsUnlessBegun();
            rollWithoutSetting(Roll.Purpose.PROTOCOL, "inter.broker.protocol.version");
            rollWithoutSetting(Roll.Purpose.MESSAGE_FORMAT, "log.message.format.version");
        }
        for (FinalizationStep step : context.plan().finalization()) {
            // Nodes can join or leave between two steps, so the checks are repeated before each step.
            new RunClaims(context).changeClusterWithClaim(this::requireReadyToRaise, () -> raiseFeatureLevel(step));
        }
    }

    /** The nodes may have been edited since the plan asked the lifecycle, and a refusal now costs neither a stop nor the rollback. */
    private void requireRemovableSettingsUnlessBegun() {
        if (UpgradeRollback.hasBegunFinalization(context.journal())) {
            return;
        }
        List<String> reasons = new ArrayList<>(RunContext.readIfLifecycleHasNode(new ChangeObstacles(
                        context.lifecycle(), context.plan(), context.plan().nodeIds())::ofFinalization)
                .orElse(List.of()));
        if (!reasons.isEmpty()) {
            reasons.add("Nothing was finalized. Fix that and finalize again, or call rollBack(plan).");
            throw RunStoppedException.blocked(Problem.Kind.UNSAFE, reasons);
        }
    }

    private void requireReadyToRaise() {
        new VersionCheck(context).requireTargetOnEveryNode();
        awaitHealthy();
        new VisibilityGuard(context).requireAllTopicsVisible();
        requireExecutableUnlessBegun();
    }

    /** Repeats the checks that the plan failed, unless the finalization has begun: from then on it can only be completed. */
    private void requireExecutableUnlessBegun() {
        if (!UpgradeRollback.hasBegunFinalization(context.journal())) {
            new Preconditions(context).requireExecutable();
        }
    }

    /**
     * Restarts the ZooKeeper-mode brokers without the setting {@code key}, if the plan or the journal has a roll with this purpose.
     *
     * <p>A plan that was made during the finalization lacks that roll if no running broker has the setting any more. The roll may still be
     * unfinished, so it is then rebuilt with the waves of the plan's first roll.
     */
    private void rollWithoutSetting(Roll.Purpose purpose, String key) {
        RunJournal journal = context.journal();
        List<Roll> rolls = context.plan().rolls();
        boolean hasRollBegun = !journal.nodesWhere(
                        node -> node.restart(purpose).stop().isBegun())
                .isEmpty();
        Optional<Roll> plannedRoll =
                rolls.stream().filter(roll -> roll.purpose() == purpose).findFirst();
        // The journal calls for the roll if the finalization has begun, and either this roll has begun too or the plan
        // that began the run included it.
        boolean isJournaled = UpgradeRollback.hasBegunFinalization(journal)
                && (hasRollBegun || journal.runValue(ROLL_PURPOSES_KEY).contains(purpose.name()));
        if (plannedRoll.isEmpty() && !isJournaled) {
            return;
        }
        // The check is skipped when the finalization resumes an interrupted restart. That node has passed the check
        // before, and may be down, in which case it cannot pass again until the roll has started it.
        if (!UpgradeRollback.hasBegunFinalization(journal)
                || journal.interruptedNodes().isEmpty()) {
            new VersionCheck(context).requireTargetOnEveryNode();
        }
        requireExecutableUnlessBegun();
        Roll roll = plannedRoll.orElseGet(() -> new Roll(
                purpose,
                Optional.empty(),
                ConfigChange.unsetting(key),
                rolls.getFirst().waves()));
        context.tracker().enterPhase(RunPhase.FINALIZING, roll.describe());
        new NodeRoller(context, roll, verifier).run(Set.of());
    }

    /**
     * Waits until every ISR is full, no broker is fenced, every registered broker is in the plan, and no controller lags behind. The ISRs
     * are ignored if the plan overrides a finding about replication, availability or reassignments.
     */
    private void awaitHealthy() {
        boolean acceptsLag = context.plan().preflight().overridden().stream()
                .anyMatch(finding -> finding.check() == PreflightCheck.REPLICATION
                        || finding.check() == PreflightCheck.AVAILABILITY
                        || finding.check() == PreflightCheck.REASSIGNMENTS);
        await("every replica to be in sync before a feature level is raised", () -> {
            ClusterState state = context.gateway().observe();
            RunStoppedException.throwIfDenied(state.topics().gaps());
            RunStoppedException.throwIfDenied(state.quorum().gaps());
            List<Problem> missing = new ArrayList<>(RunProblems.unmet(
                    ClusterConditions.everyIsrFull(topic -> !acceptsLag).missing(state)));
            Set<Integer> unplannedBrokers = new TreeSet<>();
            for (Broker broker : state.brokers().orElse(List.of())) {
                if (!context.plan().nodeIds().contains(broker.nodeId())) {
                    unplannedBrokers.add(broker.nodeId());
                } else if (!broker.isOnline()) {
                    missing.add(RunProblems.unmet("broker " + broker.nodeId() + " is fenced"));
                }
            }
            if (!unplannedBrokers.isEmpty()) {
                missing.add(RunProblems.unmet("brokers " + unplannedBrokers
                        + " are registered but not in the plan; start or unregister them, then finalize again"));
            }
            state.quorum().gaps().forEach(gap -> missing.add(RunProblems.unread("", gap)));
            MetadataQuorum quorum = state.quorum().value().orElse(null);
            if (quorum != null) {
                missing.addAll(RunProblems.unmet(quorum.notCaughtUp(QuorumImpact.TOLERANCE)));
            }
            return missing;
        });
    }

    /** Raises one feature level, and waits until every broker reports it. */
    private void raiseFeatureLevel(FinalizationStep step) {
        int level = readFinalizedLevel(step.feature());
        // If an earlier call or an operator has raised the level, some brokers may still have to apply it.
        if (level >= step.toLevel()) {
            context.tracker().note(step.feature() + " is already at level " + level);
            awaitLevelOnEveryBroker(step);
            return;
        }
        if (step.feature().equals(ReleaseTable.ELR_VERSION)) {
            // Enabling eligible leader replicas (ELR) could otherwise override the brokers' min.insync.replicas.
            new MinIsrGuard(context).ensureClusterWideValue();
        }
        // A dry run comes before the intent, so that a refusal by the controller does not count as the beginning of the
        // finalization, which would restrict the rollback.
        try {
            requestFeatureChange(step, FeatureChange.TRY);
        } catch (KafkaException e) {
            RunStoppedException.throwIfDenied(List.of(AdminErrors.gap("update of " + step.feature(), e)));
            if (AdminErrors.isTransient(e)) {
                throw e;
            }
            throw RunStoppedException.blockedBy(
                    AdminErrors.problem(new Subject.Other(step.feature()), e),
                    List.of(
                            step.feature() + " cannot be raised from " + level + " to " + step.toLevel() + ": "
                                    + AdminErrors.reason(e),
                            "This feature level is unchanged. " + remedyForRefusal(AdminErrors.reason(e))
                                    + " Then finalize again."));
        }
        context.journal()
                .recordIntent(
                        JournalKey.feature(step.feature()),
                        Map.of("from", String.valueOf(level), "to", String.valueOf(step.toLevel())));
        requestFeatureChange(step, FeatureChange.RAISE);
        awaitLevelOnEveryBroker(step);
        context.journal().recordResult(JournalKey.feature(step.feature()));
        context.tracker().note("Raised " + step.feature() + " from " + level + " to " + step.toLevel());
        if (step.feature().equals(ReleaseTable.ELR_VERSION)) {
            // Enabling ELR can change the topics' effective min.insync.replicas, which the verification compares.
            verifier.verifyAll();
            context.tracker().enterPhase(RunPhase.FINALIZING, "");
        }
    }

    /** Chooses the remedy for the controller's refusal of a feature level, by the node that the refusal names. */
    private String remedyForRefusal(String refusal) {
        Matcher refusingNode = REFUSING_NODE.matcher(refusal);
        if (refusingNode.find()) {
            NodeRole role = context.plan().roles().get(Integer.valueOf(refusingNode.group(2)));
            if (refusingNode.group(1).equals("Controller") && (role == null || !role.isController())) {
                // The node is no controller of the plan, so the registration is that of a former controller.
                return FormerControllers.REMEDY;
            }
            if (role == null) {
                // The broker is registered, but is not in the plan.
                return "Start that broker on the target release, or unregister it if it was decommissioned"
                        + " (Reassignments.unregister).";
            }
        }
        return "Fix the error that the controller reported.";
    }

    private void requestFeatureChange(FinalizationStep step, FeatureChange how) {
        AdminCalls.writeAndRecheck(
                () -> context.gateway().changeFeature(step.feature(), step.toLevel(), how),
                () -> Recheck.appliedIf(readFinalizedLevel(step.feature()) >= step.toLevel()));
    }

    private int readFinalizedLevel(String feature) {
        return new RequiredReads(context).readFeatureLevel(feature);
    }

    private void awaitLevelOnEveryBroker(FinalizationStep step) {
        await("every broker to report " + step.feature() + "=" + step.toLevel(), () -> {
            List<Problem> missing = new ArrayList<>();
            for (int node : context.plan().brokerIds()) {
                Observed<Map<String, Integer>> reportedLevels =
                        context.gateway().finalizedFeatures(node);
                RunStoppedException.throwIfDenied(reportedLevels.gaps());
                // If this version of kafka-clients cannot ask a particular broker, the answer of any broker has to do.
                boolean mustAskAnyBroker = reportedLevels.gaps().stream().anyMatch(Gap::needsNewerClient);
                int level = mustAskAnyBroker
                        ? readFinalizedLevel(step.feature())
                        : reportedLevels.orElse(Map.of()).getOrDefault(step.feature(), 0);
                reportedLevels.gaps().stream()
                        .filter(gap -> !gap.needsNewerClient())
                        .forEach(gap -> missing.add(RunProblems.unread("", gap)));
                if ((mustAskAnyBroker || reportedLevels.isComplete()) && level < step.toLevel()) {
                    missing.add(RunProblems.unmet("broker " + node + " reports level " + level));
                }
            }
            return missing;
        });
    }

    private void await(String what, Supplier<List<Problem>> poll) {
        context.awaitResolved(what, context.settings().nodeTimeout(), poll);
    }
}
