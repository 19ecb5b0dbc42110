// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Restarts applications whose output stalls for some key after a fault, as a liveness probe would, because stopping without a commit is a
 * correct reaction to an error. Each application is restarted at most once.
 *
 * <p>Create this object before the fault: it notes the time and the sizes of the groups, to compare with afterwards.
 */
final class Liveness {
    /** How long an application may take to react, and to deliver again. */
    static final Duration PATIENCE = Duration.ofSeconds(8);

    private final long began = Time.system().nanos();
    private final CheckRun run;
    private final List<Subject> subjects;
    private final Map<String, Integer> groupSizesBeforeFault;

    Liveness(CheckRun run, List<Subject> some) throws InterruptedException {
        this.run = run;
        this.subjects = some.stream()
                .filter(subject -> subject.check().canRestart())
                .collect(Collectors.toCollection(ArrayList::new));
        this.groupSizesBeforeFault =
                subjects.isEmpty() ? Map.of() : run.groups().sizes();
    }

    /**
     * Waits for output, and restarts an application that has none after {@link #PATIENCE}, unless it was started since this object was
     * created. A newly started application is restarted only after the run's timeout too.
     */
    void restartIfStalled(String faultDescription) throws InterruptedException {
        recover(faultDescription, () -> true);
    }

    /**
     * Like {@link #restartIfStalled}, but restarts that early only if some group has lost a member. Otherwise it first waits for the run's
     * timeout too, because the application may be waiting to retry.
     */
    void restartIfStoppedOrTimedOut(String faultDescription) throws InterruptedException {
        recover(faultDescription, () -> {
            Map<String, Integer> now = run.groups().sizes();
            return groupSizesBeforeFault.entrySet().stream()
                    .anyMatch(group -> now.getOrDefault(group.getKey(), 0) < group.getValue());
        });
    }

    private void recover(String faultDescription, Waiter.Condition mayRestartEarly) throws InterruptedException {
        long ended = Time.system().nanos();
        if (!run.awaitCatchUp(subjects, ended, PATIENCE)) {
            if (mayRestartEarly.holds()) {
                // A new process may still be starting.
                restart(faultDescription, ended, subject -> !run.supervisor().startedSince(subject.check(), began));
            }
            if (!run.awaitCatchUp(subjects, ended, run.timeout())) {
                restart(faultDescription, ended, subject -> true);
            }
        }
        run.awaitOutput(ended);
    }

    private void restart(String faultDescription, long since, Predicate<Subject> due) throws InterruptedException {
        for (Subject subject : List.copyOf(subjects)) {
            if (due.test(subject) && !subject.ledger().stalledKeys(since).isEmpty()) {
                subjects.remove(subject);
                run.supervisor().restart(subject);
                subject.evidence()
                        .observedEffects
                        .add("the application stalled after " + faultDescription + " and was restarted");
            }
        }
    }
}
