// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A target of {@code .ci/fuzz}: policy files. Any exception but the documented one is a finding. */
public final class PolicyFuzzer {
    private PolicyFuzzer() {}

    public static void fuzzerTestOneInput(byte[] data) {
        try {
            ClusterPolicyFile.parse(new String(data, UTF_8), "policy.yaml");
        } catch (TopicPolicyFileException refused) {
            return;
        }
    }
}
