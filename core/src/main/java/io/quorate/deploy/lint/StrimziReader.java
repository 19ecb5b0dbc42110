// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import io.quorate.deploy.lint.Manifests.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Adds the nodes that Strimzi makes of a {@code Kafka} resource and its {@code KafkaNodePool}s to {@link Manifests}. */
final class StrimziReader {
    static final String API = "kafka.strimzi.io/";

    private final Manifests found;

    StrimziReader(Manifests found) {
        this.found = found;
    }

    /** Whether a resource is one of Strimzi's; those that are neither clusters, pools nor topics say nothing of nodes. */
    static boolean isStrimziResource(Resource resource) {
        return resource.document().at("apiVersion").textOr("").startsWith(API);
    }

    /** The cluster that a pool or a topic belongs to. */
    static String clusterOf(Resource resource) {
        return resource.document()
                .at("metadata", "labels", "strimzi.io/cluster")
                .textOr("");
    }

    static List<Resource> resources(Manifests found, String kind) {
        return found.resources(kind).stream()
                .filter(StrimziReader::isStrimziResource)
                .toList();
    }

    void read() {
        for (Resource kafka : resources(found, "Kafka")) {
            List<Resource> pools = resources(found, "KafkaNodePool").stream()
                    .filter(pool -> clusterOf(pool).equals(kafka.name()))
                    .toList();
            Yaml spec = kafka.document().at("spec", "kafka");
            if (!pools.isEmpty()) {
                pools.forEach(
                        pool -> addNodes(kafka, pool.name(), pool.document().at("spec"), roles(pool)));
            } else if (!spec.at("replicas").isMissing()) {
                addNodes(kafka, "kafka", spec, Optional.empty());
            } else {
                found.reportNotRead(
                        kafka.place(spec),
                        "the nodes of Kafka " + kafka.name()
                                + " are defined in KafkaNodePools, and none of them is among the files. Add them");
            }
        }
        for (Resource pool : resources(found, "KafkaNodePool")) {
            if (resources(found, "Kafka").stream()
                    .noneMatch(kafka -> kafka.name().equals(clusterOf(pool)))) {
                found.reportNotRead(
                        pool.document().place(),
                        "KafkaNodePool " + pool.name() + " belongs to Kafka \"" + clusterOf(pool)
                                + "\", which is not among the files. Add it, or set the label strimzi.io/cluster");
            }
        }
    }

    private static Optional<LintedSetting> roles(Resource pool) {
        Yaml roles = pool.document().at("spec", "roles");
        return Optional.of(LintedSetting.of(
                "process.roles",
                roles.items().stream().map(role -> role.textOr("")).collect(Collectors.joining(",")),
                pool.place(roles)));
    }

    /** Adds the nodes of one pool. Without roles, they are brokers in ZooKeeper mode. */
    private void addNodes(Resource kafka, String pool, Yaml spec, Optional<LintedSetting> roles) {
        Yaml cluster = kafka.document().at("spec", "kafka");
        Place place = kafka.place(cluster);
        List<KafkaNode> nodes = new ArrayList<>();
        int replicas = found.limitNodeCount(
                spec.at("replicas"), spec.at("replicas").number().orElse(0));
        for (int i = 0; i < replicas; i++) {
            KafkaNode node = new KafkaNode(kafka.name() + "-" + pool + "-" + i, place, KafkaImage.NONE);
            node.origin = KafkaNode.Origin.STRIMZI;
            node.cluster = kafka.name();
            node.storage = spec.at("storage").isMissing() ? cluster.at("storage") : spec.at("storage");
            cluster.at("config")
                    .entries()
                    .forEach((key, value) ->
                            node.settings.put(key, new LintedSetting(key, value.text(), value.place())));
            Yaml rack = cluster.at("rack");
            // The operator sets the rack, so the key is set but its value is unknown.
            if (!rack.isMissing()) {
                node.settings.put("broker.rack", new LintedSetting("broker.rack", Optional.empty(), rack.place()));
            }
            node.settings.put(
                    roles.isPresent() ? "process.roles" : "zookeeper.connect",
                    roles.orElseGet(
                            () -> LintedSetting.of("zookeeper.connect", kafka.name() + "-zookeeper-client", place)));
            found.expansion.countNode(node, place);
            nodes.add(node);
        }
        found.nodes.addAll(nodes);
    }
}
