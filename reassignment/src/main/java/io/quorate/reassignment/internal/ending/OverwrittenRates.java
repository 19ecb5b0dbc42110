// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.reassignment.internal.journal.RecordedRun;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalRecord.ThrottlePreImage;
import io.quorate.reassignment.journal.JournalRecord.ThrottleRate;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.journal.ReassignmentJournal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Keeps an earlier run's rate from being restored as the operator's. If a broker returns with such a rate, the run of that time journals it
 * as the previous value, and overwrites it. The earlier run's cleanup then finds a rate that is not its own, and has nothing left to do. So
 * {@link Leftovers} corrects the later journal before it cleans up.
 */
final class OverwrittenRates {
    private OverwrittenRates() {}

    /** A rate that a run has not restored, and all the values to which that run may have set it. */
    private record LeftRate(ThrottlePreImage image, List<ThrottleRate> values) {
        boolean wasSavedAs(ThrottlePreImage later) {
            return image.resource().equals(later.resource())
                    && image.key().equals(later.key())
                    && !image.before().equals(later.before())
                    && values.stream()
                            .anyMatch(
                                    rate -> later.before().equals(Optional.of(String.valueOf(rate.bytesPerSecond()))));
        }
    }

    /** Gives each of these plans, which are listed oldest first, the previous values that the plans before it have found. */
    static void correctPreImages(ReassignmentJournal journal, String clusterId, List<String> planIds) {
        if (planIds.size() < 2) {
            return;
        }
        List<LeftRate> earlier = new ArrayList<>();
        for (String planId : planIds) {
            try (JournalSession session = journal.open(clusterId, planId)) {
                for (LeftRate own : leftRates(session)) {
                    earlier.stream()
                            .filter(left -> left.wasSavedAs(own.image()))
                            .findFirst()
                            .ifPresent(left -> {
                                // The later run's write may have failed, so the earlier values must count as its own.
                                List<JournalRecord> records = new ArrayList<>(left.values());
                                records.add(left.image());
                                session.append(records);
                            });
                }
                earlier.addAll(leftRates(session));
            }
        }
    }

    private static List<LeftRate> leftRates(JournalSession session) {
        List<ThrottleRate> values = new ArrayList<>();
        session.replay(record -> {
            if (record instanceof ThrottleRate rate && !values.contains(rate)) {
                values.add(rate);
            }
        });
        return RecordedRun.of(session).throttlesOwed().stream()
                .filter(image -> image.resource().type() == ConfigResource.Type.BROKER)
                .map(image -> new LeftRate(image, values))
                .toList();
    }
}
