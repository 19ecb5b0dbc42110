// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import io.quorate.testkit.internal.Texts;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.assertj.core.presentation.StandardRepresentation;
import org.jspecify.annotations.Nullable;

/** Helpers for the assertions of this package: they check and compare what was observed, and format it for failure messages. */
final class Observations {
    private static final int MAX_ITEMS = 20;
    private static final int MAX_CHARACTERS = 200;

    private Observations() {}

    static NavigableSet<Integer> sorted(int... ids) {
        return Arrays.stream(ids).boxed().collect(Collectors.toCollection(TreeSet::new));
    }

    static List<Integer> ids(Collection<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    static NavigableSet<Integer> sortedIds(Collection<Node> nodes) {
        return new TreeSet<>(ids(nodes));
    }

    static boolean isLed(TopicPartitionInfo partition) {
        return partition.leader() != null && !partition.leader().isEmpty();
    }

    static String partition(String topic, TopicPartitionInfo one) {
        Node leader = one.leader();
        String leading = leader == null || leader.isEmpty() ? "none" : String.valueOf(leader.id());
        return "%s-%s: leader %s, replicas %s, ISR %s"
                .formatted(topic, one.partition(), leading, ids(one.replicas()), ids(one.isr()));
    }

    static String topic(TopicDescription topic) {
        return topic.partitions().stream()
                .map(one -> partition(topic.name(), one))
                .collect(Collectors.joining("\n  "));
    }

    /** Lists the names that do exist, which reveals a typo. */
    static String describeMissing(String kind, Collection<String> existing) {
        return "no such %s; existing %ss: %s"
                .formatted(
                        kind,
                        kind,
                        existing.isEmpty()
                                ? "none"
                                : joinAbbreviated(existing.stream().sorted().toList(), ", "));
    }

    static String records(List<? extends ConsumerRecord<?, ?>> records) {
        List<String> lines = records.stream()
                .map(one -> "partition %s, offset %s: key %s, value %s"
                        .formatted(one.partition(), one.offset(), content(one.key()), content(one.value())))
                .toList();
        return Texts.count(records.size(), "record")
                + (lines.isEmpty() ? "" : ":\n  " + joinAbbreviated(lines, "\n  "));
    }

    static String content(@Nullable Object content) {
        String text = StandardRepresentation.STANDARD_REPRESENTATION.toStringOf(content);
        return text == null || text.length() <= MAX_CHARACTERS
                ? String.valueOf(text)
                : text.substring(0, MAX_CHARACTERS) + "...";
    }

    static String joinAbbreviated(List<String> items, String separator) {
        String shown = items.stream().limit(MAX_ITEMS).collect(Collectors.joining(separator));
        return items.size() <= MAX_ITEMS ? shown : shown + separator + "and " + (items.size() - MAX_ITEMS) + " more";
    }
}
