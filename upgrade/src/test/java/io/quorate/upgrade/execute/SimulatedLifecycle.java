// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.FenceGuard;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.StopRequest;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/** The hosts of a simulated cluster. */
final class SimulatedLifecycle implements BrokerLifecycle {
    /** A node exits at its start if any of its settings has this value. */
    static final String FATAL = "fatal-typo";
    /** With this value it runs, and never joins. */
    static final String UNREACHABLE = "wrong-listener";

    /** With this value it is in sync, and refuses every client. */
    static final String LOCKED = "no-clients";

    /** With this value it is in sync, and its authorizer denies every client. */
    static final String DENYING = "no-acls";

    /** Nodes on which the new release ends right after its start. */
    final Set<Integer> broken = new TreeSet<>();
    /** Nodes on which nothing can be installed. */
    final Set<Integer> full = new TreeSet<>();
    /** How long a controlled shutdown takes. */
    Duration shutdown = Duration.ZERO;

    /** Nodes whose hosts do not answer. */
    final Set<Integer> unreachable = new TreeSet<>();
    /** Nodes that are reported to have empty storage. They start all the same, like a unit that formats first. */
    final Set<Integer> empty = new TreeSet<>();

    IntFunction<Optional<Double>> brokerState = nodeId -> Optional.empty();
    IntFunction<List<String>> log = nodeId -> List.of();
    Optional<IntFunction<List<String>>> errors = Optional.empty();
    boolean keepsSettings = true;

    /** Whether single keys can be restored from a copy. Otherwise only whole files can, as with an older node script. */
    boolean restoresKeys = true;

    boolean readsFiles = true;
    boolean checksReferences = true;

    /** The references that no host can resolve. */
    final Set<String> missingSecrets = new TreeSet<>();

    Observed<Optional<String>> rollbackObstacle = Observed.present(Optional.empty());

    /** Whether files are generated at each start, so that every key is unreadable. */
    boolean hasTemplates;

    /** How many reads of a next start fail before one succeeds. */
    int failingReads;

    /** The directories that a restart discards. */
    final Set<String> ephemeral = new TreeSet<>();

    /** Whether all nodes start from the same settings, like the pods of a StatefulSet. */
    boolean sharesSettings;

    Optional<String> storageOf = Optional.empty();
    /** The version of a node's meta.properties; empty if the host does not report it. */
    IntFunction<Optional<Integer>> storageVersion = nodeId -> Optional.of(0);
    /** Settings that were kept. */
    private final Map<String, Map<String, String>> kept = new HashMap<>();
    /** What happens to others at the very moment when a node is stopped. */
    IntConsumer misfortune = nodeId -> {};

    private final SimulatedCluster cluster;
    private final FenceGuard guard = new FenceGuard();
    private final SwapOrder order;

    SimulatedLifecycle(SimulatedCluster cluster, SwapOrder order) {
        this.cluster = cluster;
        this.order = order;
    }

    private void reach(Fence fence, int nodeId) {
        if (unreachable.contains(nodeId)) {
            throw new LifecycleException(nodeId, "No route to the host of node " + nodeId + ".", null);
        }
        guard.check(fence, nodeId);
    }

    @Override
    public Observed<Integer> storageVersion(int nodeId) {
        return storageVersion
                .apply(nodeId)
                .map(Observed::present)
                .orElseGet(() -> BrokerLifecycle.super.storageVersion(nodeId));
    }

    @Override
    public SwapOrder swapOrder() {
        return order;
    }

    @Override
    public NodeStatus status(int nodeId) {
        SimulatedNode node = cluster.node(nodeId);
        if (unreachable.contains(nodeId)) {
            return NodeStatus.unknown(nodeId, "no route to host");
        }
        return node.running
                ? NodeStatus.running(nodeId, node.startId(), Optional.of(node.runs))
                : NodeStatus.stopped(nodeId, Optional.of(node.installed));
    }

    @Override
    public void stop(Fence fence, int nodeId, StopRequest request) {
        reach(fence, nodeId);
        SimulatedNode node = cluster.node(nodeId);
        if (!node.running || !node.startId().equals(request.startId())) {
            return;
        }
        cluster.losses.stopping(node, ephemeral);
        if (shutdown.compareTo(request.timeout()) > 0) {
            cluster.stopped(nodeId);
            node.exitsAt = Optional.of(cluster.nanos() + shutdown.toNanos());
            cluster.sleep(request.timeout());
            throw new LifecycleException(nodeId, "The process is still there.", null);
        }
        cluster.stopped(nodeId);
        node.running = false;
        node.exitsAt = Optional.empty();
        misfortune.accept(nodeId);
        cluster.settle();
        if (order == SwapOrder.INSTALL_STOP_START) {
            start(fence, nodeId);
        }
    }

    @Override
    public void install(Fence fence, int nodeId, KafkaVersion version) {
        reach(fence, nodeId);
        SimulatedNode node = cluster.node(nodeId);
        if (order == SwapOrder.STOP_INSTALL_START && node.running) {
            cluster.violations.add("node " + nodeId + " was changed while it runs");
        }
        if (cluster.isHeldOffline(nodeId)) {
            cluster.violations.add("node " + nodeId + " was kept down while what it alone holds is offline");
        }
        if (full.contains(nodeId)) {
            throw new LifecycleException(nodeId, "Did not install " + version + ": the disk is full.", null);
        }
        node.installed = version;
    }

    @Override
    public void applyConfig(Fence fence, int nodeId, ConfigChange change) {
        reach(fence, nodeId);
        cluster.node(nodeId).files.putAll(change.set());
        cluster.node(nodeId).files.keySet().removeAll(change.unset());
        share(nodeId);
    }

    @Override
    public List<String> changeObstacles(Map<Integer, ConfigChange> changes) {
        return sharesSettings && Set.copyOf(changes.values()).size() > 1
                ? List.of("the nodes share their settings")
                : List.of();
    }

    @Override
    public Observed<NextStart> nextStart(int nodeId, Set<String> keys) {
        if (failingReads-- > 0) {
            return Observed.unavailable(
                    new Gap("next start of node " + nodeId, Gap.Category.FAILED, "connection reset"));
        }
        if (!readsFiles || unreachable.contains(nodeId)) {
            return BrokerLifecycle.super.nextStart(nodeId, keys);
        }
        SimulatedNode node = cluster.node(nodeId);
        NextStart.Builder next = NextStart.builder().release(node.installed);
        if (hasTemplates) {
            return Observed.present(next.unreadable(keys, "it is generated").build());
        }
        Map<String, String> values = new TreeMap<>(node.files);
        values.putAll(node.overrides);
        values.keySet().retainAll(keys);
        values.forEach(next::setting);
        ephemeral.forEach(next::ephemeral);
        return Observed.present(next.build());
    }

    @Override
    public Observed<Map<String, String>> unresolvedReferences(int nodeId, ConfigChange change) {
        if (!checksReferences) {
            return BrokerLifecycle.super.unresolvedReferences(nodeId, change);
        }
        Map<String, String> values = new TreeMap<>(cluster.node(nodeId).files);
        values.putAll(change.set());
        values.keySet().removeAll(change.unset());
        values.values().removeIf(value -> missingSecrets.stream().noneMatch(value::contains));
        values.replaceAll((_, _) -> "there is no file");
        return Observed.present(values);
    }

    private void share(int nodeId) {
        if (sharesSettings) {
            Map<String, String> template = Map.copyOf(cluster.node(nodeId).files);
            cluster.nodes.values().forEach(node -> {
                node.files.clear();
                node.files.putAll(template);
            });
        }
    }

    @Override
    public void start(Fence fence, int nodeId) {
        reach(fence, nodeId);
        SimulatedNode node = cluster.node(nodeId);
        if (!node.running) {
            if (node.installed.compareTo(node.runs) < 0 && node.snapshot <= cluster.lowered && cluster.lowered >= 0) {
                cluster.violations.add("node " + nodeId + " went back before it had a snapshot");
            }
            if (node.lostUntil.isPresent()) {
                cluster.losses.stopping(node, ephemeral); // a crashed pod is replaced
            }
            Map<String, String> before = Map.copyOf(node.loaded);
            node.start(cluster.nanos());
            cluster.losses.started(node, before);
            cluster.afterStart.accept(nodeId);
            if ((broken.contains(nodeId) && node.installed.major() >= 4) || node.files.containsValue(FATAL)) {
                node.running = false;
            }
        }
    }

    @Override
    public Observed<List<String>> serverLog(int nodeId) {
        if (cluster.node(nodeId).loaded.containsValue(FATAL)) {
            return Observed.present(
                    List.of("ERROR Exiting Kafka due to fatal exception", "a.ConfigException: Invalid value " + FATAL));
        }
        if (!log.apply(nodeId).isEmpty()) {
            return Observed.present(log.apply(nodeId));
        }
        return broken.contains(nodeId)
                ? Observed.present(List.of("ERROR Exiting Kafka due to fatal exception", "a.ConfigException: too new"))
                : BrokerLifecycle.super.serverLog(nodeId);
    }

    @Override
    public Observed<List<String>> loggedErrors(int nodeId) {
        return errors.map(lines -> Observed.present(List.copyOf(lines.apply(nodeId))))
                .orElseGet(() -> BrokerLifecycle.super.loggedErrors(nodeId));
    }

    @Override
    public Observed<Double> metric(int nodeId, String objectName, String attribute) {
        return brokerState
                .apply(nodeId)
                .filter(state -> objectName.endsWith("name=BrokerState"))
                .map(Observed::present)
                .orElseGet(() -> BrokerLifecycle.super.metric(nodeId, objectName, attribute));
    }

    @Override
    public Observed<String> clusterId(int nodeId) {
        if (empty.contains(nodeId)) {
            return Observed.unavailable(new Gap("storage of node " + nodeId, Gap.Category.FAILED, "it is empty"));
        }
        return storageOf.map(Observed::present).orElseGet(() -> BrokerLifecycle.super.clusterId(nodeId));
    }

    @Override
    public Optional<String> migrationObstacle() {
        return Optional.empty();
    }

    @Override
    public void formatStorage(Fence fence, int nodeId, String clusterId) {
        reach(fence, nodeId);
        empty.remove(nodeId);
    }

    @Override
    public void wipeStorage(Fence fence, int nodeId) {
        reach(fence, nodeId);
        if (cluster.node(nodeId).running) {
            cluster.violations.add("node " + nodeId + " lost its storage while it runs");
        }
        loseStorage(nodeId);
    }

    void editSavedCopies(Map<String, String> edits) {
        kept.replaceAll((name, file) -> {
            Map<String, String> edited = new HashMap<>(file);
            edited.putAll(edits);
            return edited;
        });
    }

    void loseStorage(int nodeId) {
        cluster.node(nodeId).hasCopy = false;
        empty.add(nodeId);
    }

    @Override
    public void keepSettings(Fence fence, int nodeId, String name) {
        reach(fence, nodeId);
        if (!keepsSettings) {
            BrokerLifecycle.super.keepSettings(fence, nodeId, name);
        }
        kept.putIfAbsent(nodeId + name, Map.copyOf(cluster.node(nodeId).files));
    }

    @Override
    public boolean restoreSettings(Fence fence, int nodeId, String name) {
        reach(fence, nodeId);
        Map<String, String> former = kept.get(nodeId + name);
        if (former != null) {
            cluster.node(nodeId).files.clear();
            cluster.node(nodeId).files.putAll(former);
            share(nodeId);
        }
        return former != null;
    }

    @Override
    public Observed<Optional<String>> rollbackObstacle(int nodeId, KafkaVersion previous) {
        return rollbackObstacle;
    }

    @Override
    public boolean canRestoreKeys(int nodeId) {
        return restoresKeys;
    }

    @Override
    public boolean restoreKeys(Fence fence, int nodeId, String name, Set<String> keys) {
        reach(fence, nodeId);
        Map<String, String> former = kept.get(nodeId + name);
        if (former != null) {
            keys.forEach(key -> cluster.node(nodeId).files.compute(key, (_, _) -> former.get(key)));
            share(nodeId);
        }
        return former != null;
    }

    @Override
    public Observed<OptionalLong> latestMetadataSnapshot(int nodeId) {
        long snapshot = cluster.node(nodeId).snapshot;
        return Observed.present(snapshot < 0 ? OptionalLong.empty() : OptionalLong.of(snapshot));
    }
}
