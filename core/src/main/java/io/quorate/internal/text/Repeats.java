// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Shortens a long list of problems or steps for people. A kind of entry that repeats is shown once, with a count and a few names:
 * {@code a-0 is offline. [9 more like this: a-1, a-2, a-3, a-4, a-5, ...]}. No kind is dropped, the order is kept, and a short
 * list stays whole. Never use it for values, facts, or text that is the only record of something.
 *
 * <p>Text that precedes a consent or a write uses {@code same} or {@link #perVictim}, which hide no value. {@code similar} erases numbers, so
 * it is only for refusals and gaps.
 */
public final class Repeats {
    /** A list of this length is never shortened. */
    public static final int SHORT = 20;

    private static final int SCREEN_ENTRIES = 50;
    private static final int SCREEN_CHARACTERS = 4000;
    private static final int FEW = 5;
    private static final Pattern NAME =
            Pattern.compile("(?<=\\b(?:[Tt]opic|[Gg]roup) )[^\\s,:;]+|(?<![\\w.-])[\\w.-]+-\\d+(?![\\w-])");

    /** Lists of ids, words with a digit, units of size, and plural endings. */
    private static final Pattern NUMBERS =
            Pattern.compile("\\[[\\d, ]*]|(?<![\\w.-])[\\w.-]*\\d[\\w.-]*|\\b(?:[KMGTPE]i)?B\\b|s\\b");

    private Repeats() {}

    /** Merges entries that differ only in their names. For steps whose values matter. */
    public static <T> List<String> same(Collection<T> all, Function<T, ?> name, Function<T, String> text) {
        return byKind(all, one -> withoutName(name.apply(one).toString(), text.apply(one)), name, text);
    }

    /** Merges sentences that differ only in the partition, topic or group that they name first. */
    public static List<String> same(Collection<String> texts) {
        return same(texts, Repeats::nameIn, text -> text);
    }

    /**
     * Gives each victim of a long list one line for each kind: its entry with the largest {@code amount}, and its total. Victims are merged only
     * if those figures are equal.
     */
    public static <T> List<String> perVictim(
            Collection<T> all,
            Function<T, ?> kind,
            Function<T, String> victim,
            ToLongFunction<T> amount,
            Function<T, String> text) {
        if (isShort(all, text)) {
            return all.stream().map(text).toList();
        }
        record Loss(String victim, List<?> figures, String text) {}
        Map<List<?>, List<T>> byVictim = new LinkedHashMap<>();
        all.forEach(one -> byVictim.computeIfAbsent(List.of(kind.apply(one), victim.apply(one)), _ -> new ArrayList<>())
                .add(one));
        List<Loss> losses = new ArrayList<>();
        for (List<T> own : byVictim.values()) {
            T worst = Collections.max(own, Comparator.comparingLong(amount));
            long total = own.stream().mapToLong(amount).sum();
            String sum = own.size() == 1
                    ? ""
                    : " [none of " + own.size() + " partitions has more; " + total + " in total for "
                            + victim.apply(worst) + "]";
            losses.add(new Loss(
                    victim.apply(worst),
                    List.of(kind.apply(worst), amount.applyAsLong(worst), total),
                    text.apply(worst) + sum));
        }
        return byKind(losses, Loss::figures, Loss::victim, Loss::text);
    }

    /** Merges sentences about partitions, topics or groups that differ only in names and numbers. */
    public static List<String> similar(Collection<String> texts) {
        return similar(texts, Repeats::nameIn, text -> text);
    }

    /** Merges entries that differ only in names and numbers. An entry with an empty name is merged only with equal ones. */
    public static <T> List<String> similar(Collection<T> all, Function<T, ?> name, Function<T, String> text) {
        return byKind(all, one -> shape(name.apply(one).toString(), text.apply(one)), name, text);
    }

    /** Like {@link #same(Collection, Function, Function)}, but returns each text with its name, to list it under that. */
    public static <T> List<Map.Entry<String, String>> mergeSameKeepingNames(
            Collection<T> all, Function<T, String> name, Function<T, String> text) {
        return merge(all, one -> withoutName(name.apply(one), text.apply(one)), name, text, Map::entry);
    }

    /** Each name once, on a new line, followed by its texts. */
    public static String listUnderNames(List<Map.Entry<String, String>> texts) {
        Map<String, String> byName = new LinkedHashMap<>();
        texts.forEach(one -> byName.merge(one.getKey(), one.getValue(), String::concat));
        StringBuilder all = new StringBuilder();
        byName.forEach((name, text) -> all.append(Lines.next(name)).append(text));
        return all.toString();
    }

    /** Merges entries of equal kinds. */
    public static <T> List<String> byKind(
            Collection<T> all, Function<T, ?> kind, Function<T, ?> name, Function<T, String> text) {
        return merge(all, kind, name, text, (_, line) -> line);
    }

    /** The first partition, topic or group that a sentence names, or an empty string. */
    public static String nameIn(String text) {
        Matcher found = NAME.matcher(text);
        return found.find() ? found.group() : "";
    }

    /** What equal entries have in common. */
    public static String withoutName(String name, String text) {
        return name.isEmpty() || !text.contains(name)
                ? text
                : text.replaceAll("(?<!\\w)" + Pattern.quote(name) + "(?!\\w)", "\0");
    }

    /** What similar entries have in common: the text without the name and numbers. */
    public static String shape(String name, String text) {
        return name.isEmpty() ? text : NUMBERS.matcher(text.replace(name, "0")).replaceAll("");
    }

    private static <T, R> List<R> merge(
            Collection<T> all,
            Function<T, ?> kind,
            Function<T, ?> name,
            Function<T, String> text,
            BiFunction<String, String, R> result) {
        boolean whole = isShort(all, text);
        Map<Object, List<String>> kinds = new HashMap<>();
        all.forEach(one -> kinds.computeIfAbsent(kind.apply(one), _ -> new ArrayList<>())
                .add(name.apply(one).toString()));
        List<R> shown = new ArrayList<>();
        for (T one : all) {
            // Null if the kind was already shown as one merged line, which removed it from the map.
            List<String> names = kinds.get(kind.apply(one));
            if (names != null && (whole || names.size() <= FEW)) {
                shown.add(result.apply(name.apply(one).toString(), text.apply(one)));
            } else if (names != null) {
                kinds.remove(kind.apply(one));
                shown.add(result.apply(names.getFirst(), withOthers(text.apply(one), names)));
            }
        }
        return shown;
    }

    private static <T> boolean isShort(Collection<T> all, Function<T, String> text) {
        return all.size() <= SHORT
                || (all.size() <= SCREEN_ENTRIES
                        && all.stream().map(text).mapToInt(String::length).sum() <= SCREEN_CHARACTERS);
    }

    /** Adds the count to the first line. A text may start with its line break. */
    private static String withOthers(String text, List<String> names) {
        List<String> others = names.stream()
                .distinct()
                .skip(1)
                .filter(name -> !name.isEmpty())
                .toList();
        String few = String.join(
                ", ", others.stream().limit(FEW).map(Text::printable).toList());
        int end = (text + "\n").indexOf('\n', Math.min(1, text.length()));
        return text.substring(0, end) + " [" + (names.size() - 1) + " more like this"
                + (few.isEmpty() ? "" : ": " + few) + (others.size() > FEW ? ", ...]" : "]") + text.substring(end);
    }
}
