// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.cluster.Broker;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** The brokers that a simulated cluster lists. */
final class SimulatedBrokerList {
    /** Whether only online brokers are listed, as before Kafka 4.0. Otherwise the others are listed as fenced. */
    boolean hidesStoppedBrokers;

    Observed<List<Broker>> describe(Collection<SimulatedNode> nodes, long now) {
        List<Broker> brokers = new ArrayList<>();
        for (SimulatedNode node : nodes) {
            if (node.role.isBroker() && (node.isOnline(now) || !hidesStoppedBrokers)) {
                brokers.add(new Broker(
                        node.nodeId,
                        new Endpoint("localhost", 9000 + node.nodeId),
                        node.rack.orElse(null),
                        !node.isOnline(now)));
            }
        }
        return hidesStoppedBrokers
                ? Observed.of(
                        brokers, List.of(new Gap("fenced brokers", Gap.Category.UNSUPPORTED, "Kafka 4.0 is needed")))
                : Observed.present(brokers);
    }
}
