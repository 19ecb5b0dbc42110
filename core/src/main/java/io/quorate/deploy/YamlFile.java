// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.internal.jar.OptionalJar;
import java.util.List;

/** Renders files of YAML, if the optional jar for it is there. */
final class YamlFile {
    private YamlFile() {}

    static RenderedFile of(String path, YamlMap document) {
        return of(path, List.of(document));
    }

    static RenderedFile of(String path, List<YamlMap> documents) {
        OptionalJar.SNAKEYAML_ENGINE.require("Cannot render " + path);
        return new RenderedFile(path, YamlEmitter.write(documents));
    }
}
