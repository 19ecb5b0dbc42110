// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;

/**
 * Passes the containers of {@code @KafkaListener} methods to {@link ClientPresetsPostProcessor}, because their {@code properties} may
 * conflict with the consumer preset. These containers are not beans, so no post-processor sees them. They exist only after all singletons,
 * and start in a later lifecycle phase than this bean.
 */
final class ListenerOverrides implements SmartLifecycle {
    private final ClientPresetsPostProcessor presets;
    private final ConfigurableListableBeanFactory beans;
    private volatile boolean running;

    ListenerOverrides(ClientPresetsPostProcessor presets, ConfigurableListableBeanFactory beans) {
        this.presets = presets;
        this.beans = beans;
    }

    @Override
    public void start() {
        ApplicationBeans.existing(beans, KafkaListenerEndpointRegistry.class).values().stream()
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
