// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.internal.run.Canary;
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
    public List<String> tryCreateTopic() {
        return List.of();
    }

    @Override
    public void openClients() {
        onOpen.run();
    }

    @Override
    public List<String> writeAndReadBack() {
        return problems.get();
    }

    @Override
    public void close() {}
}
