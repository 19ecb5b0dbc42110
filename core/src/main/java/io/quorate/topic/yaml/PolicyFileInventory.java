// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.topic.Ownership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Records which names one policy file owns and what it declares, each with its place, so that {@link PolicyFileMerge} can find conflicts
 * between files. Two files conflict if their owned names overlap, if one declares something that the other owns, or if both declare the
 * same topic or quota.
 */
final class PolicyFileInventory {
    /** A name or prefix from the section {@code owns}. */
    private record Owned(Ownership names, String place) {}

    /** A declared topic, user, quota, role or ACL. The predicate tests whether it falls under the owned names of another file. */
    private record Declaration(String what, String place, Predicate<Ownership> isOwnedBy) {}

    private final List<Owned> owned = new ArrayList<>();
    private final List<Declaration> declarations = new ArrayList<>();
    /** The place of each topic and quota, by its description. Only one file may declare each of them. */
    private final Map<String, String> uniqueDeclarationPlaces = new HashMap<>();

    void addOwnedName(String name, Declared at) {
        owned.add(new Owned(Ownership.of(name), at.place()));
    }

    void addDeclaration(String what, Declared at, Predicate<Ownership> isOwnedBy) {
        declarations.add(new Declaration(what, at.place(), isOwnedBy));
    }

    void addUniqueDeclaration(String what, Declared at, Predicate<Ownership> isOwnedBy) {
        uniqueDeclarationPlaces.putIfAbsent(what, at.place());
        addDeclaration(what, at, isOwnedBy);
    }

    /** Returns a message, with both places, for each conflict between this file and another one. */
    List<String> conflictsWith(PolicyFileInventory other) {
        List<String> problems = new ArrayList<>();
        for (Owned ours : owned) {
            other.owned.stream()
                    .filter(theirs -> ours.names().overlap(theirs.names()).isPresent())
                    .forEach(theirs ->
                            problems.add(ours.place() + ": owns " + ours.names().names() + ", and " + theirs.place()
                                    + " owns " + theirs.names().names() + "; a name can have only one owner"));
        }
        addDeclarationsOwnedBy(other, problems);
        other.addDeclarationsOwnedBy(this, problems);
        uniqueDeclarationPlaces.forEach((what, place) -> {
            String twin = other.uniqueDeclarationPlaces.get(what);
            if (twin != null) {
                problems.add(place + ": " + what + " is also declared at " + twin + "; keep one");
            }
        });
        return problems;
    }

    private void addDeclarationsOwnedBy(PolicyFileInventory owner, List<String> problems) {
        for (Owned theirs : owner.owned) {
            declarations.stream()
                    .filter(ours -> ours.isOwnedBy().test(theirs.names()))
                    .forEach(ours -> problems.add(ours.place() + ": " + ours.what() + " belongs to "
                            + theirs.names().names() + ", which " + theirs.place() + " owns; declare it there"));
        }
    }
}
