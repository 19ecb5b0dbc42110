// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan.internal;

import java.util.Optional;
import java.util.stream.Stream;

/** Reads the comma-separated lists of listener configs. */
public final class ListenerLists {
    private ListenerLists() {}

    /** The entry for a listener in a list of {@code NAME}, {@code NAME:PROTOCOL} or {@code NAME://HOST:PORT}. */
    public static Optional<String> entry(String list, String name) {
        return Stream.of(list.replaceAll("\\s", "").split(","))
                .filter(entry -> entry.split(":", -1)[0].equalsIgnoreCase(name))
                .findFirst();
    }
}
