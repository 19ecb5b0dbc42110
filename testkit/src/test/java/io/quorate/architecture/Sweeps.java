// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

/**
 * Shortens a test that tries every point of a run, such as each call or each journal record, as {@link PropertySeeds} shortens a property.
 * With {@code quorate.tries.percent} at 25, it tries every fourth point. The seed chooses the first.
 */
public final class Sweeps {
    private static final int PERCENT = Integer.getInteger("quorate.tries.percent", 100);

    /** The distance between two points that are tried. */
    public static final int STRIDE = Math.max(1, 100 / PERCENT);

    /** The distance of the first point that is tried from the first one that exists. */
    public static final int OFFSET = (int) Math.floorMod(seed(), (long) STRIDE);

    private Sweeps() {}

    /** Returns this tier's share of a number of random tries. */
    public static int share(int allTries) {
        return Math.max(1, allTries * PERCENT / 100);
    }

    private static long seed() {
        String seed = System.getProperty("quorate.seed", "1");
        return seed.equals("random") ? System.nanoTime() : Long.parseLong(seed);
    }
}
