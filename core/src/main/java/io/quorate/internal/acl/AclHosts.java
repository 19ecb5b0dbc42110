// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.acl;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Observed;
import io.quorate.internal.config.BrokerRelease;
import io.quorate.internal.text.Hosts;
import io.quorate.internal.text.Ipv6Addresses;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds hosts of ACLs that Kafka would store, but that can never match a client. Brokers compare the host as text with the client's IP
 * address, as Java prints that address.
 *
 * <p>Policy files and direct edits of ACLs report such a host as a problem, and access plans warn of it. Otherwise the ACL would silently
 * allow or deny nothing.
 */
public final class AclHosts {
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IPV4_ADDRESS_OR_RANGE =
            Pattern.compile(OCTET + "(\\." + OCTET + "){3}(/(3[0-2]|[12]?\\d))?");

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
        if (host.equals("*") || IPV4_ADDRESS_OR_RANGE.matcher(host).matches()) {
            return Optional.empty();
        }
        if (host.contains(",")) {
            return Optional.of("is one host with a comma in it; for several, write 'hosts: [" + host + "]'");
        }
        Matcher v6 = Ipv6Addresses.PATTERN.matcher(host);
        if (!v6.matches()) {
            return Optional.of("matches no client, because brokers compare IP addresses and resolve no names; write "
                    + (host.equals("localhost") ? "127.0.0.1" : "an address such as 10.0.0.7") + ", or '*' for all");
        }
        String expandedAddress = Ipv6Addresses.withAllGroups(v6.group(1));
        // A range passes. A single address must be written as Java prints it: eight groups in lower case, without
        // leading zeros.
        return isRange(host)
                        || (expandedAddress.equals(v6.group(1))
                                && expandedAddress.split(":", -1).length == Ipv6Addresses.GROUPS)
                ? Optional.empty()
                : Optional.of("matches no client, because brokers compare all eight groups of an IPv6 address as text"
                        + (expandedAddress.equals(v6.group(1)) ? "" : "; write '" + expandedAddress + "'"));
    }
}
