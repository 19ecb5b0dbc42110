// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.topology.ClusterTopology;
import io.quorate.topology.Listener;
import io.quorate.topology.QuorumKind;
import io.quorate.topology.TopologyNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Generates the Kubernetes manifests of a topology, which is the declared layout of a cluster. There is one StatefulSet for each
 * combination of role and rack. The manifests also contain a headless Service for the nodes, a Service for clients, disruption budgets and
 * network policies.
 *
 * <p>Node ids are written into the files, not computed at startup: each pod has its own Kafka properties file, named after the pod. Pods
 * are replaced only when they are deleted ({@code OnDelete}), so Kubernetes never decides which broker restarts next.
 *
 * <p><b>A new cluster starts only after you run {@link #foundingCommand()}.</b> Without that permit, a controller with an empty volume waits
 * until the others show a majority without it, and then joins them. A combined node also waits while the brokers say that it would lead a
 * partition again. A formatted controller starts at once. Nobody can show that majority with fewer than three controllers, before Kafka 3.7,
 * or with {@code metadata.max.idle.interval.ms=0}. The pod then waits for a person.
 * A cluster that would wait for a person has no gate if it is a single node or has an ephemeral controller. The advice of
 * {@link StorageFormat} then applies.
 *
 * <p>If the topology changes an existing cluster ({@link ClusterTopology#changeFrom}), each added node has a StatefulSet of its own. If the
 * change removes nodes from an existing StatefulSet, move all replicas off those nodes before you apply the file of that StatefulSet.
 * Applying the file makes Kubernetes stop the pods of the removed nodes. Until they are gone, use {@link Builder#forbidEvictions()}.
 *
 * <p>The pods meet the Pod Security Standard "restricted". They declare a CPU request, a memory request and a memory limit, which a
 * ResourceQuota may require. If the namespace has a quota on {@code limits.cpu}, also call {@link Builder#milliCpuLimit(int)}.
 *
 * <p><b>Limits.</b> The first two also apply to Compose files.
 *
 * <ul>
 *   <li>A container refuses to start, and logs the key, if a file, key or variable of Kafka's own config providers is missing or not
 *       allowed. That check needs {@code awk} in the image, and skips other providers and paths that are not ASCII. Stores of type
 *       {@code PEM} get no password.
 *   <li>Only log dirs get volumes, so the files are refused if {@code metadata.log.dir} is not also a log dir of each node.
 *   <li>There is no liveness probe, which would kill a broker during log recovery.
 *   <li>A StatefulSet's name consists of the cluster's name, the role and the rack, and may have 52 characters. Leave room for the suffix
 *       of a node that you add later, such as {@code -id14}.
 *   <li>Give the pods of one StatefulSet the same ports, because its probes and the Services use those of its first node.
 *   <li>Pods without a rack are spread over the zones by role.
 *   <li>The gate of a combined node sees only the topics that its principal may describe, and lets the node start if the brokers refuse to
 *       answer. Dedicated brokers have no gate.
 * </ul>
 */
public final class KubernetesManifests {
    private static final Pattern LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,40}[a-z0-9])?");
    private static final Pattern SUBDOMAIN = Pattern.compile("(?=.{1,253}$)[a-z0-9]+((\\.|-+)[a-z0-9]+)*");

    private final ClusterTopology topology;
    private final PodSettings settings;
    private final List<StatefulSet> sets;
    private final BudgetManifests budgets;
    private final Optional<FormatGate> gate;

    private KubernetesManifests(Builder builder) {
        this.settings = new PodSettings(
                builder.namespace,
                builder.image,
                builder.storage,
                builder.storageClass,
                builder.memoryMebibytes,
                builder.milliCpus,
                builder.milliCpuLimit);
        if (builder.topology.quorum() == QuorumKind.ZOOKEEPER) {
            throw new IllegalArgumentException("Cannot render manifests for " + builder.topology.name()
                    + ": in ZooKeeper mode only server.properties can be rendered. Declare a KRaft quorum.");
        }
        builder.topology.requireNoSecondQuorum();
        this.topology = builder.topology.inPods(builder.namespace);
        this.sets = StatefulSet.of(topology);
        this.budgets = new BudgetManifests(topology, builder.namespace, builder.forbidsEvictions);
        this.gate = FormatGate.of(topology, builder.foundsUnattended);
    }

    /**
     * Returns a builder.
     *
     * @param topology the cluster
     * @return the builder
     */
    public static Builder builder(ClusterTopology topology) {
        return new Builder(topology);
    }

    /** {@return the topology that the manifests deploy} The internal host of each node is the DNS name of its pod. */
    public ClusterTopology topology() {
        return topology;
    }

    /**
     * Renders the files. Each file contains one or more YAML documents.
     *
     * @return {@code services.yaml}, {@code policies.yaml} and one file for each StatefulSet
     * @throws IllegalArgumentException if a directory with a node's state would be on no volume, such as a {@code metadata.log.dir} that is
     *     not one of the node's log dirs, or if the pods of a StatefulSet differ in their disks, or in the port of their first listener or
     *     of an internal client listener
     */
    public List<RenderedFile> files() {
        List<RenderedFile> files = new ArrayList<>();
        ServiceManifests services = new ServiceManifests(topology, settings.namespace());
        files.add(YamlFile.of("services.yaml", services.services()));
        List<YamlMap> policies = new ArrayList<>(budgets.budgets());
        policies.addAll(services.networkPolicies());
        files.add(YamlFile.of("policies.yaml", policies));
        for (StatefulSet set : sets) {
            PodManifests pods = new PodManifests(topology, settings, set, gate);
            RenderedFile file = YamlFile.of(set.name() + ".yaml", List.of(pods.configMap(), pods.statefulSet()));
            files.add(new RenderedFile(file.path(), pods.header() + file.content()));
        }
        return files;
    }

    /**
     * Returns the command that permits the controllers to found the cluster. Run it once, after the first {@code kubectl apply}. It needs a
     * POSIX shell, and a {@code kubectl} that may get pods and execute commands in them.
     *
     * <p>The command waits until the pod of every controller waits with an empty volume, and fails if that takes 30 minutes. If a
     * controller is already formatted, it succeeds without giving a permit. It fails without giving one if a running broker has metadata,
     * and keeps asking while a broker runs that it cannot ask.
     * Never run it for a cluster that has lost the volumes of all its controllers: unless such a broker runs, it would found that cluster
     * again.
     *
     * @return one line for a shell, or empty if there is no permit to give: the manifests are for an existing cluster, or have no gate
     */
    public Optional<String> foundingCommand() {
        return gate.filter(_ -> topology.isForNewCluster())
                .map(_ -> FoundingCommand.of(topology, settings.namespace()));
    }

    /** {@return a map from the name of each StatefulSet to its node ids, in the order of the pod ordinals} */
    public Map<String, List<Integer>> statefulSets() {
        Map<String, List<Integer>> ids = new TreeMap<>();
        sets.forEach(set -> ids.put(
                set.name(),
                set.pods().values().stream().map(TopologyNode::nodeId).toList()));
        return ids;
    }

    static String headless(ClusterTopology topology) {
        return topology.name() + "-nodes";
    }

    /** {@return the {@code bootstrap.servers} for clients in the internal network, using the DNS names of the pods} */
    public String bootstrapServers() {
        return topology.bootstrapServers(Listener.INTERNAL);
    }

    /** Builds {@link KubernetesManifests}. */
    public static final class Builder {
        private final ClusterTopology topology;
        private String namespace = "kafka";
        private String storage = "100Gi";
        private int memoryMebibytes = 4096;
        private int milliCpus = 1000;
        private OptionalInt milliCpuLimit = OptionalInt.empty();
        private Optional<String> storageClass = Optional.empty();
        private String image;
        private boolean forbidsEvictions;
        private boolean foundsUnattended;

        private Builder(ClusterTopology topology) {
            this.topology = topology;
            this.image = Images.reference(Images.OFFICIAL, topology);
        }

        /**
         * Sets the image of the Kafka container and of the init container that formats the storage. The default is {@code apache/kafka}.
         * The image must contain the topology's Kafka release in {@code /opt/kafka}, and must run as user 1000. A mirror of
         * {@code apache/kafka} meets both requirements.
         *
         * @param reference the image reference, such as {@code registry.example.com/apache/kafka}. If it has no tag or digest, the
         *     topology's Kafka release is used as the tag
         * @return this builder
         * @throws IllegalArgumentException if the value is not an image reference
         */
        public Builder image(String reference) {
            this.image = Images.reference(reference, topology);
            return this;
        }

        /**
         * Sets the namespace. The default is {@code kafka}.
         *
         * @param name the namespace
         * @return this builder
         */
        public Builder namespace(String name) {
            if (!LABEL.matcher(name).matches()) {
                throw new IllegalArgumentException("Namespace \"" + name + "\" does not match " + LABEL);
            }
            this.namespace = name;
            return this;
        }

        /**
         * Sets the size of each log dir's volume. The default is {@code 100Gi}.
         *
         * @param quantity a Kubernetes resource quantity
         * @return this builder
         */
        public Builder storage(String quantity) {
            this.storage = quantity;
            return this;
        }

        /**
         * Sets the storage class of each persistent volume. If not set, the default class of the Kubernetes cluster applies. Kubernetes
         * refuses to change the class of an existing StatefulSet.
         *
         * @param name the name of a StorageClass
         * @return this builder
         * @throws IllegalArgumentException if no StorageClass can have that name
         */
        public Builder storageClass(String name) {
            if (!SUBDOMAIN.matcher(name).matches()) {
                throw new IllegalArgumentException(
                        "Storage class \"" + name + "\" is not a valid name: expected at most 253"
                                + " lowercase letters, digits, '-' and '.'. Use a name that kubectl get storageclass lists.");
            }
            this.storageClass = Optional.of(name);
            return this;
        }

        /**
         * Sets the memory of a pod. A quarter is used for the heap, and the rest is left for the page cache. The default is 4096 MiB.
         *
         * @param mebibytes the memory in MiB; must be at least 1024
         * @return this builder
         */
        public Builder memoryMebibytes(int mebibytes) {
            if (mebibytes < 1024) {
                throw new IllegalArgumentException("Memory of " + mebibytes + " MiB: a pod needs at least 1024");
            }
            this.memoryMebibytes = mebibytes;
            return this;
        }

        /**
         * Sets the CPU request of a pod, in thousandths of a CPU. The default is 1000, which is one CPU.
         *
         * @param thousandths the request in thousandths of a CPU
         * @return this builder
         */
        public Builder milliCpus(int thousandths) {
            this.milliCpus = thousandths;
            return this;
        }

        /**
         * Sets the CPU limit of a pod, which a ResourceQuota on {@code limits.cpu} requires. If not set, there is no limit, because
         * throttling delays a broker's requests and heartbeats.
         *
         * @param thousandths the limit in thousandths of a CPU; must be at least the request that is set with {@link #milliCpus(int)}
         * @return this builder
         * @throws IllegalArgumentException if the limit is not positive
         */
        public Builder milliCpuLimit(int thousandths) {
            if (thousandths < 1) {
                throw new IllegalArgumentException(
                        "CPU limit of " + thousandths + "m: it must be positive. For no limit, do not set one.");
            }
            this.milliCpuLimit = OptionalInt.of(thousandths);
            return this;
        }

        /**
         * Generates disruption budgets that allow no eviction of a running pod. Only {@code policies.yaml} changes. A drain then waits
         * until you have moved the pods: cordon the machine, and restart its nodes with {@code UpgradeRequest.restart().onlyNodes(...)},
         * which checks the ISR and the quorum.
         *
         * <p>By default, each budget allows one eviction at a time, which unattended drains need. However, a pod is ready as soon as its
         * port is open. A drain can therefore evict the next broker while the last one catches up, and writes fail until it is in sync.
         *
         * <p>Also use this option during a change that retires nodes, from its first step until their pods are gone. The default budgets
         * expect only the pods of the new topology, so each further pod would allow one more eviction.
         *
         * @return this builder
         */
        public Builder forbidEvictions() {
            this.forbidsEvictions = true;
            return this;
        }

        /**
         * Lets a new cluster start without {@link KubernetesManifests#foundingCommand()}. Use this only for a cluster that you will throw
         * away: each controller that gets an empty volume is formatted as a founder, and its vote can erase topics.
         *
         * <p>This option has no effect on a topology from {@link ClusterTopology#changeFrom}, whose cluster has been founded.
         *
         * @return this builder
         */
        public Builder foundUnattended() {
            this.foundsUnattended = true;
            return this;
        }

        /**
         * {@return the manifests}
         *
         * @throws IllegalArgumentException if the topology uses ZooKeeper, the CPU limit is below the request, or the name of a
         *     StatefulSet would have more than 52 characters. For an existing cluster
         *     (see {@link ClusterTopology#changeFrom}), the manifests are also refused if a node would get a new host name, and thus an
         *     empty volume, or if you remove a node whose pod ordinal lies between those of two remaining pods of its StatefulSet
         */
        public KubernetesManifests build() {
            if (milliCpuLimit.orElse(milliCpus) < milliCpus) {
                throw new IllegalArgumentException(
                        "CPU limit of " + milliCpuLimit.getAsInt() + "m is below the request of " + milliCpus
                                + "m, which Kubernetes refuses. Raise milliCpuLimit(...), or lower milliCpus(...).");
            }
            return new KubernetesManifests(this);
        }
    }
}
