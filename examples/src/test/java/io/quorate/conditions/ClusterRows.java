// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.group.LagSum;
import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthSeverity;
import io.quorate.health.HealthStatus;
import io.quorate.health.SightFinding;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.HealthSnapshot;
import io.quorate.health.probe.BrokerAnswer;
import io.quorate.health.probe.BrokerProbe;
import io.quorate.health.probe.ProbeReport;
import io.quorate.topology.ClusterTopology;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Operations that report the state of the cluster. */
final class ClusterRows {
    private ClusterRows() {}

    static List<Operation> all() {
        return List.of(
                new Operation("observe", "quorate.observe()").needsToObserve().calls(ClusterRows::observe),
                new Operation("health", "quorate.health(policy)")
                        .needsToObserve()
                        .calls(user -> health(user.quorate().health(user.health.build()))),
                new Operation("monitor", "HealthMonitor")
                        .needs(Acl.Scope.ALL_GROUPS, DESCRIBE)
                        .needsToObserve()
                        .calls(ClusterRows::monitor),
                new Operation("probe", "BrokerProbe")
                        .needs(Acl.Scope.TOPICS, READ, WRITE, CREATE)
                        .with(Operation.Trait.MUTATES_PARTITIONS)
                        .calls(ClusterRows::probe),
                new Operation("topology", "quorate.topology()")
                        .needs(Acl.Scope.CLUSTER, DESCRIBE, DESCRIBE_CONFIGS)
                        .with(Operation.Trait.SELF_HOSTED)
                        .calls(user -> {
                            ClusterTopology topology;
                            try {
                                topology = user.quorate().topology();
                            } catch (IllegalArgumentException documented) {
                                return Result.of(false, documented.getMessage());
                            }
                            return Result.answer(
                                    List.of(), f -> assertThat(topology.nodes()).containsOnlyKeys(1, 2, 3));
                        }));
    }

    private static Result observe(User user) {
        ClusterState state = user.quorate().observe();
        List<Gap> gaps = Stream.concat(
                        state.topicVisibility().gap().stream(),
                        Stream.of(
                                        state.brokers(),
                                        state.quorum(),
                                        state.topics(),
                                        state.topicConfigs(),
                                        state.brokerConfigs(),
                                        state.reassignments(),
                                        state.logDirs())
                                .flatMap(section -> section.gaps().stream()))
                .toList();
        return Result.answer(gaps, f -> {
            assertThat(state.onlineBrokers()).hasSameElementsAs(f.oracle.onlineBrokers());
            assertThat(state.topic(f.names.topic()).orElseThrow().partitions())
                    .extracting(Partition::leader)
                    .containsExactly(1, 2);
            if (state.topicVisibility().gap().isEmpty()) {
                assertThat(state.topics().orElse(Map.of())).containsOnlyKeys(f.oracle.topics());
            }
        });
    }

    private static Result health(ClusterHealth health) {
        boolean partial = health.findings().stream()
                .filter(SightFinding.class::isInstance)
                // An unverified topic list and a denied min ISR are noted without lowering the status.
                .anyMatch(finding -> finding.severity() != HealthSeverity.INFO
                        || finding.message().contains("topic list is unverified")
                        || finding.message().contains("needs DESCRIBE_CONFIGS"));
        return new Result(partial ? Result.Status.PARTIAL : Result.Status.OK, health.describe(), f -> {
            var status = assertThat(health.status()).as(health.describe());
            if (f.oracle.partitions().stream().anyMatch(Oracle::isOffline)) {
                status.isEqualTo(HealthStatus.CRITICAL);
            } else if (f.oracle.onlineBrokers().size() < 3) {
                status.isEqualTo(HealthStatus.DEGRADED);
            } else if (partial) {
                status.isNotEqualTo(HealthStatus.CRITICAL);
            } else {
                status.isEqualTo(HealthStatus.HEALTHY);
            }
        });
    }

    private static Result monitor(User user) throws Exception {
        try (HealthMonitor monitor = HealthMonitor.builder(user.config)
                .policy(user.health.build())
                .callTimeout(User.TIMEOUT)
                .pollInterval(Duration.ofHours(1))
                .start()) {
            Await.until(() -> assertThat(monitor.latest()).isPresent());
            HealthSnapshot snapshot = monitor.latest().orElseThrow();
            Result health = health(snapshot.health());
            return new Result(health.status(), health.text() + snapshot.groups(), f -> {
                health.claim().run(f);
                assertThat(snapshot.groups()
                                .orElse(Map.of())
                                .get(f.names.group())
                                .lag()
                                .map(LagSum::offsets))
                        .contains(6L);
            });
        }
    }

    private static Result probe(User user) {
        try (BrokerProbe probe = BrokerProbe.builder(user.config)
                .topic(user.names.newTopic())
                .timeout(User.TIMEOUT)
                .build()) {
            probe.prepareTopic();
            ProbeReport report = probe.run();
            return Result.of(
                            report.problem().isEmpty()
                                    && report.answers().stream().allMatch(BrokerAnswer.Answered.class::isInstance),
                            report.describe())
                    .implying(f -> {
                        assertThat(report.answers())
                                .extracting(BrokerAnswer::nodeId)
                                .hasSameElementsAs(f.oracle.onlineBrokers());
                        assertThat(f.clients.readThrough(new TopicPartition(f.names.newTopic(), 0), Map.of()))
                                .isNotEmpty();
                    });
        }
    }
}
