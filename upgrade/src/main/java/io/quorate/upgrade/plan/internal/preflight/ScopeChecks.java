// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.internal.text.Text;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that a request fits the cluster's nodes: the nodes that it names exist, each change for a node or role reaches a restarted node, a
 * combined node gets no conflicting changes, and no node gets another id. Otherwise a change would silently have no effect, or a node would
 * not start.
 *
 * <p>{@link ConfigChecks} uses it during the preflight. The constructor runs the checks.
 */
final class ScopeChecks {
    private static final List<String> ID_KEYS = List.of("node.id", "broker.id");

    private final UpgradeRequest request;
    private final Map<Integer, NodeRole> roles;
    private final List<String> problems = new ArrayList<>();

    ScopeChecks(UpgradeRequest request, Map<Integer, NodeRole> roles) {
        this.request = request;
        this.roles = roles;
        request.chosenNodes().stream()
                .filter(node -> !roles.containsKey(node))
                .forEach(node -> addUnknownNodeProblem("onlyNodes names", node));
        request.nodeChanges().keySet().forEach(this::checkNodeChange);
        request.roleChanges().keySet().forEach(this::checkRoleChange);
        roles.keySet().stream()
                .filter(node -> roles.get(node) == NodeRole.COMBINED && request.restarts(node))
                .forEach(this::checkRoleChangesAgree);
        ID_KEYS.forEach(this::checkNodeIdStays);
    }

    /** Returns the problems. Each makes the plan impossible, so no override accepts it. */
    List<String> problems() {
        return problems;
    }

    private void addUnknownNodeProblem(String subject, int node) {
        problems.add(subject + " node " + node + ", but the cluster lists only " + Text.named("node", roles.keySet()));
    }

    private void checkNodeChange(int node) {
        if (!roles.containsKey(node)) {
            addUnknownNodeProblem("the request has a change for", node);
        } else if (!request.restarts(node)) {
            problems.add("the change for node " + node + " would have no effect, because onlyNodes excludes that node");
        }
    }

    private void checkRoleChange(NodeRole scope) {
        if (roles.entrySet().stream()
                .noneMatch(node -> request.restarts(node.getKey()) && Changes.appliesToRole(scope, node.getValue()))) {
            problems.add(
                    "the change for the role " + scope + " would have no effect, because no such node is restarted");
        }
    }

    /**
     * Reports keys on which the changes for brokers and for controllers disagree, unless a change for the role {@code COMBINED} or for this
     * node decides between them.
     */
    private void checkRoleChangesAgree(int node) {
        ConfigChange brokerChange = changeForRole(NodeRole.BROKER);
        ConfigChange controllerChange = changeForRole(NodeRole.CONTROLLER);
        Set<String> conflictingKeys = Changes.keys(brokerChange);
        conflictingKeys.retainAll(Changes.keys(controllerChange));
        conflictingKeys.removeIf(key -> Objects.equals(
                brokerChange.set().get(key), controllerChange.set().get(key)));
        conflictingKeys.removeAll(Changes.keys(changeForRole(NodeRole.COMBINED)));
        conflictingKeys.removeAll(Changes.keys(request.nodeChanges().getOrDefault(node, ConfigChange.NONE)));
        if (!conflictingKeys.isEmpty()) {
            problems.add("node " + node + " is a broker and a controller, and the changes for these roles disagree on "
                    + Text.and(conflictingKeys) + ". Add a change for the role COMBINED or for the node");
        }
    }

    private ConfigChange changeForRole(NodeRole role) {
        return request.roleChanges().getOrDefault(role, ConfigChange.NONE);
    }

    /**
     * Reports nodes that would get another id, because a node does not start if its storage has a different one. The value -1 is allowed:
     * Kafka then takes the id from the other key or from the storage.
     */
    private void checkNodeIdStays(String key) {
        Map<String, Set<Integer>> nodesByWrongId = new TreeMap<>();
        roles.forEach((node, role) -> {
            String value = Changes.forNode(request, node, role)
                    .set()
                    .getOrDefault(key, "-1")
                    .strip();
            if (!value.equals("-1") && !value.equals(node.toString()) && !value.contains("${")) {
                nodesByWrongId.computeIfAbsent(value, _ -> new TreeSet<>()).add(node);
            }
        });
        nodesByWrongId.forEach((value, nodes) -> problems.add(Text.named("node", nodes) + " would get " + key + "="
                + value + ", but each node must keep its own id. Use change(nodeId, ...) with that id"));
    }
}
