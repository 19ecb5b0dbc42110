// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import io.quorate.cluster.Gap;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Helpers for the backup's records: they mark a section that was not requested, and make sorted, unmodifiable maps. */
final class Sections {
    private Sections() {}

    static Gap notAsked(String section) {
        return new Gap(section, Gap.Category.NOT_ASKED, "it was not requested");
    }

    static <K, V> Map<K, V> sorted(Map<K, V> map, Comparator<K> order) {
        Map<K, V> copy = new TreeMap<>(order);
        copy.putAll(map);
        return Collections.unmodifiableMap(copy);
    }

    static <K extends Comparable<K>, V> Map<K, V> sorted(Map<K, V> map) {
        return sorted(map, Comparator.naturalOrder());
    }

    /** Returns a sorted copy of the map with transformed values. */
    static <K extends Comparable<K>, A, B> Map<K, B> mapValues(Map<K, A> map, Function<A, B> translate) {
        return mapValues(map, Comparator.naturalOrder(), translate);
    }

    static <K, A, B> Map<K, B> mapValues(Map<K, A> map, Comparator<K> order, Function<A, B> translate) {
        Map<K, B> copy = new TreeMap<>(order);
        map.forEach((key, value) -> copy.put(key, translate.apply(value)));
        return Collections.unmodifiableMap(copy);
    }
}
