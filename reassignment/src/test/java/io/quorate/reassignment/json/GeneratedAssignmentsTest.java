// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.TargetReplicas;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GeneratedAssignmentsTest {
    private static final String CURRENT =
            "{\"version\":1,\"partitions\":[{\"topic\":\"a\",\"partition\":0,\"replicas\":[1],\"log_dirs\":[\"/d\"]}]}";
    private static final String PROPOSED =
            "{\"version\":1,\"partitions\":[{\"topic\":\"a\",\"partition\":0,\"replicas\":[2],\"log_dirs\":[\"any\"]}]}";
    private static final String GENERATED = "Current partition replica assignment\n" + CURRENT
            + "\n\nProposed partition reassignment configuration\n" + PROPOSED + "\n";

    @Test
    void bothAreReadFromWhatGeneratePrints() throws IOException {
        GeneratedAssignments both = GeneratedAssignments.read(stream(GENERATED));

        assertThat(both.current().targets().getFirst().replicas()).containsExactly(1);
        assertThat(both.proposed().orElseThrow().targets().getFirst().replicas())
                .containsExactly(2);
    }

    @Test
    void aMarkIsDroppedAndOtherEncodingsAreRefused() throws IOException {
        assertThat(GeneratedAssignments.read(stream("\uFEFF" + GENERATED)).proposed())
                .isPresent();
        assertThat(PartitionAssignment.read(stream("\uFEFF" + CURRENT)).size()).isOne();
        for (String charset : List.of("x-UTF-16LE-BOM", "UTF-16LE", "UTF-16BE", "windows-1252")) {
            byte[] twoDocuments = (CURRENT.replace("/d", "/ä") + PROPOSED).getBytes(Charset.forName(charset));
            assertThatThrownBy(() -> GeneratedAssignments.read(new ByteArrayInputStream(twoDocuments)))
                    .isInstanceOf(ReassignmentJsonException.class);
            assertThatThrownBy(() -> PartitionAssignment.read(new ByteArrayInputStream(twoDocuments)))
                    .hasMessageContaining("Save the file as UTF-8");
        }
    }

    @Test
    void bothAreReadWhenTheyAreLongerThanAnyBuffer() throws IOException {
        String many = IntStream.range(0, 2000)
                .mapToObj(partition -> "{\"topic\":\"a\",\"partition\":" + partition + ",\"replicas\":[1]}")
                .collect(Collectors.joining(",", "{\"version\":1,\"partitions\":[", "]}"));

        GeneratedAssignments both = GeneratedAssignments.read(
                stream(GENERATED.replace(CURRENT, many).replace(PROPOSED, many)));

        assertThat(both.current().size()).isEqualTo(2000);
        assertThat(both.proposed().orElseThrow().size()).isEqualTo(2000);
    }

    @Test
    void theCurrentAssignmentIsTakenWhereOneIsWanted() throws IOException {
        String executed = "Current partition replica assignment\n\n" + CURRENT
                + "\n\nSave this to use as the --reassignment-json-file option during rollback\nSuccessfully started\n";

        assertThat(PartitionAssignment.read(stream(GENERATED))
                        .targets()
                        .getFirst()
                        .replicas())
                .containsExactly(1);
        assertThat(PartitionAssignment.read(stream(executed))
                        .targets()
                        .getFirst()
                        .logDirs())
                .containsExactly("/d");
        assertThat(GeneratedAssignments.read(stream(executed)).proposed()).isEmpty();
    }

    @Test
    void aPlanOfTheCurrentAssignmentSaysThatTheProposalWasPassedOver() throws IOException {
        for (String text : List.of(GENERATED, GENERATED.replace(PROPOSED, ""))) {
            PartitionAssignment current = PartitionAssignment.read(stream(text));

            assertThat(plan(CURRENT, current).problems())
                    .singleElement()
                    .satisfies(
                            problem -> assertThat(problem.describe()).contains("passed over", "GeneratedAssignments"));
            ReassignmentPlan rollback = plan(PROPOSED, current);
            assertThat(rollback.problems()).isEmpty();
            assertThat(rollback.after().replicas(0)).containsExactly(1);
            assertThat(rollback.describe()).contains("passed over", "GeneratedAssignments");
        }
    }

    @Test
    void aCopyOfTheTargetsStillSaysThatTheProposalWasPassedOver() throws IOException {
        List<TargetReplicas> passedOver =
                PartitionAssignment.read(stream(GENERATED)).targets();
        List<TargetReplicas> chosen =
                GeneratedAssignments.read(stream(GENERATED)).current().targets();

        assertThat(plan(CURRENT, List.copyOf(passedOver)).problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.describe()).contains("passed over"));
        assertThat(new ReassignmentGoal.ExplicitTarget(passedOver))
                .isNotEqualTo(new ReassignmentGoal.ExplicitTarget(chosen));
    }

    @Test
    void anAssignmentThatWasChosenIsPlannedWithoutARemark() throws IOException {
        GeneratedAssignments both = GeneratedAssignments.read(stream(GENERATED));
        PartitionAssignment proposal =
                PartitionAssignment.read(stream(GENERATED.substring(GENERATED.indexOf("Proposed"))));

        for (PartitionAssignment chosen :
                List.of(both.current(), both.proposed().orElseThrow(), proposal)) {
            assertThat(plan(CURRENT, chosen).problems()).isEmpty();
            assertThat(plan(CURRENT, chosen).describe()).doesNotContain("passed over");
        }
        PartitionAssignment cutOff = GeneratedAssignments.read(stream(GENERATED.replace(PROPOSED, "")))
                .current();
        assertThat(plan(CURRENT, cutOff).problems()).hasSize(1);
    }

    private static ReassignmentPlan plan(String cluster, PartitionAssignment target) throws IOException {
        return plan(cluster, target.targets());
    }

    private static ReassignmentPlan plan(String cluster, List<TargetReplicas> targets) throws IOException {
        var brokers = List.of(PlacementBroker.available(1, null), PlacementBroker.available(2, null));
        return ReassignmentPlanner.plan(
                "",
                PartitionAssignment.read(stream(cluster)).toReplicaMap(brokers, PartitionAssignment.Sizes.UNKNOWN),
                ReassignmentRequest.of(new ReassignmentGoal.ExplicitTarget(targets)));
    }

    @Test
    void aPlaceIsCountedFromTheBeginningOfTheText() {
        String broken = GENERATED.replace("[2]", "[]");

        assertThatThrownBy(() -> GeneratedAssignments.read(stream(broken)))
                .isInstanceOf(ReassignmentJsonException.class)
                .hasMessageContaining("line 5, column 28: a-0 has no replicas");
    }

    @Test
    void otherTextBeforeJsonIsNotPassedOver() {
        assertThatThrownBy(() -> PartitionAssignment.read(stream("some log\n" + CURRENT)))
                .isInstanceOf(ReassignmentJsonException.class)
                .hasMessageContaining("line 1, column");
        assertThatThrownBy(() -> PartitionAssignment.read(stream("Current partition replica assignment\n")))
                .isInstanceOf(ReassignmentJsonException.class);
    }

    private static InputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }
}
