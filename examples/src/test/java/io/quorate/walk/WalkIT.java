// SPDX-License-Identifier: Apache-2.0
package io.quorate.walk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ten minutes of the {@link Walk}, half of them with claims, and a remedy that few seeds need. */
@Tag("full")
class WalkIT {
    @ParameterizedTest
    @CsvSource({"11, 3.5.2", "12, 3.8.0"})
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void noRuleBreaks(long seed, String release) throws Exception {
        assertThat(Walk.run(
                        seed, ClusterChoice.of(seed).withRelease(release), Integer.MAX_VALUE, Duration.ofMinutes(5)))
                .isPositive();
    }

    @Test
    void aBrokerThatMissedADeletionListsTheTopicUntilItRestarts() throws Exception {
        try (World world = new World(ClusterChoice.of(6895).withRelease("3.5.2"))) {
            int controller = Target.activeController().nodeId(world.cluster);
            int frozen = controller == 5 ? 4 : 5;
            world.admin
                    .createTopics(List.of(new NewTopic("deleted", Map.of(0, List.of(controller)))))
                    .all()
                    .get();
            world.settle();
            Step step = new Step(world, new Random(1), new ArrayList<>());

            try (Faults faults = Faults.on(world.cluster)) {
                step.tell(faults.pause(Target.node(frozen)).describe());
                Await.until(() -> assertThat(BrokerMetadata.of(world.cluster.node(controller)))
                        .doesNotContain("broker " + frozen));
                world.delete("deleted");
            }
            assertThat(world.brokersWithDeletedTopics()).containsExactly(frozen);
            step.restartBrokersWithDeletedTopics();

            world.settle();
            assertThat(BrokerMetadata.of(world.cluster.node(frozen))).noneMatch(line -> line.startsWith("deleted-"));
            assertThat(world.brokersWithDeletedTopics()).isEmpty();
        }
    }
}
