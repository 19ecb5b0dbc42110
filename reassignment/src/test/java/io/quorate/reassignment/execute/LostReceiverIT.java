// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.observe.ClusterConditions;
import io.quorate.reassignment.Brokers;
import io.quorate.reassignment.Everywhere;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.journal.MemoryJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.fault.Fault;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.junit.TestClusterExtension;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.TopicPartitionReplica;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Disks and brokers fail during runs. */
@Tag("full")
class LostReceiverIT extends LiveReassignments {
    private static final DataRate FAST = DataRate.ofMegabytesPerSecond(100);

    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(
            Brokers.withOneController(KafkaDistribution.CURRENT, 3).logDirs(2));

    private final Reassignments moves = Reassignments.of(Quorate.using(admin()));
    private final MemoryJournal journal = new MemoryJournal();

    enum Recovery {
        RESUME,
        PLAN_AGAIN,
        DECOMMISSION
    }

    @Override
    TestCluster cluster() {
        return KAFKA.cluster();
    }

    @AfterEach
    void deleteTopics() {
        join(admin().deleteTopics(join(admin().listTopics().names())).all());
        Everywhere.await(
                admin(), state -> List.copyOf(state.topics().orElse(Map.of()).keySet()));
    }

    @Test
    void aCopyToAFailedDiskIsReroutedAndARepairNamesWhatIsLost() throws Exception {
        for (String topic : List.of("orders", "scratch", "copied")) {
            // The broker refuses this for a replica that it does not have yet, but creates it there later.
            var logDir = Map.of(
                    new TopicPartitionReplica(topic, 0, 2),
                    cluster().node(2).logDirs().get(1).toString());
            assertThatThrownBy(() -> join(admin().alterReplicaLogDirs(logDir).all()))
                    .hasMessageContaining("UnknownTopicOrPartition");
        }
        create("orders 1,2>1,3", Map.of("min.insync.replicas", "1"));
        create("scratch 2>2", Map.of("min.insync.replicas", "1"));
        LivePlan copied = create("copied 1>1,2", Map.of("min.insync.replicas", "1"));
        Numbers.fill(cluster().clientConfig(), "copied", 1, 20);
        try (ReassignmentExecution run = impatient().throttle(CRAWL).build().start(copied.plan(admin()))) {
            Await.until(() -> assertThat(run.progress().filter(progress -> progress.fraction() > 0))
                    .isPresent());
            Fault disk = Faults.on(cluster()).failLogDir(Target.node(2));
            try (disk) {
                Await.until(() ->
                        assertThat(partitions("scratch").getFirst().leader()).isNull());
                run.throttle(FAST);
                run.await(LONGEST).requireSuccess();
                assertInSync("copied", 1, 3);

                ReassignmentResult repair = run(builder(), moves.plan(ReassignmentGoal.repairLogDirs()));

                assertInSync("orders", 1, 3);
                assertThat(repair.outcome()).isEqualTo(Outcome.INCOMPLETE);
                assertThat(repair.describe()).contains("scratch-0");
                assertThat(run(builder(), moves.plan(ReassignmentGoal.decommission(2)))
                                .unfinished())
                        .map(ReassignmentResult.Unfinished::state)
                        .containsExactly(MoveState.IMPOSSIBLE);
            }
        }
        assertInSync("scratch", 2);
    }

    @ParameterizedTest
    @EnumSource
    void aDurabilityRunIsFinishedWithoutItsDeadReceiver(Recovery recovery) throws Exception {
        String topic = recovery.name();
        create(topic + " 1>1 1>1 1>1 1>1", Map.of("min.insync.replicas", "1"));
        Numbers.fill(cluster().clientConfig(), topic, 4, 32);
        if (recovery == Recovery.DECOMMISSION) {
            create("finished 1,2>1,2 1,3>1,3", Map.of("min.insync.replicas", "1"));
        }
        DurabilityPolicy policy = DurabilityPolicy.builder()
                .controllers(1)
                .replicationFactor(2)
                .minInSyncReplicas(1)
                .build();
        DurabilityExecution first = durability(CRAWL)
                .configure(copies -> copies.partitionsInFlight(2))
                .start(moves.plan(policy));
        try (first) {
            Await.until(() -> assertThat(receivers()).isNotEmpty());
        }
        int dead = receivers().getFirst();
        int other = dead == 2 ? 3 : 2;
        cluster().stop(dead);
        try {
            Everywhere.await(
                    admin(),
                    state -> state.onlineBrokers().contains(dead)
                            ? List.of("broker " + dead + " is online")
                            : List.of());
            Reassignments next = durability(FAST);
            if (recovery == Recovery.DECOMMISSION) {
                assertThatThrownBy(next::resumeDurability).hasMessageContaining("ReassignmentGoal.decommission");
                run(impatient().journal(journal), moves.plan(ReassignmentGoal.decommission(dead)))
                        .throwIfFailed();
                Everywhere.await(admin(), ClusterConditions.everyIsrFull(name -> true));
                moves.unregister(dead);
            }

            DurabilityResult result = (recovery == Recovery.RESUME
                            ? next.resumeDurability().orElseThrow()
                            : next.start(moves.plan(policy)))
                    .await(LONGEST);

            if (recovery == Recovery.DECOMMISSION && Brokers.areAtLeast("4.0")) {
                result.requireSuccess();
            } else {
                assertThat(result.describe()).contains("the throttle of broker " + dead + ": the broker is offline");
            }
            assertInSync(topic, 1, other);
            assertThat(result.checklist().orElseThrow().isMet())
                    .as(result.describe())
                    .isTrue();
        } finally {
            cluster().start(dead);
        }
        Everywhere.await(admin(), ClusterConditions.brokersOnline(Set.of(dead)));
        assertThat(moves.journal(journal).resume()).isEmpty();
        assertThat(journal.unfinished(state().clusterId())).isEmpty();
    }

    private Reassignments durability(DataRate rate) {
        return Reassignments.of(Quorate.using(admin()))
                .throttle(rate)
                .journal(journal)
                .configure(copies -> copies.stallTimeout(Duration.ofSeconds(40))
                        .lowestThrottle(CRAWL)
                        .brokerGrace(Duration.ofSeconds(2)));
    }

    private List<Integer> receivers() {
        return join(admin().listPartitionReassignments().reassignments()).values().stream()
                .flatMap(copy -> copy.addingReplicas().stream())
                .toList();
    }

    private void assertInSync(String topic, Integer... brokers) throws Exception {
        Await.until(() -> assertThat(partitions(topic)).allSatisfy(partition -> {
            assertThat(partition.leader()).isNotNull();
            assertThat(partition.replicas()).map(Node::id).containsExactlyInAnyOrder(brokers);
            assertThat(partition.isr()).map(Node::id).containsExactlyInAnyOrder(brokers);
        }));
    }

    private List<TopicPartitionInfo> partitions(String topic) {
        return requireNonNull(join(admin().describeTopics(List.of(topic)).allTopicNames())
                        .get(topic))
                .partitions();
    }
}
