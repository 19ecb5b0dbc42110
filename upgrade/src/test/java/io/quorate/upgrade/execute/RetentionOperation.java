// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.execute.RetentionState.BROKERS;
import static io.quorate.upgrade.execute.RetentionState.HOURS;
import static io.quorate.upgrade.execute.RetentionState.MS;

import io.quorate.upgrade.lifecycle.ConfigChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** One thing that an operator does to the retention. */
record RetentionOperation(Edit edit, List<Integer> brokers, Means means, Ending ending) {
    enum Edit {
        RAISE,
        LOWER,
        REMOVE,
        RESPELL
    }

    enum Means {
        REQUEST,
        TOPOLOGY,
        ADMIN
    }

    enum Ending {
        FINISH,
        /** Before the last broker is stopped. */
        ABORT,
        /** The first broker does not start, because of another setting. */
        REVERT,
        ROLL_BACK
    }

    static RetentionOperation ofDefault(Edit edit) {
        return new RetentionOperation(edit, BROKERS, Means.ADMIN, Ending.FINISH);
    }

    static List<RetentionOperation> all() {
        List<RetentionOperation> all = new ArrayList<>(List.of(ofDefault(Edit.RAISE), ofDefault(Edit.LOWER)));
        for (Edit edit : Edit.values()) {
            for (List<Integer> brokers : List.of(List.of(2), BROKERS)) {
                for (Ending ending : Ending.values()) {
                    all.add(new RetentionOperation(edit, brokers, Means.REQUEST, ending));
                    all.add(new RetentionOperation(edit, brokers, Means.TOPOLOGY, ending));
                }
            }
        }
        return all;
    }

    /** The time that the operator states. It follows from the first broker, so a change of all can complete that of a canary. */
    Optional<Long> time(RetentionState before) {
        long now = means == Means.ADMIN ? before.effective(1) : before.inFile(brokers.getFirst());
        return switch (edit) {
            case RAISE -> Optional.of(now * 2);
            case LOWER -> Optional.of(now / 2);
            case RESPELL -> Optional.of(now);
            case REMOVE -> Optional.empty();
        };
    }

    ConfigChange change(RetentionState before) {
        String line = before.file(brokers.getFirst()).containsKey(MS) ? MS : HOURS;
        String key = edit != Edit.RESPELL ? line : line.equals(MS) ? HOURS : MS;
        return time(before)
                .map(time -> ConfigChange.of(
                        Map.of(key, RetentionState.text(key, time)), key.equals(line) ? Set.of() : Set.of(line)))
                .orElseGet(() -> ConfigChange.unsetting(line));
    }
}
