// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.admin.NewPartitions;

/** More goals for the executor of {@link ReassignmentRows}, in the columns where the goal makes a difference. */
final class GoalRows {
    private GoalRows() {}

    static List<Operation> all() {
        return List.of(
                new Operation("add-broker", "ReassignmentGoal.AddBrokers")
                        .needsToObserve()
                        .needs(Acl.Scope.CLUSTER, ALTER)
                        .with(Operation.Trait.JOB, Operation.Trait.SELF_HOSTED)
                        .onlyIn("least-privilege", "zookeeper")
                        .given(f -> f.oracle.move(f.names.partition(1), List.of(2, 1)))
                        .plans(ofTheTopic(topic -> ReassignmentRequest.builder(ReassignmentGoal.addBrokers(3))))
                        .achieves(f -> {
                            assertThat(f.oracle.replicas(f.names.topic()))
                                    .allMatch(replicas -> replicas.size() == 2)
                                    .anyMatch(replicas -> replicas.contains(3));
                            f.assertRecordsIntact(1);
                        }),
                new Operation("move-topics", "ReassignmentGoal.MoveTopics")
                        .needsToObserve()
                        .needs(Acl.Scope.CLUSTER, ALTER)
                        .with(Operation.Trait.JOB)
                        .onlyIn("least-privilege", "stale")
                        .plans(ofTheTopic(
                                topic -> ReassignmentRequest.builder(ReassignmentGoal.moveTopics(Set.of(topic), 1, 2))
                                        .movement(MovementPolicy.FORCED_ONLY)))
                        .staleAfter(f -> f.oracle
                                .admin
                                .createPartitions(
                                        Map.of(f.names.topic(), NewPartitions.increaseTo(3, List.of(List.of(3, 1)))))
                                .all()
                                .get())
                        .achieves(GoalRows::assertOffBrokerThree),
                new Operation("add-replicas", "ReassignmentGoal.ChangeReplicationFactor")
                        .needsToObserve()
                        .needs(Acl.Scope.CLUSTER, ALTER)
                        .with(Operation.Trait.JOB)
                        .onlyIn("least-privilege", "denied", "hidden", "dead", "zookeeper")
                        .plans(ofTheTopic(topic ->
                                ReassignmentRequest.builder(ReassignmentGoal.changeReplicationFactor(topic, 3))))
                        .achieves(f -> {
                            assertThat(f.oracle.replicas(f.names.topic())).allMatch(replicas -> replicas.size() == 3);
                            f.assertRecordsIntact(1);
                        }),
                ReassignmentRows.job("drain-topic", "ReassignmentGoal.Decommission")
                        .with(Operation.Trait.SELF_HOSTED)
                        .onlyIn("least-privilege", "killed")
                        .given(f -> f.oracle.create(f.names.newTopic(), Map.of(0, List.of(3))))
                        .plans(ofTheTopic(topic -> ReassignmentRequest.builder(ReassignmentGoal.decommission(3))))
                        .achieves(GoalRows::assertOffBrokerThree),
                new Operation("elect-leaders", "ReassignmentGoal.BalanceLeaders")
                        .needsToObserve()
                        .needs(Acl.Scope.CLUSTER, ALTER)
                        .onlyIn("least-privilege", "denied")
                        // A new order of replicas does not change the leader.
                        .given(f -> f.oracle.startMove(f.names.partition(1), List.of(3, 2)))
                        .plans(ofTheTopic(topic -> ReassignmentRequest.builder(ReassignmentGoal.balanceLeaders())))
                        .achieves(f -> assertThat(
                                        f.oracle.describe(f.names.topic()).partitions())
                                .allMatch(partition -> partition
                                        .leader()
                                        .equals(partition.replicas().getFirst()))));
    }

    private static Operation.Planner ofTheTopic(Function<String, ReassignmentRequest.Builder> request) {
        return planner -> {
            String topic = planner.names.topic();
            ReassignmentPlan plan = Reassignments.of(planner.quorate())
                    .plan(request.apply(topic).topics(topic::equals).build());
            return user -> Result.of(Reassignments.of(user.quorate())
                    .journal(FileJournal.in(user.directory))
                    .start(plan)
                    .await(Await.LIMIT));
        };
    }

    private static void assertOffBrokerThree(Fixture f) throws Exception {
        assertThat(f.oracle.replicas(f.names.topic()))
                .allMatch(replicas -> Set.copyOf(replicas).equals(Set.of(1, 2)));
        assertThat(f.newConfigs()).noneMatch(entry -> entry.key().contains("cordon"));
        f.assertRecordsIntact(1);
    }
}
