// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.problem.Problem;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnregistrationTest {
    private final ControllerModel cluster =
            new ControllerModel(Rules.UP_TO_4_2, 1, 2, 3, 4).topic("orders", 1, List.of(List.of(1, 2), List.of(2, 3)));
    private final ReassignmentExecutor executor =
            ReassignmentExecutor.builder(cluster, cluster.throttles).build();

    @Test
    void forgetsABrokerThatIsEmptyAndStoppedOnceAndForAll() {
        cluster.online.remove(4);

        executor.unregister(4);
        executor.unregister(4);

        assertThat(cluster.brokers).containsExactly(1, 2, 3);
    }

    @Test
    void keepsABrokerThatRunsOrHasReplicas() {
        assertThatThrownBy(() -> executor.unregister(4))
                .hasMessageEndingWith("fix the cause, and repeat the call.")
                .satisfies(Failures.halted(Problem.Kind.CONFLICT))
                .hasMessageContaining("unregistering broker 4. The broker is running; stop it first");
        cluster.online.remove(2);
        assertThatThrownBy(() -> executor.unregister(2))
                .hasMessageContaining("The broker hosts replicas of 2 partitions");
        assertThat(cluster.brokers).containsExactly(1, 2, 3, 4);
    }
}
