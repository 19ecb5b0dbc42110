// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.connection;

import io.quorate.cluster.ClusterState;
import io.quorate.error.KafkaOperationException;
import io.quorate.error.OperationInterruptedException;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.ClusterWatch;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** Polls a cluster that was changed a moment ago. Any broker may answer a read, and not every broker knows of the change yet. */
public final class Looks {
    private static final Duration LONGEST = Duration.ofSeconds(10);

    private Looks() {}

    /**
     * Polls until the state is as expected, for up to ten seconds.
     *
     * @param observer reads the cluster
     * @param expected tests a state
     * @return the expected state, or after the timeout the current one
     */
    public static ClusterState until(ClusterObserver observer, Predicate<ClusterState> expected) {
        try {
            return ClusterWatch.using(observer)
                    .await(state -> expected.test(state) ? List.of() : List.of("the expected state"), LONGEST);
        } catch (OperationInterruptedException e) {
            throw e;
        } catch (KafkaOperationException _) {
            return observer.observe();
        }
    }
}
