// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.internal.text.Text;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Handles the findings that name topics which may lose records or availability. An approver must see each different line of them,
 * so a plan's text and report merge similar lines instead of cutting the list short. Tickets and runs use the causes of losses to tell
 * whether a loss is one that the plan showed.
 */
public final class TopicRiskFindings {
    /** The most topics that one line names when it is shown. The rest are only counted. */
    public static final int MAX_NAMED_TOPICS = 100;

    private TopicRiskFindings() {}

    /** Whether the findings of this check can name topics at risk. */
    public static boolean namesTopicsAtRisk(PreflightCheck check) {
        return switch (check) {
            case DATA_LOSS, CLIENT_BREAK, CONFIGS, NEXT_START, REDUNDANCY, UNCLEAN_ELECTION -> true;
            default -> false;
        };
    }

    /** Merges lines of the form "TOPIC has ..." that differ only in the topic. */
    public static List<String> mergeSimilarLines(List<Observation> observations) {
        Map<String, List<String>> topicsByText = new LinkedHashMap<>();
        for (Observation observation : observations.stream().distinct().toList()) {
            // A line of another type gets an empty topic, and so stays as it is.
            if (observation.type() == Observation.Type.OF_TOPIC) {
                topicsByText
                        .computeIfAbsent(" " + observation.text(), _ -> new ArrayList<>())
                        .addAll(observation.topics());
            } else {
                topicsByText.putIfAbsent(observation.line(), List.of(""));
            }
        }
        List<String> merged = new ArrayList<>();
        topicsByText.forEach((text, names) ->
                merged.add((names.size() > 1 ? "each of " : "") + Text.list(names, MAX_NAMED_TOPICS) + text));
        return merged;
    }

    /** Returns the {@linkplain Observation#lossCause() cause of the loss} on a broker whose storage does not survive its restart. */
    public static String onlyCopyLossCause(int broker) {
        return "the restart of broker " + broker + " discards the only copy of its records";
    }

    /** Returns the cause of each loss that a plan shows. */
    public static List<String> lossCauses(PreflightReport report) {
        return report.findings().stream()
                .filter(finding -> finding.check() == PreflightCheck.DATA_LOSS)
                .flatMap(finding -> finding.observations().stream())
                .flatMap(observation -> observation.lossCause().stream())
                .toList();
    }
}
