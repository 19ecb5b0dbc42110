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

/** What the copies of a plan cost, and how to make that less: a throttle, and a shorter retention. */
final class CopyAdvice {
    private static final int TOPICS_NAMED = 3;

    private final ReplicaMap before;
    private final long[] byTopic;
    private final ThrottleAdvice throttle;

    private CopyAdvice(ReassignmentPlan plan) {
        this.before = plan.before();
        this.throttle = new ThrottleAdvice(plan.request().traffic().isPresent());
        this.byTopic = new long[before.topics().size()];
        ReplicaMap after = plan.after();
        Map<TopicPartition, TrafficRates.Rate> rates =
                plan.request().traffic().map(TrafficRates::rates).orElse(Map.of());
        for (int partition : before.changed(after)) {
            TrafficRates.Rate rate = rates.isEmpty() ? null : rates.get(before.name(partition));
            List<Integer> had = before.replicas(partition);
            double bytesIn = rate == null ? 0 : rate.bytesIn();
            List<Integer> adding = after.replicas(partition).stream()
                    .filter(node -> !had.contains(node))
                    .toList();
            long size = Math.max(0, before.size(partition));
            adding.forEach(node -> throttle.addCopy(had.get(0), node, size, bytesIn));
            if (!adding.isEmpty()) {
                throttle.addReplication(had.get(0), (had.size() - 1) * bytesIn);
            }
            byTopic[before.topicOf(partition)] += size * adding.size();
        }
    }

    static List<String> of(ReassignmentPlan plan) {
        CopyAdvice advice = new CopyAdvice(plan);
        long copied = Arrays.stream(advice.byTopic).sum();
        if (copied == 0) {
            return List.of();
        }
        long stored =
                plan.before().loads().stream().mapToLong(BrokerLoad::bytes).sum();
        String amount = String.format(
                Locale.ROOT,
                "The plan copies %s between brokers, %.0f %% of the %s that they store.",
                Text.bytes(copied),
                100.0 * copied / stored,
                Text.bytes(stored));
        return advice.throttle
                .describe()
                .map(throttle -> List.of(amount, throttle, advice.topics(copied)))
                .orElse(List.of(amount));
    }

    static boolean advisesRetention(ReassignmentPlan plan) {
        return new CopyAdvice(plan).throttle.describe().isPresent();
    }

    private String topics(long copied) {
        return IntStream.range(0, byTopic.length)
                .filter(topic -> byTopic[topic] > 0)
                .boxed()
                .sorted(Comparator.comparingLong(topic -> -byTopic[topic]))
                .limit(TOPICS_NAMED)
                .map(topic -> String.format(
                        Locale.ROOT,
                        "%s (%s, %.0f %%)",
                        before.topics().get(topic).name(),
                        Text.bytes(byTopic[topic]),
                        100.0 * byTopic[topic] / copied))
                .collect(Collectors.joining(
                        ", ",
                        "Most data is copied for ",
                        ". If consumers do not need the old records, reduce retention first and plan again."));
    }
}
