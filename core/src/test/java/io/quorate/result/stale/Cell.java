// SPDX-License-Identifier: Apache-2.0
package io.quorate.result.stale;

import io.quorate.result.stale.Event.Stage;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** One kind of plan and one event, with a topic and a group of their own, and what was acknowledged in that topic. */
final class Cell {
    static final int RECORDS_PER_BATCH = 5;
    static final int RECORDS_AT_PLANNING = 2 * RECORDS_PER_BATCH;
    static final int COMMITTED_OFFSET = 2;

    /** An election is planned for a partition that is already offline, and to which nobody can write. */
    private static final Set<Event> IMPOSSIBLE_BEFORE_AN_ELECTION = EnumSet.of(
            Event.OFFLINE, Event.TRAFFIC, Event.NEW_WRITER, Event.WRITER_BELOW_MIN_ISR, Event.UNRELATED_BROKER_DOWN);

    /** When a record was written. */
    enum Batch {
        ON_ALL_REPLICAS,
        MISSED_BY_BROKER_3,
        AFTER_PLANNING
    }

    /** An acknowledged record. Its value is unique in its topic. */
    record Written(Batch batch, int partition, long offset, String value) {}

    private final Kind kind;
    private final Event event;
    private final List<Written> records = new ArrayList<>();
    private final List<String> readers = new ArrayList<>();

    private Cell(Kind kind, Event event) {
        this.kind = kind;
        this.event = event;
    }

    static List<Cell> all() {
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(Event.values())
                        .filter(event -> kind != Kind.ELECTION || !IMPOSSIBLE_BEFORE_AN_ELECTION.contains(event))
                        .map(event -> new Cell(kind, event)))
                .toList();
    }

    Kind kind() {
        return kind;
    }

    Event event() {
        return event;
    }

    /** The acknowledged records, without those that the event itself has destroyed. Mutable. */
    List<Written> records() {
        return records;
    }

    /** The groups that have committed an offset. Mutable. */
    List<String> readers() {
        return readers;
    }

    String topic() {
        return (kind + "-" + event).toLowerCase(Locale.ROOT).replace('_', '-');
    }

    TopicPartition partition() {
        return new TopicPartition(topic(), 0);
    }

    String group() {
        return topic() + "-group";
    }

    TopicConsent consentToDataLoss() {
        return new TopicConsent(topic(), Risk.DATA_LOSS);
    }

    int minIsr() {
        return event == Event.WRITER_BELOW_MIN_ISR ? 2 : 1;
    }

    List<Integer> replicas() {
        return kind == Kind.ELECTION ? Event.OFFLINE.replicas() : event.replicas();
    }

    /** An election can only be planned during the failure, so its events come later than those of the other kinds. */
    Stage stage() {
        if (kind != Kind.ELECTION || event == Event.RESTART_ENDED) {
            return event.stage();
        }
        return event == Event.REPLICA_DOWN ? Stage.DURING_A_SECOND_FAILURE : Stage.DURING_THE_FAILURE;
    }

    /** Returns whether the old plan must apply. A restart that has ended makes an election needless. */
    boolean isHarmless() {
        return event.isHarmless() && !(kind == Kind.ELECTION && event == Event.RESTART_ENDED);
    }

    /** Returns whether the reviewer of the old plan has accepted that this record is deleted. */
    boolean mayDelete(Written record) {
        return switch (kind) {
            case POLICY_RETENTION, PURGE -> record.batch() != Batch.AFTER_PLANNING;
            case TOPIC_DELETION -> record.batch() != Batch.AFTER_PLANNING || event == Event.TRAFFIC;
            case ELECTION -> record.batch() == Batch.MISSED_BY_BROKER_3;
            default -> false;
        };
    }

    /** Returns whether the group must receive this record once the old plan has been applied. */
    boolean mustDeliver(Written record) {
        return switch (kind) {
            case RESET_TO_EARLIEST -> true;
            case RESET_TO_LATEST -> record.batch() == Batch.AFTER_PLANNING;
            case PURGE -> record.batch() == Batch.AFTER_PLANNING && record.partition() == 0;
            case RESTORE_OF_OFFSETS -> record.batch() != Batch.ON_ALL_REPLICAS || record.offset() >= COMMITTED_OFFSET;
            default -> false;
        };
    }

    @Override
    public String toString() {
        return kind + " after " + event;
    }
}
