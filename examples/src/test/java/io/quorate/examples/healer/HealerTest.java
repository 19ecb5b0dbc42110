// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.healer;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Broker;
import io.quorate.cluster.Claim;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.reassignment.plan.LogDirRoom;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealerTest {
    private static final Instant START = Instant.EPOCH;

    private final HealingRules rules = new HealingRules(Duration.ofSeconds(60));

    @ParameterizedTest
    @CsvSource({"Aabbcc, [1]", "AaBbcc, '[1, 3]'", "Aaaa, [1]", "AAbbcc, []", "Abc, []", "AAaaa, []", "AaaBbbCcc, []"})
    void actsOnlyIfFewBrokersAndNoRackAreDown(String brokers, String dead) {
        assertThat(rules.dead(cluster(brokers, 0))).isEmpty();
        assertThat(rules.dead(cluster(brokers, 61))).hasToString(dead);
    }

    @Test
    void aBrokerThatIsRestartingIsNotDead() {
        Claim restart = Claim.on(Set.of(1), "upgrader", "rolling restart", START.plusSeconds(600));

        assertThat(rules.dead(cluster("AaBbcc", 0, restart))).isEmpty();
        assertThat(rules.dead(cluster("AaBbcc", 61, restart))).containsExactly(3);
    }

    @Test
    void theGraceBeginsAgainAfterUnreadableClaimsAndAfterARackOutage() {
        Observed<List<Claim>> unreadable =
                Observed.unavailable(new Gap("claims", Gap.Category.UNREACHABLE, "no leader"));

        assertThat(rules.dead(cluster("Aabb", 0))).isEmpty();
        assertThat(rules.dead(cluster("Aabb", 61).toBuilder().claims(unreadable).build()))
                .isEmpty();
        assertThat(rules.dead(cluster("Aabb", 62))).isEmpty();
        assertThat(rules.dead(cluster("AAbb", 200))).isEmpty();
        assertThat(rules.dead(cluster("Aabb", 201))).isEmpty();
    }

    @Test
    void aBrokerThatCannotBeEmptiedGivesWayToTheNext() {
        assertThat(rules.dead(cluster("AaBbcc", 0))).isEmpty();
        rules.postpone(1);

        assertThat(rules.dead(cluster("AaBbcc", 61))).containsExactly(3);
        assertThat(rules.dead(cluster("AaBbcc", 122))).containsExactly(1, 3);
    }

    @Test
    void emptiedBrokersDoNotCountAsDown() {
        ClusterState now = cluster("AaaaAAA", 0).toBuilder()
                .topics(cluster("Aaaa", 0).topics())
                .build();

        assertThat(HealingRules.reasonToWait(now)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, false", "3, true"})
    void noPartitionLosesARack(int unavailable, boolean keeps) {
        ClusterState now = cluster("Aabb", 0);
        var request =
                ReassignmentRequest.builder(ReassignmentGoal.decommission(1)).exclude(Set.of(unavailable));
        ReassignmentPlan plan = ReassignmentPlanner.plan("cluster", ReplicaMap.of(now), request.build());

        assertThat(plan.moves()).hasSize(1);
        assertThat(HealingRules.objection(plan, now).isEmpty()).isEqualTo(keeps);
    }

    @ParameterizedTest
    @CsvSource({"10, false", "23, true", "0, false"})
    void aPersonDecidesWhetherToFillADisk(int gibibytes, boolean waits) {
        var disk = new LogDirRoom("/data", OptionalLong.of(30L << 30), false, OptionalLong.of(100L << 30));
        var map = new ReplicaMapBuilder(List.of(
                        new PlacementBroker(1, null, PlacementBroker.Status.OFFLINE, 1, List.of()),
                        PlacementBroker.available(2, null),
                        new PlacementBroker(3, null, PlacementBroker.Status.AVAILABLE, 1, List.of(disk))))
                .topic("orders", Uuid.ONE_UUID, 1)
                .partition(ReplicaMap.UNKNOWN_SIZE, 1, 2);
        for (int partition = 0; partition < gibibytes; partition++) {
            map.partition(1L << 30, 1, 2);
        }
        ReassignmentPlan plan = ReassignmentPlanner.plan(
                "cluster", map.build(), ReassignmentRequest.of(ReassignmentGoal.decommission(1)));

        assertThat(plan.moves()).hasSize(gibibytes + 1);
        assertThat(HealingRules.objection(plan, cluster("Aaa", 0)).isPresent()).isEqualTo(waits);
    }

    @Test
    void theGuideShowsTheHealer() throws IOException {
        String healer = Files.readString(Path.of("src/main/java/io/quorate/examples/healer/Healer.java"));

        assertThat(healer).doesNotContain("org.apache.kafka");
        assertThat(Files.readString(Path.of("../docs/services.md"))).contains(healer.substring(healer.indexOf("/**")));
    }

    /** A letter is the rack of a broker, in upper case if that is down. Each broker shares a partition with the last one. */
    private static ClusterState cluster(String racks, int seconds, Claim... claims) {
        List<Broker> brokers = new ArrayList<>();
        Topic.Builder topic = Topic.builder("orders");
        int last = racks.length();
        for (int id = 1; id <= last; id++) {
            char rack = racks.charAt(id - 1);
            brokers.add(new Broker(
                    id,
                    new Endpoint("kafka-" + id, 9092),
                    "" + Character.toLowerCase(rack),
                    Character.isUpperCase(rack)));
            if (id < last) {
                topic.partition(Partition.builder(id - 1)
                        .replicas(List.of(id, last))
                        .isr(List.of(last))
                        .leader(last)
                        .build());
            }
        }
        return ClusterState.builder("cluster", START.plusSeconds(seconds))
                .brokers(Observed.present(brokers))
                .topics(Observed.present(Map.of("orders", topic.build())))
                .claims(Observed.present(List.of(claims)))
                .build();
    }
}
