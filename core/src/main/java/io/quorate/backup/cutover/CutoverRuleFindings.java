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

/**
 * Collects the findings of one cutover rule, and turns them into its {@link CutoverItem}. A finding is either a violation, or something
 * that could not be verified because data was not read or the samples do not decide it.
 */
final class CutoverRuleFindings {
    private static final String DEFAULT_REMEDY = "Fix the cause and check again";

    private final CutoverRule rule;
    private final List<CutoverFinding> violations = new ArrayList<>();
    private final List<CutoverFinding> unverified = new ArrayList<>();
    private final Map<CutoverFinding, String> undecidedTopics = new HashMap<>();

    CutoverRuleFindings(CutoverRule rule) {
        this.rule = rule;
    }

    void addViolation(String subject, String seen, String remedy) {
        violations.add(new CutoverFinding(subject, seen, remedy + "."));
    }

    void addUnverified(String subject, String why) {
        addUnverified(subject, why, DEFAULT_REMEDY);
    }

    void addUnverified(String subject, String why, String remedy) {
        unverified.add(new CutoverFinding(subject, why, remedy + "."));
    }

    /**
     * Adds an unverified finding that the samples of a topic leave open, and that the caller can accept for this topic alone. Expands
     * {@code acceptUnknown} in the remedy to the call that does so.
     */
    void addUndecided(String topic, String subject, String why, String remedy) {
        addUnverified(
                subject,
                why,
                remedy.replace("acceptUnknown", "acceptUnknown(" + rule + ", \"" + topic + "\", reason)"));
        undecidedTopics.put(unverified.getLast(), topic);
    }

    /** Returns what was read of a section. Adds an unverified finding if the section is incomplete. */
    <T> Optional<T> valueOrReportGaps(String subject, Observed<T> section) {
        if (!section.isComplete()) {
            addUnverified(subject, Gaps.describe(section.gaps()));
        }
        return section.value();
    }

    /**
     * Returns the rule's result. Any violation fails the rule. Unverified findings make it unknown, unless the caller has accepted the
     * whole rule or the topic of every such finding.
     */
    CutoverItem toItem(String summaryIfPassed, Map<Scope, String> accepted) {
        if (!violations.isEmpty()) {
            List<CutoverFinding> all = new ArrayList<>(violations);
            all.addAll(unverified);
            return new CutoverItem.Failed(rule, all);
        }
        if (unverified.isEmpty()) {
            return new CutoverItem.Passed(rule, summaryIfPassed);
        }
        @Nullable String reason = accepted.get(new Scope(rule, Optional.empty()));
        List<CutoverFinding> open = unverified.stream()
                .filter(finding -> !accepted.containsKey(scope(finding)))
                .toList();
        if (reason == null && !open.isEmpty()) {
            return new CutoverItem.Unknown(rule, open);
        }
        return new CutoverItem.Accepted(
                rule,
                reason != null
                        ? reason
                        : unverified.stream()
                                .map(this::scope)
                                .map(accepted::get)
                                .distinct()
                                .collect(Collectors.joining("; ")),
                unverified.stream().map(CutoverFinding::accepted).toList());
    }

    private Scope scope(CutoverFinding finding) {
        return new Scope(rule, Optional.ofNullable(undecidedTopics.get(finding)));
    }
}
