// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.file.PropertiesEntry;
import io.quorate.internal.file.TextFile;
import io.quorate.internal.jar.OptionalJar;
import io.quorate.internal.yaml.YamlLoader;
import java.nio.charset.CharacterCodingException;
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

    /** Decodes a file as the program that loads it does. */
    static String decode(String fileName, byte[] bytes) throws CharacterCodingException {
        return switch (of(fileName)) {
            case YAML -> {
                OptionalJar.SNAKEYAML_ENGINE.require("Cannot check " + fileName);
                yield YamlLoader.decode(bytes);
            }
            case PROPERTIES -> PropertiesEntry.decode(bytes);
            case ENV -> TextFile.decode(bytes);
            case UNKNOWN -> "";
        };
    }
}
