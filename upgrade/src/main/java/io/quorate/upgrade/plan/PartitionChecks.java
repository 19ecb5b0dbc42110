// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.LostBroker;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The checks of partitions: available, redundant, replicated, and not on the move. Only what would stop the run fails them. */
final class PartitionChecks {
    private static final String UNTHROTTLE =
            " Then remove the throttles, for example with ThrottleJanitor: a restarted broker"
                    + " catches up at the throttled rate, and does not rejoin the ISR while producers write faster.";

    private final ClusterState state;
    private final RestartPolicy policy;
    private final List<String> unavailable = new ArrayList<>();
    private final List<String> underReplicated = new ArrayList<>();
    private final List<String> tight = new ArrayList<>();
    private final List<String> unclean = new ArrayList<>();

    /** What is wrong, but no obstacle under this policy or for these nodes. */
    private final Map<PreflightCheck, List<String>> elsewhere = new EnumMap<>(PreflightCheck.class);

    private final RestartedSettings settings;

    /** Empty if every broker is restarted. */
    private final Set<Integer> restarted;

    PartitionChecks(UpgradeSurvey survey, UpgradeRequest request, RestartedSettings settings) {
        this.state = survey.state();
        this.policy = request.policy();
        this.settings = settings;
        this.restarted = request.chosenNodes();
    }

    void check(Findings findings) {
        unavailable.addAll(Findings.unseen(state.topics()));
        tight.addAll(Findings.unseen(state.topicConfigs()));
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            look(topic);
        }
        Optional<Gap> hidden = state.topicVisibility().gap().filter(gap -> policy.level() != SafetyLevel.NONE);
        hidden.ifPresent(gap -> visibility(findings, gap));
        if (hidden.isEmpty() || !unavailable.isEmpty()) {
            report(
                    findings,
                    PreflightCheck.AVAILABILITY,
                    unavailable,
                    "Fix these partitions first: restarts will not repair them, and make the cause harder to find.");
        }
        findings.failedIfAny(
                PreflightCheck.REDUNDANCY,
                tight,
                state.brokers().orElse(List.of()).size() == 1
                        ? "A single broker cannot restart without an outage. To accept that, use a RestartPolicy with"
                                + " SafetyLevel.NONE."
                        : "Increase the replication factor, or list the topics in"
                                + " RestartPolicy.interruptibleTopics if an outage is acceptable.");
        report(
                findings,
                PreflightCheck.REPLICATION,
                underReplicated,
                "Wait until every replica has joined the ISR. " + LostBroker.REMOVE);
        findings.warningIfAny(
                PreflightCheck.UNCLEAN_ELECTION,
                unclean,
                "Acknowledged records can be lost if the last in-sync"
                        + " replica fails. Disable it during the upgrade.");
        reassignments(findings);
    }

    private void report(Findings findings, PreflightCheck check, List<String> obstacles, String remedy) {
        if (obstacles.isEmpty()) {
            findings.warningIfAny(check, elsewhere(check), "This does not stop the run.");
        } else {
            findings.failed(check, obstacles, remedy);
        }
    }

    private List<String> elsewhere(PreflightCheck check) {
        return elsewhere.computeIfAbsent(check, any -> new ArrayList<>());
    }

    /** Whether the check before a stop looks at this partition. */
    private boolean isGuarded(Topic topic, int index) {
        return policy.level().demands(SafetyLevel.HEALTHY_PARTITIONS_STAY_HEALTHY)
                && (restarted.isEmpty()
                        || topic.partition(index).replicas().stream().anyMatch(restarted::contains));
    }

    /** No override applies, because the user cannot judge topics that the report does not show. */
    private void visibility(Findings findings, Gap gap) {
        List<String> saw = List.of(gap.cause());
        if (state.topicVisibility().status() == TopicVisibility.Status.PARTIAL) {
            findings.impossible(
                    PreflightCheck.AVAILABILITY, saw, "Then plan again: a restart could take hidden topics offline.");
        } else if (gap.kind() == Gap.Kind.UNREACHABLE) {
            findings.warning(
                    PreflightCheck.AVAILABILITY, saw, "The run repeats this check, and stops no node until it passes.");
        } else {
            findings.impossible(
                    PreflightCheck.AVAILABILITY,
                    saw,
                    "If UpgradeObserver, MigrationObserver or RollingUpgradeCoordinator is built from an Admin, call assumeAllTopicsVisible() on its builder. Then plan again.");
        }
    }

    private void look(Topic topic) {
        if (IntStream.range(0, topic.partitionCount()).anyMatch(index -> topic.replicationFactor(index) == 0)) {
            unavailable.add("the replicas of " + topic.name() + " are unknown: the cluster does not report them");
            return;
        }
        OptionalInt minIsr = state.minInSyncReplicas(topic.name());
        if (minIsr.isEmpty() && state.topicConfigs().isComplete()) {
            tight.add("min.insync.replicas of " + topic.name() + " was not read");
        }
        int tightest = Integer.MAX_VALUE;
        for (int index = 0; index < topic.partitionCount(); index++) {
            int replicas = topic.replicationFactor(index);
            int inSync = topic.inSyncCount(index);
            boolean isGuarded = isGuarded(topic, index);
            List<String> outages = isGuarded ? unavailable : elsewhere(PreflightCheck.AVAILABILITY);
            if (topic.leader(index) == Partition.NO_LEADER) {
                outages.add(topic.topicPartition(index) + " has no leader");
            } else if (minIsr.isPresent() && inSync < state.minIsr().required(topic, index, minIsr.getAsInt())) {
                outages.add(topic.topicPartition(index) + " has " + Text.count(inSync, "in-sync replica")
                        + " and min.insync.replicas=" + minIsr.getAsInt());
            }
            if (inSync < replicas) {
                (isGuarded || policy.level() == SafetyLevel.FULLY_REPLICATED
                                ? underReplicated
                                : elsewhere(PreflightCheck.REPLICATION))
                        .add(topic.topicPartition(index) + " has " + inSync + " of " + Text.count(replicas, "replica")
                                + " in sync");
            }
            tightest = isGuarded ? Math.min(tightest, replicas) : tightest;
        }
        redundancy(topic, tightest, minIsr.orElse(1));
        ConfigSet configs = state.topicConfigs().orElse(Map.of()).get(topic.name());
        if (configs != null
                && configs.value("unclean.leader.election.enable")
                        .orElse("false")
                        .equals("true")) {
            unclean.add(topic.name() + " has unclean.leader.election.enable=true");
        }
    }

    private void redundancy(Topic topic, int replicas, int minIsrNow) {
        if (policy.interruptibleTopics().contains(topic.name()) || topic.partitionCount() == 0) {
            return;
        }
        int minIsr = settings.highestMinIsr(topic.name(), minIsrNow);
        int needed = Math.max(Math.min(minIsr, replicas) + policy.isrMargin(), 1);
        if (replicas <= needed) {
            tight.add(topic.name() + " has " + Text.count(replicas, "replica")
                    + (minIsr == minIsrNow ? " and " : " and would get ") + "min.insync.replicas=" + minIsr
                    + (policy.isrMargin() == 0 ? "" : " with a margin of " + policy.isrMargin())
                    + ", so none of its brokers can be stopped safely");
        }
    }

    /** A throttle takes effect only with both a topic's list of replicas and a broker's rate, for the same side. */
    private List<String> throttles() {
        List<String> lists = Stream.of("leader", "follower")
                .filter(side -> state.brokerConfigs().orElse(Map.of()).values().stream()
                        .anyMatch(broker -> broker.value(side + ".replication.throttled.rate")
                                .isPresent()))
                .map(side -> side + ".replication.throttled.replicas")
                .toList();
        List<String> saw = new ArrayList<>();
        state.topicConfigs().orElse(Map.of()).forEach((name, configs) -> {
            if (lists.stream().anyMatch(key -> !configs.value(key).orElse("").isBlank())
                    && state.topic(name).filter(this::hasToCatchUp).isPresent()) {
                saw.add("the replication of " + name + " is throttled");
            }
        });
        return saw;
    }

    private boolean hasToCatchUp(Topic topic) {
        return topic.partitions().stream()
                .map(Partition::replicas)
                .anyMatch(replicas -> replicas.size() > 1
                        && (restarted.isEmpty() || replicas.stream().anyMatch(restarted::contains)));
    }

    private void reassignments(Findings findings) {
        List<String> saw = new ArrayList<>();
        List<String> unseen = new ArrayList<>();
        for (Gap gap : state.reassignments().gaps()) {
            (gap.kind() == Gap.Kind.UNSUPPORTED ? unseen : saw).add(Reasons.concat("could not read ", gap.describe()));
        }
        state.reassignments()
                .orElse(List.of())
                .forEach(ongoing -> saw.add(ongoing.partition() + " is being reassigned to " + ongoing.target()));
        if (saw.isEmpty() || policy.level() == SafetyLevel.NONE) {
            unseen.addAll(saw);
            List<String> throttles = saw.isEmpty() ? throttles() : List.of();
            unseen.addAll(throttles);
            findings.warningIfAny(
                    PreflightCheck.REASSIGNMENTS,
                    unseen,
                    "Make sure that no reassignment is in progress." + (throttles.isEmpty() ? "" : UNTHROTTLE));
        } else {
            findings.failed(PreflightCheck.REASSIGNMENTS, saw, "Wait for the reassignment to finish, or cancel it.");
        }
    }
}
