// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GroupStatusTest {
    @Test
    void onlyAGroupThatMakesNoProgressOrGoesBackIsAlarming() {
        assertThat(GroupStatus.values())
                .filteredOn(GroupStatus::isAlarming)
                .containsExactly(GroupStatus.STALLED, GroupStatus.STOPPED, GroupStatus.REWOUND);
    }
}
