// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.Observed;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightFinding.Severity;
import io.quorate.upgrade.plan.PreflightReport;
import io.quorate.upgrade.plan.internal.Observations;
import io.quorate.upgrade.plan.internal.TopicRiskFindings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Collects the findings of one pass of the preflight checks, and builds the report from them. {@link Preflight} creates it and hands it to
 * each group of checks.
 *
 * <p>A finding has the check, a severity, one line for each observation, and a remedy. A failed finding also carries the reason with which
 * the request overrides its check, if there is one.
 */
final class Findings {
    /** Enough lines to act on. Without a limit, a cluster with a million partitions could produce a million lines. */
    private static final int MAX_LINES = 200;

    private final Map<PreflightCheck, String> overrides;
    private final List<PreflightFinding> findings = new ArrayList<>();

    Findings(Map<PreflightCheck, String> overrides) {
        this.overrides = overrides;
    }

    void addPassed(PreflightCheck check, String... observations) {
        findings.add(new PreflightFinding(
                check, Severity.PASSED, Observations.plain(List.of(observations)), "", Optional.empty()));
    }

    /** Adds a passed finding with remarks that also hold for a healthy cluster, and therefore deserve no warning. */
    void addNote(PreflightCheck check, List<Observation> observations, String advice) {
        findings.add(new PreflightFinding(
                check, Severity.PASSED, limitLines(check, observations), advice, Optional.empty()));
    }

    void addWarning(PreflightCheck check, List<Observation> observations, String remedy) {
        findings.add(new PreflightFinding(
                check, Severity.WARNING, limitLines(check, observations), remedy, Optional.empty()));
    }

    /** Adds a finding that blocks the plan unless the request overrides the check. */
    void addFailed(PreflightCheck check, List<Observation> observations, String remedy) {
        findings.add(new PreflightFinding(
                check,
                Severity.FAILED,
                limitLines(check, observations),
                remedy,
                Optional.ofNullable(overrides.get(check))));
    }

    /** Adds a finding that blocks the plan and cannot be overridden. */
    void addImpossible(PreflightCheck check, List<Observation> observations, String remedy) {
        findings.add(new PreflightFinding(
                check, Severity.IMPOSSIBLE, limitLines(check, observations), remedy, Optional.empty()));
    }

    /** Adds a failed finding if there are observations, and otherwise a passed one. */
    void addFailedOrPassed(PreflightCheck check, List<Observation> observations, String remedy) {
        if (observations.isEmpty()) {
            addPassed(check);
        } else {
            addFailed(check, observations, remedy);
        }
    }

    /** Adds a warning if there are observations, and otherwise a passed finding. */
    void addWarningOrPassed(PreflightCheck check, List<Observation> observations, String remedy) {
        if (observations.isEmpty()) {
            addPassed(check);
        } else {
            addWarning(check, observations, remedy);
        }
    }

    /** Returns a "could not read ..." line for each gap of an observed section; none if the section is complete. */
    static List<Observation> describeGaps(Observed<?> section) {
        return section.gaps().stream().map(Observations::unread).toList();
    }

    /**
     * Cuts the observations off after {@link #MAX_LINES} lines, except for the checks that can name topics at risk, because an approver
     * must see all those topics. {@code DATA_LOSS} is such a check, but is cut off nevertheless: the facts that a plan's ticket stores are
     * derived from the lines that are kept. Each of its lines describes one loss, with all the topics affected.
     */
    private static List<Observation> limitLines(PreflightCheck check, List<Observation> observations) {
        if (observations.size() <= MAX_LINES
                || (TopicRiskFindings.namesTopicsAtRisk(check) && check != PreflightCheck.DATA_LOSS)) {
            return observations;
        }
        List<Observation> shown = new ArrayList<>(observations.subList(0, MAX_LINES));
        String omitted = Text.more(observations.size() - MAX_LINES, "");
        // Among losses, the count is a cause too: it is a term of the ticket, and so covers the causes that are left
        // out.
        shown.add(check == PreflightCheck.DATA_LOSS ? Observations.loss(omitted, "") : Observations.plain(omitted));
        return shown;
    }

    PreflightReport toReport() {
        return new PreflightReport(findings.stream()
                .sorted(java.util.Comparator.comparing(PreflightFinding::check))
                .toList());
    }
}
