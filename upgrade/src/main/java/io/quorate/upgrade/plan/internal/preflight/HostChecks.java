// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.Broker;
import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.HostLimits;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.ProcessState;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.Observations;
import io.quorate.upgrade.plan.internal.SecretWrites;
import io.quorate.upgrade.plan.internal.waves.ClusterNodes;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The {@code HOSTS} check: can the lifecycle read the status of every node, restart the nodes, install the target release and change the
 * settings? {@link Preflight} runs it for every plan, on what the survey has read from the hosts. Without it, a run would notice such a
 * problem only when it reaches that node, in the middle of a roll.
 *
 * <p>A known problem fails the check, and so does a status that the lifecycle reports as unknown. Anything else that could not be checked
 * is only a warning. A host that the lifecycle {@linkplain HostLimits#refusal() refuses} cannot be overridden.
 */
final class HostChecks {
    private final UpgradeSurvey survey;
    private final UpgradeRequest request;
    /** Nodes whose status is unknown, or contradicts what the cluster reports. */
    private final List<Observation> statusProblems = new ArrayList<>();
    /** Nodes on which the target release cannot be installed. */
    private final List<Observation> releaseProblems = new ArrayList<>();
    /** What could not be checked, and the warnings of the lifecycle. These are reported only if the check does not fail. */
    private final List<Observation> warnings = new ArrayList<>();
    /** Hosts whose set-up does not allow a safe restart, or the change of a setting. */
    private final List<Observation> setupProblems = new ArrayList<>();

    HostChecks(UpgradeSurvey survey, UpgradeRequest request) {
        this.survey = survey;
        this.request = request;
    }

    void check(Findings findings) {
        if (survey.statuses().isEmpty()) {
            findings.addWarning(
                    PreflightCheck.HOSTS,
                    List.of(Observations.plain("the hosts were not checked, because no lifecycle was given")),
                    "Plan with the lifecycle that will run the plan.");
            return;
        }
        List<String> refusals = new ArrayList<>();
        new TreeMap<>(survey.hostLimits())
                .forEach((node, limits) -> limits.value()
                        .flatMap(HostLimits::refusal)
                        .ifPresent(reason -> refusals.add("node " + node + " cannot be used: " + reason)));
        if (!refusals.isEmpty()) {
            findings.addImpossible(PreflightCheck.HOSTS, Observations.plain(refusals), "Then plan again.");
            return;
        }
        Map<Integer, NodeRole> roles =
                ClusterNodes.of(survey, request.controllers()).roles();
        for (int node : new TreeSet<>(survey.versions().keySet())) {
            addStatusProblems(node);
            if (Changes.restarts(request, node, roles.getOrDefault(node, NodeRole.CONTROLLER))) {
                addSetupProblems(node, Changes.forNode(request, node, roles.getOrDefault(node, NodeRole.CONTROLLER)));
            }
            request.target().ifPresent(target -> addReleaseProblems(node, target));
        }
        List<String> remedies = new ArrayList<>();
        if (!releaseProblems.isEmpty()) {
            remedies.add("Make the release available on these hosts.");
        }
        if (!statusProblems.isEmpty()) {
            remedies.add(
                    "Make sure that the lifecycle has the right host for every node, and can read the status there.");
        }
        if (!setupProblems.isEmpty()) {
            remedies.add("Change the set-up of these hosts as described.");
        }
        if (!remedies.isEmpty()) {
            findings.addFailed(
                    PreflightCheck.HOSTS,
                    Stream.of(releaseProblems, statusProblems, setupProblems)
                            .flatMap(List::stream)
                            .toList(),
                    String.join(" ", remedies) + " Then plan again.");
        } else {
            findings.addWarningOrPassed(
                    PreflightCheck.HOSTS,
                    warnings,
                    "Check these hosts manually: otherwise a problem is only noticed when its node is restarted.");
        }
    }

    private void addStatusProblems(int node) {
        NodeStatus status = survey.statuses().get(node);
        if (status == null) {
            warnings.add(Observations.plain("the status of node " + node + " was not read"));
        } else if (status.state() == ProcessState.UNKNOWN) {
            statusProblems.add(Observations.plain("the status of node " + node + " is unknown"
                            + status.lastError().map(reason -> ": " + reason).orElse(""))
                    .causedBy(Reason.of(
                            Problem.Kind.UNREACHABLE, new Subject.Other("status of node " + node), "unknown")));
        } else if (status.isStopped()
                && survey.state().broker(node).filter(Broker::isOnline).isPresent()) {
            statusProblems.add(
                    Observations.plain("broker " + node + " is online, but the lifecycle reports it as stopped"));
        }
    }

    private void addSetupProblems(int node, ConfigChange change) {
        Observed<HostLimits> observedLimits = survey.hostLimits().getOrDefault(node, Observed.present(HostLimits.NONE));
        warnings.addAll(Findings.describeGaps(observedLimits));
        HostLimits limits = observedLimits.orElse(HostLimits.NONE);
        limits.warnings().forEach(reason -> warnings.add(Observations.plain("node " + node + ": " + reason)));
        limits.obstacles()
                .forEach(reason -> setupProblems.add(
                        Observations.plain("node " + node + " cannot be restarted safely: " + reason)));
        SecretWrites secrets = new SecretWrites(node, limits, change.set());
        setupProblems.addAll(Observations.plain(secrets.certainRefusals()));
        warnings.addAll(Observations.plain(secrets.possibleRefusals()));
        Set<String> changedKeys = Changes.keys(change);
        if (survey.era() == Era.ZOOKEEPER
                && request.target()
                        .filter(target -> mayChangeMinorRelease(node, target))
                        .isPresent()) {
            // With ZooKeeper, the plan itself sets and removes this key when the minor release changes.
            changedKeys.add("inter.broker.protocol.version");
        }
        for (String key : changedKeys) {
            limits.settingObstacle(key)
                    .ifPresent(reason -> setupProblems.add(
                            Observations.plain(key + " cannot be changed on node " + node + ": " + reason)));
        }
    }

    /** Whether the node's minor release differs from the target's, or is unknown. */
    private boolean mayChangeMinorRelease(int node, KafkaVersion target) {
        DetectedVersion version = survey.versions().get(node);
        return version == null || !version.line().equals(Optional.of(target.line()));
    }

    private void addReleaseProblems(int node, KafkaVersion target) {
        Observed<Optional<String>> obstacle = survey.installObstacles().get(node);
        if (obstacle == null) {
            warnings.add(Observations.plain("release " + target + " on node " + node + " was not checked"));
            return;
        }
        warnings.addAll(Findings.describeGaps(obstacle));
        obstacle.orElse(Optional.empty())
                .ifPresent(reason -> releaseProblems.add(
                        Observations.plain(target + " cannot be installed on node " + node + ": " + reason)));
    }
}
