// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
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
 * Writes the ticket of a plan, and decides whether a ticket covers a plan. Released fingerprints fix the facts, so what else an approval
 * rests on is stored beside them: pending facts, terms and checksums. The words of terms are a stored format. Not thread-safe.
 */
@CanIgnoreReturnValue
public final class Approval {
    /** The start of a pending change whose current value moves until consumers stop. */
    public static final String ANY = "any";

    private static final String PENDING = "pending";
    private static final String TERMS = "terms";
    private static final String INHERITED = "inherited ";

    private final Set<String> terms = new TreeSet<>();
    private final Set<String> pendingTerms = new TreeSet<>();
    private final Map<String, String> pending = new TreeMap<>();
    private final List<BiPredicate<String, Optional<String>>> harmless = new ArrayList<>();

    /** Adds risks and options of the run. A ticket covers a plan that has fewer of them, but none that has a new one. */
    public Approval terms(Collection<String> more) {
        terms.addAll(more);
        return this;
    }

    /** Adds the facts and terms that the plan has once every consent is given, and the consumers have stopped. */
    public Approval onceAllowed(Map<String, String> facts, Collection<String> itsTerms) {
        pending.putAll(facts);
        pendingTerms.addAll(itsTerms);
        return this;
    }

    /** Adds the terms and the pending facts of another part of the same plan. */
    public Approval and(Approval part) {
        return terms(part.terms).onceAllowed(part.pending, part.pendingTerms);
    }

    /**
     * Notes that a change starts from defaults that differ between brokers, so that its fact shows any one of them. A ticket covers the
     * change if it lists the same defaults and the same new value.
     */
    public Approval fromDefaults(String subject, Collection<String> defaults, String to) {
        pending.put(INHERITED + subject, String.join(" or ", new TreeSet<>(defaults)) + " -> " + to);
        return this;
    }

    /** Accepts the differences that the run copes with. The test gets the subject, and its approved value. */
    public Approval tolerating(BiPredicate<String, Optional<String>> difference) {
        harmless.add(difference);
        return this;
    }

    /** Accepts each fact in the words that an earlier release had for the same plan. */
    public Approval toleratingEarlier(Map<String, String> facts) {
        return tolerating(
                (subject, approved) -> approved.isPresent() && approved.get().equals(facts.get(subject)));
    }

    /** Accepts that a fact which lists victims now lists only some of them. */
    public Approval toleratingFewer(String subject, Collection<String> victims) {
        return tolerating((differing, approved) -> differing.equals(subject)
                && Set.copyOf(List.of(
                                approved.orElse("").replaceAll("^\\[|]$", "").split(", ", -1)))
                        .containsAll(victims)
                && approved.isPresent());
    }

    /** Completes the JSON that {@link PlanFacts#json} began. */
    public String write(JsonObject json) {
        Map<?, ?> facts = (Map<?, ?>) json.fields().getOrDefault("facts", Map.of());
        Map<String, String> further = new TreeMap<>(pending);
        further.keySet().removeIf(facts::containsKey);
        Set<String> all = new TreeSet<>(terms);
        all.addAll(pendingTerms);
        return JsonWriter.lines(
                withChecksums(json.put(PENDING, further).put(TERMS, all).fields()));
    }

    /** Returns the fields of a stored plan, and their checksums. */
    public static Map<String, Object> withChecksums(Map<String, Object> fields) {
        Map<String, Object> all = new LinkedHashMap<>(fields);
        all.put(Checksums.KEY, Checksums.of(fields));
        return all;
    }

    /** Returns a clause for each field that was edited; none for a plan of a release that wrote no checksums. */
    public static List<String> edits(String json) {
        return StoredJson.read(json, Checksums::edits);
    }

    /** Returns why the ticket does not cover a plan with these facts; empty if it does. */
    public List<String> differences(SortedMap<String, String> facts, String ticket) {
        return differences(facts, facts, ticket);
    }

    /** The same for a plan that hides values, which an earlier release may have written as they are in {@code plain}. */
    public List<String> differences(SortedMap<String, String> facts, Map<String, String> plain, String ticket) {
        return StoredJson.read(ticket, stored -> {
            SortedMap<String, String> approved = stored.facts();
            approved.replaceAll(
                    (subject, value) -> value.equals(plain.get(subject)) ? facts.getOrDefault(subject, value) : value);
            Map<String, String> filed = stored.texts(PENDING);
            filed.forEach((subject, value) -> {
                String now = facts.get(subject);
                if (now != null) {
                    boolean fromAny = value.startsWith(ANY + " -> ") && now.endsWith(value.substring(ANY.length()));
                    approved.putIfAbsent(subject, fromAny ? now : value);
                }
            });
            approved.replaceAll((subject, value) -> {
                String change = pending.get(INHERITED + subject);
                return change != null && change.equals(filed.get(INHERITED + subject))
                        ? facts.getOrDefault(subject, value)
                        : value;
            });
            List<String> differences = PlanFacts.differences(approved, facts, subject -> harmless.stream()
                    .anyMatch(rule -> rule.test(subject, Optional.ofNullable(approved.get(subject)))));
            return differences.isEmpty() ? besideFacts(stored) : differences;
        });
    }

    private List<String> besideFacts(StoredJson stored) {
        if (!stored.get(Checksums.KEY).isThere()) {
            // Earlier releases wrote neither.
            return stored.get(TERMS).isThere() ? List.of("checksums: removed after the plan was made") : List.of();
        }
        List<String> edits = Checksums.edits(stored);
        if (!edits.isEmpty()) {
            return edits;
        }
        Set<String> approved = new HashSet<>(stored.list(TERMS, String.class, JsonTree::text));
        return terms.stream()
                .filter(term -> !approved.contains(term))
                .map(term -> term + ": not in the approved plan")
                .toList();
    }
}
