// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.link.internal.Links;

/** A cluster of the testkit, which gives the faults its network proxies, or says why it has none. */
public interface HasLinks {
    /**
     * Returns the proxies between the nodes. Closing the cluster also closes them.
     *
     * @throws RuntimeException with advice, if the nodes are connected directly
     */
    Links links();

    /** Returns the {@link #links()} of a cluster. */
    static Links linksOf(TestCluster cluster) {
        if (cluster instanceof HasLinks own) {
            return own.links();
        }
        throw new IllegalStateException("Cannot inject network faults: the testkit did not create this cluster."
                + " Pass the one that TestCluster.builder().links() has started");
    }
}
