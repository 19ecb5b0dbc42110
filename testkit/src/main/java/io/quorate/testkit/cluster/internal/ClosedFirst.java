// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import io.quorate.testkit.cluster.TestCluster;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What is to be closed before the nodes of a cluster end, the last first. */
public final class ClosedFirst {
    private static final Logger LOGGER = LoggerFactory.getLogger(TestCluster.class);

    private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();

    public void add(AutoCloseable resource) {
        resources.addLast(resource);
    }

    /** Returns whether all of it could be closed. */
    public boolean close() {
        boolean all = true;
        for (AutoCloseable resource = resources.pollLast(); resource != null; resource = resources.pollLast()) {
            try {
                resource.close();
            } catch (Exception e) {
                // The nodes have to end whatever happens, and nobody is told by an exception from here.
                LOGGER.warn("A resource registered with TestCluster.closeFirst failed to close", e);
                all = false;
            }
        }
        return all;
    }
}
