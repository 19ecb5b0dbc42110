// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartitionInfo;

/** Watches who leads the partitions of a topic on a rendered cluster. */
public record Leaders(RenderedCluster cluster, Admin admin, String topic) {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** Kills a broker that leads partitions, and returns how long it took until clients were told of other leaders for all of them. */
    public Duration failOver(int nodeId) throws Exception {
        giveTo(nodeId);
        cluster.kill(nodeId);
        return until(partitions ->
                partitions.stream().allMatch(partition -> leader(partition) >= 0 && leader(partition) != nodeId));
    }

    /** Makes a broker the leader of the partitions whose first replica it is. */
    void giveTo(int nodeId) throws Exception {
        awaitFullIsr();
        admin.electLeaders(ElectionType.PREFERRED, null).partitions().get(1, TimeUnit.MINUTES);
        until(partitions -> partitions.stream().anyMatch(partition -> leader(partition) == nodeId));
    }

    boolean isLeading(int nodeId) throws Exception {
        return describe().stream().anyMatch(partition -> leader(partition) == nodeId);
    }

    Duration awaitFullIsr() throws InterruptedException {
        return until(partitions -> partitions.stream()
                .allMatch(partition ->
                        partition.isr().size() == partition.replicas().size()));
    }

    private static int leader(TopicPartitionInfo partition) {
        return partition.leader() == null ? -1 : partition.leader().id();
    }

    /** Any broker may answer, and one may be behind, so it takes several answers in a row. The time is that of the first. */
    private Duration until(Predicate<List<TopicPartitionInfo>> condition) throws InterruptedException {
        long began = System.nanoTime();
        List<Duration> agreeing = new ArrayList<>();
        while (agreeing.size() < 5) {
            boolean holds;
            try {
                holds = condition.test(describe());
            } catch (ExecutionException noAnswer) {
                holds = false;
            }
            Duration waited = Duration.ofNanos(System.nanoTime() - began);
            assertThat(waited).as("the wait for the partitions of " + topic).isLessThan(PATIENCE);
            if (holds) {
                agreeing.add(waited);
            } else {
                agreeing.clear();
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
        return agreeing.getFirst();
    }

    private List<TopicPartitionInfo> describe() throws InterruptedException, ExecutionException {
        return admin.describeTopics(List.of(topic), new DescribeTopicsOptions().timeoutMs(1_000))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .partitions();
    }
}
