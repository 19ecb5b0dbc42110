// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.version.ReleaseLine;
import java.util.Comparator;
import java.util.Optional;

/** What several checks ask about the nodes of a survey. */
final class SurveyedNodes {
    private SurveyedNodes() {}

    /** Returns the oldest release that a node runs, if any is known. */
    static Optional<ReleaseLine> oldestRelease(UpgradeSurvey survey) {
        return survey.versions().values().stream()
                .flatMap(version -> version.line().stream())
                .min(Comparator.naturalOrder());
    }

    /** Returns whether the lifecycle reports the node as stopped. */
    static boolean isStopped(UpgradeSurvey survey, int nodeId) {
        NodeStatus status = survey.statuses().get(nodeId);
        return status != null && status.isStopped();
    }
}
