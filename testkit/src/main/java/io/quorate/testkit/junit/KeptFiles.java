// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestNode;
import java.util.stream.Collectors;

/** A note that is added to a test's failure as a suppressed exception. It gives the cluster's directory and each node's state. */
final class KeptFiles extends RuntimeException {
    private static final long serialVersionUID = 1L;

    KeptFiles(TestCluster cluster) {
        super(text(cluster), null, false, false);
    }

    private static String text(TestCluster cluster) {
        return "The logs and data of this test's Kafka nodes are kept in %s\n%s"
                .formatted(
                        cluster.directory(),
                        cluster.nodes().stream().map(KeptFiles::text).collect(Collectors.joining("\n")));
    }

    private static String text(TestNode node) {
        return "  node %s, Kafka %s, %s, log %s".formatted(node.nodeId(), node.release(), node.state(), node.logFile());
    }
}
