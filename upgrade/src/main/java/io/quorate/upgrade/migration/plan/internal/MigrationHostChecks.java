// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan.internal;

import io.quorate.cluster.Observed;
import io.quorate.upgrade.lifecycle.HostLimits;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.MigrationSurvey;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.plan.internal.SecretWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds settings of the request that a host will not write. It looks only at the nodes that have yet to get them: brokers in ZooKeeper
 * mode, and controllers that do not run. {@link MigrationPreflight} uses it.
 */
final class MigrationHostChecks {
    private final MigrationSurvey survey;
    private final List<String> certainRefusals = new ArrayList<>();
    private final List<String> possibleRefusals = new ArrayList<>();

    MigrationHostChecks(MigrationSurvey survey, MigrationRequest request) {
        this.survey = survey;
        survey.signs().in(BrokerMode.ZOOKEEPER).forEach(node -> addRefusals(node, request.brokerSettings()));
        Set<Integer> stoppedControllers = new TreeSet<>(request.controllers().keySet());
        stoppedControllers.removeAll(survey.signs().controllers().keySet());
        stoppedControllers.forEach(node -> addRefusals(node, request.controllerSettings()));
    }

    List<String> certainRefusals() {
        return certainRefusals;
    }

    List<String> possibleRefusals() {
        return possibleRefusals;
    }

    private void addRefusals(int node, Map<String, String> settings) {
        HostLimits limits = survey.cluster()
                .hostLimits()
                .getOrDefault(node, Observed.present(HostLimits.NONE))
                .orElse(HostLimits.NONE);
        SecretWrites secrets = new SecretWrites(node, limits, settings);
        certainRefusals.addAll(secrets.certainRefusals());
        possibleRefusals.addAll(secrets.possibleRefusals());
        for (String key : new TreeSet<>(settings.keySet())) {
            limits.settingObstacle(key)
                    .ifPresent(
                            reason -> certainRefusals.add(key + " cannot be changed on node " + node + ": " + reason));
        }
    }
}
