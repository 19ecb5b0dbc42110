// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.observe;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.observe.KafkaVersionProbe;
import io.quorate.problem.Subject;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the controllers that take part in a migration from ZooKeeper, for {@link UpgradeObserver}. The controllers must be asked, because
 * in the last phase the brokers no longer show that a migration is under way.
 */
final class MigrationReader {
    private static final String STATE = "kafka.controller:type=KafkaController,name=ZkMigrationState";

    private final KafkaVersionProbe probe;
    private final @Nullable BrokerLifecycle lifecycle;

    MigrationReader(KafkaVersionProbe probe, @Nullable BrokerLifecycle lifecycle) {
        this.probe = probe;
        this.lifecycle = lifecycle;
    }

    /** Combined nodes are left out: none can migrate, and their configs are seen as those of brokers. */
    Observed<Set<Integer>> read(Set<Integer> brokers, Set<Integer> controllers) {
        Set<Integer> migrating = new TreeSet<>();
        List<Gap> gaps = new ArrayList<>();
        for (int node : new TreeSet<>(controllers)) {
            if (brokers.contains(node)) {
                continue;
            }
            Observed<Boolean> reported = probe.isMigratingFromZooKeeper(node);
            Optional<Boolean> migrates = reported.value().or(() -> isMigratingByMetric(node));
            if (migrates.isEmpty()) {
                Gap gap = reported.gaps().getFirst();
                gaps.add(new Gap(
                        Gap.Category.UNREACHABLE, gap.about(new Subject.Other("migration of controller " + node))));
            } else if (migrates.get()) {
                migrating.add(node);
            }
        }
        return Observed.of(Set.copyOf(migrating), gaps);
    }

    /**
     * Reads {@code ZkMigrationState}. 0 means never migrated and 3 finalized. 1 and 2 both mean under way, so it does not matter that Kafka
     * 3.4 numbers them differently.
     */
    private Optional<Boolean> isMigratingByMetric(int node) {
        return lifecycle == null
                ? Optional.empty()
                : lifecycle.metric(node, STATE, "Value").value().map(state -> state == 1 || state == 2);
    }
}
