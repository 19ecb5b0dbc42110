// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.OngoingReassignment;
import io.quorate.observe.Section;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.progress.ReassignmentEvent;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cancelled run undoes everything that it has requested, and nothing else. */
class OwnMovesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final Rig rig = new Rig();
    private final ControllerModel cluster =
            new ControllerModel(Rules.FROM_4_3, 1, 2, 3).topic("orders", 1, List.of(List.of(1, 2)));
    private final ReassignmentPlan plan = Plans.of(cluster, Map.of(ORDERS, List.of(1, 3)));

    @ParameterizedTest
    @CsvSource({"3, 2", "1, 3"})
    void leavesTheCopyOfAnotherClient(int first, int second) {
        cluster.copying(0);
        cancelAt(ReassignmentEvent.Started.class, () -> cluster.meddle("orders", 0, List.of(first, second)));

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(cluster.ongoing()).extracting(OngoingReassignment::target).containsExactly(List.of(first, second));
        assertThat(cluster.submitted()).isZero();
        assertThat(result.describe()).contains("another client is reassigning it");
    }

    @ParameterizedTest
    @ValueSource(classes = {ReassignmentEvent.Started.class, ReassignmentEvent.MoveSettled.class})
    void leavesTheFinishedMoveOfAnotherClient(Class<? extends ReassignmentEvent> moment) {
        cluster.copying(100);
        cancelAt(moment, () -> cluster.meddle("orders", 0, List.of(3, 2)));

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(new Rig(rig.journal).resume(cluster)).isEmpty();
        assertThat(cluster.replicas()).containsEntry(ORDERS, List.of(3, 2));
    }

    @Test
    void cancelsTheCopyThatItTookOverFromARunWithoutAJournal() {
        cluster.copying(0);
        Rig killed = new Rig();
        killed.atFirstFlight(killed::detach);
        killed.run(cluster, plan);
        rig.atFirstFlight(rig::cancel);

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(cluster.replicas()).containsEntry(ORDERS, List.of(1, 2));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 8})
    void isNotMisledByBrokersThatHaveNotSeenTheMove(int staleReads) {
        cluster.copying(100);
        var before =
                cluster.observe(Set.of(Section.TOPICS), name -> true).topics().orElse(Map.of());
        cancelAt(
                ReassignmentEvent.MovesStarted.class,
                () -> cluster.outdated.addAll(Collections.nCopies(staleReads, before)));

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(cluster.replicas()).containsEntry(ORDERS, List.of(1, 2));
    }

    @Test
    void anotherProcessFinishesTheRollbackOnceItsBrokerIsBack() {
        cancelAt(ReassignmentEvent.MoveSettled.class, () -> cluster.kill(2));
        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.INCOMPLETE);
        Rig next = new Rig(rig.journal);
        assertThat(next.resume(cluster)).isEmpty();

        cluster.start(2);

        assertThat(next.resume(cluster).map(ReassignmentResult::outcome)).contains(Outcome.CANCELLED);
        assertThat(cluster.replicas()).containsEntry(ORDERS, List.of(1, 2));
        assertThat(next.resume(cluster)).isEmpty();
    }

    @Test
    @Tag("sweep")
    void aRollbackThatKeepsFailingIsNotResumedForever() {
        cancelAt(ReassignmentEvent.MoveSettled.class, () -> cluster.cordoned.put(2, Optional.of("*")));
        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.INCOMPLETE);

        assertThat(rig.resume(cluster).map(ReassignmentResult::outcome)).contains(Outcome.INCOMPLETE);
        assertThat(rig.resume(cluster).map(ReassignmentResult::outcome)).contains(Outcome.INCOMPLETE);
        assertThat(rig.resume(cluster)).isEmpty();

        cluster.cordoned.remove(2);
        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.CANCELLED);
    }

    private void cancelAt(Class<? extends ReassignmentEvent> moment, Runnable before) {
        rig.on(event -> {
            if (moment.isInstance(event)) {
                rig.on(later -> {});
                before.run();
                rig.cancel();
            }
        });
    }
}
