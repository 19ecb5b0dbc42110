// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Blocks the run because the {@link StartCheck} holds these brokers back. {@link HeldBackBrokers} first gives other nodes their start. */
final class StartRefusedException extends RunStoppedException {
    private static final long serialVersionUID = 1L;

    private final TreeSet<Integer> brokers;

    StartRefusedException(Set<Integer> brokers, List<RunProblem> problems) {
        super(Outcome.BLOCKED, problems);
        this.brokers = new TreeSet<>(brokers);
    }

    Set<Integer> brokers() {
        return Set.copyOf(brokers);
    }
}
