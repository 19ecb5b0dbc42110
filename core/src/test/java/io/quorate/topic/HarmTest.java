// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.topic.yaml.TopicPolicyFile;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HarmTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "partitions: 2 | false",
                "partitions: 4 | true",
                "partitions: 1..2 | false",
                "partitions: 4.. | true",
                "replicationFactor: 2 | false",
                "replicationFactor: 4 | true",
                "partitions: 2, exact: true | true",
                "id: AAAAAAAAAAAAAAAAAAAAAg | true"
            })
    void moreThanDeclaredIsHarmlessUnlessThePolicyIsExact(String declared, boolean harmful) {
        assertHarm(declared, new Seen().topic("orders", 3, Map.of()).state(), harmful);
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 1000, 2000, false",
        "retention.ms, 1000, -1, false",
        "retention.ms, 1000, 999, true",
        "retention.ms, -1, 2000, true",
        "retention.bytes, 1000, huge, true",
        "min.insync.replicas, 1, 2, false",
        "min.insync.replicas, 2, 1, true",
        "max.message.bytes, 2000, 1000, true",
        "cleanup.policy, compact, delete, true",
        "cleanup.policy, delete, compact, true",
        "unclean.leader.election.enable, false, true, true",
        "unclean.leader.election.enable, true, false, false",
        "compression.type, lz4, producer, false",
        "segment.ms, 1000, 10, false",
        "vendor.validation, true, false, true"
    })
    void aConfigIsHarmfulIfItKeepsOrAcceptsLessOrIsUnknown(String key, String declared, String found, boolean harmful) {
        assertHarm(
                "configs: {" + key + ": '" + declared + "'}",
                new Seen().topic("orders", 1, Map.of(key, Seen.set(found))).state(),
                harmful);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "retention: 30d | retention.ms | 604800000 | false",
                "configs: {max.message.bytes: 2000} | max.message.bytes | 1000 | false",
                "cleanupPolicy: 'compact,delete' | cleanup.policy | compact | false",
                "cleanupPolicy: compact | cleanup.policy | compact,delete | true",
                "cleanupPolicy: delete | cleanup.policy | compact | true",
                "configs: {cleanup.policy: archive} | cleanup.policy | compact | true",
                "configs: {cleanup.policy: 'delete , compact'} | cleanup.policy | compact | false",
                "minInSyncReplicas: 2 | min.insync.replicas | 1 | true",
                "minInSyncReplicas: 1, exact: true | min.insync.replicas | 2 | false",
                "configs: {unclean.leader.election.enable: false} | unclean.leader.election.enable | true | true",
                "exact: true | unclean.leader.election.enable | true | true",
                "exact: true | segment.ms | 1 | false",
                "partitions: 4 | segment.ms | 1 | false",
                "replicationFactor: 4 | segment.ms | 1 | true",
                "coPartitionedWith: absent | segment.ms | 1 | true",
                "id: AAAAAAAAAAAAAAAAAAAAAg | segment.ms | 1 | true"
            })
    void onlyAnUnusableOrLessDurableTopicIsUnsafe(String declared, String key, String found, boolean unsafe) {
        ClusterState state =
                new Seen().topic("orders", 3, Map.of(key, Seen.set(found))).state();
        TopicPolicies lenient = declare(declared).failingIfUnsafe();

        assertHarm(declared, state, true);
        assertThat(fails(lenient, state)).isEqualTo(unsafe);
        assertThat(fails(TopicPolicies.merge(List.of(lenient.with(policy -> policy))), state))
                .isEqualTo(unsafe);
        assertThat(fails(lenient, new Seen().state())).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topics: [] | false",
                "topics: [{matching: 'orders.*'}] | false",
                "topics: [{name: scratch}] | true",
                "topics: [{matching: 'scr.*'}] | true",
                "owns: 'scr*' | true"
            })
    void aRuleStopsOnlyTheApplicationWhoseTopicBreaksIt(String declared, boolean own) {
        TopicPolicies durable = TopicPolicyFile.parse("rules: {uncleanLeaderElection: false}\n" + declared, "test");
        TopicPolicies wide = TopicPolicyFile.parse("rules: {partitions: 2..}\n" + declared, "test");
        Seen unclean = new Seen().topic("scratch", 1, Map.of("unclean.leader.election.enable", Seen.set(true)));

        assertThat(fails(wide, unclean.state())).isEqualTo(own);
        assertThat(fails(wide.failingIfUnsafe(), unclean.state())).isFalse();
        for (Seen seen : List.of(
                unclean,
                new Seen().unreadable("scratch", Gap.Category.UNREACHABLE),
                new Seen().topic("scratch", 1, Map.of()).unreadableConfigs("scratch", Gap.Category.VANISHED))) {
            assertThat(fails(durable, seen.state())).isEqualTo(own);
            assertThat(fails(durable.failingIfUnsafe(), seen.state())).isEqualTo(own);
        }
    }

    @Test
    void aTopicThatIsMissingOrAnotherOneIsUnsafe() {
        assertThat(List.of(
                        new TopicDrift.Missing(TopicPolicy.named("orders").build(), 0),
                        new TopicDrift.Recreated("orders", new Uuid(1, 1), new Uuid(2, 2)),
                        new TopicDrift.NameCollision("new.orders", "new_orders")))
                .allMatch(Harm::isUnsafe);
    }

    @Test
    void anotherNumberOfPartitionsOrAnUndeclaredTopicIsNotUnsafe() {
        PartitionRange six = new PartitionRange(6, 6);
        ConfigValue inherited = new ConfigValue("2", ConfigValue.Source.DEFAULT);

        assertThat(List.of(
                        new TopicDrift.TooFewPartitions("orders", six, 3, Risk.ORDERING),
                        new TopicDrift.TooManyPartitions("orders", six, 12),
                        new TopicDrift.Inherited(
                                "orders", "min.insync.replicas", inherited, TopicDrift.Severity.VIOLATION),
                        new TopicDrift.Undeclared("orders", TopicDrift.Severity.VIOLATION)))
                .noneMatch(Harm::isUnsafe);
    }

    @Test
    void aPatternDoesNotMakeKafkasTopicsTheApplications() {
        TopicPolicies all = TopicPolicyFile.parse("rules: {minReplicationFactor: 4}\ntopics: [{matching: .*}]", "test");

        assertThat(fails(
                        all, new Seen().topic("__consumer_offsets", 1, Map.of()).state()))
                .isFalse();
    }

    @Test
    void anUnreadablePartnerOrListOfTopicsIsNotSomebodyElsesProblem() {
        TopicPolicies joined = declare("coPartitionedWith: theirs").failingIfUnsafe();
        ClusterState state = new Seen()
                .topic("orders", 1, Map.of())
                .unreadable("theirs", Gap.Category.DENIED)
                .state();
        ClusterState unlisted = state.toBuilder()
                .topics(Observed.unavailable(new Gap("topics", Gap.Category.UNREACHABLE, "timed out")))
                .build();

        assertThat(fails(joined, state)).isTrue();
        assertThat(fails(joined, unlisted)).isTrue();
    }

    @Test
    void retentionDoesNotMatterToATopicThatIsOnlyCompacted() {
        for (String cleanup : List.of("compact", "compact,delete")) {
            Map<String, ConfigValue> found =
                    Map.of("cleanup.policy", Seen.set(cleanup), "retention.ms", Seen.inherited(1));

            assertHarm(
                    "cleanupPolicy: '" + cleanup + "', retention: 7d",
                    new Seen().topic("orders", 1, found).state(),
                    !cleanup.equals("compact"));
        }
    }

    @Test
    void deniedConfigsAreNotVerifiedButADeniedOrMissingTopicIsHarmful() {
        assertHarm(
                "retention: 7d",
                new Seen()
                        .topic("orders", 1, Map.of())
                        .unreadableConfigs("orders", Gap.Category.DENIED)
                        .state(),
                false);
        assertHarm(
                "retention: 7d",
                new Seen()
                        .topic("orders", 1, Map.of())
                        .unreadableConfigs("orders", Gap.Category.UNREACHABLE)
                        .state(),
                true);
        assertHarm(
                "partitions: 1",
                new Seen().unreadable("orders", Gap.Category.DENIED).state(),
                true);
        assertHarm("partitions: 1", new Seen().state(), true);
    }

    @Test
    void whatAServiceDoesNotReportIsHarmlessButAMisspeltKeyIsNot() {
        ClusterState state = new Seen().topic("orders", 1, Map.of()).state();

        assertHarm("minInSyncReplicas: 2", state, false);
        assertHarm("configs: {vendor.validation: true}", state, false);
        assertHarm("configs: {retention.mss: 5}", state, true);
        assertHarm(
                "replicationFactor: 3",
                new Seen().topic(Clusters.withoutReplicas("orders"), Map.of()).state(),
                false);
    }

    @Test
    void theReplicationFactorOfAMovingPartitionIsThatOfItsTarget() {
        ClusterState moving = Clusters.reassigning(oneOutOfSync(), "orders", 0, List.of(1, 3));

        assertThat(declare("replicationFactor: 2").validate(moving).drifts()).isEmpty();
        assertHarm("replicationFactor: 3", moving, true);
        assertThat(TopicPolicyFile.parse("rules: {racksSpanned: true, minReplicationFactor: 3}", "test")
                        .validate(moving)
                        .violations())
                .singleElement()
                .satisfies(drift -> assertThat(drift.describe()).contains("at least 3, found 2"));
    }

    @Test
    void anExtraReplicaThatMayBeMovingIsNotVerifiedWithoutTheListOfReassignments() {
        ClusterState denied = oneOutOfSync().toBuilder()
                .reassignments(Observed.unavailable(new Gap("reassignments", Gap.Category.DENIED, "Missing ACL")))
                .build();

        assertHarm("replicationFactor: 2", denied, false);
        assertThat(declare("replicationFactor: 2").validate(denied).describe())
                .contains(
                        "not verified",
                        "grant this principal DESCRIBE on the cluster (ACL), or reassign the replicas of a lost broker"
                                + " and check again when all are in sync");
        assertHarm("replicationFactor: 4", denied, true);
    }

    @Test
    void configsAreNeededOnlyWhereSomethingAboutThemIsDeclared() {
        assertThat(declare("partitions: 1, replicationFactor: 3").needsConfigs("orders"))
                .isFalse();
        assertThat(declare("retention: 7d").needsConfigs("other")).isFalse();
        assertThat(declare("retention: 7d").needsConfigs("orders")).isTrue();
        assertThat(declare("exact: true").needsConfigs("orders")).isTrue();
        assertThat(TopicPolicyFile.parse("rules: highly-available", "test").needsConfigs("any"))
                .isTrue();
    }

    private static boolean fails(TopicPolicies policies, ClusterState state) {
        List<TopicDrift> violations = policies.validate(state).violations();
        assertThat(violations).as("the report stays strict").isNotEmpty();
        return violations.stream().anyMatch(policies::isHarmful);
    }

    private static ClusterState oneOutOfSync() {
        return new Seen()
                .topic(Clusters.topic("orders", Clusters.partition(0, List.of(1, 3, 2), List.of(1, 2))), Map.of())
                .state();
    }

    private static TopicPolicies declare(String words) {
        return TopicPolicyFile.parse("topics: {orders: {" + words + "}}", "test");
    }

    private static void assertHarm(String words, ClusterState state, boolean harmful) {
        TopicPolicies policies = declare(words);
        assertThat(policies.validate(state).violations())
                .as(words)
                .singleElement()
                .extracting(policies::isHarmful)
                .isEqualTo(harmful);
    }
}
