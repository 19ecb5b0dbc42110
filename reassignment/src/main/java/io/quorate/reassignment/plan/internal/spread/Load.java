// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One quantity that is balanced, such as replica count, disk usage or bytes out. It knows what each partition contributes, what each broker
 * has, and what it costs that a broker is outside the band around its share. The cost is a weight times the square of the distance, so the
 * worst broker counts most.
 *
 * <p>{@link Objective} and {@link SizeClasses} create the loads, and keep their totals up to date. Amounts, totals, shares and bands are in
 * the load's own unit: replicas, leaders, bytes, or bytes per second.
 */
final class Load {
    /** By partition index: what one replica, or the leader, of the partition adds to its broker. Null for a count, where each adds 1. */
    private final double @Nullable [] amounts;

    /** By broker index: what the broker has at this point of the search. */
    final double[] total;

    /** By broker index: what the broker should have. */
    final double[] share;

    /** By broker index: the lower end of the band. */
    final double[] low;

    /** By broker index: the upper end of the band. */
    final double[] high;

    /** By broker index: the cost per squared unit of distance below the band. */
    final double[] weightBelow;

    /** By broker index: the cost per squared unit of distance above the band. */
    final double[] weightAbove;

    /** Multiplies every cost of this load. The {@link Search} changes it for the counts, to rank them below or above the other loads. */
    double costMultiplier = 1;

    /** The lowest cost per added unit among the brokers of the last {@link #recordLowestSlope}. */
    private double lowestSlope;

    /** The value of {@link #weightBelow} for a broker of average capacity. */
    private final double averageWeight;

    /**
     * Creates a load in which all totals are 0, and each band is exactly the share.
     *
     * @param weight the cost of a broker of average capacity that is outside its band by a whole average share
     */
    Load(double @Nullable [] amounts, double[] share, double[] capacity, double weight) {
        this.amounts = amounts;
        this.share = share;
        this.total = new double[share.length];
        this.low = share.clone();
        this.high = share.clone();
        this.weightBelow = new double[share.length];
        double shareSum = 0;
        double capacitySum = 0;
        for (int broker = 0; broker < share.length; broker++) {
            shareSum += share[broker];
            capacitySum += share[broker] > 0 ? capacity[broker] : 0;
        }
        double meanShare = shareSum
                / Math.max(
                        1,
                        Arrays.stream(share)
                                .filter(brokerShare -> brokerShare > 0)
                                .count());
        this.averageWeight = shareSum > 0 ? weight / (meanShare * meanShare) : 0;
        for (int broker = 0; broker < share.length && shareSum > 0; broker++) {
            double shareByCapacity = shareSum * capacity[broker] / capacitySum;
            // A partition then costs the same on large and small brokers that are off by the same percentage.
            weightBelow[broker] = weight / (shareByCapacity * meanShare);
        }
        this.weightAbove = weightBelow.clone();
    }

    /** Sets each band to the share plus and minus a fraction of the share, but at least {@code minWidth}. Returns this load. */
    Load widenBands(double fraction, double minWidth) {
        for (int broker = 0; broker < share.length; broker++) {
            double width = Math.max(minWidth, fraction * share[broker]);
            low[broker] = share[broker] - width;
            high[broker] = share[broker] + width;
        }
        return this;
    }

    /**
     * Sets the bands of a count, and returns this load. With a fraction of 0, a band is the share rounded down and up. Otherwise it also
     * includes the whole numbers that differ from the share by at most that fraction of it, or by at most one.
     */
    Load roundBands(double fraction) {
        for (int broker = 0; broker < share.length; broker++) {
            double slack = fraction > 0 ? Math.max(1, fraction * share[broker]) : 0;
            // No broker with a share of one or more may stay empty.
            low[broker] = Math.min(roundShareDown(share[broker]), Math.max(1, roundShareUp(share[broker] - slack)));
            high[broker] = Math.max(roundShareUp(share[broker]), roundShareDown(share[broker] + slack));
            // All brokers get the same weight, so that merely handing a surplus to another broker gains nothing.
            weightBelow[broker] = averageWeight;
            weightAbove[broker] = averageWeight;
        }
        return this;
    }

    /** Rounds a share down. Shares come from a bisection, so a value just below a whole number is taken to be that number. */
    static double roundShareDown(double share) {
        return Math.floor(share + 1e-5);
    }

    /** Rounds a share up. A value just above a whole number is taken to be that number. */
    static double roundShareUp(double share) {
        return Math.ceil(share - 1e-5);
    }

    double amount(int partition) {
        return amounts == null ? 1 : amounts[partition];
    }

    /** Transfers the amount of a partition from one broker's total to another's. */
    void move(int partition, int from, int to) {
        total[from] -= amount(partition);
        total[to] += amount(partition);
    }

    /**
     * Returns the broker's cost with an amount, minus its cost without it.
     *
     * @param alreadyCounted whether the broker's total includes the amount already
     */
    double marginalCost(int broker, double amount, boolean alreadyCounted) {
        double without = alreadyCounted ? total[broker] - amount : total[broker];
        double with = without + amount;
        if (without >= low[broker] && with <= high[broker]) {
            return 0;
        }
        return costMultiplier * (costAtTotal(broker, with) - costAtTotal(broker, without));
    }

    /** The change in cost if an amount, which may be negative, went from one broker to another. */
    double costOfShift(int from, int to, double shifted) {
        return shifted < 0
                ? costOfShift(to, from, -shifted)
                : marginalCost(to, shifted, false) - marginalCost(from, shifted, true);
    }

    private double costAtTotal(int broker, double brokerTotal) {
        double over = brokerTotal - high[broker];
        double under = low[broker] - brokerTotal;
        return over > 0 ? weightAbove[broker] * over * over : under > 0 ? weightBelow[broker] * under * under : 0;
    }

    /**
     * Records the lowest cost per added unit among these brokers, for {@link #minCostToReceive}. For a count, this is the exact cost of one
     * more. For another load, it is the derivative of the cost at the broker's total.
     */
    void recordLowestSlope(int[] brokers) {
        lowestSlope = Double.MAX_VALUE;
        for (int broker : brokers) {
            double slope = amounts == null
                    ? marginalCost(broker, 1, false)
                    : 2
                            * costMultiplier
                            * distanceFromBand(broker)
                            * (distanceFromBand(broker) > 0 ? weightAbove[broker] : weightBelow[broker]);
            lowestSlope = Math.min(lowestSlope, slope);
        }
    }

    /**
     * A lower bound on the marginal cost of the partition on any broker of the last {@link #recordLowestSlope}, at the time of that survey.
     * It is a bound because the cost is convex.
     */
    double minCostToReceive(int partition) {
        return lowestSlope * amount(partition);
    }

    /** How far a broker is above its band; negative below the band, and 0 inside it. */
    double distanceFromBand(int broker) {
        return Math.max(0, total[broker] - high[broker]) - Math.max(0, low[broker] - total[broker]);
    }

    /** The sum of the brokers' squared distances from their bands, without weights. */
    double penalty() {
        double sum = 0;
        for (int broker = 0; broker < total.length; broker++) {
            sum += distanceFromBand(broker) * distanceFromBand(broker);
        }
        return sum;
    }

    /** By broker index: the {@link #distanceFromBand} as a fraction of the broker's share; 0 for a broker without a share. */
    double[] relativeDistances() {
        double[] distances = new double[total.length];
        Arrays.setAll(distances, broker -> share[broker] > 0 ? distanceFromBand(broker) / share[broker] : 0);
        return distances;
    }
}
