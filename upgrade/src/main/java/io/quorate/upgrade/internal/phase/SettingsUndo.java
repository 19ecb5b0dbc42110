// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.roll.RestoredFile;
import io.quorate.upgrade.internal.roll.RestoredKeys;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.NodeUpdate;
import io.quorate.upgrade.internal.run.Restart;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Gives a node its {@link PreviousSettings} back, in a revert or a rollback. {@link ReleaseUpdate} calls it in the undo roll.
 *
 * <p>Only the keys that the run has changed go back. A revert takes them from the saved copy, which is exact. A rollback writes the
 * journaled values if they suffice, which every lifecycle can do. The whole copy comes back only if it is needed and the lifecycle cannot
 * restore single keys from it. In each way, a rollback leaves the values in place that {@link KeptRetention} keeps.
 *
 * <p>If the node does not start with the restored settings, the operator repairs its file, and a repeated call must not undo that. So a key
 * is restored again only if it has the run's value again, which {@link RestoredValues} tells.
 */
record SettingsUndo(RunContext context, int nodeId) {
    /** The journal entry that says which of the two kinds of {@link PreviousSettings} the node got. */
    private static final String OF_REPEATED_RUN = "ofRepeatedRun";

    /** The journal entry with the keys that had the run's value before the run too, so that this value is no sign of a later edit. */
    private static final String SAME_AS_RUN = "sameAsRun";

    void restore() {
        UpgradeRollback.undoRollOf(UpgradeRollback.rollbackBeforeFinalization(context.plan(), context.journal()))
                .ifPresent(undoRoll -> new KeptRetention(context, undoRoll).keepValuesThatHoldRecords());
        if (isRestored()) {
            restoreAgain();
            return;
        }
        if (!needsCopy() || !restoreFromCopy(previous().changedKeys())) {
            restoreFromJournal();
        }
        if (!previous().changedKeys().isEmpty()) {
            context.journal()
                    .recordIntent(
                            JournalKey.restoredSettings(nodeId),
                            Map.of(
                                    OF_REPEATED_RUN,
                                    String.valueOf(previous().isOfRepeatedRun()),
                                    SAME_AS_RUN,
                                    String.join(",", keysWhoseCopyHasValueOfRun())));
        }
        previous().restoreObstacle().ifPresent(context.tracker()::warn);
    }

    /** Call it right after the restore, which is the only time when the file shows the previous values that the journal lacks. */
    private Set<String> keysWhoseCopyHasValueOfRun() {
        return needsCopy() && !previous().unknownKeys().isEmpty()
                ? RestoredValues.read(context, nodeId).keysWithValueOfRun()
                : Set.of();
    }

    private void restoreAgain() {
        RestoredValues present = RestoredValues.read(context, nodeId);
        Set<String> keys = keysToRestoreAgain(present, wasStoppedSinceRestore());
        if (!needsCopyAgain(keys) || !restoreFromCopy(keys)) {
            write(Changes.merge(KeptRetention.filterKeys(previous().journaledValues(), keys::contains), keptValues()));
        }
        // The node reports the other keys after its start.
        Set<String> unverified = present.incomparableKeys();
        unverified.retainAll(previous().unknownKeys());
        if (!unverified.isEmpty()) {
            context.tracker()
                    .warnOfUnverified(
                            Problem.Kind.UNSUPPORTED,
                            new Subject.Part("settings", RunProblems.node(nodeId)),
                            "Node " + nodeId + " got its previous " + Text.and(unverified)
                                    + " back earlier, and what its file holds now could not be compared. If somebody has"
                                    + " written the run's value again since then, the node still has it: check the file.");
        }
    }

    /** Whether {@link #restore} would replace the node's whole configuration. */
    boolean restoresFile() {
        return needsCopy()
                && !context.lifecycle().canRestoreKeys(nodeId)
                && (!isRestored() || needsCopyAgain(keysToRestore()));
    }

    /** The keys that {@link #restore} would give their previous values after a stop of the node, unless it {@link #restoresFile}. */
    Set<String> keysToRestore() {
        return isRestored()
                ? keysToRestoreAgain(
                        RestoredValues.read(context, nodeId),
                        wasStoppedSinceRestore() || context.status(nodeId).isRunning())
                : previous().changedKeys();
    }

    /**
     * A restored node that runs is restarted if it reports other values. Where its file cannot be read, it must therefore get those again
     * that the journal can give it.
     */
    private Set<String> keysToRestoreAgain(RestoredValues present, boolean hasRunSinceRestore) {
        Set<String> keys = present.incomparableKeys();
        keys.retainAll(hasRunSinceRestore ? Changes.keys(literalValuesOfOwnFile()) : Set.of());
        Set<String> writtenAgain = present.keysWithValueOfRun();
        context.journal()
                .intent(JournalKey.restoredSettings(nodeId))
                .map(values -> values.get(SAME_AS_RUN))
                .ifPresent(names -> List.of(names.split(",", -1)).forEach(writtenAgain::remove));
        keys.addAll(writtenAgain);
        return keys;
    }

    private boolean needsCopyAgain(Set<String> keys) {
        return needsCopy() && !Changes.keys(literalValuesOfOwnFile()).containsAll(keys);
    }

    private boolean needsCopy() {
        return context.isRollingBack()
                ? previous().rollbackNeedsCopy()
                : previous().savedCopy().isPresent();
    }

    /** Returns false if the copy is gone, and the journaled values can replace it. */
    private boolean restoreFromCopy(Set<String> keys) {
        PreviousSettings previous = previous();
        String copy = previous.savedCopy().orElseThrow();
        boolean isRestored = context.lifecycle().canRestoreKeys(nodeId)
                ? new RestoredKeys(context, nodeId, knownValuesOfOwnFile(), previous.mayBeResolved())
                        .restore(copy, keys, keptValues())
                : restoreFile(copy);
        if (!isRestored && !previous.unknownKeys().isEmpty()) {
            throw new LifecycleException(
                    nodeId,
                    "The copy " + copy + " of the settings of node " + nodeId
                            + " no longer exists. Call abandon(reason), then start a plan that sets "
                            + previous.unknownKeys() + ".",
                    null);
        }
        return isRestored;
    }

    private boolean restoreFile(String copy) {
        PreviousSettings previous = previous();
        boolean isRestored =
                new RestoredFile(context, nodeId).restore(copy, previous.unknownKeys(), previous.valuesToRestore());
        if (isRestored && context.isRollingBack() && previous.unknownKeys().isEmpty() && previous.mayBeResolved()) {
            context.tracker()
                    .warn("Node " + nodeId + " uses config providers, so its whole configuration from before"
                            + " the run was restored. Repeat any edit that you made since.");
        }
        return isRestored;
    }

    private void restoreFromJournal() {
        ConfigChange change = previous().valuesToRestore();
        write(change);
        if (previous().mayBeResolved()) {
            context.tracker()
                    .warn("Node " + nodeId + " got back the values of "
                            + change.set().keySet() + " as Kafka reported"
                            + " them. If one referred to a config provider, restore that reference yourself.");
        }
    }

    /** Like {@link #knownValuesOfOwnFile}, but none if one may have been resolved from a reference. */
    private ConfigChange literalValuesOfOwnFile() {
        return previous().mayBeResolved() ? ConfigChange.NONE : knownValuesOfOwnFile();
    }

    /** The journaled values; none if they would go into a template of pods that had different ones. */
    private ConfigChange knownValuesOfOwnFile() {
        return previous().canRestoreEachNodeByKey() ? previous().journaledValues() : ConfigChange.NONE;
    }

    /** Whether these previous settings were restored, and no forward update has followed, of this node or of a template that it may share. */
    boolean isRestored() {
        boolean maySharePodTemplate = context.lifecycle().swapOrder() == SwapOrder.INSTALL_STOP_START;
        int position = positionOfRestore();
        return context.journal()
                        .intent(JournalKey.restoredSettings(nodeId))
                        .filter(values -> Boolean.parseBoolean(values.get(OF_REPEATED_RUN))
                                == previous().isOfRepeatedRun())
                        .isPresent()
                && context.plan().rolls().stream()
                        .filter(NodeUpdate::isForward)
                        .allMatch(roll -> context.journal()
                                .nodesWhere(node -> (maySharePodTemplate || node.nodeId() == nodeId)
                                        && node.restart(roll.purpose()).update().position() > position)
                                .isEmpty());
    }

    private boolean wasStoppedSinceRestore() {
        Restart undo = context.journal().node(nodeId).restart(Roll.Purpose.BACK);
        return undo.stop().position() > positionOfRestore()
                && !undo.startIdToStop().orElse("").isEmpty();
    }

    private int positionOfRestore() {
        return context.journal().positionOfIntent(JournalKey.restoredSettings(nodeId));
    }

    private void write(ConfigChange change) {
        if (!change.isEmpty()) {
            context.lifecycle().applyConfig(context.journal().fence(), nodeId, change);
        }
    }

    private ConfigChange keptValues() {
        return new KeptSettings(context.journal(), nodeId).values();
    }

    private PreviousSettings previous() {
        return PreviousSettings.ofCurrentCall(context, nodeId);
    }
}
