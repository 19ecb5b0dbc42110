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
record Setting(String key, Optional<String> value, LintFinding.Place place, boolean ofImage) {
    Setting(String key, Optional<String> value, LintFinding.Place place) {
        this(key, value, place, false);
    }

    static Setting of(String key, String value, LintFinding.Place place) {
        return new Setting(key, Optional.of(value), place);
    }

    Setting named(String other) {
        return new Setting(other, value, place, ofImage);
    }
}
