// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;

/**
 * How many brokers, controllers and racks are lost at once.
 *
 * @param brokers the number of brokers lost. If a lost broker is a combined node, the cluster loses a controller as well
 * @param controllers the number of controllers lost. If a lost controller is a combined node, the cluster loses a broker as well
 * @param racks the number of entire racks lost
 */
public record Losses(int brokers, int controllers, int racks) {
    /** Validates the values. */
    public Losses {
        if (brokers < 0 || controllers < 0 || racks < 0) {
            throw new IllegalArgumentException("Losses must not be negative, found brokers=" + brokers
                    + ", controllers=" + controllers + ", racks=" + racks);
        }
    }

    /**
     * Returns a failure scenario in which the cluster loses the given number of brokers.
     *
     * @param count the number of brokers
     * @return the scenario
     */
    public static Losses brokers(int count) {
        return new Losses(count, 0, 0);
    }

    /**
     * Returns a failure scenario in which the cluster loses the given number of controllers.
     *
     * @param count the number of controllers
     * @return the scenario
     */
    public static Losses controllers(int count) {
        return new Losses(0, count, 0);
    }

    /**
     * Returns a failure scenario in which the cluster loses the given number of racks.
     *
     * @param count the number of racks
     * @return the scenario
     */
    public static Losses racks(int count) {
        return new Losses(0, 0, count);
    }

    /** {@return these losses plus one broker that was already down} */
    public Losses withOneBrokerDown() {
        return new Losses(brokers + 1, controllers, racks);
    }

    /** {@return human-readable text, for example {@code 1 broker}} */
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
