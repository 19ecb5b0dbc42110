// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.lifecycle.ConfigChange.setting;
import static io.quorate.upgrade.lifecycle.ConfigChange.unsetting;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Several calls of {@code change(...)} on the builder of one request. */
class MergedChangesTest {
    private static final ConfigChange RETENTION = setting("log.retention.hours", "720");
    private static final ConfigChange THREADS = setting("num.io.threads", "16");
    private static final Map<String, String> BOTH = Map.of("log.retention.hours", "720", "num.io.threads", "16");

    private final Simulation simulation = Simulation.small();

    @Test
    void aRunAppliesTheChangesOfBothCalls() {
        UpgradeRequest request = Simulation.careless(UpgradeRequest.restart())
                .change(RETENTION)
                .change(THREADS)
                .build();

        simulation
                .start(UpgradePlanner.targeting(request).plan(simulation.survey()))
                .requireSuccess();

        assertThat(simulation.cluster().nodes.values()).hasSize(3).allMatch(node -> node.loaded.equals(BOTH));
    }

    @Test
    void twoCallsHaveTheTicketOfOneCallWithBothSettings() {
        UpgradePlan twice = simulation.plan(request -> request.change(RETENTION).change(THREADS));
        UpgradePlan once = simulation.plan(request -> request.change(ConfigChange.of(BOTH, Set.of())));

        assertThat(twice.toJson()).isEqualTo(once.toJson());
    }

    @Test
    void theLaterValueOrRemovalOfAKeyWinsInEveryScope() {
        UpgradeRequest.Builder builder = UpgradeRequest.restart();
        for (ConfigChange change : List.of(
                ConfigChange.of(
                        Map.of("kept", "1", "set.again", "1", "removed.later", "1"), Set.of("set.later", "removed")),
                ConfigChange.of(Map.of("set.again", "2", "set.later", "2"), Set.of("removed.later")),
                ConfigChange.NONE)) {
            builder.change(change).change(NodeRole.BROKER, change).change(2, change);
        }
        UpgradeRequest request = builder.build();

        ConfigChange merged = ConfigChange.of(
                Map.of("kept", "1", "set.again", "2", "set.later", "2"), Set.of("removed", "removed.later"));
        assertThat(request.change()).isEqualTo(merged);
        assertThat(request.roleChanges()).isEqualTo(Map.of(NodeRole.BROKER, merged));
        assertThat(request.nodeChanges()).isEqualTo(Map.of(2, merged));
    }

    @Test
    void aNarrowerScopeWinsOverALaterCall() {
        UpgradePlan plan = simulation.plan(
                request -> request.change(2, unsetting("num.io.threads")).change(THREADS));

        assertThat(plan.change(1)).isEqualTo(THREADS);
        assertThat(plan.change(2)).isEqualTo(unsetting("num.io.threads"));
    }
}
