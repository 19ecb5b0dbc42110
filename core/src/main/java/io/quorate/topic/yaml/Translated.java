// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.List;
import java.util.Optional;

/** A part of a policy document that was made from another format, with its place in the original. */
record Translated(String place, Optional<String> text, Optional<List<Member>> members, Optional<List<Declared>> items)
        implements Declared {

    static Declared text(String place, String text) {
        return new Translated(place, Optional.of(text), Optional.empty(), Optional.empty());
    }

    static Declared mapping(String place, List<Member> members) {
        return new Translated(place, Optional.empty(), Optional.of(List.copyOf(members)), Optional.empty());
    }

    static Member member(String key, Declared value) {
        return new Member(text(value.place(), key), value);
    }

    /** A document that has only these topics. */
    static Declared document(String place, List<Declared> topics) {
        Declared list = new Translated(place, Optional.empty(), Optional.empty(), Optional.of(List.copyOf(topics)));
        return mapping(place, List.of(member("topics", list)));
    }
}
