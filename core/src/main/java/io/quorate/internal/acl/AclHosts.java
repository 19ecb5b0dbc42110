// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.acl;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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

    /** Matches an IPv6 address, which may be abbreviated. Group 1 is the address, and group 2 its zone or prefix length, if any. */
    private static final Pattern V6 =
            Pattern.compile("([0-9a-fA-F]{0,4}(?::[0-9a-fA-F]{0,4}){2,8})(%[\\w.-]+|/\\d{1,3})?");

    private static final int GROUPS = 8;

    private AclHosts() {}

    /**
     * Returns what is wrong with a host and what was probably meant, as a clause whose subject is the host; empty if the host can match.
     * Address ranges (CIDR) pass, because newer brokers support them.
     */
    public static Optional<String> likelyMistake(String host) {
        if (host.equals("0.0.0.0") || host.equals("::") || host.equals("0:0:0:0:0:0:0:0")) {
            return Optional.of("matches no client, because it is not a wildcard in an ACL; write '*' for all");
        }
        if (host.equals("*") || IPV4_ADDRESS_OR_RANGE.matcher(host).matches()) {
            return Optional.empty();
        }
        if (host.contains(",")) {
            return Optional.of("is one host with a comma in it; for several, write 'hosts: [" + host + "]'");
        }
        Matcher v6 = V6.matcher(host);
        if (!v6.matches()) {
            return Optional.of("matches no client, because brokers compare IP addresses and resolve no names; write "
                    + (host.equals("localhost") ? "127.0.0.1" : "an address such as 10.0.0.7") + ", or '*' for all");
        }
        String expandedAddress = inFull(v6.group(1));
        // A range passes. A single address must be written as Java prints it: eight groups in lower case, without
        // leading zeros.
        return host.contains("/")
                        || (expandedAddress.equals(v6.group(1)) && expandedAddress.split(":", -1).length == GROUPS)
                ? Optional.empty()
                : Optional.of("matches no client, because brokers compare all eight groups of an IPv6 address as text"
                        + (expandedAddress.equals(v6.group(1)) ? "" : "; write '" + expandedAddress + "'"));
    }

    /**
     * Returns an IPv6 address with all eight groups and no brackets. Any other host, also one with a zone or range, is returned as it is.
     */
    public static String expanded(String host) {
        Matcher v6 = V6.matcher(host.replaceAll("[\\[\\]]", ""));
        return v6.matches() && v6.group(2) == null ? inFull(v6.group(1)) : host;
    }

    private static String inFull(String address) {
        String[] halves = address.split("::", 2);
        List<String> groups = new ArrayList<>(groups(halves[0]));
        if (halves.length > 1) {
            List<String> rest = groups(halves[1]);
            groups.addAll(Collections.nCopies(Math.max(0, GROUPS - groups.size() - rest.size()), "0"));
            groups.addAll(rest);
        }
        return String.join(":", groups);
    }

    private static List<String> groups(String text) {
        return Stream.of(text.split(":", -1))
                .filter(group -> !group.isEmpty())
                .map(group -> Integer.toHexString(Integer.parseInt(group, 16)))
                .toList();
    }
}
