// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import io.quorate.testkit.cluster.TestCluster;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The resources registered with {@link TestCluster#closeFirst}. A cluster closes them in reverse order before it stops its nodes. */
public final class ClosedFirst {
    private static final Logger LOGGER = LoggerFactory.getLogger(TestCluster.class);

    private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();

    public void add(AutoCloseable resource) {
        resources.addLast(resource);
    }

    /** Closes and forgets every resource, and returns whether all of them closed without an exception. */
    public boolean close() {
        boolean all = true;
        for (AutoCloseable resource = resources.pollLast(); resource != null; resource = resources.pollLast()) {
            try {
                resource.close();
            } catch (Exception e) {
                // Only log the failure, because the rest of the cluster's shutdown must still run.
                LOGGER.warn("A resource registered with TestCluster.closeFirst failed to close", e);
                all = false;
            }
        }
        return all;
    }
}
