// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.problem.Problem.Kind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Asks every kind of drift the questions that plans and the start-up check answer by its type. */
class DriftKindsTest {
    private static final String TOPIC = "orders";
    private static final String MIN_ISR = "min.insync.replicas";
    private static final ConfigValue ONE = new ConfigValue("1", ConfigValue.Source.DYNAMIC_BROKER);
    private static final TopicPolicy POLICY =
            TopicPolicy.named(TOPIC).partitions(3).build();
    private static final PartitionRange THREE = POLICY.partitions().orElseThrow();

    private static final TopicDrift MISSING = new TopicDrift.Missing(POLICY, 0);
    private static final TopicDrift UNREADABLE = new TopicDrift.NotReadable(
            TOPIC, new Gap(GapSubjects.configKeySubject(MIN_ISR, TOPIC), Gap.Category.UNREACHABLE, "no response"));
    private static final TopicDrift RECREATED = new TopicDrift.Recreated(TOPIC, new Uuid(1, 1), new Uuid(2, 2));
    private static final TopicDrift COLLISION = new TopicDrift.NameCollision(TOPIC, "other");
    private static final TopicDrift TOO_FEW = new TopicDrift.TooFewPartitions(TOPIC, THREE, 2, Risk.ORDERING);
    private static final TopicDrift TOO_MANY = new TopicDrift.TooManyPartitions(TOPIC, THREE, 4);
    private static final TopicDrift REPLICAS = new TopicDrift.ReplicationFactor(TOPIC, 3, new TreeMap<>(Map.of(2, 3)));
    private static final TopicDrift CONFIG = new TopicDrift.Config(TOPIC, MIN_ISR, "2", ONE, Risk.SAFE, "it is safe");
    private static final TopicDrift UNDECLARED = new TopicDrift.Undeclared(TOPIC, TopicDrift.Severity.VIOLATION);
    private static final TopicDrift OVERRIDE =
            new TopicDrift.UndeclaredOverride(TOPIC, MIN_ISR, "1", TopicDrift.Severity.VIOLATION);
    private static final TopicDrift INHERITED =
            new TopicDrift.Inherited(TOPIC, MIN_ISR, ONE, TopicDrift.Severity.VIOLATION);
    private static final TopicDrift RULE = BrokenRule.LOW_MIN_ISR.drift(TOPIC, "2, found 1");

    private static final List<TopicDrift> ALL = List.of(
            MISSING,
            UNREADABLE,
            RECREATED,
            COLLISION,
            TOO_FEW,
            TOO_MANY,
            REPLICAS,
            CONFIG,
            UNDECLARED,
            OVERRIDE,
            INHERITED,
            RULE);

    @Test
    void everyKindHasASample() {
        assertThat(ALL.stream().<Class<?>>map(Object::getClass))
                .containsExactlyInAnyOrder(TopicDrift.class.getPermittedSubclasses());
    }

    @Test
    void onlyTheDriftsOfAConfigConcernIt() {
        assertThat(ALL)
                .filteredOn(drift -> drift.concerns(MIN_ISR))
                .containsExactly(UNREADABLE, CONFIG, OVERRIDE, INHERITED, RULE);
        assertThat(ALL).noneMatch(drift -> drift.concerns("retention.ms"));
    }

    @Test
    void aDriftWithoutAFixHasTheKindOfItsObstacle() {
        assertThat(ALL.stream()
                        .collect(Collectors.groupingBy(
                                drift -> TopicChanges.LeftOut.withoutFix(drift).kind())))
                .isEqualTo(Map.of(
                        Kind.NOT_FOUND, List.of(MISSING),
                        Kind.UNREACHABLE, List.of(UNREADABLE),
                        Kind.CONFLICT, List.of(RECREATED),
                        Kind.INVALID, List.of(COLLISION, TOO_MANY, RULE),
                        Kind.UNSAFE, List.of(TOO_FEW, REPLICAS, CONFIG, UNDECLARED, OVERRIDE, INHERITED)));
    }

    @Test
    void ofAllDriftsThatCouldBeReadOnlySurplusPartitionsAreHarmless() {
        TopicPolicies policies = TopicPolicies.builder().topic(POLICY).build();

        assertThat(ALL)
                .filteredOn(drift -> !drift.equals(UNREADABLE) && !policies.isHarmful(drift))
                .containsExactly(TOO_MANY);
    }

    @Test
    void aChangeOfAnotherConfigIsNotShownAsTheFixOfAnyDrift() {
        TopicStep step = new TopicStep.AlterConfigs(
                TOPIC, new Uuid(1, 1), Map.of("segment.ms", "3600000"), Set.of(), Map.of(), Map.of());
        TopicReport report =
                new TopicReport(ClusterState.builder("cluster", Instant.EPOCH).build(), ALL, 1, Map.of());

        assertThat(TopicPlans.of("cluster", List.of(step), List.of())
                        .explain(report)
                        .count(PlanReport.Status.PLANNED))
                .isZero();
    }
}
