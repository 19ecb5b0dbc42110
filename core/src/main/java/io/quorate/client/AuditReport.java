// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of auditing a client configuration.
 *
 * @param role the kind of client
 * @param goal the tuning goal that the configuration was audited against, such as no data loss or low latency
 * @param findings all findings, the most severe first
 * @param survival the failures that the client tolerates
 * @param unread what the audit could not read: keys with unresolved values, sources of settings, and parts of the cluster's state
 */
public record AuditReport(
        ClientRole role, ClientGoal goal, List<AuditFinding> findings, Survival survival, List<String> unread) {
    private static final int MOST_KEYS = 5;
    private static final int FIRST_KEYS = 3;

    /** Copies the lists. */
    public AuditReport {
        findings = List.copyOf(findings);
        unread = List.copyOf(unread);
    }

    /** {@return whether the audit could read everything that it checks} If not, a report without errors says nothing about the rest. */
    public boolean isComplete() {
        return unread.isEmpty();
    }

    /** {@return whether there is an error among the findings} */
    public boolean hasErrors() {
        return !errors().isEmpty();
    }

    /** {@return the findings that are errors} */
    public List<AuditFinding> errors() {
        return findings.stream()
                .filter(finding -> finding.severity() == Severity.ERROR)
                .toList();
    }

    /**
     * Throws if the report contains errors. An incomplete report has one only if its goal forbids loss, and depends on a setting that the
     * audit could not read.
     *
     * @throws ClientAuditException if there are errors; its message lists all of them
     */
    public void throwIfErrors() {
        if (hasErrors()) {
            throw new ClientAuditException(this);
        }
    }

    /** {@return human-readable text with a line for each finding and each failure scenario; it ends with a line break} */
    public String describe() {
        StringBuilder text = new StringBuilder(role.lowerCase());
        if (goal != ClientGoal.UNSTATED) {
            text.append(" (").append(goal).append(')');
        }
        text.append(": ").append(counted(Severity.ERROR, "error")).append(", ");
        text.append(counted(Severity.WARNING, "warning")).append(", ");
        text.append(counted(Severity.INFO, "note")).append(isComplete() ? "\n" : "; incomplete\n");
        lines().forEach(line -> text.append(Lines.terminated("  " + line)));
        survival.survives().forEach(one -> text.append(Lines.terminated("  survives: " + one)));
        survival.suffers().forEach(one -> text.append(Lines.terminated("  at risk:  " + one)));
        return text.toString();
    }

    /**
     * Returns a line for each finding. If more than {@code MOST_KEYS} findings without a value differ only in their keys, the first few are
     * shown and one line counts the rest, so that the report fits on a screen.
     */
    private List<String> lines() {
        Map<AuditFinding, List<String>> keys = new LinkedHashMap<>();
        for (AuditFinding one : findings) {
            boolean ofKey = one.seen().isEmpty();
            AuditFinding said =
                    ofKey ? new AuditFinding(one.rule(), one.severity(), "", "", one.reason(), one.remedy()) : one;
            keys.computeIfAbsent(said, _ -> new ArrayList<>()).add(one.key());
        }
        List<String> lines = new ArrayList<>();
        keys.forEach((said, names) -> {
            int rest = said.seen().isEmpty() && names.size() > MOST_KEYS ? names.size() - FIRST_KEYS : 0;
            for (String name : names.subList(0, names.size() - rest)) {
                lines.add(
                        new AuditFinding(said.rule(), said.severity(), name, said.seen(), said.reason(), said.remedy())
                                .describe());
            }
            if (rest > 0) {
                lines.add("%-7s %s the same for %d more, such as %s"
                        .formatted(said.severity(), said.rule(), rest, names.get(FIRST_KEYS)));
            }
        });
        return lines;
    }

    private String counted(Severity severity, String word) {
        long count = findings.stream()
                .filter(finding -> finding.severity() == severity)
                .count();
        return Text.count(count, word);
    }
}
