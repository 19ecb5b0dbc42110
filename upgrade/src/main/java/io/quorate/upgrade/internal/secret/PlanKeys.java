// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.secret;

import io.quorate.upgrade.internal.Names;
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
 * The text by which a journal recognizes the plan of a run: {@code CLUSTER ERA to TARGET, nodes [1, 2], set a=b, remove c}. Earlier
 * releases wrote secret values into it. A restart of chosen nodes has the target {@code restart only [2]}, and keys for a role or a node
 * have a prefix: {@code set broker/a=b, set 2/a=c}.
 */
public final class PlanKeys {
    /** The names of the key, and of the digest of its secrets, in a journal record. */
    public static final String PLAN = "plan";

    public static final String SECRETS = "secrets";

    /** The whole plan of the latest call as JSON, without its secrets. */
    public static final String SAVED = "savedPlan";

    private static final Pattern KEY = Pattern.compile("(.*?), nodes \\[[^]]*], (.*)", Pattern.DOTALL);
    private static final Pattern GOAL =
            Pattern.compile("(\\S+) (KRAFT|ZOOKEEPER) to (\\S+)((?: only \\[[^]]*])?, nodes .*)", Pattern.DOTALL);
    private static final Pattern MIGRATION = Pattern.compile("\\S+ from ZooKeeper to KRaft, .*");
    private static final Pattern SEPARATOR = Pattern.compile(", (?=set [^\\s=]+=|remove [^\\s,]+(?:, |$))");
    private static final Pattern SET = Pattern.compile("set ([^=]+)=(.*)", Pattern.DOTALL);

    private PlanKeys() {}

    /** Cluster, era and target. The nodes do not identify a plan, because brokers are added and removed during a run. */
    public static String goal(String key) {
        Matcher parts = KEY.matcher(key);
        return parts.matches() ? parts.group(1) : key;
    }

    /** The key as an operator reads it. One of an unknown shape is returned unchanged. */
    public static String describe(String key) {
        if (MIGRATION.matcher(key).matches()) {
            return "migration of cluster " + key;
        }
        Matcher parts = GOAL.matcher(key);
        if (!parts.matches()) {
            return key;
        }
        return (parts.group(3).equals("restart") ? "rolling restart" : "upgrade to " + parts.group(3)) + " of cluster "
                + parts.group(1) + " (" + Names.of(parts.group(2)) + ")"
                + parts.group(4).replaceFirst("^ only", ", only");
    }

    /** Whether the plan changes neither a release nor a setting, and so has no rollback. */
    public static boolean isPlainRestart(String key) {
        Matcher parts = GOAL.matcher(key);
        return parts.matches()
                && parts.group(3).equals("restart")
                && settings(key).isEmpty();
    }

    private static String change(String key) {
        Matcher parts = KEY.matcher(key);
        return parts.matches() ? parts.group(2) : "";
    }

    /** The settings that the plan sets or removes. */
    public static Set<String> settings(String key) {
        Set<String> settings = new TreeSet<>();
        for (String part : SEPARATOR.split(change(key), -1)) {
            Matcher set = SET.matcher(part);
            if (set.matches()) {
                settings.add(set.group(1));
            } else if (part.startsWith("remove ")) {
                settings.add(part.substring("remove ".length()));
            }
        }
        return settings;
    }

    /** The secrets that the first record of a run shows; none unless an earlier release, which hid fewer, wrote it. */
    public static Secrets exposed(Map<String, String> begun) {
        Map<String, String> set = values(begun.getOrDefault(PLAN, ""));
        set.values().removeIf(Secrets.HIDDEN::equals);
        return new Secrets(set);
    }

    private static Map<String, String> values(String key) {
        Map<String, String> set = new TreeMap<>();
        for (String part : SEPARATOR.split(change(key), -1)) {
            Matcher one = SET.matcher(part);
            if (one.matches()) {
                set.put(one.group(1), one.group(2));
            }
        }
        return set;
    }

    private static String changeHiding(String key, Collection<String> settings) {
        List<String> parts = new ArrayList<>();
        for (String part : SEPARATOR.split(change(key), -1)) {
            Matcher one = SET.matcher(part);
            boolean isHidden = one.matches() && settings.contains(one.group(1));
            parts.add(isHidden ? "set " + one.group(1) + "=" + Secrets.HIDDEN : part);
        }
        return String.join(", ", parts);
    }

    /** The first record of a run as this release writes it. */
    public static Map<String, String> migrate(Map<String, String> begun) {
        Secrets secrets = exposed(begun);
        if (secrets.isEmpty()) {
            return begun;
        }
        String key = begun.getOrDefault(PLAN, "");
        Map<String, String> migrated = new TreeMap<>(begun);
        migrated.put(PLAN, key.substring(0, key.length() - change(key).length()) + changeHiding(key, secrets.keys()));
        String digest = secrets.digest(begun.getOrDefault("runId", ""));
        String earlier = begun.getOrDefault(SECRETS, "");
        migrated.put(
                SECRETS, earlier.isEmpty() ? digest : earlier + " " + digest + " " + String.join(" ", secrets.keys()));
        return migrated;
    }

    /**
     * Whether a plan with this key and these settings makes the change of a journal's run. Releases differ in what they hide, so the
     * journal decides which values are compared by their digest. After {@link #migrate}, it may have a digest of those that were hidden
     * first, a digest of the others, and the keys of the others.
     */
    public static boolean isSameChange(
            String key, Map<String, String> settings, Digests digests, UnaryOperator<String> begun) {
        List<String> missing = new Secrets(settings).missing();
        Set<String> hidden = new TreeSet<>(new Secrets(values(begun.apply(PLAN))).missing());
        hidden.addAll(missing);
        if (!changeHiding(key, hidden).equals(changeHiding(begun.apply(PLAN), hidden))) {
            return false;
        }
        List<String> parts = List.of(begun.apply(SECRETS).split(" ", -1));
        List<String> others = parts.stream().skip(2).toList();
        hidden.removeAll(others);
        Function<Collection<String>, String> digest =
                keys -> digests.get(new Secrets(settings, (name, value) -> keys.contains(name)), begun.apply("runId"));
        return !missing.isEmpty()
                || (digest.apply(hidden).equals(parts.get(0))
                        && (others.isEmpty() || digest.apply(others).equals(parts.get(1))));
    }
}
