// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.risk.ElrImpact;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StepReviewTest {
    private static final String UNCLEAN = "unclean.leader.election.enable";
    private static final String MIN_ISR = "min.insync.replicas";
    private static final List<Integer> NO_ISR = List.of();

    private static final ClusterState HEALTHY = state(Seen.ALL, Seen.ALL, Seen.ALL);
    private static final ClusterState BROKER_DOWN = state(List.of(1, 2), List.of(1, 2), List.of(1, 2));
    private static final ClusterState OFFLINE = state(List.of(1, 2), NO_ISR, List.of(1, 2));

    @Test
    void aStoppedBrokerWithoutEffectOnTheStepMakesNothingStale() {
        for (TopicChanges plan : List.of(
                plan(HEALTHY, config(UNCLEAN, "true"), Risk.DURABILITY),
                plan(HEALTHY, config("retention.ms", "864000000")),
                plan(HEALTHY, config("retention.ms", "86400000"), Risk.DATA_LOSS))) {
            assertThat(objection(plan, HEALTHY)).isEmpty();
            assertThat(objection(plan, BROKER_DOWN)).isEmpty();
        }
    }

    @Test
    void uncleanElectionsAreStaleOnceAPartitionIsOfflineWhateverElseWasConsentedTo() {
        assertThat(objection(plan(HEALTHY, config(UNCLEAN, "true"), Risk.DURABILITY), OFFLINE))
                .get()
                .asString()
                .contains("partition 0 has no leader", "consent to DATA_LOSS");
        assertThat(objection(plan(HEALTHY, config(UNCLEAN, "true"), Risk.DURABILITY, Risk.DATA_LOSS), OFFLINE))
                .isPresent();
    }

    @Test
    void consentToAnElectionCoversOnlyThePartitionsThatWereOffline() {
        TopicChanges plan = plan(OFFLINE, config(UNCLEAN, "true"), Risk.DURABILITY, Risk.DATA_LOSS);

        assertThat(objection(plan, OFFLINE)).isEmpty();
        assertThat(objection(plan, HEALTHY)).isEmpty();
        assertThat(objection(plan, state(List.of(1, 2), NO_ISR, NO_ISR))).isPresent();
    }

    @Test
    void aHigherMinIsrNeedsConsentOnceTheIsrHasShrunk() {
        TopicChanges plan = plan(HEALTHY, config(MIN_ISR, "2"));

        assertThat(objection(plan, HEALTHY)).isEmpty();
        assertThat(objection(plan, BROKER_DOWN)).get().asString().contains("consent to AVAILABILITY");
        assertThat(objection(plan(HEALTHY, config(MIN_ISR, "2"), Risk.AVAILABILITY), BROKER_DOWN))
                .isEmpty();
    }

    @Test
    void aLongerRetentionIsStaleOnceAStoppedBrokerMayDecideForAnOfflinePartition() {
        assertThat(objection(plan(HEALTHY, config("retention.ms", "864000000")), OFFLINE))
                .get()
                .asString()
                .contains("defaults of one of its brokers are unknown", "consent to DATA_LOSS");
    }

    @Test
    void aPlannedGrowthOfTheReplicationFactorDoesNotDropReplicas() {
        TopicChanges plan =
                plan(withReplicas(List.of(1)), TopicPolicy.named("orders").replicationFactor(2));

        assertThat(objection(plan, withReplicas(List.of(1)))).isEmpty();
        assertThat(objection(plan, withReplicas(List.of(1, 2)))).isEmpty();
        assertThat(objection(plan, withReplicas(Seen.ALL))).get().asString().contains("consent to DURABILITY");
    }

    private static TopicPolicy.Builder config(String key, String value) {
        return TopicPolicy.named("orders").config(key, value);
    }

    private static TopicChanges plan(ClusterState state, TopicPolicy.Builder policy, Risk... consents) {
        return TopicPolicies.builder()
                .topic(policy.build())
                .build()
                .validate(state)
                .plan(
                        Mode.REASSIGN,
                        Stream.of(consents)
                                .map(risk -> new TopicConsent("orders", risk))
                                .collect(Collectors.toSet()));
    }

    private static Optional<String> objection(TopicChanges plan, ClusterState now) {
        assertThat(plan.steps()).as(plan.describe()).hasSize(1);
        return plan.basis().objectionsIn(now).apply(plan.steps().getFirst());
    }

    private static ClusterState withReplicas(List<Integer> replicas) {
        return stateOf(Seen.ALL, partition(0, replicas, replicas), partition(1, replicas, replicas));
    }

    private static ClusterState state(List<Integer> online, List<Integer> firstIsr, List<Integer> secondIsr) {
        return stateOf(online, partition(0, Seen.ALL, firstIsr), partition(1, Seen.ALL, secondIsr));
    }

    private static Partition partition(int index, List<Integer> replicas, List<Integer> isr) {
        return Partition.builder(index)
                .replicas(replicas)
                .isr(isr)
                .leader(isr.isEmpty() ? Partition.NO_LEADER : isr.getFirst())
                .build();
    }

    private static ClusterState stateOf(List<Integer> online, Partition first, Partition second) {
        return new Seen()
                        .topic(
                                Topic.builder("orders")
                                        .partition(first)
                                        .partition(second)
                                        .build(),
                                Map.of(
                                        UNCLEAN,
                                        Seen.inherited(false),
                                        MIN_ISR,
                                        Seen.set(1),
                                        "cleanup.policy",
                                        Seen.set("delete"),
                                        "retention.ms",
                                        Seen.inherited(604800000)))
                        .brokerConfigs(Map.of("log.retention.hours", "168", UNCLEAN, "false"), online)
                        .state()
                        .toBuilder()
                        .brokers(Observed.present(
                                online.stream().map(id -> Seen.broker(id, "a")).toList()))
                        .features(Observed.present(
                                new ClusterFeatures(Map.of(ElrImpact.FEATURE, 0, "metadata.version", 30))))
                        .build();
    }
}
