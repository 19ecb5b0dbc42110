// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.topic.PlanReport.Decision;
import io.quorate.topic.PlanReport.Entry;
import io.quorate.topic.PlanReport.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Builds the entries of {@link AccessChanges#explain}: for each violation, the steps that fix it, or the reason why it is left out. */
final class AccessEntries {
    private AccessEntries() {}

    /** A step that is missing from {@code outcomes} is reported as planned. */
    static List<Entry> of(AccessReport report, AccessChanges changes, Map<AccessStep, Decision> outcomes) {
        Set<AccessStep> steps = new HashSet<>(changes.steps());
        List<Entry> entries = new ArrayList<>();
        for (AccessChanges.LeftOut left : changes.leftOut()) {
            Status status = switch (left.drift().kind()) {
                case NOT_READABLE -> Status.UNKNOWN;
                case INVALID_LIMIT -> Status.FAILED;
                default -> Status.LEFT_OUT;
            };
            entries.add(entry(left.drift(), new Decision(status, left.reason().message())));
        }
        for (AccessDrift drift : report.violations()) {
            for (AccessStep step : drift.steps()) {
                if (steps.contains(step)) {
                    Decision outcome = outcomes.getOrDefault(step, new Decision(Status.PLANNED, ""));
                    String detail = outcome.text().isEmpty() ? "" : " (" + outcome.text() + ")";
                    entries.add(entry(drift, new Decision(outcome.status(), changes.text(step) + detail)));
                }
            }
        }
        entries.sort(Comparator.comparing(Entry::subject));
        return entries;
    }

    static Entry entry(AccessDrift drift, Decision decision) {
        return new Entry(drift.subject(), drift.describe(), drift.risk(), decision);
    }
}
