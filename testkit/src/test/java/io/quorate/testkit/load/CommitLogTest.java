// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.load.internal.history.CommitLog;
import org.junit.jupiter.api.Test;

class CommitLogTest {
    private final CommitLog commits = new CommitLog(10);

    @Test
    void anAnswerAtOrAboveTheFloorIsNoRegression() {
        commits.raiseFloor(20);
        commits.recordFetchedOffset(20, 20);
        commits.recordFetchedOffset(20, 25);
        assertThat(commits.floor()).isEqualTo(25);
        assertThat(commits.regressions()).isZero();
    }

    @Test
    void aCommitThatIsAcknowledgedWhileSomebodyAsksDoesNotMakeTheAnswerARegression() {
        long floor = commits.floor();
        commits.raiseFloor(20);
        commits.recordFetchedOffset(floor, 12);
        assertThat(commits.regressions()).isZero();
        assertThat(commits.floor()).isEqualTo(20);
    }

    @Test
    void anOffsetThatIsGoneIsARegressionAndIsCountedOnce() {
        commits.recordFetchedOffset(10, -1);
        commits.recordFetchedOffset(10, -1);
        commits.recordFetchedOffset(commits.floor(), -1);
        assertThat(commits.regressions()).isEqualTo(1);
        assertThat(commits.regressedOffsets()).containsExactly(-1L);
    }

    @Test
    void theNextRegressionIsCountedAgain() {
        commits.recordFetchedOffset(10, 5);
        commits.raiseFloor(30);
        commits.recordFetchedOffset(30, 6);
        assertThat(commits.regressedOffsets()).containsExactly(5L, 6L);
    }

    @Test
    void acknowledgementsThatComeLateDoNotLowerTheFloor() {
        commits.raiseFloor(30);
        commits.raiseFloor(20);
        assertThat(commits.floor()).isEqualTo(30);
    }
}
