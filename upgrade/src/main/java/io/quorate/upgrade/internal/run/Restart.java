// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import java.util.Map;
import java.util.Optional;

/**
 * How far the restart of one node in one roll has come, as a part of its {@link NodeHistory}. The steps are separate values, because their
 * order depends on the platform, and because a repeated call repeats only some of them.
 *
 * @param stop the stop. Once it is begun, the process may have been asked to exit. Once it is done, that process has exited
 * @param update the update of release and settings. Once it is begun, the node may have all, a part or nothing of it. Done does not mean
 *     that a process has loaded it
 * @param start the start. Done does not mean that the node works
 * @param stopDetails the values of the latest intent to stop the node
 * @param isRevertBegun whether a revert of this restart was begun. The revert itself is a restart of the undo roll
 * @param isDone whether the node has rejoined and passed its checks, and nothing has cancelled that since
 */
public record Restart(
        Step stop, Step update, Step start, Map<String, String> stopDetails, boolean isRevertBegun, boolean isDone) {
    static final Restart NOT_BEGUN = new Restart(Step.NEVER, Step.NEVER, Step.NEVER, Map.of(), false, false);
    static final String START_ID = "startId";

    /** In the intent to stop a node that is down already, and not because of this run. A journal may lack it. */
    public static final String FOUND_DOWN = "foundDown";

    /**
     * One step of a restart.
     *
     * @param isBegun whether this run has an intent for it
     * @param isDone whether this run has a result that no later intent has cancelled
     * @param position the place of its latest intent among the intents of all runs, which tells their order; -1 if there is none
     */
    public record Step(boolean isBegun, boolean isDone, int position) {
        private static final Step NEVER = new Step(false, false, -1);

        /** Whether its latest intent, of any run, is later than that of the other step. */
        public boolean wasBegunAfter(Step other) {
            return position > other.position;
        }

        private Step withDone(boolean done) {
            return new Step(isBegun, done, position);
        }

        private Step forNextRun() {
            return new Step(false, false, position);
        }
    }

    public Restart {
        stopDetails = Map.copyOf(stopDetails);
    }

    /** The start id of the process that the latest stop was meant for: an empty string if it had none, and absent without a stop. */
    public Optional<String> startIdToStop() {
        return stop.isBegun() ? Optional.of(stopDetails.getOrDefault(START_ID, "")) : Optional.empty();
    }

    /** A step that is repeated loses its result, which says nothing about this attempt. */
    Restart afterIntent(JournalAction action, Map<String, String> details, int position) {
        Step begun = new Step(true, false, position);
        return switch (action) {
            // The restart may have been done once already: a node is restarted again if it has lost what the roll gave
            // it.
            case STOP -> new Restart(begun, update, start, details, isRevertBegun, false);
            case SWAP -> new Restart(stop, begun, start, stopDetails, isRevertBegun, isDone);
            case START -> new Restart(stop, update, begun, stopDetails, isRevertBegun, isDone);
            // A revert can undo a restart that was done: a controller may be reverted later in the roll.
            case BACK_OUT -> new Restart(stop, update, start, stopDetails, true, false);
            case TURN -> new Restart(stop, update, start, stopDetails, isRevertBegun, false);
            default -> this;
        };
    }

    Restart afterResult(JournalAction action) {
        return switch (action) {
            case STOP -> new Restart(stop.withDone(true), update, start, stopDetails, isRevertBegun, isDone);
            case SWAP -> new Restart(stop, update.withDone(true), start, stopDetails, isRevertBegun, isDone);
            case START -> new Restart(stop, update, start.withDone(true), stopDetails, isRevertBegun, isDone);
            case TURN -> new Restart(stop, update, start, stopDetails, isRevertBegun, true);
            default -> this;
        };
    }

    /** The node no longer has what this restart gave it. The steps stay begun. */
    Restart withUpdateCancelled() {
        return new Restart(stop, update.withDone(false), start, stopDetails, isRevertBegun, false);
    }

    /** A new run keeps only the order of the steps. */
    Restart forNextRun() {
        return new Restart(stop.forNextRun(), update.forNextRun(), start.forNextRun(), Map.of(), false, false);
    }
}
