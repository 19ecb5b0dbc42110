// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.lifecycle.internal.StopPostponedException;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

/** A stop that had to wait for the platform is sent again only if it is still safe. */
class PostponedStopTest {
    private final Simulation simulation = Simulation.small().with(SwapOrder.INSTALL_STOP_START);
    private final List<Integer> stops = new ArrayList<>();

    @Test
    void isRepeatedInAHealthyCluster() {
        runWithPostponedStop(node -> {}).requireSuccess();

        assertThat(stops.get(1)).isEqualTo(stops.get(0));
        assertThat(simulation.cluster().violations).isEmpty();
    }

    @Test
    void isNotRepeatedIfOtherNodesHaveFailedMeanwhile() {
        UpgradeResult result =
                runWithPostponedStop(node -> simulation.cluster().nodes.forEach((id, other) -> {
                    if (id != node) {
                        other.running = false;
                    }
                }));

        assertThat(result.outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(stops).hasSize(1);
    }

    private UpgradeResult runWithPostponedStop(IntConsumer duringWait) {
        BrokerLifecycle lifecycle = (BrokerLifecycle) Proxy.newProxyInstance(
                BrokerLifecycle.class.getClassLoader(),
                new Class<?>[] {BrokerLifecycle.class},
                (self, method, arguments) -> {
                    if (method.getName().equals("stop")) {
                        int node = (Integer) arguments[1];
                        stops.add(node);
                        if (stops.size() == 1) {
                            duringWait.accept(node);
                            throw new LifecycleException(node, "It had to wait.", new StopPostponedException());
                        }
                    }
                    try {
                        return method.invoke(simulation.lifecycle(), arguments);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                });
        return RollingUpgradeCoordinator.builder(simulation.cluster(), lifecycle, simulation.journal())
                .time(simulation.cluster())
                .runner(tasks -> tasks.forEach(Runnable::run))
                .build()
                .start(simulation.plan())
                .await(Duration.ofMinutes(1));
    }
}
