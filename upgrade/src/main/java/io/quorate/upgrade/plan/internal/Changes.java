// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.cluster.ConfigValue;
import io.quorate.internal.BrokerSettings;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.Rollback;
import io.quorate.upgrade.plan.RollbackStep;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.Wave;
import io.quorate.upgrade.version.DetectedVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Combines the changes of a request: for all nodes, for a role and for one node. */
public final class Changes {
    private Changes() {}

    /** Both changes; where they name the same key, the second wins. */
    public static ConfigChange merge(ConfigChange first, ConfigChange second) {
        Map<String, String> set = new TreeMap<>(first.set());
        set.keySet().removeAll(second.unset());
        set.putAll(second.set());
        Set<String> unset = new TreeSet<>(first.unset());
        unset.removeAll(second.set().keySet());
        unset.addAll(second.unset());
        return ConfigChange.of(set, unset);
    }

    /** A broker's settings after a change of its file, without the change's secrets. */
    public static BrokerSettings applied(ConfigChange change, BrokerSettings broker) {
        Map<String, Optional<ConfigValue>> edits = new TreeMap<>();
        Secrets.hide(change.set())
                .forEach((key, value) ->
                        edits.put(key, Optional.of(new ConfigValue(value, ConfigValue.Source.STATIC_BROKER))));
        change.unset().forEach(key -> edits.put(key, Optional.empty()));
        return broker.with(ConfigValue.Source.STATIC_BROKER, edits);
    }

    /** The keys that a change sets or removes, in a new set. */
    public static Set<String> keys(ConfigChange change) {
        Set<String> keys = new TreeSet<>(change.set().keySet());
        keys.addAll(change.unset());
        return keys;
    }

    /** A line for the chosen nodes, and one for each role and node with a change. Empty if the request treats all nodes alike. */
    public static List<String> describeScopes(UpgradeRequest request) {
        List<String> lines = new ArrayList<>();
        if (!request.chosenNodes().isEmpty()) {
            lines.add("Restarts only " + Text.named("node", request.chosenNodes()));
        }
        request.roleChanges()
                .forEach((role, change) -> lines.add("On each " + name(role) + " node: " + change.describe()));
        request.nodeChanges().forEach((node, change) -> lines.add("On node " + node + ": " + change.describe()));
        return lines;
    }

    /** A roll knows only the change for all its nodes, so its own text may say that there is none. */
    public static String describe(UpgradePlan plan, Roll roll) {
        Roll left = remaining(plan, roll);
        int skipped = roll.steps().size() - left.steps().size();
        String text = left.describe();
        if (skipped > 0) {
            text = (left.waves().isEmpty() ? "no restarts" : text) + "; skips "
                    + Text.count(skipped, "node that already runs ", "nodes that already run ")
                    + roll.version().orElseThrow();
        }
        if (plan.request().changesSettings()) {
            return text.replace(ConfigChange.NONE.describe(), "changes by role or node");
        }
        return PendingEdits.areFoundIn(plan.preflight())
                ? text.replace(ConfigChange.NONE.describe(), "with what the next-start check names")
                : text;
    }

    /** Describes a rollback. Its roll lists every node, which would mislead if the plan itself restarts none of them. */
    public static String describe(UpgradePlan plan, Rollback rollback) {
        boolean restartsNoNode = plan.rolls().stream()
                .allMatch(roll -> remaining(plan, roll).waves().isEmpty());
        if (!restartsNoNode || !(rollback instanceof Rollback.Possible possible)) {
            return rollback.describe();
        }
        return possible.steps().stream()
                .map(step -> step instanceof RollbackStep.RollBack
                        ? "- this plan restarts no node, so only the restarts of an earlier run in the journal can be rolled back"
                        : "- " + step.describe())
                .collect(Collectors.joining("\n"));
    }

    /** The roll without the nodes that a run skips, because they have its release and get no new settings. */
    public static Roll remaining(UpgradePlan plan, Roll roll) {
        // A run trusts only the lifecycle, not a source release that the request states.
        if (roll.version().isEmpty() || roll.version().equals(plan.request().source())) {
            return roll;
        }
        List<Wave> waves = new ArrayList<>();
        for (Wave wave : roll.waves()) {
            List<NodeStep> steps = new ArrayList<>(wave.steps());
            steps.removeIf(step -> {
                DetectedVersion running = plan.versions().get(step.nodeId());
                return running != null
                        && running.exact().equals(roll.version())
                        && plan.change(roll, step.nodeId()).isEmpty();
            });
            if (!steps.isEmpty()) {
                waves.add(new Wave(wave.role(), wave.kind(), steps));
            }
        }
        return new Roll(roll.purpose(), roll.version(), roll.change(), waves);
    }

    /** Whether a roll skips nodes, so that the plan's count of rounds does not apply. */
    public static boolean skipsNodes(UpgradePlan plan) {
        return plan.rolls().stream().anyMatch(roll -> !remaining(plan, roll).equals(roll));
    }

    /** Whether a change for {@code scope} applies to a node of that role. A combined node is a broker and a controller. */
    public static boolean reaches(NodeRole scope, NodeRole role) {
        return scope == role || role == NodeRole.COMBINED;
    }

    /** Whether a node is restarted. A change for brokers alone leaves dedicated controllers running, unless they were chosen. */
    public static boolean restarts(UpgradeRequest request, int nodeId, NodeRole role) {
        boolean isSpared = role == NodeRole.CONTROLLER
                && request.target().isEmpty()
                && request.chosenNodes().isEmpty()
                && !request.roleChanges().isEmpty()
                && of(request, nodeId, role).isEmpty();
        return request.restarts(nodeId) && !isSpared;
    }

    /** What the request changes on one node. */
    public static ConfigChange of(UpgradeRequest request, int nodeId, NodeRole role) {
        if (!request.restarts(nodeId)) {
            return ConfigChange.NONE;
        }
        ConfigChange change = request.change();
        for (NodeRole scope : List.of(NodeRole.CONTROLLER, NodeRole.BROKER, NodeRole.COMBINED)) {
            if (reaches(scope, role)) {
                change = merge(change, request.roleChanges().getOrDefault(scope, ConfigChange.NONE));
            }
        }
        return merge(change, request.nodeChanges().getOrDefault(nodeId, ConfigChange.NONE));
    }

    /** Every change of the request in one, with a {@link #prefix} on the keys for a role or a node. Journals store these names. */
    public static ConfigChange qualified(UpgradeRequest request) {
        Map<String, String> set = new TreeMap<>(request.change().set());
        Set<String> unset = new TreeSet<>(request.change().unset());
        Map<String, ConfigChange> scoped = new TreeMap<>();
        request.roleChanges().forEach((role, change) -> scoped.put(prefix(role), change));
        request.nodeChanges().forEach((node, change) -> scoped.put(prefix(node), change));
        scoped.forEach((prefix, change) -> {
            change.set().forEach((key, value) -> set.put(prefix + key, value));
            change.unset().forEach(key -> unset.add(prefix + key));
        });
        return ConfigChange.of(set, unset);
    }

    /** The secrets of all changes of a request, by their qualified keys. */
    public static Secrets secrets(UpgradeRequest request) {
        return new Secrets(qualified(request).set());
    }

    /** A key of {@link #qualified} without its prefix. */
    public static String unqualified(String key) {
        return key.substring(key.indexOf('/') + 1);
    }

    public static String prefix(NodeRole role) {
        return name(role) + "/";
    }

    public static String prefix(int nodeId) {
        return nodeId + "/";
    }

    private static String name(NodeRole role) {
        return role.name().toLowerCase(Locale.ROOT);
    }
}
