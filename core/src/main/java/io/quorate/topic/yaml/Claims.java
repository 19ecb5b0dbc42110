// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.topic.Ownership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** What one file owns and what it is about, each with its place: no two files may answer for the same thing. */
final class Claims {
    /** Something that a file owns. */
    private record Owned(Ownership names, String place) {}

    /** Something that a file says. */
    private record Said(String what, String place, Predicate<Ownership> isOwnedBy) {}

    private final List<Owned> owned = new ArrayList<>();
    private final List<Said> said = new ArrayList<>();
    /** What may be said once. */
    private final Map<String, String> single = new HashMap<>();

    void owns(String name, Declared at) {
        owned.add(new Owned(Ownership.of(name), at.place()));
    }

    void says(String what, Declared at, Predicate<Ownership> isOwnedBy) {
        said.add(new Said(what, at.place(), isOwnedBy));
    }

    void saysOnce(String what, Declared at, Predicate<Ownership> isOwnedBy) {
        single.putIfAbsent(what, at.place());
        says(what, at, isOwnedBy);
    }

    /** What this file has in common with another one, with both places. */
    List<String> conflicts(Claims other) {
        List<String> problems = new ArrayList<>();
        for (Owned ours : owned) {
            other.owned.stream()
                    .filter(theirs -> ours.names().overlap(theirs.names()).isPresent())
                    .forEach(theirs ->
                            problems.add(ours.place() + ": owns " + ours.names().names() + ", and " + theirs.place()
                                    + " owns " + theirs.names().names() + "; a name can have only one owner"));
        }
        foreign(other, problems);
        other.foreign(this, problems);
        single.forEach((what, place) -> {
            String twin = other.single.get(what);
            if (twin != null) {
                problems.add(place + ": " + what + " is also declared at " + twin + "; keep one");
            }
        });
        return problems;
    }

    private void foreign(Claims owner, List<String> problems) {
        for (Owned theirs : owner.owned) {
            said.stream()
                    .filter(ours -> ours.isOwnedBy().test(theirs.names()))
                    .forEach(ours -> problems.add(ours.place() + ": " + ours.what() + " belongs to "
                            + theirs.names().names() + ", which " + theirs.place() + " owns; declare it there"));
        }
    }
}
