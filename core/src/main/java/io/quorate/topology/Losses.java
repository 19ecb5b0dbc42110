// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;

/**
 * How many brokers, controllers and racks are lost at once.
 *
 * @param brokers brokers, with their controller role if they have one
 * @param controllers controllers, with their broker role if they have one
 * @param racks whole racks
 */
public record Losses(int brokers, int controllers, int racks) {
    /** Checks the numbers. */
    public Losses {
        if (brokers < 0 || controllers < 0 || racks < 0) {
            throw new IllegalArgumentException("Losses must not be negative, found brokers=" + brokers
                    + ", controllers=" + controllers + ", racks=" + racks);
        }
    }

    /**
     * Returns the loss of brokers.
     *
     * @param count how many
     * @return the loss
     */
    public static Losses brokers(int count) {
        return new Losses(count, 0, 0);
    }

    /**
     * Returns the loss of controllers.
     *
     * @param count how many
     * @return the loss
     */
    public static Losses controllers(int count) {
        return new Losses(0, count, 0);
    }

    /**
     * Returns the loss of racks.
     *
     * @param count how many
     * @return the loss
     */
    public static Losses racks(int count) {
        return new Losses(0, 0, count);
    }

    /**
     * Returns the same loss after a broker was down already.
     *
     * @return one broker more
     */
    public Losses withOneBrokerDown() {
        return new Losses(brokers + 1, controllers, racks);
    }

    /**
     * Returns the loss in words.
     *
     * @return for example {@code 1 broker}
     */
    public String describe() {
        List<String> parts = new ArrayList<>();
        add(parts, brokers, "broker");
        add(parts, controllers, "controller");
        add(parts, racks, "rack");
        return parts.isEmpty() ? "nothing" : Text.and(parts);
    }

    private static void add(List<String> parts, int count, String what) {
        if (count > 0) {
            parts.add(Text.count(count, what));
        }
    }
}
