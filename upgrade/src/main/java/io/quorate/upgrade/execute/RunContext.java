// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.internal.poll.Poller;
import io.quorate.time.Time;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradePlan;
import java.util.List;
import java.util.Optional;

/** Everything that the parts of a run share. */
record RunContext(
        UpgradePlan plan,
        ClusterGateway gateway,
        Hands hands,
        RunLog log,
        RunSettings settings,
        Control control,
        Board board,
        Crew crew) {
    /** Who reaches the nodes, and what is replaced there. */
    record Hands(BrokerLifecycle lifecycle, Swap swap) {}

    BrokerLifecycle lifecycle() {
        return hands.lifecycle();
    }

    Swap swap() {
        return hands.swap();
    }

    Time time() {
        return control.time();
    }

    /** The nodes that this run has begun to restart and that are down now. */
    List<Integer> stoppedNodes() {
        return log.touched().stream()
                .filter(node -> lifecycle().status(node).isStopped())
                .toList();
    }

    /** A poller at the pace of this run. */
    Poller poller() {
        return control.poller((polls, elapsed) -> settings.pace().pauseAfter(elapsed));
    }

    /** Replaces what a roll replaces on a node. */
    interface Swap {
        /** What an upgrade does: the release, and the same change of settings on every node. */
        Swap BY_ROLL = (context, nodeId, roll) -> {
            roll.version().ifPresent(version -> context.lifecycle()
                    .install(context.log().fence(), nodeId, version));
            if (!roll.change().isEmpty()) {
                context.lifecycle().applyConfig(context.log().fence(), nodeId, roll.change());
            }
        };

        /** Can be done again after a crash in the middle of it. */
        void on(RunContext context, int nodeId, Roll roll);

        /** The roll that puts a node back which cannot run what it was given; empty if there is none. */
        default Optional<Roll> undo(RunContext context, Roll roll) {
            return roll.purpose() == Roll.Purpose.BINARIES
                    ? Retreat.roll(Retreat.before(context.plan(), context.log()))
                    : Optional.empty();
        }
    }

    /** Does something for each node of a wave. */
    interface Crew {
        /** Runs all to their end, at the same time or not, and throws what the first one threw. */
        void all(List<Runnable> tasks);
    }
}
