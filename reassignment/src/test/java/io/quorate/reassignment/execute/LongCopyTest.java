// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.progress.ReassignmentEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What protects a copy that takes long, and how copies of several topics take turns. */
@Tag("sweep")
class LongCopyTest {
    private static final TopicPartition LARGE_0 = new TopicPartition("large", 0);

    private final Rig rig = new Rig()
            .with(builder -> builder.pollInterval(Duration.ofSeconds(5)).reroutingExplicitTargets());
    private final ControllerModel cluster =
            new ControllerModel(Rules.FROM_4_3, 1, 2, 3).topic("large", 1, List.of(List.of(1)));

    @BeforeEach
    void enlarge() {
        cluster.partitions.put(LARGE_0, new PartitionModel(List.of(1), 20_000 * ControllerModel.MB));
    }

    @Test
    void aRestartThatIsLongerThanTheGraceAndTheStallTimeoutKeepsTheCopy() {
        takeAwayReceiver(Duration.ofMinutes(20));

        rig.run(cluster, Plans.of(cluster, Map.of(LARGE_0, List.of(1, 2)))).throwIfFailed();

        assertThat(cluster.partition("large", 0).replicas).containsExactly(1, 2);
        assertThat(cluster.submitted()).as("requests to start or cancel").isEqualTo(1);
    }

    @Test
    void aCopyThatStartsAgainIsNotStalledWhileItIsBelowItsEarlierSize() {
        takeAwayReceiver(Duration.ofDays(1));

        ReassignmentResult result = rig.run(cluster, Plans.of(cluster, Map.of(LARGE_0, List.of(1, 2))));

        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.COMPLETED);
        assertThat(cluster.partition("large", 0).replicas).containsExactly(1, 3);
    }

    @Test
    void movesOneTopicAtATimeAndPassesOneThatCannotStart() {
        ControllerModel several = new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4, 5);
        Map<TopicPartition, List<Integer>> targets = new HashMap<>();
        for (String topic : List.of("a", "b", "c")) {
            several.topic(topic, 1, Collections.nCopies(3, List.of(1, 2)));
            for (int i = 0; i < 3; i++) {
                // The sizes interleave the topics, and each partition takes two steps.
                several.partitions.put(
                        new TopicPartition(topic, i),
                        new PartitionModel(List.of(1, 2), (i + 1) * 100L * ControllerModel.MB));
                targets.put(new TopicPartition(topic, i), topic.equals("a") ? List.of(1, 5) : List.of(3, 4));
            }
        }
        List<String> order = new ArrayList<>();
        rig.with(builder -> builder.limits(AdmissionLimits.builder()
                        .oneTopicAtATime()
                        .partitionsInFlight(2)
                        .build()))
                .on(event -> {
                    if (event instanceof ReassignmentEvent.Started) {
                        several.kill(5);
                    } else if (event instanceof ReassignmentEvent.MovesStarted started) {
                        started.moves()
                                .forEach(move -> order.add(move.partition().topic()));
                        if (order.size() == 12) {
                            several.start(5);
                        }
                    }
                });
        several.under(() -> {
            assertThat(several.ongoing().stream()
                            .map(found -> found.partition().topic())
                            .distinct())
                    .hasSizeLessThan(2);
            return CallFault.none();
        });

        rig.run(several, Plans.of(several, targets)).throwIfFailed();

        assertThat(String.join("", order)).isEqualTo("bbbbbbccccccaaa");
    }

    /** Stops broker 2 when it has three quarters of the replica. */
    private void takeAwayReceiver(Duration away) {
        List<Instant> back = new ArrayList<>();
        cluster.under(() -> {
            if (back.isEmpty()
                    && cluster.partition("large", 0).copied.getOrDefault(2, 0L) > 15_000 * ControllerModel.MB) {
                back.add(rig.time.now().plus(away));
                cluster.kill(2);
            } else if (!back.isEmpty() && rig.time.now().isAfter(back.getFirst())) {
                cluster.start(2);
            }
            return CallFault.none();
        });
    }
}
