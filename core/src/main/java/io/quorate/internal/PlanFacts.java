// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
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
 * Collects the facts of a plan. Subjects and values are a stored format: changing a word changes fingerprints, which refuses every approved
 * plan. So they never come from {@code describe()}.
 */
public final class PlanFacts {
    private static final String NONE = "none";
    private static final String ARROW = " -> ";

    /** Facts that a plan has only because of one of its changes. */
    private static final Pattern CONTEXT =
            Pattern.compile("id of topic .*|broker \\d+|min\\.insync\\.replicas of topic .*");

    private static final Pattern OF_TOPIC = Pattern.compile(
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
        facts.put(subject, text(value));
        return this;
    }

    @CanIgnoreReturnValue
    public PlanFacts change(String subject, @Nullable Object from, @Nullable Object to) {
        return put(subject, text(from) + ARROW + text(to));
    }

    @CanIgnoreReturnValue
    public PlanFacts topic(String name, Uuid id) {
        return put("id of topic " + name, id);
    }

    @CanIgnoreReturnValue
    public PlanFacts acl(AclBinding acl, String action) {
        var entry = acl.entry();
        var on = acl.pattern();
        return put(
                "ACL " + entry.permissionType() + " " + entry.principal() + " from " + entry.host() + " to "
                        + entry.operation() + " " + on.resourceType() + " " + on.patternType() + " " + on.name(),
                action);
    }

    @CanIgnoreReturnValue
    public PlanFacts quota(Map<String, Optional<String>> entity, String key, @Nullable Object from, Object to) {
        Map<String, String> names = new TreeMap<>();
        entity.forEach(
                (type, name) -> names.put(type, name.map(own -> '"' + own + '"').orElse("default")));
        return change(key + " of " + names, from, to);
    }

    private static String text(@Nullable Object value) {
        if (value instanceof Optional<?> some) {
            return text(some.orElse(null));
        } else if (value instanceof OptionalLong number) {
            return number.isPresent() ? String.valueOf(number.getAsLong()) : NONE;
        } else if (value instanceof Double number) {
            return decimal(number);
        } else if (value instanceof Set<?> set) {
            return new TreeSet<>(set).toString();
        } else if (value instanceof Map<?, ?> map) {
            return new TreeMap<>(map).toString();
        }
        return value == null ? NONE : value.toString();
    }

    /** The same text on every JDK; that of {@code Double.toString} changed with JDK 19. */
    public static String decimal(double number) {
        return Double.isFinite(number)
                ? new BigDecimal(number, new MathContext(15))
                        .stripTrailingZeros()
                        .toPlainString()
                : String.valueOf(number);
    }

    /** Begins the JSON of a plan. */
    public static JsonObject json(boolean executable, SortedMap<String, String> facts) {
        return JsonObject.of("executable", executable)
                .put("fingerprint", fingerprint(facts))
                .put("facts", facts);
    }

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

    /** The topic that a fact of a reassignment or a durability plan is about. */
    public static Optional<String> topicOf(String subject) {
        Matcher found = OF_TOPIC.matcher(subject);
        return found.matches() ? Optional.ofNullable(found.group(found.group(1) == null ? 2 : 1)) : Optional.empty();
    }

    /** Leaves out the context of a change that only one of the plans has, unless nothing else differs. */
    static List<String> differences(
            SortedMap<String, String> approved, SortedMap<String, String> now, Predicate<String> harmless) {
        List<String> differences = new ArrayList<>();
        List<String> context = new ArrayList<>();
        approved.forEach((subject, value) -> {
            String current = now.get(subject);
            if (value.equals(current) || harmless.test(subject)) {
                return;
            }
            if (current == null) {
                (isContext(subject, value) ? context : differences)
                        .add(subject + ": approved " + value + ", now not in the plan"
                                + (value.contains(ARROW) ? " (already applied, or no longer possible)" : ""));
            } else {
                differences.add(subject + ": approved " + value + ", now " + current);
            }
        });
        now.forEach((subject, value) -> {
            if (!approved.containsKey(subject) && !harmless.test(subject)) {
                (isContext(subject, value) ? context : differences)
                        .add(subject + ": not in the approved plan, now " + value);
            }
        });
        return differences.isEmpty() ? context : differences;
    }

    private static boolean isContext(String subject, String value) {
        return !value.contains(ARROW) && CONTEXT.matcher(subject).matches();
    }
}
