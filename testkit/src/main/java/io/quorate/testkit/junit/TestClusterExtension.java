// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A JUnit extension that provides one cluster for all tests of a class.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final TestClusterExtension KAFKA = TestClusterExtension.of(TestCluster.builder().nodes(3));
 * }</pre>
 *
 * <p>The cluster starts before the first test and is closed after the last, regardless of their outcome. If a test failed, the nodes' files
 * are kept and their location is logged; otherwise they are deleted. Classes that run in parallel each have their own cluster.
 *
 * <p>In a Spring test, the application context is closed with the cluster, so that the next class does not reuse a context whose brokers
 * are gone. {@link KafkaTest} lets classes share both the context and the cluster.
 */
public final class TestClusterExtension implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    private static final Logger LOGGER = LoggerFactory.getLogger(TestClusterExtension.class);

    private final TestClusterBuilder builder;
    private volatile @Nullable TestCluster cluster;
    private volatile @Nullable String owner;

    private TestClusterExtension(TestClusterBuilder builder) {
        this.builder = builder;
    }

    /**
     * Returns an extension for a static field that is annotated with {@code @RegisterExtension}.
     *
     * @param builder describes the cluster
     * @return the extension
     */
    public static TestClusterExtension of(TestClusterBuilder builder) {
        return new TestClusterExtension(builder);
    }

    /**
     * {@return the running cluster}
     *
     * @throws IllegalStateException if called before the first test or after the last
     */
    public TestCluster cluster() {
        TestCluster running = cluster;
        if (running == null) {
            throw new IllegalStateException(
                    "The cluster is not running: it starts before the first test of the class and stops after"
                            + " the last. Declare the extension in a static field with @RegisterExtension.");
        }
        return running;
    }

    /** {@inheritDoc} A nested class shares the cluster of its enclosing class. */
    @Override
    public void beforeAll(ExtensionContext context) {
        if (cluster == null) {
            owner = context.getUniqueId();
            cluster = builder.start();
        }
    }

    /** {@inheritDoc} */
    @Override
    public void afterEach(ExtensionContext context) {
        keepFilesIfFailed(context);
    }

    /** {@inheritDoc} */
    @Override
    public void afterAll(ExtensionContext context) {
        keepFilesIfFailed(context);
        if (cluster != null && context.getUniqueId().equals(owner)) {
            if (SpringPresence.isSpringTest(context)) {
                // Spring has yet to finish with the class, and needs its application for that.
                context.getStore(ClusterScope.NAMESPACE).put(this, StoreCloseable.withInterruptCleared(() -> {
                    SpringTests.closeApplication(context.getRequiredTestClass());
                    close();
                }));
            } else {
                close();
            }
        }
    }

    private void close() {
        TestCluster running = cluster;
        cluster = null;
        if (running != null) {
            running.close();
        }
    }

    private void keepFilesIfFailed(ExtensionContext context) {
        TestCluster running = cluster;
        if (running != null && context.getExecutionException().isPresent()) {
            running.keepFiles();
            LOGGER.warn(
                    "A test failed; keeping the logs and data of its brokers (test: {}, files: {})",
                    context.getDisplayName(),
                    running.directory());
        }
    }
}
