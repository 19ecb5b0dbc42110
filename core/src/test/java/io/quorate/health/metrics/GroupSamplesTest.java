// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import static io.quorate.health.group.GroupStatus.LAGGING;
import static io.quorate.health.group.GroupStatus.OK;
import static io.quorate.health.group.GroupStatus.STALLED;
import static io.quorate.health.group.GroupStatus.STOPPED;
import static io.quorate.health.metrics.Faults.group;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.group.GroupHealth;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class GroupSamplesTest {
    private final GroupSamples groups = new GroupSamples();

    @Test
    void aRunningGroupComesBeforeAnAbandonedOne() {
        assertThat(shownAt(0, group("billing", STALLED, 1))).containsExactly("billing");
        assertThat(shownAt(1, group("billing", OK, 0))).containsExactly("billing");
    }

    @Test
    void aGroupThatStopsComesBeforeHealthyOnesForADay() {
        GroupHealth shop = group("shop", OK, 9);
        assertThat(shownAt(0, shop, group("billing", OK, 0))).containsExactly("shop");
        assertThat(shownAt(23, shop, group("billing", STOPPED, 1))).containsExactly("billing");
        assertThat(shownAt(25, shop, group("billing", STOPPED, 1))).containsExactly("shop");
        assertThat(shownAt(26, group("billing", STOPPED, 1))).containsExactly("billing");
    }

    @Test
    void aGroupThatHasJustLeftDoesNotHideAStalledOne() {
        assertThat(shownAt(0, group("one-off", OK, 0))).containsExactly("one-off");
        assertThat(shownAt(1, group("one-off", STOPPED, 99), group("billing", STALLED, 1)))
                .containsExactly("billing");
    }

    @Test
    void aDeletedGroupIsForgotten() {
        assertThat(shownAt(0, group("billing", OK, 0))).containsExactly("billing");
        assertThat(shownAt(1)).containsExactly("abandoned");
        assertThat(shownAt(2, group("billing", STOPPED, 1))).containsExactly("abandoned");
    }

    @Test
    void aGroupWithoutKnownMembersMayBeInUse() {
        assertThat(shownAt(0, with(OptionalInt.of(0), group("flink", LAGGING, 1))))
                .containsExactly("flink");
        assertThat(shownAt(1, with(OptionalInt.empty(), group("unread", STALLED, 1))))
                .containsExactly("unread");
        assertThat(shownAt(2, with(OptionalInt.of(0), group("idle", OK, 0)))).containsExactly("abandoned");
    }

    private static GroupHealth with(OptionalInt members, GroupHealth one) {
        return new GroupHealth(
                one.groupId(), one.status(), "", one.lag(), one.maxLag(), one.behind(), members, one.recentLoss());
    }

    private List<String> shownAt(int hour, GroupHealth... others) {
        Map<String, GroupHealth> all = new HashMap<>(Map.of("abandoned", group("abandoned", STOPPED, 1000)));
        List.of(others).forEach(one -> all.put(one.groupId(), one));
        Samples samples = new Samples();
        groups.put(all, Faults.NOW.plus(Duration.ofHours(hour)), 1, samples);
        return samples.of(Family.GROUP_STATUS).keySet().stream()
                .map(tags -> tags.getFirst())
                .toList();
    }
}
