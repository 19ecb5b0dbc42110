// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.shared;

import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.internal.ShortDigest;
import io.quorate.testkit.cluster.internal.process.ProcessSettings;
import io.quorate.testkit.cluster.internal.spec.ClusterSpec;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** Computes a digest of a cluster's releases, settings and JVM command lines. A test reuses only a shared cluster with the same digest. */
final class ClusterFingerprint {
    private ClusterFingerprint() {}

    static String of(ClusterSpec spec, ProcessSettings settings, Duration idleTimeout) {
        StringBuilder text = new StringBuilder()
                .append(spec.store())
                .append(spec.quorum())
                .append(spec.timeouts())
                .append(new TreeMap<>(spec.properties()))
                .append(spec.security())
                .append(settings.logDirs())
                .append(settings.jvm().java())
                .append(idleTimeout);
        for (NodeSpec node : spec.nodes()) {
            text.append(node.nodeId())
                    .append(new TreeSet<>(node.roles()))
                    .append(node.rack())
                    .append(new TreeMap<>(node.properties()))
                    .append(settings.jvm().command(spec.distributionOf(node), List.of(), List.of()));
        }
        return ShortDigest.of(text.toString());
    }
}
