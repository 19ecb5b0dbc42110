// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.upgrade.internal.run.HostWait;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.HostLimits;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.FileValues;
import io.quorate.upgrade.plan.internal.PendingEdits;
import java.util.List;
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
 * previous values win wherever the restored file shows other ones. If a host's file cannot be read, the retention that the node ran with is
 * written without a comparison.
 *
 * @param previousValues the values that the node ran with, where they are known and can be written for this node alone
 * @param mayBeResolved whether one of those values may have been resolved from a reference to a config provider
 */
public record RestoredKeys(RunContext context, int node, ConfigChange previousValues, boolean mayBeResolved) {
    private static final Set<String> RETENTION_LIMITS = Set.of("retention.ms", "retention.bytes");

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
            file.writeCorrections(Changes.merge(
                    undoOfPendingEdits(keys, context.plan().change(node)), unreadableRetention(keys, keptValues)));
            throw e;
        }
        ConfigChange corrections =
                Changes.merge(undoOfPendingEdits(keys, ConfigChange.NONE), unreadableRetention(keys, keptValues));
        file.writeCorrections(Changes.merge(corrections, keptValues));
        return true;
    }

    /**
     * Returns those {@link #retentionBeforeRestore values} that cannot be compared with the file, and warns of them. References stay, and so
     * does a pod template, whose unreadable values are references or are shared.
     */
    private ConfigChange unreadableRetention(Set<String> keys, ConfigChange keptValues) {
        FileValues values = retentionBeforeRestore(keys, Changes.keys(keptValues));
        if (values.isNothingKnown()
                || mayBeResolved
                || context.lifecycle().swapOrder() == SwapOrder.INSTALL_STOP_START) {
            return ConfigChange.NONE;
        }
        Optional<NextStart> file = context.readNextStart(node);
        if (file.isPresent()) {
            values = values.only(key -> file.get().unreadable().containsKey(key));
        }
        if (values.isNothingKnown()) {
            return ConfigChange.NONE;
        }
        Map<String, String> references = context.lifecycle()
                .references(node, Set.copyOf(values.knownKeys()))
                .value()
                .orElse(Map.of());
        // The host would refuse to write a key that the start command overrides, and the node would stay down.
        HostLimits limits = context.lifecycle().hostLimits(node).orElse(HostLimits.NONE);
        ConfigChange change = values.without(references.keySet())
                .only(key -> limits.settingObstacle(key).isEmpty())
                .asChange();
        if (!change.isEmpty()) {
            context.tracker()
                    .warn("The file of node " + node + " could not be read, so it got the retention that it ran with: "
                            + change.describe() + ". That replaces any pending edit or placeholder of these keys.");
        }
        return change;
    }

    /** Returns the known values of the restored retention keys and, where one is not set, of the weaker synonyms that then take effect. */
    private FileValues retentionBeforeRestore(Set<String> keys, Set<String> keptKeys) {
        FileValues known = RecordedSettings.expected(context.journal(), node)
                .read()
                .without(keys)
                .with(previousValues)
                .without(keptKeys);
        Set<String> effectiveKeys = new TreeSet<>();
        for (String key : keys) {
            if (InheritedConfigs.topicKeyOf(key)
                    .filter(RETENTION_LIMITS::contains)
                    .isEmpty()) {
                continue;
            }
            List<String> synonyms = InheritedConfigs.synonyms(key);
            for (String synonym : synonyms.subList(synonyms.indexOf(key), synonyms.size())) {
                if (!known.isKnown(synonym)) {
                    break;
                }
                effectiveKeys.add(synonym);
                if (known.valueIfSet(synonym).isPresent()) {
                    break;
                }
            }
        }
        return known.only(effectiveKeys::contains);
    }

    /** Returns the previous value of each key for which the file has neither that nor the tolerated one. A reference stays. */
    private ConfigChange undoOfPendingEdits(Set<String> keys, ConfigChange tolerated) {
        FileValues allPrevious = FileValues.writtenBy(previousValues);
        // A key that was not set may be that of a secret, which must not be read.
        FileValues previous = allPrevious.only(key -> keys.contains(key)
                && (allPrevious.valueIfSet(key).isPresent() || PendingEdits.COMPARED_KEYS.contains(key)));
        NextStart file = previous.isNothingKnown()
                ? null
                : context.readNextStart(node, Set.copyOf(previous.knownKeys())).orElse(null);
        if (file == null) {
            return ConfigChange.NONE;
        }
        FileValues alternatives = previous.with(tolerated);
        Set<String> edited = Changes.keys(PendingEdits.between(previous, file, ConfigChange.NONE));
        edited.retainAll(Changes.keys(PendingEdits.between(alternatives, file, ConfigChange.NONE)));
        edited.removeIf(key -> BrokerKeys.hasVariable(file.settings().getOrDefault(key, "")));
        Map<String, String> set = new TreeMap<>(previousValues.set());
        set.keySet().retainAll(edited);
        edited.removeAll(set.keySet());
        return Changes.unchecked(set, edited);
    }
}
