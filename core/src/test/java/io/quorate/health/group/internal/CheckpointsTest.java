// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.group.GroupStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CheckpointsTest {
    private final Looks looks = new Looks();

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 6, 11, 30, 100})
    void aGroupThatCommitsWithoutMembersIsNotAlarmingUntilACommitIsOverdue(int interval) {
        long end = 0;
        for (; end <= 5L * interval; end++) {
            GroupStatus status = looks.lookAtEmpty(end / interval * interval * 1000, end * 1000 + 500)
                    .status();
            // An interval of more than 30 looks is known from the second commit.
            if (end >= (interval > 30 ? 2L : 1L) * interval) {
                assertThat(status.isAlarming()).as("look %s: %s", end, status).isFalse();
            }
        }
        GroupStatus last = GroupStatus.OK;
        for (int look = 0; look <= Math.max(10, 2 * interval); look++) {
            last = looks.lookAtEmpty(5000L * interval, end++ * 1000).status();
        }
        assertThat(last).isEqualTo(GroupStatus.STOPPED);
    }

    @Test
    void theLastCommitOfAMemberThatLeavesIsNoCheckpoint() {
        looks.look(10, 100);
        for (int look = 0; look < 3; look++) {
            looks.lookAtEmpty(20, 100);
        }
        assertThat(looks.lookAtEmpty(20, 100).status()).isEqualTo(GroupStatus.STOPPED);
    }

    @Test
    void resetsThatAreHoursApartHideAStoppedGroupOnlyBriefly() {
        for (int look = 0; look < 2031; look++) {
            looks.lookAtEmpty(look / 1000, 100);
        }
        assertThat(looks.lookAtEmpty(2, 100).status()).isEqualTo(GroupStatus.STOPPED);
    }
}
