// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.internal.config.KeySuggestion;
import io.quorate.internal.text.NearestName;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Suggests the topic config that a misspelled key probably means. The candidates come from {@link TopicConfig} of the kafka-clients on the
 * class path.
 */
final class TopicKeys {
    private static final int MAX_EDIT_DISTANCE = 3;

    private static final List<String> ALL = Arrays.stream(TopicConfig.class.getFields())
            .filter(field -> field.getName().endsWith("_CONFIG"))
            .map(TopicKeys::value)
            .sorted()
            .toList();

    private TopicKeys() {}

    /** Finds the config that was probably meant, as text for a message. */
    static Optional<String> nearest(String key) {
        return ALL.stream()
                .filter(known -> !known.equals(key) && NearestName.editDistance(key, known) <= MAX_EDIT_DISTANCE)
                .min(Comparator.comparingInt(known -> NearestName.editDistance(key, known)))
                .map(known -> KeySuggestion.withUnitReminder(key, known));
    }

    private static String value(Field field) {
        try {
            return String.valueOf(field.get(null));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " is public and cannot be read", e);
        }
    }
}
