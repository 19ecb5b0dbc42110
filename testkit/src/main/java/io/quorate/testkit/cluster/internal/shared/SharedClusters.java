// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.shared;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.internal.PropertiesFile;
import io.quorate.testkit.cluster.internal.process.ProcessSettings;
import io.quorate.testkit.cluster.internal.process.ProcessTestCluster;
import io.quorate.testkit.cluster.internal.spec.ClusterSpec;
import io.quorate.testkit.cluster.internal.spec.MetadataStore;
import io.quorate.testkit.cluster.internal.spec.Wiring;
import io.quorate.testkit.distribution.QuorateCache;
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
 * Clusters that stay when a test is done with them, for the next test that asks for the same: of this JVM, of another module, of
 * the next run. One user has a cluster at a time, and finds it empty. What was not given back, does not answer or is not as it was
 * built is ended, and another one takes its place.
 */
public final class SharedClusters {
    /** Long enough to change a line and run the test again. */
    private static final Duration KEPT = Duration.ofMinutes(10);

    /** The system property that shares all clusters that can be. */
    private static final String ALL = "quorate.testkit.shared";

    private static final Logger LOGGER = LoggerFactory.getLogger(TestCluster.class);

    private final QuorateCache cache;
    private final Duration kept;

    public SharedClusters(QuorateCache cache, Duration kept) {
        this.cache = cache;
        this.kept = kept;
    }

    /** Starts a cluster of its own, unless it was asked to be shared: itself, or because all are that can be. */
    public static TestCluster start(
            QuorateCache cache,
            ClusterSpec spec,
            ProcessSettings settings,
            boolean shared,
            @Nullable String clusterId) {
        boolean possible = settings.wiring() == Wiring.DIRECT
                && settings.directory() == null
                && clusterId == null
                && spec.store() == MetadataStore.KRAFT;
        if (shared && !possible) {
            throw new IllegalArgumentException("A cluster with links(), directory(...), clusterId(...) or ZooKeeper"
                    + " cannot be shared: remove that setting, or remove shared().");
        }
        return shared || (possible && Boolean.getBoolean(ALL))
                ? new SharedClusters(cache, KEPT).take(spec, settings)
                : ProcessTestCluster.start(spec, settings);
    }

    /** A free cluster of this kind, emptied; else a new one. */
    public TestCluster take(ClusterSpec spec, ProcessSettings settings) {
        String kind = ClusterKind.of(spec, settings, kept);
        for (Path state : SharedLease.known(cache, kind)) {
            Optional<TestCluster> found =
                    SharedLease.tryTake(state, kept).flatMap(lease -> reuse(spec, settings, lease));
            if (found.isPresent()) {
                return found.get();
            }
        }
        SharedLease lease = SharedLease.create(cache, kind, kept);
        try {
            ProcessTestCluster started = ProcessTestCluster.start(spec, settings.withLease(lease));
            Files.writeString(asBuilt(started), PropertiesFile.text(new EmptiedCluster(started).asBuilt()), UTF_8);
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
        Optional<SharedState> left = lease.takeOver().filter(SharedState::isThere);
        if (left.isEmpty()) {
            lease.end();
            return Optional.empty();
        }
        ProcessTestCluster cluster = null;
        try {
            cluster = ProcessTestCluster.takeOver(spec, settings.withLease(lease), left.get());
            Map<String, String> asBuilt = PropertiesFile.read(asBuilt(cluster));
            new EmptiedCluster(cluster).empty(ClusterSecurity.SUPER_USER, asBuilt);
            return Optional.of(cluster);
        } catch (TestClusterException | IOException e) {
            LOGGER.info("Cannot reuse a shared cluster; starting another one", e);
            if (cluster != null) {
                cluster.discard();
            }
            return Optional.empty();
        }
    }

    private static Path asBuilt(TestCluster cluster) {
        return cluster.directory().resolve("as-built.properties");
    }
}
