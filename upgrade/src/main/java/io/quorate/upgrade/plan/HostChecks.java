// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.cluster.Broker;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.ProcessState;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Checks, before any node is stopped, that the lifecycle can read the status of each one and install the target on it. */
final class HostChecks {
    private final UpgradeSurvey survey;
    private final UpgradeRequest request;
    private final List<String> unreadable = new ArrayList<>();
    private final List<String> missing = new ArrayList<>();
    private final List<String> unchecked = new ArrayList<>();

    HostChecks(UpgradeSurvey survey, UpgradeRequest request) {
        this.survey = survey;
        this.request = request;
    }

    void check(Findings findings) {
        if (survey.statuses().isEmpty()) {
            findings.warning(
                    PreflightCheck.HOSTS,
                    List.of("the hosts were not checked, because no lifecycle was given"),
                    "Plan with the lifecycle that will run the plan.");
            return;
        }
        for (int node : new TreeSet<>(survey.versions().keySet())) {
            status(node);
            request.target().ifPresent(target -> release(node, target));
        }
        List<String> remedies = new ArrayList<>();
        if (!missing.isEmpty()) {
            remedies.add("Make the release available on these hosts.");
        }
        if (!unreadable.isEmpty()) {
            remedies.add(
                    "Make sure that the lifecycle has the right host for every node, and can read the status there.");
        }
        if (!remedies.isEmpty()) {
            findings.failed(
                    PreflightCheck.HOSTS,
                    Stream.concat(missing.stream(), unreadable.stream()).toList(),
                    String.join(" ", remedies) + " Then plan again.");
        } else {
            findings.warningIfAny(
                    PreflightCheck.HOSTS,
                    unchecked,
                    "Check these hosts manually: otherwise a missing"
                            + " release is only noticed when its node is restarted.");
        }
    }

    private void status(int node) {
        NodeStatus status = survey.statuses().get(node);
        if (status == null) {
            unchecked.add("the status of node " + node + " was not read");
        } else if (status.state() == ProcessState.UNKNOWN) {
            unreadable.add("the status of node " + node + " is unknown"
                    + status.lastError().map(why -> ": " + why).orElse(""));
        } else if (status.isStopped()
                && survey.state().broker(node).filter(Broker::isOnline).isPresent()) {
            unreadable.add("broker " + node + " is online, but the lifecycle reports it as stopped");
        }
    }

    private void release(int node, KafkaVersion target) {
        Observed<Optional<String>> obstacle = survey.installObstacles().get(node);
        if (obstacle == null) {
            unchecked.add("release " + target + " on node " + node + " was not checked");
            return;
        }
        unchecked.addAll(Findings.unseen(obstacle));
        obstacle.orElse(Optional.empty())
                .ifPresent(why -> missing.add(target + " cannot be installed on node " + node + ": " + why));
    }
}
