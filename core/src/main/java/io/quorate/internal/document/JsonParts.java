// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.document;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.topic.ByPartition;
import io.quorate.problem.Problem;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/** The parts that the {@code toJson()} methods have in common. Their keys are documented in {@code docs/json.md}. */
public final class JsonParts {
    /** The key of the typed problems of a plan or a result. It has no checksum, and is never read back. */
    public static final String TYPED_PROBLEMS = "typedProblems";

    private JsonParts() {}

    /** Begins the JSON of an {@code OperationResult}. */
    public static JsonObject beginResult(
            boolean success,
            String text,
            Enum<?> changed,
            List<? extends Problem> problems,
            List<? extends Problem> unverified) {
        return JsonObject.of("success", success)
                .put("text", text)
                .put("changed", changed.name())
                .put(TYPED_PROBLEMS, problems(problems))
                .put("unverified", problems(unverified));
    }

    public static List<JsonObject> problems(List<? extends Problem> problems) {
        return array(
                problems,
                problem -> JsonObject.of("kind", problem.kind().name())
                        .put("subject", problem.subject().text())
                        .put("error", problem.errorType().map(Class::getSimpleName))
                        .put("message", problem.message()));
    }

    /** Begins an object that is about a partition. */
    public static JsonObject partition(TopicPartition partition) {
        return JsonObject.of("topic", partition.topic()).put("partition", partition.partition());
    }

    /** Returns an array with an object for each partition, sorted. */
    public static List<JsonObject> partitions(Collection<TopicPartition> partitions) {
        return partitions.stream()
                .sorted(ByPartition.ORDER)
                .map(JsonParts::partition)
                .toList();
    }

    /** Returns an array with an object for each gap, that is, for each thing that could not be read or done. */
    public static List<JsonObject> gaps(List<Gap> gaps) {
        return array(
                gaps,
                gap -> JsonObject.of("subject", gap.subject().text())
                        .put("kind", gap.category())
                        .put("cause", gap.cause()));
    }

    /** Returns the object for an observed section, with its gaps. The field {@code value} is left out if nothing could be read. */
    public static <T> JsonObject observed(Observed<T> section, Function<T, ?> toJson) {
        return JsonObject.of("complete", section.isComplete())
                .put("gaps", gaps(section.gaps()))
                .put("value", section.value().map(toJson));
    }

    /** Returns an array of the converted elements, in their order. */
    public static <T, J> List<J> array(Collection<T> elements, Function<T, J> toJson) {
        return elements.stream().map(toJson).toList();
    }

    /** Returns an object of the converted values, sorted by key. */
    public static <T> Map<String, Object> sortedObject(Map<String, T> values, Function<T, ?> toJson) {
        Map<String, Object> sorted = new TreeMap<>();
        values.forEach((name, value) -> sorted.put(name, toJson.apply(value)));
        return sorted;
    }
}
