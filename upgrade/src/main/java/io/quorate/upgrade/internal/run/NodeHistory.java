// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.Roll.Purpose;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What the latest run has done to one node. {@link RunJournal} replays each record into it once, and every decision about the node's state
 * asks it. It is a snapshot: ask the journal again after a write.
 *
 * @param nodeId the node
 * @param restarts its restart in each roll that has touched it
 * @param interruptedRoll the roll of its latest restart, if that was begun and is not done. The node may then be running or down
 * @param hasInheritedUpdate whether an earlier run of the same plan may have updated it, and this run began with its previous settings
 * @param hasEarlierUpgrade whether this run is being rolled back, and an earlier run may have installed its target release on the node
 */
public record NodeHistory(
        int nodeId,
        Map<Purpose, Restart> restarts,
        Optional<Purpose> interruptedRoll,
        boolean hasInheritedUpdate,
        boolean hasEarlierUpgrade) {
    /**
     * The rolls that a revert or a rollback undoes: {@code BINARIES} in an upgrade, and {@code RESTART} in a rolling restart. A history does
     * not know which kind of run it belongs to, so it always considers both.
     */
    private static final List<Purpose> FORWARD_ROLLS = List.of(Purpose.BINARIES, Purpose.RESTART);

    public NodeHistory {
        restarts = Map.copyOf(restarts);
    }

    static NodeHistory untouched(int nodeId) {
        return new NodeHistory(nodeId, Map.of(), Optional.empty(), false, false);
    }

    public Restart restart(Purpose roll) {
        return restarts.getOrDefault(roll, Restart.NOT_BEGUN);
    }

    public boolean isInterrupted() {
        return interruptedRoll.isPresent();
    }

    /** The latest restart, in whichever roll; empty unless the node is interrupted. */
    public Optional<Restart> interruptedRestart() {
        return interruptedRoll.map(this::restart);
    }

    /** Whether the run has begun a restart in any roll, whether or not the node was then stopped. */
    public boolean hasStopIntent() {
        return restarts.values().stream().anyMatch(restart -> restart.stop().isBegun());
    }

    /** Whether the run has begun to start the node in any roll. */
    public boolean hasStartIntent() {
        return restarts.values().stream().anyMatch(restart -> restart.start().isBegun());
    }

    /** Whether the run has begun an update in any roll, even one that has been undone. */
    public boolean hasUpdateIntent() {
        return restarts.values().stream().anyMatch(restart -> restart.update().isBegun());
    }

    /**
     * Whether the node may have the release or the settings of the plan: its update was begun, by this run or an earlier one of the same
     * plan, and no revert or rollback of the node was completed since.
     */
    public boolean mayBeUpdated() {
        return (hasInheritedUpdate
                        || FORWARD_ROLLS.stream()
                                .anyMatch(roll -> restart(roll).update().isBegun()))
                && !isRestored();
    }

    /** Whether a rollback has something to undo on the node. Unlike {@link #mayBeUpdated}, this includes the release of an earlier run. */
    public boolean awaitsRollback() {
        return mayBeUpdated() || (hasEarlierUpgrade && !isRestored());
    }

    /** Whether the run may have stopped the node, and has not started it since. Any other node that is down has crashed, or was stopped by somebody else. */
    public boolean mayBeLeftDown() {
        return !isRestartOfNodeFoundDown()
                && interruptedRestart()
                        .filter(restart -> !wasStartedAfter(restart.stop()))
                        .isPresent();
    }

    /** Every roll counts, because a rollback starts an interrupted node without a stop of its own. */
    private boolean wasStartedAfter(Restart.Step stop) {
        return restarts.values().stream()
                .map(Restart::start)
                .anyMatch(start -> start.isDone() && start.wasBegunAfter(stop));
    }

    /** Whether the node is interrupted, but was down before the run began to restart it. */
    public boolean isRestartOfNodeFoundDown() {
        return interruptedRestart()
                .filter(restart -> restart.stopDetails().containsKey(Restart.FOUND_DOWN))
                .isPresent();
    }

    /** Whether the restart that gives it the plan's release and settings is done. */
    public boolean isForwardRestartDone() {
        return FORWARD_ROLLS.stream().anyMatch(roll -> restart(roll).isDone());
    }

    /** Whether a revert or a rollback of the node is done. */
    public boolean isRestored() {
        return restart(Purpose.BACK).isDone();
    }

    /**
     * Whether the node can be started as it is: no update was begun, or one (an upgrade, restart or rollback) was completed and no revert of
     * it was begun. Half an update may be a new release without its pinned protocol version.
     */
    public boolean isSafeToStart() {
        List<Restart> updated = List.of(Purpose.BINARIES, Purpose.RESTART, Purpose.BACK).stream()
                .map(this::restart)
                .filter(restart -> restart.update().isBegun())
                .toList();
        return updated.isEmpty()
                || updated.stream().anyMatch(restart -> restart.update().isDone() && !restart.isRevertBegun());
    }

    /** Whether the run may have asked the node's present process to stop, and has not seen it exit. */
    public boolean mayBeStopping(NodeStatus status) {
        Optional<String> startId = Optional.of(status.startId().orElse(""));
        return isInterrupted()
                && restarts.values().stream()
                        .anyMatch(restart -> !restart.stop().isDone()
                                && restart.startIdToStop().equals(startId));
    }

    NodeHistory afterIntent(JournalAction action, Purpose roll, Map<String, String> details, int position) {
        NodeHistory next = with(List.of(roll), restart -> restart.afterIntent(action, details, position));
        return switch (action) {
            case STOP -> next.withInterruptedRoll(Optional.of(roll));
            // An update and its undoing cancel each other.
            case SWAP ->
                next.with(roll == Purpose.BACK ? FORWARD_ROLLS : List.of(Purpose.BACK), Restart::withUpdateCancelled);
            default -> next;
        };
    }

    NodeHistory afterResult(JournalAction action, Purpose roll) {
        NodeHistory next = with(List.of(roll), restart -> restart.afterResult(action));
        return action == JournalAction.TURN ? next.withInterruptedRoll(Optional.empty()) : next;
    }

    /** A corrected plan has replaced the first one, whose settings the node has, so it must be updated and restarted again. */
    NodeHistory afterCorrectedPlan() {
        return hasStopIntent() ? with(FORWARD_ROLLS, Restart::withUpdateCancelled) : this;
    }

    /** A rollback goes further back than the revert that the node may have had, so that revert does not count as its restore. */
    NodeHistory withRevertCancelled() {
        return with(List.of(Purpose.BACK), Restart::withUpdateCancelled);
    }

    NodeHistory forNextRun() {
        return new NodeHistory(nodeId, restarts, Optional.empty(), false, false)
                .with(List.copyOf(restarts.keySet()), Restart::forNextRun);
    }

    NodeHistory withInheritedUpdate() {
        return new NodeHistory(nodeId, restarts, interruptedRoll, true, hasEarlierUpgrade);
    }

    NodeHistory withEarlierUpgrade() {
        return new NodeHistory(nodeId, restarts, interruptedRoll, hasInheritedUpdate, true);
    }

    private NodeHistory withInterruptedRoll(Optional<Purpose> roll) {
        return new NodeHistory(nodeId, restarts, roll, hasInheritedUpdate, hasEarlierUpgrade);
    }

    private NodeHistory with(List<Purpose> rolls, UnaryOperator<Restart> change) {
        Map<Purpose, Restart> changed = new EnumMap<>(Purpose.class);
        changed.putAll(restarts);
        rolls.forEach(roll -> changed.put(roll, change.apply(restart(roll))));
        return new NodeHistory(nodeId, changed, interruptedRoll, hasInheritedUpdate, hasEarlierUpgrade);
    }
}
