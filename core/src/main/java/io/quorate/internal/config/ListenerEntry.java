// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import java.util.List;
import java.util.Optional;

/**
 * One entry of {@code listeners} or {@code advertised.listeners}, written {@code NAME://host:port}. An entry that Kafka would refuse is
 * kept, because a file may contain references that are replaced before Kafka reads it.
 *
 * @param name as {@link NodeListeners#normalized} returns it; empty if the entry has none
 */
public record ListenerEntry(String text, String name, WrittenAddress address) {
    /** Splits the value of one of these settings. */
    public static List<ListenerEntry> parseAll(String list) {
        return ConfigType.listEntries(list).stream().map(ListenerEntry::parse).toList();
    }

    public static ListenerEntry parse(String text) {
        String[] parts = text.split("://", 2);
        String name = parts.length == 2 ? NodeListeners.normalized(parts[0]) : "";
        return new ListenerEntry(text, name, WrittenAddress.parse(parts[parts.length - 1]));
    }

    public String nameAsWritten() {
        return text.substring(0, Math.max(text.indexOf("://"), 0));
    }

    /** Whether it has a name and a port, whatever they contain. */
    public boolean isComplete() {
        return !name.isEmpty() && !address.port().isEmpty();
    }

    /** Returns why Kafka's parser refuses the entry, as a clause. */
    public Optional<String> refusal() {
        return name.isEmpty() ? Optional.of("it does not start with a listener name and ://") : address.refusal();
    }
}
