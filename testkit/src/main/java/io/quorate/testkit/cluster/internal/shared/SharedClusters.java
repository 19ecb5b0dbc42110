// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.shared;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.internal.PropertiesFile;
import io.quorate.testkit.cluster.internal.process.ProcessSettings;
import io.quorate.testkit.cluster.internal.process.ProcessTestCluster;
import io.quorate.testkit.cluster.internal.process.SharedLease;
import io.quorate.testkit.cluster.internal.process.SharedState;
import io.quorate.testkit.cluster.internal.spec.ClusterSpec;
import io.quorate.testkit.cluster.internal.spec.MetadataStore;
import io.quorate.testkit.cluster.internal.spec.Wiring;
import io.quorate.testkit.internal.QuorateCache;
import io.quorate.testkit.security.internal.ClusterSecurity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts every cluster of processes for the builder, and reuses a running one if the cluster is to be shared. A shared cluster keeps
 * running after a test, for the next test with the same settings: in this JVM, in another module, or in the next run. It has one user at a
 * time, and is emptied before each reuse. A cluster that was not given back, does not respond or was changed is replaced.
 */
public final class SharedClusters {
    /** How long an unused cluster keeps running: long enough to change a line and run the test again. */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

    /** The system property that shares all clusters that can be. */
    private static final String SHARE_ALL_PROPERTY = "quorate.testkit.shared";

    private static final Logger LOGGER = LoggerFactory.getLogger(TestCluster.class);

    private final QuorateCache cache;
    private final Duration idleTimeout;

    public SharedClusters(QuorateCache cache, Duration idleTimeout) {
        this.cache = cache;
        this.idleTimeout = idleTimeout;
    }

    /**
     * Returns a shared cluster if the builder asks for one, or if the system property does and the cluster is eligible. Otherwise starts a
     * private cluster.
     */
    public static TestCluster start(
            QuorateCache cache,
            ClusterSpec spec,
            ProcessSettings settings,
            boolean shared,
            @Nullable String clusterId) {
        boolean eligible = settings.wiring() == Wiring.DIRECT
                && settings.directory() == null
                && clusterId == null
                && spec.store() == MetadataStore.KRAFT;
        if (shared && !eligible) {
            throw new IllegalArgumentException("A cluster with links(), directory(...), clusterId(...) or ZooKeeper"
                    + " cannot be shared: remove that setting, or remove shared().");
        }
        return shared || (eligible && Boolean.getBoolean(SHARE_ALL_PROPERTY))
                ? new SharedClusters(cache, IDLE_TIMEOUT).take(spec, settings)
                : ProcessTestCluster.start(spec, settings);
    }

    /** Takes over and empties an unused cluster with the same settings. If there is none, starts a new shared cluster. */
    public TestCluster take(ClusterSpec spec, ProcessSettings settings) {
        String fingerprint = ClusterFingerprint.of(spec, settings, idleTimeout);
        for (Path state : SharedLease.listStateFiles(cache, fingerprint)) {
            Optional<TestCluster> found =
                    SharedLease.tryTake(state, idleTimeout).flatMap(lease -> reuse(spec, settings, lease));
            if (found.isPresent()) {
                return found.get();
            }
        }
        SharedLease lease = SharedLease.create(cache, fingerprint, idleTimeout);
        try {
            ProcessTestCluster started = ProcessTestCluster.start(spec, settings.withLease(lease));
            Files.writeString(
                    baselineFile(started), PropertiesFile.text(new ClusterCleaner(started).readBaseline()), UTF_8);
            return started;
        } catch (IOException e) {
            lease.end();
            throw new UncheckedIOException("Cannot record the initial state of a shared cluster", e);
        } catch (RuntimeException e) {
            lease.end();
            throw e;
        }
    }

    private static Optional<TestCluster> reuse(ClusterSpec spec, ProcessSettings settings, SharedLease lease) {
        Optional<SharedState> left = lease.takeOver().filter(SharedState::isAlive);
        if (left.isEmpty()) {
            lease.end();
            return Optional.empty();
        }
        ProcessTestCluster cluster = null;
        try {
            cluster = ProcessTestCluster.takeOver(spec, settings.withLease(lease), left.get());
            Map<String, String> baseline = PropertiesFile.read(baselineFile(cluster));
            new ClusterCleaner(cluster).empty(ClusterSecurity.SUPER_USER, baseline);
            return Optional.of(cluster);
        } catch (RuntimeException | IOException e) {
            LOGGER.info("Cannot reuse a shared cluster; starting another one", e);
            if (cluster != null) {
                cluster.discard();
            } else {
                lease.end(); // the nodes then halt, and delete their files
            }
            return Optional.empty();
        }
    }

    private static Path baselineFile(TestCluster cluster) {
        return cluster.directory().resolve("as-built.properties");
    }
}
