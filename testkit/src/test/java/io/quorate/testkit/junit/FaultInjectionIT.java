// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import static io.quorate.testkit.assertion.KafkaAssertions.assertThat;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Peers;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.security.SecurityKind;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** Faults are injected into a test and undone after it, here on a cluster with TLS and links. */
@KafkaTest(security = SecurityKind.TLS, links = true)
@TestMethodOrder(OrderAnnotation.class)
@Timeout(120)
@Tag("full")
class FaultInjectionIT {
    @Test
    @Order(1)
    void aBrokerCutOffFromTheOthersIsFenced(Faults faults, TestCluster cluster) {
        // Clients too: the broker does not learn that it is fenced, and the admin client may be connected to it.
        faults.links(Target.node(2))
                .with(Peers.BROKERS, Peers.CONTROLLERS, Peers.CLIENTS)
                .cut();

        assertThat(cluster).hasBrokersOffline(2);
    }

    @Test
    @Order(2)
    void theFaultOfTheTestBeforeIsUndone(TestCluster cluster) {
        assertThat(cluster).hasBrokersOnline(1, 2, 3).isFullyInSync();
    }
}
