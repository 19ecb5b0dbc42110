// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.reassignment.internal.journal.PlanId;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Assignments in Kafka's JSON that a released version and Kafka's own command wrote. 2319528 writes the same bytes. */
class ReleasedAssignmentTest {
    private static final List<PlacementBroker> BROKERS = List.of(
            PlacementBroker.available(1, "a"), PlacementBroker.available(2, "b"), PlacementBroker.available(3, "c"));

    @Test
    void plansAndTheirRollbacksNameTheSameReplicas() throws IOException {
        assertThat(read("reassignment-plan.json").targets())
                .containsExactly(
                        TargetReplicas.of("orders", 0, List.of(3, 2)), TargetReplicas.of("orders", 1, List.of(3, 1)));
        assertThat(read("reassignment-rollback.json").targets())
                .containsExactly(
                        TargetReplicas.of("orders", 0, List.of(1, 2)), TargetReplicas.of("orders", 1, List.of(2, 1)));
    }

    @Test
    void anAssignmentIsWrittenAgainAsItWas() throws IOException {
        ReplicaMap cluster =
                read("reassignment-assignment.json").toReplicaMap(BROKERS, PartitionAssignment.Sizes.UNKNOWN);
        ByteArrayOutputStream again = new ByteArrayOutputStream();
        ReassignmentJson.writeAssignment(cluster, again);

        ReleasedFile.assertWhole(
                ReleasedFile.of("76c3d39/reassignment-assignment.json").text(), again.toString(StandardCharsets.UTF_8));
    }

    @Test
    void whatKafkasCommandGeneratedIsRead() throws IOException {
        try (InputStream in = Files.newInputStream(
                ReleasedFile.of("76c3d39/kafka-generate.txt").path())) {
            GeneratedAssignments found = GeneratedAssignments.read(in);

            assertThat(found.current().targets())
                    .extracting(TargetReplicas::replicas)
                    .containsExactly(List.of(1, 2));
            assertThat(found.proposed().orElseThrow().targets())
                    .extracting(TargetReplicas::replicas)
                    .containsExactly(List.of(3, 2));
        }
    }

    /** A journal is found by the id of its plan, which is worked out anew. */
    @Test
    void aPlanHasTheIdThatItHad() {
        ReplicaMap map = new ReplicaMapBuilder(BROKERS)
                .topic("orders", new Uuid(1, 2), 1)
                .partition(10, 1, 2)
                .partition(10, 2, 1)
                .build();
        ReassignmentGoal goal =
                new ReassignmentGoal.ExplicitTarget(List.of(TargetReplicas.of("orders", 0, List.of(3, 2))));

        assertThat(PlanId.of(ReassignmentPlanner.plan("q1Sh-9_ISia_zwGINzRvyQ", map, ReassignmentRequest.of(goal))))
                .isEqualTo("cf6e2ec33ac2f7842173d4c4a395c34d");
    }

    private static PartitionAssignment read(String name) throws IOException {
        return PartitionAssignment.read(ReleasedFile.of("76c3d39/" + name).path());
    }
}
