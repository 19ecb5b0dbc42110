// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The client traffic of each partition, for {@link ReassignmentRequest.Builder#traffic}. Replication is not included: the reassignment
 * planner derives it from the replica lists.
 *
 * <p>Immutable.
 */
public final class TrafficRates {
    private final Map<TopicPartition, Rate> rates;
    private final List<String> limitations;

    /**
     * The client traffic of one partition.
     *
     * @param bytesIn bytes per second from producers
     * @param bytesOut bytes per second to all consumers together
     */
    public record Rate(double bytesIn, double bytesOut) {
        /**
         * Checks the rates.
         *
         * @throws IllegalArgumentException if a rate is negative, not a number, or above 10^15
         */
        public Rate {
            if (!(bytesIn >= 0 && bytesIn <= 1e15 && bytesOut >= 0 && bytesOut <= 1e15)) {
                throw new IllegalArgumentException("Expected rates between 0 and 1e15 bytes per second, found "
                        + bytesIn + " in and " + bytesOut + " out");
            }
        }
    }

    /**
     * The traffic of one broker, including replication. The figures assume that every partition is led by its preferred leader, and that
     * consumers fetch from leaders.
     *
     * @param broker the node id
     * @param bytesIn bytes per second from producers and from other brokers
     * @param bytesOut bytes per second to consumers and to followers
     */
    public record BrokerTraffic(int broker, double bytesIn, double bytesOut) {}

    private TrafficRates(Map<TopicPartition, Rate> rates, List<String> limitations) {
        this.rates = rates;
        this.limitations = List.copyOf(limitations);
    }

    /**
     * Creates an instance from the rate of each partition.
     *
     * @param rates the rates by partition. A partition without an entry counts as idle, and the plan has a warning about it
     * @return the rates
     */
    public static TrafficRates of(Map<TopicPartition, Rate> rates) {
        // Map.copyOf probes linearly, which is slow for the clustered hash codes of TopicPartition.
        Map<TopicPartition, Rate> copy = new HashMap<>(rates);
        if (copy.containsKey(null) || copy.containsValue(null)) {
            throw new IllegalArgumentException("The rates contain a null partition or rate");
        }
        return new TrafficRates(Collections.unmodifiableMap(copy), List.of());
    }

    /**
     * Returns a copy of these rates with notes on the traffic that could not be measured.
     *
     * @param limitations the notes, one sentence each. A plan includes them as warnings
     * @return the rates
     */
    public TrafficRates withLimitations(List<String> limitations) {
        return new TrafficRates(rates, limitations);
    }

    /** {@return the rate of each partition} */
    public Map<TopicPartition, Rate> rates() {
        return rates;
    }

    /** {@return the notes on the traffic that could not be measured} */
    public List<String> limitations() {
        return limitations;
    }

    /**
     * Adds up the rates for each broker.
     *
     * @param cluster the placement of the replicas, such as the result of {@link ReplicaMap#of} or {@link ReassignmentPlan#after()}
     * @return one entry for each of {@link ReplicaMap#brokers()}, in that order
     */
    public List<BrokerTraffic> byBroker(ReplicaMap cluster) {
        double[] in = new double[cluster.brokers().size()];
        double[] out = new double[in.length];
        for (int partition = 0; partition < cluster.partitionCount(); partition++) {
            Rate rate = rates.get(cluster.name(partition));
            if (rate != null) {
                int first = cluster.firstSlot(partition);
                int replicas = cluster.replicationFactor(partition);
                out[cluster.brokerAt(first)] += rate.bytesOut() + (replicas - 1) * rate.bytesIn();
                for (int slot = first; slot < first + replicas; slot++) {
                    in[cluster.brokerAt(slot)] += rate.bytesIn();
                }
            }
        }
        List<BrokerTraffic> brokers = new ArrayList<>();
        for (int broker = 0; broker < in.length; broker++) {
            brokers.add(new BrokerTraffic(cluster.brokers().get(broker).id(), in[broker], out[broker]));
        }
        return List.copyOf(brokers);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TrafficRates that && rates.equals(that.rates) && limitations.equals(that.limitations);
    }

    @Override
    public int hashCode() {
        return rates.hashCode();
    }

    @Override
    public String toString() {
        return "TrafficRates of " + Text.count(rates.size(), "partition");
    }
}
