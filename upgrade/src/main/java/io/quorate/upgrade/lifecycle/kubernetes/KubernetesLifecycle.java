// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.time.Time;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.ConfigProblem;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.StopMode;
import io.quorate.upgrade.lifecycle.StopRequest;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.internal.SettingTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Upgrades Kafka in StatefulSets with {@code updateStrategy: OnDelete}. This class first changes the pod template, which does not restart
 * any pod. It then deletes one pod, and Kubernetes recreates that pod from the new template.
 *
 * <p>If {@code KubernetesManifests} generated the manifests, settings are written to the ConfigMap. Otherwise the settings are written as
 * the environment variables that the Apache Kafka image reads. This class refuses a config change that the container would ignore. It
 * refuses a change if the old or new value is sensitive, such as a password. It refuses to overwrite a value that comes from a Kubernetes
 * Secret. It also refuses to change a cluster that a Kubernetes operator manages.
 *
 * <p>All pods of a StatefulSet share the template, so a pod that Kubernetes evicts during an upgrade also comes back with the new release.
 * This class stores the caller's {@linkplain Fence fencing token} in the StatefulSet's annotation {@value #OWNER}. It rejects callers with
 * a lower token, so a process that no longer runs the upgrade or restart cannot change the StatefulSet.
 *
 * <p>Pods are never deleted by force. In a controlled stop, the time allowed for shutdown is the pod's termination grace period or
 * {@link StopRequest#timeout()}, whichever is longer. After that time, the kubelet kills the process.
 *
 * <p>The caller owns the Kubernetes client and closes it. The client's account must be allowed to get and update StatefulSets and
 * ConfigMaps, to get and delete pods, and to read their logs. Thread-safe.
 *
 * <p>To remove a setting from a container that takes variables from a Secret, the account must also be allowed to get that Secret.
 *
 * <p>An image tag that looks like a release counts as one, unless Kafka reports another minor release. With {@code podManagementPolicy:
 * OrderedReady}, a run waits for the lower pods to be ready, and repeats its safety check before it deletes a running pod.
 *
 * <p>A pod does not show where a value came from, so an unchanged value can look like a pending edit in these cases:
 *
 * <ul>
 *   <li>The image sets it with {@code ENV}, and either has the vendor's name and tag, or runs with {@code envFrom} or a mounted {@code
 *       server.properties}.
 *   <li>A webhook supplies it through {@code envFrom}.
 *   <li>A webhook overwrites a variable of the template, and the template has changed since the pod was created.
 * </ul>
 *
 * <p>A lifecycle that wraps this one must forward {@code recordRelease} and {@code recordPreviousRelease}.
 *
 * <p>If an unchanged value looks like an edit, put it into the template instead of consenting to {@code DATA_LOSS}. A run reads no Secret
 * to resolve a pod's references to config providers, so its result lists them as unverified.
 *
 * <p>Pods of another cluster are noticed only after the first restart, unless they run Kafka 3.7 or newer and name their id in
 * {@code CLUSTER_ID} or {@code --cluster-id}. JMX is not read, so a plan cannot name old clients.
 *
 * <p>A run also stores these annotations on the StatefulSet:
 *
 * <ul>
 *   <li>{@code quorate.io/kept-settings}: the five newest copies of the variables, for reverts, without secrets.
 *   <li>{@code quorate.io/found-releases}: the releases of images whose tags do not tell them.
 *   <li>{@code quorate.io/former-image}: the image that a rollback restores.
 *   <li>{@code quorate.io/provisional-image}: the only image that a corrected {@code image(...)} replaces. Without this annotation, roll
 *       back and remove {@code quorate.io/former-image} before you start again.
 * </ul>
 */
public final class KubernetesLifecycle implements BrokerLifecycle {
    static final String OWNER = "quorate.io/upgrade-owner";

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Pattern ERROR = Pattern.compile("\\b(ERROR|FATAL)\\b");
    private static final int MAX_ERROR_LINES = 100;
    /** A broker that ends by itself logs some 300 lines after the cause. */
    private static final int LOG_TAIL_LINES = 2_000;

    private final KubernetesClient client;
    private final KubernetesLifecycleBuilder settings;
    private final StatefulSets sets;
    private final PodConfigs configs;
    private final ReleaseImages images;
    private final Time time;

    KubernetesLifecycle(KubernetesLifecycleBuilder settings) {
        this.client = settings.client;
        this.settings = settings;
        this.sets = new StatefulSets(settings.client, settings.container);
        this.configs = new PodConfigs(client, sets);
        this.images = new ReleaseImages(sets, settings);
        this.time = settings.time;
    }

    /**
     * Returns a builder.
     *
     * @param client the Kubernetes client
     * @param namespace the namespace of the StatefulSets
     * @return a builder, to which you must add at least one StatefulSet
     */
    public static KubernetesLifecycleBuilder builder(KubernetesClient client, String namespace) {
        return new KubernetesLifecycleBuilder(client, namespace);
    }

    @Override
    public SwapOrder swapOrder() {
        return SwapOrder.INSTALL_STOP_START;
    }

    @Override
    public Optional<String> migrationObstacle() {
        return Optional.of("Migration is not supported on Kubernetes: all pods of a StatefulSet share"
                + " one template, so brokers cannot be reconfigured one at a time, and"
                + " Quorate cannot format new controllers. If Strimzi manages the cluster,"
                + " Strimzi 0.45 migrates it with the annotation strimzi.io/kraft.");
    }

    @Override
    public NodeStatus status(int nodeId) {
        try {
            NodeSet set = resolveNodeSet(nodeId);
            return pod(set, nodeId)
                    .map(pod ->
                            pod.status(nodeId, pod.template().flatMap(template -> sets.release(set, template.image()))))
                    .orElseGet(() -> NodeStatus.stopped(
                            nodeId, sets.release(set, sets.template(set, nodeId).image())));
        } catch (KubernetesClientException | LifecycleException e) {
            return NodeStatus.unknown(nodeId, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Reports any reason why {@link #install} would refuse the release. If the node has its own properties file in a ConfigMap, this method
     * also reports config values that are outside the range that the release accepts.
     */
    @Override
    public Observed<List<ConfigProblem>> validateConfig(int nodeId, KafkaVersion version) {
        try {
            NodeSet set = resolveNodeSet(nodeId);
            images.requireInstallable(set, nodeId, version);
            configs.requireNode(set, nodeId);
            return configs.readOwnFile(set, nodeId)
                    .map(file -> Observed.present(problems(file, version)))
                    .orElseGet(() -> BrokerLifecycle.super.validateConfig(nodeId, version));
        } catch (KubernetesClientException | LifecycleException e) {
            return Observed.present(
                    List.of(new ConfigProblem("release", version.toString(), String.valueOf(e.getMessage()))));
        }
    }

    /** Reports any reason why {@link #install} would refuse the release. This method cannot check whether the image exists. */
    @Override
    public Observed<Optional<String>> installObstacle(int nodeId, KafkaVersion version) {
        Optional<String> refusal = findRefusal(nodeId, set -> images.requireInstallable(set, nodeId, version));
        return refusal.isPresent() ? Observed.present(refusal) : BrokerLifecycle.super.installObstacle(nodeId, version);
    }

    /**
     * Reports the changes that {@link #applyConfig} would refuse. Also reports a conflict if you request different changes for pods that
     * share their environment variables, because each change would apply to all of those pods.
     */
    @Override
    public List<String> changeObstacles(Map<Integer, ConfigChange> changes) {
        List<String> obstacles = new ArrayList<>();
        Map<NodeSet, Integer> firstOfSet = new HashMap<>();
        new TreeMap<>(changes)
                .forEach((nodeId, change) -> findRefusal(nodeId, set -> {
                            int first = firstOfSet.computeIfAbsent(set, _ -> nodeId);
                            if (!change.equals(changes.get(first)) && configs.isShared(set, nodeId)) {
                                throw StatefulSets.refusal(
                                        nodeId,
                                        "it shares the variables of " + set.describe() + " with node " + first
                                                + ", so both would get the change of either. Restart all nodes of the set with"
                                                + " the same change, or give each pod its own file as KubernetesManifests does.");
                            }
                            if (!change.isEmpty()) {
                                sets.dryRun(set, nodeId, (template, annotations) -> {});
                                configs.requireApplicable(set, nodeId, change);
                            }
                        })
                        .ifPresent(obstacles::add));
        return obstacles;
    }

    @Override
    public Observed<Map<String, String>> references(int nodeId, Set<String> keys) {
        Map<String, String> found = new TreeMap<>();
        return findRefusal(nodeId, set -> found.putAll(configs.references(set, nodeId, keys)))
                .map(why -> Observed.<Map<String, String>>unavailable(
                        new Gap("settings of node " + nodeId, Gap.Category.FAILED, why)))
                .orElseGet(() -> Observed.present(found));
    }

    /**
     * Reads the pod template and the ConfigMaps that it names. Settings that a Secret, a script or an unknown image may supply are unreadable.
     * A directory is persistent if the present and the next pod mount it from the same volume, and that volume outlives a pod. For a
     * {@code hostPath} volume, this method assumes that the pod returns to the same machine. It also assumes that webhooks add the same variables again.
     */
    @Override
    public Observed<NextStart> nextStart(int nodeId, Set<String> keys) {
        try {
            NodeSet set = resolveNodeSet(nodeId);
            return Observed.present(configs.nextStart(set, nodeId, keys, pod(set, nodeId)));
        } catch (KubernetesClientException | LifecycleException e) {
            return Observed.unavailable(
                    new Gap("next start of node " + nodeId, Gap.Category.FAILED, String.valueOf(e.getMessage())));
        }
    }

    private Optional<String> findRefusal(int nodeId, Consumer<NodeSet> check) {
        try {
            withNodeSet(nodeId, "check", check);
            return Optional.empty();
        } catch (LifecycleException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static List<ConfigProblem> problems(Map<String, String> file, KafkaVersion version) {
        List<ConfigProblem> problems = new ArrayList<>();
        file.forEach((key, value) -> SettingTable.builtIn()
                .unmetLimit(SettingTable.Of.BROKER, key, value, version.line())
                .ifPresent(limit -> problems.add(new ConfigProblem(key, value, version + " requires " + limit))));
        return problems;
    }

    @Override
    public void stop(Fence fence, int nodeId, StopRequest request) {
        withNodeSet(nodeId, "stop", set -> {
            sets.recordOwner(set, nodeId, fence);
            Optional<KafkaPod> podToStop =
                    pod(set, nodeId).filter(pod -> pod.uid().equals(request.startId()));
            if (podToStop.isEmpty()) {
                return;
            }
            if (request.mode() == StopMode.CONTROLLED) {
                new PodOrder(client, set, nodeId, settings.container)
                        .requireReplaceable(
                                request.startId(), condition -> await(nodeId, settings.startTimeout, condition));
            }
            Duration grace = podToStop.get().graceFor(request);
            deletePod(set, nodeId, request.startId(), grace);
            Duration atMost = Collections.max(List.of(grace, request.timeout())).plus(settings.startTimeout);
            if (!await(nodeId, atMost, () -> isGone(set, nodeId, request.startId()))) {
                throw new LifecycleException(
                        nodeId,
                        "Could not stop node " + nodeId + ": pod " + set.pod(nodeId) + " still exists "
                                + Text.duration(atMost)
                                + " after it was deleted. Its machine may be unreachable: make sure"
                                + " that the process has exited before you force-delete the pod.",
                        null);
            }
        });
    }

    /**
     * Deletes the pod with that uid, and never one that has replaced it since it was read. First waits until the StatefulSet controller has
     * observed the latest template.
     */
    private void deletePod(NodeSet set, int nodeId, String uid, Duration grace) {
        configs.requireNode(set, nodeId);
        if (!await(nodeId, settings.startTimeout, () -> sets.hasObservedLatestGeneration(set, nodeId))) {
            throw StatefulSets.refusal(
                    nodeId,
                    Problem.Kind.UNREACHABLE,
                    "Kubernetes did not observe the change to " + set.describe() + " within "
                            + Text.duration(settings.startTimeout)
                            + ", so the pod would be recreated without it. Check the kube-controller-manager.");
        }
        try {
            client.raw(
                    podPath(set, nodeId),
                    "DELETE",
                    new DeleteOptionsBuilder()
                            .withGracePeriodSeconds(grace.toSeconds())
                            .withNewPreconditions()
                            .withUid(uid)
                            .endPreconditions()
                            .build());
        } catch (KubernetesClientException e) {
            if (e.getCode() != 404 && e.getCode() != 409) { // gone, or another one by now
                throw e;
            }
        }
    }

    private boolean isGone(NodeSet set, int nodeId, String uid) {
        return pod(set, nodeId).filter(pod -> pod.uid().equals(uid)).isEmpty();
    }

    @Override
    public void install(Fence fence, int nodeId, KafkaVersion version) {
        withNodeSet(nodeId, "install " + version + " on", set -> images.install(set, nodeId, fence, version));
    }

    /** Records the release for the image of the node's pod, in the StatefulSet's annotation {@code quorate.io/found-releases}. */
    @Override
    public void recordRelease(Fence fence, DetectedVersion found) {
        withNodeSet(found.nodeId(), "record the release of", set -> images.recordRelease(set, fence, found));
    }

    @Override
    public void recordPreviousRelease(Fence fence, int nodeId, KafkaVersion previous) {
        withNodeSet(
                nodeId,
                "record the previous release of",
                set -> images.recordPreviousRelease(set, nodeId, fence, previous));
    }

    @Override
    public void applyConfig(Fence fence, int nodeId, ConfigChange change) {
        try {
            withNodeSet(nodeId, "configure", set -> configs.apply(set, nodeId, fence, change));
        } catch (LifecycleException e) {
            StatefulSets.markIfRejected(e);
            throw e;
        }
    }

    /**
     * Saves the node's settings. All pods of a StatefulSet share their environment variables, so the variables are saved and restored for
     * the whole StatefulSet.
     */
    @Override
    public void keepSettings(Fence fence, int nodeId, String name) {
        withNodeSet(nodeId, "save the settings of", set -> configs.saveSettings(set, nodeId, fence, name));
    }

    @Override
    public boolean restoreSettings(Fence fence, int nodeId, String name) {
        return restore(fence, nodeId, name, new RestoreScope.WholeCopy());
    }

    @Override
    public boolean canRestoreKeys(int nodeId) {
        return true;
    }

    @Override
    public boolean restoreKeys(Fence fence, int nodeId, String name, Set<String> keys) {
        return restore(fence, nodeId, name, new RestoreScope.Keys(keys));
    }

    private boolean restore(Fence fence, int nodeId, String name, RestoreScope scope) {
        AtomicBoolean found = new AtomicBoolean();
        withNodeSet(
                nodeId, "restore the settings of", set -> found.set(configs.restore(set, nodeId, fence, name, scope)));
        return found.get();
    }

    /**
     * Returns the cluster id in the spec of the running pod. The pod uses this id to format its storage. This class cannot read the volume
     * itself.
     */
    @Override
    public Observed<String> clusterId(int nodeId) {
        String subject = "cluster id of node " + nodeId;
        try {
            return pod(resolveNodeSet(nodeId), nodeId)
                    .filter(KafkaPod::isRunning)
                    .flatMap(KafkaPod::template)
                    .flatMap(KafkaContainerSpec::clusterId)
                    .map(Observed::present)
                    .orElseGet(() -> Observed.unavailable(
                            new Gap(subject, Gap.Category.UNSUPPORTED, "no running pod has it in its spec")));
        } catch (KubernetesClientException e) {
            return Observed.unavailable(new Gap(subject, Gap.Category.FAILED, String.valueOf(e.getMessage())));
        }
    }

    /**
     * Waits until Kubernetes has started the node's pod. The wait also ends if the container starts and exits immediately. Before waiting,
     * this method deletes the node's pod if the pod has crashed, or if it is not running and has an outdated template. Kubernetes then
     * creates a replacement pod, which starts without a restart back-off and reads the current settings.
     */
    @Override
    public void start(Fence fence, int nodeId) {
        withNodeSet(nodeId, "start", set -> {
            sets.recordOwner(set, nodeId, fence);
            KafkaContainerSpec wanted = sets.template(set, nodeId);
            // Kubernetes creates the pod by itself. Delete one that is not running only if it has crashed, or if its
            // image or variables differ from the template's.
            Optional<KafkaPod> stuck = pod(set, nodeId)
                    .filter(pod -> !pod.isRunning())
                    .filter(pod -> pod.hasCrashed()
                            || pod.template()
                                    .filter(wanted::hasSameImageAndVariables)
                                    .isEmpty());
            // With its own grace period: the kubelet may have restarted the container since it was read.
            stuck.ifPresent(pod -> deletePod(set, nodeId, pod.uid(), pod.grace()));
            Duration atMost = stuck.map(KafkaPod::grace).orElse(Duration.ZERO).plus(settings.startTimeout);
            boolean started = await(
                    nodeId,
                    atMost,
                    () -> pod(set, nodeId)
                            .filter(pod -> !pod.isDeleted() && (pod.isRunning() || pod.hasCrashed()))
                            .isPresent());
            if (!started) {
                String advice = new PodOrder(client, set, nodeId, settings.container)
                        .explainMissingPod()
                        .orElse("See the events of pod " + set.pod(nodeId) + ".");
                throw new LifecycleException(
                        nodeId,
                        "Node " + nodeId + " did not start within " + Text.duration(atMost) + ": "
                                + status(nodeId).describe() + ". " + advice,
                        null);
            }
        });
    }

    @Override
    public Observed<List<String>> loggedErrors(int nodeId) {
        Observed<List<String>> log = readLog(nodeId, "");
        if (log.value().isEmpty()) {
            return log;
        }
        List<String> errors = log.value().get().stream()
                .filter(line -> ERROR.matcher(line).find())
                .toList();
        return Observed.present(
                List.copyOf(errors.subList(Math.max(0, errors.size() - MAX_ERROR_LINES), errors.size())));
    }

    /** Returns the tail of the container's log. If the container is waiting to restart, this is the log of its previous instance. */
    @Override
    public Observed<List<String>> serverLog(int nodeId) {
        return readLog(nodeId, "&tailLines=" + LOG_TAIL_LINES);
    }

    /** Not through the client's getLog(), which first waits for the pod to be ready. */
    private Observed<List<String>> readLog(int nodeId, String options) {
        String failure = "the pod does not exist";
        try {
            NodeSet set = resolveNodeSet(nodeId);
            String container = pod(set, nodeId).map(KafkaPod::containerToRead).orElse(settings.container);
            @Nullable String log = client.raw(podPath(set, nodeId) + "/log?container=" + container + options);
            if (log != null) {
                return Observed.present(log.lines().toList());
            }
        } catch (KubernetesClientException e) {
            failure = String.valueOf(e.getMessage());
        }
        return Observed.unavailable(new Gap("log of node " + nodeId, Gap.Category.FAILED, failure));
    }

    private static String podPath(NodeSet set, int nodeId) {
        return "/api/v1/namespaces/" + set.namespace() + "/pods/" + set.pod(nodeId);
    }

    /**
     * Finds the StatefulSet of a node, and reads its first ordinal from the API server. A set that lists the node's id wins over one that
     * counts from a first id. Throws {@link IllegalArgumentException} if no set has a pod for the node.
     */
    private NodeSet resolveNodeSet(int nodeId) {
        @Nullable NodeSet listed = settings.named.get(nodeId);
        Map.@Nullable Entry<Integer, NodeSet> byFirstId = settings.sets.floorEntry(nodeId);
        if (listed == null && byFirstId == null) {
            List<NodeSet> given = new ArrayList<>(settings.sets.values());
            given.addAll(new LinkedHashSet<>(settings.named.values()));
            throw new IllegalArgumentException("Unknown node " + nodeId + "; configured: " + given);
        }
        NodeSet set =
                listed != null ? listed : Objects.requireNonNull(byFirstId).getValue();
        if (listed == null) {
            settings.sets.headMap(set.firstNodeId()).values().forEach(lower -> requireNoOverlap(lower, set));
            settings.sets.tailMap(set.firstNodeId() + 1).values().stream()
                    .findFirst()
                    .ifPresent(higher -> requireNoOverlap(set, higher));
        }
        @Nullable StatefulSet declared = sets.find(set);
        int replicas = declared == null ? Integer.MAX_VALUE : declared.getSpec().getReplicas();
        if (set.index(nodeId) >= replicas) {
            throw new IllegalArgumentException("Unknown node " + nodeId + ": " + set.describe() + " has "
                    + Text.count(replicas, "pod") + ", starting at node " + set.firstNodeId() + ".");
        }
        return set.startingAt(Optional.ofNullable(declared)
                .map(statefulSet -> statefulSet.getSpec().getOrdinals())
                .map(ordinals -> ordinals.getStart())
                .orElse(0));
    }

    /**
     * Refuses sets whose id ranges overlap. Node ids often alternate between racks, and counting from a set's first id would then pick the
     * pod of another node.
     */
    private void requireNoOverlap(NodeSet lower, NodeSet higher) {
        @Nullable StatefulSet found = sets.find(lower);
        if (found != null && lower.index(higher.firstNodeId()) < found.getSpec().getReplicas()) {
            throw new IllegalArgumentException(
                    "Node " + higher.firstNodeId() + " would be in both " + lower.name() + " and " + higher.name()
                            + ". If node ids are not consecutive, list them with statefulSet(name, nodeIds).");
        }
    }

    private Optional<KafkaPod> pod(NodeSet set, int nodeId) {
        return sets.pod(set, nodeId).map(pod -> new KafkaPod(pod, settings.container));
    }

    private boolean await(int nodeId, Duration atMost, BooleanSupplier condition) {
        try {
            return Poller.every(POLL_INTERVAL, time)
                    .timeout(atMost)
                    .until("node " + nodeId, condition::getAsBoolean, met -> met)
                    .isMet();
        } catch (OperationInterruptedException e) {
            throw new LifecycleException(nodeId, "Interrupted while waiting for node " + nodeId + ".", e);
        }
    }

    private void withNodeSet(int nodeId, String what, Consumer<NodeSet> act) {
        try {
            act.accept(resolveNodeSet(nodeId));
        } catch (KubernetesClientException e) {
            throw new LifecycleException(
                    nodeId,
                    "Could not " + what + " node " + nodeId + ": the API server returned " + e.getMessage()
                            + ". Check the node's status, then repeat the call.",
                    e);
        }
    }
}
