// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.Restart;
import io.quorate.upgrade.internal.run.RestartRecorder;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.internal.MigrationStep;
import io.quorate.upgrade.plan.Roll;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Interprets the run's journal for a migration: which step and which restarts were interrupted, and whether the run may still change its
 * direction. A call asks this when it opens the run and when it resumes work. The phase is not in the journal, because it is observed.
 *
 * <p>The <i>failback</i> is the step {@link MigrationStep#HAND_OVER} of a rollback. It records {@link JournalKey#QUORUM_EPOCH} just before
 * it stops the quorum, so that intent means that the controllers may have been stopped.
 */
public record MigrationJournal(RunJournal journal) {
    /** A value of RUN_BEGUN: the brokers when the run began, separated by commas. */
    public static final String BROKERS = "brokers";

    /** A value of RUN_BEGUN: the id of an abandoned run whose saved configs this run uses. */
    public static final String SAVED_BY = "savedBy";

    /** The purpose of the step's roll. Empty for a step without a roll. */
    static Optional<Roll.Purpose> rollPurposeOf(MigrationStep step) {
        return switch (step) {
            case ENTER_MIGRATION -> Optional.of(Roll.Purpose.MIGRATION_MODE);
            case ENTER_KRAFT -> Optional.of(Roll.Purpose.KRAFT_MODE);
            case FINALIZE -> Optional.of(Roll.Purpose.WITHOUT_ZOOKEEPER);
            case BACK_TO_MIGRATION -> Optional.of(Roll.Purpose.BACK_TO_MIGRATION_MODE);
            case BACK_TO_ZOOKEEPER -> Optional.of(Roll.Purpose.BACK_TO_ZOOKEEPER_MODE);
            case START_CONTROLLERS, AWAIT_COPY, HAND_OVER, REMOVE_CONTROLLERS -> Optional.empty();
        };
    }

    private Optional<MigrationStep> lastStep() {
        return journal.intent(JournalKey.MIGRATION_STEP)
                .map(values -> MigrationStep.valueOf(values.getOrDefault("name", "")));
    }

    /** The last step, if it has an intent and no result. */
    Optional<MigrationStep> interruptedStep() {
        return lastStep().filter(step -> !journal.hasResult(JournalKey.MIGRATION_STEP));
    }

    /** The nodes whose restart in the interrupted step was begun and not completed. */
    Set<Integer> interruptedNodes() {
        Set<Integer> nodes = new TreeSet<>();
        interruptedStep()
                .flatMap(MigrationJournal::rollPurposeOf)
                .ifPresent(purpose -> journal.nodesWithStopIntent().stream()
                        .filter(node -> restart(purpose, node).stop().isBegun()
                                && !restart(purpose, node).isDone())
                        .forEach(nodes::add));
        return nodes;
    }

    /** Whether the controllers may have been stopped for a failback that is not complete. */
    public boolean isInFailback() {
        return interruptedStep().equals(Optional.of(MigrationStep.HAND_OVER))
                && journal.hasIntent(JournalKey.QUORUM_EPOCH);
    }

    /** Whether a failback, in this run or an abandoned one, may have elected a broker without aligning the {@link PartitionEpochs}. */
    boolean isAlignmentPending() {
        return journal.intentOfAnyRun(JournalKey.EPOCH_ALIGNMENT)
                .filter(values -> Boolean.parseBoolean(values.get("pending")))
                .isPresent();
    }

    /** Must precede the election of a failback. */
    void recordAlignmentPending() {
        journal.recordIntent(JournalKey.EPOCH_ALIGNMENT, Map.of("pending", "true"));
    }

    /** Records that the epochs are aligned, or that every broker has restarted in ZooKeeper mode, which has the same effect. */
    void clearPendingAlignment() {
        if (isAlignmentPending()) {
            journal.recordIntent(JournalKey.EPOCH_ALIGNMENT, Map.of("pending", "false"));
        }
    }

    /** Whether a rollback has begun to remove the quorum, after which it can only be completed. */
    public boolean isRollbackCommitted() {
        return journal.hasIntent(JournalKey.QUORUM_EPOCH)
                || lastStep()
                        .filter(step ->
                                step == MigrationStep.BACK_TO_ZOOKEEPER || step == MigrationStep.REMOVE_CONTROLLERS)
                        .isPresent();
    }

    /**
     * Whether a controller may have been restarted without the migration flag, after which the run can only finalize. A controller whose
     * file was never changed, or was restored by a revert, does not count.
     */
    public boolean isFinalizationCommitted() {
        Roll.Purpose purpose = Roll.Purpose.WITHOUT_ZOOKEEPER;
        return journal.nodesWithStopIntent().stream()
                .filter(node -> restart(purpose, node).stop().isBegun())
                .anyMatch(node -> restart(purpose, node).isDone() || mayLackFlag(node));
    }

    /** Whether a finalization, in this run or an earlier one, may have left the controller's file without the migration flag. */
    boolean mayLackFlag(int controller) {
        return journal.mayLackMigrationFlag(controller);
    }

    /** Must precede the removal of the flag from the controller's file. */
    void recordFlagRemoval(int controller) {
        journal.recordIntent(JournalKey.migrationFlag(controller), Map.of("removed", "true"));
    }

    /**
     * Records that a node runs unchanged again, so that it no longer counts as interrupted. Like a revert, this completes a plain
     * {@code RESTART}, which leaves the restart of the migration's own step not done.
     */
    void recordRestartUndone(int nodeId) {
        if (journal.interruptedNodes().contains(nodeId)) {
            journal.recorderOf(Roll.Purpose.RESTART, nodeId).recordDone();
        }
    }

    /** Records that the controller's file has the flag. */
    void recordFlagPresent(int controller) {
        journal.recordIntent(JournalKey.migrationFlag(controller), Map.of("removed", "false"));
    }

    /**
     * The id of the run whose saved configs this run uses: its own, or that of an abandoned run that it continues. The id is part of the
     * name of each saved config, so that a later attempt does not restore what an earlier one saved.
     */
    public String savedConfigsRunId() {
        return journal.runValue(SAVED_BY).isEmpty() ? journal.runId() : journal.runValue(SAVED_BY);
    }

    /** The brokers when the run began. In a journal without them, the plan's brokers are the fallback. */
    Set<Integer> initialBrokers(MigrationPlan plan) {
        String recorded = journal.runValue(BROKERS);
        return recorded.isEmpty()
                ? plan.brokerIds()
                : Stream.of(recorded.split(",")).map(Integer::valueOf).collect(Collectors.toSet());
    }

    /** Returns what the journal holds about the node's restart in that roll. */
    Restart restart(Roll.Purpose purpose, int nodeId) {
        return journal.node(nodeId).restart(purpose);
    }

    /**
     * Records new intents for the node's restart, which discard the results of an earlier one, so that the next roll restarts the node. If
     * the node is stopped, that roll treats it as interrupted, and starts it before it stops any other.
     */
    void intendRestart(Roll.Purpose purpose, NodeStatus status) {
        RestartRecorder recorder = journal.recorderOf(purpose, status.nodeId());
        recorder.recordDueAgain();
        recorder.recordStopIntent(status.startId().orElse(""), Map.of());
    }
}
