// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.spring.QuorateProperties.ClientPreset;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.kafka.config.AbstractKafkaListenerContainerFactory;
import org.springframework.kafka.core.RoutingKafkaTemplate;
import org.springframework.kafka.listener.MessageListenerContainer;

/**
 * Adds the presets of {@code quorate.clients} to every producer and consumer factory, whether Spring Boot or the application defines it.
 * The user's own settings are never replaced.
 */
final class ClientPresetsPostProcessor implements BeanPostProcessor, PriorityOrdered {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClientPresetsPostProcessor.class);

    /** Read lazily: a bean that a post-processor needs for its construction is not post-processed, so its properties would not be bound. */
    private final Supplier<QuorateProperties.Clients> settings;

    /** The factories that have been given the preset. Several beans can share one factory. */
    private final Set<Object> done = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /**
     * The instances that were put into factories. A template with overrides copies its factory's settings, and only their identity
     * tells the preset's values from the user's in the copy.
     */
    private final Map<Map.Entry<String, Object>, Object> handedOut = new ConcurrentHashMap<>();

    ClientPresetsPostProcessor(Supplier<QuorateProperties.Clients> settings) {
        this.settings = settings;
    }

    /** Before Spring Boot binds configuration properties. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (BootIsolationLevel.isKafkaProperties(bean) && settings.get().consumer() != null) {
            BootIsolationLevel.removeDefault(bean);
        }
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (BootIsolationLevel.isKafkaProperties(bean)) {
            ClientPreset preset = settings.get().consumer();
            if (preset != null) {
                BootIsolationLevel.fillIn(bean, preset);
            }
        }
        applyProducerPreset(bean, name);
        consumers(bean, name);
        return bean;
    }

    private void applyProducerPreset(Object bean, String name) {
        if (bean instanceof RoutingKafkaTemplate && settings.get().producer() != null) {
            LOGGER.warn("quorate.clients.producer applies to the factories of {} only if they are beans", name);
        }
        ClientFactories.producers(bean).ifPresent(factory -> {
            ClientPreset preset = settings.get().producer();
            if (preset != null) {
                apply(preset, FactorySettings.of(factory), Map.of(), name);
            }
        });
    }

    /** Applies the consumer preset, if one is configured, to the consumer factory behind the bean, if it has one. */
    void consumers(Object bean, String name) {
        ClientFactories.consumers(bean).ifPresent(factory -> {
            ClientPreset preset = settings.get().consumer();
            if (preset != null) {
                apply(preset, FactorySettings.of(factory), overrides(bean), name);
            }
        });
    }

    /** What a listener container adds to the settings of its factory. */
    private static Map<String, Object> overrides(Object bean) {
        Properties properties = new Properties();
        if (bean instanceof MessageListenerContainer container) {
            properties = container.getContainerProperties().getKafkaConsumerProperties();
        } else if (bean instanceof AbstractKafkaListenerContainerFactory<?, ?, ?> containers) {
            properties = containers.getContainerProperties().getKafkaConsumerProperties();
        }
        Map<String, Object> overrides = new HashMap<>();
        for (String key : properties.stringPropertyNames()) {
            overrides.put(key, properties.getProperty(key));
        }
        properties.forEach((key, value) -> overrides.put(key.toString(), value));
        return overrides;
    }

    /**
     * Adds the preset's values the first time that a factory is passed. Every call also removes from the factory those values of the preset
     * that conflict with the user's settings, including {@code overrides}.
     */
    private void apply(ClientPreset preset, FactorySettings factory, Map<String, Object> overrides, String name) {
        boolean first = done.add(factory.factory());
        Map<String, Object> config = factory.read();
        Map<String, Object> added = first ? factory.missing(preset, config) : new HashMap<>();
        // Use the recorded instance of each value, so that it can be recognized as the preset's later.
        added.replaceAll((key, value) -> handedOut.computeIfAbsent(Map.entry(key, value), _ -> value));
        config.putAll(added);

        Set<String> ofPreset = keysOfPreset(config);
        // A key that the listener container overrides has the user's value, and must not be dropped.
        ofPreset.removeAll(overrides.keySet());
        config.putAll(overrides);
        Set<String> conflicts = factory.conflicts(config, ofPreset);
        added.keySet().removeAll(conflicts);

        if (!factory.change(added, conflicts)) {
            LOGGER.warn(
                    "quorate.clients.{} has no effect on {}: {} does not support updateConfigs. Build its settings with"
                            + " ProducerPreset or ConsumerPreset",
                    factory.role(),
                    name,
                    factory.factory().getClass().getName());
            return;
        }
        if (!conflicts.isEmpty()) {
            LOGGER.info(
                    "quorate.clients.{} leaves {} at Kafka's defaults, because they conflict with other settings of {}",
                    factory.role(),
                    conflicts,
                    name);
        }
        if (first && preset == ClientPreset.EXACTLY_ONCE && "read_uncommitted".equals(config.get("isolation.level"))) {
            LOGGER.warn(
                    "{} delivers aborted records despite exactly-once: its settings have isolation.level=read_uncommitted",
                    name);
        }
    }

    @SuppressWarnings("ReferenceEquality") // only this very object is meant
    private Set<String> keysOfPreset(Map<String, Object> config) {
        Set<String> keys = new HashSet<>();
        handedOut.forEach((setting, instance) -> {
            if (config.get(setting.getKey()) == instance) {
                keys.add(setting.getKey());
            }
        });
        return keys;
    }
}
