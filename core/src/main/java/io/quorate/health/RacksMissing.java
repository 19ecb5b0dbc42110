// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.internal.text.Text;
import java.util.List;

/** Racks in which no broker is online, as an effect of the {@link BrokerFinding.BrokersMissing} with these brokers. */
record RacksMissing(List<String> racks, List<Integer> brokers) implements BrokerFinding {
    @Override
    public String id() {
        return "racks-missing";
    }

    @Override
    public HealthSeverity severity() {
        return HealthSeverity.WARNING;
    }

    @Override
    public String message() {
        return Text.printable(
                "No broker is online in " + (racks.size() == 1 ? "rack " : "racks ") + Text.list(racks) + ".");
    }

    @Override
    public String producerImpact() {
        return "Blocked on partitions with too few replicas in other racks.";
    }

    @Override
    public String consumerImpact() {
        return "Blocked on partitions with no in-sync replica in another rack.";
    }

    @Override
    public String remedy() {
        return "Unless the brokers are only restarting, follow \"A rack is gone\" in docs/on-call.md.";
    }
}
