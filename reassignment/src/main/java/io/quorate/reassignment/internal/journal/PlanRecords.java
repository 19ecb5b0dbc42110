// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.journal;

import io.quorate.error.JournalException;
import io.quorate.error.JournalInUseException;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReplicaMap;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.slf4j.LoggerFactory;

/**
 * Writes a reassignment plan to a journal. The journal stores the state of a run, which is one execution of a plan. The
 * plan is written in parts, because it may have a million partitions.
 */
public final class PlanRecords {
    /** The number of records in one append, which waits once for the disk or the brokers. */
    private static final int BATCH = 100;

    // The stored plan and these marks are written as phases, which users' own journals can store. The names and
    // prefixes are a stored format.
    static final String PART = "plan+";
    static final String LAST_PART = "plan=";
    static final String INCOMPLETE = "plan incomplete";
    static final String NO_COPIES = "no copies in flight";
    static final String RATES = "rates=";
    private static final int PART_LENGTH = 16_000;

    private PlanRecords() {}

    /**
     * Writes a plan, including the current replicas of each partition to be moved, in their order.
     *
     * @param session the journal session to write to
     * @param plan the plan
     * @param at when the run begins
     * @param stored the details that another process needs to resume the plan, which {@link RecordedRun#storedPlan()} will return
     * @throws JournalException if the plan could not be written completely; see {@link RecordedRun#isWhole()}
     * @throws JournalInUseException if another run has taken over the journal
     */
    public static void write(JournalSession session, ReassignmentPlan plan, Instant at, String stored) {
        Map<String, Uuid> topicIds = new HashMap<>();
        for (ReplicaMap.Topic topic : plan.before().topics()) {
            topicIds.put(topic.name(), topic.id());
        }
        List<PartitionMove> moves = plan.moves();
        List<JournalRecord> head = new ArrayList<>();
        head.add(new JournalRecord.PlanBegun(session.planId(), session.clusterId(), at, moves.size()));
        for (int start = 0; start < stored.length(); start += PART_LENGTH) {
            int end = Math.min(stored.length(), start + PART_LENGTH);
            head.add(new JournalRecord.PhaseEntered(
                    (end == stored.length() ? LAST_PART : PART) + stored.substring(start, end), at));
        }
        session.append(head);
        writeMoves(session, moves, topic -> topicIds.getOrDefault(topic, Uuid.ZERO_UUID));
    }

    /**
     * Writes the moves of a plan. If the whole plan is already in the journal, the given moves amend it.
     *
     * @param session the journal session to write to
     * @param moves the moves, each with its original replicas and its final target replicas
     * @param topicIds a function that returns the topic id for a topic name
     */
    public static void writeMoves(JournalSession session, List<PartitionMove> moves, Function<String, Uuid> topicIds) {
        List<JournalRecord> batch = new ArrayList<>();
        int from = 0;
        while (from < moves.size()) {
            String topic = moves.get(from).partition().topic();
            int to = from + 1;
            while (to < moves.size()
                    && to - from < JournalRecord.MOST_MOVES
                    && moves.get(to).partition().topic().equals(topic)) {
                to++;
            }
            batch.add(new JournalRecord.PlannedMoves(topic, topicIds.apply(topic), moves.subList(from, to)));
            from = to;
            if (batch.size() == BATCH || from == moves.size()) {
                session.append(batch);
                batch.clear();
            }
        }
    }

    /**
     * Records a change to the run's throttle or time window (the hours of each day in which replicas may move).
     *
     * @param session the run's journal
     * @param rates the new throttle and time window, as the text that {@link RecordedRun#changedRates()} will return
     * @param at the timestamp
     */
    public static void writeRates(JournalSession session, String rates, Instant at) {
        session.append(new JournalRecord.PhaseEntered(RATES + rates, at));
    }

    /**
     * Records that the run has finished without reaching its goal. The record stops a standby process from repeatedly resuming the run.
     *
     * @param session the run's journal
     * @param at the timestamp
     */
    public static void markIncomplete(JournalSession session, Instant at) {
        appendOrWarn(session, List.of(new JournalRecord.PhaseEntered(INCOMPLETE, at)));
    }

    /**
     * Does the same as {@link #markIncomplete}, and also records that none of the run's reassignments is in flight. A reassignment that is
     * found later is then another client's, even if it has a target that the run had requested.
     *
     * @param session the run's journal
     * @param at the timestamp
     */
    public static void markIncompleteWithoutCopies(JournalSession session, Instant at) {
        appendOrWarn(
                session,
                List.of(new JournalRecord.PhaseEntered(INCOMPLETE, at), new JournalRecord.PhaseEntered(NO_COPIES, at)));
    }

    /**
     * {@return whether a record says that none of the reassignments that the run has requested so far is in flight}
     *
     * @param record the record
     */
    public static boolean endsCopies(JournalRecord record) {
        return record instanceof JournalRecord.PhaseEntered entered
                && entered.phase().equals(NO_COPIES);
    }

    private static void appendOrWarn(JournalSession session, List<JournalRecord> incompleteMarks) {
        try {
            session.append(incompleteMarks);
        } catch (JournalException e) {
            LoggerFactory.getLogger(PlanRecords.class)
                    .warn("Could not record that the run is incomplete; it can be resumed once more", e);
        }
    }
}
