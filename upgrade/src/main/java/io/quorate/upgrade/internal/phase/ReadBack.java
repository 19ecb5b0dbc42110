// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.FileValues;
import io.quorate.upgrade.plan.internal.PinRules;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.apache.kafka.common.KafkaException;

/**
 * Compares the settings and the release that nodes report with those that a roll should have given them. The run asks for one node's
 * {@link #describeDifferences}, for example after its restart or to decide whether it needs one. At the end of a start or a rollback, it checks all
 * nodes with {@link #requireRollInEffect}. Without this, a run would succeed although the lifecycle edited a file that Kafka does not read, or
 * something undid the change.
 *
 * <p>Beside the value in effect, a broker reports the text that it read from its file when it started. That text is compared, so neither
 * Kafka's parsing nor a dynamic value causes a false difference. What cannot be compared, such as a password, only causes a warning.
 * So do settings of the plan that a rollback could not restore, and values that the operator chose after a restore.
 */
public final class ReadBack {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    /** Kafka fills in each of these keys from the other, so a broker can report one that was removed from its file. */
    private static final Set<String> NODE_ID_KEYS = Set.of("broker.id", "node.id");

    private final RunContext context;
    private final Roll roll;
    private final IntFunction<ConfigChange> expectedChanges;

    /** For each thing that could not be verified, the nodes concerned. Each entry becomes one warning. */
    private final Map<String, Set<Integer>> nodesByUnverifiedItem = new TreeMap<>();

    /** Every other unverified item is one that the node or the lifecycle has no way to report. */
    private final Map<String, Problem.Kind> kindsOfFailedReads = new TreeMap<>();

    /** For each warning that another value takes precedence over a new setting, the nodes concerned. */
    private final Map<String, Set<Integer>> nodesByOverrideWarning = new TreeMap<>();

    /** For each description of settings that a rollback has not restored, the nodes concerned. */
    private final Map<String, Set<Integer>> nodesByRemainingSettings = new TreeMap<>();

    /** Expects the plan's settings, or the journaled previous ones if the roll is an undo roll. */
    ReadBack(RunContext context, Roll roll) {
        this(
                context,
                roll,
                node -> roll.purpose() == Roll.Purpose.BACK
                        ? PreviousSettings.ofCurrentCall(context, node).knownValues()
                        : context.plan().change(roll, node));
    }

    /** Expects the given change on each node. This is for a migration, whose changes are not in the context's plan. */
    public ReadBack(RunContext context, Roll roll, IntFunction<ConfigChange> expectedChanges) {
        this.context = context;
        this.roll = roll;
        this.expectedChanges = expectedChanges;
    }

    /** Describes the settings that are proven to differ. A node that cannot be asked now has none, so an empty list proves nothing. */
    public List<String> describeDifferences(int nodeId) {
        try {
            return hasSettingsToCompare(nodeId) && context.gateway().answers(nodeId, PROBE_TIMEOUT)
                    ? compareSettings(nodeId)
                    : List.of();
        } catch (KafkaException _) {
            return List.of();
        }
    }

    /**
     * Ends the run if a node of the roll reports another release or other settings than expected, or cannot be read in time. Otherwise
     * warns of new settings that are overridden, and of everything that could not be verified.
     */
    void requireRollInEffect() {
        Map<Integer, List<String>> differencesByNode = new TreeMap<>();
        context.awaitResolved(
                "every node to report its settings",
                context.settings().gateTimeout(),
                () -> roll.steps().stream()
                        .filter(step -> !differencesByNode.containsKey(step.nodeId()))
                        .flatMap(step -> tryToCollectDifferences(step.nodeId(), differencesByNode).stream())
                        .toList());
        List<String> reasons = new ArrayList<>();
        differencesByNode.forEach((node, differences) -> {
            roll.version().flatMap(release -> checkRelease(node, release)).ifPresent(reasons::add);
            reasons.addAll(differences);
        });
        if (!reasons.isEmpty()) {
            reasons.add("Something changed these nodes during the run. Repeat the call: it restarts them again.");
            throw RunStoppedException.blocked(Problem.Kind.CONFLICT, reasons);
        }
        if (roll.purpose() != Roll.Purpose.BACK) {
            new UnverifiedListeners(context.plan(), context.gateway(), context.journal(), roll)
                    .reportTo(this::noteUnverified);
        }
        nodesByOverrideWarning.forEach(
                (text, nodes) -> context.tracker().warn("On " + Text.named("node", nodes) + ", " + text + "."));
        nodesByRemainingSettings.forEach((settings, nodes) -> context.tracker()
                .warn("The rollback did not restore these settings of the plan on " + Text.named("node", nodes) + ": "
                        + settings + ". Their previous values are unknown, or restoring them could undo a later change."
                        + " Start a restart that sets the values that you want."));
        nodesByUnverifiedItem.forEach((item, nodes) -> context.tracker()
                .warnOfUnverified(
                        kindsOfFailedReads.getOrDefault(item, Problem.Kind.UNSUPPORTED),
                        RunProblems.nodes(nodes),
                        "Not verified on " + Text.named("node", nodes) + ": " + item + "."));
    }

    /** Puts the node's differences into the map and collects its warnings, or returns why the node has to be asked again. */
    private Optional<Problem> tryToCollectDifferences(int nodeId, Map<Integer, List<String>> differencesByNode) {
        Set<String> keys = Changes.keys(expectedChange(nodeId));
        try {
            List<String> differences = hasSettingsToCompare(nodeId) ? compareSettings(nodeId) : List.of();
            if (context.plan().brokerIds().contains(nodeId)) {
                noteOverrides(nodeId);
            } else if (!keys.isEmpty()) {
                noteUnverified(
                        nodeId, Text.and(keys) + ", because a dedicated controller cannot be asked for its settings");
            }
            noteUnknownPreviousValues(nodeId);
            noteSettingsThatRemain(nodeId);
            differencesByNode.put(nodeId, differences);
        } catch (KafkaException e) {
            // A denied or unsupported read will not succeed later, so it only causes a warning. Any other failure,
            // including a failed login, is tried again.
            if (AdminErrors.isFailedLogin(e)
                    || !Set.of(AdminErrors.Kind.DENIED, AdminErrors.Kind.UNSUPPORTED)
                            .contains(AdminErrors.classify(e))) {
                return Optional.of(AdminErrors.problem(RunProblems.node(nodeId), e)
                        .withMessage("could not read the settings of node " + nodeId + ": " + AdminErrors.reason(e)));
            }
            String item = "the settings, because they could not be read: " + AdminErrors.reason(e);
            noteUnverified(nodeId, item);
            kindsOfFailedReads.put(
                    item, AdminErrors.problem(RunProblems.node(nodeId), e).kind());
            differencesByNode.put(nodeId, List.of());
        }
        return Optional.empty();
    }

    private boolean hasSettingsToCompare(int nodeId) {
        return context.plan().brokerIds().contains(nodeId)
                && !expectedChange(nodeId).isEmpty();
    }

    private ConfigChange expectedChange(int nodeId) {
        return expectedChanges.apply(nodeId);
    }

    /** Reads the broker's settings and describes those that differ. Collects a warning for each value that cannot be compared. */
    private List<String> compareSettings(int nodeId) {
        ConfigChange expectedChange = expectedChange(nodeId);
        FileValues reported = context.gateway().staticSettings(nodeId, Changes.keys(expectedChange));
        List<String> differences = new ArrayList<>();
        Map<String, Set<String>> unverifiedKeysByReason = new TreeMap<>();
        for (String key : Changes.keys(expectedChange)) {
            String expected = expectedChange.set().get(key);
            Optional<String> found = reported.valueOrHidden(key);
            // A key that the roll removes must be absent. A key that it sets must be present, with that value.
            if (expected == null
                    ? found.isPresent() && !NODE_ID_KEYS.contains(key)
                    : found.isEmpty() || differsOrNoteUnverified(key, expected, found.get(), unverifiedKeysByReason)) {
                String difference = "Node " + nodeId + " runs with " + describeSetting(key, found) + ", expected "
                        + describeSetting(key, Optional.ofNullable(expected)) + ".";
                if (isChosenAfterRestore(nodeId, key, found)) {
                    context.tracker().warn(difference + " That edit was made after its restore, so it stays.");
                } else {
                    differences.add(difference);
                }
            }
        }
        unverifiedKeysByReason.forEach((reason, keys) ->
                noteUnverified(nodeId, "the value of " + eachOf(keys) + ", which is set but " + reason));
        return differences;
    }

    private boolean isChosenAfterRestore(int nodeId, String key, Optional<String> reported) {
        return roll.purpose() == Roll.Purpose.BACK
                && new SettingsUndo(context, nodeId).isRestored()
                && RestoredValues.read(context, nodeId).isChosenByOperator(key, reported);
    }

    private static String eachOf(Collection<String> keys) {
        return Text.plural(keys.size(), "", "each of ") + Text.and(keys);
    }

    /**
     * Whether the values are proven to differ. If they cannot be compared, because one is hidden or the expected one refers to a variable,
     * returns false and adds the key to the map, under that reason.
     */
    private static boolean differsOrNoteUnverified(
            String key, String expected, String found, Map<String, Set<String>> unverifiedKeysByReason) {
        if (normalize(expected).equals(normalize(found)) && !found.equals(Secrets.HIDDEN)) {
            return false;
        }
        if (found.equals(Secrets.HIDDEN) || expected.equals(Secrets.HIDDEN)) {
            unverifiedKeysByReason
                    .computeIfAbsent("not disclosed", reason -> new TreeSet<>())
                    .add(key);
        } else if (BrokerKeys.hasVariable(expected)) {
            unverifiedKeysByReason
                    .computeIfAbsent("refers to a variable", reason -> new TreeSet<>())
                    .add(key);
        } else {
            return true;
        }
        return false;
    }

    /** Kafka ignores white space around a value and around the commas of a list. */
    private static String normalize(String value) {
        return value.strip().replaceAll("\\s*,\\s*", ",");
    }

    private static String describeSetting(String key, Optional<String> value) {
        return value.map(text -> key + "=" + (Secrets.isSecret(key, text) ? Secrets.HIDDEN : text))
                .orElse(key + " not set");
    }

    /** Collects a warning for each new setting that is in the file but has no effect, because another value takes precedence. */
    private void noteOverrides(int nodeId) {
        Set<String> keys = new TreeSet<>(expectedChange(nodeId).set().keySet());
        // PinUpdates reports the retention and roll times that have no effect.
        keys.removeIf(PinRules::isRetentionOrRollTime);
        if (roll.purpose() != Roll.Purpose.BACK && !keys.isEmpty()) {
            context.gateway()
                    .overriddenSettings(nodeId, keys)
                    .forEach((key, other) -> nodesByOverrideWarning
                            .computeIfAbsent(
                                    key + " has no effect, because " + other + " takes precedence",
                                    _ -> new TreeSet<>())
                            .add(nodeId));
        }
    }

    /** After an undo roll, collects a warning for the keys whose previous values are unknown and so could not be compared. */
    private void noteUnknownPreviousValues(int nodeId) {
        if (roll.purpose() == Roll.Purpose.BACK
                && context.journal().nodesWithStopIntent().contains(nodeId)) {
            Collection<String> keys = new PreviousSettings(context, nodeId).unknownKeys();
            if (!keys.isEmpty()) {
                noteUnverified(nodeId, "the restored value of " + eachOf(keys) + ", which the node does not disclose");
            }
        }
    }

    /** After an undo roll, collects a warning for the plan's keys that it had no previous values for, with the values in use. */
    private void noteSettingsThatRemain(int nodeId) {
        if (roll.purpose() != Roll.Purpose.BACK || !context.plan().request().changesSettings()) {
            return;
        }
        ConfigChange change = context.plan().change(nodeId);
        Set<String> keys = Changes.keys(change);
        boolean wasRestarted = context.journal().nodesWithStopIntent().contains(nodeId);
        // A rollback whose journal has no such mark has no previous values either.
        if (context.journal().runValue(RunJournal.SETTINGS_REMAIN).isEmpty()) {
            PreviousSettings previous = new PreviousSettings(context, nodeId);
            if (!wasRestarted
                    || previous.restoreObstacle().isPresent()
                    || !previous.knownValues().isEmpty()
                    || !previous.unknownKeys().isEmpty()) {
                return;
            }
        }
        if (keys.isEmpty()) {
            return;
        }
        FileValues reported = readIfPossible(nodeId, keys);
        // A node that needed no restart may never have been upgraded, so it is named only for a value of the plan.
        List<String> settings = keys.stream()
                .filter(key -> wasRestarted
                        || reported.isKnownAs(
                                key, Optional.ofNullable(change.set().get(key))))
                .map(key -> reported.isKnown(key) ? describeSetting(key, reported.valueIfSet(key)) : key)
                .toList();
        if (!settings.isEmpty()) {
            nodesByRemainingSettings
                    .computeIfAbsent(Text.and(settings), _ -> new TreeSet<>())
                    .add(nodeId);
        }
    }

    /** The warning names the keys even if their values cannot be read. */
    private FileValues readIfPossible(int nodeId, Set<String> keys) {
        try {
            return context.plan().brokerIds().contains(nodeId)
                    ? context.gateway().staticSettings(nodeId, keys)
                    : FileValues.UNKNOWN;
        } catch (KafkaException _) {
            return FileValues.UNKNOWN;
        }
    }

    /**
     * Describes the node's release if it is not the expected one. The lifecycle may know the exact release. If it does not, at most the
     * release line is compared, which is all that Kafka reveals, and a warning is collected.
     */
    private Optional<String> checkRelease(int nodeId, KafkaVersion release) {
        Optional<KafkaVersion> exact = context.status(nodeId).version();
        Optional<DetectedVersion> detected = exact.isPresent()
                ? Optional.empty()
                : Optional.ofNullable(context.gateway().versions(Set.of(nodeId)).get(nodeId))
                        .filter(found -> found.line().isPresent());
        if (exact.isEmpty()) {
            noteUnverified(
                    nodeId,
                    (detected.isEmpty() ? "the release" : "the patch release")
                            + ", because neither Kafka nor the lifecycle reports it");
        }
        return exact.filter(found -> !found.equals(release))
                .map(Object::toString)
                .or(() -> detected.filter(found -> !found.line().equals(Optional.of(release.line())))
                        .map(DetectedVersion::describe))
                .map(found -> "Node " + nodeId + " runs " + found + ", expected " + release + ".");
    }

    private void noteUnverified(int nodeId, String item) {
        nodesByUnverifiedItem.computeIfAbsent(item, key -> new TreeSet<>()).add(nodeId);
    }
}
