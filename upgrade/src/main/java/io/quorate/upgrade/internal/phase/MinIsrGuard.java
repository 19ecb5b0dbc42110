// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.Recheck;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Preserves the brokers' {@code min.insync.replicas} when a finalization enables eligible leader replicas (ELR). {@link FeatureFinalizer}
 * calls it just before it raises that feature.
 *
 * <p>When ELR is enabled and there is no cluster-wide value, the active controller writes one from its own file. That value overrides the
 * one in the brokers' files, and may be lower or higher. So this class first sets the brokers' value cluster-wide. A change of the value
 * makes Kafka forget the eligible leader replicas, but this write loses none, because ELR is still off.
 */
final class MinIsrGuard {
    /** The key of the cluster-wide value among the values by broker id. */
    private static final int CLUSTER_WIDE = -1;

    private final RunContext context;

    MinIsrGuard(RunContext context) {
        this.context = context;
    }

    /** Sets the brokers' common value cluster-wide, unless a cluster-wide value exists. Ends the run if they report none, or disagree. */
    void ensureClusterWideValue() {
        Map<Integer, Integer> values = readMinIsrValues();
        if (values.containsKey(CLUSTER_WIDE)) {
            return;
        }
        if (values.isEmpty()) {
            throw RunStoppedException.blocked(
                    Problem.Kind.UNSUPPORTED,
                    "The brokers do not report min.insync.replicas, so ELR was not enabled. Set it"
                            + " cluster-wide with quorate.configs() and Configs.cluster(), then finalize again.");
        }
        Set<Integer> distinctValues = new TreeSet<>(values.values());
        if (distinctValues.size() != 1) {
            throw RunStoppedException.blocked(
                    Problem.Kind.UNSAFE,
                    "Brokers have different static values of min.insync.replicas, " + values
                            + ", but ELR uses one value for all of them. Set it cluster-wide with"
                            + " quorate.configs() and Configs.cluster(), then finalize again.");
        }
        int value = distinctValues.iterator().next();
        context.journal().recordIntent(JournalKey.MIN_ISR, Map.of("value", String.valueOf(value)));
        AdminCalls.writeAndRecheck(() -> context.gateway().setClusterMinIsr(value), () -> {
            Integer clusterWideValue = readMinIsrValues().get(CLUSTER_WIDE);
            return Recheck.fromAppliedOrUnchanged(Objects.equals(clusterWideValue, value), clusterWideValue == null);
        });
        context.journal().recordResult(JournalKey.MIN_ISR);
        context.tracker()
                .note("Set min.insync.replicas=" + value
                        + " cluster-wide to match the brokers' static value, so that ELR does not change it");
    }

    private Map<Integer, Integer> readMinIsrValues() {
        return new RequiredReads(context)
                .read("the brokers' min.insync.replicas, which ELR could change", context.gateway()::minIsrDefaults);
    }
}
