// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.EqualValues;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.GroupBackup;
import io.quorate.backup.TopicBackup;
import io.quorate.cluster.Observed;
import io.quorate.group.CommittedOffset;
import io.quorate.problem.Subject;
import io.quorate.result.Consent;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.statistics.Statistics;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

class RestoreProperties {
    private static final RestoreOptions AS_IT_WAS =
            RestoreOptions.builder().placement(Placement.AS_IN_BACKUP).build();
    private static final RestoreOptions BY_TIME = RestoreOptions.builder()
            .offsets(OffsetRestore.BY_TIMESTAMP)
            .consent(RandomClusters.TOPICS.stream()
                    .flatMap(topic -> Stream.of(
                            new TopicConsent(topic, Risk.ORDERING), new TopicConsent(topic, Risk.SKIPPED_RECORDS)))
                    .toList())
            .build();

    @Property(tries = 500)
    void whatWasForgottenInTheSameTopicsIsRestoredToTheSameDocument(@ForAll Random random) {
        SimulatedCluster cluster = RandomClusters.cluster(random, "same", 3);
        ClusterBackup before = cluster.backup();
        cluster.forgetAllButTopics();

        RestorePlan plan =
                cluster.plan(before, AS_IT_WAS.toBuilder().acceptAccessRisks().build());
        cluster.apply(plan);

        assertThat(plan.steps(RestoreStep.Outcome.REFUSED)).isEmpty();
        assertThat(cluster.backup()).isEqualTo(withTypesOfEmptyGroups(before));
        assertThat(cluster.plan(before, AS_IT_WAS).writes()).isEmpty();
    }

    /** Ids of topics are new, and offsets in them mean nothing: these two cannot be kept. */
    @Property(tries = 500)
    void aWipedClusterIsRestoredToTheSameDocumentButTopicIdsAndOffsets(@ForAll Random random) {
        SimulatedCluster cluster = RandomClusters.cluster(random, "same", 3);
        ClusterBackup before = cluster.backup();
        cluster.wipe();

        RestorePlan plan = cluster.plan(before, AS_IT_WAS);
        cluster.apply(plan);

        assertThat(withoutWhatCannotBeKept(cluster.backup())).isEqualTo(withoutWhatCannotBeKept(before));
        assertThat(plan.steps(RestoreStep.Outcome.REFUSED)).isEmpty();
        assertThat(plan.steps(RestoreStep.Outcome.NOT_POSSIBLE))
                .filteredOn(step -> step.section() != RestoreSection.SCRAM_USERS)
                .allSatisfy(step -> assertThat(step.section()).isEqualTo(RestoreSection.OFFSETS));
        assertThat(cluster.plan(before, AS_IT_WAS).writes()).isEmpty();
    }

    @Property(tries = 1000)
    void aRestoreToAnyClusterTakesNothingAwayAndASecondOneChangesNothing(@ForAll Random random) {
        ClusterBackup backup = RandomClusters.cluster(random, "one", 3).backup();
        SimulatedCluster target = RandomClusters.cluster(random, random.nextBoolean() ? "one" : "other", 3);
        ClusterBackup before = target.backup();

        RestorePlan plan = target.plan(backup, BY_TIME);
        target.apply(plan);

        assertNothingIsLess(before, target.backup());
        if (before.topics().orElse(Map.of()).isEmpty()) {
            assertThat(plan.steps(RestoreStep.Outcome.REFUSED))
                    .as("an empty target has nothing to lose")
                    .isEmpty();
        } else {
            assertNoLimitIsLower(before, target.backup());
        }
        RestorePlan second = target.plan(backup, BY_TIME);
        if (second.writes().isEmpty()) {
            assertThat(plan.outdatedBy(second)).isEmpty();
        }
        // The first may have ended the compaction that kept a topic from getting partitions.
        assertThat(second.writes()).allSatisfy(write -> {
            // Added partitions bring their log starts with them.
            RestoreStep step = write instanceof RestoreStep.CommitLogStarts starts
                    ? second.writes().stream()
                            .filter(other -> other.item()
                                    .equals(new RestoreItem.OfTopic(
                                            starts.partitions().getFirst().topic())))
                            .findFirst()
                            .orElse(write)
                    : write;
            assertThat(step).isInstanceOf(RestoreStep.AddPartitions.class);
            assertThat(plan.steps(RestoreStep.Outcome.REFUSED))
                    .anyMatch(first ->
                            first.item().equals(step.item()) && first.describe().contains("it is compacted"));
        });
        Statistics.label("writes")
                .collect(!plan.writes().isEmpty())
                .coverage(cover -> cover.check(true).percentage(share -> share > 50));
    }

    @Property(tries = 500)
    void theListedConsentsLeaveNoStepThatAsksForOne(@ForAll Random random) {
        ClusterBackup backup = RandomClusters.cluster(random, "one", 3).backup();
        SimulatedCluster target = RandomClusters.cluster(random, random.nextBoolean() ? "one" : "other", 3);
        RestoreOptions options = RestoreOptions.builder()
                .offsets(random.nextBoolean() ? OffsetRestore.EXACT : OffsetRestore.BY_TIMESTAMP)
                .build();
        RestorePlan filed = target.plan(backup, options);
        List<Consent> answer = filed.requiredConsents().stream()
                .map(Consent::text)
                .map(Consent::parse)
                .toList();

        RestorePlan consented =
                target.plan(backup, options.toBuilder().consent(answer).build());

        consented.requireSameAs(filed.toJson());
        assertThat(consented.requiredConsents()).isEmpty();
        assertThat(consented.steps(RestoreStep.Outcome.REFUSED))
                .isEqualTo(target.plan(backup, options.withEveryConsent()).steps(RestoreStep.Outcome.REFUSED));
        assertThat(answer)
                .allMatch(consent -> filed.steps(RestoreStep.Outcome.REFUSED).stream()
                        .anyMatch(step -> step.section() == RestoreSection.OFFSETS
                                || step.subject().equals(consent.subject())));
        assertThat(answer).noneMatch(consent -> consent.subject() instanceof Subject.Other);
        filed.steps().forEach(EqualValues::assertCopyBehavesAlike);
        EqualValues.assertCopyBehavesAlike(backup.groups());
        Statistics.label("needs consents")
                .collect(!answer.isEmpty())
                .coverage(cases -> cases.check(true).percentage(share -> share > 20));
    }

    @Property(tries = 500)
    void aGroupThatIsRestoredByTimestampSkipsNoRecordOfACopy(@ForAll Random random) {
        SimulatedCluster source = RandomClusters.cluster(random, "source", 3);
        ClusterBackup backup = source.backup();
        SimulatedCluster copy = new SimulatedCluster("copy", 3);
        source.topics.forEach((name, topic) -> {
            // Mirrors begin to count at 0.
            List<SimulatedCluster.Log> logs = new ArrayList<>();
            topic.logs().forEach(log -> logs.add(new SimulatedCluster.Log(0, log.times())));
            copy.topics.put(name, new SimulatedCluster.SimulatedTopic(Uuid.randomUuid(), topic.replicas(), logs));
        });

        copy.apply(copy.plan(backup, BY_TIME));

        copy.groups.forEach((id, group) -> group.commits().forEach((partition, commit) -> {
            CommittedOffset original =
                    Objects.requireNonNull(source.groups.get(id)).commits().get(partition);
            long right = Objects.requireNonNull(original).offset()
                    - source.log(partition).start();
            assertThat(commit.offset()).isLessThanOrEqualTo(right);
            assertThat(commit.leaderEpoch()).isEmpty();
        }));
        Statistics.label("restored")
                .collect(!copy.groups.isEmpty())
                .coverage(cover -> cover.check(true).percentage(share -> share > 30));
    }

    @Property(tries = 300)
    void everyRefusalNamesAnOptionThatEndsIt(@ForAll Random random) {
        ClusterBackup backup = RandomClusters.cluster(random, "one", 3).backup();
        SimulatedCluster target = RandomClusters.cluster(random, random.nextBoolean() ? "one" : "other", 3);
        RestorePlan plan = target.plan(backup, RestoreOptions.defaults());
        RestoreOptions.Builder skipping = RestoreOptions.builder();

        for (RestoreStep refused : plan.steps(RestoreStep.Outcome.REFUSED)) {
            assertThat(refused.detail()).contains("skipIfRefused(\"");
            skipping = skipping.skipIfRefused(refused.subject().text());
            Risk[] named = Arrays.stream(Risk.values())
                    .filter(risk -> refused.detail().contains("Risk." + risk.name()))
                    .toArray(Risk[]::new);
            if (named.length > 0) {
                RestoreOptions consent = RestoreOptions.builder()
                        .consent(refused.subject().text(), named)
                        .build();
                assertThat(target.plan(backup, consent).steps(RestoreStep.Outcome.REFUSED))
                        .as(refused.describe())
                        .noneMatch(step -> step.item().equals(refused.item()));
            }
        }

        RestorePlan rest = target.plan(backup, skipping.build());
        assertThat(rest.steps(RestoreStep.Outcome.REFUSED)).isEmpty();
        assertThat(rest.writes()).isEqualTo(plan.writes());
    }

    /** A group becomes what its members speak when they join; until then it is a classic one, or one of shares. */
    private static ClusterBackup withTypesOfEmptyGroups(ClusterBackup backup) {
        Map<String, GroupBackup> groups = new HashMap<>();
        backup.groups().value().orElseThrow().forEach((id, group) -> {
            GroupType type = group.typeName().equals("Share") ? GroupType.SHARE : GroupType.CLASSIC;
            groups.put(id, new GroupBackup(type, group.phase(), group.offsets()));
        });
        return backup.toBuilder().groups(Observed.present(groups)).build();
    }

    private static ClusterBackup withoutWhatCannotBeKept(ClusterBackup backup) {
        Map<String, TopicBackup> topics = new HashMap<>();
        backup.topics()
                .value()
                .orElseThrow()
                .forEach((name, topic) -> topics.put(name, new TopicBackup(Uuid.ZERO_UUID, topic.replicas())));
        return backup.toBuilder()
                .topics(Observed.present(topics))
                .groups(Observed.present(Map.of()))
                .build();
    }

    private static void assertNothingIsLess(ClusterBackup before, ClusterBackup after) {
        Map<String, TopicBackup> topics = after.topics().value().orElseThrow();
        before.topics().value().orElseThrow().forEach((name, was) -> {
            TopicBackup is = Objects.requireNonNull(topics.get(name));
            assertThat(is.id()).isEqualTo(was.id());
            assertThat(is.replicas().subList(0, was.replicas().size())).isEqualTo(was.replicas());
        });
        assertThat(after.access().acls().value().orElseThrow())
                .containsAll(before.access().acls().value().orElseThrow());
        assertThat(after.access().scramUsers()).isEqualTo(before.access().scramUsers());
        assertCommitsDoNotGoBack(before, after);
    }

    private static void assertNoLimitIsLower(ClusterBackup before, ClusterBackup after) {
        for (ConfigScope scope : ConfigScope.values()) {
            before.configs(scope).value().orElseThrow().forEach((name, was) -> {
                Map<String, String> is = Objects.requireNonNull(
                                after.configs(scope).value().orElseThrow().get(name))
                        .values();
                was.values().forEach((key, value) -> assertNotLower(key, value, is.get(key)));
                assertThat(retention(is)).isGreaterThanOrEqualTo(retention(was.values()));
            });
        }
        Map<Object, Map<String, Double>> quotas = new HashMap<>();
        after.access().quotas().value().orElseThrow().forEach(quota -> quotas.put(quota.entity(), quota.limits()));
        before.access()
                .quotas()
                .value()
                .orElseThrow()
                .forEach(quota -> quota.limits()
                        .forEach((key, limit) -> assertThat(Objects.requireNonNull(quotas.get(quota.entity()))
                                        .get(key))
                                .isGreaterThanOrEqualTo(limit)));
    }

    private static void assertCommitsDoNotGoBack(ClusterBackup before, ClusterBackup after) {
        Map<String, GroupBackup> groups = after.groups().value().orElseThrow();
        before.groups().value().orElseThrow().forEach((id, was) -> {
            Map<TopicPartition, CommittedOffset> is =
                    Objects.requireNonNull(groups.get(id)).commits().value().orElseThrow();
            was.commits()
                    .value()
                    .orElseThrow()
                    .forEach((partition, commit) -> assertThat(
                                    Objects.requireNonNull(is.get(partition)).offset())
                            .isGreaterThanOrEqualTo(commit.offset()));
        });
    }

    private static long retention(Map<String, String> topic) {
        long millis = Long.parseLong(topic.getOrDefault("retention.ms", "604800000"));
        return millis >= 0 && topic.getOrDefault("cleanup.policy", "delete").contains("delete")
                ? millis
                : Long.MAX_VALUE;
    }

    private static void assertNotLower(String key, String was, @org.jspecify.annotations.Nullable String is) {
        assertThat(is).as(key).isNotNull();
        Map<String, Long> unlimited = new TreeMap<>(Map.of("-1", Long.MAX_VALUE));
        // A lower limit for the size of a segment takes nothing away, and retention is compared by its effect.
        if (was.matches("-?\\d+") && !key.equals("segment.bytes") && !key.equals("retention.ms")) {
            assertThat(unlimited.getOrDefault(is, Long.parseLong(Objects.requireNonNull(is))))
                    .as(key)
                    .isGreaterThanOrEqualTo(unlimited.getOrDefault(was, Long.parseLong(was)));
        } else if (key.equals("cleanup.policy") && !was.contains("compact")) {
            assertThat(is).doesNotContain("compact");
        }
    }
}
