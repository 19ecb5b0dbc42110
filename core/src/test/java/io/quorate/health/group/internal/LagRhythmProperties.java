// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.group.GroupStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** Simulates a consumer second by second. Its input, its commits and the monitor's polls each have a rhythm of their own. */
class LagRhythmProperties {
    private static final int RECORDS_PER_SECOND = 1000;
    private static final int POLLS = 200;

    /** The input arrives every {@code burstSeconds}. The polls are 9 to 11 s apart, as the monitor's are. */
    private record Rhythm(int burstSeconds, int commitSeconds, long seed) {}

    @Property(tries = 200)
    void aGroupThatIsTooSlowForASteadyInputLags(
            @ForAll @IntRange(min = 1, max = 75) int commitSeconds,
            @ForAll @IntRange(min = 10, max = 95) int percent,
            @ForAll long seed) {
        // A group counts as caught up while it is less than one commit and one poll behind, so it starts further back.
        assertThat(run(new Rhythm(1, commitSeconds, seed), 100_000, _ -> percent)
                        .subList(120, POLLS))
                .containsOnly(GroupStatus.LAGGING);
    }

    @Property(tries = 200)
    void aGroupThatIsTooSlowForItsBurstsLags(
            @ForAll @IntRange(min = 1, max = 50) int burstSeconds,
            @ForAll @IntRange(min = 1, max = 75) int commitSeconds,
            @ForAll @IntRange(min = 10, max = 50) int percent,
            @ForAll long seed) {
        assertThat(run(new Rhythm(burstSeconds, commitSeconds, seed), 0, _ -> percent)
                        .subList(70, POLLS))
                .containsOnly(GroupStatus.LAGGING);
    }

    @Property(tries = 200)
    void aGroupThatWorksOffEachBurstIsOk(
            @ForAll @IntRange(min = 1, max = 90) int burstSeconds,
            @ForAll @IntRange(min = 1, max = 75) int commitSeconds,
            @ForAll @IntRange(min = 100, max = 400) int percent,
            @ForAll long seed) {
        assertThat(run(new Rhythm(burstSeconds, commitSeconds, seed), 0, _ -> percent)
                        .subList(20, POLLS))
                .containsOnly(GroupStatus.OK);
    }

    @Property(tries = 200)
    void aGroupThatFellBehindIsOkLongBeforeItHasCaughtUp(
            @ForAll @IntRange(min = 1, max = 75) int commitSeconds,
            @ForAll @IntRange(min = 115, max = 200) int percent,
            @ForAll long seed) {
        List<GroupStatus> statuses =
                run(new Rhythm(1, commitSeconds, seed), 5_000_000, poll -> poll < 80 ? 50 : percent);

        assertThat(statuses.subList(50, 80)).containsOnly(GroupStatus.LAGGING);
        assertThat(statuses.subList(130, POLLS)).containsOnly(GroupStatus.OK);
    }

    /** Returns the status at each poll. {@code percentAtPoll} is the consumer's capacity, relative to the average input. */
    private static List<GroupStatus> run(Rhythm rhythm, long backlog, IntUnaryOperator percentAtPoll) {
        Random random = new Random(rhythm.seed());
        int commitPhase = random.nextInt(rhythm.commitSeconds());
        Looks looks = new Looks();
        List<GroupStatus> statuses = new ArrayList<>();
        long end = backlog;
        long position = 0;
        long commit = 0;
        int nextPoll = random.nextInt(10);
        for (int second = 0; statuses.size() < POLLS; second++) {
            if (second % rhythm.burstSeconds() == 0) {
                end += (long) RECORDS_PER_SECOND * rhythm.burstSeconds();
            }
            position = Math.min(end, position + RECORDS_PER_SECOND * percentAtPoll.applyAsInt(statuses.size()) / 100);
            if (second % rhythm.commitSeconds() == commitPhase) {
                commit = position;
            }
            if (second == nextPoll) {
                statuses.add(looks.look(commit, end).status());
                nextPoll += random.nextInt(9, 12);
            }
        }
        return statuses;
    }
}
