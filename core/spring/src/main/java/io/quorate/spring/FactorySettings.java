// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.spring.QuorateProperties.ClientPreset;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.ProducerFactory;

/** The settings of a producer or consumer factory, which have the same methods but no common interface. */
record FactorySettings(
        Object factory,
        Supplier<Map<String, Object>> reader,
        Consumer<Map<String, Object>> updater,
        Consumer<String> remover,
        boolean produces) {

    static FactorySettings of(ProducerFactory<?, ?> factory) {
        return new FactorySettings(
                factory, factory::getConfigurationProperties, factory::updateConfigs, factory::removeConfig, true);
    }

    static FactorySettings of(ConsumerFactory<?, ?> factory) {
        return new FactorySettings(
                factory, factory::getConfigurationProperties, factory::updateConfigs, factory::removeConfig, false);
    }

    /** A copy; empty if a custom factory does not show its settings. */
    Map<String, Object> read() {
        try {
            return new HashMap<>(reader.get());
        } catch (UnsupportedOperationException _) {
            return new HashMap<>();
        }
    }

    /**
     * Removes and adds settings, and returns whether the factory accepted the change. The default methods of the factory interfaces ignore
     * changes silently, so the added keys are read back.
     */
    boolean change(Map<String, Object> added, Set<String> removed) {
        try {
            removed.forEach(remover);
            if (!added.isEmpty()) {
                updater.accept(added);
            }
        } catch (UnsupportedOperationException _) {
            return false;
        }
        return read().keySet().containsAll(added.keySet());
    }

    Map<String, Object> missing(ClientPreset preset, Map<String, Object> given) {
        return produces ? ClientPresets.producer(preset, given) : ClientPresets.consumer(preset, given);
    }

    Set<String> conflicts(Map<String, Object> config, Set<String> ofPreset) {
        return produces ? PresetConflicts.ofProducer(config, ofPreset) : PresetConflicts.ofConsumer(config, ofPreset);
    }

    String role() {
        return produces ? "producer" : "consumer";
    }
}
