// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static io.quorate.testkit.assertion.KafkaAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.Quorate;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.junit.KafkaTest;
import io.quorate.testkit.junit.KafkaTopic;
import io.quorate.testkit.load.Workload;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The sample of docs/first-steps.md. The build only compiles it: other tests make the same calls. */
@KafkaTest
class FirstSteps {
    @Test
    void topicsAreAsDeclared(TestCluster cluster) {
        TopicPolicies policies = TopicPolicies.builder()
                .topic(TopicPolicy.named("orders")
                        .partitions(6)
                        .replicationFactor(3)
                        .build())
                .build();
        try (Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            System.out.println(quorate.topics().observe(policies).describe()); // orders does not exist
            quorate.topics().apply(policies, Mode.CREATE_MISSING).requireSuccess();
        }
    }

    @Test
    void nothingIsLostWhenABrokerDies(Faults faults, Workload workload) {
        faults.kill(Target.leaderOf(workload.partitions().getFirst()));
        workload.awaitTraffic(Duration.ofSeconds(60));

        assertThat(workload.stop(Duration.ofSeconds(60))).lostNothing().isOrdered();
    }

    @Test
    void aFourthBrokerWouldGetReplicas(TestCluster cluster, @KafkaTopic(partitions = 8) String payments) {
        cluster.addNode(NodeSpec.broker(4));

        try (Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Reassignments reassignments = Reassignments.of(quorate);
            ReassignmentPlan plan = reassignments.plan(ReassignmentGoal.addBrokers(4));

            System.out.println(plan.describe()); // reassignments.start(plan) would carry it out
            assertFalse(plan.isEmpty());
        }
    }
}
