// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Partition;
import io.quorate.internal.context.FeatureContext;
import io.quorate.observe.ClusterCondition;
import io.quorate.observe.ClusterConditions;
import io.quorate.problem.Problem;
import io.quorate.reassignment.Everywhere;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityAdvice.StaticQuorum;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.durability.DurabilityProblem;
import io.quorate.reassignment.durability.DurabilityStep;
import io.quorate.reassignment.execute.DurabilityResult.Outcome;
import io.quorate.reassignment.internal.throttle.AdminThrottleGateway;
import io.quorate.reassignment.progress.DurabilityEvent;
import io.quorate.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

/** Every test has a topic of its own, and its policy covers that and no other. */
public abstract class DurabilityRefusalCases {
    protected abstract TestCluster cluster();

    private static final Duration LONGEST = Duration.ofMinutes(3);

    /** Of their own, so that the topics of the other tests do not keep the default of the cluster from being raised. */
    private static final Map<String, String> ONE_IN_SYNC = Map.of("min.insync.replicas", "1");

    @Test
    void doesAllButTheControllersWhereTheQuorumIsStaticAndSaysWhatToDo() throws Exception {
        create("static", 4);
        DurabilityPlan plan = plan("static");
        assertThat(plan.problems()).isEmpty();
        assertThat(plan.advice()).contains(new StaticQuorum(Set.of(1, 2, 3), 5));

        DurabilityResult result = run(plan);

        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.COMPLETED);
        assertThat(result.checklist().orElseThrow().lines())
                .filteredOn(line -> !line.met())
                .extracting(line -> line.question())
                .containsExactly("quorum 5 of 5");
        assertThat(plan("static").isEmpty()).isTrue();
        assertThat(partitions("static")).allSatisfy(found -> {
            assertThat(found.isr()).hasSize(3);
            assertThat(found.leader()).isEqualTo(found.preferredLeader());
        });
        assertThat(partitions("static")).extracting(Partition::leader).contains(1, 2, 3);
    }

    @Test
    void goesBackToTheReplicasOfBeforeWhenItIsCancelledWhileItCopies() throws Exception {
        create("cancelled", 6);
        // Of each partition more than the megabyte of one fetch, which comes before any throttle holds.
        Numbers.fill(cluster().clientConfig(), "cancelled", 6, 18);

        Map<Integer, List<Integer>> before = replicas("cancelled");
        CompletableFuture<DurabilityExecution> running = new CompletableFuture<>();
        try (DurabilityExecution run = Reassignments.of(Quorate.using(admin()))
                .configure(moves -> moves.partitionsInFlight(3))
                .throttle(LiveReassignments.CRAWL)
                .configure(moves -> moves.lowestThrottle(LiveReassignments.CRAWL))
                .durabilityListener(event -> {
                    if (event instanceof DurabilityEvent.StepAdvanced) {
                        Everywhere.await(admin(), state -> isThrottled() ? List.of() : List.of("no throttle is seen"));
                        // The first one comes right after the first request; at the next ones all may be copied.
                        running.join().cancel();
                    }
                })
                .start(plan("cancelled"))) {
            running.complete(run);

            DurabilityResult result = run.await(LONGEST);

            assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.CANCELLED);
        }
        ClusterState after = observe();
        assertThat(after.reassignments().orElse(List.of())).isEmpty();
        assertThat(after.minInSyncReplicas("cancelled")).hasValue(1);
        ClusterCondition asBefore = state -> {
            Map<Integer, List<Integer>> now = replicas(state, "cancelled");
            return now.equals(before) ? List.of() : List.of("it has " + now + ", not " + before);
        };
        Everywhere.await(admin(), asBefore.and(ClusterConditions.everyIsrFull("cancelled"::equals)));

        Everywhere.await(admin(), state -> isThrottled() ? List.of("the throttle is still there") : List.of());
        assertThat(run(plan("cancelled")).outcome()).isEqualTo(Outcome.COMPLETED);
        assertThat(plan("cancelled").isEmpty()).isTrue();
    }

    @Test
    void refusesADeadBrokerAndAReassignmentOfSomebodyElse() throws Exception {
        Everywhere.create(admin(), new NewTopic("theirs", Map.of(0, List.of(1))).configs(ONE_IN_SYNC));
        TopicPartition partition = new TopicPartition("theirs", 0);
        cluster().stop(3);
        try {
            Everywhere.await(
                    admin(),
                    state -> state.onlineBrokers().contains(3) ? List.of("broker 3 is still online") : List.of());
            // It hangs: the controller takes any broker that is registered.
            admin().alterPartitionReassignments(
                            Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(1, 3)))))
                    .all()
                    .get();

            DurabilityPlan plan = plan("theirs");

            assertThat(plan.problems())
                    .contains(new DurabilityProblem.ForeignReassignment(partition, List.of(1, 3)))
                    .hasAtLeastOneElementOfType(DurabilityProblem.DeadBroker.class);
            assertThat(plan.describe()).contains("Refused", "Broker 3 is offline", "by another client");
        } finally {
            cluster().start(3);
        }
        Everywhere.await(
                admin(), ClusterConditions.noReassignment().and(ClusterConditions.brokersOnline(Set.of(1, 2, 3))));
        assertThat(plan("theirs").problems()).isEmpty();
    }

    @Test
    void doesNotTouchATopicThatWasDeletedAndCreatedAgainSinceThePlan() throws Exception {
        create("again", 2);
        DurabilityPlan plan = plan("again");
        admin().deleteTopics(List.of("again")).all().get();
        create("again", 2);

        DurabilityResult result = run(plan);

        assertThat(result.outcome()).isEqualTo(Outcome.FAILED);
        assertThat(result.failure().orElseThrow())
                .satisfies(Failures.halted(Problem.Kind.OUTDATED))
                .hasMessageContaining("topic again was deleted");
        assertThat(replicas("again").values())
                .allSatisfy(found -> assertThat(found).hasSize(1));
        assertThat(observe().minInSyncReplicas("again")).hasValue(1);
    }

    private Admin admin() {
        return cluster().admin();
    }

    private void create(String topic, int partitions) throws Exception {
        Everywhere.create(admin(), new NewTopic(topic, partitions, (short) 1).configs(ONE_IN_SYNC));
    }

    /** Whether any of the three brokers has a rate. */
    private boolean isThrottled() {
        var brokers = Stream.of("1", "2", "3")
                .map(id -> new ConfigResource(ConfigResource.Type.BROKER, id))
                .toList();
        return new AdminThrottleGateway(FeatureContext.withDefaults(admin()).withCallTimeout(LONGEST))
                .read(brokers).found().values().stream().anyMatch(rates -> !rates.isEmpty());
    }

    private ClusterState observe() {
        return Quorate.using(admin()).observe();
    }

    private List<Partition> partitions(String topic) {
        return observe().topic(topic).orElseThrow().partitions();
    }

    private Map<Integer, List<Integer>> replicas(String topic) {
        return replicas(observe(), topic);
    }

    private Map<Integer, List<Integer>> replicas(ClusterState state, String topic) {
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        state.topic(topic).orElseThrow().partitions().forEach(found -> replicas.put(found.index(), found.replicas()));
        return replicas;
    }

    private DurabilityPlan plan(String topic) {
        return DurabilityPlanner.targeting(DurabilityPolicy.builder()
                        .controllers(5)
                        .topics(topic::equals)
                        .build())
                .plan(observe());
    }

    private DurabilityResult run(DurabilityPlan plan) {
        assertThat(plan.steps()).hasAtLeastOneElementOfType(DurabilityStep.GrowReplicas.class);
        try (DurabilityExecution run = Reassignments.of(Quorate.using(admin())).start(plan)) {
            return run.await(LONGEST);
        }
    }
}
