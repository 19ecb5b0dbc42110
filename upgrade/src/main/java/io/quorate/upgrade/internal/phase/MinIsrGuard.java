// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.Recheck;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps {@code min.insync.replicas} as it is when ELR is finalized. The active controller then writes a cluster-wide value
 * from its own file, which beats what brokers have in theirs; unless there is one already. ELR is still off then, so the write
 * makes nobody forget eligible leader replicas.
 */
final class MinIsrGuard {
    private static final int CLUSTER = -1;

    private final RunContext context;

    MinIsrGuard(RunContext context) {
        this.context = context;
    }

    void fix() {
        Map<Integer, Integer> values = read();
        if (values.containsKey(CLUSTER)) {
            return;
        }
        if (values.isEmpty()) {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    "The brokers do not report min.insync.replicas, so ELR was not enabled. Set it"
                            + " cluster-wide with quorate.configs() and Configs.cluster(), then finalize again.");
        }
        Set<Integer> different = new TreeSet<>(values.values());
        if (different.size() != 1) {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    "Brokers have different static values of min.insync.replicas, " + values
                            + ", but ELR uses one value for all of them. Set it cluster-wide with"
                            + " quorate.configs() and Configs.cluster(), then finalize again.");
        }
        int value = different.iterator().next();
        context.journal().intend(Action.MIN_ISR, "", Map.of("value", String.valueOf(value)));
        AdminCalls.writeAndRecheck(() -> context.gateway().setClusterMinIsr(value), () -> {
            Integer now = read().get(CLUSTER);
            return Recheck.of(Objects.equals(now, value), now == null);
        });
        context.journal().done(Action.MIN_ISR, "", Map.of());
        context.tracker()
                .note("Set min.insync.replicas=" + value
                        + " cluster-wide to match the brokers' static value, so that ELR does not change it");
    }

    private Map<Integer, Integer> read() {
        return new RequiredReads(context)
                .read("the brokers' min.insync.replicas, which ELR could change", context.gateway()::minIsrDefaults);
    }
}
