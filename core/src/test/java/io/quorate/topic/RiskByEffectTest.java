// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.access.AccessChanges;
import io.quorate.access.AccessPlans;
import io.quorate.architecture.ReleasedFile;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.Rejections;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.policy.PolicyChanges;
import io.quorate.problem.Subject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RiskByEffectTest {
    private static final Map<String, String> WEEK = Map.of("log.retention.hours", "168");

    @Test
    void growthWarnsOfStreamsOnlyIfAnApplicationDependsOnTheTopic() {
        TopicReport report = TopicPolicies.builder()
                .topic(TopicPolicy.named("a").partitions(2).build())
                .topic(TopicPolicy.named("b").partitions(2).build())
                .build()
                .validate(new Seen()
                        .topic("a", 1, Map.of())
                        .topic("b", 1, Map.of())
                        .state());
        var readers = Map.of(
                "a", new GrowthWarning("; it is read; x stops; y stops", List.of("x stops", "y stops")),
                "b", new GrowthWarning("; it is read by group Kafka Streams application z", List.of()));

        TopicChanges plan = new TopicReport(report.state(), report.drifts(), 2, readers)
                .plan(
                        Mode.RECONCILE,
                        Set.of(new TopicConsent("a", Risk.ORDERING), new TopicConsent("b", Risk.ORDERING)));

        assertThat(plan.steps()).hasSize(2);
        assertThat(plan.describe()).contains("; it is read; x stops; y stops");
        assertThat(plan.basis().streamsWarning("b")).isEmpty();
        assertThat(plan.basis().streamsWarning("a")).contains("more partitions for topic a: x stops; y stops");
    }

    @Test
    void removingAnOverrideNeedsConsentToWhatTheDefaultDoes() {
        TopicReport report = exact(retaining(-1).brokerConfigs(WEEK, Seen.ALL));

        TopicChanges changes = plan(report, Risk.UNKNOWN_OWNER);

        assertThat(changes.steps()).isEmpty();
        assertThat(changes.describe()).contains("consent to DATA_LOSS is required for", "default 604800000 applies");
        assertThat(changes.explain(report).describe())
                .contains("default 604800000 applies; the risks are DATA_LOSS and UNKNOWN_OWNER [DATA_LOSS]");
        assertThat(plan(report, Risk.DATA_LOSS).steps()).isEmpty();
        assertThat(plan(report, Risk.DATA_LOSS, Risk.UNKNOWN_OWNER).describe())
                .isEqualTo("will alter topic a: remove retention.ms (-1 -> 604800000 (7d))");
    }

    @Test
    void aDefaultThatOneBrokerDoesNotTellCountsAsTheWorst() {
        assertThat(plan(exact(retaining(1000).brokerConfigs(WEEK, Seen.ALL)), Risk.UNKNOWN_OWNER)
                        .steps())
                .hasSize(1);
        for (Seen seen : List.of(retaining(1000), retaining(1000).brokerConfigs(WEEK, List.of(1, 2)))) {
            assertThat(plan(exact(seen), Risk.UNKNOWN_OWNER).describe())
                    .contains("consent to DATA_LOSS is required", "is unknown", "DESCRIBE_CONFIGS on the cluster");
        }
    }

    @Test
    void anOverrideThatEqualsTheDefaultIsRemovedWithoutConsent() {
        TopicReport report = exact(retaining(604_800_000).brokerConfigs(WEEK, Seen.ALL));

        assertThat(report.plan(Mode.RECONCILE_SAFE, Set.of()).explain(report).describe())
                .contains("will remove retention.ms [SAFE]");
    }

    @Test
    void aShortRetentionIsNotSetWithoutTheCompactionThatMakesItHarmless() {
        TopicReport report = TopicValidationTest.report(
                retaining(-1).state(),
                TopicPolicy.named("a").config("cleanup.policy", "compact").config("retention.ms", "1000"));

        assertThat(report.violations()).extracting(TopicDrift::risk).containsOnly(Risk.DATA_LOSS);
        assertThat(report.describe()).contains("it needs consent to DATA_LOSS and PRODUCER_BREAK");
        assertThat(plan(report, Risk.PRODUCER_BREAK).steps()).isEmpty();
    }

    @Test
    void aStepRemembersTheConfigThatMakesItHarmless() {
        Map<String, ConfigValue> compacted =
                Map.of("cleanup.policy", Seen.set("compact"), "retention.ms", Seen.inherited(-1));
        TopicReport report = TopicValidationTest.report(
                new Seen().topic("a", 1, compacted).state(),
                TopicPolicy.named("a").config("retention.ms", "1000"));

        TopicStep step = report.plan(Mode.RECONCILE_SAFE, Set.of()).steps().getFirst();

        assertThat(((TopicStep.AlterConfigs) step).before())
                .isEqualTo(Map.of("cleanup.policy", "compact", "retention.ms", "-1"));
    }

    @Test
    void whatOnePatternDeclaresIsNotRemovedForAnother() {
        TopicReport report = TopicValidationTest.report(
                retaining(-1).state(),
                TopicPolicy.matching("a").config("retention.ms", "-1"),
                TopicPolicy.matching("a.*").exact());

        assertThat(report.violations()).isEmpty();
    }

    @Test
    void growingACompactedTopicHasOneRisk() {
        Seen compacted = new Seen().topic("a", 1, Map.of("cleanup.policy", Seen.set("compact")));
        TopicReport report = TopicValidationTest.report(
                compacted.state(), TopicPolicy.named("a").partitions(2));

        assertThat(plan(report, Risk.ORDERING).steps()).isEmpty();
        assertThat(plan(report, Risk.DATA_LOSS).steps()).hasSize(1);
        assertThat(plan(report).describe())
                .contains("maps keys to different partitions")
                .doesNotContain("delete");
    }

    @Test
    void earlierRollingDependsOnTheSizesThatMakeItHarmless() {
        Map<String, ConfigValue> found = Map.of(
                "segment.ms", Seen.set(86_400_000),
                "segment.bytes", Seen.set(10 << 20),
                "retention.bytes", Seen.set(100 << 20));
        TopicReport report = TopicValidationTest.report(
                new Seen().topic("a", 1, found).state(), TopicPolicy.named("a").config("segment.ms", "3600000"));

        assertThat(((TopicStep.AlterConfigs) plan(report).steps().getFirst()).before())
                .containsOnlyKeys(found.keySet());
    }

    @Test
    void leavingCompactIsAWarningButNeedsNoConsent() {
        for (String from : List.of("compact", "compact,delete")) {
            for (String to : List.of("delete", "compact,delete", "compact", "")) {
                Seen seen = new Seen()
                        .topic(
                                "a",
                                1,
                                Map.of(
                                        "cleanup.policy",
                                        Seen.set(from),
                                        "retention.ms",
                                        Seen.set(-1),
                                        "retention.bytes",
                                        Seen.set(-1),
                                        "remote.storage.enable",
                                        Seen.set(false)));
                TopicReport report = TopicValidationTest.report(
                        seen.state(), TopicPolicy.named("a").config("cleanup.policy", to));
                TopicChanges plan = plan(report);
                boolean leaves = from.equals("compact") && !to.equals("compact");

                assertThat(plan.leftOut()).isEmpty();
                assertThat(plan.findings()).hasSize(leaves ? 1 : 0);
                assertThat(plan.steps())
                        .as("as results and the log show them")
                        .allMatch(step -> step.describe().contains("Kafka Connect") == leaves);
                assertThat(List.of(plan.describe(), plan.explain(report).describe()))
                        .allMatch(text -> text.contains("Kafka Connect") == leaves);
            }
        }
    }

    @Test
    void aPlanWarnsOfAnEmptyCleanupPolicy() {
        Seen seen = new Seen()
                .topic(
                        "a",
                        1,
                        Map.of("cleanup.policy", Seen.set("compact,delete"), "retention.bytes", Seen.inherited(-1)));
        for (String topic : List.of("a", "missing")) {
            for (String policy : List.of("", "delete")) {
                TopicReport report = TopicValidationTest.report(
                        seen.state(), TopicPolicy.named(topic).partitions(1).config("cleanup.policy", policy));
                String text = plan(report).explain(report).describe();

                assertThat(plan(report).steps()).hasSize(1);
                assertThat(text.contains("warning: an empty cleanup.policy"))
                        .as(text)
                        .isEqualTo(policy.isEmpty());
            }
        }
    }

    @Test
    void aPlanShowsTheWarningOfASafeChange() {
        String key = "remote.log.copy.disable";
        Seen tiered = new Seen().topic("a", 1, Map.of("remote.storage.enable", Seen.set(true), key, Seen.set(false)));
        TopicReport report = TopicValidationTest.report(
                tiered.state(), TopicPolicy.named("a").config(key, "true"));

        assertThat(plan(report).explain(report).describe())
                .contains("[SAFE]")
                .containsOnlyOnce("warning: new segments");
        assertThat(report.describe()).containsOnlyOnce("warning: new segments");
    }

    @Test
    void growingATopicThatMayBeCompactedNeedsBothConsents() {
        TopicReport report = TopicValidationTest.report(
                retaining(-1).unreadableConfigs("a", Gap.Category.DENIED).state(),
                TopicPolicy.named("a").partitions(2));

        assertThat(plan(report, Risk.DATA_LOSS).steps()).isEmpty();
        assertThat(plan(report, Risk.ORDERING).steps()).isEmpty();
        assertThat(plan(report, Risk.DATA_LOSS, Risk.ORDERING).steps()).hasSize(1);
    }

    @Test
    void minIsrIsNotJudgedByReplicasThatTheSamePlanDrops() {
        Seen seen = new Seen()
                .topic("a", 1, Map.of("min.insync.replicas", Seen.set(1)))
                .brokerConfigs(Map.of("min.insync.replicas", "2"), Seen.ALL);
        TopicReport report = TopicValidationTest.report(
                seen.state(), TopicPolicy.named("a").replicationFactor(2).exact());

        TopicChanges changes = report.plan(
                Mode.REASSIGN,
                Set.of(new TopicConsent("a", Risk.DURABILITY), new TopicConsent("a", Risk.UNKNOWN_OWNER)));

        assertThat(changes.steps()).singleElement().isInstanceOf(TopicStep.ChangeReplicationFactor.class);
    }

    @Test
    void aStepThatBrokersWouldRejectFailsTheCheck() {
        TopicReport report = TopicValidationTest.report(
                new Seen().state(), TopicPolicy.named("a").partitions(1));
        TopicChanges.LeftOut left = new TopicChanges.LeftOut(
                report.drifts().getFirst(),
                Rejections.rejection(new Subject.Cluster(), "no"),
                TopicChanges.LeftOut.Ground.REJECTION);

        PlanReport plan = TopicPlans.of("here", List.of(), List.of(left)).explain(report);

        assertThat(plan.exitCode()).isEqualTo(1);
        assertThat(plan.describe()).contains("FAILED: brokers would reject the change: no [IMPOSSIBLE]");
    }

    @Test
    void compactionSettingsOfATopicThatIsNotCompactedDoNotStopAnApplication() {
        TopicPolicies policies = TopicPolicies.builder()
                .topic(TopicPolicy.named("a")
                        .config("cleanup.policy", "delete")
                        .config("min.compaction.lag.ms", "1000")
                        .build())
                .build();
        Map<String, ConfigValue> found =
                Map.of("cleanup.policy", Seen.set("delete"), "min.compaction.lag.ms", Seen.inherited(0));

        assertThat(policies.validate(new Seen().topic("a", 1, found).state()).violations())
                .hasSize(1)
                .noneMatch(policies::isHarmful);
    }

    @Test
    void aPlanNamesTheBrokerWhoseDefaultMakesTheRisk() {
        TopicReport report = tenDays(new Seen()
                .topic("a", 1, inheritsWeek())
                .brokerConfigs(WEEK, List.of(1, 3))
                .brokerConfigs(Map.of("log.retention.ms", "-1"), List.of(2)));

        assertThat(plan(report).steps()).isEmpty();
        assertThat(plan(report).explain(report).describe()).contains("is -1 on brokers [2] and 604800000 on");
    }

    @Test
    void aTicketHoldsWhicheverBrokerDescribedTheTopic() {
        TopicReport filed = tenDays(withDefaults(Seen.inherited(604_800_000), "604800000", "-1"));
        TopicChanges now = plan(tenDays(withDefaults(Seen.inherited(-1), "604800000", "-1")), Risk.DATA_LOSS);
        AccessChanges none = AccessPlans.of(now.clusterId(), List.of(), List.of());

        assertThat(now.describe()).contains("set retention.ms -1 or 604800000 (7d) -> 864000000 (10d)");
        assertThat(now.toJson()).contains("inherited retention.ms of topic a");
        for (TopicChanges ticket : List.of(plan(filed), plan(filed, Risk.DATA_LOSS))) {
            assertThatNoException().isThrownBy(() -> now.requireSameAs(ticket.toJson()));
            assertThatNoException()
                    .isThrownBy(() -> PolicyChanges.of(now, none)
                            .requireSameAs(PolicyChanges.of(ticket, none).toJson()));
        }
    }

    @Test
    void aReleasedTicketHoldsForTheOtherBrokersDefault() throws IOException {
        String ticket = ReleasedFile.of("0d1f6cfe/ticket-topics.json").text();
        String subject = "retention.ms of topic ledger";
        SortedMap<String, String> facts = new TreeMap<>(StoredPlanJson.facts(ticket));
        facts.put(subject, "3240000000 -> 86400000");

        assertThat(new Approval()
                        .addChangeFromMixedDefaults(subject, List.of("2592000000", "3240000000"), "86400000")
                        .differences(facts, ticket))
                .isEmpty();
    }

    @Test
    void differingDefaultsExcuseNoOtherChangeToATicket() {
        Seen mixed = withDefaults(Seen.inherited(-1), "604800000", "-1");
        String ticket = plan(tenDays(withDefaults(Seen.inherited(604_800_000), "604800000", "-1")))
                .toJson();
        TopicReport defaultGone = tenDays(withDefaults(Seen.inherited(-1), "3600000", "-1"));
        TopicReport overridden = tenDays(withDefaults(Seen.set(-1), "604800000", "-1"));
        TopicReport otherTarget =
                TopicValidationTest.report(mixed.state(), TopicPolicy.named("a").config("retention.ms", "86400000"));
        for (TopicReport now : List.of(defaultGone, overridden, otherTarget)) {
            assertThatThrownBy(() -> plan(now, Risk.DATA_LOSS).requireSameAs(ticket))
                    .hasMessageContaining("approved 604800000 -> 864000000, now -1 -> ");
        }

        TopicChanges whole = plan(tenDays(mixed), Risk.DATA_LOSS);
        TopicChanges rejected = whole.leavingOut(Set.copyOf(whole.steps()), List.of());
        assertThatThrownBy(() -> rejected.requireSameAs(whole.toJson()))
                .hasMessageContaining("retention.ms of topic a: approved -1 -> 864000000, now not in the plan");

        // The approvers of these never saw that a broker keeps the records forever.
        for (Seen earlier : List.of(
                withDefaults(Seen.inherited(604_800_000), "604800000", "604800000"),
                withDefaults(Seen.inherited(604_800_000), "604800000", "999000000"),
                withDefaults(Seen.set(604_800_000), "604800000", "-1"))) {
            assertThatThrownBy(() -> whole.requireSameAs(plan(tenDays(earlier)).toJson()))
                    .hasMessageContaining("approved 604800000 -> 864000000, now -1 -> ");
        }
    }

    @Test
    void aStoppedBrokerCountsAsTheWorstOnlyWhereNoOtherHasThePartition() {
        TopicReport shared = tenDays(new Seen().topic("a", 1, inheritsWeek()).brokerConfigs(WEEK, List.of(1, 2)));
        Topic single = Topic.builder("a")
                .partition(Clusters.partition(0, List.of(3), List.of(3)))
                .build();
        TopicReport alone = tenDays(new Seen().topic(single, inheritsWeek()).brokerConfigs(WEEK, List.of(1, 2)));

        assertThat(plan(shared).explain(shared).describe()).contains("[SAFE]", "brokers [3] could not be read");
        assertThat(plan(alone).describe())
                .contains("consent to DATA_LOSS is required", "could not be read, so the worst case is assumed");
    }

    @Test
    void aSegmentBelowTheLargestBatchNeedsConsentAndDoesNotStopAnApplication() {
        TopicPolicies policies = TopicPolicies.builder()
                .topic(TopicPolicy.named("a").config("segment.bytes", "2000000").build())
                .build();
        Map<String, ConfigValue> found = Map.of(
                "segment.bytes",
                Seen.inherited(1 << 30),
                "max.message.bytes",
                Seen.inherited(3_000_000),
                "cleanup.policy",
                Seen.inherited("delete"),
                "retention.bytes",
                Seen.inherited(-1));

        assertThat(policies.validate(new Seen().topic("a", 1, found).state()).violations())
                .noneMatch(policies::isHarmful)
                .extracting(TopicDrift::risk)
                .containsExactly(Risk.PRODUCER_BREAK);
    }

    @Test
    void whatPatternsContradictEachOtherInIsNotChanged() {
        TopicReport report = TopicValidationTest.report(
                retaining(10).state(),
                TopicPolicy.matching("a.*").config("retention.ms", "30").partitions(2),
                TopicPolicy.matching("a").config("retention.ms", "10").partitions(1));

        TopicChanges changes = plan(report, Risk.DATA_LOSS, Risk.ORDERING);

        assertThat(changes.steps()).isEmpty();
        assertThat(changes.describe()).contains("in retention.ms: /a.*/ declares 30, and /a/ declares 10");
    }

    @Test
    void aSegmentSizeThatKafkaRejectsFailsTheCheckWithoutAskingForConsent() {
        TopicReport report = TopicValidationTest.report(
                new Seen()
                        .topic("a", 1, Map.of("segment.bytes", Seen.inherited(1 << 30)))
                        .state(),
                TopicPolicy.named("a").config("segment.bytes", "10"));

        assertThat(plan(report).explain(report).exitCode()).isOne();
    }

    private static Map<String, ConfigValue> inheritsWeek() {
        return Map.of("retention.ms", Seen.inherited(604_800_000), "cleanup.policy", Seen.inherited("delete"));
    }

    private static Seen withDefaults(ConfigValue retention, String ofOthers, String ofBroker2) {
        return new Seen()
                .topic("a", 1, Map.of("retention.ms", retention, "cleanup.policy", Seen.inherited("delete")))
                .brokerConfigs(Map.of("log.retention.ms", ofOthers), List.of(1, 3))
                .brokerConfigs(Map.of("log.retention.ms", ofBroker2), List.of(2));
    }

    private static TopicReport tenDays(Seen seen) {
        return TopicValidationTest.report(seen.state(), TopicPolicy.named("a").config("retention.ms", "864000000"));
    }

    private static Seen retaining(long millis) {
        return new Seen()
                .topic("a", 1, Map.of("retention.ms", Seen.set(millis), "cleanup.policy", Seen.inherited("delete")));
    }

    private static TopicReport exact(Seen seen) {
        return TopicValidationTest.report(seen.state(), TopicPolicy.named("a").exact());
    }

    private static TopicChanges plan(TopicReport report, Risk... consents) {
        return report.plan(
                Mode.RECONCILE,
                Stream.of(consents).map(risk -> new TopicConsent("a", risk)).collect(Collectors.toSet()));
    }
}
