// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.DurabilityExecution;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.execute.ReassignmentExecutor;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.reassignment.throttle.ThrottleJanitor;
import io.quorate.reassignment.throttle.ThrottleReport;
import io.quorate.reassignment.throttle.ThrottleSweep;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/** Operations that move replicas, or clean up after that. */
final class ReassignmentRows {
    static final int SPARE = 4;
    private static final Duration POLL = Duration.ofMillis(200);

    private ReassignmentRows() {}

    static List<Operation> all() {
        return List.of(
                job("throttled-move", "ReassignmentExecutor")
                        .needs(Acl.Scope.TOPICS, ALTER_CONFIGS)
                        .plans(planner -> {
                            var plan = Reassignments.of(planner.quorate())
                                    .plan(new ReassignmentGoal.ExplicitTarget(
                                            List.of(TargetReplicas.of(planner.names.topic(), 1, List.of(2, 1)))));
                            return user -> run(executor(user).throttle(DataRate.ofMegabytesPerSecond(50)), plan);
                        })
                        .staleAfter(f -> f.oracle.move(f.names.partition(1), List.of(3, 1)))
                        .achieves(f -> {
                            assertThat(f.oracle.replicas(f.names.topic()).get(1))
                                    .containsExactly(2, 1);
                            f.assertRecordsIntact(1);
                        }),
                job("decommission", "ReassignmentGoal.Decommission")
                        .with(Operation.Trait.SELF_HOSTED)
                        .plans(planner -> {
                            var plan = Reassignments.of(planner.quorate())
                                    .plan(new ReassignmentGoal.Decommission(Set.of(3)));
                            return user -> run(executor(user), plan);
                        })
                        .staleAfter(f -> f.oracle.create(f.names.newTopic(), Map.of(0, List.of(3, 1))))
                        .achieves(f -> {
                            assertThat(f.oracle.partitions())
                                    .flatExtracting(TopicPartitionInfo::replicas)
                                    .extracting(Node::id)
                                    .doesNotContain(3);
                            assertThat(f.oracle.replicas(f.names.topic())).allMatch(replicas -> replicas.size() == 2);
                            f.assertRecordsIntact(1);
                        }),
                new Operation("unregister", "Reassignments.unregister(id)")
                        .needs(Acl.Scope.ALL_TOPICS, DESCRIBE)
                        .needs(Acl.Scope.CLUSTER, DESCRIBE, ALTER)
                        .with(Operation.Trait.SLOW, Operation.Trait.SELF_HOSTED)
                        .given(f -> registerStoppedBroker(f, running -> {}))
                        .calls(user -> Result.done(() -> executor(user).build().unregister(SPARE)))
                        .achieves(f -> assertThat(f.oracle.registeredBrokers()).containsExactlyInAnyOrder(1, 2, 3)),
                new Operation("durability", "start(durabilityPlan)")
                        .needsToObserve()
                        .needs(Acl.Scope.ALL_TOPICS, ALTER_CONFIGS)
                        .needs(Acl.Scope.CLUSTER, ALTER_CONFIGS, ALTER)
                        .with(Operation.Trait.JOB, Operation.Trait.SLOW, Operation.Trait.SELF_HOSTED)
                        .given(f -> f.finallyDo(() -> {
                            for (String topic : Environment.INTERNAL_TOPICS) {
                                f.oracle.move(new TopicPartition(topic, 0), List.of(1, 2));
                            }
                        }))
                        .plans(ReassignmentRows::durability)
                        .staleAfter(f -> f.oracle.create(f.names.newTopic(), Map.of(0, List.of(1))))
                        .achieves(f -> {
                            assertThat(f.oracle.partitions())
                                    .allMatch(partition -> partition.isr().size() == 3);
                            for (String topic : f.oracle.topics()) {
                                assertThat(f.oracle.config(topic, "min.insync.replicas"))
                                        .isEqualTo("2");
                            }
                            f.assertRecordsIntact(1);
                        }),
                new Operation("sweep-throttles", "ThrottleJanitor")
                        .needsToObserve()
                        .needs(Acl.Scope.TOPICS, ALTER_CONFIGS)
                        .with(Operation.Trait.SELF_HOSTED)
                        .given(f -> throttle(f, "0:1"))
                        .plans(ReassignmentRows::sweep)
                        .staleAfter(f -> throttle(f, "1:2"))
                        .achieves(f -> assertThat(
                                        f.oracle.config(f.names.topic(), "leader.replication.throttled.replicas"))
                                .isEmpty()));
    }

    static Operation job(String id, String api) {
        return new Operation(id, api)
                .needsToObserve()
                .needs(Acl.Scope.CLUSTER, ALTER_CONFIGS, ALTER)
                .with(Operation.Trait.JOB, Operation.Trait.SLOW);
    }

    private static ReassignmentExecutor.Builder executor(User user) {
        return ReassignmentExecutor.builder(user.quorate())
                .journal(FileJournal.in(user.directory))
                .pollInterval(POLL);
    }

    private static Result run(ReassignmentExecutor.Builder executor, ReassignmentPlan plan) {
        try (ReassignmentExecution run = executor.build().start(plan)) {
            return Result.of(run.await(Await.LIMIT));
        }
    }

    private static Operation.Call durability(User planner) {
        DurabilityPlan plan = Reassignments.of(planner.quorate())
                .plan(DurabilityPolicy.builder().controllers(1).build());
        return user -> {
            try (DurabilityExecution run = Reassignments.of(user.quorate())
                    .configure(moves ->
                            moves.journal(FileJournal.in(user.directory)).pollInterval(POLL))
                    .start(plan)) {
                return Result.of(run.await(Await.LIMIT));
            }
        };
    }

    private static void throttle(Fixture f, String replicas) throws Exception {
        f.oracle.set(Oracle.topic(f.names.topic()), "leader.replication.throttled.replicas", replicas);
    }

    private static Operation.Call sweep(User planner) {
        ThrottleReport report = ThrottleJanitor.of(planner.quorate()).observe();
        return user -> {
            ThrottleSweep sweep = ThrottleJanitor.of(user.quorate()).sweep(report.left());
            return sweep.kept().isEmpty()
                    ? Result.answer(
                            report.gaps(), f -> assertThat(sweep.removed()).hasSameElementsAs(report.left()))
                    : Result.of(false, sweep.kept().toString());
        };
    }

    static void registerStoppedBroker(Fixture f, Action<Fixture> whileRunning) throws Exception {
        TestCluster cluster = f.environment.cluster;
        if (cluster.nodes().size() < SPARE) {
            cluster.placeNode(NodeSpec.broker(SPARE));
        }
        cluster.launch(SPARE);
        Await.until(() -> assertThat(f.oracle.onlineBrokers()).contains(SPARE));
        whileRunning.run(f);
        f.environment.fail(SPARE, cluster::stop);
        f.finallyDo(() -> {
            if (f.oracle.registeredBrokers().contains(SPARE)) {
                f.oracle.admin.unregisterBroker(SPARE).all().get();
                f.environment.brokers.awaitMetadata();
            }
        });
    }
}
