// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.throttle;

import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Every replica that a plan has ever added to one throttled replica list. A broker's answer may be outdated, so an entry that the lease has
 * removed can show up in a later read, and must still be recognized as the lease's own. Used by {@link HeldList}.
 */
final class ListedEver {
    private final Map<Integer, BitSet> partitionsByBroker = new HashMap<>();

    void add(int partition, int broker) {
        partitionsByBroker.computeIfAbsent(broker, id -> new BitSet()).set(partition);
    }

    /** All of them, as Kafka writes them. */
    Set<String> entries() {
        Set<String> entries = new LinkedHashSet<>();
        partitionsByBroker.forEach((broker, partitions) ->
                partitions.stream().forEach(partition -> entries.add(partition + ":" + broker)));
        return entries;
    }

    /** Takes the entry as text, because other clients may write entries that are not {@code partition:broker}. */
    boolean contains(String entry) {
        int colon = entry.indexOf(':');
        try {
            BitSet partitions = colon < 0 ? null : partitionsByBroker.get(Integer.valueOf(entry.substring(colon + 1)));
            return partitions != null && partitions.get(Integer.parseInt(entry.substring(0, colon)));
        } catch (NumberFormatException | IndexOutOfBoundsException _) {
            return false;
        }
    }
}
