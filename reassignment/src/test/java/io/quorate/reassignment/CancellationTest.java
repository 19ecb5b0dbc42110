// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.problem.Problem;
import io.quorate.reassignment.internal.moves.ReplicaOrders;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.States;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.throttle.ThrottleReport;
import io.quorate.result.OperationResult;
import java.io.IOException;
import java.io.StringWriter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class CancellationTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final OngoingReassignment REPLACES =
            new OngoingReassignment(ORDERS, List.of(1, 3, 2), List.of(3), List.of(2));
    private static final OngoingReassignment SHRINKS =
            new OngoingReassignment(ORDERS, List.of(1, 2), List.of(), List.of(2));

    @Test
    void goingBackNeedsEnoughOriginalReplicasInSync() {
        assertThat(objection(REPLACES, List.of(1, 2), "2")).isEmpty();
        assertThat(objection(REPLACES, List.of(1), "1")).isEmpty();
        assertThat(objection(REPLACES, List.of(2, 3), "2")).contains("too few");
        assertThat(objection(REPLACES, List.of(3), "1")).contains("too few", "includes its leader, broker 3");
        assertThat(objection(REPLACES, List.of(1), "")).contains("min.insync.replicas could not be read");
    }

    @Test
    void aPartitionWithAnEmptyIsrIsNotCancelledBecauseKafkaWouldElectUncleanly() {
        assertThat(objection(SHRINKS, List.of(2), "2")).isEmpty();
        assertThat(objection(SHRINKS, List.of(), "2")).contains("no leader", "planUnclean");
    }

    @Test
    void theLeaderThatAMoveWouldHaveReplacedGoesFirst() {
        var replacesFirst = new OngoingReassignment(ORDERS, List.of(3, 2, 1), List.of(3), List.of(1));

        assertThat(orderAfter(replacesFirst, List.of(1, 2))).containsExactly(1, 2);
        assertThat(orderAfter(REPLACES, List.of(2, 1))).containsExactly(2, 1);
    }

    @Test
    void aLeaderThatOnlyStandsInIsNotMadeThePreferredOne() {
        var grows = new OngoingReassignment(ORDERS, List.of(1, 2, 3), List.of(3), List.of());

        assertThat(orderAfter(REPLACES, List.of(2))).containsExactly(1, 2);
        assertThat(orderAfter(grows, List.of(2, 1))).containsExactly(1, 2);
    }

    @Test
    void noOrderIsRestoredIfAMoveThatOnlyRemovesReplicasMayHaveCompleted() {
        assertThat(Cancellation.showsCancellation(SHRINKS, List.of(1, 2), false))
                .isFalse();
        assertThat(Cancellation.showsCancellation(SHRINKS, List.of(1, 2), true)).isTrue();
        assertThat(Cancellation.showsCancellation(REPLACES, List.of(1, 2), false))
                .isTrue();
    }

    /** The first replica of the ISR leads. */
    private static List<Integer> orderAfter(OngoingReassignment move, List<Integer> isr) {
        return ReplicaOrders.keepingLeader(
                move,
                Partition.builder(0)
                        .replicas(move.replicas())
                        .isr(isr)
                        .leader(isr.getFirst())
                        .build());
    }

    @Test
    void resultsAndPlansAreJson() throws IOException {
        CancellationResult result = new CancellationResult(
                List.of(ORDERS),
                List.of(),
                List.of(),
                new ThrottleReport(
                        List.of(),
                        List.of(new Gap(
                                StoredSubjects.parse("throttle of broker 2"), Gap.Category.UNREACHABLE, "offline"))),
                OperationResult.Changed.PART);
        ReassignmentPlan plan = ReassignmentPlanner.plan(
                States.withTopic(States.cluster(1, 2, 3), "orders", List.of(List.of(1, 2))),
                ReassignmentRequest.of(ReassignmentGoal.explicitTarget(TargetReplicas.of("orders", 0, List.of(1, 3)))));

        assertThat(compact(result.toJson()))
                .contains(
                        "{'success':true,",
                        "'cancelled':[{'topic':'orders','partition':0}]",
                        "'throttles':{'complete':false,");
        assertThat(compact(plan.toJson()))
                .contains("'moves':[{'topic':'orders','partition':0,'from':[1,2],'to':[1,3]}]", "'problems':[]");
    }

    private static String compact(String json) throws IOException {
        JsonFactory factory = new JsonFactory();
        StringWriter text = new StringWriter();
        try (JsonParser parser = factory.createParser(json);
                var generator = factory.createGenerator(text)) {
            parser.nextToken();
            generator.copyCurrentStructure(parser);
        }
        return text.toString().replace('"', '\'');
    }

    private static String objection(OngoingReassignment move, List<Integer> isr, String minIsr) {
        Topic topic = Topic.builder("orders")
                .partition(Partition.builder(0)
                        .replicas(move.replicas())
                        .isr(isr)
                        .leader(isr.isEmpty() ? Partition.NO_LEADER : isr.getFirst())
                        .build())
                .build();
        ClusterState state = ClusterState.builder("cluster", Instant.EPOCH)
                .topics(Observed.present(Map.of("orders", topic)))
                .topicConfigs(Observed.present(
                        minIsr.isEmpty()
                                ? Map.of()
                                : Map.of(
                                        "orders",
                                        new ConfigSet(Map.of(
                                                "min.insync.replicas",
                                                new ConfigValue(minIsr, ConfigValue.Source.DYNAMIC_TOPIC))))))
                .build();
        return Cancellation.objection(state, move, move.target())
                .map(Problem::message)
                .orElse("");
    }
}
