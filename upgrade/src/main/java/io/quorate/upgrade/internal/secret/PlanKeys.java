// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.secret;

import io.quorate.upgrade.internal.DisplayNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and compares plan keys. A <i>plan key</i> is the text by which a journal identifies the plan of a run: {@code CLUSTER ERA to
 * TARGET, nodes [1, 2], set a=b, remove c}. The part before the nodes is the <i>goal</i>, and the part after them the <i>change</i>. A
 * restart of chosen nodes has the target {@code restart only [2]}, and settings for a role or a node have a prefix: {@code set broker/a=b,
 * set 2/a=c}.
 *
 * <p>When a call opens the journal, the key decides whether its plan continues the unfinished run, corrects it, or is another plan. A
 * secret value is hidden in the key, and compared by a digest that is stored next to it. A stored record may have secret values in the
 * key, so it is converted when it is read. Otherwise the secrets would reach messages, and the plan would no longer match
 * its run.
 */
public final class PlanKeys {
    /** The name under which a journal record stores the plan key. */
    public static final String PLAN_KEY = "plan";

    /** The name under which it stores the digest of the plan's secrets. */
    public static final String SECRETS_DIGEST = "secrets";

    /** The name under which it stores the whole plan of the latest call, as JSON without secrets. */
    public static final String SAVED_PLAN = "savedPlan";

    /** Splits a key into its goal and its change. */
    private static final Pattern GOAL_AND_CHANGE = Pattern.compile("(.*?), nodes \\[[^]]*], (.*)", Pattern.DOTALL);
    /** Splits a key into its cluster, its era, its target and the rest. */
    private static final Pattern GOAL_PARTS =
            Pattern.compile("(\\S+) (KRAFT|ZOOKEEPER) to (\\S+)((?: only \\[[^]]*])?, nodes .*)", Pattern.DOTALL);

    private static final Pattern MIGRATION_KEY = Pattern.compile("\\S+ from ZooKeeper to KRaft, .*");
    /** Matches only a comma that precedes another entry, because values contain commas too. */
    private static final Pattern ENTRY_SEPARATOR = Pattern.compile(", (?=set [^\\s=]+=|remove [^\\s,]+(?:, |$))");

    private static final Pattern SET_ENTRY = Pattern.compile("set ([^=]+)=(.*)", Pattern.DOTALL);

    private PlanKeys() {}

    /** The cluster, the era and the target. The nodes do not identify a plan, because brokers may be added and removed during a run. */
    public static String goal(String key) {
        Matcher parts = GOAL_AND_CHANGE.matcher(key);
        return parts.matches() ? parts.group(1) : key;
    }

    /** The key in words for an operator. A key of an unknown format is returned unchanged. */
    public static String describe(String key) {
        if (MIGRATION_KEY.matcher(key).matches()) {
            return "migration of cluster " + key;
        }
        Matcher parts = GOAL_PARTS.matcher(key);
        if (!parts.matches()) {
            return key;
        }
        return (parts.group(3).equals("restart") ? "rolling restart" : "upgrade to " + parts.group(3)) + " of cluster "
                + parts.group(1) + " (" + DisplayNames.of(parts.group(2)) + ")"
                + parts.group(4).replaceFirst("^ only", ", only");
    }

    /** Whether the plan changes neither a release nor a setting, and so has no rollback. */
    public static boolean isPlainRestart(String key) {
        Matcher parts = GOAL_PARTS.matcher(key);
        return parts.matches()
                && parts.group(3).equals("restart")
                && changedSettingNames(key).isEmpty();
    }

    private static String changeText(String key) {
        Matcher parts = GOAL_AND_CHANGE.matcher(key);
        return parts.matches() ? parts.group(2) : "";
    }

    /** The names of the settings that the plan sets or removes. */
    public static Set<String> changedSettingNames(String key) {
        Set<String> settings = new TreeSet<>();
        for (String part : ENTRY_SEPARATOR.split(changeText(key), -1)) {
            Matcher set = SET_ENTRY.matcher(part);
            if (set.matches()) {
                settings.add(set.group(1));
            } else if (part.startsWith("remove ")) {
                settings.add(part.substring("remove ".length()));
            }
        }
        return settings;
    }

    /** The secrets that a run's first record holds in plain text. There are none if its key has every secret hidden. */
    public static Secrets exposedSecrets(Map<String, String> runValues) {
        Map<String, String> set = assignedValues(runValues.getOrDefault(PLAN_KEY, ""));
        set.values().removeIf(Secrets.HIDDEN::equals);
        return new Secrets(set);
    }

    private static Map<String, String> assignedValues(String key) {
        Map<String, String> set = new TreeMap<>();
        for (String part : ENTRY_SEPARATOR.split(changeText(key), -1)) {
            Matcher assignment = SET_ENTRY.matcher(part);
            if (assignment.matches()) {
                set.put(assignment.group(1), assignment.group(2));
            }
        }
        return set;
    }

    /** The change of a key, with the values of the given settings hidden. */
    private static String changeTextHiding(String key, Collection<String> namesToHide) {
        List<String> parts = new ArrayList<>();
        for (String part : ENTRY_SEPARATOR.split(changeText(key), -1)) {
            Matcher assignment = SET_ENTRY.matcher(part);
            boolean isHidden = assignment.matches() && namesToHide.contains(assignment.group(1));
            parts.add(isHidden ? "set " + assignment.group(1) + "=" + Secrets.HIDDEN : part);
        }
        return String.join(", ", parts);
    }

    /**
     * Converts the values of a run's first record to what this release would write: exposed secrets are hidden in the key, and a digest of
     * them is added. If the record has a digest already, the stored value becomes {@code FIRST_DIGEST SECOND_DIGEST NAME...}, where the
     * second digest and the names are those of the newly hidden settings.
     */
    public static Map<String, String> hideExposedSecrets(Map<String, String> runValues) {
        Secrets secrets = exposedSecrets(runValues);
        if (secrets.isEmpty()) {
            return runValues;
        }
        String key = runValues.getOrDefault(PLAN_KEY, "");
        Map<String, String> converted = new TreeMap<>(runValues);
        converted.put(
                PLAN_KEY,
                key.substring(0, key.length() - changeText(key).length()) + changeTextHiding(key, secrets.keys()));
        String digest = secrets.digest(runValues.getOrDefault("runId", ""));
        String storedDigest = runValues.getOrDefault(SECRETS_DIGEST, "");
        converted.put(
                SECRETS_DIGEST,
                storedDigest.isEmpty() ? digest : storedDigest + " " + digest + " " + String.join(" ", secrets.keys()));
        return converted;
    }

    /**
     * Whether a plan sets and removes the same settings, with the same values, as the run in the journal. Releases differ in what they
     * hide, so the journal decides which values are compared by their digest; the others are compared as text.
     *
     * @param key the key of the plan
     * @param settings the values that the plan sets, including secrets
     * @param digests the plan's cache of digests
     * @param runValue looks up a value of the journal's run, as {@link #hideExposedSecrets} has converted it
     */
    public static boolean isSameChange(
            String key, Map<String, String> settings, PlanDigestCache digests, UnaryOperator<String> runValue) {
        // A plan that was saved and loaded again has placeholders instead of its secrets.
        List<String> missingInPlan = new Secrets(settings).keysWithMissingValue();
        Set<String> hiddenNames =
                new TreeSet<>(new Secrets(assignedValues(runValue.apply(PLAN_KEY))).keysWithMissingValue());
        hiddenNames.addAll(missingInPlan);
        // First compare the texts, leaving out each value that either side lacks.
        if (!changeTextHiding(key, hiddenNames).equals(changeTextHiding(runValue.apply(PLAN_KEY), hiddenNames))) {
            return false;
        }
        // Then compare the digests. There are two if secrets were hidden later: the first for the settings that were
        // hidden from the start, and the second for those whose names follow it.
        List<String> storedDigestParts = List.of(runValue.apply(SECRETS_DIGEST).split(" ", -1));
        List<String> namesHiddenLater = storedDigestParts.stream().skip(2).toList();
        hiddenNames.removeAll(namesHiddenLater);
        Function<Collection<String>, String> digestOf = keys ->
                digests.digest(new Secrets(settings, (name, value) -> keys.contains(name)), runValue.apply("runId"));
        // Without its secrets the plan has no digest to compare, so the equal texts decide.
        return !missingInPlan.isEmpty()
                || (digestOf.apply(hiddenNames).equals(storedDigestParts.get(0))
                        && (namesHiddenLater.isEmpty()
                                || digestOf.apply(namesHiddenLater).equals(storedDigestParts.get(1))));
    }
}
