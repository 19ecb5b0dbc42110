// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.cluster.TestCluster;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;

class RollingRestartTest {
    @Test
    void theActiveControllerIsTheLast() {
        assertThat(RollingRestart.order(List.of(1, 2, 3), List.of(), 1)).containsExactly(2, 3, 1);
        assertThat(RollingRestart.order(List.of(1, 2, 3), List.of(), 101)).containsExactly(1, 2, 3);
    }

    @Test
    void onlyNodesThatWereNamedAreRestarted() {
        assertThat(RollingRestart.order(List.of(1, 2, 101, 102), List.of(101, 102), 101))
                .containsExactly(102, 101);
    }

    @Test
    void anEmptySelectionDoesNotTouchTheCluster() {
        TestCluster untouchable = (TestCluster) Proxy.newProxyInstance(
                TestCluster.class.getClassLoader(), new Class<?>[] {TestCluster.class}, (proxy, method, arguments) -> {
                    throw new AssertionError("called " + method.getName());
                });

        assertThat(RollingRestart.of(untouchable).nodes().run()).isEmpty();
    }
}
