// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.CommittedOffset;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupPartition;
import io.quorate.group.GroupPhase;
import io.quorate.group.PartitionLag;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ComparedOffsetsTest {
    private final Simulation simulation = Simulation.small();
    private final UpgradePlan plan = simulation.plan();

    @Test
    void saysThatNoGroupWasComparedIfNoneCanBeListed() {
        simulation.cluster().groups =
                Observed.unavailable(new Gap("consumer groups", Gap.Category.DENIED, "not authorized"));

        assertThat(warningsOfARoll())
                .singleElement()
                .asString()
                .contains("not compared")
                .contains("consumer groups");
    }

    @Test
    void namesTheGroupWhoseCommitsCannotBeRead() {
        simulation.cluster().groups = Observed.present(Map.of("payments", unreadable(Gap.Category.DENIED)));

        assertThat(warningsOfARoll())
                .singleElement()
                .asString()
                .contains("not compared")
                .contains("payments");
    }

    @Test
    void saysNothingOfAGroupThatWasDeletedAfterItWasListed() {
        simulation.cluster().groups = Observed.present(Map.of("payments", unreadable(Gap.Category.VANISHED)));

        assertThat(warningsOfARoll()).isEmpty();
    }

    @Test
    void blocksIfACommittedOffsetGoesBack() {
        commit(100);
        simulation.lifecycle().misfortune = node -> commit(3);

        assertThat(simulation.run(coordinator -> coordinator.start(plan)).describe())
                .contains("BLOCKED", "moved backwards from 100 to 3");
    }

    @Test
    void onlyWarnsOfATopicThatIsRecreatedDuringARoll() {
        commit(100);
        simulation.lifecycle().misfortune = node -> {
            simulation.cluster().partitions.getFirst().incarnation++;
            commit(3);
        };

        assertThat(warningsOfARoll()).singleElement().asString().contains("t0 was recreated");
        assertThat(simulation
                        .run(coordinator -> coordinator.finalizeUpgrade(plan))
                        .outcome())
                .isEqualTo(Outcome.FINISHED);
    }

    @Test
    void aClientThatCannotListNewerGroupsGetsOneNoteAndNoWarning() {
        simulation.cluster().groups =
                Observed.of(Map.of(), List.of(ClientFeature.GROUPS_OF_EVERY_TYPE.gap("newer groups")));
        List<String> events = new ArrayList<>();

        UpgradeResult result = simulation
                .coordinator()
                .listener(event -> events.add(event.describe()))
                .build()
                .start(plan)
                .await(Duration.ofMinutes(1));

        assertThat(result.outcome()).isEqualTo(Outcome.ROLLED);
        assertThat(result.warnings()).isEmpty();
        assertThat(events)
                .filteredOn(text -> text.contains("not compared for newer groups"))
                .hasSize(1);
    }

    @Test
    void doesNotCompareTheStartOffsetsOfAShareGroup() {
        commit(GroupType.SHARE, 100);
        simulation.lifecycle().misfortune = node -> commit(GroupType.SHARE, 3);

        assertThat(warningsOfARoll()).isEmpty();
    }

    private void commit(long offset) {
        commit(GroupType.CLASSIC, offset);
    }

    private void commit(GroupType type, long offset) {
        GroupPartition partition = new GroupPartition(
                Optional.of(new CommittedOffset(offset, Optional.empty(), "")), new PartitionLag.Lag(0));
        simulation.cluster().groups = Observed.present(Map.of(
                "pay-1",
                new ConsumerGroup(
                        "pay-1",
                        type,
                        GroupPhase.EMPTY,
                        OptionalInt.empty(),
                        Observed.present(Map.of(new TopicPartition("t0", 0), partition)),
                        Optional.empty())));
    }

    private static ConsumerGroup unreadable(Gap.Category why) {
        return new ConsumerGroup(
                "payments",
                GroupType.CLASSIC,
                GroupPhase.EMPTY,
                OptionalInt.empty(),
                Observed.unavailable(new Gap(StoredSubjects.parse("offsets of group payments"), why, "said so")),
                Optional.empty());
    }

    private List<String> warningsOfARoll() {
        UpgradeResult rolled = simulation.run(coordinator -> coordinator.start(plan));
        assertThat(rolled.outcome()).as(rolled.describe()).isEqualTo(Outcome.ROLLED);
        return rolled.warnings();
    }
}
