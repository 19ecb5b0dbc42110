// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.topology.ClusterTopology;
import io.quorate.topology.Listener;
import io.quorate.topology.ProcessRole;
import io.quorate.topology.Storage;
import io.quorate.topology.TopologyNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds one StatefulSet, and the ConfigMap with the properties of its nodes, for {@link KubernetesManifests}. */
final class PodManifests {
    static final String KAFKA_CONTAINER = "kafka";

    private static final String CONFIG = "/etc/quorate";
    private static final int KAFKA_USER = 1000;
    private static final int GRACE_SECONDS = 300;
    private static final int PROBE_SECONDS = 10;
    private static final int PROBES_PER_DAY = 24 * 60 * 60 / PROBE_SECONDS;
    private static final String HOST = "kubernetes.io/hostname";
    private static final String ZONE = "topology.kubernetes.io/zone";

    private final ClusterTopology topology;
    private final PodSettings settings;
    private final String name;
    private final StatefulSet set;
    private final TopologyNode first;
    private final Optional<FormatGate> gate;

    PodManifests(ClusterTopology topology, PodSettings settings, StatefulSet set, Optional<FormatGate> gate) {
        this.topology = topology;
        this.settings = settings;
        this.name = set.name();
        this.set = set;
        this.first = set.first();
        this.gate = gate;
        Mounts.requireStateOnVolumes(
                topology,
                first,
                "the subPath \"" + subPath(Mounts.metadataDirectory(topology, first))
                        + "\" of a claim from the template data-"
                        + first.logDirs().size());
        for (TopologyNode node : set.pods().values()) {
            if (!node.logDirs().equals(first.logDirs()) || node.storage() != first.storage()) {
                throw new IllegalArgumentException("Nodes " + first.nodeId() + " and " + node.nodeId()
                        + " would be pods of " + name + ", but their disks differ: " + first.logDirs() + " and "
                        + node.logDirs() + ". All pods of a StatefulSet must have the same disks.");
            }
            requireSamePortsAsFirst(node);
        }
    }

    /**
     * All pods have the container ports of the first node, by which the probes and the bootstrap Service reach them. The other listeners are
     * reached at each node's own address, so their ports may differ.
     */
    private void requireSamePortsAsFirst(TopologyNode node) {
        for (Listener listener : topology.listeners(first)) {
            int expected = topology.endpoint(first, listener).port();
            int actual = topology.endpoint(node, listener).port();
            boolean isForBootstrap =
                    listener.use() == Listener.Use.CLIENTS && listener.network().equals(Listener.INTERNAL);
            if (actual != expected && (isForBootstrap || listener.equals(probedListener()))) {
                throw new IllegalArgumentException("Nodes " + first.nodeId() + " and " + node.nodeId()
                        + " would be pods of " + name + ", but their ports for the listener " + listener.name()
                        + " differ: " + expected + " and " + actual
                        + ". Probes and Services use one port for all pods of a"
                        + " StatefulSet. Give these nodes the same port: each pod has an address of its own.");
            }
        }
    }

    private Listener probedListener() {
        return topology.listeners(first).getFirst();
    }

    /** The opening comment of the StatefulSet's file, and of the properties of its nodes. */
    String header() {
        return gate.isPresent() ? FileHeader.behindGate(topology) : FileHeader.of(topology);
    }

    YamlMap configMap() {
        YamlMap data = new YamlMap();
        set.pods()
                .forEach((ordinal, node) -> data.put(
                        name + "-" + ordinal + ".properties",
                        ServerProperties.file(topology, node.nodeId(), header())));
        return new YamlMap()
                .put("apiVersion", "v1")
                .put("kind", "ConfigMap")
                .put("metadata", Labels.metadata(topology, settings.namespace(), name))
                .put("data", data);
    }

    YamlMap statefulSet() {
        YamlMap spec = new YamlMap()
                .put("serviceName", KubernetesManifests.headless(topology))
                .put("replicas", set.pods().size());
        if (!topology.isForNewCluster()) {
            spec.put("replicas", set.pods().size(), "A lower number stops pods at once: first move their replicas.");
        }
        if (set.pods().firstKey() > 0) {
            spec.put(
                    "ordinals",
                    YamlMap.of("start", set.pods().firstKey()),
                    "The first pods were retired. Needs Kubernetes 1.27 or later.");
        }
        spec.put(
                        "podManagementPolicy",
                        "Parallel",
                        "No pod is ready before there is a quorum, so pods must start in parallel.")
                .put(
                        "updateStrategy",
                        YamlMap.of("type", "OnDelete"),
                        "Check the ISR before you restart pods: Kubernetes does not.")
                .put("selector", YamlMap.of("matchLabels", podLabels()))
                .put(
                        "template",
                        new YamlMap()
                                .put("metadata", YamlMap.of("labels", podLabels()))
                                .put("spec", podSpec()));
        if (first.storage() == Storage.PERSISTENT) {
            spec.put(
                    "persistentVolumeClaimRetentionPolicy",
                    new YamlMap().put("whenDeleted", "Retain").put("whenScaled", "Retain"));
            spec.put("volumeClaimTemplates", claims());
        }
        return new YamlMap()
                .put("apiVersion", "apps/v1")
                .put("kind", "StatefulSet")
                .put("metadata", Labels.metadata(topology, settings.namespace(), name))
                .put("spec", spec);
    }

    private YamlMap podLabels() {
        YamlMap labels = Labels.of(topology).put("quorate.io/set", name);
        for (ProcessRole role : first.roles()) {
            labels.put(Labels.key(role), "yes");
        }
        return labels;
    }

    private YamlMap podSpec() {
        YamlMap spec = new YamlMap()
                .put(
                        "enableServiceLinks",
                        false,
                        "Otherwise every Service whose name starts with kafka adds KAFKA_* variables.")
                .put(
                        "terminationGracePeriodSeconds",
                        GRACE_SECONDS,
                        "A controlled shutdown moves leaders first; a killed broker needs a long log recovery.")
                .put(
                        "securityContext",
                        new YamlMap()
                                .put("runAsNonRoot", true)
                                .put("runAsUser", KAFKA_USER)
                                .put("fsGroup", KAFKA_USER)
                                .put("seccompProfile", YamlMap.of("type", "RuntimeDefault")))
                .put("affinity", affinity());
        if (set.zone(topology.name()).isEmpty()) {
            spec.put("topologySpreadConstraints", List.of(zoneSpread()));
        }
        return spec.put("initContainers", List.of(formatContainer()))
                .put("containers", List.of(container()))
                .put("volumes", volumes());
    }

    /** Keeps nodes of the same role on different machines, and the pods of a rack in that rack's zone. */
    private YamlMap affinity() {
        ProcessRole role = first.isBroker() ? ProcessRole.BROKER : ProcessRole.CONTROLLER;
        YamlMap affinity = new YamlMap();
        set.zone(topology.name())
                .ifPresent(rack -> affinity.put(
                        "nodeAffinity",
                        YamlMap.of(
                                "requiredDuringSchedulingIgnoredDuringExecution",
                                YamlMap.of(
                                        "nodeSelectorTerms",
                                        List.of(YamlMap.of(
                                                "matchExpressions",
                                                List.of(new YamlMap()
                                                        .put("key", ZONE)
                                                        .put("operator", "In")
                                                        .put("values", List.of(rack)))))))));
        return affinity.put(
                "podAntiAffinity",
                YamlMap.of(
                        "requiredDuringSchedulingIgnoredDuringExecution",
                        List.of(new YamlMap()
                                .put("labelSelector", YamlMap.of("matchLabels", Labels.of(topology, role)))
                                .put("topologyKey", HOST))));
    }

    /** Counts the pods of all StatefulSets. A combined node counts controllers, so that brokers cannot push the voters into one zone. */
    private YamlMap zoneSpread() {
        ProcessRole role = first.isController() ? ProcessRole.CONTROLLER : ProcessRole.BROKER;
        return new YamlMap()
                .put("maxSkew", 1)
                .put("topologyKey", ZONE)
                .put("whenUnsatisfiable", "ScheduleAnyway", "Kubernetes nodes may have no zone label.")
                .put("labelSelector", YamlMap.of("matchLabels", Labels.of(topology, role)));
    }

    private YamlMap formatContainer() {
        String config = CONFIG + "/${HOSTNAME}.properties";
        String tool = "/opt/kafka/bin/kafka-storage.sh";
        String script = gate.filter(_ -> first.isController())
                .map(present -> present.podScript(first, config, tool))
                .orElseGet(() -> "exec "
                        + StorageFormat.of(topology, first.nodeId(), config).shell(tool))
                // Kubernetes reduces $$ to $ and expands $(NAME).
                .replaceAll("\\$(?=\\$|\\(\\w+\\))", "\\$\\$");
        return baseContainer(FormatGate.CONTAINER)
                .put(
                        "command",
                        List.of("sh", "-c", script),
                        "Runs on every start: formatted storage is left unchanged, and storage of another"
                                + " cluster is rejected.")
                .put(
                        "resources",
                        resources(),
                        "A ResourceQuota requires these. They add nothing to the pod's total, because Kafka starts afterwards.")
                .put("volumeMounts", mounts());
    }

    private YamlMap container() {
        List<Object> ports = new ArrayList<>();
        for (Listener listener : topology.listeners(first)) {
            ports.add(new YamlMap()
                    .put("name", ServiceManifests.portName(listener))
                    .put("containerPort", topology.endpoint(first, listener).port()));
        }
        String probed = ServiceManifests.portName(probedListener());
        YamlMap tcp = YamlMap.of("port", probed);
        String config = CONFIG + "/${HOSTNAME}.properties";
        String start =
                ReferenceGuard.before(topology, first, config) + "exec /opt/kafka/bin/kafka-server-start.sh " + config;
        String heap = settings.heapMebibytes() + "m";
        return baseContainer(KAFKA_CONTAINER)
                .put("command", List.of("sh", "-c", start))
                .put(
                        "env",
                        List.of(new YamlMap()
                                .put("name", "KAFKA_HEAP_OPTS")
                                .put("value", "-Xms" + heap + " -Xmx" + heap)))
                .put("ports", ports)
                .put("resources", resources())
                .put(
                        "startupProbe",
                        probe(tcp, PROBES_PER_DAY),
                        "A broker opens its port only after log recovery, so allow a day.")
                .put(
                        "readinessProbe",
                        probe(tcp, 3),
                        "There is no liveness probe: it would repeatedly kill a broker during log recovery.")
                .put("volumeMounts", mounts());
    }

    private YamlMap resources() {
        String memory = settings.memoryMebibytes() + "Mi";
        YamlMap limits = new YamlMap();
        settings.milliCpuLimit().ifPresent(limit -> limits.put("cpu", limit + "m"));
        return new YamlMap()
                .put("requests", YamlMap.of("cpu", settings.milliCpus() + "m").put("memory", memory))
                .put("limits", limits.put("memory", memory));
    }

    private static YamlMap probe(YamlMap tcp, int failures) {
        return new YamlMap()
                .put("tcpSocket", tcp)
                .put("periodSeconds", PROBE_SECONDS)
                .put("failureThreshold", failures);
    }

    private YamlMap baseContainer(String container) {
        return new YamlMap()
                .put("name", container)
                .put("image", settings.image())
                .put(
                        "securityContext",
                        YamlMap.of("allowPrivilegeEscalation", false)
                                .put("capabilities", YamlMap.of("drop", List.of("ALL"))));
    }

    private List<Object> mounts() {
        List<Object> mounts = new ArrayList<>();
        mounts.add(new YamlMap().put("name", "config").put("mountPath", CONFIG).put("readOnly", true));
        for (int i = 0; i < first.logDirs().size(); i++) {
            String dir = first.logDirs().get(i);
            // The image declares a volume there, which would hide one that is mounted above. A new disk has a
            // lost+found at its top.
            mounts.add(
                    new YamlMap().put("name", "data-" + i).put("mountPath", dir).put("subPath", subPath(dir)));
        }
        topology.security()
                .ifPresent(security -> mounts.add(new YamlMap()
                        .put("name", "secrets")
                        .put("mountPath", security.secretsDirectory())
                        .put("readOnly", true)));
        return mounts;
    }

    private static String subPath(String dir) {
        return dir.substring(dir.lastIndexOf('/') + 1);
    }

    private List<Object> volumes() {
        List<Object> volumes = new ArrayList<>();
        volumes.add(new YamlMap().put("name", "config").put("configMap", YamlMap.of("name", name)));
        if (first.storage() == Storage.EPHEMERAL) {
            for (int i = 0; i < first.logDirs().size(); i++) {
                volumes.add(new YamlMap().put("name", "data-" + i).put("emptyDir", new YamlMap()));
            }
        }
        topology.security()
                .ifPresent(security -> volumes.add(new YamlMap()
                        .put("name", "secrets")
                        .put("secret", YamlMap.of("secretName", topology.name() + "-secrets"))));
        return volumes;
    }

    private List<Object> claims() {
        List<Object> claims = new ArrayList<>();
        for (int i = 0; i < first.logDirs().size(); i++) {
            YamlMap spec = new YamlMap()
                    .put("accessModes", List.of("ReadWriteOnce"))
                    .put("resources", YamlMap.of("requests", Map.of("storage", settings.storage())));
            settings.storageClass().ifPresent(storageClass -> spec.put("storageClassName", storageClass));
            claims.add(YamlMap.of("metadata", YamlMap.of("name", "data-" + i)).put("spec", spec));
        }
        return claims;
    }
}
