// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What a migration sees that an upgrade does not need: signs of the given brokers, the quorum by itself, and ZooKeeper. */
public record MigrationAccess(
        Function<Set<Integer>, MigrationSigns> signs,
        Supplier<Observed<MetadataQuorum>> quorum,
        ZooKeeperNodes zooKeeper) {
    /** For a decision that rests on one read: repeats it if a running node did not respond. */
    MigrationSigns confirmedSigns(MigrationPlan plan, BrokerLifecycle lifecycle) {
        MigrationSigns first = signs.apply(plan.brokerIds());
        boolean missed = !first.unseen().isEmpty()
                && Stream.concat(plan.brokerIds().stream(), plan.request().controllers().keySet().stream())
                        .filter(node -> !first.brokers().containsKey(node)
                                && !first.controllers().containsKey(node))
                        .anyMatch(node -> !lifecycle.status(node).isStopped());
        return missed ? signs.apply(plan.brokerIds()) : first;
    }

    /** For a wait, which an authorization error ends. */
    MigrationSigns pollSigns(MigrationPlan plan) {
        return unlessDenied(signs.apply(plan.brokerIds()));
    }

    /** Signs carry their gaps as text only. */
    static MigrationSigns unlessDenied(MigrationSigns found) {
        for (String gap : found.unseen()) {
            if (gap.contains(": " + Gap.Kind.DENIED + " (")) {
                throw new RunStoppedException(Outcome.BLOCKED, List.of(gap + ".", RunStoppedException.GRANT));
            }
        }
        return found;
    }
}
