// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.topic.Ownership;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the topic policies of a file with their places, so that {@link PolicyReader} can report a duplicate topic, or a policy that
 * contradicts the rules, with its line.
 */
final class PlacedPolicies {
    private record Placed(TopicPolicy policy, Declared at) {}

    private final List<Placed> all = new ArrayList<>();
    private TopicRules rules = TopicRules.none();

    void rules(TopicRules forAll) {
        this.rules = forAll;
    }

    void add(TopicPolicy policy, Declared at) {
        all.add(new Placed(policy, at));
    }

    void reportConflicts(DeclarationReader values, Ownership owned) {
        Map<String, Placed> names = new HashMap<>();
        for (Placed one : all) {
            one.policy().topic().ifPresent(name -> {
                // Kafka refuses topic names that differ only in '.' and '_'.
                Placed first = names.putIfAbsent(name.replace('.', '_'), one);
                if (first != null) {
                    values.addProblem(
                            one.at(),
                            "topic " + name + " is already declared in "
                                    + first.at().place()
                                    + (name.equals(first.policy().subject())
                                            ? ""
                                            : ", as " + first.policy().subject()
                                                    + ", which differs only in '.' and '_'")
                                    + "; keep one");
                }
            });
            try {
                TopicPolicies.builder()
                        .owned(owned)
                        .rules(rules)
                        .topic(one.policy())
                        .build();
            } catch (IllegalArgumentException e) {
                // Skip the message's first line, which only gives the number of problems.
                String[] lines = String.valueOf(e.getMessage()).split("\n- ", -1);
                for (int line = Math.min(1, lines.length - 1); line < lines.length; line++) {
                    values.addProblem(one.at(), lines[line]);
                }
            }
        }
    }

    void addTo(TopicPolicies.Builder policies) {
        all.forEach(one -> policies.topic(one.policy()));
    }
}
