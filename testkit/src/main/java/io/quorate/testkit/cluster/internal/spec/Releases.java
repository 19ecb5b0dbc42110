// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.spec;

import io.quorate.testkit.distribution.KafkaRelease;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/** What each node of a cluster runs now, or will run from its next start on. */
public record Releases(Map<Integer, KafkaRelease> installed) {
    public Releases {
        installed = Map.copyOf(installed);
    }

    /** The oldest release line in the cluster, such as {@code 2.1}, if it is older than the node's own line. */
    Optional<String> oldestLineIfOlderThan(int nodeId) {
        KafkaRelease own = installed.get(nodeId);
        return installed.values().stream()
                .min(Comparator.naturalOrder())
                .filter(oldest -> own != null && !oldest.isAtLeast(own.major(), own.minor()))
                .map(oldest -> oldest.major() + "." + oldest.minor());
    }

    /** The class that checks ACLs in a broker with ZooKeeper. */
    String authorizerWithZooKeeper(int nodeId) {
        KafkaRelease own = installed.get(nodeId);
        return own == null || own.isAtLeast(2, 4)
                ? "kafka.security.authorizer.AclAuthorizer"
                : "kafka.security.auth.SimpleAclAuthorizer";
    }
}
