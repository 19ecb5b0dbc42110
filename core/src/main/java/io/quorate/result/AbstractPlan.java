// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.PlanFacts;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/**
 * What all of Quorate's plans share: how a ticket is written, and how a plan is compared with one. Program against {@link Plan}. Only
 * Quorate's own plans extend this class.
 */
public abstract class AbstractPlan implements Plan {
    /** For Quorate's own plans. */
    protected AbstractPlan() {}

    @Override
    public final Set<Consent> requiredConsents() {
        return Collections.unmodifiableSet(new LinkedHashSet<Consent>(findMissingConsents().stream()
                .sorted(Comparator.comparing(Consent::text))
                .toList()));
    }

    @Override
    public final String toJson() {
        SortedMap<String, String> facts = facts();
        return approval()
                .writeTicket(addDetails(PlanFacts.beginJson(isExecutable(), facts)
                                .put(
                                        "requiredConsents",
                                        JsonParts.array(
                                                requiredConsents(),
                                                consent -> JsonObject.of(
                                                                "subject",
                                                                consent.subject()
                                                                        .text())
                                                        .put("risk", consent.risk())
                                                        .put("text", consent.text()))))
                        .put(JsonParts.TYPED_PROBLEMS, JsonParts.problems(problems())));
    }

    @Override
    public final void requireSameAs(String approvedJson) {
        PlanChangedException.throwIfAny(differencesFrom(approvedJson));
        PlanChangedException.throwIfAny(differencesInDetails(approvedJson));
    }

    /** {@return the same text as {@link #describe()}} */
    @Override
    public final String toString() {
        return describe();
    }

    /** {@return the consents that the plan lacks, in any order, and possibly repeated} */
    protected Collection<? extends Consent> findMissingConsents() {
        return List.of();
    }

    /**
     * Adds the keys of this kind of plan to its ticket.
     *
     * @param json the keys that every ticket begins with
     * @return the same object
     */
    protected abstract JsonObject addDetails(JsonObject json);

    /** {@return a new object with the terms and the pending facts of the ticket} */
    protected Approval approval() {
        return new Approval();
    }

    /**
     * {@return the approval of a plan that is part of another}
     *
     * @param part that plan
     */
    protected static Approval approvalOf(AbstractPlan part) {
        return part.approval();
    }

    /**
     * {@return why the facts, the checksums and the terms of a ticket do not cover this plan; empty if they do}
     *
     * @param approvedJson the ticket
     */
    protected List<String> differencesFrom(String approvedJson) {
        return approval().differences(facts(), approvedJson);
    }

    /**
     * {@return the risks that a ticket does not cover although its facts and terms agree} A risk is compared here if making it a term would
     * void the tickets that were written without it.
     *
     * @param approvedJson the ticket
     */
    protected List<String> differencesInDetails(String approvedJson) {
        return List.of();
    }
}
