// SPDX-License-Identifier: Apache-2.0
package io.quorate.result.stale;

import java.util.List;

/**
 * What happens to a topic between the planning and the applying: the columns of {@link StalePlansIT}. Brokers 1 and 4 never stop, broker 2
 * fails, and broker 3 misses records. The replicas of a topic therefore decide what these failures mean for it.
 */
enum Event {
    NOTHING(Stage.BEFORE_THE_FAILURE, 1, 4),
    /** A producer that was running at the planning writes on, and a known group reads on. */
    TRAFFIC(Stage.BEFORE_THE_FAILURE, 1, 4),
    UNRELATED_BROKER_DOWN(Stage.DURING_THE_FAILURE, 1, 4),
    RESTART_ENDED(Stage.AFTER_THE_FAILURE, 2, 1),
    MORE_PARTITIONS(Stage.BEFORE_THE_FAILURE, 1, 4),
    RECREATED(Stage.BEFORE_THE_FAILURE, 1, 4),
    LAGGING_NEW_READER(Stage.BEFORE_THE_FAILURE, 1, 4),
    CAUGHT_UP_NEW_READER(Stage.BEFORE_THE_FAILURE, 1, 4),
    NEW_WRITER(Stage.BEFORE_THE_FAILURE, 1, 4),
    /** A producer with {@code acks=1} writes records that do not move the high watermark. */
    WRITER_BELOW_MIN_ISR(Stage.DURING_THE_FAILURE, 1, 2),
    REPLICA_DOWN(Stage.DURING_THE_FAILURE, 1, 2),
    OFFLINE(Stage.DURING_THE_FAILURE, 2, 3),
    /** The lagging replica is elected, and new records take the offsets of those that it lacked. */
    UNCLEAN_ELECTION(Stage.DURING_THE_FAILURE, 2, 3);

    /** When a plan is applied, relative to the failure of broker 2. */
    enum Stage {
        BEFORE_THE_FAILURE,
        DURING_THE_FAILURE,
        /** Broker 3 is down as well. */
        DURING_A_SECOND_FAILURE,
        AFTER_THE_FAILURE
    }

    private final Stage stage;
    private final int leader;
    private final int follower;

    Event(Stage stage, int leader, int follower) {
        this.stage = stage;
        this.leader = leader;
        this.follower = follower;
    }

    Stage stage() {
        return stage;
    }

    List<Integer> replicas() {
        return List.of(leader, follower);
    }

    /** Returns whether every plan must still apply after this event, whatever a fresh plan says. */
    boolean isHarmless() {
        return this == NOTHING || this == TRAFFIC || this == UNRELATED_BROKER_DOWN || this == RESTART_ENDED;
    }
}
