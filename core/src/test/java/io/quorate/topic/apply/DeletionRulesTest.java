// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Clusters;
import io.quorate.cluster.Observed;
import io.quorate.group.CommittedOffset;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupPartition;
import io.quorate.group.GroupPhase;
import io.quorate.group.PartitionLag;
import io.quorate.topic.apply.RecordDeletionPlan.AffectedGroup;
import io.quorate.topic.apply.RecordDeletionPlan.Cut;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeletionRulesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final List<Cut> CUTS = List.of(new Cut(ORDERS, 60, 10, 100));
    private static final Map<String, Uuid> IDS = Map.of("orders", new Uuid(1, 1));

    @ParameterizedTest(name = "{0} group at {1} with a lag of {2} loses {3}")
    @CsvSource({
        "CLASSIC,20,80,40,true",
        "CLASSIC,5,90,50,true",
        "CLASSIC,60,40,0,false",
        "SHARE,20,80,40,false",
        "SHARE,20,0,0,false"
    })
    void aGroupLosesWhatItHasNotRead(GroupType type, long commit, long lag, long unread, boolean needsMove) {
        assertThat(affected(type, commit, lag).value())
                .hasValue(
                        unread == 0
                                ? List.of()
                                : List.of(new AffectedGroup(
                                        "billing", ORDERS, OptionalLong.of(commit), unread, needsMove)));
    }

    @Test
    void aPlanHoldsWhileGroupsOnlyAdvance() {
        RecordDeletionPlan plan = plan("a", IDS, affected(GroupType.CLASSIC, 20, 80));

        assertThat(DeletionRules.reasonsOutdated(plan, plan("a", IDS, affected(GroupType.CLASSIC, 30, 70))))
                .isEmpty();
        assertThat(DeletionRules.reasonsOutdated(plan, plan("a", IDS, affected(GroupType.CLASSIC, 19, 81))))
                .singleElement()
                .asString()
                .contains("would lose 41");
        assertThat(DeletionRules.reasonsOutdated(plan, plan("a", IDS, Observed.unavailable(Clusters.gap("groups")))))
                .singleElement()
                .asString()
                .contains("could not check the groups");
        assertThat(DeletionRules.reasonsOutdated(plan, plan("b", IDS, plan.groups())))
                .singleElement()
                .asString()
                .contains("this is cluster b");
        assertThat(DeletionRules.reasonsOutdated(plan, plan("a", Map.of("orders", new Uuid(2, 2)), plan.groups())))
                .singleElement()
                .asString()
                .contains("recreated");
    }

    @Test
    void aPlanSaysWhenGroupsCannotBeSeen() {
        RecordDeletionPlan plan =
                plan("a", IDS, DeletionRules.affected(CUTS, Observed.unavailable(Clusters.gap("groups"))));

        assertThat(plan.describe()).contains("more groups may be affected", "UNREACHABLE");
        assertThat(plan.toJson()).contains("\"kind\": \"UNREACHABLE\"", "\"deleted\": 50");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "[]",
                "{}",
                "{'version':2,'partitions':[]}",
                "{'partitions':[{'topic':'a','partition':0}]}",
                "{'partitions':[{'topic':'a','partition':0,'offset':1},{'topic':'a','partition':0,'offset':2}]}"
            })
    void aMalformedFileIsRefused(String json, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.json"), json.replace('\'', '"'));

        assertThatThrownBy(() -> OffsetJsonFile.read(file))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a.json");
    }

    private static RecordDeletionPlan plan(
            String clusterId, Map<String, Uuid> topicIds, Observed<List<AffectedGroup>> groups) {
        return new RecordDeletionPlan(clusterId, topicIds, CUTS, groups, List.of(), false);
    }

    private static Observed<List<AffectedGroup>> affected(GroupType type, long commit, long lag) {
        GroupPartition position = new GroupPartition(
                Optional.of(new CommittedOffset(commit, Optional.empty(), "")), new PartitionLag.Lag(lag));
        ConsumerGroup group = new ConsumerGroup(
                "billing",
                type,
                GroupPhase.EMPTY,
                OptionalInt.of(0),
                Observed.present(Map.of(ORDERS, position)),
                Optional.empty());
        return DeletionRules.affected(CUTS, Observed.present(Map.of("billing", group)));
    }
}
