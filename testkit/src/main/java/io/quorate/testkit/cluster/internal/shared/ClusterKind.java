// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.shared;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.internal.process.ProcessSettings;
import io.quorate.testkit.cluster.internal.spec.ClusterSpec;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** Short names for what was asked for: the same name, the same releases, settings and JVMs. Pure. */
public final class ClusterKind {
    private ClusterKind() {}

    static String of(ClusterSpec spec, ProcessSettings settings, Duration kept) {
        StringBuilder text = new StringBuilder()
                .append(spec.store())
                .append(spec.quorum())
                .append(spec.timeouts())
                .append(new TreeMap<>(spec.properties()))
                .append(spec.security())
                .append(settings.logDirs())
                .append(settings.jvm().java())
                .append(kept);
        for (NodeSpec node : spec.nodes()) {
            text.append(node.nodeId())
                    .append(new TreeSet<>(node.roles()))
                    .append(node.rack())
                    .append(new TreeMap<>(node.properties()))
                    .append(settings.jvm().command(spec.distributionOf(node), List.of(), List.of()));
        }
        return digest(text.toString());
    }

    public static String digest(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)), 0, 8);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256", e);
        }
    }
}
