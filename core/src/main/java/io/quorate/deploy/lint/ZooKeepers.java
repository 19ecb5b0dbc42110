// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Checks that the ZooKeeper services that a Compose node lists form an ensemble: K33. Also tells the code that groups nodes into clusters
 * which ensemble a node uses.
 */
final class ZooKeepers implements Rules {
    private static final String CONNECT = "zookeeper.connect";
    /** The variables that list the ensemble in the images confluentinc/cp-zookeeper, zookeeper and bitnami/zookeeper. */
    private static final Set<String> ENSEMBLE = Set.of("ZOOKEEPER_SERVERS", "ZOO_SERVERS");

    private static final List<String> IMAGES =
            List.of("library/zookeeper", "confluentinc/cp-zookeeper", "bitnami/zookeeper", "bitnamilegacy/zookeeper");
    /** The keys of a service that can name the ensemble in a way that is not read here. */
    private static final List<String> OWN_SETUP =
            List.of("build", "command", "entrypoint", "env_file", "extends", "configs", "volumes_from");
    /** Matches a mount of ZooKeeper's configuration file, or of its directory. */
    private static final Pattern CONFIGURATION =
            Pattern.compile("\\.cfg|zookeeper\\.properties|(/conf|/etc/kafka)/?(:|$)");

    /** The services of Compose that a node names, by host; without those that are not in its file. */
    private static Map<String, Yaml> services(KafkaNode node, Manifests found) {
        Map<String, Yaml> services = new LinkedHashMap<>();
        found.projects.stream()
                .filter(project -> project.file().equals(node.project))
                .forEach(project -> hosts(node)
                        .forEach(host -> service(project, host).ifPresent(service -> services.put(host, service))));
        return services;
    }

    private static Optional<Yaml> service(ComposeProject project, String host) {
        return Optional.ofNullable(project.services().get(host))
                .or(() -> project.services().values().stream()
                        .filter(service -> service.at("hostname").is(host)
                                || service.at("container_name").is(host))
                        .findFirst());
    }

    private static List<String> hosts(KafkaNode node) {
        List<String> hosts = new ArrayList<>();
        for (String server : node.list(CONNECT)) {
            hosts.add(server.split("[:/]", 2)[0]);
        }
        return hosts;
    }

    /**
     * Returns a key for each ZooKeeper host of the node, with its chroot. Brokers that share a key are in one cluster. If one of the
     * services lists an ensemble, all hosts get the same key, because brokers may list different members.
     */
    static Set<String> ensembleKeys(KafkaNode node, Manifests found) {
        String connect = node.value(CONNECT).orElse("");
        String root = connect.contains("/") ? connect.substring(connect.indexOf('/')) : "/";
        boolean hasEnsemble = services(node, found).values().stream().anyMatch(ZooKeepers::listsEnsemble);
        Set<String> names = new HashSet<>();
        hosts(node).forEach(host -> names.add((hasEnsemble ? "ensemble" : host) + root));
        return names;
    }

    private static boolean listsEnsemble(Yaml service) {
        return ComposeMerge.pairs(service.at("environment")).entries().keySet().stream()
                .anyMatch(ENSEMBLE::contains);
    }

    /** Whether a service has a known image and leaves the configuration to it, so that its variables show whether it is in an ensemble. */
    private static boolean isUnderstood(Yaml service) {
        ImageName image = ImageName.of(service.at("image").textOr(""));
        // The official image has no owner in its name, so isOf would match everybody's image of that name.
        return (image.repository().equals("zookeeper") || IMAGES.stream().anyMatch(image::isOf))
                && OWN_SETUP.stream().allMatch(key -> service.at(key).isMissing())
                && !ComposeMerge.pairs(service.at("environment"))
                        .at("ZOO_CFG_EXTRA")
                        .textOr("")
                        .contains("server.")
                && service.at("volumes").items().stream()
                        .map(volume -> volume.textOr(volume.at("target").textOr("")))
                        .noneMatch(CONFIGURATION.asPredicate());
    }

    /**
     * Whether a node's ZooKeeper may form an ensemble, in a way that is not understood, with a service of the same image that only other
     * brokers list. Those brokers may then be in the node's cluster.
     */
    static boolean mayHaveOtherMembers(KafkaNode node, Manifests found) {
        Collection<Yaml> listed = services(node, found).values();
        Set<String> images = listed.stream()
                .filter(service -> !listsEnsemble(service) && !isUnderstood(service))
                .map(service -> service.at("image").textOr(""))
                .collect(Collectors.toSet());
        return found.nodes.stream()
                .filter(other -> !images.isEmpty() && other.project.equals(node.project))
                .flatMap(other -> services(other, found).values().stream())
                .anyMatch(service -> !listed.contains(service)
                        && images.contains(service.at("image").textOr("")));
    }

    /** Whether all ZooKeepers of a node are started by the same file, or by the image itself. */
    static boolean areAllInProject(KafkaNode node, Manifests found) {
        List<String> hosts = hosts(node);
        LintedSetting connect = node.settings.get(CONNECT);
        boolean isStartedByImage = connect != null && connect.ofImage() && hosts.contains("127.0.0.1");
        return isStartedByImage
                || (!hosts.isEmpty() && services(node, found).keySet().containsAll(hosts));
    }

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        for (KafkaNode node : cluster.composeNodes()) {
            Map<String, Yaml> services = services(node, cluster.found());
            List<String> alone = services.entrySet().stream()
                    .filter(entry -> !listsEnsemble(entry.getValue()))
                    .filter(entry -> isUnderstood(entry.getValue()))
                    .map(Map.Entry::getKey)
                    .toList();
            if (alone.size() > 1) {
                findings.error(
                        LintRule.K33,
                        node,
                        CONNECT,
                        CONNECT + " lists " + String.join(" and ", alone)
                                + ", which do not form an ensemble: each broker may end up in a separate cluster",
                        "List only the one that holds the topics or, for a new cluster, set ZOOKEEPER_SERVERS (ZOO_SERVERS for the zookeeper image) on each");
            }
        }
    }
}
