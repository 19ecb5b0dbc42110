// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.architecture.ReleasedFile;
import io.quorate.observe.Section;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.internal.journal.PlanId;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.RackRule;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.Tickets;
import io.quorate.reassignment.progress.ReassignmentEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The receiver of a copy goes down. The copy goes elsewhere only if the plan could have chosen that broker. */
class RerouteTest {
    private static final ReassignmentGoal REMOVE_2 = ReassignmentGoal.decommission(2);

    private final Rig rig = new Rig();

    /** Broker 3 is empty, so it is the planned receiver. */
    private final ControllerModel cluster =
            new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4).topic("orders", 1, List.of(List.of(1, 2), List.of(4)));

    @ParameterizedTest
    @CsvSource({"a, BEST_EFFORT, 3", "a, STRICT, 3", "a, IGNORE, 4", "b, BEST_EFFORT, 4", "c, STRICT, 4"})
    void keepsTheRacksOrWaits(String rackOf4, RackRule rule, int receiver) {
        cluster.inRacks("a", "b", "b", rackOf4);
        assertEndsOn(receiver, ReassignmentRequest.builder(REMOVE_2).racks(rule));
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "2, 4"})
    void keepsTheLimitOfABrokerOrWaits(int limit, int receiver) {
        assertEndsOn(receiver, ReassignmentRequest.builder(REMOVE_2).maxReplicasPerBroker(limit));
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "2, 4"})
    void keepsTheLimitOfATopicOrWaits(int limit, int receiver) {
        assertEndsOn(receiver, ReassignmentRequest.builder(REMOVE_2).maxReplicasPerTopicAndBroker(limit));
    }

    @ParameterizedTest
    @CsvSource({"168, 1, 3", "480, 1, 4", "168, 4, 4"})
    void keepsTheRecordsOrWaits(String hoursOf4, int allowed, int receiver) {
        cluster.retentionHours.put(4, hoursOf4);

        assertEndsOn(receiver, ReassignmentRequest.builder(REMOVE_2).allowDataLossOn(Set.of(allowed)));
    }

    @Test
    void waitsForTheReplacementThatTheGoalNames() {
        assertEndsOn(3, ReassignmentRequest.builder(ReassignmentGoal.replaceBroker(2, 3)));
    }

    @Test
    void passesOverABrokerThatWasCordonedAfterThePlan() {
        ReassignmentPlan plan = Plans.observed(cluster, REMOVE_2);
        cluster.cordoned.put(4, Optional.of("*"));
        assertEndsOn(3, plan);
    }

    @Test
    void aResumedRunFinishesItsRerouteUnderTheThrottle() {
        detachAfterTheReroute();
        List<Boolean> throttled = new ArrayList<>();
        cluster.under(() -> {
            if (cluster.partition("orders", 0).adding.contains(4)) {
                throttled.add(cluster.throttles.set().toString().contains("0:4"));
            }
            return CallFault.none();
        });

        rig.resume(cluster).orElseThrow().requireSuccess();

        assertThat(cluster.partition("orders", 0).replicas).containsExactlyInAnyOrder(1, 4);
        assertThat(throttled).containsOnly(true);
        assertThat(rig.events).noneMatch(event -> event.describe().contains("another client"));
    }

    @Test
    void aResumedRunFindsTheRerouteInAJournalWithoutAmendments() {
        ReassignmentPlan plan = detachAfterTheReroute();
        List<JournalRecord> records = new ArrayList<>();
        try (JournalSession session = rig.journal.open(ControllerModel.CLUSTER, PlanId.of(plan))) {
            session.replay(records::add);
        }
        assertThat(records.removeIf(record -> record instanceof JournalRecord.PlannedMoves part
                        && !part.moves().equals(plan.moves())))
                .isTrue();
        Rig next = new Rig();
        try (JournalSession session = next.journal.open(ControllerModel.CLUSTER, PlanId.of(plan))) {
            session.append(records);
        }

        next.resume(cluster).orElseThrow().requireSuccess();

        assertThat(cluster.partition("orders", 0).replicas).containsExactlyInAnyOrder(1, 4);
    }

    @Test
    void aResumedRunFollowsTheAmendmentInAReleasedJournal(@TempDir Path directory) throws IOException {
        cluster.topicIds.put("orders", new Uuid(7, 1));
        String planId = PlanId.of(detachAfterTheReroute());
        FileJournal released = FileJournal.in(
                ReleasedFile.of("bb4c173/reassignment-journal-rerouted").copyTo(directory));
        assertThat(released.unfinished(ControllerModel.CLUSTER)).containsExactly(planId);

        new Rig()
                .with(builder -> builder.journal(released))
                .resume(cluster)
                .orElseThrow()
                .requireSuccess();

        assertThat(cluster.partition("orders", 0).replicas).containsExactlyInAnyOrder(1, 4);
        assertThat(released.unfinished(ControllerModel.CLUSTER)).isEmpty();
    }

    @Test
    void aResumedRunRollsItsRerouteBack() {
        ReassignmentPlan plan = detachAfterTheReroute();
        rig.atFirstFlight(rig::cancel);

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(cluster.partition("orders", 0).replicas).containsExactly(1, 2);
    }

    @CanIgnoreReturnValue
    private ReassignmentPlan detachAfterTheReroute() {
        ReassignmentPlan plan = Plans.observed(cluster, REMOVE_2);
        cluster.copying(1);
        rig.on(event -> {
            if (event instanceof ReassignmentEvent.MovesStarted) {
                cluster.kill(3);
            } else if (cluster.partition("orders", 0).adding.contains(4)) {
                rig.detach();
            }
        });
        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.DETACHED);
        rig.on(event -> {});
        cluster.start(3);
        return plan;
    }

    /** The plan goes through its JSON, which must keep the constraints. */
    private void assertEndsOn(int receiver, ReassignmentRequest.Builder request) {
        String json = Plans.observed(cluster, request.build()).toJson();
        assertEndsOn(receiver, Tickets.restore(json, cluster.observe(EnumSet.allOf(Section.class), name -> true)));
    }

    /** Broker 3 is away for two minutes. */
    private void assertEndsOn(int receiver, ReassignmentPlan plan) {
        assertThat(plan.moves()).flatMap(PartitionMove::adding).containsExactly(3);
        Instant back = rig.time.now().plusSeconds(120);
        rig.atFirstFlight(() -> cluster.kill(3));
        cluster.under(() -> {
            if (rig.time.now().isAfter(back)) {
                cluster.start(3);
            }
            return CallFault.none();
        });

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.COMPLETED);
        assertThat(cluster.partition("orders", 0).replicas).containsExactlyInAnyOrder(1, receiver);
    }
}
