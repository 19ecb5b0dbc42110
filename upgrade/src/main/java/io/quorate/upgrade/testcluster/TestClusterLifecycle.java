// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.testcluster;

import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.text.Text;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.distribution.DistributionException;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.internal.FileDeletion;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.FenceGuard;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.SettingDifference;
import io.quorate.upgrade.lifecycle.StopMode;
import io.quorate.upgrade.lifecycle.StopRequest;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Stops, updates and starts the child processes of a {@link TestCluster}, to rehearse an upgrade; see docs/upgrades/rehearsal.md.
 * {@code io.quorate:quorate-testkit} must be on the class path. Releases are fetched with the user's Maven settings when the upgrade is
 * planned.
 *
 * <p>Use the same instance for all upgrade runs on a cluster, because the instance keeps state in memory. That state consists of the node
 * settings that are saved for a rollback, and the {@linkplain Fence fencing tokens} that lock out an upgrade coordinator after another one
 * has taken over. This class is thread-safe.
 */
public final class TestClusterLifecycle implements BrokerLifecycle {
    private static final Pattern SNAPSHOT = Pattern.compile("(\\d{20})-\\d{10}\\.checkpoint");
    private static final Pattern ERROR = Pattern.compile("\\b(ERROR|FATAL)\\b");
    private static final int MAX_ERROR_LINES = 100;

    private final TestCluster cluster;
    private final FenceGuard guard = new FenceGuard();
    private final Map<String, Map<String, String>> kept = new ConcurrentHashMap<>();
    private final Map<Integer, Map<String, String>> lastWritten = new ConcurrentHashMap<>();

    /**
     * Creates an instance that controls the nodes of the given cluster.
     *
     * @param cluster a cluster whose nodes are child processes of this JVM
     */
    public TestClusterLifecycle(TestCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public NodeStatus status(int nodeId) {
        TestNode node = cluster.node(nodeId);
        Optional<KafkaVersion> version =
                Optional.of(KafkaVersion.of(node.release().toString()));
        return process(node)
                .map(process -> NodeStatus.running(nodeId, startId(process), version))
                .orElseGet(() -> NodeStatus.stopped(nodeId, version));
    }

    @Override
    public void stop(Fence fence, int nodeId, StopRequest request) {
        guard.check(fence, nodeId);
        Optional<ProcessHandle> named =
                process(cluster.node(nodeId)).filter(one -> startId(one).equals(request.startId()));
        if (named.isEmpty()) {
            return;
        }
        if (request.mode() == StopMode.KILL) {
            named.get().destroyForcibly();
        } else if (named.get().supportsNormalTermination()) {
            named.get().destroy();
        } else {
            cluster.stop(nodeId); // on Windows, destroy() kills
        }
        awaitGone(named.get(), nodeId, request);
    }

    private static void awaitGone(ProcessHandle process, int nodeId, StopRequest request) {
        try {
            process.onExit().get(request.timeout().toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new LifecycleException(
                    nodeId,
                    "Could not stop node " + nodeId + ": process " + process.pid() + " is still running "
                            + Text.duration(request.timeout()) + " after the stop request (" + request.mode()
                            + "). Check its log, and kill it if it hangs.",
                    e);
        } catch (ExecutionException e) {
            throw new CompletionException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LifecycleException(
                    nodeId,
                    "Interrupted while waiting for process " + process.pid() + " of node " + nodeId + " to stop.",
                    e);
        }
    }

    @Override
    public void install(Fence fence, int nodeId, KafkaVersion version) {
        guard.check(fence, nodeId);
        if (!cluster.node(nodeId).release().toString().equals(version.toString())) {
            cluster.install(nodeId, KafkaDistribution.of(version.toString()));
        }
    }

    @Override
    public Observed<Optional<String>> installObstacle(int nodeId, KafkaVersion version) {
        try {
            if (!cluster.node(nodeId).release().toString().equals(version.toString())) {
                KafkaDistribution.of(version.toString()).jars();
            }
            return Observed.present(Optional.empty());
        } catch (DistributionException | IllegalArgumentException e) {
            return Observed.present(Optional.of(String.valueOf(e.getMessage())));
        }
    }

    @Override
    public Observed<String> clusterId(int nodeId) {
        String failure = "its storage is not formatted";
        for (Path directory : cluster.node(nodeId).logDirs()) {
            Properties meta = new Properties();
            try (InputStream in = Files.newInputStream(directory.resolve("meta.properties"))) {
                meta.load(in);
            } catch (IOException e) {
                failure = e.toString();
            }
            String id = meta.getProperty("cluster.id");
            if (id != null) {
                return Observed.present(id);
            }
        }
        return Observed.unavailable(new Gap("cluster id of node " + nodeId, Gap.Category.FAILED, failure));
    }

    @Override
    public Observed<Integer> storageVersion(int nodeId) {
        Observed<Integer> found = Observed.present(0);
        for (Path directory : cluster.node(nodeId).logDirs()) {
            Properties meta = new Properties();
            try (InputStream in = Files.newInputStream(directory.resolve("meta.properties"))) {
                meta.load(in);
            } catch (IOException e) {
                found = Observed.unavailable(
                        new Gap("storage version of node " + nodeId, Gap.Category.FAILED, e.toString()));
            }
            if (meta.getProperty("version", "0").strip().equals("1")) {
                return Observed.present(1);
            }
        }
        return found;
    }

    @Override
    public void applyConfig(Fence fence, int nodeId, ConfigChange change) {
        guard.check(fence, nodeId);
        write(nodeId, change.set(), change.unset());
    }

    private void write(int nodeId, Map<String, String> set, Set<String> unset) {
        cluster.configure(nodeId, set, unset);
        lastWritten.put(nodeId, cluster.properties(nodeId));
    }

    @Override
    public void start(Fence fence, int nodeId) {
        guard.check(fence, nodeId);
        cluster.launch(nodeId);
    }

    /**
     * Returns an empty {@code Optional}, which means that this class supports migration from ZooKeeper to KRaft. Before the migration, add
     * the controllers with {@link TestCluster#placeNode}, so that their ports are known.
     */
    @Override
    public Optional<String> migrationObstacle() {
        return Optional.empty();
    }

    @Override
    public void formatStorage(Fence fence, int nodeId, String clusterId) {
        guard.check(fence, nodeId); // the testkit formats a node's storage at its start, if needed
    }

    @Override
    public void wipeStorage(Fence fence, int nodeId) {
        guard.check(fence, nodeId);
        TestNode node = cluster.node(nodeId);
        if (process(node).isPresent() || node.clientEndpoint().isPresent()) {
            throw new LifecycleException(
                    nodeId, "Could not wipe the storage of node " + nodeId + ": it is running or is a broker.", null);
        }
        try {
            FileDeletion.delete(node.dataDirectory());
        } catch (IOException e) {
            throw new LifecycleException(nodeId, "Could not wipe the storage of node " + nodeId + ": " + e, e);
        }
    }

    @Override
    public void keepSettings(Fence fence, int nodeId, String name) {
        guard.check(fence, nodeId);
        kept.computeIfAbsent(nodeId + " " + name, key -> cluster.properties(nodeId));
    }

    @Override
    public boolean restoreSettings(Fence fence, int nodeId, String name) {
        guard.check(fence, nodeId);
        Map<String, String> former = kept.get(nodeId + " " + name);
        if (former == null) {
            return false;
        }
        Set<String> gone = new TreeSet<>(cluster.properties(nodeId).keySet());
        gone.removeAll(former.keySet());
        write(nodeId, former, gone);
        return true;
    }

    @Override
    public boolean canRestoreKeys(int nodeId) {
        return true;
    }

    @Override
    public boolean restoreKeys(Fence fence, int nodeId, String name, Set<String> keys) {
        guard.check(fence, nodeId);
        Map<String, String> former = kept.get(nodeId + " " + name);
        if (former == null) {
            return false;
        }
        Map<String, String> restored = new TreeMap<>(former);
        restored.keySet().retainAll(keys);
        Set<String> gone = new TreeSet<>(keys);
        gone.removeAll(former.keySet());
        write(nodeId, restored, gone);
        return true;
    }

    /** Reports every key that differs. A rollback ignores those that are no access settings. */
    @Override
    public Observed<Map<String, SettingDifference>> compareAccessSettings(int nodeId, String name) {
        Map<String, String> former = kept.get(nodeId + " " + name);
        if (former == null) {
            return BrokerLifecycle.super.compareAccessSettings(nodeId, name);
        }
        Map<String, String> present = cluster.properties(nodeId);
        Map<String, String> written = lastWritten.getOrDefault(nodeId, former);
        Map<String, SettingDifference> differences = new TreeMap<>();
        Stream.concat(former.keySet().stream(), present.keySet().stream())
                .filter(key -> !Objects.equals(former.get(key), present.get(key)))
                .forEach(key -> differences.put(
                        key,
                        Objects.equals(written.get(key), present.get(key))
                                ? SettingDifference.BEFORE_LAST_WRITE
                                : SettingDifference.AFTER_LAST_WRITE));
        return Observed.present(differences);
    }

    @Override
    public Observed<Map<String, String>> references(int nodeId, Set<String> keys) {
        Map<String, String> texts = new TreeMap<>(cluster.properties(nodeId));
        texts.entrySet()
                .removeIf(text ->
                        !keys.contains(text.getKey()) || !text.getValue().contains("${"));
        return Observed.present(texts);
    }

    @Override
    public Observed<Map<String, String>> unresolvedReferences(int nodeId, ConfigChange change) {
        Map<String, String> settings = new TreeMap<>(cluster.properties(nodeId));
        settings.putAll(change.set());
        settings.keySet().removeAll(change.unset());
        return new LocalReferences(nodeId, settings).findUnresolved();
    }

    @Override
    public Observed<NextStart> nextStart(int nodeId, Set<String> keys) {
        NextStart.Builder next = NextStart.builder()
                .release(KafkaVersion.of(cluster.node(nodeId).release().toString()));
        Map<String, String> file = new TreeMap<>(cluster.properties(nodeId));
        file.keySet().retainAll(keys);
        file.forEach(next::setting);
        return Observed.present(next.build());
    }

    @Override
    public Observed<Double> metric(int nodeId, String objectName, String attribute) {
        OptionalDouble value = cluster.node(nodeId).metric(objectName, attribute);
        return value.isPresent()
                ? Observed.present(value.getAsDouble())
                : Observed.unavailable(
                        new Gap(objectName + " of node " + nodeId, Gap.Category.FAILED, "the node does not report it"));
    }

    @Override
    public Observed<Map<String, Double>> metrics(int nodeId, String pattern, String attribute) {
        return Observed.present(cluster.node(nodeId).metrics(pattern, attribute));
    }

    @Override
    public Observed<OptionalLong> latestMetadataSnapshot(int nodeId) {
        Path log = cluster.node(nodeId).dataDirectory().resolve("__cluster_metadata-0");
        try (Stream<Path> files = Files.list(log)) {
            return Observed.present(
                    files.map(file -> SNAPSHOT.matcher(file.getFileName().toString()))
                            .filter(Matcher::matches)
                            .mapToLong(found -> Long.parseLong(found.group(1)))
                            .max());
        } catch (IOException e) {
            return Observed.unavailable(new Gap(log.toString(), Gap.Category.FAILED, e.toString()));
        }
    }

    @Override
    public Observed<Integer> javaVersion(int nodeId) {
        return Observed.present(Runtime.version().feature());
    }

    @Override
    public Observed<Endpoint> controllerEndpoint(int nodeId) {
        return cluster.node(nodeId)
                .controllerEndpoint()
                .map(found -> Observed.present(new Endpoint(found.host(), found.port())))
                .orElseGet(() -> Observed.unavailable(new Gap(
                        "controller endpoint of node " + nodeId, Gap.Category.FAILED, "the node is not a controller")));
    }

    @Override
    public Observed<List<String>> loggedErrors(int nodeId) {
        Path log = cluster.node(nodeId).logFile();
        try (Stream<String> lines = Files.lines(log)) {
            List<String> errors =
                    lines.filter(line -> ERROR.matcher(line).find()).toList();
            return Observed.present(
                    List.copyOf(errors.subList(Math.max(0, errors.size() - MAX_ERROR_LINES), errors.size())));
        } catch (IOException | UncheckedIOException e) {
            return Observed.unavailable(new Gap(log.toString(), Gap.Category.FAILED, e.toString()));
        }
    }

    @Override
    public Observed<List<String>> serverLog(int nodeId) {
        Path log = cluster.node(nodeId).logFile();
        try {
            return Observed.present(Files.readAllLines(log));
        } catch (IOException e) {
            return Observed.unavailable(new Gap(log.toString(), Gap.Category.FAILED, e.toString()));
        }
    }

    private static Optional<ProcessHandle> process(TestNode node) {
        OptionalLong pid = node.pid();
        return pid.isPresent() ? ProcessHandle.of(pid.getAsLong()) : Optional.empty();
    }

    private static String startId(ProcessHandle process) {
        return process.pid() + "@"
                + process.info().startInstant().map(Instant::toString).orElse("?");
    }
}
