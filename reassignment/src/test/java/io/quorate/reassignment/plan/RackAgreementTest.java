// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicRules;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The topic rule for racks names {@code RepairRacks} as its remedy, so both must count the same racks. */
class RackAgreementTest {
    /** The partition is on brokers 1 to 3. Each broker is up (u), fenced (f) or cordoned (c). */
    @ParameterizedTest
    @CsvSource({
        "aabc, uuuu, true",
        "aabc, uuuf, false",
        "aabc, uuuc, false",
        "aabcc, uuufu, true",
        "aabc, uufu, true",
        "aabc, uucu, true",
        "aabb, uufu, false",
        "abcd, uufu, false",
        "aaabc, uuuuf, true"
    })
    void theRuleIsBrokenIfThePlannerMovesAReplica(String racks, String states, boolean broken) {
        ClusterState state = cluster(racks, states);
        TopicPolicies policies = TopicPolicies.builder()
                .rules(TopicRules.builder().racksSpanned().build())
                .build();
        ReassignmentPlan plan = ReassignmentPlanner.plan(
                state,
                ReassignmentRequest.builder(ReassignmentGoal.repairRacks()).build());

        assertThat(plan.problems()).isEmpty();
        assertThat(plan.moves()).hasSize(broken ? 1 : 0);
        assertThat(policies.validate(state).violations()).hasSize(broken ? 1 : 0);
    }

    private static ClusterState cluster(String racks, String states) {
        List<Broker> brokers = new ArrayList<>();
        Map<Integer, List<LogDir>> dirs = new HashMap<>();
        for (int id = 1; id <= racks.length(); id++) {
            char state = states.charAt(id - 1);
            brokers.add(
                    new Broker(id, new Endpoint("localhost", 9000 + id), racks.substring(id - 1, id), state == 'f'));
            if (state != 'f') {
                dirs.put(id, List.of(new LogDir("/data", Optional.empty(), Optional.empty(), state == 'c', Map.of())));
            }
        }
        List<Integer> replicas = List.of(1, 2, 3);
        Partition partition = Partition.builder(0)
                .leader(1)
                .replicas(replicas)
                .isr(replicas.stream().filter(dirs::containsKey).toList())
                .build();
        return ClusterState.builder("cluster", Instant.EPOCH)
                .brokers(Observed.present(brokers))
                .logDirs(Observed.present(dirs))
                .topics(Observed.present(Map.of(
                        "orders", Topic.builder("orders").partition(partition).build())))
                .topicConfigs(Observed.present(Map.of(
                        "orders",
                        new ConfigSet(Map.of(
                                "min.insync.replicas", new ConfigValue("2", ConfigValue.Source.DYNAMIC_TOPIC))))))
                .reassignments(Observed.present(List.of()))
                .build();
    }
}
