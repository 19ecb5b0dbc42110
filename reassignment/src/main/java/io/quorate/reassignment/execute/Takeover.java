// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.cluster.ClusterState;
import io.quorate.observe.Section;
import io.quorate.reassignment.internal.ending.Leftovers;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.internal.run.ReassignmentRequests;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.journal.JournalState;
import io.quorate.reassignment.journal.PlanId;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.throttle.DataRate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Takes over from unfinished runs of other plans before a run begins. Not thread-safe.
 *
 * <p>If copies continue, their throttle stays set, and the duty to restore it passes to the journal of the new plan. It is written there
 * before it is removed from the old journal; after a crash in between both restore the same values.
 */
final class Takeover {
    private final Leftovers leftovers;
    private final String clusterId;
    private final String planId;
    private final MoveTable table;
    private final List<String> facts = new ArrayList<>();
    /** Partitions of which an earlier run may have finished a step. */
    private final Set<TopicPartition> moved = new HashSet<>();

    /** The throttle of one earlier run: the previous values, and the records that tell its own values from those of others. */
    private record Throttle(List<JournalRecord.ThrottlePreImage> images, List<JournalRecord> values) {}

    Takeover(Leftovers leftovers, ReassignmentPlan plan, MoveTable table) {
        this.leftovers = leftovers;
        this.clusterId = plan.clusterId();
        this.planId = PlanId.of(plan);
        this.table = table;
    }

    String planId() {
        return planId;
    }

    /** What has become of reassignments that the new plan does not want. */
    List<String> facts() {
        return facts;
    }

    /** What a cancellation of the new run leaves as it is. */
    Optional<String> notUndone() {
        if (moved.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                "Moves that an earlier run of another plan finished are not rolled back. That run had started to move "
                        + Leftovers.names(moved) + "; to move them back, plan an ExplicitTarget.");
    }

    /** A run with neither a rate nor a window is not throttled, and neither are the copies that it adopts. */
    void run(RunControl control, Optional<DataRate> rate) {
        List<String> earlier = new ArrayList<>(leftovers.journal().unfinished(clusterId));
        earlier.remove(planId);
        if (earlier.isEmpty()) {
            return;
        }
        ClusterState state =
                control.retryOnce(() -> leftovers.gateway().observe(Set.of(Section.REASSIGNMENTS), name -> false));
        Ongoing ongoing = Ongoing.in(state);
        boolean keepsThrottle = (rate.isPresent() || control.hasWindow())
                && (!table.adopted().isEmpty() || ongoing.all().stream().anyMatch(table::continues));
        for (String other : earlier) {
            Throttle throttle;
            try (JournalSession session = leftovers.journal().open(clusterId, other)) {
                noteMoved(session, ongoing);
                throttle = throttle(session, state.onlineBrokers());
            }
            if (keepsThrottle && !throttle.images().isEmpty()) {
                inherit(other, throttle);
            }
        }
        leftovers.settle(clusterId, planId, table, facts::add);
    }

    private void noteMoved(JournalSession session, Ongoing ongoing) {
        if (JournalState.of(session).outcome().isPresent()) {
            // It has ended, and only owes some cleanup.
            return;
        }
        session.replay(record -> {
            if (record instanceof JournalRecord.Intent intent
                    && intent.action() == JournalRecord.Intent.Action.REASSIGN) {
                for (PartitionMove step : intent.moves()) {
                    if (ongoing.of(step.partition())
                            .filter(found -> Route.same(found.target(), step.to()))
                            .isEmpty()) {
                        moved.add(step.partition());
                    }
                }
            }
        });
    }

    /** The rate of a broker that is down stays with the earlier run: it must not keep the new one from succeeding. */
    private static Throttle throttle(JournalSession session, Set<Integer> online) {
        List<JournalRecord> values = new ArrayList<>();
        session.replay(record -> {
            if (record instanceof JournalRecord.ThrottleRate
                    || record instanceof JournalRecord.ThrottleListed
                    || record instanceof JournalRecord.ThrottleWidened) {
                values.add(record);
            }
        });
        var images = JournalState.of(session).throttlesOwed().stream()
                .filter(image -> image.resource().type() != ConfigResource.Type.BROKER
                        || online.contains(Integer.valueOf(image.resource().name())))
                .toList();
        return new Throttle(images, values);
    }

    private void inherit(String other, Throttle throttle) {
        try (JournalSession session = leftovers.journal().open(clusterId, planId)) {
            // The previous values last: without the others, they would take the earlier run's throttle for somebody
            // else's.
            ReassignmentRequests.journal(session, JournalRecord.Intent.Action.REASSIGN, table.adopted());
            List<JournalRecord> records = new ArrayList<>(throttle.values());
            Set<JournalRecord> known =
                    new HashSet<>(restored(JournalState.of(session).throttlesOwed()));
            throttle.images().stream()
                    .filter(image -> !known.contains(restored(image)))
                    .forEach(records::add);
            if (!records.isEmpty()) {
                session.append(records);
            }
        }
        try (JournalSession session = leftovers.journal().open(clusterId, other)) {
            session.append(restored(throttle.images()));
            Leftovers.forgetIfSettled(session);
        }
    }

    private static List<JournalRecord> restored(List<JournalRecord.ThrottlePreImage> images) {
        return images.stream().map(Takeover::restored).toList();
    }

    private static JournalRecord restored(JournalRecord.ThrottlePreImage image) {
        return new JournalRecord.ThrottleRestored(image.resource(), image.key());
    }
}
