// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.bugs.StaleCordon;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.MetadataSupport;
import io.quorate.upgrade.plan.internal.Observations;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.plan.internal.waves.ClusterNodes;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseTable;
import io.quorate.upgrade.version.internal.PathQuery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Makes the preflight findings {@code NEXT_START} and {@code DATA_LOSS}. Without them, a restart could apply an edit that nobody reviewed,
 * or delete records without consent.
 *
 * <ul>
 *   <li>{@code NEXT_START} reports what a restart changes besides the request: pending edits in a node's file or pod template, another
 *       release, and directories that no persistent volume holds.
 *   <li>{@code DATA_LOSS} reports the records and replicas that would be lost, through those changes or through the request itself.
 * </ul>
 *
 * <p>{@link Preflight} calls it for every plan. During a run, {@code StartVerdict} repeats the preflight to judge the next start of a
 * single node.
 */
final class NextStartChecks {

    private final UpgradeSurvey survey;
    private final UpgradeRequest request;
    private final RestartedSettings settings;
    private final EphemeralStorage storage;

    /**
     * The nodes to restart that are already stopped. These checks must not delay their start, so if there is one, {@code NEXT_START} at
     * most warns. So does {@code DATA_LOSS}, with the exceptions in {@link #checkDataLoss}. The run then still refuses a harmful stop or
     * start.
     */
    private final List<Integer> stoppedNodes;

    /** Maps the text of each unrequested change to the nodes that it affects. */
    private final Map<String, Set<Integer>> unrequestedChanges = new LinkedHashMap<>();

    /** Maps each note on what could not be checked to the nodes that it is about. */
    private final Map<String, Set<Integer>> uncheckedNotes = new LinkedHashMap<>();

    private final Map<String, Gap> gapsByNote = new HashMap<>();

    private final Set<String> advice = new LinkedHashSet<>();

    /** Whether a node that the run stops would start with a release that cannot read the cluster's metadata. */
    private boolean hasUnusableRelease;

    private boolean hasRejectedValue;

    /** Takes the settings that include the pending edits. */
    NextStartChecks(UpgradeSurvey survey, UpgradeRequest request, RestartedSettings settings) {
        this.survey = survey;
        this.request = request;
        this.settings = settings;
        this.storage = EphemeralStorage.find(survey, request, settings);
        this.stoppedNodes = new ClusterNodes(settings.roles())
                .restartedBy(request).stream()
                        .filter(nodeId -> SurveyedNodes.isStopped(survey, nodeId))
                        .toList();
    }

    /**
     * Adds the two findings, each only if there is something to report.
     *
     * @param requestedSettings the settings after the request alone, without the pending edits
     */
    void check(Findings findings, RestartedSettings requestedSettings, ReleaseTable table) {
        for (int node : new ClusterNodes(settings.roles()).restartedBy(request)) {
            Observed<NextStart> next = survey.nextStarts().get(node);
            if (next != null) {
                next.value().flatMap(NextStart::release).ifPresent(release -> checkNextRelease(node, release, table));
                noteUncheckedSettings(node, next);
            }
        }
        settings.pendingEdits()
                .forEach((node, edit) -> addUnrequestedChange(
                        node,
                        "also starts with the pending edits of its configuration (" + edit.describe() + ")",
                        "A rollback does not undo a pending edit."));
        addRejectedValues(requestedSettings);
        storage.discardedDirectories()
                .forEach(
                        (node, dirs) -> addUnrequestedChange(
                                node,
                                "loses " + Text.and(dirs) + " in its restart, because no persistent volume holds that",
                                "A node without its data has to copy it again, and a controller of a dynamic quorum loses its vote."));
        checkDataLoss(findings, requestedSettings);
        addNextStartFinding(findings);
    }

    private void addRejectedValues(RestartedSettings requestedSettings) {
        settings.nextStarts().forEach((node, next) -> {
            for (String text : PendingEdits.describeUnparsableValues(
                    next,
                    requestedSettings.changeFor(node),
                    request.target(),
                    survey.versions().get(node))) {
                hasRejectedValue = true;
                addUnrequestedChange(node, text, PendingEdits.UNPARSABLE_REMEDY);
            }
        });
        // CONFIGS fails for a directory that the request removes, but only warns of a pending edit.
        for (int node : settings.pendingEdits().keySet()) {
            if (requestedSettings.removedCordonedDirs(node).isEmpty()) {
                for (String dir : settings.removedCordonedDirs(node)) {
                    hasRejectedValue = true;
                    addUnrequestedChange(
                            node, EffectChecks.describeRemovalOfCordonedDir(dir), StaleCordon.REMEDY + ".");
                }
            }
        }
    }

    private void addNextStartFinding(Findings findings) {
        List<Observation> lines = new ArrayList<>(Observations.plain(EffectChecks.describeRemarks(unrequestedChanges)));
        uncheckedNotes.forEach((note, nodes) -> {
            // A note without a gap is about settings that the broker or the lifecycle does not report.
            Problem failure =
                    gapsByNote.getOrDefault(note, new Gap(new Subject.Cluster(), Gap.Category.UNSUPPORTED, note));
            EffectChecks.describeRemarks(Map.of(note, nodes))
                    .forEach(text -> lines.add(Observations.plain(text).causedBy(failure)));
        });
        if (!uncheckedNotes.isEmpty()) {
            advice.add(
                    "The run notices such an edit only after the broker has started with it, which can be too late for its records.");
        }
        // An unusable release cannot be overridden. A value that Kafka rejects can, because a start script may replace
        // it.
        // While a node is down, both only warn.
        if (hasUnusableRelease && stoppedNodes.isEmpty()) {
            findings.addImpossible(PreflightCheck.NEXT_START, lines, String.join(" ", advice));
        } else if (hasRejectedValue && stoppedNodes.isEmpty()) {
            findings.addFailed(PreflightCheck.NEXT_START, lines, String.join(" ", advice));
        } else if (!unrequestedChanges.isEmpty()) {
            findings.addWarning(PreflightCheck.NEXT_START, lines, String.join(" ", advice));
        } else if (!uncheckedNotes.isEmpty()) {
            findings.addNote(PreflightCheck.NEXT_START, lines, String.join(" ", advice));
        }
    }

    private void addUnrequestedChange(int node, String text, String remedy) {
        EffectChecks.addRemark(unrequestedChanges, node, text);
        advice.add(remedy);
    }

    /** Reports a node that would start with another release than it runs, and whether that release can read the cluster's metadata. */
    private void checkNextRelease(int node, KafkaVersion nextRelease, ReleaseTable table) {
        Optional<DetectedVersion> running =
                Optional.ofNullable(survey.versions().get(node));
        boolean isStoppedByRun = settings.nextStarts().containsKey(node);
        // Compare the exact releases, or the minor releases if the running one is known only that far. An unknown
        // running release counts as kept.
        boolean keepsRelease = running.flatMap(known -> known.exact()
                        .map(nextRelease::equals)
                        .or(() -> known.line().map(nextRelease.line()::equals)))
                .orElse(true);
        // If the run stops the node for an upgrade, it installs the target, whatever the node would start with now.
        if (keepsRelease || (isStoppedByRun && request.target().isPresent())) {
            return;
        }
        Optional<String> obstacle = survey.era() == Era.KRAFT
                ? MetadataSupport.kraftObstacle(
                        nextRelease,
                        survey.state()
                                .features()
                                .value()
                                .map(ClusterFeatures::finalized)
                                .orElse(Map.of()),
                        table)
                : MetadataSupport.zooKeeperObstacle(
                        nextRelease,
                        Optional.ofNullable(settings.brokers().get(node))
                                .flatMap(broker -> broker.after().strongestValue("inter.broker.protocol.version"))
                                .flatMap(protocol ->
                                        PathQuery.protocolLine(protocol.value().strip())));
        hasUnusableRelease |= isStoppedByRun && obstacle.isPresent();
        addUnrequestedChange(
                node,
                "runs " + running.orElseThrow().describe() + ", but would start with " + nextRelease
                        + obstacle.map(why -> ", which " + why).orElse(""),
                obstacle.isPresent()
                        ? MetadataSupport.REMEDY
                        : "Only a plan with that release as its target checks the path to it, and can be rolled back.");
    }

    /** Notes what could not be checked for pending edits: the node's next start, its running settings, or single keys. */
    private void noteUncheckedSettings(int node, Observed<NextStart> next) {
        next.gaps().forEach(gap -> {
            String note = "was not checked for pending edits (" + gap.cause() + ")";
            gapsByNote.putIfAbsent(note, gap);
            EffectChecks.addRemark(uncheckedNotes, node, note);
        });
        // Without a next start there are only the gaps above, and the settings of dedicated controllers are not
        // compared.
        if (next.value().isEmpty() || !settings.brokers().containsKey(node)) {
            return;
        }
        if (!survey.brokerSettings().containsKey(node)) {
            EffectChecks.addRemark(
                    uncheckedNotes, node, "was not checked for pending edits (it does not report its settings)");
            return;
        }
        Map<String, Set<String>> keysByReason = new TreeMap<>();
        next.value()
                .get()
                .unreadable()
                .forEach((key, why) ->
                        keysByReason.computeIfAbsent(why, _ -> new TreeSet<>()).add(key));
        keysByReason.forEach((why, names) -> EffectChecks.addRemark(
                uncheckedNotes,
                node,
                "was not checked for pending edits"
                        + (names.containsAll(PendingEdits.COMPARED_KEYS) ? "" : " of " + Text.list(names, 3)) + " ("
                        + why
                        + ")"));
    }

    /** Adds the {@code DATA_LOSS} finding if the new settings, or storage that is not persistent, would lose records or replicas. */
    private void checkDataLoss(Findings findings, RestartedSettings requestedSettings) {
        Map<Observation, Set<String>> losses = new LinkedHashMap<>(new SettingRisks(survey, settings).losses());
        List<String> remedies = new ArrayList<>();
        if (!losses.isEmpty()) {
            String keepValueAdvice = settings.pendingEdits().isEmpty()
                    ? "Keep the old value"
                    : "Restore the old value in the nodes' files or manifests";
            remedies.add((settings.startBugs().isEmpty()
                            ? keepValueAdvice
                            : "Follow the advice of the configs check on " + Text.and(settings.startBugs()))
                    + ", or first protect these topics with their own config or by moving their replicas.");
        }
        if (!storage.topicsByLoss().isEmpty()) {
            losses.putAll(storage.topicsByLoss());
            remedies.add(
                    "First get this data onto a persistent volume, for example by replicating it to nodes that have one.");
        }
        if (losses.isEmpty()) {
            return;
        }
        List<Observation> lines = new ArrayList<>();
        losses.forEach((loss, topics) -> lines.add(loss.affecting(topics)));
        remedies.add("To accept this, add override(PreflightCheck.DATA_LOSS, reason) to the request.");
        // A loss fails the check. The exception is a plan that has to start a stopped node, which only warns. But that
        // plan fails too if the request itself causes a loss, or if it overrides the check: only a failed finding
        // carries the override.
        if (stoppedNodes.isEmpty()
                || request.overrides().containsKey(PreflightCheck.DATA_LOSS)
                || !new SettingRisks(survey, requestedSettings).losses().isEmpty()) {
            findings.addFailed(PreflightCheck.DATA_LOSS, lines, String.join(" ", remedies));
        } else {
            findings.addWarning(
                    PreflightCheck.DATA_LOSS,
                    lines,
                    "The run is blocked before such a stop. It starts " + Text.named("node", stoppedNodes)
                            + " unless that start would delete records too. " + String.join(" ", remedies));
        }
    }
}
