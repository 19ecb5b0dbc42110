// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.election.ElectionPlan;
import io.quorate.reassignment.Reassignments;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Elections, and the cancellation of another tool's reassignment. */
final class LeaderRows {
    private LeaderRows() {}

    static List<Operation> all() {
        return List.of(
                new Operation("elect-preferred", "elections().electPreferred(partitions)")
                        .needs(Acl.Scope.TOPICS, DESCRIBE)
                        .needs(Acl.Scope.CLUSTER, ALTER)
                        .onlyIn("least-privilege", "denied", "dead", "timeout", "concurrent", "redpanda", "zookeeper")
                        .given(LeaderRows::preferTheFollower)
                        .calls(user -> Result.of(user.quorate()
                                .elections()
                                .electPreferred(Set.of(user.names.partition(0), user.names.partition(1)))))
                        .whenRefused(f -> assertThat(leader(f, f.names.topic())).isEqualTo(1))
                        .achieves(f -> assertThat(leader(f, f.names.topic())).isEqualTo(2)),
                // Each cell starts a broker. The remedy of "denied" is a run with exactly the documented ACLs.
                new Operation("elect-unclean", "elections().apply(plan, consents)")
                        .needs(Acl.Scope.TOPICS, DESCRIBE)
                        .needs(Acl.Scope.ALL_GROUPS, DESCRIBE)
                        .needs(Acl.Scope.CLUSTER, DESCRIBE, ALTER)
                        .onlyIn("denied")
                        .given(LeaderRows::loseTheOnlyInSyncReplica)
                        .plans(planner -> {
                            ElectionPlan plan =
                                    planner.quorate().elections().planUnclean(Set.of(partition(planner.names)));
                            return user -> Result.of(user.quorate()
                                    .elections()
                                    .apply(plan, Set.of(new TopicConsent(user.names.newTopic(), Risk.DATA_LOSS))));
                        })
                        .whenRefused(f -> assertThat(
                                        f.oracle.describe(f.names.newTopic()).partitions())
                                .allMatch(Oracle::isOffline))
                        .achieves(f -> {
                            assertThat(leader(f, f.names.newTopic())).isEqualTo(2);
                            assertThat(f.clients.readThrough(partition(f.names), Map.of()))
                                    .isEmpty();
                        }),
                new Operation("cancel-move", "Reassignments.cancel(reassignments)")
                        .needs(Acl.Scope.TOPICS, DESCRIBE, DESCRIBE_CONFIGS)
                        .needs(Acl.Scope.CLUSTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER)
                        .with(Operation.Trait.MANY_READS)
                        .onlyIn("least-privilege", "denied", "dead", "moving", "timeout", "stale", "concurrent")
                        .given(f -> f.foreignConfigs.addAll(
                                FaultColumns.startMove(f.environment, partition(f.names), List.of(2, 1), 30)))
                        .plans(LeaderRows::cancel)
                        .staleAfter(f -> f.oracle.startMove(partition(f.names), List.of(3, 2)))
                        .whenRefused(f -> assertThat(f.oracle.reassignments()).contains(partition(f.names)))
                        .achieves(f -> {
                            assertThat(f.oracle.replicas(f.names.newTopic()).getFirst())
                                    .containsExactlyInAnyOrder(1, 2);
                            assertThat(f.oracle.dynamicConfigs()).containsAll(f.foreignConfigs);
                        }));
    }

    private static TopicPartition partition(Names names) {
        return new TopicPartition(names.newTopic(), 0);
    }

    private static int leader(Fixture f, String topic) throws Exception {
        var partition = f.oracle.describe(topic).partitions().getFirst();
        return Oracle.isOffline(partition) ? -1 : partition.leader().id();
    }

    /** A new order of replicas does not change the leader. It also keeps the topic from being used again. */
    private static void preferTheFollower(Fixture f) throws Exception {
        f.oracle.startMove(f.names.partition(0), List.of(2, 1));
        Await.until(() -> {
            assertThat(f.oracle.reassignments()).doesNotContain(f.names.partition(0));
            assertThat(f.oracle.replicas(f.names.topic()).getFirst()).containsExactly(2, 1);
        });
        f.environment.brokers.awaitMetadata();
    }

    /** A replica that is added while there is no leader cannot join the ISR. */
    private static void loseTheOnlyInSyncReplica(Fixture f) throws Exception {
        int spare = ReassignmentRows.SPARE;
        ReassignmentRows.registerStoppedBroker(
                f, running -> f.oracle.create(f.names.newTopic(), Map.of(0, List.of(spare))));
        f.oracle.startMove(partition(f.names), List.of(spare, 2));
        f.foreignMoves.add(partition(f.names));
        Await.until(
                () -> assertThat(f.oracle.admin.describeLogDirs(List.of(2)).allDescriptions().get().values().stream()
                                .flatMap(dirs -> dirs.values().stream()))
                        .anyMatch(dir -> dir.replicaInfos().containsKey(partition(f.names))));
    }

    private static Operation.Call cancel(User planner) {
        List<OngoingReassignment> moves = Reassignments.of(planner.quorate()).list().orElse(List.of()).stream()
                .filter(move -> move.partition().equals(partition(planner.names)))
                .toList();
        return user -> Result.of(Reassignments.of(user.quorate()).cancel(moves));
    }
}
