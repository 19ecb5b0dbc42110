// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** ZooKeeper beside Kafka: K33. */
final class ZooKeepers implements Rules {
    private static final String CONNECT = "zookeeper.connect";
    /** With which images of ZooKeeper name the ensemble: confluentinc/cp-zookeeper, zookeeper, bitnami/zookeeper. */
    private static final Set<String> ENSEMBLE = Set.of("ZOOKEEPER_SERVERS", "ZOO_SERVERS");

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
        return Optional.ofNullable(project.services().get(host)).or(() -> project.services().values().stream()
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

    /** What a node's ZooKeepers are known by: brokers with a common name are in one cluster. */
    static Set<String> ensemble(KafkaNode node, Manifests found) {
        String connect = node.value(CONNECT).orElse("");
        String root = connect.contains("/") ? connect.substring(connect.indexOf('/')) : "/";
        boolean members = services(node, found).values().stream().anyMatch(ZooKeepers::knowsOthers);
        Set<String> names = new HashSet<>();
        hosts(node).forEach(host -> names.add((members ? "ensemble" : host) + root));
        return names;
    }

    private static boolean knowsOthers(Yaml service) {
        return ComposeMerge.pairs(service.at("environment")).entries().keySet().stream()
                .anyMatch(ENSEMBLE::contains);
    }

    /** Whether all ZooKeepers of a node are started by the same file, or by the image itself. */
    static boolean areAmong(KafkaNode node, Manifests found) {
        List<String> hosts = hosts(node);
        Setting connect = node.settings.get(CONNECT);
        boolean inside = connect != null && connect.ofImage() && hosts.contains("127.0.0.1");
        return inside || (!hosts.isEmpty() && services(node, found).keySet().containsAll(hosts));
    }

    @Override
    public void check(Cluster cluster, Findings findings) {
        for (KafkaNode node : cluster.ofCompose()) {
            Map<String, Yaml> services = services(node, cluster.found());
            List<String> alone = services.entrySet().stream()
                    .filter(entry -> !knowsOthers(entry.getValue()))
                    .filter(entry -> entry.getValue().at("image").textOr("").contains("zookeeper"))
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
