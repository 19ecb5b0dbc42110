// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.Optional;

/**
 * A broker property or an environment variable of a linted node.
 *
 * @param key its name
 * @param value its value, or empty if the files do not tell
 * @param place where it is set
 * @param ofImage whether it is a default of the image rather than set in a file
 */
record LintedSetting(String key, Optional<String> value, LintFinding.Place place, boolean ofImage) {
    LintedSetting(String key, Optional<String> value, LintFinding.Place place) {
        this(key, value, place, false);
    }

    static LintedSetting of(String key, String value, LintFinding.Place place) {
        return new LintedSetting(key, Optional.of(value), place);
    }

    LintedSetting named(String other) {
        return new LintedSetting(other, value, place, ofImage);
    }
}
