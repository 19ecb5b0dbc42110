// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TopicRulesTest {
    private static final Map<String, ConfigValue> GOOD =
            Map.of("min.insync.replicas", Seen.set(2), "unclean.leader.election.enable", Seen.inherited("false"));

    @Test
    void aTopicThatKeepsTheRulesHasNoDrift() {
        assertThat(check(TopicRules.highlyAvailable(), new Seen().topic("a", 2, GOOD))
                        .drifts())
                .isEmpty();
        assertThat(check(TopicRules.none(), new Seen().topic("a", 2, Map.of())).drifts())
                .isEmpty();
    }

    @Test
    void kafkasOwnTopicsMustSurviveTheLossOfABrokerToo() {
        Topic internal = Topic.builder("__consumer_offsets")
                .internal()
                .partition(Clusters.partition(0, List.of(1), List.of(1)))
                .build();

        TopicReport report = check(
                TopicRules.builder()
                        .minReplicationFactor(3)
                        .minInSyncReplicas(2)
                        .namePattern("[a-z]+")
                        .partitionsBetween(2, 3)
                        .build(),
                new Seen().topic(internal, Map.of("min.insync.replicas", Seen.set(1))));

        assertThat(report.drifts()).hasSize(2).allSatisfy(drift -> {
            assertThat(drift.topic()).isEqualTo("__consumer_offsets");
            assertThat(drift.isFixableOnline()).isFalse();
            assertThat(drift.risk()).isEqualTo(Risk.IMPOSSIBLE);
        });
        assertThat(report.describe()).contains("a replication factor of at least 3, found 1");
        assertThat(report.describe()).contains("raise the replication factor first, then set it to 2");
    }

    @Test
    void minInSyncReplicasMustBeBelowTheReplicationFactor() {
        TopicRules rules = TopicRules.builder().minInSyncReplicas(2).build();

        assertThat(check(rules, new Seen().topic("a", 1, Map.of("min.insync.replicas", Seen.set(3))))
                        .drifts())
                .hasSize(1);
        assertThat(check(rules, new Seen().topic("a", 1, Map.of("min.insync.replicas", Seen.set(1))))
                        .describe())
                .contains("set it to 2 once all replicas are in sync");
    }

    @Test
    void uncleanLeaderElectionIsFoundWhereverItIsSet() {
        TopicReport report = check(
                TopicRules.builder().noUncleanLeaderElection().build(),
                new Seen().topic("a", 1, Map.of("unclean.leader.election.enable", Seen.inherited("true"))));

        assertThat(report.describe()).contains("unclean.leader.election.enable=false, found true");
    }

    @Test
    void aDeclarationOfUncleanElectionsIsRefusedInEverySpelling() {
        for (String value : List.of("true", "True", "TRUE")) {
            assertThatThrownBy(() -> declareUncleanElection(value)).hasMessageContaining("which the rules forbid");
        }
        assertThat(declareUncleanElection("False")).isNotNull();
    }

    private static TopicPolicies declareUncleanElection(String value) {
        return TopicPolicies.builder()
                .rules(TopicRules.builder().noUncleanLeaderElection().build())
                .topic(TopicPolicy.named("a")
                        .config("unclean.leader.election.enable", value)
                        .build())
                .build();
    }

    @Test
    void namesAndPartitionsOfUsersTopicsAreChecked() {
        TopicReport report = check(
                TopicRules.builder()
                        .namePattern("[a-z]+")
                        .partitionsBetween(2, 3)
                        .build(),
                new Seen().topic("Loud", 1, Map.of()).topic("many", 4, Map.of()).topic("good", 2, Map.of()));

        assertThat(report.of("Loud")).hasSize(2);
        assertThat(report.of("many")).hasSize(1);
        assertThat(report.of("good")).isEmpty();
    }

    @Test
    void replicasMustSpanAsManyRacksAsThereAre() {
        Topic crowded = Clusters.topic("a", Clusters.partition(0, List.of(1, 4), List.of(1, 4)));
        List<Broker> brokers =
                List.of(Seen.broker(1, "a"), Seen.broker(2, "b"), Seen.broker(3, "c"), Seen.broker(4, "a"));
        ClusterState state = new Seen()
                .topic(crowded, Map.of()).state().toBuilder()
                        .brokers(Observed.present(brokers))
                        .build();
        TopicPolicies policies = TopicPolicies.builder()
                .rules(TopicRules.builder().racksSpanned().build())
                .build();

        assertThat(policies.validate(state).describe()).contains("partition 0 on brokers [1, 4]");

        TopicPolicies own = TopicPolicies.builder()
                .rules(TopicRules.builder().racksSpanned().build())
                .topic(TopicPolicy.named("a").build())
                .build();
        assertThat(own.validate(state).violations())
                .hasSize(1)
                .noneMatch(own::isHarmful)
                .noneMatch(own.failingIfUnsafe()::isHarmful);
    }

    @Test
    void brokersWithoutARackAreNotJudged() {
        Topic topic = Clusters.topic("a", Clusters.partition(0, List.of(1, 2), List.of(1, 2)));
        ClusterState state = new Seen()
                .topic(topic, Map.of()).state().toBuilder()
                        .brokers(Clusters.brokers(3))
                        .build();
        TopicPolicies policies = TopicPolicies.builder()
                .rules(TopicRules.builder().racksSpanned().build())
                .build();

        assertThat(policies.validate(state).drifts()).isEmpty();
    }

    @Test
    void aRuleThatCouldNotBeCheckedIsToldAndNeverKept() {
        Seen seen = new Seen().topic("a", 1, GOOD).unreadableConfigs("a", Gap.Category.DENIED);

        assertThat(check(TopicRules.builder().noUncleanLeaderElection().build(), seen)
                        .isAsDeclared())
                .isFalse();
        assertThat(check(TopicRules.builder().minInSyncReplicas(1).build(), seen)
                        .isAsDeclared())
                .isFalse();
        assertThat(check(TopicRules.builder().minReplicationFactor(1).build(), seen)
                        .isAsDeclared())
                .isTrue();
    }

    @Test
    void aRuleIsLeftOutOnlyIfThePlanDoesNotRepairIt() {
        Seen seen = new Seen()
                .topic(
                        "a",
                        1,
                        Map.of("min.insync.replicas", Seen.set(1), "unclean.leader.election.enable", Seen.set("true")));
        TopicPolicy repairing = TopicPolicy.named("a")
                .partitions(4)
                .minInSyncReplicas(2)
                .config("unclean.leader.election.enable", "false")
                .build();
        TopicPolicy withoutSpare = TopicPolicy.named("a").minInSyncReplicas(3).build();

        for (List<Integer> range : List.of(List.of(4, 4), List.of(2, 6), List.of(2, Integer.MAX_VALUE))) {
            TopicRules rules = TopicRules.builder()
                    .minInSyncReplicas(2)
                    .noUncleanLeaderElection()
                    .partitionsBetween(range.get(0), range.get(1))
                    .build();
            assertThat(rulesLeftOut(rules, repairing, seen, Mode.RECONCILE)).isZero();
            assertThat(rulesLeftOut(rules, repairing, seen, Mode.CREATE_MISSING))
                    .isEqualTo(3);
            assertThat(rulesLeftOut(rules, withoutSpare, seen, Mode.RECONCILE)).isEqualTo(3);
        }
    }

    @Test
    void moreReplicasRepairTheRulesForReplicasAndMinIsr() {
        Topic topic = Topic.builder("a")
                .partition(Clusters.partition(0, List.of(1, 2), List.of(1, 2)))
                .build();
        Seen seen = new Seen().topic(topic, GOOD);
        TopicRules rules = TopicRules.builder()
                .minReplicationFactor(3)
                .minInSyncReplicas(2)
                .build();
        TopicPolicy policy =
                TopicPolicy.named("a").partitions(2).replicationFactor(3).build();

        assertThat(rulesLeftOut(rules, policy, seen, Mode.REASSIGN)).isZero();
        assertThat(rulesLeftOut(rules, policy, seen, Mode.RECONCILE)).isEqualTo(2);
        Seen tooLow = new Seen().topic(topic, Map.of("min.insync.replicas", Seen.set(1)));
        assertThat(rulesLeftOut(rules, policy, tooLow, Mode.REASSIGN)).isEqualTo(1);
    }

    @Test
    void takingOwnershipKeepsTheRulesOfEveryMergedDeclaration() {
        TopicPolicies sizes = TopicPolicies.builder()
                .rules(TopicRules.builder().partitionsBetween(4, 8).build())
                .build();
        TopicPolicies names = TopicPolicies.builder()
                .rules(TopicRules.builder().namePattern("[a-z]+").build())
                .build();

        TopicPolicies owning = TopicPolicies.merge(List.of(sizes, names)).exactFor(Ownership.of("a*"));

        assertThat(owning.validate(new Seen()
                                .topic("a1", 1, GOOD)
                                .topic("b1", 1, GOOD)
                                .state())
                        .drifts())
                .filteredOn(drift -> drift instanceof TopicDrift.RuleBroken)
                .extracting(TopicDrift::topic)
                .containsExactly("a1", "a1");
    }

    @Test
    void aPatternThatFallsShortOfAnotherFilesRuleDoesNotRepairIt() {
        TopicPolicies platform = TopicPolicies.builder()
                .rules(TopicRules.builder().partitionsBetween(4, 8).build())
                .build();
        for (int declared : List.of(2, 4)) {
            TopicPolicies team = TopicPolicies.builder()
                    .owned(Ownership.of("a*"))
                    .topic(TopicPolicy.matching("a.*").partitions(declared).build())
                    .build();
            TopicChanges plan = TopicPolicies.merge(List.of(platform, team))
                    .validate(new Seen().topic("a", 1, GOOD).state())
                    .plan(
                            Mode.RECONCILE,
                            Set.of(new TopicConsent("a", Risk.ORDERING), new TopicConsent("a", Risk.DATA_LOSS)));

            assertThat(plan.steps()).hasSize(1);
            assertThat(plan.leftOut())
                    .filteredOn(left -> left.drift() instanceof TopicDrift.RuleBroken)
                    .hasSize(declared < 4 ? 1 : 0);
        }
    }

    @Test
    void noKindOfBrokenRuleIsTakenForAnother() {
        for (BrokenRule rule : BrokenRule.values()) {
            TopicDrift.RuleBroken drift = rule.drift("a", "3, found 1");
            TopicDrift.RuleBroken conflicting = drift.withConflicts(List.of("a pattern declares 1"));

            assertThat(BrokenRule.values())
                    .filteredOn(kind -> kind.matches(drift))
                    .containsExactly(rule);
            assertThat(BrokenRule.values())
                    .filteredOn(kind -> kind.matches(conflicting))
                    .containsExactly(rule);
            assertThat(List.of(drift, conflicting))
                    .filteredOn(one -> one.remedy().endsWith("because a pattern declares 1"))
                    .containsExactly(conflicting);
            assertThat(rule.matches(new TopicDrift.NameCollision("a.b", "a_b"))).isFalse();
            assertThat(drift.concerns("min.insync.replicas"))
                    .isEqualTo(drift.describe().contains("min.insync.replicas"));
        }
    }

    private static long rulesLeftOut(TopicRules rules, TopicPolicy policy, Seen seen, Mode mode) {
        Set<TopicConsent> consents = Set.of(
                new TopicConsent("a", Risk.ORDERING),
                new TopicConsent("a", Risk.DATA_LOSS),
                new TopicConsent("a", Risk.AVAILABILITY));
        TopicReport report =
                TopicPolicies.builder().rules(rules).topic(policy).build().validate(seen.state());
        return report.plan(mode, consents).leftOut().stream()
                .filter(left -> left.drift() instanceof TopicDrift.RuleBroken)
                .count();
    }

    private static TopicReport check(TopicRules rules, Seen seen) {
        return TopicPolicies.builder().rules(rules).build().validate(seen.state());
    }
}
