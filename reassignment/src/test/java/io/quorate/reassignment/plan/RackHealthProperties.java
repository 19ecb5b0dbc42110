// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.LogDir;
import io.quorate.health.HealthCheck;
import io.quorate.health.HealthPolicy;
import io.quorate.health.PlacementFinding.RackUnsafe;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.kafka.common.TopicPartition;

/** Health and the planner judge racks with separate code. Brokers may be fenced, unlisted or cordoned. */
class RackHealthProperties {
    @Property(tries = 1000)
    void healthReportsExactlyThePartitionsThatRepairRacksMoves(@ForAll long seed) {
        ClusterState state = cluster(new Random(seed), 0);

        assertThat(reported(state)).containsExactlyInAnyOrderElementsOf(moved(state));
    }

    @Property(tries = 500)
    void whileSomeBrokersHaveNoRackItReportsNothingThatWouldStay(@ForAll long seed) {
        ClusterState state = cluster(new Random(seed), 0.3);

        assertThat(reported(state)).isSubsetOf(moved(state));
    }

    private static List<TopicPartition> reported(ClusterState state) {
        return HealthCheck.with(HealthPolicy.defaults())
                .check(state)
                .finding(RackUnsafe.class)
                .map(RackUnsafe::partitions)
                .orElse(List.of());
    }

    private static List<TopicPartition> moved(ClusterState state) {
        ReassignmentPlan plan = ReassignmentPlanner.plan(state, ReassignmentRequest.of(ReassignmentGoal.repairRacks()));
        assertThat(plan.problems()).isEmpty();
        return plan.moves().stream()
                .filter(move -> !move.adding().isEmpty())
                .map(PartitionMove::partition)
                .toList();
    }

    private static ClusterState cluster(Random random, double shareWithoutRack) {
        int racks = 1 + random.nextInt(4);
        int brokers = 3 + random.nextInt(8);
        ClusterState state = States.withRack(States.cluster(1), 1, "rack-0");
        List<Integer> ids = new ArrayList<>(List.of(1));
        for (int id = 2; id <= brokers; id++) {
            ids.add(id);
            String rack = random.nextDouble() < shareWithoutRack ? null : "rack-" + random.nextInt(racks);
            boolean offline = random.nextInt(4) == 0;
            if (!offline || random.nextBoolean()) {
                state = States.withBroker(state, new Broker(id, new Endpoint("host" + id, 9092), rack, offline));
            }
            if (!offline && random.nextInt(8) == 0) {
                state = States.withLogDirs(
                        state, id, new LogDir("/data", Optional.empty(), Optional.empty(), true, Map.of()));
            }
        }
        for (int topic = 0; topic < 8; topic++) {
            Collections.shuffle(ids, random);
            List<Integer> replicas = List.copyOf(ids.subList(0, 1 + random.nextInt(Math.min(6, brokers))));
            List<Integer> isr =
                    replicas.stream().filter(state.onlineBrokers()::contains).toList();
            // Without a leader there is nothing to copy from.
            if (!isr.isEmpty()) {
                String name = "topic-" + topic;
                state = States.edit(
                        States.withTopic(state, name, replicas),
                        new TopicPartition(name, 0),
                        partition -> partition.isr(isr).leader(isr.getFirst()));
            }
        }
        return state;
    }
}
