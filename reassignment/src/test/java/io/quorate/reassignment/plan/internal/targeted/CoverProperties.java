// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.targeted;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** The choice of replicas against every choice that there is. */
class CoverProperties {
    private static final int MOST = 12;

    @Property(tries = 2000)
    void isEnoughAndTheBoundsHoldForTheBestChoice(@ForAll long seed) {
        Random random = new Random(seed);
        long[] sizes = random.longs(1 + random.nextInt(MOST), 1, 2 + random.nextInt(1000))
                .sorted()
                .toArray();
        long wanted = 1 + (long) (random.nextDouble() * Arrays.stream(sizes).sum());
        Cover cover = new Cover(sizes, wanted);

        boolean[] chosen = cover.choose();

        long least = Long.MAX_VALUE;
        int fewest = sizes.length;
        for (int choice = 0; choice < 1 << sizes.length; choice++) {
            long sum = sum(sizes, choice);
            if (sum >= wanted) {
                least = Math.min(least, sum);
                fewest = Math.min(fewest, Integer.bitCount(choice));
            }
        }
        long bytes = 0;
        for (int i = 0; i < chosen.length; i++) {
            bytes += chosen[i] ? sizes[i] : 0;
        }
        assertThat(bytes).isGreaterThanOrEqualTo(wanted).isGreaterThanOrEqualTo(least);
        assertThat(cover.bytesLowerBound()).isBetween(wanted, least);
        assertThat(cover.countLowerBound()).isEqualTo(fewest);
        assertThat(bytes - least)
                .as("never further off than the smallest")
                .isLessThanOrEqualTo(sizes[sizes.length - 1]);
    }

    @Property(tries = 200)
    void isNextToTheBoundWithManyReplicas(@ForAll long seed) {
        Random random = new Random(seed);
        long[] sizes = random.doubles(500)
                .mapToLong(_ -> 1 + (long) Math.exp(random.nextGaussian() * 1.2 + 14))
                .sorted()
                .toArray();
        long wanted = Arrays.stream(sizes).sum() / (2 + random.nextInt(10));
        Cover cover = new Cover(sizes, wanted);
        boolean[] chosen = cover.choose();
        long bytes = 0;
        for (int i = 0; i < chosen.length; i++) {
            bytes += chosen[i] ? sizes[i] : 0;
        }

        assertThat((double) bytes / cover.bytesLowerBound()).isLessThan(1.001);
    }

    private static long sum(long[] sizes, int choice) {
        long sum = 0;
        for (int i = 0; i < sizes.length; i++) {
            sum += (choice >> i & 1) == 1 ? sizes[i] : 0;
        }
        return sum;
    }
}
