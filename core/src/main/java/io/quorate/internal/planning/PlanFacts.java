// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.planning;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.internal.document.JsonObject;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.jspecify.annotations.Nullable;

/**
 * Collects the facts of a plan, computes their fingerprint, and describes how the facts of two plans differ. A fact is a subject with a
 * value, and the value of a change has the form {@code old -> new}. Each kind of plan builds its facts with this class. They are stored in
 * the plan's ticket (its JSON), and {@link Approval} later compares them with the facts of a new plan.
 *
 * <p>Subjects and values are a stored format: changing a word changes the fingerprints, and tickets that are already approved would be
 * refused. So they never come from {@code describe()}.
 */
public final class PlanFacts {
    private static final String NONE = "none";
    private static final String ARROW = " -> ";

    /**
     * The subjects of context facts. Such a fact changes nothing; a plan has it only because one of its changes involves that topic or
     * broker.
     */
    private static final Pattern CONTEXT_SUBJECT =
            Pattern.compile("id of topic .*|broker \\d+|min\\.insync\\.replicas of topic .*");

    /** Matches a subject that is about a topic (named by group 1) or about a partition (whose topic is group 2). */
    private static final Pattern TOPIC_SUBJECT = Pattern.compile(
            "\\S+ of topic (\\S+)|(?:replicas of|order of|log dir of|goal for) (\\S+)-\\d+(?: on broker \\d+)?");

    private final SortedMap<String, String> facts = new TreeMap<>();

    public PlanFacts(String kind, String clusterId) {
        facts.put("plan", kind);
        facts.put("cluster", clusterId);
    }

    public SortedMap<String, String> toMap() {
        return Collections.unmodifiableSortedMap(facts);
    }

    @CanIgnoreReturnValue
    public PlanFacts put(String subject, Object value) {
        facts.put(subject, formatValue(value));
        return this;
    }

    @CanIgnoreReturnValue
    public PlanFacts putChange(String subject, @Nullable Object from, @Nullable Object to) {
        return put(subject, formatValue(from) + ARROW + formatValue(to));
    }

    @CanIgnoreReturnValue
    public PlanFacts putTopicId(String name, Uuid id) {
        return put("id of topic " + name, id);
    }

    @CanIgnoreReturnValue
    public PlanFacts putAcl(AclBinding acl, String action) {
        var entry = acl.entry();
        var resource = acl.pattern();
        return put(
                "ACL " + entry.permissionType() + " " + entry.principal() + " from " + entry.host() + " to "
                        + entry.operation() + " " + resource.resourceType() + " " + resource.patternType() + " "
                        + resource.name(),
                action);
    }

    /** Adds the change of a quota. The entity maps each type, such as user, to a name, or to empty for the default entity. */
    @CanIgnoreReturnValue
    public PlanFacts putQuotaChange(
            Map<String, Optional<String>> entity, String key, @Nullable Object from, Object to) {
        Map<String, String> names = new TreeMap<>();
        entity.forEach((type, name) ->
                names.put(type, name.map(entityName -> '"' + entityName + '"').orElse("default")));
        return putChange(key + " of " + names, from, to);
    }

    /** Formats a value so that equal values give equal text: sets and maps are sorted, and an absent value is "none". */
    private static String formatValue(@Nullable Object value) {
        return switch (value) {
            case null -> NONE;
            case Optional<?> optional -> formatValue(optional.orElse(null));
            case OptionalLong number -> number.isPresent() ? String.valueOf(number.getAsLong()) : NONE;
            case Double number -> formatDecimal(number);
            case Set<?> set -> new TreeSet<>(set).toString();
            case Map<?, ?> map -> new TreeMap<>(map).toString();
            default -> value.toString();
        };
    }

    /** Formats a number with up to 15 significant digits, alike on every JDK. The text of {@code Double.toString} changed with JDK 19. */
    public static String formatDecimal(double number) {
        return Double.isFinite(number)
                ? new BigDecimal(number, new MathContext(15))
                        .stripTrailingZeros()
                        .toPlainString()
                : String.valueOf(number);
    }

    /** Begins the JSON of a plan. */
    public static JsonObject beginJson(boolean executable, SortedMap<String, String> facts) {
        return JsonObject.of("executable", executable)
                .put("fingerprint", fingerprint(facts))
                .put("facts", facts);
    }

    /** Returns the SHA-256 of the facts. Each subject and value is preceded by its length, so that their boundaries are unambiguous. */
    public static String fingerprint(SortedMap<String, String> facts) {
        MessageDigest digest = sha256();
        facts.forEach((subject, value) -> digest.update(
                (subject.length() + ":" + subject + value.length() + ":" + value).getBytes(StandardCharsets.UTF_8)));
        return HexFormat.of().formatHex(digest.digest());
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }

    /** Returns the topic that a fact of a reassignment or a durability plan is about; empty if the subject names none. */
    public static Optional<String> topicOf(String subject) {
        Matcher matcher = TOPIC_SUBJECT.matcher(subject);
        return matcher.matches()
                ? Optional.ofNullable(matcher.group(matcher.group(1) == null ? 2 : 1))
                : Optional.empty();
    }

    /**
     * Returns a clause for each fact that was changed, removed or added since the approval, except for tolerated subjects. A context fact
     * that only one of the plans has comes and goes with a change that is reported anyway, so it is reported only if nothing else differs.
     */
    static List<String> differences(
            SortedMap<String, String> approved, SortedMap<String, String> currentFacts, Predicate<String> isTolerated) {
        List<String> differences = new ArrayList<>();
        List<String> contextDifferences = new ArrayList<>();
        approved.forEach((subject, value) -> {
            String current = currentFacts.get(subject);
            if (value.equals(current) || isTolerated.test(subject)) {
                return;
            }
            if (current == null) {
                (isContext(subject, value) ? contextDifferences : differences)
                        .add(subject + ": approved " + value + ", now not in the plan"
                                + (isChange(value) ? " (already applied, or no longer possible)" : ""));
            } else {
                differences.add(subject + ": approved " + value + ", now " + current);
            }
        });
        currentFacts.forEach((subject, value) -> {
            if (!approved.containsKey(subject) && !isTolerated.test(subject)) {
                (isContext(subject, value) ? contextDifferences : differences)
                        .add(subject + ": not in the approved plan, now " + value);
            }
        });
        return differences.isEmpty() ? contextDifferences : differences;
    }

    /** Whether the value of a fact is that of a change, and not one of its context. */
    public static boolean isChange(String value) {
        return value.contains(ARROW);
    }

    private static boolean isContext(String subject, String value) {
        return !isChange(value) && CONTEXT_SUBJECT.matcher(subject).matches();
    }
}
