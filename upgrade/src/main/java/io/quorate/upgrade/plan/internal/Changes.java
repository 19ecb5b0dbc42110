// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.cluster.ConfigValue;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.text.Lines;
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

/**
 * Works out what a request changes on each node, and which nodes it restarts. A request can have a change for all nodes, one for each role
 * and one for each node; the narrower one wins. The planner, the run, the reports and the JSON format all use these helpers, so that they
 * agree.
 */
public final class Changes {
    private Changes() {}

    /**
     * Returns a change of settings that come from a node or from a stored plan. {@link ConfigChange} refuses a user's malformed settings,
     * but those that exist must not keep a plan from opening, or a node from being reverted.
     */
    public static ConfigChange unchecked(Map<String, String> set, Set<String> unset) {
        return Secrets.acceptingMisplacedSecrets(() -> ConfigChange.of(set, unset));
    }

    /** Combines two changes. Where they name the same key, the second wins. */
    public static ConfigChange merge(ConfigChange first, ConfigChange second) {
        Map<String, String> set = new TreeMap<>(first.set());
        set.keySet().removeAll(second.unset());
        set.putAll(second.set());
        Set<String> unset = new TreeSet<>(first.unset());
        unset.removeAll(second.set().keySet());
        unset.addAll(second.unset());
        return unchecked(set, unset);
    }

    /** Returns a broker's settings after a change of its file. The change's secrets are hidden in the result. */
    public static BrokerSettings settingsAfter(ConfigChange change, BrokerSettings broker) {
        Map<String, Optional<ConfigValue>> edits = new TreeMap<>();
        Secrets.hide(change.set())
                .forEach((key, value) ->
                        edits.put(key, Optional.of(new ConfigValue(value, ConfigValue.Source.STATIC_BROKER))));
        change.unset().forEach(key -> edits.put(key, Optional.empty()));
        return broker.withEdits(ConfigValue.Source.STATIC_BROKER, edits);
    }

    /** Returns the keys that a change sets or removes, in a new set that the caller may modify. */
    public static Set<String> keys(ConfigChange change) {
        Set<String> keys = new TreeSet<>(change.set().keySet());
        keys.addAll(change.unset());
        return keys;
    }

    /** Returns a line for {@code onlyNodes}, and one for each role and node with a change. Empty if the request treats all nodes alike. */
    public static List<String> describeScopes(UpgradeRequest request) {
        List<String> lines = new ArrayList<>();
        if (!request.chosenNodes().isEmpty()) {
            lines.add("Restarts only " + Text.named("node", request.chosenNodes()));
        }
        request.roleChanges()
                .forEach((role, change) -> lines.add("On each " + roleName(role) + " node: " + change.describe()));
        request.nodeChanges().forEach((node, change) -> lines.add("On node " + node + ": " + change.describe()));
        return lines;
    }

    /**
     * Describes a roll, with the number of nodes that it skips. A roll knows only the change for all its nodes, so its own text may claim
     * that nothing changes. That claim is replaced if there are changes by role or node, or if {@code NEXT_START} found some.
     */
    public static String describe(UpgradePlan plan, Roll roll) {
        Roll remaining = withoutSkippedNodes(plan, roll);
        int skipped = roll.steps().size() - remaining.steps().size();
        String text = remaining.describe();
        if (skipped > 0) {
            text = (remaining.waves().isEmpty() ? "no restarts" : text) + "; skips "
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
                .allMatch(roll -> withoutSkippedNodes(plan, roll).waves().isEmpty());
        if (!restartsNoNode || !(rollback instanceof Rollback.Possible possible)) {
            return rollback.describe();
        }
        return possible.steps().stream()
                .map(step -> step instanceof RollbackStep.RollBack
                        ? "- this plan restarts no node, so only the restarts of an earlier run in the journal can be rolled back"
                        : "- " + step.describe())
                .collect(Lines.joining());
    }

    /** Returns the roll without the nodes that a run skips, because they already run its release and get no new settings. */
    public static Roll withoutSkippedNodes(UpgradePlan plan, Roll roll) {
        // A roll without a release skips nothing. If the request states this release as its source, the plan's versions
        // may rest on that statement alone, and a run trusts only the lifecycle.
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
        return plan.rolls().stream()
                .anyMatch(roll -> !withoutSkippedNodes(plan, roll).equals(roll));
    }

    /** Whether a change for {@code scope} applies to a node of that role. A combined node is a broker and a controller. */
    public static boolean appliesToRole(NodeRole scope, NodeRole role) {
        return scope == role || role == NodeRole.COMBINED;
    }

    /**
     * Whether the request restarts a node. A restart with changes by role leaves a dedicated controller running if that node gets no
     * change, unless {@code onlyNodes} names it.
     */
    public static boolean restarts(UpgradeRequest request, int nodeId, NodeRole role) {
        boolean staysRunning = role == NodeRole.CONTROLLER
                && request.target().isEmpty()
                && request.chosenNodes().isEmpty()
                && !request.roleChanges().isEmpty()
                && forNode(request, nodeId, role).isEmpty();
        return request.restarts(nodeId) && !staysRunning;
    }

    /**
     * Returns what the request changes on one node. It merges the changes for all nodes, for the node's roles and for the node, in that
     * order.
     */
    public static ConfigChange forNode(UpgradeRequest request, int nodeId, NodeRole role) {
        if (!request.restarts(nodeId)) {
            return ConfigChange.NONE;
        }
        ConfigChange change = request.change();
        for (NodeRole scope : List.of(NodeRole.CONTROLLER, NodeRole.BROKER, NodeRole.COMBINED)) {
            if (appliesToRole(scope, role)) {
                change = merge(change, request.roleChanges().getOrDefault(scope, ConfigChange.NONE));
            }
        }
        return merge(change, request.nodeChanges().getOrDefault(nodeId, ConfigChange.NONE));
    }

    /**
     * Returns all changes of the request as one. A key for a role or a node gets a {@link #scopePrefix}, as in {@code broker/num.io.threads} or
     * {@code 3/num.io.threads}. Journals store these names.
     */
    public static ConfigChange allWithScopePrefixes(UpgradeRequest request) {
        Map<String, String> set = new TreeMap<>(request.change().set());
        Set<String> unset = new TreeSet<>(request.change().unset());
        Map<String, ConfigChange> changesByPrefix = new TreeMap<>();
        request.roleChanges().forEach((role, change) -> changesByPrefix.put(scopePrefix(role), change));
        request.nodeChanges().forEach((node, change) -> changesByPrefix.put(scopePrefix(node), change));
        changesByPrefix.forEach((prefix, change) -> {
            change.set().forEach((key, value) -> set.put(prefix + key, value));
            change.unset().forEach(key -> unset.add(prefix + key));
        });
        return unchecked(set, unset);
    }

    /** Returns the secrets in all changes of a request, by their keys in {@link #allWithScopePrefixes}. */
    public static Secrets secrets(UpgradeRequest request) {
        return new Secrets(allWithScopePrefixes(request).set());
    }

    /** Returns a key of {@link #allWithScopePrefixes} without its prefix. */
    public static String withoutScopePrefix(String key) {
        return key.substring(key.indexOf('/') + 1);
    }

    public static String scopePrefix(NodeRole role) {
        return roleName(role) + "/";
    }

    public static String scopePrefix(int nodeId) {
        return nodeId + "/";
    }

    private static String roleName(NodeRole role) {
        return role.name().toLowerCase(Locale.ROOT);
    }
}
