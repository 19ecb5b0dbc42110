// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.Canary;
import io.quorate.upgrade.internal.run.RunProblems;
import java.lang.reflect.Field;
import java.util.List;
import java.util.function.Supplier;

/** A canary topic for a simulated cluster, because the builder's own needs brokers. */
record SimulatedCanary(Runnable onOpen, Supplier<List<String>> problems) implements Canary {
    SimulatedCanary(Supplier<List<String>> problems) {
        this(() -> {}, problems);
    }

    void addTo(RollingUpgradeCoordinator.Builder coordinator) {
        try {
            Field field = RollingUpgradeCoordinator.Builder.class.getDeclaredField("canary");
            field.setAccessible(true);
            field.set(coordinator, (Supplier<Canary>) () -> this);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    @Override
    public List<Problem> tryCreateTopic() {
        return List.of();
    }

    @Override
    public void openClients() {
        onOpen.run();
    }

    @Override
    public List<Problem> writeAndReadBack() {
        return RunProblems.unmet(problems.get());
    }

    @Override
    public void close() {}
}
