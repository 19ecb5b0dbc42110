// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import io.quorate.internal.Approval;
import io.quorate.internal.PlanFacts;
import java.util.List;
import java.util.SortedMap;

/**
 * The changes that an operation would make to a cluster. Planning changes nothing. Every plan implements this interface, so one piece of
 * code can show, store and approve all of them.
 *
 * <p>To apply a plan in another process, store {@link #toJson()}. In the other process, plan again with the same input and call
 * {@link #requireSameAs}. Reassignments, durability plans, offset resets and deletions depend on the moment of planning, so do not plan
 * them again: pass the JSON to the {@code restorePlan} method of the API that made the plan.
 */
public interface Plan {
    /** {@return whether no problem blocks the plan as a whole; an executable plan may be empty, or still need consent} */
    boolean isExecutable();

    /** {@return the plan's problems, and warnings for its reviewer} */
    List<Finding> findings();

    /** {@return a human-readable plan; large plans summarize repeated entries, which {@link #toJson()} lists in full} */
    String describe();

    /** {@return a JSON object with {@code executable}, {@code fingerprint}, {@code facts} and the keys that {@code docs/json.md} lists} */
    String toJson();

    /**
     * Returns the facts that the fingerprint covers: the cluster, the ids of the topics, the changes, and the values that they start from.
     * Secrets are excluded, as are values that change with normal traffic, such as sizes and log end offsets.
     *
     * @return the values by subject, for example the key {@code partitions of topic orders} with the value {@code 6 -> 12}
     */
    SortedMap<String, String> facts();

    /**
     * {@return a SHA-256 digest of the {@link #facts()}, as 64 hexadecimal digits; the same facts give the same digest in every process and
     * later release}
     */
    default String fingerprint() {
        return PlanFacts.fingerprint(facts());
    }

    /**
     * Checks that this plan makes the same changes, from the same values, as one that was approved, and has no new risk. This plan may also
     * make changes that the approved plan left out only for lack of consent, or because consumers were running; its fingerprint then
     * differs.
     *
     * @param approvedJson the {@link #toJson()} of the approved plan
     * @throws PlanChangedException if this plan does not match the approved plan, or the JSON was edited; the message lists the differences
     * @throws IllegalArgumentException if the text is not the JSON of a plan, or its facts were edited
     */
    default void requireSameAs(String approvedJson) {
        PlanChangedException.throwIfAny(new Approval().differences(facts(), approvedJson));
    }
}
