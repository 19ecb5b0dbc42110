// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.planning;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.json.JsonWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * Writes the ticket of a plan, and decides whether an approved ticket covers a plan that was made later. A ticket is the JSON of a plan,
 * which somebody reviews and stores. Plans call this class from {@code toJson()} and {@code requireSameAs()}. Without the comparison, a
 * plan that has changed since its review would be applied as if it were approved.
 *
 * <p>The core of a ticket is its facts, pairs of subject and value ({@link PlanFacts}). A new kind of fact would change the fingerprints of
 * released tickets, so everything else that an approval depends on is stored beside the facts:
 *
 * <ul>
 * <li><em>Pending facts</em> are the additional facts that the plan would have with every consent given and the consumers stopped. The
 *     later plan may have any of them. {@link #addChangeFromMixedDefaults} stores its entries among them too.
 * <li><em>Terms</em> are the risks and options of the run. The later plan may have fewer terms, but no new one. Their words are a
 *     stored format.
 * <li>{@link Checksums} reveal edits of the other fields, except those that are only shown.
 * </ul>
 *
 * <p>An instance describes one plan: the plan to be written, or the later plan to be compared. ADR 18 has the reasons. Not thread-safe.
 */
@CanIgnoreReturnValue
public final class Approval {
    /** Stands for the current value in a pending change, as in {@code any -> 42}, if that value keeps moving until the consumers stop. */
    public static final String ANY_CURRENT_VALUE = "any";

    private static final String PENDING_FIELD = "pending";
    private static final String TERMS_FIELD = "terms";
    private static final String INHERITED_PREFIX = "inherited ";

    private final Set<String> terms = new TreeSet<>();
    private final Set<String> pendingTerms = new TreeSet<>();
    private final Map<String, String> pendingFacts = new TreeMap<>();
    private final List<BiPredicate<String, Optional<String>>> toleranceRules = new ArrayList<>();

    /** Adds risks and options of the run. A ticket covers a plan that has fewer of them, but none that has a new one. */
    public Approval addTerms(Collection<String> newTerms) {
        terms.addAll(newTerms);
        return this;
    }

    /** Adds the facts and terms that the plan would have once every consent is given and the consumers have stopped. */
    public Approval addPending(Map<String, String> facts, Collection<String> termsOnceAllowed) {
        pendingFacts.putAll(facts);
        pendingTerms.addAll(termsOnceAllowed);
        return this;
    }

    /** Adds the terms, pending facts and pending terms of another part of the same plan, but not its rules of tolerance. */
    public Approval addPart(Approval part) {
        return addTerms(part.terms).addPending(part.pendingFacts, part.pendingTerms);
    }

    /**
     * Records that a change starts from a default that differs between brokers. The change's fact shows just one of these defaults, so two
     * plans may disagree on it. A ticket still covers the change if it lists the same set of defaults and the same new value.
     */
    public Approval addChangeFromMixedDefaults(String subject, Collection<String> defaults, String newValue) {
        pendingFacts.put(INHERITED_PREFIX + subject, String.join(" or ", new TreeSet<>(defaults)) + " -> " + newValue);
        return this;
    }

    /**
     * Adds a rule that accepts differences which the run copes with. The rule gets the subject of a differing fact and its approved value,
     * which is empty if the ticket lacks the fact, and returns true to accept the difference.
     */
    public Approval tolerating(BiPredicate<String, Optional<String>> rule) {
        toleranceRules.add(rule);
        return this;
    }

    /** Accepts a differing fact if its approved value is the one in the map, which holds the facts in the wording of stored tickets. */
    public Approval toleratingEarlierWording(Map<String, String> facts) {
        return tolerating(
                (subject, approved) -> approved.isPresent() && approved.get().equals(facts.get(subject)));
    }

    /**
     * Accepts a change of a fact whose value is a list, such as the active groups {@code [a, b]}, if the approved list contains every
     * current victim, that is, every group or topic that the run would now harm.
     */
    public Approval toleratingFewerVictims(String subject, Collection<String> victims) {
        return tolerating((differingSubject, approved) -> differingSubject.equals(subject)
                && Set.copyOf(List.of(
                                approved.orElse("").replaceAll("^\\[|]$", "").split(", ", -1)))
                        .containsAll(victims)
                && approved.isPresent());
    }

    /**
     * Adds the pending facts, the terms and the checksums to the JSON that {@link PlanFacts#beginJson} began, and returns the ticket. The
     * ticket lists the pending terms among its terms, so it also covers the plan that has them.
     */
    public String writeTicket(JsonObject json) {
        Map<?, ?> facts = (Map<?, ?>) json.fields().getOrDefault("facts", Map.of());
        Map<String, String> onlyPending = new TreeMap<>(pendingFacts);
        onlyPending.keySet().removeIf(facts::containsKey);
        Set<String> allTerms = new TreeSet<>(terms);
        allTerms.addAll(pendingTerms);
        return JsonWriter.lines(withChecksums(
                json.put(PENDING_FIELD, onlyPending).put(TERMS_FIELD, allTerms).fields()));
    }

    /** Returns the fields of a stored plan, and their checksums. */
    public static Map<String, Object> withChecksums(Map<String, Object> fields) {
        Map<String, Object> all = new LinkedHashMap<>(fields);
        all.put(Checksums.FIELD_NAME, Checksums.computeByField(fields));
        return all;
    }

    /** Returns a clause for each field that differs from its checksum; none for a plan of a release that wrote no checksums. */
    public static List<String> describeEditedFields(String json) {
        return StoredPlanJson.read(json, Checksums::describeEditedFields);
    }

    /** Returns why the ticket does not cover a plan with these facts; empty if it does. */
    public List<String> differences(SortedMap<String, String> facts, String ticket) {
        return differences(facts, facts, ticket);
    }

    /**
     * Returns why the ticket does not cover a plan whose facts hide secret values; empty if it does. First replaces each approved value
     * that is equivalent to the current one by the current one, then compares the facts. Checksums and terms are checked only if the facts
     * agree.
     *
     * @param facts the facts of the current plan
     * @param unhiddenFacts the same facts with nothing hidden, as a stored ticket may have them
     */
    public List<String> differences(SortedMap<String, String> facts, Map<String, String> unhiddenFacts, String ticket) {
        return StoredPlanJson.read(ticket, stored -> {
            SortedMap<String, String> approved = stored.facts();
            // A stored ticket may have in plain text a value that the current plan hides. Such a value counts
            // as equal if it matches the current value before hiding.
            approved.replaceAll((subject, value) ->
                    value.equals(unhiddenFacts.get(subject)) ? facts.getOrDefault(subject, value) : value);
            Map<String, String> approvedPending = stored.stringMap(PENDING_FIELD);
            // A pending fact of the ticket joins the approved facts if the current plan has its subject and the
            // approved facts do not. Its value must still match, but "any -> X" matches every change to X.
            approvedPending.forEach((subject, value) -> {
                String currentValue = facts.get(subject);
                if (currentValue != null) {
                    boolean matchesChangeFromAny = value.startsWith(ANY_CURRENT_VALUE + " -> ")
                            && currentValue.endsWith(value.substring(ANY_CURRENT_VALUE.length()));
                    approved.putIfAbsent(subject, matchesChangeFromAny ? currentValue : value);
                }
            });
            // A change from defaults that differ between brokers counts as equal if the ticket and the current plan
            // list the same defaults and the same new value.
            approved.replaceAll((subject, value) -> {
                String mixedDefaultsChange = pendingFacts.get(INHERITED_PREFIX + subject);
                return mixedDefaultsChange != null
                                && mixedDefaultsChange.equals(approvedPending.get(INHERITED_PREFIX + subject))
                        ? facts.getOrDefault(subject, value)
                        : value;
            });
            List<String> differences = PlanFacts.differences(
                    approved,
                    facts,
                    subject -> toleranceRules.stream()
                            .anyMatch(rule -> rule.test(subject, Optional.ofNullable(approved.get(subject)))));
            return differences.isEmpty() ? differencesBesideFacts(stored) : differences;
        });
    }

    /** Describes the edited fields of the ticket or, if there are none, the terms of the current plan that the ticket lacks. */
    private List<String> differencesBesideFacts(StoredPlanJson stored) {
        if (!stored.get(Checksums.FIELD_NAME).isPresent()) {
            // A ticket without checksums has no terms either. Terms without checksums therefore show an edit.
            return stored.get(TERMS_FIELD).isPresent()
                    ? List.of("checksums: removed after the plan was made")
                    : List.of();
        }
        List<String> edits = Checksums.describeEditedFields(stored);
        if (!edits.isEmpty()) {
            return edits;
        }
        Set<String> approvedTerms = new HashSet<>(stored.list(TERMS_FIELD, String.class, JsonTree::text));
        return terms.stream()
                .filter(term -> !approvedTerms.contains(term))
                .map(term -> term + ": not in the approved plan")
                .toList();
    }
}
