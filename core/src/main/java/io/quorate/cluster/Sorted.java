// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Makes unmodifiable copies of maps, sorted by key, so that text and plans made from them are deterministic. Copying such a copy takes
 * linear time.
 */
final class Sorted {
    private Sorted() {}

    static <K extends Comparable<K>, V> Map<K, V> copyOf(Map<K, V> map) {
        return Collections.unmodifiableSortedMap(new TreeMap<>(map));
    }

    static <K extends Comparable<K>, V> Map<K, V> copyOf(Map<K, V> map, UnaryOperator<V> copy) {
        TreeMap<K, V> copies = new TreeMap<>();
        map.forEach((key, value) -> copies.put(key, copy.apply(value)));
        return Collections.unmodifiableSortedMap(copies);
    }
}
