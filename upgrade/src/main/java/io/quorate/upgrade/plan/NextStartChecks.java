// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Observed;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.plan.internal.MetadataSupport;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.PathQuery;
import io.quorate.upgrade.version.ReleaseTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reports what nodes would start with beside the request, and decides which losses need consent. */
final class NextStartChecks {

    private final UpgradeSurvey survey;
    private final UpgradeRequest request;
    private final RestartedSettings settings;
    private final EphemeralStorage storage;

    /** Nothing here may hold up their start. So the plan then only warns, and the run refuses the stops of the others. */
    private final List<Integer> down;

    /** The nodes of each remark. */
    private final Map<String, Set<Integer>> differences = new LinkedHashMap<>();

    private final Map<String, Set<Integer>> notes = new LinkedHashMap<>();
    private final Set<String> advice = new LinkedHashSet<>();
    private boolean cannotStart;
    private boolean cannotParse;

    /** Takes the settings with their pending edits. */
    NextStartChecks(UpgradeSurvey survey, UpgradeRequest request, RestartedSettings settings) {
        this.survey = survey;
        this.request = request;
        this.settings = settings;
        this.storage = new EphemeralStorage(survey, request, settings);
        this.down = new ClusterNodes(settings.roles())
                .restartedBy(request).stream().filter(survey::isStopped).toList();
    }

    /** Adds a finding only if there is something to say, so that other plans can still be read by earlier releases. */
    void check(Findings findings, RestartedSettings requested, ReleaseTable table) {
        for (int node : new ClusterNodes(settings.roles()).restartedBy(request)) {
            Observed<NextStart> next = survey.nextStarts().get(node);
            if (next != null) {
                next.value().flatMap(NextStart::release).ifPresent(release -> release(node, release, table));
                unreadable(node, next);
            }
        }
        settings.edits()
                .forEach((node, edit) -> differs(
                        node,
                        "also starts with the pending edits of its configuration (" + edit.describe() + ")",
                        "A rollback does not undo a pending edit."));
        settings.nextStarts().forEach((node, next) -> {
            for (String text : PendingEdits.unparsable(
                    next,
                    requested.change(node),
                    request.target(),
                    survey.versions().get(node))) {
                cannotParse = true;
                differs(node, text, PendingEdits.UNPARSABLE_REMEDY);
            }
        });
        storage.directories()
                .forEach(
                        (node, dirs) -> differs(
                                node,
                                "loses " + Text.and(dirs) + " in its restart, because no persistent volume holds that",
                                "A node without its data has to copy it again, and a controller of a dynamic quorum loses its vote."));
        losses(findings, requested);
        List<String> saw = new ArrayList<>(EffectChecks.sentences(differences));
        saw.addAll(EffectChecks.sentences(notes));
        if (!notes.isEmpty()) {
            advice.add(
                    "The run notices such an edit only after the broker has started with it, which can be too late for its records.");
        }
        if (cannotStart && down.isEmpty()) {
            findings.impossible(PreflightCheck.NEXT_START, saw, String.join(" ", advice));
        } else if (cannotParse && down.isEmpty()) {
            findings.failed(PreflightCheck.NEXT_START, saw, String.join(" ", advice));
        } else if (!differences.isEmpty()) {
            findings.warning(PreflightCheck.NEXT_START, saw, String.join(" ", advice));
        } else if (!notes.isEmpty()) {
            findings.note(PreflightCheck.NEXT_START, saw, String.join(" ", advice));
        }
    }

    private void differs(int node, String text, String remedy) {
        EffectChecks.add(differences, node, text);
        advice.add(remedy);
    }

    private void release(int node, KafkaVersion next, ReleaseTable table) {
        Optional<DetectedVersion> running =
                Optional.ofNullable(survey.versions().get(node));
        boolean isRestarted = settings.nextStarts().containsKey(node);
        boolean isSame = running.flatMap(known ->
                        known.exact().map(next::equals).or(() -> known.line().map(next.line()::equals)))
                .orElse(true);
        if (isSame || (isRestarted && request.target().isPresent())) {
            return;
        }
        Optional<String> obstacle = survey.era() == Era.KRAFT
                ? MetadataSupport.kraftObstacle(
                        next,
                        survey.state()
                                .features()
                                .value()
                                .map(ClusterFeatures::finalized)
                                .orElse(Map.of()),
                        table)
                : MetadataSupport.zooKeeperObstacle(
                        next,
                        Optional.ofNullable(settings.brokers().get(node))
                                .flatMap(broker -> broker.after().strongest("inter.broker.protocol.version"))
                                .flatMap(protocol ->
                                        PathQuery.protocolLine(protocol.value().strip())));
        cannotStart |= isRestarted && obstacle.isPresent();
        differs(
                node,
                "runs " + running.orElseThrow().describe() + ", but would start with " + next
                        + obstacle.map(why -> ", which " + why).orElse(""),
                obstacle.isPresent()
                        ? MetadataSupport.REMEDY
                        : "Only a plan with that release as its target checks the path to it, and can be rolled back.");
    }

    private void unreadable(int node, Observed<NextStart> next) {
        next.gaps()
                .forEach(gap ->
                        EffectChecks.add(notes, node, "was not checked for pending edits (" + gap.cause() + ")"));
        if (next.value().isEmpty() || !settings.brokers().containsKey(node)) {
            return;
        }
        if (!survey.brokerSettings().containsKey(node)) {
            EffectChecks.add(notes, node, "was not checked for pending edits (it does not report its settings)");
            return;
        }
        Map<String, Set<String>> keys = new TreeMap<>();
        next.value().get().unreadable().forEach((key, why) -> keys.computeIfAbsent(why, any -> new TreeSet<>())
                .add(key));
        keys.forEach((why, names) -> EffectChecks.add(
                notes,
                node,
                "was not checked for pending edits"
                        + (names.containsAll(PendingEdits.KEYS) ? "" : " of " + Text.list(names, 3)) + " (" + why
                        + ")"));
    }

    private void losses(Findings findings, RestartedSettings requested) {
        Map<String, Set<String>> losses = new LinkedHashMap<>(new SettingRisks(survey, settings).losses());
        List<String> remedies = new ArrayList<>();
        if (!losses.isEmpty()) {
            String keep = settings.edits().isEmpty()
                    ? "Keep the old value"
                    : "Restore the old value in the nodes' files or manifests";
            remedies.add((settings.startBugs().isEmpty()
                            ? keep
                            : "Follow the advice of the configs check on " + Text.and(settings.startBugs()))
                    + ", or first protect these topics with their own config or by moving their replicas.");
        }
        if (!storage.losses().isEmpty()) {
            losses.putAll(storage.losses());
            remedies.add(
                    "First get this data onto a persistent volume, for example by replicating it to nodes that have one.");
        }
        if (losses.isEmpty()) {
            return;
        }
        List<String> saw = new ArrayList<>();
        losses.forEach((text, topics) -> saw.add(text + PreflightFinding.TOPICS + String.join(", ", topics)));
        remedies.add("To accept this, add override(PreflightCheck.DATA_LOSS, reason) to the request.");
        if (down.isEmpty()
                || request.overrides().containsKey(PreflightCheck.DATA_LOSS)
                || !new SettingRisks(survey, requested).losses().isEmpty()) {
            findings.failed(PreflightCheck.DATA_LOSS, saw, String.join(" ", remedies));
        } else {
            findings.warning(
                    PreflightCheck.DATA_LOSS,
                    saw,
                    "The run is blocked before such a stop, but it starts " + Text.named("node", down)
                            + " regardless, so check the configuration there first. " + String.join(" ", remedies));
        }
    }
}
