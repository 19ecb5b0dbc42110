// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import java.net.InetAddress;
import java.util.Optional;

/**
 * Judges and compares hosts by their text: names in any case, and IP addresses as Java parses them, IPv6 with or without brackets. It
 * resolves no name and looks at no network interface, so the packages that only decide may call it.
 */
public final class Hosts {
    private Hosts() {}

    /** Whether the host leads to the machine of whoever connects: {@code localhost}, {@code ::1}, or any address in 127.0.0.0/8. */
    public static boolean isLoopback(String host) {
        return host.equalsIgnoreCase("localhost")
                || host.equalsIgnoreCase("localhost.localdomain")
                || parse(host).filter(InetAddress::isLoopbackAddress).isPresent();
    }

    /** Whether the host is {@code 0.0.0.0} or {@code ::}. An empty host is not: Kafka advertises the machine's name for it. */
    public static boolean isWildcard(String host) {
        return parse(host).filter(InetAddress::isAnyLocalAddress).isPresent();
    }

    public static boolean isLoopbackOrWildcard(String host) {
        return isLoopback(host) || isWildcard(host);
    }

    /** Whether Kafka refuses to start with this host in {@code advertised.listeners}. It accepts the wildcard of IPv6. */
    public static boolean isRefusedAsAdvertised(String host) {
        return host.equals("0.0.0.0");
    }

    /** Whether the host is an IP address, and not a name. */
    public static boolean isAddress(String host) {
        return parse(host).isPresent();
    }

    /** Whether the host is an address in the notation of IPv4. */
    public static boolean isIpv4(String host) {
        return !host.contains(":") && isAddress(host);
    }

    /** Whether the host is an address in the notation of IPv6. */
    public static boolean isIpv6(String host) {
        return host.contains(":") && isAddress(host);
    }

    /** Returns an IP address as Java prints it, with its zone, so that hosts can be compared as text. Any other host is returned as it is. */
    public static String canonical(String host) {
        return parse(host).map(address -> address.getHostAddress() + zone(host)).orElse(host);
    }

    private static Optional<InetAddress> parse(String host) {
        try {
            // Java would look the zone up among the interfaces of this machine.
            return Optional.of(InetAddress.ofLiteral(host.replace(zone(host), "")));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Returns the {@code %eth0} of an IPv6 address; empty if there is none. */
    private static String zone(String host) {
        int start = host.indexOf('%');
        return start < 0 || !host.contains(":")
                ? ""
                : host.substring(start, host.length() - (host.endsWith("]") ? 1 : 0));
    }
}
