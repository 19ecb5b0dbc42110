// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.result.Consent;
import io.quorate.topic.Risk;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Collects the steps, warnings, kept items and accepted risks of a restore plan, while {@link RestorePlanner} runs the rules of each
 * section.
 */
final class Steps {
    static final String READ_ACCESS_REMEDY = "make sure that the principal can read it, and plan again";

    private final List<RestoreStep> steps = new ArrayList<>();
    private final List<String> kept = new ArrayList<>();
    private final List<RestoreWarning> warnings = new ArrayList<>();
    private final List<String> terms = new ArrayList<>();
    private final List<RestoreStep.CommitOffsets> afterStop = new ArrayList<>();
    private final Map<String, List<String>> offlineTopics = new TreeMap<>();
    private final List<String> riskyAccess = new ArrayList<>();
    private final List<Consent> lackingConsents = new ArrayList<>();
    private final RestoreOptions options;

    Steps(RestoreOptions options) {
        this.options = options;
    }

    void add(RestoreStep step) {
        steps.add(step);
    }

    void addSame(RestoreItem item) {
        steps.add(new RestoreStep.Same(item));
    }

    void refuse(RestoreItem item, Problem.Kind kind, String reason, String remedy) {
        refuse(item, Reason.of(kind, item.subject(), reason), remedy);
    }

    /** Refuses an item because of something that could not be read. */
    void refuse(RestoreItem item, Gap unread, String reason, String remedy) {
        refuse(item, unread.withMessage(reason).about(item.subject()), remedy);
    }

    void refuse(RestoreItem item, Reason reason, String remedy) {
        if (options.skips(item)) {
            addSkipped(item, reason);
        } else {
            String skip =
                    "; to restore the rest without it, use RestoreOptions.Builder.skipIfRefused(" + literal(item) + ")";
            steps.add(new RestoreStep.Refused(item, reason, remedy + skip));
        }
    }

    void addSkipped(RestoreItem item, Reason refusal) {
        steps.add(new RestoreStep.NotPossible(item, refusal.withMessage("skipped as requested: " + refusal.message())));
    }

    /** Records the consents that a step lacks, unless the options skip that step, and returns its remedy. */
    String askForConsent(RestoreItem item, List<Risk> risks) {
        if (!options.skips(item)) {
            Set<Risk> accepted = options.acceptedRisks(item);
            risks.stream()
                    .filter(risk -> risk.canBeConsentedTo() && !accepted.contains(risk))
                    .forEach(risk -> lackingConsents.add(Consent.of(item.subject(), risk)));
        }
        return consentRemedy(item, risks);
    }

    /** The remedy that names a consent. Use {@link #askForConsent} if a write waits for it. */
    static String consentRemedy(RestoreItem item, List<Risk> risks) {
        return "to accept that, use RestoreOptions.Builder.consent(" + literal(item)
                + risks.stream().map(risk -> ", Risk." + risk.name()).collect(Collectors.joining()) + ")";
    }

    List<Consent> lackingConsents() {
        return lackingConsents;
    }

    private static String literal(RestoreItem item) {
        return '"' + item.subject().text().replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    void addNotPossible(RestoreItem item, String reason) {
        steps.add(new RestoreStep.NotPossible(item, Reason.of(Problem.Kind.UNSUPPORTED, item.subject(), reason)));
    }

    /** Lists something that the restore leaves as it is at the target. */
    void keep(String what) {
        kept.add(what);
    }

    /** Lists a topic or group that only the target has. A restore that is limited to named topics and groups does not list these. */
    void keepUnlessLimited(String what) {
        if (options.selection().isEmpty()) {
            keep(what);
        }
    }

    /**
     * Returns a section's content in the backup, and adds a {@code NotPossible} step for each of its gaps. A feature that the backed-up
     * cluster did not support is not reported, because there was nothing to save.
     */
    <T> Optional<T> savedOrReportGaps(RestoreSection section, Observed<T> saved) {
        for (Gap gap : saved.gaps()) {
            if (gap.category() != Gap.Category.UNSUPPORTED || gap.needsNewerClient()) {
                steps.add(new RestoreStep.NotPossible(
                        new RestoreItem.Other(section, gap.subject()),
                        gap.withMessage("not in the backup: " + gap.category() + " (" + gap.cause() + ")")));
            }
        }
        return saved.value();
    }

    /** Returns a section's content at the target. If none of it could be read, adds a refusal of the whole section. */
    <T> Optional<T> observedOrRefuse(RestoreSection section, Observed<T> seen) {
        if (seen.value().isEmpty()) {
            Gap gap = seen.gaps().getFirst();
            String all = section.name().toLowerCase(Locale.ROOT);
            refuse(new RestoreItem.Other(section, all), gap, gap.describe(), remedy(gap));
        }
        return seen.value();
    }

    private static String remedy(Gap gap) {
        if (gap.needsNewerClient()) {
            return "restore with a newer kafka-clients, or exclude the section";
        }
        return gap.category() == Gap.Category.UNSUPPORTED
                ? "enable it at the target, or exclude the section"
                : READ_ACCESS_REMEDY;
    }

    /**
     * For an item that was not found at the target, returns whether it is certainly absent. If the target was read only in part, the item
     * may exist, so this method adds a refusal and returns false.
     */
    boolean confirmAbsentOrRefuse(RestoreItem item, Observed<?> seen) {
        if (seen.isComplete()) {
            return true;
        }
        Gap gap = seen.gaps().getFirst();
        refuse(
                item,
                gap,
                "it may exist, because the target could be read only in part: " + gap.describe(),
                READ_ACCESS_REMEDY);
        return false;
    }

    List<RestoreStep> steps() {
        return steps;
    }

    List<String> kept() {
        return kept;
    }

    /** A consequence of a step that needs no consent of its own. */
    void warn(RestoreItem item, String warning) {
        warn(new RestoreWarning(item, RestoreWarning.Kind.OTHER, warning, Optional.empty()));
    }

    void warn(RestoreWarning warning) {
        warnings.add(warning);
    }

    List<RestoreWarning> warnings() {
        return List.copyOf(warnings);
    }

    /** Records the risks that the caller has accepted for an item, as terms of the plan's approval. */
    void addAcceptedRisks(RestoreItem item, List<Risk> risks) {
        risks.forEach(risk -> terms.add("risk " + risk.name() + " for " + item.subject()));
    }

    /** Records a broker whose unread file a retention pin overrides, as a term, so that a ticket covers no other broker. */
    void addBlindlyPinnedBroker(int nodeId) {
        terms.add("risk " + Risk.DATA_LOSS.name() + " for the retention pin on broker " + nodeId);
    }

    /** Records the offline topics that a config write may cost records, whether or not it has its consent. */
    void putOfflineTopics(RestoreItem item, List<String> topics) {
        offlineTopics.put(item.subject().text(), topics);
    }

    Map<String, List<String>> offlineTopics() {
        return offlineTopics;
    }

    /**
     * Records an ACL or a quota that may deny or throttle running clients, whether or not it has its consent. That depends on the rest of the
     * cluster, so a ticket lists it. What a step grants is in its facts already.
     */
    void addRiskyAccess(RestoreItem item) {
        riskyAccess.add(item.subject().text());
    }

    List<String> riskyAccess() {
        return riskyAccess;
    }

    List<String> terms() {
        return terms;
    }

    /** The commits that are refused only because their groups have members. */
    List<RestoreStep.CommitOffsets> commitsAwaitingStop() {
        return afterStop;
    }
}
