// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.progress;

import io.quorate.upgrade.internal.DisplayNames;
import io.quorate.upgrade.state.NodeState;
import io.quorate.upgrade.state.RunPhase;
import java.time.Instant;

/** An event emitted by a run, which is one execution of an upgrade, restart, rollback or migration. */
public sealed interface UpgradeEvent {
    /** {@return the time of the event} */
    Instant at();

    /** {@return the event as human-readable text} */
    String describe();

    /**
     * The run entered a new phase.
     *
     * @param at the time of the event
     * @param phase the new phase
     * @param detail additional information about the phase; may be empty
     */
    record PhaseEntered(Instant at, RunPhase phase, String detail) implements UpgradeEvent {
        @Override
        public String describe() {
            return DisplayNames.of(phase) + (detail.isEmpty() ? "" : ": " + detail);
        }
    }

    /**
     * A node moved to another stage of its restart.
     *
     * @param at the time of the event
     * @param state the node's new state
     */
    record NodeChanged(Instant at, NodeState state) implements UpgradeEvent {
        @Override
        public String describe() {
            return state.describe();
        }
    }

    /** The run is waiting. Emitted when the reasons change, not on every poll. */
    sealed interface Holding extends UpgradeEvent {
        /** {@return the reasons} */
        String why();

        @Override
        default String describe() {
            return "waiting for: " + why();
        }
    }

    /**
     * The run is waiting because it is unsafe to continue, or because it is paused.
     *
     * @param at the time of the event
     * @param why the reasons
     */
    record Waiting(Instant at, String why) implements Holding {}

    /**
     * The run has begun to wait for {@code approve()} or {@code abort()}, which the listener may call itself.
     *
     * @param at the time of the event
     * @param what what is to be approved, such as {@code the first broker restart (node 1)}
     */
    record AwaitingApproval(Instant at, String what) implements Holding {
        @Override
        public String why() {
            return "approval of " + what;
        }
    }

    /**
     * A problem occurred that does not stop the run.
     *
     * @param at the time of the event
     * @param what the warning message
     */
    record Warned(Instant at, String what) implements UpgradeEvent {
        @Override
        public String describe() {
            return "warning: " + what;
        }
    }

    /**
     * The run performed an action that is not specific to one node.
     *
     * @param at the time of the event
     * @param what a description of the action
     */
    record Noted(Instant at, String what) implements UpgradeEvent {
        @Override
        public String describe() {
            return what;
        }
    }
}
