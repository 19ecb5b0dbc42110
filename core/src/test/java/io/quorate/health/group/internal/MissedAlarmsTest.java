// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.group.GroupPhase;
import io.quorate.health.group.GroupHealth;
import io.quorate.health.group.GroupStatus;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lost records and crash loops, and the harmless states that resemble them. */
@CanIgnoreReturnValue
class MissedAlarmsTest {
    private final Looks looks = new Looks();

    @ParameterizedTest
    @ValueSource(ints = {5, 80, 5000})
    void aGroupThatLosesRecordsAtEachRetentionCheckIsNeverOk(int lost) {
        long commit = 0;
        polls(1, 1, commit, 0, 3L * lost);
        for (int poll = 0; poll < 100; poll++) {
            commit++;
            long start = poll % 30 == 0 ? commit + lost : 0;
            GroupHealth health = polls(1, 1, commit, start, commit + 3L * lost - poll % 2);
            commit = Math.max(commit, start);

            assertThat(health.status()).isEqualTo(GroupStatus.LAGGING);
            assertThat(health.reason()).isEqualTo("lost unread records to retention or a purge in orders-0");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1000})
    void theAlarmEndsAfterAPurgeWhetherOrNotTheGroupCommitsAgain(int commit) {
        polls(1, 1, 0, 0, 1000);
        assertThat(polls(1, 1, 0, 1000, 1000).isLosingRecords()).isTrue();
        assertThat(polls(9, 1, commit, 1000, 1000).status()).isEqualTo(GroupStatus.LAGGING);
        assertThat(polls(1, 1, commit, 1000, 1000).status()).isEqualTo(GroupStatus.OK);
    }

    @Test
    void aStalledGroupKeepsItsStatusAndItsLossIsForgotten() {
        polls(1, 1, 0, 0, 0);
        polls(12, 1, 0, 0, 20);
        GroupHealth health = polls(36, 1, 0, 10, 20);

        assertThat(health.status()).isEqualTo(GroupStatus.STALLED);
        assertThat(health.isLosingRecords()).isTrue();
        assertThat(polls(1, 1, 0, 10, 20).isLosingRecords()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 100})
    void expiredMarkersAreNoLossEvenWhenRecordsFollow(int markers) {
        long end = 50L + markers;
        polls(1, 1, 0, 0, end);
        polls(1, 1, 50, 0, end);
        assertThat(polls(1, 1, 50, end, end).status()).isEqualTo(GroupStatus.OK);
        assertThat(polls(1, 1, 50, end, 5000).status()).isEqualTo(GroupStatus.OK);
    }

    @Test
    void anOldPurgeAndAnAbandonedGroupAreQuiet() {
        assertThat(polls(2, 1, 0, 1000, 1000).status()).isEqualTo(GroupStatus.OK);
        assertThat(polls(5, 0, 0, 2000, 3000).isLosingRecords()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCrashLoopOnAQuietTopicIsAStallUntilAMemberCommitsOrStays(boolean commits) {
        polls(12, 0, 50, 0, 55);
        assertThat(polls(2, 1, 50, 0, 55).status()).as("one restart").isEqualTo(GroupStatus.OK);
        assertThat(polls(5, 0, 50, 0, 55).status()).isEqualTo(GroupStatus.STOPPED);
        assertThat(polls(2, 1, 50, 0, 55).status()).isEqualTo(GroupStatus.STALLED);
        assertThat(polls(commits ? 1 : 30, 1, commits ? 51 : 50, 0, 55).status())
                .isEqualTo(GroupStatus.OK);
    }

    private GroupHealth polls(int count, int members, long commit, long start, long end) {
        GroupHealth health = looks.look(Looks.group(
                members > 0 ? GroupPhase.STABLE : GroupPhase.EMPTY,
                OptionalInt.of(members),
                Map.of(Looks.ORDERS, Looks.at(commit, start, end)),
                Optional.empty()));
        return count == 1 ? health : polls(count - 1, members, commit, start, end);
    }
}
