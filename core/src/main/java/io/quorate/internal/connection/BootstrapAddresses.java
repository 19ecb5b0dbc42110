// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.cluster.Endpoint;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses and formats the entries of {@code bootstrap.servers} and {@code bootstrap.controllers}, for code that tests or replaces the
 * addresses before Kafka's client sees them.
 */
public final class BootstrapAddresses {
    /** A host name, an IPv4 address, or an IPv6 address with an optional zone. */
    private static final Pattern HOST = Pattern.compile("[\\w.-]+|[\\p{XDigit}.]*(:[\\p{XDigit}.]*){2,8}(%[\\w.-]+)?");

    /** {@code HOST:PORT} or {@code [HOST]:PORT}. As in Kafka's clients, a prefix such as {@code SSL://} is allowed and ignored. */
    private static final Pattern ENTRY = Pattern.compile("(?:[\\w%.-]*://)?\\[?([\\w%.:-]*)]?:(\\d{1,5})");

    private BootstrapAddresses() {}

    /** Parses a comma-separated text or a collection. Blank entries are skipped, and an entry that is no address gives an empty element. */
    public static List<Optional<Endpoint>> parse(Object value) {
        Stream<?> entries = value instanceof Collection<?> all
                ? all.stream()
                : Stream.of(value.toString().split(",", -1));
        return entries.map(entry -> String.valueOf(entry).strip())
                .filter(entry -> !entry.isEmpty())
                .map(entry -> parseEntry(entry)
                        .filter(address -> HOST.matcher(address.host()).matches()))
                .toList();
    }

    /** The distinct valid bootstrap addresses. The variables of config providers must already be filled in. */
    static List<Endpoint> validAddressesIn(Map<String, Object> resolved) {
        return parse(resolved.getOrDefault(bootstrapKey(resolved), "")).stream()
                .flatMap(Optional::stream)
                .distinct()
                .toList();
    }

    /** {@code bootstrap.servers} if that setting has an entry, and otherwise {@code bootstrap.controllers}. */
    static String bootstrapKey(Map<String, Object> resolved) {
        return parse(resolved.getOrDefault("bootstrap.servers", "")).isEmpty()
                ? "bootstrap.controllers"
                : "bootstrap.servers";
    }

    /** The address as an entry of {@code bootstrap.servers}, with brackets around an IPv6 address. */
    public static String format(Endpoint address) {
        return (address.host().contains(":") ? "[" + address.host() + "]" : address.host()) + ":" + address.port();
    }

    /** Parses one entry as Kafka's clients do. Unlike {@link #parse}, it accepts a host that is neither a name nor an IP address. */
    public static Optional<Endpoint> parseEntry(String entry) {
        Matcher parts = ENTRY.matcher(entry);
        return !parts.matches() || parts.group(1).isEmpty() || Integer.parseInt(parts.group(2)) > 0xffff
                ? Optional.empty()
                : Optional.of(new Endpoint(parts.group(1), Integer.parseInt(parts.group(2))));
    }
}
