// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.bench;

import io.quorate.reassignment.Brokers;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Prints the KB of small jobs as a real cluster grows. The arguments are even numbers of topics, ascending. Each topic has three partitions
 * of two replicas, and 1.5 groups without members.
 *
 * <p>{@code Admin} reports free space only with all of a broker's replicas, so a waiting run reads large brokers less often: every 2 to 20
 * s. While other moves wait for their turn, it also reads all topics every 15 s.
 */
public final class CostBenchmark {
    private CostBenchmark() {}

    public static void main(String[] args) throws Exception {
        Map<String, String> table = new LinkedHashMap<>();
        StringBuilder header = new StringBuilder("| job |");
        try (TestCluster cluster = Brokers.withOneController(KafkaDistribution.CURRENT, 3)
                        .jvmArguments("-Xmx1g", "-Xmn200m")
                        .timeouts(Timeouts.KAFKA_DEFAULTS)
                        .property("broker.session.timeout.ms", "60000")
                        .property("log.index.size.max.bytes", "4096")
                        .start();
                CallCosts costs = new CallCosts(cluster)) {
            int size = 0;
            for (String topics : args) {
                while (size < Integer.parseInt(topics)) {
                    int next = Math.min(size + 200, Integer.parseInt(topics));
                    costs.grow(size, next, number -> new NewTopic("other-team.order-events-" + number, 3, (short) 2));
                    size = next;
                    System.out.println(size + " topics created");
                }
                var rows = costs.smallJobs();
                rows.put("readers of a topic", costs.readers());
                header.append(' ').append(topics).append(" topics | raw |");
                rows.forEach((job, bytes) -> table.merge(
                        job,
                        String.format(Locale.ROOT, " %.1f | %.1f |", bytes.ours() / 1e3, bytes.raw() / 1e3),
                        String::concat));
                System.out.println(header);
                table.forEach((job, cells) -> System.out.println("| " + job + " |" + cells));
            }
        }
    }
}
