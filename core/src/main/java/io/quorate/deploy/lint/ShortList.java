// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Shortens the text of a {@link LintReport}. If a file has more than 20 entries, only the first two of each kind are shown in full, and the
 * rest as line numbers.
 */
final class ShortList {
    private static final int MOST = 20;
    private static final int IN_FULL = 2;
    private static final int MOST_NUMBERS = 12;

    private ShortList() {}

    static <T> Stream<String> of(
            List<T> all, Function<T, Place> place, Function<T, String> kind, Function<T, String> text) {
        Map<String, Long> sizes = all.stream()
                .collect(Collectors.groupingBy(one -> place.apply(one).file(), Collectors.counting()));
        List<String> lines = new ArrayList<>();
        Map<String, List<Integer>> more = new LinkedHashMap<>();
        Map<String, Integer> seen = new LinkedHashMap<>();
        for (T one : all) {
            String file = place.apply(one).file();
            String group = file + ": " + kind.apply(one);
            if (sizes.getOrDefault(file, 0L) <= MOST || seen.merge(group, 1, Integer::sum) <= IN_FULL) {
                lines.add(text.apply(one));
            } else {
                more.computeIfAbsent(group, _ -> new ArrayList<>())
                        .add(place.apply(one).line());
            }
        }
        more.forEach((group, numbers) -> lines.add(group + ": " + numbers.size() + " more, on " + places(numbers)));
        return lines.stream();
    }

    private static String places(List<Integer> numbers) {
        List<Integer> lines = numbers.stream().distinct().toList();
        return Text.plural(lines.size(), "line ", "lines ") + Text.list(lines, MOST_NUMBERS);
    }
}
