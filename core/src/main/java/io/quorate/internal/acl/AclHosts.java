// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.acl;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Observed;
import io.quorate.internal.config.BrokerRelease;
import io.quorate.internal.text.Hosts;
import java.util.Optional;

/**
 * Finds hosts of ACLs that Kafka would store, but that can never match a client. Brokers compare the host as text with the client's IP
 * address, as Java prints that address.
 *
 * <p>Policy files and direct edits of ACLs report such a host as a problem, and access plans warn of it. Otherwise the ACL would silently
 * allow or deny nothing.
 */
public final class AclHosts {
    /** The level of {@code metadata.version} 4.4-IV1, see Kafka's {@code MetadataVersion.isCidrAclSupported}. */
    private static final int FIRST_LEVEL_WITH_RANGES = 32;

    private AclHosts() {}

    /** Returns whether the host is a CIDR range (KIP-1276). */
    public static boolean isRange(String host) {
        return host.contains("/");
    }

    /**
     * Returns whether the cluster is known to accept and to enforce ranges. If not, it may still enforce those that are stored, because
     * brokers of Kafka 4.4 do so at any {@code metadata.version}.
     */
    public static boolean areRangesSupported(Observed<ClusterFeatures> features) {
        return BrokerRelease.finalizedMetadataVersion(features) >= FIRST_LEVEL_WITH_RANGES;
    }

    /**
     * Returns what is wrong with a host and what was probably meant, as a clause whose subject is the host; empty if the host can match.
     * Address ranges (CIDR) pass, because newer brokers support them.
     */
    public static Optional<String> likelyMistake(String host) {
        if (Hosts.isWildcard(host)) {
            return Optional.of("matches no client, because it is not a wildcard in an ACL; write '*' for all");
        }
        if (host.equals("*") || isValidRange(host) || isPrintedAddress(host)) {
            return Optional.empty();
        }
        if (host.contains(",")) {
            return Optional.of("is one host with a comma in it; for several, write 'hosts: [" + host + "]'");
        }
        if (!Hosts.isIpv6(host)) {
            return Optional.of("matches no client, because brokers compare IP addresses and resolve no names; write "
                    + (host.equals("localhost") ? "127.0.0.1" : "an address such as 10.0.0.7") + ", or '*' for all");
        }
        String printed = Hosts.canonical(host);
        return Optional.of("matches no client, because brokers "
                + (Hosts.isIpv4(printed)
                        ? "see an IPv4-mapped address as IPv4"
                        : "compare all eight groups of an IPv6 address as text")
                + "; write '" + printed + "'");
    }

    private static boolean isPrintedAddress(String host) {
        return Hosts.isAddress(host) && Hosts.canonical(host).equals(host);
    }

    /** Brokers parse a range, so one of IPv6 may be abbreviated. Java would also accept {@code 10.1} for IPv4, as 10.0.0.1. */
    private static boolean isValidRange(String host) {
        String[] parts = host.split("/", -1);
        if (parts.length != 2 || !parts[1].matches("0|[1-9]\\d{0,2}") || parts[0].matches(".*[\\[%].*")) {
            return false;
        }
        int prefixLength = Integer.parseInt(parts[1]);
        return Hosts.isIpv6(Hosts.canonical(parts[0]))
                ? prefixLength <= 128
                : isPrintedAddress(parts[0]) && prefixLength <= 32;
    }
}
