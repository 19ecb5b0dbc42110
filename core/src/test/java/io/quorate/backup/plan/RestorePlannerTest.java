// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.backup.AccessBackup;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.QuotaBackup;
import io.quorate.backup.plan.RestoreStep.Outcome;
import io.quorate.backup.plan.SimulatedCluster.SimulatedTopic;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.problem.Subject;
import io.quorate.topic.Risk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestorePlannerTest {
    private static final Gap DENIED = new Gap("things", Gap.Category.DENIED, "not you");

    private final SimulatedCluster source = new SimulatedCluster("one", 3);
    private final SimulatedCluster target = new SimulatedCluster("one", 3);

    @Test
    void warnsOfAFirstAclUnlessResourcesAreKnownToBeClosed() {
        source.acls.add(new AclBinding(
                new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                new AccessControlEntry("User:shop", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW)));
        ClusterState closed = target.state().toBuilder()
                .brokerConfigs(Observed.present(Map.of(1, new ConfigSet(Map.of()))))
                .build();
        RestorePlan quiet = RestorePlanner.plan(
                source.backup(),
                new RestoreTarget(closed, target.backup(), Map.of(), Map.of()),
                RestoreOptions.defaults());
        RestorePlan warned = plan(RestoreOptions.defaults());

        assertThat(quiet.toJson()).doesNotContain("first ACL");
        assertThat(warned.toJson()).contains("may lock out all other principals", "these can be the brokers");
        warned.requireSameAs(quiet.toJson());
    }

    @Test
    void leavesOutTheRemoteLogMetadataOfAnEarlierBackup() {
        topic(source, List.of(List.of(1)), Map.of("retention.ms", "-1"));
        ClusterBackup backup = source.backup();
        ClusterBackup earlier = backup.toBuilder()
                .topics(backup.topics().map(RestorePlannerTest::withMetadata))
                .configs(ConfigScope.TOPIC, backup.configs(ConfigScope.TOPIC).map(RestorePlannerTest::withMetadata))
                .build();

        assertThat(target.plan(earlier, RestoreOptions.defaults()).steps())
                .isEqualTo(plan(RestoreOptions.defaults()).steps());
    }

    private static <V> Map<String, V> withMetadata(Map<String, V> topics) {
        V orders = topics.values().iterator().next();
        return Map.of("orders", orders, "__remote_log_metadata", orders);
    }

    @Test
    void createsATopicThatIsMissingWithAsManyReplicasAndItsConfigs() {
        topic(source, List.of(List.of(1, 2, 3), List.of(2, 3, 1)), Map.of("retention.ms", "1000"));

        RestorePlan plan = plan(RestoreOptions.defaults());

        assertThat(plan.writes()).singleElement().isInstanceOfSatisfying(RestoreStep.CreateTopic.class, create -> {
            assertThat(create.replicationFactor()).isEqualTo(3);
            assertThat(create.configs()).containsExactly(Map.entry("retention.ms", "1000"));
        });
        assertThat(plan.describe())
                .contains("create topic orders: 2 partitions, replication factor 3, {retention.ms=1000 (1s)}")
                .contains("total: 1 create, 0 change, 2 same, 0 refused, 0 not possible");
    }

    @Test
    void refusesMoreReplicasThanThereAreBrokers() {
        topic(source, List.of(List.of(1, 2, 3)), Map.of());
        SimulatedCluster small = new SimulatedCluster("one", 2);

        assertThat(refusals(small.plan(source.backup(), RestoreOptions.defaults())))
                .singleElement()
                .asString()
                .contains("its replication factor is 3, but only 2 brokers are online; start more brokers");
        assertThat(refusals(small.plan(source.backup(), placed())))
                .singleElement()
                .asString()
                .contains("it had replicas on brokers [3], but the online brokers are [1, 2]");
    }

    @Test
    void refusesPartitionsOfDifferentReplicationFactorsWhichKafkaDoesNotCreate() {
        topic(source, List.of(List.of(1), List.of(1, 2)), Map.of());

        assertThat(refusals(plan(RestoreOptions.defaults())))
                .singleElement()
                .asString()
                .contains("different replication factors: [1, 2]");
        assertThat(refusals(plan(placed()))).hasSize(1);
    }

    @Test
    void placesReplicasAsInTheBackupIfThatIsWanted() {
        topic(source, List.of(List.of(2, 1), List.of(1, 2)), Map.of());

        assertThat(plan(placed()).writes())
                .singleElement()
                .satisfies(step -> assertThat(step.describe()).contains("replicas [[2, 1], [1, 2]]"));
    }

    @Test
    void createsNoTopicWhoseConfigsAreNotInTheBackup() {
        topic(source, List.of(List.of(1)), Map.of());
        ClusterBackup backup = source.backup().toBuilder()
                .configs(ConfigScope.TOPIC, Observed.unavailable(DENIED))
                .build();

        RestorePlan plan = target.plan(backup, RestoreOptions.defaults());

        assertThat(plan.writes()).isEmpty();
        assertThat(refusals(plan)).singleElement().asString().contains("its configs are not in the backup");
        assertThat(describe(plan, Outcome.NOT_POSSIBLE))
                .containsExactly("not possible: things: not in the backup: DENIED (not you)");
    }

    @Test
    void addsPartitionsOnlyIfThatIsAllowedAndTakesNoneAway() {
        topic(source, List.of(List.of(1), List.of(2), List.of(3)), Map.of());
        topic(target, List.of(List.of(1)), Map.of());

        assertThat(refusals(plan(RestoreOptions.defaults())))
                .singleElement()
                .asString()
                .contains("expected 3 partitions, found 1; adding partitions maps keys");
        assertThat(plan(RestoreOptions.builder()
                                .consent("topic orders", Risk.ORDERING)
                                .build())
                        .writes())
                .containsExactly(new RestoreStep.AddPartitions("orders", 1, 3));
        assertThat(refusals(source.plan(target.backup(), RestoreOptions.defaults())))
                .singleElement()
                .asString()
                .contains("Kafka cannot remove partitions");
    }

    @Test
    void aTopicThatHasGrownSinceIsAWarning() {
        source.billed(0);
        source.groups.clear();
        SimulatedTopic grown = SimulatedTopic.of(List.of(List.of(1), List.of(2)));
        var id = Objects.requireNonNull(source.topics.get("orders")).id();
        target.topics.put("orders", new SimulatedTopic(id, grown.replicas(), grown.logs()));

        assertThat(warnings(plan(RestoreOptions.defaults())))
                .singleElement()
                .asString()
                .contains("grown from 1 to 2");
    }

    @Test
    void namesTheStreamsApplicationThatMorePartitionsWouldStop() {
        topic(source, List.of(List.of(1), List.of(2), List.of(3)), Map.of());
        target.billed(0);
        RestoreOptions options =
                RestoreOptions.builder().consent("topic orders", Risk.ORDERING).build();
        assertThat(plan(options).describe()).doesNotContain("Streams");

        target.topics.put("billing-sums-changelog", SimulatedTopic.of(List.of(List.of(1))));

        assertThat(plan(options).describe()).contains("Kafka Streams application billing");
    }

    @Test
    void addsNoPartitionsToACompactedTopic() {
        topic(source, List.of(List.of(1), List.of(2)), Map.of("cleanup.policy", "compact"));
        topic(target, List.of(List.of(1)), Map.of("cleanup.policy", "compact"));

        assertThat(refusals(plan(RestoreOptions.builder()
                        .consent("topic orders", Risk.ORDERING)
                        .build())))
                .singleElement()
                .asString()
                .contains("it is compacted");
    }

    @Test
    void leavesReplicasToReassignment() {
        topic(source, List.of(List.of(1, 2, 3)), Map.of());
        topic(target, List.of(List.of(1)), Map.of());

        assertThat(refusals(plan(RestoreOptions.defaults())))
                .singleElement()
                .asString()
                .contains(
                        "fewer replicas than in the backup in partition 0 (partition 0 has 1 instead of 3); raise the replication factor");
        assertThat(source.plan(target.backup(), RestoreOptions.defaults()).writes())
                .isEmpty();
        assertThat(refusals(source.plan(target.backup(), RestoreOptions.defaults())))
                .isEmpty();
    }

    @Test
    void setsNoTopicConfigThatDeletesRecordsOrLowersDurability() {
        topic(source, List.of(List.of(1)), Map.of("retention.ms", "1000", "segment.bytes", "1048576"));
        topic(target, List.of(List.of(1)), Map.of("retention.ms", "2000", "compression.type", "zstd"));

        RestorePlan plan = plan(RestoreOptions.defaults());

        assertThat(refusals(plan))
                .singleElement()
                .asString()
                .contains("configs of topic orders retention.ms: it is 2000, but the backup has 1000")
                .contains("records beyond the new limit are deleted");
        assertThat(plan.writes())
                .containsExactly(new RestoreStep.SetConfigs(
                        ConfigScope.TOPIC, "orders", Map.of("segment.bytes", "1048576"), Map.of()));
        assertThat(plan.kept()).containsExactly("compression.type in configs of topic orders");
    }

    @Test
    void setsWhatIsInheritedWithTheSameValue() {
        topic(source, List.of(List.of(1)), Map.of("cleanup.policy", "delete"));
        topic(target, List.of(List.of(1)), Map.of());

        assertThat(plan(RestoreOptions.defaults()).writes())
                .singleElement()
                .satisfies(step -> assertThat(step.describe())
                        .isEqualTo("create configs of topic orders: cleanup.policy = delete"));
    }

    @Test
    void refusesATopicConfigWhenNobodyTellsWhatHoldsNow() {
        topic(source, List.of(List.of(1)), Map.of("some.new.config", "1"));
        topic(target, List.of(List.of(1)), Map.of());

        assertThat(refusals(plan(RestoreOptions.defaults())))
                .singleElement()
                .asString()
                .contains("Quorate does not know this config");
    }

    @Test
    void lowersNoLimitOfBrokersGroupsOrClients() {
        topic(target, List.of(List.of(1)), Map.of());
        set(source, ConfigScope.BROKER, ConfigScope.EVERY_BROKER, "message.max.bytes", "10");
        set(target, ConfigScope.BROKER, ConfigScope.EVERY_BROKER, "message.max.bytes", "20");
        set(source, ConfigScope.GROUP, "billing", "consumer.session.timeout.ms", "10");
        set(target, ConfigScope.GROUP, "billing", "consumer.session.timeout.ms", "20");
        source.quotas.put(Map.of("user", Optional.empty()), Map.of("producer_byte_rate", 10.0));
        target.quotas.put(Map.of("user", Optional.empty()), new HashMap<>(Map.of("producer_byte_rate", 20.0)));

        assertThat(refusals(plan(RestoreOptions.defaults())))
                .hasSize(3)
                .anySatisfy(text -> assertThat(text).contains("cluster-wide defaults message.max.bytes: it is 20"))
                .anySatisfy(text -> assertThat(text).contains("configs of group billing consumer.session.timeout.ms"))
                .anySatisfy(
                        text -> assertThat(text).contains("quota of user <default> producer_byte_rate: it is 20.0"));
        assertThat(source.plan(target.backup(), RestoreOptions.defaults()).steps(Outcome.CHANGE))
                .hasSize(3);
    }

    @Test
    void setsRetentionForAllTopicsOnlyWhereThereAreNone() {
        set(source, ConfigScope.BROKER, ConfigScope.EVERY_BROKER, "log.retention.ms", "1000");
        assertThat(plan(RestoreOptions.defaults()).writes()).hasSize(1);

        topic(target, List.of(List.of(1)), Map.of());

        assertThat(refusals(plan(RestoreOptions.defaults())))
                .singleElement()
                .asString()
                .contains("it is not set, but the backup has 1000: records beyond the new limit are deleted");
    }

    @Test
    void keepsConfigsOfSingleBrokersInTheirCluster() {
        set(source, ConfigScope.BROKER, "3", "log.cleaner.threads", "2");

        assertThat(plan(RestoreOptions.defaults()).writes()).hasSize(1);
        assertThat(refusals(new SimulatedCluster("one", 2).plan(source.backup(), RestoreOptions.defaults())))
                .singleElement()
                .asString()
                .startsWith("refused: configs of broker 3: the broker is not online; start it, and plan again;"
                        + " if it is permanently lost, set them on its replacement: {log.cleaner.threads=2}");
        RestorePlan elsewhere = new SimulatedCluster("two", 3).plan(source.backup(), RestoreOptions.defaults());
        assertThat(warnings(elsewhere))
                .hasSize(2)
                .anyMatch(text -> text.contains("they belong to a broker of cluster one"))
                .anyMatch(text -> text.contains("the backup is from cluster one, but this is two"));
    }

    @Test
    void namesSensitiveValuesAndPasswordsThatNobodyHas() {
        source.users.put("alice", Map.of("SCRAM-SHA-256", 4096));
        ClusterBackup backup = source.backup().toBuilder()
                .configs(
                        ConfigScope.BROKER,
                        Observed.present(Map.of("1", new ConfigBackup(Map.of(), Set.of("ssl.keystore.password")))))
                .build();

        RestorePlan plan = target.plan(backup, RestoreOptions.defaults());

        assertThat(plan.writes()).isEmpty();
        assertThat(describe(plan, Outcome.NOT_POSSIBLE))
                .hasSize(2)
                .anySatisfy(text -> assertThat(text).contains("configs of broker 1 ssl.keystore.password"))
                .anySatisfy(text ->
                        assertThat(text).contains("user alice (SCRAM-SHA-256): backups contain no credentials"));
        target.users.put("alice", Map.of("SCRAM-SHA-256", 8192));
        assertThat(describe(target.plan(backup, RestoreOptions.defaults()), Outcome.NOT_POSSIBLE))
                .hasSize(1);
    }

    @Test
    void refusesWholeSectionsOfWhichNobodySeesWhatIsThere() {
        source.billed(6);
        source.acls.add(new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                new AccessControlEntry("User:alice", "*", AclOperation.READ, AclPermissionType.ALLOW)));
        ClusterBackup backup = source.backup();
        RestoreTarget seen = target.target(backup);
        AccessBackup blind = new AccessBackup(
                Observed.unavailable(new Gap("acls", Gap.Category.UNSUPPORTED, "no authorizer")),
                Observed.unavailable(DENIED),
                Observed.unavailable(DENIED));
        ClusterBackup.Builder cluster = seen.cluster().toBuilder()
                .features(Observed.unavailable(DENIED))
                .topics(Observed.unavailable(DENIED))
                .groups(Observed.unavailable(DENIED))
                .access(blind);
        for (ConfigScope scope : ConfigScope.values()) {
            cluster.configs(scope, Observed.unavailable(DENIED));
        }

        RestorePlan plan = RestorePlanner.plan(
                backup,
                new RestoreTarget(seen.state(), cluster.build(), Map.of(), Map.of()),
                RestoreOptions.defaults());

        assertThat(plan.writes()).isEmpty();
        assertThat(refusals(plan))
                .anySatisfy(text -> assertThat(text).contains("refused: topics: things: DENIED"))
                .anySatisfy(text -> assertThat(text)
                        .contains("refused: acls")
                        .contains("enable it at the target, or exclude the section"));
    }

    @Test
    void doesNotTakeWhatItCouldNotSeeForMissing() {
        topic(source, List.of(List.of(1)), Map.of());
        source.quotas.put(Map.of("user", Optional.of("alice")), Map.of("producer_byte_rate", 10.0));
        ClusterBackup backup = source.backup();
        RestoreTarget seen = target.target(backup);
        ClusterBackup partial = seen.cluster().toBuilder()
                .topics(Observed.of(Map.of(), List.of(DENIED)))
                .access(new AccessBackup(
                        Observed.present(List.of()),
                        Observed.of(List.<QuotaBackup>of(), List.of(DENIED)),
                        Observed.present(Map.of())))
                .build();

        RestorePlan plan = RestorePlanner.plan(
                backup, new RestoreTarget(seen.state(), partial, Map.of(), Map.of()), RestoreOptions.defaults());

        assertThat(plan.writes()).isEmpty();
        assertThat(refusals(plan))
                .hasSize(2)
                .allSatisfy(text ->
                        assertThat(text).contains("it may exist, because the target could be read only in part"));
    }

    @Test
    void restoresAMissingGroupAlthoughAnotherWasDeletedDuringTheRead() {
        source.billed(6);
        target.topics.putAll(source.topics);
        ClusterBackup backup = source.backup();
        RestoreTarget seen = target.target(backup);

        for (Gap.Category category : List.of(Gap.Category.VANISHED, Gap.Category.DENIED)) {
            Gap gap = new Gap(new Subject.Group("console-consumer-1"), category, "not read");
            ClusterBackup partial = seen.cluster().toBuilder()
                    .groups(Observed.of(Map.of(), List.of(gap)))
                    .build();

            RestorePlan plan = RestorePlanner.plan(
                    backup, new RestoreTarget(seen.state(), partial, Map.of(), Map.of()), RestoreOptions.defaults());

            assertThat(refusals(plan).stream().anyMatch(text -> text.contains("it may exist")))
                    .as(plan.describe())
                    .isEqualTo(category == Gap.Category.DENIED);
        }
    }

    @Test
    void warnsOfAFeatureLevelThatTheTargetDoesNotHave() {
        ClusterBackup newer = source.backup().toBuilder()
                .features(Observed.present(new ClusterFeatures(Map.of("metadata.version", 31, "kraft.version", 0))))
                .build();

        assertThat(warnings(target.plan(newer, RestoreOptions.defaults())))
                .singleElement()
                .asString()
                .contains(
                        "feature metadata.version: the backup has level 31, but the target has 30; upgrade the nodes");
    }

    @Test
    void restoresOnlyTheSectionsThatAreWanted() {
        source.billed(6);
        source.acls.clear();

        RestorePlan plan = plan(
                RestoreOptions.builder().sections(Set.of(RestoreSection.TOPICS)).build());

        assertThat(plan.steps())
                // A created topic gives its groups the log start, whichever sections are restored.
                .filteredOn(step -> !(step instanceof RestoreStep.CommitLogStarts))
                .allSatisfy(step -> assertThat(step.section()).isEqualTo(RestoreSection.TOPICS));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RestoreOptions.builder().sections(Set.of()))
                .withMessageContaining("at least one");
    }

    @ParameterizedTest
    @CsvSource({"LogAppendTime, 1", "CreateTime, 0"})
    void warnsOnceOfACopyWithNewTimestamps(String type, int times) {
        source.billed(6);
        source.groups.put("audit", source.groups.values().iterator().next());
        topic(target, List.of(List.of(1)), Map.of("message.timestamp.type", type));
        target.billed(0);
        target.groups.clear();

        RestorePlan plan = plan(RestoreOptions.builder()
                .only(Set.of(), Set.of("billing", "audit"))
                .offsets(OffsetRestore.BY_TIMESTAMP)
                .build());

        assertThat(plan.writes()).hasSize(2);
        assertThat(plan.findings())
                .filteredOn(finding -> finding.message().contains("the copy has LogAppendTime"))
                .hasSize(times);
    }

    @Test
    void isOutdatedByAnythingThatWouldBeDoneOtherwiseButNotByWhatIsDone() {
        topic(source, List.of(List.of(1)), Map.of());
        RestorePlan plan = plan(RestoreOptions.defaults());

        assertThat(plan.outdatedBy(plan)).isEmpty();
        topic(target, List.of(List.of(2)), Map.of());
        assertThat(plan.outdatedBy(plan(RestoreOptions.defaults()))).isEmpty();
        topic(target, List.of(List.of(1), List.of(2)), Map.of());
        assertThat(plan.outdatedBy(plan(RestoreOptions.defaults())))
                .singleElement()
                .asString()
                .contains("planned to create topic orders", "now it would be refused: topic orders");
        assertThat(plan.outdatedBy(new SimulatedCluster("two", 3).plan(source.backup(), RestoreOptions.defaults())))
                .anySatisfy(text -> assertThat(text).contains("the plan is for cluster one, but this is cluster two"));
        RestorePlan nothing = plan(RestoreOptions.builder()
                .sections(Set.of(RestoreSection.CLUSTER))
                .build());
        assertThat(plan.outdatedBy(nothing)).singleElement().asString().contains("it is no longer in the plan");
        assertThat(nothing.outdatedBy(plan))
                .singleElement()
                .asString()
                .contains("new since the plan was made: create topic");
    }

    private RestorePlan plan(RestoreOptions options) {
        return target.plan(source.backup(), options);
    }

    private static RestoreOptions placed() {
        return RestoreOptions.builder().placement(Placement.AS_IN_BACKUP).build();
    }

    private static List<String> warnings(RestorePlan plan) {
        assertThat(refusals(plan)).isEmpty();
        assertThat(plan.writes()).isEmpty();
        return plan.steps(Outcome.NOT_POSSIBLE).stream()
                .map(RestoreStep::describe)
                .toList();
    }

    private static List<String> refusals(RestorePlan plan) {
        return describe(plan, Outcome.REFUSED);
    }

    private static List<String> describe(RestorePlan plan, Outcome outcome) {
        return plan.steps(outcome).stream().map(RestoreStep::describe).toList();
    }

    private static void topic(SimulatedCluster cluster, List<List<Integer>> replicas, Map<String, String> configs) {
        cluster.topics.put("orders", SimulatedTopic.of(replicas));
        configs.forEach((key, value) -> set(cluster, ConfigScope.TOPIC, "orders", key, value));
    }

    private static void set(SimulatedCluster cluster, ConfigScope scope, String name, String key, String value) {
        Objects.requireNonNull(cluster.configs.get(scope))
                .computeIfAbsent(name, _ -> new HashMap<>())
                .put(key, value);
    }
}
