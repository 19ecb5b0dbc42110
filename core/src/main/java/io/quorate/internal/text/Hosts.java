// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

/** Tells loopback and wildcard hosts by their text, in any case, and IPv6 addresses with or without brackets. It resolves no name. */
public final class Hosts {
    private Hosts() {}

    /** Whether the host leads to the machine of whoever connects: {@code localhost}, {@code ::1}, or any address in 127.0.0.0/8. */
    public static boolean isLoopback(String host) {
        return Ipv6Addresses.expanded(host).matches("(?i)localhost(\\.localdomain)?|127(\\.\\d+){1,3}|(0:){7}1");
    }

    /** Whether the host is {@code 0.0.0.0} or {@code ::}. An empty host is not: Kafka advertises the machine's name for it. */
    public static boolean isWildcard(String host) {
        return isRefusedAsAdvertised(host) || Ipv6Addresses.expanded(host).matches("(0:){7}0");
    }

    public static boolean isLoopbackOrWildcard(String host) {
        return isLoopback(host) || isWildcard(host);
    }

    /** Whether Kafka refuses to start with this host in {@code advertised.listeners}. It accepts the wildcard of IPv6. */
    public static boolean isRefusedAsAdvertised(String host) {
        return host.equals("0.0.0.0");
    }
}
