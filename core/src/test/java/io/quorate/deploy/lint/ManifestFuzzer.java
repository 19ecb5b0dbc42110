// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;

/** A target of {@code .ci/fuzz}: manifests, Compose files and properties. Any exception but the documented one is a finding. */
public final class ManifestFuzzer {
    private ManifestFuzzer() {}

    public static void fuzzerTestOneInput(byte[] data) {
        String text = new String(data, UTF_8);
        String name =
                text.contains(": ") ? "compose.yaml" : text.contains("KAFKA_") ? "kafka.env" : "server.properties";
        ManifestLint.lint(List.of(new ManifestFile(name, text))).describe();
    }
}
