// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topic.TopicStep.Create;
import io.quorate.topic.apply.ReplicaChoice.Defaults;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaChoiceTest {
    /** A declared factor of 0 is none, and -1 is the cluster's default. An empty default could not be read. */
    @ParameterizedTest
    @CsvSource({
        // declared factor, default factor, default min ISR, brokers, choices
        "0, 1, 1, 3, 3/2 3 2 -1",
        "3, 1, 1, 3, 3/2 3",
        "0, 1, 1, 9, 3/2 3 2 -1",
        "0, 1, 1, 1, 1 -1",
        "0, 1, 1, 2, 2 -1",
        "2, 1, 1, 3, 2",
        "0, 4, 3, 4, 4 -1",
        "4, 4, 3, 4, 4",
        "0, 1, 3, 6, 4 3 2 -1",
        "0, 2, 1, 3, 3/2 3 -1",
        "0, 3, 2, 3, 3 -1",
        "0, 3, 1, 2, -1/2 -1",
        "-1, 1, 1, 3, -1",
        "-1, 3, 1, 3, -1/2 -1",
        "0, , , 3, 3 2 -1",
        "3, , , 3, 3",
        "0, , , 4, -1 3"
    })
    void neverChoosesLessThanTheClusterWould(
            int declared, Integer factor, Integer minIsr, int brokers, String choices) {
        Defaults cluster = new Defaults(known(factor), known(minIsr), brokers);

        assertThat(ReplicaChoice.inOrder(new Create("orders", 1, declared, Map.of(), 0), cluster))
                .extracting(choice -> choice.replicationFactor()
                        + (choice.minIsr().isPresent() ? "/" + choice.minIsr().getAsInt() : ""))
                .containsExactly(choices.split(" ", -1));
    }

    @Test
    void aDeclaredMinIsrIsKeptAndGetsAReplicaToSpare() {
        Create step = new Create("orders", 1, Create.CHOSEN, Map.of("min.insync.replicas", "3"), 0);

        NewTopic topic = ReplicaChoice.inOrder(step, new Defaults(known(1), known(1), 6))
                .getFirst()
                .newTopic(step);

        assertThat(topic.replicationFactor()).isEqualTo((short) 4);
        assertThat(topic.configs()).isEqualTo(step.configs());
    }

    private static OptionalInt known(Integer value) {
        return value == null ? OptionalInt.empty() : OptionalInt.of(value);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 3 3 2 -1", "2, 1, 3 3 2", "3, 1, 3 3", "2, 2, 3 3 -1", "3, 2, 3 3"})
    void noFallbackHasFewerReplicasThanTheRulesAllow(int minimum, int byDefault, String factors) {
        Create step = new Create("orders", 1, Create.CHOSEN, Map.of(), minimum);

        assertThat(ReplicaChoice.inOrder(step, new Defaults(known(byDefault), known(1), 3)))
                .extracting(choice -> String.valueOf(choice.replicationFactor()))
                .containsExactly(factors.split(" ", -1));
    }
}
