// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.time.format.DateTimeParseException;

/** Converts config values with a unit, such as {@code 1 GiB} and {@code 7d}, to the bare bytes and milliseconds that Kafka expects. */
final class Units {
    private Units() {}

    /** Returns the value as Kafka reads it. A value without a unit, or with an unknown one, is returned unchanged. */
    static String withoutUnit(String config, String text) {
        if (config.endsWith(".bytes")) {
            return Sizes.bytes(text).orElse(text);
        }
        if (config.endsWith(".ms") && !text.matches("\\s*-?\\d+\\s*")) {
            try {
                return String.valueOf(DurationText.parse(text).toMillis());
            } catch (DateTimeParseException | ArithmeticException _) {
                return text;
            }
        }
        return text;
    }
}
