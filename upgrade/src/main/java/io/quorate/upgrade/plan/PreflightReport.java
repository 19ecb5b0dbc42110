// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.ReadableTimes;
import io.quorate.problem.Reason;
import java.util.List;

/**
 * The results of the preflight checks, which run before an upgrade, a rolling restart or a migration starts.
 *
 * @param findings one finding for each check that was made, in the order of {@link PreflightCheck}
 */
public record PreflightReport(List<PreflightFinding> findings) {
    /** Copies the findings. */
    public PreflightReport {
        findings = List.copyOf(findings);
    }

    /** {@return whether the upgrade may start, which is true if no finding blocks it} */
    public boolean isPassed() {
        return findings.stream().noneMatch(PreflightFinding::blocks);
    }

    /** {@return the findings that block the plan} */
    public List<PreflightFinding> blocking() {
        return findings.stream().filter(PreflightFinding::blocks).toList();
    }

    /** {@return what the checks could not read, as far as that does not block the plan} */
    public List<Reason> unverified() {
        return findings.stream()
                .flatMap(finding -> finding.unverified().stream())
                .distinct()
                .toList();
    }

    /** {@return the findings that would have blocked the plan but were overridden} Use this list for auditing. */
    public List<PreflightFinding> overridden() {
        return findings.stream().filter(found -> found.override().isPresent()).toList();
    }

    /** {@return the report as human-readable text, with a line for each finding, including passed checks} */
    public String describe() {
        return ReadableTimes.addTo(
                findings.stream().map(PreflightFinding::describe).collect(Lines.joiningBlocks()));
    }

    /** {@return the report as a JSON object with {@code passed} and {@code findings}} See {@code docs/json.md}. */
    public String toJson() {
        return JsonWriter.lines(JsonObject.of("passed", isPassed())
                .put(
                        "findings",
                        JsonParts.array(
                                findings,
                                finding -> JsonObject.of(
                                                "check", finding.check().name())
                                        .put("severity", finding.severity().name())
                                        .put("blocks", finding.blocks())
                                        .put("saw", finding.saw())
                                        .put("remedy", finding.remedy())
                                        .put("override", finding.override()))));
    }
}
