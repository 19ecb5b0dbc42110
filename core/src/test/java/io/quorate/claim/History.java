// SPDX-License-Identifier: Apache-2.0
package io.quorate.claim;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Judges what contenders printed, with no code of the library. Times are of the monotonic clock, which the processes of a machine share. */
record History(List<Grant> grants) {
    private static final Pattern LINE = Pattern.compile("held (\\w+) (-?\\d+) (-?\\d+) (-?\\d+);");

    record Grant(String id, long token, long from, long to) {}

    static History of(CharSequence output) {
        Map<String, Grant> latest = new HashMap<>();
        LINE.matcher(output)
                .results()
                .map(line -> new Grant(
                        line.group(1),
                        Long.parseLong(line.group(2)),
                        Long.parseLong(line.group(3)),
                        Long.parseLong(line.group(4))))
                .forEach(grant -> latest.put(grant.id(), grant));
        return new History(latest.values().stream()
                .sorted(Comparator.comparingLong(Grant::from))
                .toList());
    }

    List<String> violations() {
        List<String> found = new ArrayList<>();
        for (int i = 0; i < grants.size(); i++) {
            Grant later = grants.get(i);
            for (Grant earlier : grants.subList(0, i)) {
                if (later.from() <= earlier.to()) {
                    found.add(later + " overlaps " + earlier);
                } else if (later.token() <= earlier.token()) {
                    found.add(later + " has no higher token than " + earlier);
                }
            }
        }
        return found;
    }
}
