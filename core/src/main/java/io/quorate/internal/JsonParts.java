// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/** The parts that the {@code toJson()} methods have in common. Their keys are documented in {@code docs/json.md}. */
public final class JsonParts {
    private JsonParts() {}

    /** Begins the JSON of an {@code OperationResult}. */
    public static JsonObject result(boolean success, String text) {
        return JsonObject.of("success", success).put("text", text);
    }

    /** Begins an object that is about a partition. */
    public static JsonObject partition(TopicPartition partition) {
        return JsonObject.of("topic", partition.topic()).put("partition", partition.partition());
    }

    /** Partitions, sorted. */
    public static List<JsonObject> partitions(Collection<TopicPartition> partitions) {
        return partitions.stream()
                .sorted(ByPartition.ORDER)
                .map(JsonParts::partition)
                .toList();
    }

    /** What could not be read or done. */
    public static List<JsonObject> gaps(List<Gap> gaps) {
        return each(gaps, gap -> JsonObject.of("subject", gap.subject())
                .put("kind", gap.kind())
                .put("cause", gap.cause()));
    }

    /** A section: {@code value} is left out if nothing could be read. */
    public static <T> JsonObject observed(Observed<T> section, Function<T, ?> value) {
        return JsonObject.of("complete", section.isComplete())
                .put("gaps", gaps(section.gaps()))
                .put("value", section.value().map(value));
    }

    /** An array. */
    public static <T, J> List<J> each(Collection<T> elements, Function<T, J> json) {
        return elements.stream().map(json).toList();
    }

    /** An object whose keys are sorted. */
    public static <T> Map<String, Object> byName(Map<String, T> values, Function<T, ?> json) {
        Map<String, Object> sorted = new TreeMap<>();
        values.forEach((name, value) -> sorted.put(name, json.apply(value)));
        return sorted;
    }
}
