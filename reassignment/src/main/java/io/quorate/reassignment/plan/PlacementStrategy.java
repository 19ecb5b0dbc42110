// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

/** Decides how a reassignment plan chooses among the replicas that it is allowed to move, and how it chooses leaders. */
public enum PlacementStrategy {
    /**
     * Spreads each topic's replicas and leaders over the brokers, so that every broker gets its share of busy and of idle topics. If you
     * supply {@linkplain TrafficRates each partition's client traffic}, the plan also balances that traffic. This is the default strategy.
     */
    SPREAD_TOPICS,
    /**
     * Balances only the brokers' total loads, not individual topics. The {@link BalanceWeight} defines the load as a replica count or as
     * bytes. The plan copies as little data as possible. With {@link BalanceWeight#COUNT}, this strategy moves the smallest partitions, so
     * a new broker may get no traffic.
     */
    TOTALS_ONLY,
    /**
     * Balances the traffic, and copies as few bytes as it can. Disk usage and the replicas of each topic may remain unevenly distributed
     * over the brokers, so the traffic balance lasts only until the traffic pattern changes. Needs {@link TrafficRates}.
     */
    TRAFFIC_ONLY
}
