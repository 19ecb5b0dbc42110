// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradePlan;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Asks a lifecycle which config changes of a plan's rolls it would refuse, for the preflight and again before a finalization. */
public record ChangeObstacles(BrokerLifecycle lifecycle, UpgradePlan plan, Set<Integer> nodes) {
    /** The obstacles of every roll, including the changes that the planner has added to the request's. */
    public List<String> ofAllRolls() {
        return ofRolls(plan.rolls());
    }

    /** The obstacles of the rolls that finalize a ZooKeeper upgrade. */
    public List<String> ofFinalization() {
        return ofRolls(plan.rolls().stream().filter(ChangeObstacles::finalizes).toList());
    }

    private List<String> ofRolls(List<Roll> rolls) {
        return rolls.stream().flatMap(roll -> ofRoll(roll).stream()).distinct().toList();
    }

    private List<String> ofRoll(Roll roll) {
        Map<Integer, ConfigChange> changes = new TreeMap<>();
        // A restart may leave nodes out, and those must keep their settings.
        nodes.forEach(node -> changes.put(
                node, roll.purpose() == Roll.Purpose.RESTART ? plan.change(node) : plan.change(roll, node)));
        if (!plan.request().changesSettings() && changes.values().stream().allMatch(ConfigChange::isEmpty)) {
            return List.of();
        }
        String prefix = finalizes(roll)
                ? "The finalization must remove "
                        + String.join(", ", roll.change().unset()) + ". "
                : "";
        return lifecycle.changeObstacles(changes).stream()
                .map(obstacle -> prefix + obstacle)
                .toList();
    }

    private static boolean finalizes(Roll roll) {
        return roll.purpose() == Roll.Purpose.PROTOCOL || roll.purpose() == Roll.Purpose.MESSAGE_FORMAT;
    }
}
