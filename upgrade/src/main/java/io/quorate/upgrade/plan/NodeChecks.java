// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.QuorumReplica;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.FormerControllers;
import io.quorate.upgrade.plan.RestartPolicy.QuorumRule;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.KnownIssue;
import io.quorate.upgrade.version.ReleaseLine;
import io.quorate.upgrade.version.ReleaseTable;
import io.quorate.upgrade.version.UpgradePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The checks of nodes, releases and the quorum. */
final class NodeChecks {
    private final UpgradeSurvey survey;
    private final UpgradeRequest request;
    private final List<FinalizationStep> finalization;

    NodeChecks(UpgradeSurvey survey, UpgradeRequest request, List<FinalizationStep> finalization) {
        this.finalization = finalization;
        this.survey = survey;
        this.request = request;
    }

    void check(Findings findings, UpgradePath path, ReleaseTable table) {
        nodes(findings);
        versions(findings);
        ClusterFeatures features = survey.state().features().orElse(new ClusterFeatures(Map.of(), Map.of()));
        List<String> omitted = new FinalizationRules(table).omitted(request.optionalFeatures(), finalization, features);
        if (!path.isOpen()) {
            findings.impossible(PreflightCheck.PATH, List.of(path.describe()), "");
        } else if (omitted.isEmpty()) {
            findings.passed(PreflightCheck.PATH, path.describe());
        } else {
            findings.warning(PreflightCheck.PATH, omitted, "");
        }
        request.target().ifPresent(target -> issues(findings, table, target));
        if (survey.era() == Era.KRAFT) {
            quorum(findings);
        }
    }

    private void nodes(Findings findings) {
        List<String> saw = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        for (Gap gap : survey.state().brokers().gaps()) {
            if (gap.kind() != Gap.Kind.UNSUPPORTED) {
                saw.add(Reasons.concat("could not read ", gap.describe()));
            } else {
                notes.add(
                        gap.needsNewerClient()
                                ? "could not read " + gap.describe()
                                : "this release does not list brokers that are down");
            }
        }
        survey.state().brokers().orElse(List.of()).stream()
                .filter(Broker::fenced)
                .forEach(broker -> saw.add("broker " + broker.nodeId() + " is registered but fenced"));
        List<String> remedies = new ArrayList<>();
        if (!saw.isEmpty()) {
            remedies.add("Start it, or unregister it if it was decommissioned (Reassignments.unregister):"
                    + " a registered node on an old release blocks the finalization of feature levels.");
        } else if (!notes.isEmpty() && hasReplicasOnUnlistedBrokers()) {
            warnings.add("a broker that hosts replicas is not listed");
            remedies.add("Make sure that no broker is down.");
        }
        List<String> departed = survey.state().quorum().value().stream()
                .flatMap(quorum -> quorum.observers().stream())
                .map(QuorumReplica::nodeId)
                .distinct()
                .filter(node -> !survey.versions().containsKey(node))
                .map(node ->
                        "node " + node + " has stopped and is neither a broker nor a voter, so it is not in the plan")
                .toList();
        if (!departed.isEmpty()) {
            warnings.addAll(departed);
            remedies.add("Unless the stopped node was decommissioned, start it and plan again.");
        }
        List<String> former = formerControllers();
        if (!former.isEmpty()) {
            warnings.addAll(former);
            remedies.add(FormerControllers.REMEDY);
        }
        for (Gap gap : survey.registeredControllers().gaps()) {
            if (!finalization.isEmpty() && gap.kind() != Gap.Kind.NOT_ASKED) {
                // Secured controllers do not answer. If one blocks the finalization, that refusal has the remedy.
                (gap.kind() == Gap.Kind.UNSUPPORTED || gap.kind() == Gap.Kind.DENIED ? notes : warnings)
                        .add("a former controller, if any, can block the finalization: could not read "
                                + gap.describe());
            }
        }
        if (!saw.isEmpty()) {
            saw.addAll(former);
            findings.failed(PreflightCheck.NODES, saw, String.join(" ", remedies));
        } else if (warnings.isEmpty()) {
            findings.note(PreflightCheck.NODES, notes, "");
        } else {
            warnings.addAll(notes);
            findings.warning(PreflightCheck.NODES, warnings, String.join(" ", remedies));
        }
    }

    private boolean hasReplicasOnUnlistedBrokers() {
        return survey.state().topics().orElse(Map.of()).values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.replicas().stream())
                .distinct()
                .anyMatch(node -> survey.state().broker(node).isEmpty());
    }

    /** Only a warning: Kafka does not tell which release has registered, so a renewed registration looks the same. */
    private List<String> formerControllers() {
        if (finalization.isEmpty()) {
            return List.of();
        }
        Map<Integer, NodeRole> roles =
                ClusterNodes.of(survey, request.controllers()).roles();
        return survey.registeredControllers().orElse(Set.of()).stream()
                .filter(node -> !roles.getOrDefault(node, NodeRole.BROKER).isController())
                .map(node -> "former controller " + node + " is still registered, which blocks the"
                        + " finalization unless it last ran the target release")
                .toList();
    }

    private void versions(Findings findings) {
        List<String> unknown = new ArrayList<>();
        Set<ReleaseLine> lines = new TreeSet<>();
        for (DetectedVersion version : new TreeMap<>(survey.versions()).values()) {
            version.line()
                    .ifPresentOrElse(
                            lines::add,
                            () -> unknown.add(
                                    "node " + version.nodeId() + " runs an unknown release: " + version.evidence()));
        }
        if (request.target().isEmpty()) {
            findings.passed(PreflightCheck.VERSIONS, "the release is unchanged");
        } else if (!unknown.isEmpty()) {
            findings.failed(
                    PreflightCheck.VERSIONS,
                    unknown,
                    "Have the lifecycle report the release, or set it with UpgradeRequest.Builder.source. The"
                            + " finalization needs a report from every node, unless you override this check.");
        } else if (lines.size() > 1) {
            List<String> saw = survey.versions().values().stream()
                    .map(version -> "node " + version.nodeId() + " runs " + version.describe())
                    .sorted()
                    .toList();
            findings.failed(
                    PreflightCheck.VERSIONS,
                    saw,
                    "Resume the upgrade in progress, or override this check to start a new one from this state.");
        } else {
            findings.passed(PreflightCheck.VERSIONS, "every node runs " + Text.and(lines));
        }
    }

    private void issues(Findings findings, ReleaseTable table, KafkaVersion target) {
        if (NewerRelease.is(table, target)) {
            NewerRelease.check(findings, table, target);
            return;
        }
        List<KnownIssue> issues = table.issues(survey.oldestRelease(), target, survey.era());
        List<String> bad = words(issues, KnownIssue.Severity.BAD);
        if (bad.isEmpty()) {
            findings.warningIfAny(
                    PreflightCheck.KNOWN_ISSUES,
                    words(issues, KnownIssue.Severity.NOTE),
                    "Review these issues before you start.");
        } else {
            findings.failed(PreflightCheck.KNOWN_ISSUES, bad, "Choose a target release that has the fix.");
        }
    }

    private static List<String> words(List<KnownIssue> issues, KnownIssue.Severity severity) {
        return issues.stream()
                .filter(issue -> issue.severity() == severity)
                .map(issue -> issue.message() + ", fixed in " + issue.instead())
                .toList();
    }

    private void quorum(Findings findings) {
        Optional<MetadataQuorum> seen = survey.state().quorum().value();
        List<String> saw = new ArrayList<>(Findings.unseen(survey.state().quorum()));
        List<String> notes = new ArrayList<>();
        seen.ifPresent(quorum -> {
            if (quorum.leadership().leaderId() < 0) {
                saw.add("the quorum has no leader");
            }
            saw.addAll(quorum.notCaughtUp(QuorumImpact.TOLERANCE));
            int voters = quorum.voters().size();
            boolean stopsAVoter = ClusterNodes.of(survey, request.controllers()).restartedBy(request).stream()
                    .anyMatch(quorum::isVoter);
            boolean mayBeLost = request.policy().quorumRule() == QuorumRule.MAY_BE_LOST
                    || request.policy().level() == SafetyLevel.NONE;
            if (voters < 3 && stopsAVoter && !mayBeLost) {
                saw.add("a quorum of " + Text.count(voters, "voter")
                        + " cannot tolerate a failure: restarting a controller blocks all metadata changes");
            } else if (voters % 2 == 0) {
                notes.add(voters + " voters tolerate no more failures than " + (voters - 1));
            }
        });
        if (saw.isEmpty()) {
            findings.warningIfAny(PreflightCheck.QUORUM, notes, "Use an odd number of controllers.");
        } else {
            findings.failed(
                    PreflightCheck.QUORUM,
                    saw,
                    "Start every controller and let it catch up. With fewer than"
                            + " three, allow QuorumRule.MAY_BE_LOST if that is acceptable.");
        }
    }

    static Map<Integer, DetectedVersion> named(Map<Integer, DetectedVersion> detected, Optional<KafkaVersion> source) {
        Map<Integer, DetectedVersion> named = new TreeMap<>();
        detected.forEach((node, version) -> {
            boolean fits = source.isPresent()
                    && version.exact().isEmpty()
                    && version.line()
                            .map(line -> line.equals(source.get().line()))
                            .orElse(true);
            named.put(
                    node,
                    fits
                            ? DetectedVersion.ofExact(
                                    node, source.orElseThrow(), "set in the request; " + version.evidence())
                            : version);
        });
        return named;
    }
}
