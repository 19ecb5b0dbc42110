// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.observe;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.HostLimits;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.HostFacts;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Asks the lifecycle about the hosts, for one survey. {@link UpgradeObserver} uses it. */
final class HostReader {
    private static final String DEPRECATED = "kafka.network:type=RequestMetrics,name=DeprecatedRequestsPerSec,*";

    private final @Nullable BrokerLifecycle lifecycle;
    private final Optional<KafkaVersion> target;
    private final Map<Integer, NodeStatus> statuses = new TreeMap<>();
    private final Set<Integer> known = new TreeSet<>();

    HostReader(@Nullable BrokerLifecycle lifecycle, Optional<KafkaVersion> target) {
        this.lifecycle = lifecycle;
        this.target = target;
    }

    /** A node of the cluster that the lifecycle has no host for gets an unknown status, which blocks the plan. */
    Optional<NodeStatus> readStatus(int node) {
        if (lifecycle != null) {
            try {
                statuses.put(node, lifecycle.status(node));
                known.add(node);
            } catch (IllegalArgumentException e) {
                statuses.put(node, NodeStatus.unknown(node, String.valueOf(e.getMessage())));
            }
        }
        return Optional.ofNullable(statuses.get(node));
    }

    /** Adds the statuses that were read, and what those hosts report about themselves and the target. */
    void addTo(UpgradeSurveyBuilder survey) {
        survey.statuses(statuses);
        if (lifecycle == null) {
            return;
        }
        Map<Integer, Observed<HostLimits>> limits = new TreeMap<>();
        for (int node : known) {
            limits.put(node, lifecycle.hostLimits(node));
        }
        survey.hostLimits(limits);
        if (target.isEmpty()) {
            return;
        }
        Map<Integer, Observed<Optional<String>>> obstacles = new TreeMap<>();
        Map<Integer, Observed<List<String>>> clients = new TreeMap<>();
        Map<Integer, HostFacts> facts = new TreeMap<>();
        for (int node : known) {
            obstacles.put(node, lifecycle.installObstacle(node, target.get()));
            Observed<List<String>> named = new OldClientReader(lifecycle).read(node);
            clients.put(node, named);
            // A lifecycle without metrics by pattern reports only the sum of deprecated requests. It is not requested
            // (NOT_ASKED) if the clients are known by name.
            Observed<Double> deprecated = named.value().isPresent()
                    ? Observed.unavailable(new Gap(DEPRECATED, Gap.Category.NOT_ASKED, "the clients are known by name"))
                    : lifecycle.metric(node, DEPRECATED, "Count");
            facts.put(
                    node,
                    new HostFacts(
                            lifecycle.javaVersion(node), lifecycle.validateConfig(node, target.get()), deprecated));
        }
        survey.installObstacles(obstacles).oldClients(clients).hosts(facts);
    }
}
