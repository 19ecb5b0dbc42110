// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;

/** Measures the time from SIGKILL of a partition's leader to a new leader. The argument is the number of kills for each case. */
final class FailOverBenchmark {
    private static final Duration RECOVERY = Duration.ofSeconds(90);

    private FailOverBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        int kills = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 3;
        for (Timeouts timeouts : Timeouts.values()) {
            List<Long> broker = new ArrayList<>();
            List<Long> controller = new ArrayList<>();
            try (TestCluster cluster = TestCluster.builder().timeouts(timeouts).start()) {
                for (int kill = 0; kill < kills; kill++) {
                    broker.add(timeToANewLeader(cluster, besidesTheController(cluster))
                            .toMillis());
                    controller.add(
                            timeToANewLeader(cluster, Target.activeController().nodeId(cluster))
                                    .toMillis());
                }
            }
            System.out.printf("%s: broker %s ms, active controller %s ms%n", timeouts, broker, controller);
        }
    }

    static int besidesTheController(TestCluster cluster) {
        return Target.activeController().nodeId(cluster) % 3 + 1;
    }

    /** Gives a node a partition to lead, and kills it. */
    static Duration timeToANewLeader(TestCluster cluster, int victim) throws Exception {
        cluster.start(1, 2, 3); // who was killed before
        String topic = "led-by-" + victim + "-" + cluster.node(victim).pid().orElseThrow();
        int next = victim % 3 + 1;
        cluster.admin()
                .createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(victim, next, next % 3 + 1)))))
                .all()
                .get();
        Recovery.of(cluster).await(RECOVERY);
        try (View view = View.besides(cluster, victim)) {
            view.eventually(40, () -> view.brokers().size() == 3 && view.leader(topic) == victim);
            long start = System.nanoTime();
            cluster.kill(victim);
            view.eventually(40, () -> view.leader(topic) > 0 && view.leader(topic) != victim);
            return Duration.ofNanos(System.nanoTime() - start);
        }
    }
}
