// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** The values that were set on {@link CutoverCheck.Builder}, whose methods describe them. */
record CutoverSettings(
        TopicMapping mapping,
        Predicate<String> topics,
        Predicate<String> groups,
        Set<String> mayDiffer,
        Set<String> transactional,
        Set<String> principalsLeftOut,
        Function<String, Optional<Duration>> history,
        Duration stableFor,
        Duration repeatBudget,
        Duration rollbackAge,
        Map<Scope, String> accepted) {
    /** What is accepted as unknown: a rule for one topic, or else the whole rule. */
    record Scope(CutoverRule rule, Optional<String> topic) {}
}
