// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.health;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.group.LagSum;
import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthFinding;
import io.quorate.health.HealthStatus;
import io.quorate.health.group.GroupHealth;
import io.quorate.health.group.LagTime;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.HealthSnapshot;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds the JSON responses of {@link HealthServer} from the monitor's latest snapshot. It never asks the cluster. */
final class HealthAnswers {
    /** The most topics, groups, and partitions of a topic that the page draws; a cluster may have more. */
    private static final int MAX_SHOWN = 400;

    private static final int MAX_AGE_IN_POLLS = 5;
    private static final Comparator<Topic> UNHEALTHY_FIRST = Comparator.comparing(
                    (Topic topic) -> topic.partitions().stream().noneMatch(Partition::isOffline))
            .thenComparing(topic -> topic.partitions().stream().allMatch(Partition::isFullyInSync))
            .thenComparing(Topic::name);
    private static final Comparator<GroupHealth> RUNNING_AND_ALARMING_FIRST = Comparator.comparing(
                    (GroupHealth group) -> group.members().orElse(1) == 0)
            .thenComparing(group -> !group.status().isAlarming());

    private final HealthMonitor monitor;
    private final RecentEvents events;

    HealthAnswers(HealthMonitor monitor, RecentEvents events) {
        this.monitor = monitor;
        this.events = events;
    }

    /** Whether {@code /health} answers with 200: the latest snapshot is recent, and says healthy or degraded. */
    boolean isGood() {
        return monitor.latest()
                .filter(snapshot -> !isTooOld())
                .map(HealthSnapshot::health)
                .filter(health -> !health.isStale())
                .map(ClusterHealth::status)
                .filter(status -> status == HealthStatus.HEALTHY || status == HealthStatus.DEGRADED)
                .isPresent();
    }

    /** Whether there is no snapshot, or the latest is older than five poll intervals plus five seconds. */
    private boolean isTooOld() {
        Duration limit = monitor.pollInterval().multipliedBy(MAX_AGE_IN_POLLS).plusSeconds(MAX_AGE_IN_POLLS);
        return monitor.age().filter(age -> age.compareTo(limit) <= 0).isEmpty();
    }

    /** The verdict and its reasons. */
    JsonObject health() {
        JsonObject json = JsonObject.of("good", isGood());
        Optional<HealthSnapshot> latest = monitor.latest();
        if (latest.isEmpty()) {
            return json.put("status", HealthStatus.UNKNOWN).put("findings", List.of());
        }
        HealthSnapshot snapshot = latest.get();
        return json.put(
                        "status",
                        isTooOld() ? HealthStatus.UNKNOWN : snapshot.health().status())
                .put("stale", snapshot.health().isStale() || isTooOld())
                .put("snapshot", snapshot.number())
                .put("takenAt", snapshot.takenAt())
                .put("ageMillis", monitor.age().map(Duration::toMillis).orElse(0L))
                .put(
                        "findings",
                        snapshot.health().findings().stream()
                                .map(HealthAnswers::finding)
                                .toList());
    }

    private static JsonObject finding(HealthFinding finding) {
        return JsonObject.of("id", finding.id())
                .put("severity", finding.severity())
                .put("what", finding.message())
                .put("writers", finding.producerImpact())
                .put("readers", finding.consumerImpact())
                .put("remedy", finding.remedy());
    }

    /** Everything that the page draws. */
    JsonObject page() {
        JsonObject json = health().put("events", events.lines());
        monitor.latest().ifPresent(snapshot -> {
            snapshot.state().ifPresent(state -> addCluster(json, state));
            json.put("groupCount", snapshot.groups().orElse(Map.of()).size());
            json.put(
                    "groups",
                    snapshot.groups().orElse(Map.of()).values().stream()
                            .sorted(RUNNING_AND_ALARMING_FIRST)
                            .limit(MAX_SHOWN)
                            .map(HealthAnswers::group)
                            .toList());
        });
        return json;
    }

    private static void addCluster(JsonObject json, ClusterState state) {
        int leader = state.quorum()
                .value()
                .map(MetadataQuorum::leadership)
                .map(MetadataQuorum.Leadership::leaderId)
                .orElse(-1);
        json.put("clusterId", state.clusterId())
                .put("controller", leader)
                .put(
                        "brokers",
                        state.brokers().orElse(List.of()).stream()
                                .map(HealthAnswers::broker)
                                .toList())
                .put("topicCount", state.topics().orElse(Map.of()).size())
                .put(
                        "topics",
                        state.topics().orElse(Map.of()).values().stream()
                                .sorted(UNHEALTHY_FIRST)
                                .limit(MAX_SHOWN)
                                .map(HealthAnswers::topic)
                                .toList());
    }

    private static JsonObject broker(Broker broker) {
        return JsonObject.of("id", broker.nodeId())
                .put("address", broker.endpoint())
                .put("rack", broker.rack() == null ? "" : broker.rack())
                .put("online", broker.isOnline());
    }

    private static JsonObject topic(Topic topic) {
        return JsonObject.of("name", topic.name())
                .put(
                        "partitions",
                        topic.partitions().stream()
                                .limit(MAX_SHOWN)
                                .map(HealthAnswers::partition)
                                .toList());
    }

    private static JsonObject partition(Partition partition) {
        return JsonObject.of("leader", partition.leader())
                .put("replicas", partition.replicas())
                .put("isr", partition.isr());
    }

    private static JsonObject group(GroupHealth group) {
        return JsonObject.of("id", group.groupId())
                .put("status", group.status())
                .put("reason", group.reason())
                .putIfPresent("maxLag", group.maxLag().stream().boxed().findFirst())
                .putIfPresent(
                        "lag",
                        group.lag().filter(sum -> group.maxLag().isPresent()).map(LagSum::offsets))
                .putIfPresent("behind", group.behind().map(LagTime::describe));
    }
}
