// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.backup.cutover.CutoverSettings.Scope;
import io.quorate.cluster.Observed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What a rule finds: what is wrong, and what nobody could read. Both at once, and all of it. */
final class Findings {
    private static final String LOOK_AGAIN = "Fix the cause and check again";

    private final CutoverRule rule;
    private final List<CutoverFinding> wrong = new ArrayList<>();
    private final List<CutoverFinding> unread = new ArrayList<>();
    private final Map<CutoverFinding, String> undecidedTopics = new HashMap<>();

    Findings(CutoverRule rule) {
        this.rule = rule;
    }

    void wrong(String subject, String seen, String remedy) {
        wrong.add(new CutoverFinding(subject, seen, remedy + "."));
    }

    void unread(String subject, String why) {
        unread(subject, why, LOOK_AGAIN);
    }

    void unread(String subject, String why, String remedy) {
        unread.add(new CutoverFinding(subject, why, remedy + "."));
    }

    /** What the samples of a topic leave open. The remedy's {@code acceptUnknown} gets the arguments that accept this topic alone. */
    void undecided(String topic, String subject, String why, String remedy) {
        unread(subject, why, remedy.replace("acceptUnknown", "acceptUnknown(" + rule + ", \"" + topic + "\", reason)"));
        undecidedTopics.put(unread.get(unread.size() - 1), topic);
    }

    /** What was read of a section; what was not is found to be unread. */
    <T> Optional<T> read(String subject, Observed<T> section) {
        if (!section.isComplete()) {
            unread(subject, Gaps.describe(section.gaps()));
        }
        return section.value();
    }

    CutoverItem item(String seenWhenKept, Map<Scope, String> accepted) {
        if (!wrong.isEmpty()) {
            List<CutoverFinding> all = new ArrayList<>(wrong);
            all.addAll(unread);
            return new CutoverItem.Failed(rule, all);
        }
        if (unread.isEmpty()) {
            return new CutoverItem.Passed(rule, seenWhenKept);
        }
        @Nullable String reason = accepted.get(new Scope(rule, Optional.empty()));
        List<CutoverFinding> open = unread.stream()
                .filter(finding -> !accepted.containsKey(scope(finding)))
                .toList();
        if (reason == null && !open.isEmpty()) {
            return new CutoverItem.Unknown(rule, open);
        }
        return new CutoverItem.Accepted(
                rule,
                reason != null
                        ? reason
                        : unread.stream()
                                .map(this::scope)
                                .map(accepted::get)
                                .distinct()
                                .collect(Collectors.joining("; ")),
                unread.stream().map(CutoverFinding::accepted).toList());
    }

    private Scope scope(CutoverFinding finding) {
        return new Scope(rule, Optional.ofNullable(undecidedTopics.get(finding)));
    }
}
