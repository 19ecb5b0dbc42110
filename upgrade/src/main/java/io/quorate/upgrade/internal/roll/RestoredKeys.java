// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.internal.config.BrokerKeys;
import io.quorate.upgrade.internal.run.HostWait;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.PendingEdits;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Puts the keys that a run has changed back from a node's saved configuration file, and leaves every other line as it is now.
 * {@code SettingsUndo} uses it if the lifecycle can do that, and otherwise {@link RestoredFile}.
 *
 * <p>The copy can hold a pending edit that the run's change replaced, such as a shorter retention. The node never ran with that, so its
 * previous values win wherever the restored file shows other ones.
 *
 * @param previousValues the values that the node ran with, where they are known and can be written for this node alone
 */
public record RestoredKeys(RunContext context, int node, ConfigChange previousValues) {
    /**
     * Restores the keys. It can be repeated after a crash.
     *
     * @param keptValues the values that the node gets instead of those in the copy
     * @return false if the lifecycle has no such copy
     */
    public boolean restore(String copyName, Set<String> changedKeys, ConfigChange keptValues) {
        Set<String> keys = new TreeSet<>(changedKeys);
        keys.removeAll(Changes.keys(keptValues));
        RestoredFile file = new RestoredFile(context, node);
        try {
            if (!context.lifecycle().restoreKeys(context.journal().fence(), node, copyName, keys)) {
                return false;
            }
        } catch (FencedException e) {
            throw e;
        } catch (LifecycleException e) {
            // The caller starts the node after this failure, and the keys may have been restored all the same.
            new HostWait(context, node).awaitKnownStatus();
            file.writeCorrections(undoOfPendingEdits(keys, context.plan().change(node)));
            throw e;
        }
        file.writeCorrections(Changes.merge(undoOfPendingEdits(keys, ConfigChange.NONE), keptValues));
        return true;
    }

    /** Returns the previous value of each key for which the file has neither that nor the tolerated one. A reference stays. */
    private ConfigChange undoOfPendingEdits(Set<String> keys, ConfigChange tolerated) {
        Map<String, Optional<String>> previous = new TreeMap<>();
        PendingEdits.writeInto(previousValues, previous);
        // A key that was not set may be that of a secret, which must not be read.
        previous.entrySet()
                .removeIf(entry -> !keys.contains(entry.getKey())
                        || (entry.getValue().isEmpty() && !PendingEdits.COMPARED_KEYS.contains(entry.getKey())));
        NextStart file = previous.isEmpty()
                ? null
                : context.readNextStart(node, Set.copyOf(previous.keySet())).orElse(null);
        if (file == null) {
            return ConfigChange.NONE;
        }
        Map<String, Optional<String>> alternatives = new TreeMap<>(previous);
        PendingEdits.writeInto(tolerated, alternatives);
        Set<String> edited = Changes.keys(PendingEdits.between(previous, file, ConfigChange.NONE));
        edited.retainAll(Changes.keys(PendingEdits.between(alternatives, file, ConfigChange.NONE)));
        edited.removeIf(key -> BrokerKeys.hasVariable(file.settings().getOrDefault(key, "")));
        Map<String, String> set = new TreeMap<>(previousValues.set());
        set.keySet().retainAll(edited);
        edited.removeAll(set.keySet());
        return ConfigChange.of(set, edited);
    }
}
