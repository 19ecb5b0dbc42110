// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.observe;

import io.quorate.cluster.Gap;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Collects what a sample could not measure, as a few sentences however large the cluster is. Used by {@link TrafficEstimator}. */
final class Limitations {
    static final String ALWAYS = "Bytes out are estimated from committed offsets: consumers that do not commit are not"
            + " counted, and fetches from followers are attributed to the leader.";

    private static final int MAX_NAMES = 5;

    /** A limitation that applies to named partitions, topics or groups. */
    enum Kind {
        UNMEASURED("Partitions without a rate, because their offsets or sizes could not be read at two polls"),
        PART_OF_SAMPLE("Partitions that were measured for less than half of the sample"),
        ROUGH("Partitions whose record size is a rough estimate, because the log never grew without deletions"),
        RECOMPRESSED("Topics with their own compression.type, whose producers may send more or fewer bytes than"
                + " the stored ones that were measured"),
        JUMPED("Groups whose offsets jumped ahead, which was treated as a reset and not counted"),
        SILENT("Groups with members that were not counted, because no progress was committed during the sample");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    private record Failure(String consequence, Gap.Category kind) {}

    private record Gaps(Gap first, Set<String> subjects) {}

    private final Map<Failure, Gaps> failures = new LinkedHashMap<>();
    private final Map<Kind, SortedSet<String>> names = new EnumMap<>(Kind.class);

    void add(Kind kind, String name) {
        names.computeIfAbsent(kind, _ -> new TreeSet<>()).add(name);
    }

    /** Adds failed reads, except those of something that was deleted during the read ({@code VANISHED}): it has no traffic to miss. */
    void add(String consequence, List<Gap> gaps) {
        for (Gap gap : gaps) {
            if (gap.category() != Gap.Category.VANISHED) {
                failures.computeIfAbsent(new Failure(consequence, gap.category()), _ -> new Gaps(gap, new HashSet<>()))
                        .subjects()
                        .add(gap.subject().text());
            }
        }
    }

    List<String> sentences() {
        List<String> sentences = new ArrayList<>();
        failures.forEach((failure, gaps) -> sentences.add(failure.consequence() + ". Could not read "
                + gaps.first().describe() + Text.more(gaps.subjects().size() - 1, " ") + "."));
        names.forEach((kind, all) -> sentences.add(kind.text + ": " + Text.list(all, MAX_NAMES) + "."));
        sentences.add(ALWAYS);
        return sentences;
    }
}
