// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.GroupBackup;
import io.quorate.backup.LogRange;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.CommittedOffset;
import io.quorate.group.GroupPhase;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Group billing had read six of the ten records of topic orders when the backup was taken. */
class RestoredPositionsTest {
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);
    private static final RestoreOptions GROWING =
            RestoreOptions.builder().consent("topic orders", Risk.ORDERING).build();

    private final SimulatedCluster cluster = new SimulatedCluster("one", 1);

    @BeforeEach
    void fill() {
        cluster.billed(6);
    }

    @Test
    void aDeletedTopicGivesItsGroupEveryLogStartOnlyInTheSameClusterAndNoFact() {
        addPartition();
        ClusterBackup backup = cluster.backup();
        cluster.wipe();
        RestorePlan elsewhere = new SimulatedCluster("two", 1).plan(backup, RestoreOptions.defaults());

        RestorePlan plan = cluster.plan(backup, RestoreOptions.defaults());
        cluster.apply(plan);

        assertThat(offsets()).isEqualTo(Map.of(FIRST, 0L, SECOND, 0L));
        assertThat(elsewhere.writes()).hasExactlyElementsOfTypes(RestoreStep.CreateTopic.class);
        assertThat(plan.facts().keySet()).isEqualTo(elsewhere.facts().keySet());
    }

    @Test
    void aRestoreThatEndedAfterTheCreationIsCompletedByTheNext() {
        ClusterBackup backup = cluster.backup();
        cluster.wipe();
        cluster.topics.put("orders", SimulatedCluster.SimulatedTopic.of(List.of(List.of(1))));

        cluster.apply(cluster.plan(backup, RestoreOptions.defaults()));

        assertThat(offsets()).isEqualTo(Map.of(FIRST, 0L));
    }

    @Test
    void aStoppedGroupThatThePrincipalMayNotMoveNeedsConsentToTheCreation() {
        ClusterBackup backup = cluster.backup();
        cluster.wipe();
        cluster.groups.put("billing", new SimulatedCluster.Group(GroupPhase.EMPTY, Map.of()));
        var denied = new RestoreTarget(
                cluster.state(), cluster.backup(), Map.of(), Map.of(), Map.of("orders", Set.of("billing")));

        RestorePlan refused = RestorePlanner.plan(backup, denied, RestoreOptions.defaults());

        assertThat(refused.writes()).isEmpty();
        assertThat(refused.requiredConsents()).containsExactly(new TopicConsent("orders", Risk.SKIPPED_RECORDS));
        assertThat(RestorePlanner.plan(backup, denied, withConsentsOf(refused)).writes())
                .hasExactlyElementsOfTypes(RestoreStep.CreateTopic.class);
    }

    @ParameterizedTest
    @CsvSource({", 8, 6", "2, 8, 6", "6, 8, 6", "7, 8, 7", "8, 8,", "9, 9,"})
    void anExpiredPositionBecomesTheLogStartAndAValidOneStays(
            @Nullable Long current, long expected, @Nullable Long firstLost) {
        ClusterBackup backup = cluster.backup();
        var orders = Objects.requireNonNull(cluster.topics.get("orders"));
        cluster.topics.put(
                "orders",
                new SimulatedCluster.SimulatedTopic(
                        orders.id(), orders.replicas(), List.of(new SimulatedCluster.Log(8, List.of(103L, 104L)))));
        cluster.groups.clear();
        if (current != null) {
            cluster.standing(GroupPhase.EMPTY, current);
        }

        RestorePlan plan = cluster.plan(backup, RestoreOptions.defaults());
        cluster.apply(plan);

        assertThat(offsets()).isEqualTo(Map.of(FIRST, expected));
        assertThat(plan.findings()).isEmpty();
        assertThat(plan.writes())
                .isEqualTo(
                        firstLost == null
                                ? List.of()
                                : List.of(new RestoreStep.CommitLogStarts(
                                        "billing", List.of(FIRST), Map.of(FIRST, new LogRange(firstLost, 8)))));
    }

    @ParameterizedTest
    @CsvSource({"one, EMPTY, false", "one, STABLE, true", "two, EMPTY, true"})
    void addedPartitionsNeedTheFurtherConsentOnlyUnderAGroupThatGetsNoCommit(
            String clusterId, GroupPhase phase, boolean needsConsent) {
        addPartition();
        SimulatedCluster target = new SimulatedCluster(clusterId, 1);
        target.billed(3);
        target.standing(phase, 3);

        RestorePlan plan = target.plan(cluster.backup(), GROWING);

        assertThat(plan.requiredConsents())
                .isEqualTo(needsConsent ? Set.of(new TopicConsent("orders", Risk.SKIPPED_RECORDS)) : Set.of());
        var growth = new RestoreStep.AddPartitions("orders", 1, 2);
        assertThat(plan.writes()).hasSize(needsConsent ? 0 : 2);
        assertThat(target.plan(cluster.backup(), withConsentsOf(plan)).writes())
                .isEqualTo(
                        needsConsent
                                ? List.of(growth)
                                : List.of(
                                        growth, new RestoreStep.CommitLogStarts("billing", List.of(SECOND), Map.of())));
    }

    @Test
    void aRewoundGroupMovesForwardOnlyWithConsentButGetsTheCommitThatItLacks() {
        addPartition();
        var six = new CommittedOffset(6, Optional.empty(), "");
        cluster.groups.put("billing", new SimulatedCluster.Group(GroupPhase.EMPTY, Map.of(FIRST, six, SECOND, six)));
        ClusterBackup backup = cluster.backup();
        RestorePlan beforeRewind = cluster.plan(backup, RestoreOptions.defaults());
        cluster.groups.put(
                "billing",
                new SimulatedCluster.Group(
                        GroupPhase.EMPTY, new HashMap<>(Map.of(FIRST, new CommittedOffset(2, Optional.empty(), "")))));

        RestorePlan refused = cluster.plan(backup, RestoreOptions.defaults());
        cluster.apply(refused);

        assertThat(refused.problems()).map(Problem::kind).containsExactly(Problem.Kind.NEEDS_CONSENT);
        assertThat(offsets()).isEqualTo(Map.of(FIRST, 2L, SECOND, 6L));
        assertThat(beforeRewind.outdatedBy(cluster.plan(backup, RestoreOptions.defaults())))
                .isNotEmpty();
        RestorePlan skipped = cluster.plan(
                backup, RestoreOptions.builder().skipIfRefused("group billing").build());
        assertThat(skipped.problems()).isEmpty();
        assertThat(skipped.writes()).isEmpty();
        cluster.apply(cluster.plan(backup, withConsentsOf(refused)));
        assertThat(offsets()).isEqualTo(Map.of(FIRST, 6L, SECOND, 6L));
    }

    @Test
    void namingTheGroupOrOnlyTheOffsetsIsConsentButNamingItsTopicIsNot() {
        ClusterBackup backup = cluster.backup();
        cluster.standing(GroupPhase.EMPTY, 2);

        assertThat(cluster.plan(
                                backup,
                                RestoreOptions.builder()
                                        .only(Set.of(), Set.of("billing"))
                                        .build())
                        .writes())
                .hasSize(1);
        assertThat(cluster.plan(
                                backup,
                                RestoreOptions.builder()
                                        .sections(Set.of(RestoreSection.OFFSETS))
                                        .build())
                        .writes())
                .hasSize(1);
        assertThat(cluster.plan(
                                backup,
                                RestoreOptions.builder()
                                        .only(Set.of("orders"), Set.of())
                                        .build())
                        .writes())
                .isEmpty();
    }

    @Test
    void anExpiredCommitMovesToTheSavedOffsetWithoutConsent() {
        ClusterBackup backup = cluster.backup();
        var orders = Objects.requireNonNull(cluster.topics.get("orders"));
        cluster.topics.put(
                "orders",
                new SimulatedCluster.SimulatedTopic(
                        orders.id(), orders.replicas(), List.of(new SimulatedCluster.Log(5, List.of(100L, 101L)))));
        cluster.standing(GroupPhase.EMPTY, 2);

        assertThat(cluster.plan(backup, RestoreOptions.defaults()).writes())
                .map(RestoreStep::detail)
                .containsExactly("orders-0 2 -> 6");
    }

    @Test
    void aCommitThatHadExpiredBeforeTheBackupIsLeftAsItIs() {
        var orders = Objects.requireNonNull(cluster.topics.get("orders"));
        cluster.topics.put(
                "orders",
                new SimulatedCluster.SimulatedTopic(
                        orders.id(), orders.replicas(), List.of(new SimulatedCluster.Log(8, List.of(103L)))));
        ClusterBackup backup = cluster.backup();
        assertThat(cluster.plan(backup, RestoreOptions.defaults()).writes()).isEmpty();

        cluster.groups.clear();
        cluster.apply(cluster.plan(backup, RestoreOptions.defaults()));
        assertThat(offsets()).isEqualTo(Map.of(FIRST, 8L));
    }

    @ParameterizedTest
    @CsvSource({"VANISHED, true", "UNREACHABLE, true", "FAILED, true", "DENIED, false"})
    void onlyAGapThatMayBeAnAclKeepsTheGroupOfADeletedTopicFromItsLogStart(Gap.Category category, boolean isMoved) {
        ClusterBackup backup = cluster.backup();
        cluster.wipe();
        Gap gap = new Gap(new Subject.Group("other"), category, "it was not read");
        ClusterBackup seen = cluster.backup().toBuilder()
                .groups(Observed.of(Map.of(), List.of(gap)))
                .build();

        RestorePlan plan = RestorePlanner.plan(
                backup, new RestoreTarget(cluster.state(), seen, Map.of(), Map.of()), RestoreOptions.defaults());

        assertThat(plan.writes())
                .filteredOn(RestoreStep.CommitLogStarts.class::isInstance)
                .hasSize(isMoved ? 1 : 0);
    }

    @Test
    void aGroupWithCommitsInHiddenTopicsGetsTheStartOfAddedPartitions() {
        var before = Objects.requireNonNull(cluster.topics.get("orders"));
        addPartition();
        ClusterBackup backup = cluster.backup();
        cluster.topics.put("orders", before);
        GroupBackup group =
                Objects.requireNonNull(backup.groups().orElse(Map.of()).get("billing"));
        Gap gap = new Gap(new Subject.Group("billing"), Gap.Category.DENIED, "some of its topics are hidden");
        var partly = new GroupBackup(
                GroupType.CLASSIC, GroupPhase.EMPTY, Observed.of(group.offsets().orElse(Map.of()), List.of(gap)));
        ClusterBackup seen = cluster.backup().toBuilder()
                .groups(Observed.present(Map.of("billing", partly)))
                .build();

        RestorePlan plan = RestorePlanner.plan(
                backup,
                new RestoreTarget(cluster.state(), seen, Map.of(), Map.of()),
                GROWING.toBuilder().sections(Set.of(RestoreSection.TOPICS)).build());

        assertThat(plan.writes()).contains(new RestoreStep.CommitLogStarts("billing", List.of(SECOND), Map.of()));
    }

    private void addPartition() {
        var orders = Objects.requireNonNull(cluster.topics.get("orders"));
        var log = orders.logs().getFirst();
        cluster.topics.put(
                "orders",
                new SimulatedCluster.SimulatedTopic(orders.id(), List.of(List.of(1), List.of(1)), List.of(log, log)));
    }

    private static RestoreOptions withConsentsOf(RestorePlan plan) {
        return plan.options().toBuilder().consent(plan.requiredConsents()).build();
    }

    private Map<TopicPartition, Long> offsets() {
        return Objects.requireNonNull(cluster.groups.get("billing")).commits().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, commit -> commit.getValue().offset()));
    }
}
