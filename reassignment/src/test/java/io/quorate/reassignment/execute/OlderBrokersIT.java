// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.Quorate;
import io.quorate.internal.risk.ElrImpact;
import io.quorate.observe.ClusterConditions;
import io.quorate.reassignment.Brokers;
import io.quorate.reassignment.Everywhere;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityAdvice;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.junit.TestClusterExtension;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Brokers of 3.9: no guard of the replication factor (KIP-860, 4.1), no cordon (KIP-1066, 4.3), and the old rule of completion.
 *
 * <p>The full tier runs {@code OlderBrokersIT} on 3.9.2. For another release:
 *
 * <pre>{@code
 * mvn -pl reassignment verify -Dquorate.test.kafka=4.1.2 -Dit.test=OlderBrokersIT,DurabilityExecutorIT,UnevenBrokersIT \
 *     -Dtest=none -Dsurefire.failIfNoSpecifiedTests=false
 * }</pre>
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("full")
@CanIgnoreReturnValue
class OlderBrokersIT extends LiveReassignments {
    private static final String RELEASE = Brokers.releaseOr("3.9.2");

    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(Brokers.withOneController(RELEASE, 5));

    @Override
    TestCluster cluster() {
        return KAFKA.cluster();
    }

    @Test
    void movesUnderAThrottleAndLeavesNone() throws Exception {
        LivePlan target = create("moved 1,2>1,3 2,1>2,3 1,2>1,2,3", Map.of());
        Numbers.fill(cluster().clientConfig(), "moved", 3, 6);
        Map<String, String> throttles = throttles("moved");

        ReassignmentResult result = run(builder().throttle(DataRate.ofMegabytesPerSecond(5)), target.plan(admin()));

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertReplicas("moved", target.to());
        assertThrottles("moved", throttles);
    }

    @Test
    void goesBackToTheOrderedOriginals() throws Exception {
        LivePlan target = create("returned 1,2>2,3 2,1>3,2", Map.of());
        Numbers.fill(cluster().clientConfig(), "returned", 2, 12);

        ReassignmentResult result =
                run(builder().throttle(DataRate.ofMegabytesPerSecond(1)), target.plan(admin()), (run, event) -> {
                    if (event instanceof ReassignmentEvent.Advanced advanced
                            && advanced.progress().copied().bytes() > 0) {
                        run.throttle(DataRate.ofMegabytesPerSecond(50));
                        run.cancel();
                    }
                });

        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.CANCELLED);
        assertReplicas("returned", List.of(List.of(1, 2), List.of(2, 1)));
        assertThrottles("returned", Map.of());
    }

    @Test
    @Order(1) // Brokers 4 and 5 do not come back.
    void everyRunEndsWhenTwoBrokersAreGoneForGood() throws Exception {
        create("orders 2,4>2,4", Map.of());
        create("scratch 4>4", Map.of());
        create("twice 1,4,5>1,4,5", Map.of());
        // Larger than one fetch, so that it would get one new replica at a time.
        Numbers.fill(cluster().clientConfig(), "twice", 1, 3);
        ReassignmentPlan removal = create("shrunk 1,4,3>1,4", Map.of()).plan(admin());
        cluster().stop(4, 5);
        Everywhere.await(admin(), state -> state.onlineBrokers().size() == 3 ? List.of() : List.of("they are online"));

        ReassignmentResult alone = run(builder(), drain(Set.of(4, 5), "orders"));
        assertThat(alone.isSuccess()).as(alone.describe()).isTrue();

        ReassignmentResult both =
                run(builder().throttle(DataRate.ofMegabytesPerSecond(20)), drain(Set.of(4, 5), "twice|scratch"));
        assertThat(both.outcome()).as(both.describe()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(both.unfinished()).singleElement().asString().startsWith("scratch-0 impossible");
        assertThat(both.pendingCleanup()).isEmpty();
        Everywhere.await(admin(), ClusterConditions.everyIsrFull(name -> name.matches("orders|twice")));
        assertThrottles("twice", Map.of());

        join(admin().deleteTopics(List.of("scratch")).all());
        aRemovalThatWaitsForABrokerIsTakenBack(removal);
        join(admin().deleteTopics(List.of("shrunk")).all());
    }

    private void aRemovalThatWaitsForABrokerIsTakenBack(ReassignmentPlan removal) {
        ReassignmentResult cancelled = run(builder(), removal, (run, event) -> {
            if (event instanceof ReassignmentEvent.MovesStarted) {
                run.cancel();
            }
        });
        assertThat(cancelled.outcome()).as(cancelled.describe()).isEqualTo(Outcome.CANCELLED);
        assertReplicas("shrunk", List.of(List.of(1, 4, 3)));

        ReassignmentResult stalled = run(builder().stallTimeout(Duration.ofSeconds(2)), removal);
        assertThat(stalled.outcome()).as(stalled.describe()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(join(admin().listPartitionReassignments().reassignments())).isEmpty();
    }

    @Test
    @Order(2)
    void makesTopicsDurableBesideFencedBrokersAndABrokersOwnMinIsr() throws Exception {
        if (RELEASE.compareTo("4.1") >= 0) {
            // With eligible leader replicas, a broker cannot have a value of its own.
            var off = new FeatureUpdate((short) 0, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE);
            join(admin().updateFeatures(Map.of(ElrImpact.FEATURE, off), new UpdateFeaturesOptions())
                    .all());
        }
        set(ConfigResource.Type.BROKER, "1", "min.insync.replicas", "1");
        create("own 1>1", Map.of());
        DurabilityPlan plan = DurabilityPlanner.targeting(
                        DurabilityPolicy.builder().controllers(1).build())
                .plan(state());
        assertThat(plan.advice()).contains(new DurabilityAdvice.OwnMinIsr(1, 1, 2));

        try (DurabilityExecution run = Reassignments.of(Quorate.using(admin())).start(plan)) {
            DurabilityResult result = run.await(LONGEST);
            assertThat(result.isSuccess()).as(result.describe()).isTrue();
        }
    }

    @Test
    @Order(Integer.MAX_VALUE) // It replaces binaries.
    void drainsABrokerThatKnowsCordonsWhileTheMetadataVersionDoesNot() throws Exception {
        assumeTrue(RELEASE.compareTo("4.3") < 0);
        for (int node : List.of(3, 1)) {
            cluster().stop(node);
            cluster().install(node, KafkaDistribution.of(KafkaDistribution.CURRENT));
        }
        cluster().start(1, 3);
        Everywhere.await(admin(), ClusterConditions.brokersOnline(Set.of(1, 2, 3)));
        create("drained 3,1>3,1", Map.of());

        ReassignmentResult result = run(builder(), drain(Set.of(3), "drained"));

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(result.describe()).doesNotContain("cordoned");
        assertThat(config(ConfigResource.Type.BROKER, "3")).doesNotContainKey("cordoned.log.dirs");
    }

    private ReassignmentPlan drain(Set<Integer> brokers, String topics) {
        return ReassignmentPlanner.plan(
                state(),
                ReassignmentRequest.builder(new ReassignmentGoal.Decommission(brokers))
                        .topics(name -> name.matches(topics))
                        .build());
    }
}
