// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.QuorumReplica;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.FormerControllers;
import io.quorate.upgrade.plan.FinalizationStep;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.RestartPolicy.QuorumRule;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Observations;
import io.quorate.upgrade.plan.internal.waves.ClusterNodes;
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

/**
 * The preflight checks of the nodes and their releases: every broker is up ({@code NODES}), all nodes run one known minor release
 * ({@code VERSIONS}), the target can be reached ({@code PATH}) and has no serious bug ({@code KNOWN_ISSUES}), and a KRaft quorum is healthy
 * and survives the restart of a voter ({@code QUORUM}).
 *
 * <p>{@link Preflight} runs them for every plan. Without them, a run could begin on a cluster that already lacks a node, install a release
 * that cannot be reached from the present one, or restart every node and then be unable to finalize.
 */
public final class NodeChecks {
    private final UpgradeSurvey survey;
    private final UpgradeRequest request;
    private final List<FinalizationStep> finalization;

    NodeChecks(UpgradeSurvey survey, UpgradeRequest request, List<FinalizationStep> finalization) {
        this.finalization = finalization;
        this.survey = survey;
        this.request = request;
    }

    void check(Findings findings, UpgradePath path, ReleaseTable table) {
        checkNodes(findings);
        checkVersions(findings);
        ClusterFeatures features = survey.state().features().orElse(new ClusterFeatures(Map.of(), Map.of()));
        List<String> omittedFeatures = new FinalizationRules(table)
                .describeOmittedFeatures(request.optionalFeatures(), finalization, features);
        if (!path.isOpen()) {
            findings.addImpossible(PreflightCheck.PATH, List.of(Observations.plain(path.describe())), "");
        } else if (omittedFeatures.isEmpty()) {
            findings.addPassed(PreflightCheck.PATH, path.describe());
        } else {
            findings.addWarning(PreflightCheck.PATH, Observations.plain(omittedFeatures), "");
        }
        request.target().ifPresent(target -> checkKnownIssues(findings, table, target));
        if (survey.era() == Era.KRAFT) {
            checkQuorum(findings);
        }
    }

    /**
     * The {@code NODES} check. It fails if a broker is fenced or the brokers could not be read. It warns of nodes that may be down, and of
     * former controllers that may block the finalization.
     */
    private void checkNodes(Findings findings) {
        CheckEntries entries = new CheckEntries();
        List<String> remedies = new ArrayList<>();
        addBrokersThatAreDown(entries, remedies);
        addStoppedObservers(entries, remedies);
        List<String> formerControllers = describeFormerControllers();
        if (!formerControllers.isEmpty()) {
            entries.warnings().addAll(Observations.plain(formerControllers));
            remedies.add(FormerControllers.REMEDY);
        }
        addUnreadRegistrations(entries);
        if (!entries.failures().isEmpty()) {
            entries.failures().addAll(Observations.plain(formerControllers));
            findings.addFailed(PreflightCheck.NODES, entries.failures(), String.join(" ", remedies));
        } else if (entries.warnings().isEmpty()) {
            findings.addNote(PreflightCheck.NODES, entries.notes(), "");
        } else {
            entries.warnings().addAll(entries.notes());
            findings.addWarning(PreflightCheck.NODES, entries.warnings(), String.join(" ", remedies));
        }
    }

    private void addBrokersThatAreDown(CheckEntries entries, List<String> remedies) {
        for (Gap gap : survey.state().brokers().gaps()) {
            if (gap.category() != Gap.Category.UNSUPPORTED) {
                entries.failures().add(Observations.unread(gap));
            } else {
                // The cluster or the client is too old to list the brokers that are down. That alone is no fault.
                entries.notes()
                        .add(
                                gap.needsNewerClient()
                                        ? Observations.unread(gap)
                                        : Observations.plain("this release does not list brokers that are down"));
            }
        }
        survey.state().brokers().orElse(List.of()).stream()
                .filter(Broker::fenced)
                .forEach(broker -> entries.failures()
                        .add(Observations.plain("broker " + broker.nodeId() + " is registered but fenced")));
        if (!entries.failures().isEmpty()) {
            remedies.add("Start it, or unregister it if it was decommissioned (Reassignments.unregister):"
                    + " a registered node on an old release blocks the finalization of feature levels.");
        } else if (!entries.notes().isEmpty() && hasReplicasOnUnlistedBrokers()) {
            // A note at this point means that brokers which are down cannot be listed. The replica assignments show
            // that one is missing.
            entries.warnings().add(Observations.plain("a broker that hosts replicas is not listed"));
            remedies.add("Make sure that no broker is down.");
        }
    }

    private void addStoppedObservers(CheckEntries entries, List<String> remedies) {
        // The quorum's leader still lists an observer for a while after it has stopped. The planner leaves such a node
        // out of the survey's versions, and the run does not start it.
        List<String> stoppedObservers = survey.state().quorum().value().stream()
                .flatMap(quorum -> quorum.observers().stream())
                .map(QuorumReplica::nodeId)
                .distinct()
                .filter(node -> !survey.versions().containsKey(node))
                .map(node ->
                        "node " + node + " has stopped and is neither a broker nor a voter, so it is not in the plan")
                .toList();
        if (!stoppedObservers.isEmpty()) {
            entries.warnings().addAll(Observations.plain(stoppedObservers));
            remedies.add("Unless the stopped node was decommissioned, start it and plan again.");
        }
    }

    private void addUnreadRegistrations(CheckEntries entries) {
        for (Gap gap : survey.registeredControllers().gaps()) {
            if (!finalization.isEmpty() && gap.category() != Gap.Category.NOT_ASKED) {
                // A secured controller does not answer this read (UNSUPPORTED with SASL, DENIED without the ACL), so
                // those two gaps are only notes. If a former controller does block the finalization, the refusal of the
                // finalization gives the remedy.
                (gap.category() == Gap.Category.UNSUPPORTED || gap.category() == Gap.Category.DENIED
                                ? entries.notes()
                                : entries.warnings())
                        .add(Observations.plain(
                                        "a former controller, if any, can block the finalization: could not read "
                                                + gap.describe())
                                .causedBy(gap));
            }
        }
    }

    private boolean hasReplicasOnUnlistedBrokers() {
        return survey.state().topics().orElse(Map.of()).values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.replicas().stream())
                .distinct()
                .anyMatch(node -> survey.state().broker(node).isEmpty());
    }

    /**
     * Describes the nodes that are registered as controllers but no longer have that role, if the plan finalizes anything. These are only
     * warnings: Kafka does not report which release made a registration, so a renewed registration looks the same as a stale one.
     */
    private List<String> describeFormerControllers() {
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

    /** The {@code VERSIONS} check. An upgrade fails it if the release of a node is unknown, or the nodes run different minor releases. */
    private void checkVersions(Findings findings) {
        List<String> unknownReleases = new ArrayList<>();
        Set<ReleaseLine> minorReleases = new TreeSet<>();
        for (DetectedVersion version : new TreeMap<>(survey.versions()).values()) {
            version.line()
                    .ifPresentOrElse(
                            minorReleases::add,
                            () -> unknownReleases.add(
                                    "node " + version.nodeId() + " runs an unknown release: " + version.evidence()));
        }
        if (request.target().isEmpty()) {
            findings.addPassed(PreflightCheck.VERSIONS, "the release is unchanged");
        } else if (!unknownReleases.isEmpty()) {
            findings.addFailed(
                    PreflightCheck.VERSIONS,
                    Observations.plain(unknownReleases),
                    "Have the lifecycle report the release, or set it with UpgradeRequest.Builder.source. The"
                            + " finalization needs a report from every node, unless you override this check.");
        } else if (minorReleases.size() > 1) {
            List<String> releaseOfEachNode = survey.versions().values().stream()
                    .map(version -> "node " + version.nodeId() + " runs " + version.describe())
                    .sorted()
                    .toList();
            findings.addFailed(
                    PreflightCheck.VERSIONS,
                    Observations.plain(releaseOfEachNode),
                    "Resume the upgrade in progress, or override this check to start a new one from this state.");
        } else {
            findings.addPassed(PreflightCheck.VERSIONS, "every node runs " + Text.and(minorReleases));
        }
    }

    private void checkKnownIssues(Findings findings, ReleaseTable table, KafkaVersion target) {
        if (NewerRelease.isNewerMinorRelease(table, target)) {
            NewerRelease.addUnknownReleaseWarning(findings, table, target);
            return;
        }
        List<KnownIssue> issues = table.issues(SurveyedNodes.oldestRelease(survey), target, survey.era());
        List<String> seriousIssues = describeIssues(issues, KnownIssue.Severity.BAD);
        if (seriousIssues.isEmpty()) {
            findings.addWarningOrPassed(
                    PreflightCheck.KNOWN_ISSUES,
                    Observations.plain(describeIssues(issues, KnownIssue.Severity.NOTE)),
                    "Review these issues before you start.");
        } else {
            findings.addFailed(
                    PreflightCheck.KNOWN_ISSUES,
                    Observations.plain(seriousIssues),
                    "Choose a target release that has the fix.");
        }
    }

    private static List<String> describeIssues(List<KnownIssue> issues, KnownIssue.Severity severity) {
        return issues.stream()
                .filter(issue -> issue.severity() == severity)
                .map(issue -> issue.message() + ", fixed in " + issue.instead())
                .toList();
    }

    /**
     * The {@code QUORUM} check. It fails if the quorum could not be read, has no leader, or has a voter that is not caught up. It also
     * fails if the plan restarts one of fewer than three voters, unless the policy accepts the loss of the quorum. Otherwise an even number
     * of voters is a warning.
     */
    private void checkQuorum(Findings findings) {
        Optional<MetadataQuorum> observedQuorum = survey.state().quorum().value();
        List<Observation> failures =
                new ArrayList<>(Findings.describeGaps(survey.state().quorum()));
        List<Observation> warnings = new ArrayList<>();
        observedQuorum.ifPresent(quorum -> {
            if (quorum.leadership().leaderId() < 0) {
                failures.add(Observations.plain("the quorum has no leader"));
            }
            failures.addAll(Observations.plain(quorum.notCaughtUp(QuorumImpact.TOLERANCE)));
            int voterCount = quorum.voters().size();
            boolean stopsAVoter = ClusterNodes.of(survey, request.controllers()).restartedBy(request).stream()
                    .anyMatch(quorum::isVoter);
            boolean acceptsQuorumLoss = request.policy().quorumRule() == QuorumRule.MAY_BE_LOST
                    || request.policy().level() == SafetyLevel.NONE;
            if (voterCount < 3 && stopsAVoter && !acceptsQuorumLoss) {
                failures.add(Observations.plain("a quorum of " + Text.count(voterCount, "voter")
                        + " cannot tolerate a failure: restarting a controller blocks all metadata changes"));
            } else if (voterCount % 2 == 0) {
                warnings.add(
                        Observations.plain(voterCount + " voters tolerate no more failures than " + (voterCount - 1)));
            }
        });
        if (failures.isEmpty()) {
            findings.addWarningOrPassed(PreflightCheck.QUORUM, warnings, "Use an odd number of controllers.");
        } else {
            findings.addFailed(
                    PreflightCheck.QUORUM,
                    failures,
                    "Start every controller and let it catch up. With fewer than"
                            + " three, allow QuorumRule.MAY_BE_LOST if that is acceptable.");
        }
    }

    /**
     * Fills in the source release that the request states, for each node whose exact release was not detected. A node that was detected on
     * another minor release keeps what was detected. The planner calls this before any check.
     */
    public static Map<Integer, DetectedVersion> withRequestedSource(
            Map<Integer, DetectedVersion> detected, Optional<KafkaVersion> source) {
        Map<Integer, DetectedVersion> versions = new TreeMap<>();
        detected.forEach((node, version) -> {
            boolean sourceApplies = source.isPresent()
                    && version.exact().isEmpty()
                    && version.line()
                            .map(line -> line.equals(source.get().line()))
                            .orElse(true);
            versions.put(
                    node,
                    sourceApplies
                            ? DetectedVersion.ofExact(
                                    node, source.orElseThrow(), "set in the request; " + version.evidence())
                            : version);
        });
        return versions;
    }
}
