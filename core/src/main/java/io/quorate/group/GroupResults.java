// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Gap;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Lines;
import io.quorate.problem.Subject;
import io.quorate.result.ChangeResult;
import io.quorate.result.CombinedResult;
import io.quorate.result.OperationResult;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;

/** Builds the results of the deletions and evictions of {@link GroupChanges}, with a step for each group, partition or member. */
final class GroupResults {
    private GroupResults() {}

    static <K> List<Gap> writeGaps(Map<K, KafkaException> failures, Function<K, Subject> subject) {
        return failures.entrySet().stream()
                .map(failure -> AdminErrors.writeGap(subject.apply(failure.getKey()), failure.getValue()))
                .toList();
    }

    /** The result of a write, in which each requested change without a failure was made. */
    static <K> CombinedResult of(Collection<K> requested, Function<K, Subject> subject, List<Gap> failures) {
        Map<Subject, OperationResult> steps = new LinkedHashMap<>();
        requested.stream().map(subject).forEach(one -> steps.put(one, ChangeResult.made(one, "Done: " + one)));
        failures.forEach(gap -> steps.put(gap.subject(), notMade(gap)));
        return new CombinedResult(describe(failures), List.copyOf(steps.values()));
    }

    /** The result of a call that has made no confirmed change. Without failures, it had nothing to do. */
    static CombinedResult ofFailures(List<Gap> failures) {
        return new CombinedResult(
                describe(failures), failures.stream().map(GroupResults::notMade).toList());
    }

    private static OperationResult notMade(Gap gap) {
        return ChangeResult.notMade("Not done: " + gap.subject() + ": " + gap.cause(), gap);
    }

    private static String describe(List<Gap> failures) {
        return failures.isEmpty()
                ? "Done."
                : failures.stream().map(gap -> notMade(gap).describe()).collect(Lines.joining());
    }
}
