// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradePlan;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DroppedKeysTest {
    private static final ConfigChange FIRST =
            ConfigChange.of(Map.of("ssl.key.password", "hunter2"), Set.of("compression.type"));
    private static final ConfigChange SECOND = ConfigChange.setting("num.io.threads", "6");

    private final Simulation simulation = Simulation.small();

    @Test
    void theTextNamesDroppedKeysAndTheFactsStay() {
        UpgradePlan twice = simulation.plan(request -> request.change(FIRST).change(SECOND));
        UpgradePlan once = simulation.plan(request -> request.change(SECOND));

        assertThat(twice.describe())
                .contains("Dropped from the change for all nodes: compression.type and ssl.key.password.")
                .doesNotContain("hunter2");
        assertThat(twice.facts()).isEqualTo(once.facts());
        assertThat(twice.request()).isEqualTo(once.request());
        twice.requireSameAs(once.toJson());
    }

    @Test
    void changesForARoleOrANodeAreNamedToo() {
        UpgradePlan plan = simulation.plan(request -> request.change(NodeRole.COMBINED, FIRST)
                .change(NodeRole.COMBINED, SECOND)
                .change(2, SECOND)
                .change(2, ConfigChange.NONE));

        assertThat(plan.describe()).contains("for the role COMBINED: compression.type", "for node 2: num.io.threads.");
    }

    @Test
    void aKeyThatIsSetAgainOrForOtherNodesIsNotDropped() {
        UpgradePlan plan = simulation.plan(request -> request.change(SECOND)
                .change(ConfigChange.NONE)
                .change(ConfigChange.setting("num.io.threads", "7"))
                .change(2, FIRST));

        assertThat(plan.describe()).doesNotContain("Dropped");
    }
}
