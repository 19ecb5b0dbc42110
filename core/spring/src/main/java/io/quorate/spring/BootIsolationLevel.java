// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.spring.QuorateProperties.ClientPreset;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;

/**
 * Spring Boot puts {@code isolation.level=read_uncommitted} into every consumer configuration, where it looks like the user's
 * choice. So the default is removed from {@code KafkaProperties} before they are bound, and filled in afterwards if the user wrote
 * nothing. The class is accessed by name, because it has another package on each line of Spring Boot.
 */
final class BootIsolationLevel {
    private static final Set<String> KAFKA_PROPERTIES = Set.of(
            "org.springframework.boot.autoconfigure.kafka.KafkaProperties",
            "org.springframework.boot.kafka.autoconfigure.KafkaProperties");
    private static final String PROPERTY = "consumer.isolationLevel";
    private static final String COMMITTED = "READ_COMMITTED";
    private static final String UNCOMMITTED = "READ_UNCOMMITTED";

    private BootIsolationLevel() {}

    static boolean isKafkaProperties(Object bean) {
        for (Class<?> type = bean.getClass(); type != null; type = type.getSuperclass()) {
            if (KAFKA_PROPERTIES.contains(type.getName())) {
                return true;
            }
        }
        return false;
    }

    static void removeDefault(Object kafkaProperties) {
        BeanWrapper properties = PropertyAccessorFactory.forBeanPropertyAccess(kafkaProperties);
        if (UNCOMMITTED.equals(String.valueOf(properties.getPropertyValue(PROPERTY)))) {
            properties.setPropertyValue(PROPERTY, null);
        }
    }

    static void fillIn(Object kafkaProperties, ClientPreset preset) {
        BeanWrapper properties = PropertyAccessorFactory.forBeanPropertyAccess(kafkaProperties);
        if (properties.getPropertyValue(PROPERTY) != null) {
            return;
        }
        // The consumer's level overrides spring.kafka.properties, so it has to repeat what the user wrote there.
        String level = properties.getPropertyValue("properties") instanceof Map<?, ?> common
                ? String.valueOf(common.get("isolation.level")).strip().toUpperCase(Locale.ROOT)
                : "";
        if (!level.equals(COMMITTED) && !level.equals(UNCOMMITTED)) {
            level = preset == ClientPreset.EXACTLY_ONCE ? COMMITTED : UNCOMMITTED;
        }
        properties.setPropertyValue(PROPERTY, level);
    }
}
