// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import io.quorate.reassignment.bench.CallCostCases;
import io.quorate.reassignment.execute.DurabilityRefusalCases;
import io.quorate.reassignment.internal.throttle.LaggingBrokerCases;
import io.quorate.reassignment.internal.throttle.ThrottleLeaseCases;
import io.quorate.reassignment.journal.TopicJournalCases;
import io.quorate.reassignment.json.KafkaReassignPartitionsCases;
import io.quorate.reassignment.observe.TrafficSamplerCases;
import io.quorate.reassignment.throttle.ReleasedRunCases;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * All cases that need no more than three nodes, on one cluster. The order matters: durability and a new broker want no
 * topics of others, and the
 * released run leaves throttles, as it found them.
 */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class ThreeBrokersIT {
    /** The id is that of the cluster on which the released journals were written. */
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(
            Brokers.builder().nodes(3).quorum(Quorum.STATIC).clusterId("q1Sh-9_ISia_zwGINzRvyQ"));

    @Nested
    @Order(1)
    class Durability extends DurabilityRefusalCases {
        @Override
        protected TestCluster cluster() {
            return KAFKA.cluster();
        }
    }

    @Nested
    @Order(0)
    class Facade extends ReassignmentsCases {
        @Override
        TestCluster cluster() {
            return KAFKA.cluster();
        }
    }

    @Nested
    @Order(2)
    @Tag("full")
    class KafkasTool extends KafkaReassignPartitionsCases {
        @Override
        protected TestCluster cluster() {
            return KAFKA.cluster();
        }
    }

    @Nested
    @Order(3)
    class Journal extends TopicJournalCases {
        @Override
        protected TestCluster cluster() {
            return KAFKA.cluster();
        }
    }

    @Nested
    @Order(4)
    class Throttle extends ThrottleLeaseCases {
        @Override
        protected TestCluster cluster() {
            return KAFKA.cluster();
        }
    }

    /** Last, because the controller learns of an uncordon only with the broker's next heartbeat. */
    @Nested
    @Order(8)
    @Tag("full")
    class LaggingBroker extends LaggingBrokerCases {
        @Override
        protected TestCluster cluster() {
            return KAFKA.cluster();
        }
    }

    @Nested
    @Order(6)
    class ReleasedRun extends ReleasedRunCases {
        @Override
        protected TestCluster cluster() {
            return KAFKA.cluster();
        }
    }

    @Nested
    @Order(7)
    @Tag("full")
    class Traffic extends TrafficSamplerCases {
        @Override
        protected TestCluster cluster() {
            return KAFKA.cluster();
        }
    }

    @Nested
    @Order(5)
    class Costs extends CallCostCases {
        @Override
        protected TestCluster cluster() {
            return KAFKA.cluster();
        }
    }
}
