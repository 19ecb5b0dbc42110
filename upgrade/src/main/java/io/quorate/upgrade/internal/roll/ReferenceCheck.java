// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.config.BrokerKeys;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps a node from starting with a reference that its config provider cannot resolve, because Kafka then uses the reference's text as the
 * value, also as a password. {@link NextStartCheck} calls it before a stop, and {@link StartCheck} before a start that this has not covered.
 * A migration calls it before it starts a controller with settings that it has just written.
 *
 * <p>Any such reference holds up the stop in a forward roll. An undo, and the start of a node that is down, are repairs, so only a reference
 * that lets somebody in holds them up. What the lifecycle cannot check is listed as unverified, and holds up nothing.
 */
public record ReferenceCheck(RunContext context, int node) {
    private static final int READ_ATTEMPTS = 3;

    /** The end of the key whose value lists the users of a PLAIN listener with their passwords. */
    private static final String PLAIN_USERS = ".plain.sasl.jaas.config";

    /** Ends the run, and leaves the node running, if its next start would have such a reference. */
    void beforeStop(Roll roll) {
        List<String> obstacles = obstaclesToStop(roll);
        if (!obstacles.isEmpty()) {
            throw RunStoppedException.blockedAt(node, Problem.Kind.UNSAFE, obstacles);
        }
    }

    /** Returns why the running node must not be stopped; nothing if it may. */
    List<String> obstaclesToStop(Roll roll) {
        ConfigChange ownChange = context.nodeUpdate().settingsChangedByRoll(context, node, roll);
        if (!context.nodeUpdate().isUndoRoll(roll)) {
            return explain("stopped", findUnresolved(ownChange));
        }
        // An undo may take its values from a copy on the host, so those are judged only once they are in the file.
        Set<String> restoredKeys = Changes.keys(ownChange);
        if (restoredKeys.stream().anyMatch(key -> key.startsWith(BrokerKeys.CONFIG_PROVIDERS))) {
            return List.of();
        }
        Map<String, String> unresolved = findUnresolved(ConfigChange.NONE);
        unresolved.keySet().removeIf(key -> restoredKeys.contains(key) || !key.endsWith(PLAIN_USERS));
        return explain("stopped", unresolved);
    }

    /** Returns why the node must not be started with its present file; nothing if it may. */
    public List<String> obstaclesToStart() {
        Map<String, String> unresolved = findUnresolved(ConfigChange.NONE);
        unresolved.forEach((key, reason) -> {
            if (!key.endsWith(PLAIN_USERS)) {
                context.tracker()
                        .warn("Node " + node + " starts with a reference in " + key + " that Kafka cannot resolve: "
                                + reason + ". Correct that, and restart the node.");
            }
        });
        unresolved.keySet().removeIf(key -> !key.endsWith(PLAIN_USERS));
        return explain("started", unresolved);
    }

    private List<String> explain(String omittedAction, Map<String, String> unresolved) {
        if (unresolved.isEmpty()) {
            return List.of();
        }
        List<String> reasons = new ArrayList<>();
        reasons.add("Node " + node + " was not " + omittedAction + ", because Kafka could not resolve a reference to a"
                + " config provider, and may use its text as the value, even as a password.");
        unresolved.forEach((key, reason) -> reasons.add("In " + key + ": " + reason + "."));
        reasons.add(
                "Provide the value on every node that refers to it, or correct the reference. Then repeat the call.");
        return reasons;
    }

    private Map<String, String> findUnresolved(ConfigChange change) {
        Observed<Map<String, String>> found = context.signals()
                .poller((polls, elapsed) -> context.settings().polling().longestPause())
                .maxPolls(READ_ATTEMPTS)
                .until(
                        "the check of a node's references",
                        () -> context.lifecycle().unresolvedReferences(node, change),
                        read -> read.gaps().stream().allMatch(gap -> gap.category() == Gap.Category.UNSUPPORTED))
                .last();
        if (found.value().isPresent() || mayHaveReferences(change)) {
            found.gaps()
                    .forEach(gap -> context.tracker()
                            .addUnverified(gap.withMessage("Not verified that node " + node
                                    + " can resolve its references to config providers: " + gap.describe() + ".")));
        }
        return new TreeMap<>(found.orElse(Map.of()));
    }

    /** A lifecycle that cannot check references may still know that the node has no config provider. */
    private boolean mayHaveReferences(ConfigChange change) {
        String key = BrokerKeys.CONFIG_PROVIDERS;
        return change.set().containsKey(key)
                || change.set().values().stream().anyMatch(BrokerKeys::hasVariable)
                || context.lifecycle()
                        .nextStart(node, Set.of(key))
                        .value()
                        .map(next -> next.settings().containsKey(key)
                                || next.unreadable().containsKey(key))
                        .orElse(true);
    }
}
