// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.topology.ClusterTopology;
import io.quorate.topology.Listener;
import io.quorate.topology.QuorumKind;
import io.quorate.topology.TopologyNode;
import io.quorate.topology.TopologySecurity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Generates a Compose file with one {@code apache/kafka} service per node, and a properties file for each node. Each service formats its
 * storage if the storage is new, and then execs the broker. It refuses to start if a secret that the node's properties refer to is missing.
 * The image's entry point is bypassed, because it formats storage only for static
 * quorums and discards the image's whole configuration if any {@code KAFKA_*} variable is set.
 *
 * <p>All nodes run on one machine, so the cluster is suitable for testing configurations, but not availability. To let clients outside the
 * containers connect, give a listener a {@linkplain Listener#inNetwork network name} other than the default, {@link Listener#INTERNAL}. The
 * file publishes the ports of those listeners on the machine's loopback address.
 *
 * <p>Once a controller is formatted, it leaves a mark in a second volume. If it later finds the mark and an empty disk, it waits as the pods
 * of {@link KubernetesManifests} do, and then joins the others. A first start needs no command, also after {@code docker compose down -v}.
 *
 * <p>A controller that loses both volumes is a founder again. So after the first start, replace the files as {@link StorageFormat}
 * describes, and recreate the containers one at a time. After {@code docker compose down -v}, a dynamic quorum then needs the founding files.
 *
 * <p>Each node needs its own internal host, which names its service. Each broker needs its own published port, because only one container
 * can publish a port.
 */
public final class ComposeFile {
    private static final String CONFIG = "/etc/quorate/server.properties";
    private static final String GRACE = "2m";

    /**
     * The image declares this directory as a volume of its own, and gives it to its user (docker/jvm/Dockerfile of Kafka). So a volume that is
     * mounted above it stays empty, and {@code docker compose down} deletes the records.
     */
    private static final String DIR_OF_IMAGE = "/var/lib/kafka/data";

    private static final String USER_OF_IMAGE = "appuser";

    /** A new volume belongs to root, unless it is mounted at a directory of the image, whose owner it then takes. */
    private static final String DIR_OF_MARK = "/home/" + USER_OF_IMAGE;

    private static final String STORAGE_TOOL = "/opt/kafka/bin/kafka-storage.sh";

    private ComposeFile() {}

    /**
     * Renders the files: {@code compose.yaml} and {@code config/node-<id>.properties}.
     *
     * @param topology the cluster; services are named after the internal hosts of its nodes
     * @return the files
     * @throws IllegalArgumentException if the topology uses ZooKeeper, or describes a running cluster with a node that, judging by its
     *     settings or address, was not started from a generated Compose file. Starting that node from the new file could give it an empty
     *     volume. Also thrown if a directory with a node's state would be on no volume, such as a {@code metadata.log.dir} that is not one
     *     of the node's log dirs
     */
    public static List<RenderedFile> of(ClusterTopology topology) {
        return of(topology, Images.OFFICIAL);
    }

    /**
     * Renders the files with a custom image. The image must contain the topology's Kafka release in {@code /opt/kafka}, and must have the
     * user {@code appuser}, who owns {@code /home/appuser}. A mirror of {@code apache/kafka} meets these requirements.
     *
     * @param topology the cluster; services are named after the internal hosts of its nodes
     * @param image the image reference, such as {@code registry.example.com/apache/kafka}. If it has no tag or digest, the topology's Kafka
     *     release is used as the tag
     * @return the files
     * @throws IllegalArgumentException in the same cases as {@link #of(ClusterTopology)}, or if {@code image} is not an image reference
     */
    public static List<RenderedFile> of(ClusterTopology topology, String image) {
        if (topology.quorum() == QuorumKind.ZOOKEEPER) {
            throw new IllegalArgumentException("Cannot render a Compose file for " + topology.name()
                    + ": in ZooKeeper mode only server.properties can be rendered. Declare a KRaft quorum.");
        }
        topology.requireComposeServices();
        List<RenderedFile> files = new ArrayList<>();
        files.add(FileHeader.prependTo(
                YamlFile.of("compose.yaml", document(topology, Images.reference(image, topology))), topology));
        for (TopologyNode node : topology.nodes().values()) {
            files.add(new RenderedFile(file(node), ServerProperties.file(topology, node.nodeId())));
        }
        return files;
    }

    private static String file(TopologyNode node) {
        return "config/node-" + node.nodeId() + ".properties";
    }

    private static YamlMap document(ClusterTopology topology, String image) {
        YamlMap services = new YamlMap();
        YamlMap volumes = new YamlMap();
        for (TopologyNode node : topology.nodes().values()) {
            Mounts.requireStateOnVolumes(
                    topology,
                    node,
                    "the Compose volume " + volume(node, node.logDirs().size()));
            services.put(node.host(), service(topology, node, image));
            for (int i = 0; i < node.logDirs().size(); i++) {
                volumes.put(volume(node, i), new YamlMap());
            }
            if (gate(topology, node).isPresent()) {
                volumes.put(markVolume(node), new YamlMap());
            }
        }
        YamlMap document = new YamlMap().put("name", topology.name()).put("services", services);
        new HostPorts(topology).caveat().ifPresent(caveat -> document.put("services", services, caveat));
        document.put("volumes", volumes, "Named volumes, so that docker compose down keeps them.");
        if (topology.security().isPresent()) {
            document.put("secrets", secrets(topology));
        }
        return document;
    }

    private static YamlMap service(ClusterTopology topology, TopologyNode node, String image) {
        YamlMap service = new YamlMap()
                .put("image", image)
                .put("hostname", node.host())
                .put("entrypoint", List.of("sh", "-c"))
                .put(
                        "command",
                        List.of(script(topology, node)),
                        "Formats the storage if it is new, then execs the broker so that it receives signals.")
                .put("environment", YamlMap.of("KAFKA_HEAP_OPTS", "-Xms512m -Xmx512m"))
                .put("volumes", mounts(topology, node))
                .put("restart", "unless-stopped")
                .put(
                        "stop_grace_period",
                        GRACE,
                        "A controlled shutdown moves leaders first; the default of 10 s would cut it short.");
        if (!usesImageLogDir(node)) {
            service.put("user", "root", "New volumes belong to root; the broker itself runs as the image's user.");
        }
        List<String> ports = new HostPorts(topology).of(node);
        if (!ports.isEmpty()) {
            service.put("ports", ports);
        }
        topology.security().ifPresent(security -> service.put("secrets", mountedSecrets(topology, security)));
        return service;
    }

    private static String script(ClusterTopology topology, TopologyNode node) {
        String format = gate(topology, node)
                .map(gate -> gate.composeCommand(node, CONFIG, STORAGE_TOOL, DIR_OF_MARK + "/quorate-formatted"))
                .orElseGet(
                        () -> StorageFormat.of(topology, node.nodeId(), CONFIG).shell(STORAGE_TOOL));
        String start = removeNestedDirCommands(node) + ReferenceGuard.before(topology, node, CONFIG) + format
                + " && exec /opt/kafka/bin/kafka-server-start.sh " + CONFIG;
        String script = usesImageLogDir(node)
                ? start
                : "chown " + USER_OF_IMAGE + " "
                        + node.logDirs().stream().map(Shell::word).collect(Collectors.joining(" ")) + " && exec su "
                        + USER_OF_IMAGE + " -s /bin/sh -c " + Shell.word(start);
        return escapeDollars(script);
    }

    private static Optional<FormatGate> gate(ClusterTopology topology, TopologyNode node) {
        return node.isController() ? FormatGate.of(topology, false) : Optional.empty();
    }

    /** Escapes dollar signs, because Compose would substitute variables for them. */
    private static String escapeDollars(String text) {
        return text.replace("$", "$$");
    }

    private static boolean usesImageLogDir(TopologyNode node) {
        return node.logDirs().equals(List.of(DIR_OF_IMAGE));
    }

    /**
     * Returns shell commands that remove an empty subdirectory with the log dir's own name, such as {@code data/data}. A volume that was
     * once mounted one directory higher contains one, and a broker rejects a directory that is not named like a partition.
     */
    private static String removeNestedDirCommands(TopologyNode node) {
        return node.logDirs().stream()
                .map(dir -> "rmdir " + Shell.word(dir + dir.substring(dir.lastIndexOf('/'))) + " 2>/dev/null; ")
                .collect(Collectors.joining());
    }

    private static List<Object> mounts(ClusterTopology topology, TopologyNode node) {
        List<Object> mounts = new ArrayList<>();
        mounts.add("./" + file(node) + ":" + CONFIG + ":ro");
        for (int i = 0; i < node.logDirs().size(); i++) {
            mounts.add(volume(node, i) + ":" + escapeDollars(node.logDirs().get(i)));
        }
        if (gate(topology, node).isPresent()) {
            mounts.add(markVolume(node) + ":" + DIR_OF_MARK);
        }
        return mounts;
    }

    private static String markVolume(TopologyNode node) {
        return node.host() + "-mark";
    }

    private static String volume(TopologyNode node, int index) {
        return node.host() + "-data" + (index == 0 ? "" : "-" + index);
    }

    private static List<String> secretFiles(ClusterTopology topology) {
        List<String> files = new ArrayList<>();
        if (topology.listeners().stream().anyMatch(Listener::usesTls)) {
            files.add(TopologySecurity.KEY_STORE);
            files.add(TopologySecurity.TRUST_STORE);
            files.add(TopologySecurity.STORE_PASSWORD);
        }
        if (topology.interBrokerListener().usesSasl()) {
            files.add(TopologySecurity.USER_PASSWORD);
        }
        return files;
    }

    private static YamlMap secrets(ClusterTopology topology) {
        YamlMap secrets = new YamlMap();
        for (String file : secretFiles(topology)) {
            secrets.put(file, YamlMap.of("file", "./secrets/" + file));
        }
        return secrets;
    }

    private static List<Object> mountedSecrets(ClusterTopology topology, TopologySecurity security) {
        List<Object> mounted = new ArrayList<>();
        for (String file : secretFiles(topology)) {
            mounted.add(
                    YamlMap.of("source", file).put("target", escapeDollars(security.secretsDirectory()) + "/" + file));
        }
        return mounted;
    }
}
