// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.bugs.StartSettings;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.upgrade.internal.run.HostWait;
import io.quorate.upgrade.internal.run.NodeUpdate;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.FileValues;
import io.quorate.upgrade.plan.internal.PendingEdits;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;

/**
 * Judges whether the values that a broker starts with delete records. It compares them with a {@link StartReference}, and asks
 * {@link StartVerdict} about the difference. There are two sources of those values:
 *
 * <ul>
 *   <li>Its file, in {@link #obstaclesToStart}. Every start passes this check, except that of a broker which a forward roll has just
 *       stopped and updated, because {@link NextStartCheck} has judged its file before the stop. What cannot be read holds up no start.
 *       The file must also pass the {@link ReferenceCheck}.
 *   <li>The started broker, in {@link #afterStart}. That finds what the lifecycle could not read, and leads to an {@link UrgentStop}.
 * </ul>
 */
public record StartCheck(RunContext context, Roll roll, int node) {

    /** The values of a start, and the keys in which they differ from a reference without having been judged before. */
    private record Difference(FileValues values, StartReference reference, ConfigChange edit) {
        String describe() {
            return "settings that " + reference.describeDifference() + " (" + edit.describe() + ")";
        }
    }

    private record Loss(Difference difference, StartVerdict verdict) {}

    /** Returns why the node must not be started with its present file; nothing if it may. Never waits for the cluster. */
    public List<String> obstaclesToStart() {
        List<String> references = new ReferenceCheck(context, node).obstaclesToStart();
        if (!references.isEmpty() || !context.plan().brokerIds().contains(node)) {
            return references;
        }
        try {
            return findObstaclesInFile();
        } catch (KafkaException e) {
            warnOfUnjudgedFile(AdminErrors.reason(e));
            return List.of();
        }
    }

    /** Like {@link #obstaclesToStart}, for a caller that will not check the started broker, and so could not stop it again. */
    public List<String> obstaclesToUnwatchedStart() {
        return hasRejectedStart()
                ? List.of("Broker " + node + " stays down, because its last start had settings that delete records."
                        + " Correct its configuration, then repeat the call.")
                : obstaclesToStart();
    }

    /** Starts a node that a later step of the run will check, without a journal entry. A broker that is held back only causes a warning. */
    public void startOrWarn() {
        List<String> obstacles = obstaclesToStart();
        if (obstacles.isEmpty()) {
            new HostWait(context, node).startWithRetries();
        } else {
            context.tracker().warn(String.join(" ", obstacles));
        }
    }

    /** Whether the broker has started with settings that delete records, and no later start of it has been accepted. */
    boolean hasRejectedStart() {
        return NodeRoller.hasRejectedStart(context, node);
    }

    private List<String> findObstaclesInFile() {
        FileValues fileValues =
                context.readNextStart(node).map(FileValues::validIn).orElse(FileValues.UNKNOWN);
        List<Difference> differences = findDifferences(fileValues);
        DynamicConfigsCheck dynamicConfigs = new DynamicConfigsCheck(context, roll);
        Map<String, String> lostValues = dynamicConfigs.findValuesLostAgain(node, fileValues);
        if (differences.isEmpty() && lostValues.isEmpty()) {
            return List.of();
        }
        Optional<BrokerSettings> settings = readOrAssumeSettings();
        Optional<ClusterState> state = settings.flatMap(_ -> RequiredReads.tryOnce(
                                () -> Observed.present(context.gateway().observeAll()))
                        .value())
                .filter(observed -> observed.topics().value().isPresent());
        if (state.isEmpty()) {
            warnOfUnjudgedFile("the cluster could not be read");
            return List.of();
        }
        Optional<Loss> loss = findLoss(differences, state.get(), settings.orElseThrow());
        if (loss.isPresent() || lostValues.isEmpty()) {
            return loss.map(this::explainRefusedStart).orElse(List.of());
        }
        return dynamicConfigs.obstaclesToStart(
                node, lostValues, withStaticValues(settings.orElseThrow(), fileValues), state.get());
    }

    /** Kafka does not describe a broker that is down. Another one shows the cluster's defaults, but its own dynamic values do not count. */
    private Optional<BrokerSettings> readOrAssumeSettings() {
        Map<Integer, BrokerSettings> online =
                RequiredReads.tryOnce(context.gateway()::brokerSettings).orElse(Map.of());
        return Optional.ofNullable(online.get(node))
                .or(() -> online.values().stream()
                        .findFirst()
                        .map(other -> StartSettings.withoutValuesAt(
                                other, Source.DYNAMIC_BROKER, other.values().keySet())));
    }

    private void warnOfUnjudgedFile(String cause) {
        context.tracker().report("The settings of broker " + node + " are judged only after its start: " + cause);
    }

    private List<String> explainRefusedStart(Loss loss) {
        boolean isRequested = NodeUpdate.isForward(roll)
                && !Collections.disjoint(
                        Changes.keys(ownChange()),
                        Changes.keys(loss.difference().edit()));
        String adviceOnRequest = isRequested
                ? " If the request's own change is the cause, call start with a new plan that corrects it, or call rollBack(plan)."
                : "";
        return List.of(
                "Broker " + node + " was not started, because it would delete records with "
                        + loss.difference().describe() + ".",
                loss.verdict()
                        .describeLosses("Correct its configuration, or set the longer value on these topics. Then"
                                + " repeat the call, which starts it." + adviceOnRequest),
                new LossConsent(context.plan(), context.journal()).adviceOnAcceptingLoss());
    }

    /** Reads what the running broker has started with, and judges it as in {@link #afterStart(FileValues)}. */
    void afterStart() {
        afterStart(readLoadedValues());
    }

    /** The static values that the running broker reports; none for a dedicated controller, or if it refuses this client. */
    FileValues readLoadedValues() {
        return context.plan().brokerIds().contains(node)
                ? NextStartCheck.readLoadedSettings(context, node, PendingEdits.COMPARED_KEYS)
                : FileValues.UNKNOWN;
    }

    /**
     * Stops the broker and ends the run if it has started with values that delete records. Otherwise warns of unexpected values, and
     * journals the start as accepted. It runs before the broker gets its leaderships back, because followers delete what their leader has
     * deleted.
     */
    void afterStart(FileValues loaded) {
        if (loaded.isNothingKnown()) {
            if (context.plan().brokerIds().contains(node)) {
                context.tracker()
                        .report("Not verified which settings broker " + node
                                + " started with, because its configs could not be read");
            }
            return;
        }
        for (Difference harmless : stopIfRecordsAreDeleted(loaded)) {
            ConfigChange unexpected = withoutOwnChange(harmless);
            if (!unexpected.isEmpty()) {
                context.tracker()
                        .warn("Broker " + node + " started with "
                                + new Difference(loaded, harmless.reference(), unexpected).describe()
                                + ". A rollback does not undo them.");
            }
        }
        // Leave the actual values in the entry, for later starts and later runs.
        RecordedSettings recorded = RecordedSettings.expected(context.journal(), node);
        if (!loaded.equals(recorded.read())) {
            recorded.writeForNoProcess(loaded);
        }
        if (!recorded.isClosed()) {
            recorded.close();
        }
    }

    /** The first half of {@link #afterStart(FileValues)}, for a broker that has not rejoined yet. Accepts no start. */
    void whileRejoining(FileValues loaded) {
        stopIfRecordsAreDeleted(loaded);
    }

    /** Returns the differences, if each is harmless or has consent. */
    private List<Difference> stopIfRecordsAreDeleted(FileValues loaded) {
        List<Difference> differences = findDifferences(loaded);
        if (differences.isEmpty()) {
            return differences;
        }
        ClusterState state = StartVerdict.readClusterState(context);
        Optional<Loss> loss = StartVerdict.readBrokerSettings(context, node)
                .flatMap(settings -> findLoss(differences, state, settings));
        if (loss.isEmpty()) {
            return differences;
        }
        Difference difference = loss.get().difference();
        // Leave the entry open and tied to no process, so that the next start is compared with the same values.
        RecordedSettings.expected(context.journal(), node)
                .writeForNoProcess(difference.reference().values());
        // The saved file may hold the edit too. Record that, or restoring it would overwrite the operator's correction.
        RecordedSettings saved = RecordedSettings.saved(context.journal(), node);
        // It was saved before a forward change.
        saved.writeForNoProcess(
                saved.read().with(NodeUpdate.isForward(roll) ? withoutOwnChange(difference) : difference.edit()));
        throw new UrgentStop(context, roll, node)
                .stopAndExplain(
                        "Broker " + node + " started with " + difference.describe() + ".",
                        loss.get().verdict(),
                        "correct its configuration");
    }

    private List<Difference> findDifferences(FileValues values) {
        if (values.isNothingKnown()) {
            return List.of();
        }
        ConfigChange judgedChange = findJudgedChange(values);
        return StartReference.findAll(context.gateway(), context.journal(), node).stream()
                .map(reference -> new Difference(
                        values,
                        reference,
                        PendingEdits.between(reference.values(), values.asNextStart(), judgedChange)))
                .filter(difference -> !difference.edit().isEmpty())
                .toList();
    }

    /**
     * Returns the part of the roll's own change that is in these values, if it needs no further verdict. A revert returns to what the
     * broker ran with a moment ago. A forward change and a rollback have been judged only if the run stopped the broker with its
     * present plan, because Kafka does not show a plan the configs of one that is down.
     */
    private ConfigChange findJudgedChange(FileValues values) {
        RecordedSettings expected = RecordedSettings.expected(context.journal(), node);
        if ((context.isRollingBack() || NodeUpdate.isForward(roll))
                && (!expected.isOpen() || expected.precedesCorrectedPlan() || hasRejectedStart())) {
            return ConfigChange.NONE;
        }
        FileValues intended = FileValues.writtenBy(ownChange());
        Set<String> differingKeys =
                Changes.keys(PendingEdits.between(intended, values.asNextStart(), ConfigChange.NONE));
        return Changes.unchecked(Map.of(), intended.without(differingKeys).knownKeys());
    }

    private ConfigChange withoutOwnChange(Difference difference) {
        return PendingEdits.between(
                difference.reference().values(), difference.values().asNextStart(), ownChange());
    }

    private ConfigChange ownChange() {
        return context.nodeUpdate().settingsChangedByRoll(context, node, roll);
    }

    /** Returns the first difference that deletes records without consent. {@code settings} supplies the dynamic values and the defaults. */
    private Optional<Loss> findLoss(List<Difference> differences, ClusterState state, BrokerSettings settings) {
        return differences.stream()
                .map(difference -> new Loss(
                        difference,
                        StartVerdict.ofStart(
                                context,
                                roll,
                                difference.reference().limitToSharedTopics(state, node),
                                new StartVerdict.Start(
                                        node,
                                        settingsWithoutEdit(difference, settings),
                                        difference.values().asNextStart()))))
                .filter(loss -> !new LossConsent(context.plan(), context.journal()).covers(loss.verdict()))
                .findFirst();
    }

    /** The edited keys, and those that the start does not show, get the values of the reference. */
    private static BrokerSettings settingsWithoutEdit(Difference difference, BrokerSettings settings) {
        FileValues unedited = difference.values().without(Changes.keys(difference.edit()));
        return withStaticValues(settings, difference.reference().values().with(unedited));
    }

    private static BrokerSettings withStaticValues(BrokerSettings settings, FileValues values) {
        Map<String, Optional<ConfigValue>> staticValues = new TreeMap<>();
        values.forEach((key, value) ->
                staticValues.put(key, value.map(text -> new ConfigValue(text, Source.STATIC_BROKER))));
        return settings.withEdits(Source.STATIC_BROKER, staticValues);
    }
}
