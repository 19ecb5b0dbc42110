// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import io.quorate.result.Consent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ChangePlanningTest {
    private final TopicReport everything = TopicValidationTest.report(
            new Seen()
                    .topic(
                            "orders",
                            2,
                            Map.of(
                                    "segment.ms", Seen.set(3),
                                    "retention.ms", Seen.set(1000),
                                    "flush.ms", Seen.inherited(7),
                                    "index.interval.bytes", Seen.set(1)))
                    .state(),
            TopicPolicy.named("orders")
                    .partitions(3)
                    .replicationFactor(2)
                    .config("segment.ms", "5")
                    .config("retention.ms", "10")
                    .config("flush.ms", "7")
                    .pinDefaults()
                    .exact(),
            TopicPolicy.named("new")
                    .partitionsBetween(4, 8)
                    .replicationFactor(3)
                    .minInSyncReplicas(2));

    @Test
    void toValidateChangesNothing() {
        TopicChanges changes = everything.plan(Mode.VALIDATE, Set.of());

        assertThat(changes.steps()).isEmpty();
        assertThat(changes.leftOut()).hasSameSizeAs(everything.violations());
        assertThat(changes.describe())
                .contains("will not change new: topic does not exist (mode create-missing is required");
    }

    @Test
    void toCreateMissingOnesCreatesThemWithTheFewestPartitions() {
        assertThat(everything.plan(Mode.CREATE_MISSING, Set.of()).steps())
                .containsExactly(new TopicStep.Create("new", 4, 3, Map.of("min.insync.replicas", "2"), 0));
    }

    @Test
    void toReconcileSafelySetsWhatCostsNothing() {
        TopicChanges changes = everything.plan(Mode.RECONCILE_SAFE, Set.of());

        assertThat(changes.steps())
                .hasSize(2)
                .contains(new TopicStep.AlterConfigs(
                        "orders",
                        Uuid.ZERO_UUID,
                        Map.of("segment.ms", "5", "flush.ms", "7"),
                        Set.of(),
                        Map.of("segment.ms", "3", "flush.ms", "7"),
                        Map.of()));
        assertThat(changes.problems()).isNotEmpty().containsExactlyInAnyOrderElementsOf(changes.leftOut());
        assertThat(changes.describe())
                .contains("will alter topic orders: set flush.ms 7 -> 7, set segment.ms 3 -> 5")
                .contains("expected retention.ms=10, found 1000");
    }

    @Test
    void toReconcileNeedsConsentForEachRiskAndTopic() {
        TopicChanges none = everything.plan(Mode.RECONCILE, Set.of(new TopicConsent("other", Risk.DATA_LOSS)));
        TopicChanges all = everything.plan(
                Mode.RECONCILE,
                Set.of(
                        new TopicConsent("orders", Risk.DATA_LOSS),
                        new TopicConsent("orders", Risk.ORDERING),
                        new TopicConsent("orders", Risk.UNKNOWN_OWNER)));

        assertThat(none.steps())
                .isEqualTo(everything.plan(Mode.RECONCILE_SAFE, Set.of()).steps());
        assertThat(none.describe()).contains("consent to DATA_LOSS is required for this topic");
        assertThat(all.steps())
                .contains(new TopicStep.GrowPartitions("orders", Uuid.ZERO_UUID, 2, 3))
                .anySatisfy(step -> {
                    assertThat(step).isInstanceOf(TopicStep.AlterConfigs.class);
                    TopicStep.AlterConfigs alteration = (TopicStep.AlterConfigs) step;
                    assertThat(alteration.set()).containsEntry("retention.ms", "10");
                    assertThat(alteration.removed()).containsExactly("index.interval.bytes");
                    assertThat(alteration.describe()).contains("remove index.interval.bytes");
                });
        assertThat(all.leftOut())
                .extracting(left -> left.drift().getClass().getSimpleName())
                .containsExactly("ReplicationFactor");
        assertThat(all.describe()).contains("will increase topic orders from 2 to 3 partitions");
    }

    @Test
    void aChangeThatAwaitsConsentIsNotCalledUnchanged() {
        assertThat(everything.plan(Mode.RECONCILE, Set.of()).describe())
                .contains("needs consent to change orders: expected 3 partitions, found 2")
                .contains("needs consent to change orders: expected retention.ms=10, found 1000")
                .containsOnlyOnce("will not change")
                .contains("will not change orders: expected replication factor 2");
    }

    @Test
    void theConsentsThatAPlanShowsAreEnoughToMakeItsChanges() {
        String prefix = "required consent: ";
        List<String> shown = everything
                .plan(Mode.RECONCILE, Set.of())
                .describe()
                .lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();

        assertThat(shown)
                .containsExactly("topic orders=DATA_LOSS", "topic orders=ORDERING", "topic orders=UNKNOWN_OWNER");
        Set<Consent> given = shown.stream().map(Consent::parse).collect(Collectors.toSet());
        assertThat(everything.plan(Mode.RECONCILE, given).describe())
                .doesNotContain("needs consent", "required consent");
    }

    @Test
    void aTopicThatIsNotTheRecordedOneIsNotTouched() {
        TopicReport report = TopicValidationTest.report(
                new Seen().topic("a", 1, Map.of("segment.ms", Seen.set(3))).state(),
                TopicPolicy.named("a").id(Uuid.randomUuid()).config("segment.ms", "5"));

        assertThat(report.plan(Mode.RECONCILE_SAFE, Set.of()).steps()).isEmpty();
    }

    @Test
    void aTopicWhoseNameCollidesIsNotCreated() {
        TopicReport report = TopicValidationTest.report(
                new Seen().topic("a.b", 1, Map.of()).state(),
                TopicPolicy.named("a_b").partitions(1).replicationFactor(1));

        assertThat(report.plan(Mode.RECONCILE, Set.of()).steps()).isEmpty();
    }

    @Test
    void remarksAreNotLeftOut() {
        TopicReport report = TopicValidationTest.report(
                new Seen().topic("a", 1, Map.of("segment.ms", Seen.set(3))).state(), TopicPolicy.named("a"));

        assertThat(report.plan(Mode.RECONCILE, Set.of()).describe()).isEqualTo("Nothing to change.");
    }

    @Test
    void aTopicWithoutConfigsIsCreatedInFewWords() {
        assertThat(new TopicStep.Create("a", 1, 1, Map.of(), 0).describe())
                .isEqualTo("create topic a with 1 partition, replication factor 1");
    }

    @Test
    void replicasAreReassignedInAModeOfTheirOwnAndMinIsrWaitsForThem() {
        TopicReport report = TopicValidationTest.report(
                new Seen().topic(onBrokers("a", 1), minIsr(1)).state(),
                TopicPolicy.named("a").replicationFactor(3).minInSyncReplicas(2));

        TopicConsent consent = new TopicConsent("a", Risk.AVAILABILITY);
        TopicChanges changes = report.plan(Mode.REASSIGN, Set.of(consent));

        assertThat(changes.steps())
                .containsExactly(
                        new TopicStep.ChangeReplicationFactor("a", Uuid.ZERO_UUID, new TreeMap<>(Map.of(1, 1)), 3));
        assertThat(changes.describe())
                .contains("will change the replication factor of topic a from 1 to 3")
                .contains("it is safe only with the new replicas; apply again after the reassignment");
        assertThat(report.plan(Mode.REASSIGN, Set.of()).requiredConsents()).isEmpty();
        assertThat(report.plan(Mode.REASSIGN, Set.of()).describe()).doesNotContain("consent");
        assertThat(report.plan(Mode.RECONCILE, Set.of(consent)).steps())
                .hasOnlyElementsOfType(TopicStep.AlterConfigs.class);
    }

    @Test
    void aMinIsrThatWaitsForFewerReplicasListsTheConsentsOfTheSecondPass() {
        TopicChanges filed = planDefaultMinIsrOfTwo(onBrokers("a", 1, 2, 3), Set.of());
        Set<Consent> consents = filed.requiredConsents();

        assertThat(consents)
                .extracting(Consent::risk)
                .containsExactly(Risk.AVAILABILITY, Risk.DURABILITY, Risk.UNKNOWN_OWNER);
        assertThat(planDefaultMinIsrOfTwo(onBrokers("a", 1, 2, 3), Set.of(new TopicConsent("a", Risk.DURABILITY)))
                        .describe())
                .contains("apply again after the reassignment, with consent to AVAILABILITY and UNKNOWN_OWNER");
        assertThat(planDefaultMinIsrOfTwo(onBrokers("a", 1, 2), consents).leftOut())
                .isEmpty();
    }

    @Test
    void noConsentIsListedForDroppingReplicasThatMinIsrNeeds() {
        TopicChanges changes = TopicValidationTest.report(
                        new Seen().topic(onBrokers("a", 1, 2, 3), minIsr(2)).state(),
                        TopicPolicy.named("a").replicationFactor(2))
                .plan(Mode.REASSIGN, Set.of());

        assertThat(changes.requiredConsents()).isEmpty();
        assertThat(changes.describe()).contains("min.insync.replicas is 2: set it to 1 first");
    }

    private static TopicChanges planDefaultMinIsrOfTwo(Topic topic, Set<Consent> consents) {
        Seen seen = new Seen().topic(topic, minIsr(1)).brokerConfigs(Map.of("min.insync.replicas", "2"), Seen.ALL);
        return TopicValidationTest.report(
                        seen.state(),
                        TopicPolicy.named("a").replicationFactor(2).exact())
                .plan(Mode.REASSIGN, consents);
    }

    @Test
    void replicasAreDroppedWithConsentWhereOneIsToSpare() {
        Set<TopicConsent> consent = Set.of(new TopicConsent("a", Risk.DURABILITY));
        TopicReport safe = TopicValidationTest.report(
                new Seen().topic(onBrokers("a", 1, 2, 3), minIsr(1)).state(),
                TopicPolicy.named("a").replicationFactor(2));
        TopicReport tight = TopicValidationTest.report(
                new Seen().topic(onBrokers("a", 1, 2, 3), minIsr(2)).state(),
                TopicPolicy.named("a").replicationFactor(2));
        TopicReport unknown = TopicValidationTest.report(
                new Seen().topic(onBrokers("a", 1, 2, 3), Map.of()).state(),
                TopicPolicy.named("a").replicationFactor(2));

        assertThat(safe.plan(Mode.REASSIGN, consent).steps()).hasSize(1);
        assertThat(safe.plan(Mode.REASSIGN, Set.of()).describe()).contains("consent to DURABILITY is required");
        assertThat(safe.plan(Mode.RECONCILE, consent).steps()).isEmpty();
        assertThat(tight.plan(Mode.REASSIGN, consent).describe())
                .contains("min.insync.replicas is 2: set it to 1 first");
        assertThat(unknown.plan(Mode.REASSIGN, consent).describe()).contains("is unknown");
    }

    @Test
    void replicasStayWhereTheyCannotBeAsDeclared() {
        ClusterState state = new Seen().topic(onBrokers("a", 1), minIsr(1)).state();

        assertThat(plan(state, TopicPolicy.named("a").replicationFactor(4)).describe())
                .contains("found 3 online; start more");
        assertThat(plan(state, TopicPolicy.named("a").replicationFactor(3).id(Uuid.randomUuid()))
                        .steps())
                .isEmpty();
        TopicChanges twice = plan(
                state,
                TopicPolicy.matching("a").replicationFactor(3),
                TopicPolicy.matching("a.*").replicationFactor(2));
        assertThat(twice.steps()).isEmpty();
        assertThat(twice.describe()).contains("/a/ declares 3, and /a.*/ declares 2");
    }

    private static TopicChanges plan(ClusterState state, TopicPolicy.Builder... policies) {
        return TopicValidationTest.report(state, policies).plan(Mode.REASSIGN, Set.of());
    }

    private static Topic onBrokers(String name, Integer... brokers) {
        return Topic.builder(name)
                .partition(Clusters.partition(0, List.of(brokers), List.of(brokers)))
                .build();
    }

    private static Map<String, ConfigValue> minIsr(int replicas) {
        return Map.of("min.insync.replicas", Seen.set(replicas));
    }

    @ParameterizedTest
    @EnumSource(
            value = Risk.class,
            names = {"HEAVY", "IDENTITY", "IMPOSSIBLE"})
    void consentThatDoesNotHelpIsRefused(Risk risk) {
        assertThatThrownBy(() -> new TopicConsent("a", risk)).hasMessageContaining("Cannot consent to " + risk);
    }
}
