// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import io.quorate.internal.planning.PlanFacts;
import io.quorate.problem.Finding;
import io.quorate.problem.HasProblems;
import io.quorate.problem.Problem;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/**
 * The changes that an operation would make to a cluster. Planning changes nothing. Every plan implements this interface, so one piece of
 * code can show, store and approve all of them.
 *
 * <p>To apply a plan in another process, store {@link #toJson()}. In the other process, plan again with the same input and call
 * {@link #requireSameAs}. Reassignments, durability plans, offset resets and deletions depend on the state of the cluster at the time of
 * planning, so do not plan them again. Instead, pass the JSON to the {@code restorePlan} method of the API that made the plan.
 *
 * <p>Only a planner creates a plan, so that each plan has all the assumptions that {@code apply} checks. For the same reason, a plan equals
 * only itself. Compare plans with {@link #requireSameAs}. Plans are immutable and thread-safe.
 */
public interface Plan extends HasProblems {
    /**
     * {@return {@code true} unless a problem blocks the plan as a whole} An executable plan may be empty. It may also have risky changes
     * that are applied only if the caller consents to the risk.
     */
    boolean isExecutable();

    /** {@return the plan's problems, and warnings for its reviewer} */
    List<Finding> findings();

    /**
     * {@return why applying the plan would not do all that was asked} A plan that is not executable always has a problem. An executable
     * plan of topics, access, elections or a restore has one for each change that it leaves out. A consent that is passed to {@code apply} is no
     * problem of the plan; see {@link #requiredConsents()}.
     */
    @Override
    List<? extends Problem> problems();

    /**
     * {@return what planning could not check, and went on without} For example, brokers do not validate a change for a principal that may
     * not make it. The plan stays executable, because another principal may apply it.
     */
    default List<? extends Problem> unverified() {
        return List.of();
    }

    /**
     * Returns the consents that this plan lacks. Giving exactly these is enough: no change then waits for a consent, unless the cluster has
     * changed. For topics, access, policies and restores, plan again with them and those that you gave before. For the other plans, pass
     * them to {@code apply}.
     *
     * <p>A change that needs another {@code Mode}, an override of a check or {@code allowDataLossOn} is among the {@link #findings()}
     * instead, because no consent allows it.
     *
     * @return the consents, in the order of their texts; empty if the plan needs none
     */
    Set<Consent> requiredConsents();

    /** {@return a human-readable plan; large plans summarize repeated entries, which {@link #toJson()} lists in full} */
    String describe();

    /**
     * {@return the plan's ticket: a JSON object with {@code executable}, {@code fingerprint}, {@code facts}, {@code requiredConsents} and the
     * keys that {@code docs/json.md} lists}
     */
    String toJson();

    /**
     * {@return the values from which the {@link #fingerprint()} is computed} They describe the cluster, the topic ids, the changes, and the
     * values before the changes. For example, the key {@code partitions of topic orders} may have the value {@code 6 -> 12}. Secrets are
     * excluded, as are values that change with normal traffic, such as sizes and log end offsets.
     */
    SortedMap<String, String> facts();

    /**
     * {@return a SHA-256 digest of the {@link #facts()}, as 64 hexadecimal digits} The same facts give the same digest in every process,
     * and in later releases of Quorate.
     */
    default String fingerprint() {
        return PlanFacts.fingerprint(facts());
    }

    /**
     * Checks that this plan matches an approved plan. The two plans must make the same changes from the same starting values, and this plan
     * must have no new risk.
     *
     * <p>This plan may also make changes that the approved plan listed as pending. A change is pending if it was waiting for your consent
     * to a risk, or for a consumer group to stop. The approved plan showed these changes and their risks, so this check does not treat them
     * as new, although the two fingerprints differ.
     *
     * <p>These rules decide the rarer cases:
     *
     * <ul>
     *   <li>A ticket for topics may outlast a change to only one broker's default, but not if a broker then reports a default under which
     *       the plan deletes records.
     *   <li>The approved risk of changing a dynamic default also covers topics that have begun to inherit it, except for a loss by unclean
     *       election. A retention pin is approved only for the unread brokers that the ticket names.
     *   <li>A broker that is down does not matter unless it affects the change. Its configs count as the worst, which can give a cluster
     *       default a new risk.
     *   <li>If another topic has gone offline, a ticket is refused if it would clear that topic's eligible leader replicas, or turn on its
     *       unclean elections. A ticket without {@code offlineTopics} lacks this check.
     *   <li>The ticket of a restore is refused if a topic or group that matched the backup was deleted. It holds if partitions were added,
     *       and the new plan warns of the groups that would skip records in them.
     *   <li>The JSON may be reformatted, and may get a byte order mark or top-level keys of your own.
     * </ul>
     *
     * @param approvedJson the {@link #toJson()} of the approved plan
     * @throws PlanChangedException if this plan does not match the approved plan, or if a field of {@code approvedJson} other than
     *     {@code facts} was edited. The message lists the differences
     * @throws IllegalArgumentException if the text is not the JSON of a plan, or its {@code facts} no longer match its fingerprint
     */
    void requireSameAs(String approvedJson);
}
