// SPDX-License-Identifier: Apache-2.0
package io.quorate.client.internal;

import java.util.Locale;

/**
 * A setting as it is written in an application's configuration.
 *
 * @param name the full name in its original spelling
 * @param parsed the name, split into its elements
 * @param value the value, with unresolved placeholders
 * @param isYamlFloat whether YAML reads the value as a floating-point number, which Spring Boot truncates where it needs an integer
 */
public record WrittenSetting(String name, SettingName parsed, String value, boolean isYamlFloat) {
    boolean hasCanonicalSpelling() {
        return name.equals(name.toLowerCase(Locale.ROOT)) && name.indexOf('_') < 0;
    }

    /** Leaves out the value, which may be a secret. */
    @Override
    public String toString() {
        return name;
    }
}
