// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes IPv6 addresses as Java prints them, so that the hosts of listeners and of ACLs can be compared as text. It resolves no name. */
public final class Ipv6Addresses {
    /** Matches an IPv6 address, which may be abbreviated. Group 1 is the address, and group 2 its zone or prefix length, if any. */
    public static final Pattern PATTERN =
            Pattern.compile("([0-9a-fA-F]{0,4}(?::[0-9a-fA-F]{0,4}){2,8})(%[\\w.-]+|/\\d{1,3})?");

    public static final int GROUPS = 8;

    private Ipv6Addresses() {}

    /**
     * Returns an IPv6 address with all eight groups and no brackets. Any other host, also one with a zone or range, is returned as it is.
     */
    public static String expanded(String host) {
        Matcher v6 = PATTERN.matcher(host.replaceAll("[\\[\\]]", ""));
        return v6.matches() && v6.group(2) == null ? withAllGroups(v6.group(1)) : host;
    }

    /** Fills in the groups that {@code ::} stands for, and writes each in lower case without leading zeros. */
    public static String withAllGroups(String address) {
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
