// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.internal.copy.ThrottleAdvice;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Writes {@link ReassignmentPlan#copyAdvice()}: how much data a plan copies and, unless that is little, a throttle and the topics for which
 * a shorter retention would save most. It assumes that each partition is copied from its preferred leader before the plan.
 */
final class CopyAdvice {
    private static final int MAX_NAMED_TOPICS = 3;

    private final ReplicaMap before;
    /** By topic index: the bytes of all new replicas of the topic. */
    private final long[] copiedBytesByTopic;

    private final ThrottleAdvice throttle;

    private CopyAdvice(ReassignmentPlan plan) {
        this.before = plan.before();
        this.throttle = new ThrottleAdvice(plan.request().traffic().isPresent());
        this.copiedBytesByTopic = new long[before.topics().size()];
        ReplicaMap after = plan.after();
        Map<TopicPartition, TrafficRates.Rate> rates =
                plan.request().traffic().map(TrafficRates::rates).orElse(Map.of());
        for (int partition : before.changed(after)) {
            TrafficRates.Rate rate = rates.isEmpty() ? null : rates.get(before.name(partition));
            List<Integer> oldReplicas = before.replicas(partition);
            double bytesIn = rate == null ? 0 : rate.bytesIn();
            List<Integer> adding = after.replicas(partition).stream()
                    .filter(node -> !oldReplicas.contains(node))
                    .toList();
            long size = Math.max(0, before.size(partition));
            adding.forEach(node -> throttle.addCopy(oldReplicas.getFirst(), node, size, bytesIn));
            if (!adding.isEmpty()) {
                throttle.addReplication(oldReplicas.getFirst(), (oldReplicas.size() - 1) * bytesIn);
            }
            copiedBytesByTopic[before.topicOf(partition)] += size * adding.size();
        }
    }

    static List<String> describe(ReassignmentPlan plan) {
        CopyAdvice advice = new CopyAdvice(plan);
        long copiedBytes = Arrays.stream(advice.copiedBytesByTopic).sum();
        if (copiedBytes == 0) {
            return List.of();
        }
        long storedBytes =
                plan.before().loads().stream().mapToLong(BrokerLoad::bytes).sum();
        String amount = String.format(
                Locale.ROOT,
                "The plan copies %s between brokers, %.0f %% of the %s that they store.",
                Text.bytes(copiedBytes),
                100.0 * copiedBytes / storedBytes,
                Text.bytes(storedBytes));
        return advice.throttle
                .describe()
                .map(throttle -> List.of(amount, throttle, advice.describeLargestTopics(copiedBytes)))
                .orElse(List.of(amount));
    }

    /** Whether the plan copies so much that its advice suggests a shorter retention. */
    static boolean advisesShorterRetention(ReassignmentPlan plan) {
        return new CopyAdvice(plan).throttle.describe().isPresent();
    }

    private String describeLargestTopics(long copiedBytes) {
        return IntStream.range(0, copiedBytesByTopic.length)
                .filter(topic -> copiedBytesByTopic[topic] > 0)
                .boxed()
                .sorted(Comparator.comparingLong(topic -> -copiedBytesByTopic[topic]))
                .limit(MAX_NAMED_TOPICS)
                .map(topic -> String.format(
                        Locale.ROOT,
                        "%s (%s, %.0f %%)",
                        before.topics().get(topic).name(),
                        Text.bytes(copiedBytesByTopic[topic]),
                        100.0 * copiedBytesByTopic[topic] / copiedBytes))
                .collect(Collectors.joining(
                        ", ",
                        "Most data is copied for ",
                        ". If consumers do not need the old records, reduce retention first and plan again."));
    }
}
