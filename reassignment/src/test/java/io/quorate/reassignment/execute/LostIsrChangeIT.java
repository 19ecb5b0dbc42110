// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.quorate.architecture.Await;
import io.quorate.observe.ClusterConditions;
import io.quorate.reassignment.Everywhere;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.junit.TestClusterExtension;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** On Kafka 2.8, the late answer to an ISR change makes the leader drop the change of its next epoch (KAFKA-12686). */
@Tag("full")
class LostIsrChangeIT extends LiveReassignments {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(TestCluster.builder()
            .version("2.8.2")
            .layout(Layout.ZOOKEEPER)
            .nodes(3)
            .property("zookeeper.session.timeout.ms", "12000"));

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Override
    TestCluster cluster() {
        return KAFKA.cluster();
    }

    @Test
    void theRunNamesACompleteCopyThatStaysOutOfTheIsrAndItsRemedyWorks() throws Exception {
        int controller = Target.activeController().nodeId(cluster());
        int leader = controller % 3 + 1;
        int receiver = leader % 3 + 1;
        ReassignmentPlan plan =
                create("orders " + leader + ">" + receiver, Map.of()).plan(admin());
        loseIsrChange(controller, leader, receiver);
        String remedy = "submit its target [" + receiver + "] again";

        try (Numbers numbers = Numbers.startWriting(cluster().clientConfig(), "orders")) {
            run(builder(), plan, (run, event) -> {
                        if (event.describe().contains(remedy)) {
                            reassign(ORDERS, List.of(receiver));
                        }
                    })
                    .requireSuccess();

            assertThat(events).anyMatch(event -> event.describe().contains(remedy));
            assertReplicas("orders", List.of(List.of(receiver)));
            assertThat(numbers.end()).isNotEmpty().isEqualTo(numbers.readAll(1));
        }
    }

    /** The leader sends the change to a frozen controller, whose successor raises the leader epoch before the request times out. */
    private void loseIsrChange(int controller, int leader, int receiver) throws Exception {
        cluster().pause(receiver);
        reassign(ORDERS, List.of(receiver));
        Await.until(() -> assertThat(log(leader)).contains("orders-0 starts at leader epoch 1"));
        cluster().pause(controller);
        cluster().resume(receiver);
        Await.until(() -> assertThat(log(leader))
                .containsPattern("(?s)orders-0 starts at leader epoch 2.*Recorded new controller"));
        cluster().resume(controller);
        Everywhere.await(admin(), ClusterConditions.brokersOnline(Set.of(1, 2, 3)));
    }

    private String log(int broker) {
        return contentOf(cluster().node(broker).logFile().toFile());
    }
}
