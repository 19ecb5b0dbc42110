// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;

/**
 * Shows the presets the containers of {@code @KafkaListener} methods, whose {@code properties} may conflict with them. These
 * containers are no beans: they exist only after all singletons, and start in a later phase than this one.
 */
final class ListenerOverrides implements SmartLifecycle {
    private final ClientPresetsPostProcessor presets;
    private final ListableBeanFactory beans;
    private volatile boolean running;

    ListenerOverrides(ClientPresetsPostProcessor presets, ListableBeanFactory beans) {
        this.presets = presets;
        this.beans = beans;
    }

    @Override
    public void start() {
        beans.getBeansOfType(KafkaListenerEndpointRegistry.class, false, false).values().stream()
                .flatMap(registry -> registry.getListenerContainers().stream())
                .forEach(container -> presets.consumers(container, "listener " + container.getListenerId()));
        running = true;
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }
}
