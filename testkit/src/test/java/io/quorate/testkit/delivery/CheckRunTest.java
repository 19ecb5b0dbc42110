// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.load.WorkloadException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class CheckRunTest {
    private final RuntimeException denied = new ClusterAuthorizationException("Cluster authorization failed.");

    private final SimulatedWaiter waiter = new SimulatedWaiter();

    private void requireAccess(RuntimeException error, long untilSecond) throws InterruptedException {
        CheckRun.requireAccess(waiter, () -> {
            if (waiter.seconds < untilSecond) {
                throw new TestClusterException("Cannot describe the cluster", new ExecutionException(error));
            }
        });
    }

    @Test
    void aPrincipalThatMayNotDescribeTheClusterFailsEarly() {
        assertThatThrownBy(() -> requireAccess(denied, Long.MAX_VALUE))
                .isInstanceOf(WorkloadException.class)
                .hasMessageContaining("a principal with Describe on the cluster");
        assertThat(waiter.seconds).isEqualTo(5);
    }

    @Test
    void aNewAclOrAnotherErrorIsNoMissingPermission() throws Exception {
        requireAccess(denied, 2);
        requireAccess(new TimeoutException("no answer"), Long.MAX_VALUE);

        assertThat(waiter.seconds).isEqualTo(2);
    }
}
