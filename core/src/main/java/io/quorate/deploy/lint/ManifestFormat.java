// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.Locale;

/** The formats that {@link ManifestLint} reads. A file's extension, in upper or lower case, determines its format. */
enum ManifestFormat {
    /** Also JSON. */
    YAML,
    PROPERTIES,
    ENV,
    UNKNOWN;

    static ManifestFormat of(String fileName) {
        int dot = fileName.lastIndexOf('.');
        return switch (dot < 0 ? "" : fileName.substring(dot).toLowerCase(Locale.ROOT)) {
            case ".yaml", ".yml", ".json" -> YAML;
            case ".properties" -> PROPERTIES;
            case ".env" -> ENV;
            default -> UNKNOWN;
        };
    }
}
