// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.spec;

import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.distribution.KafkaRelease;
import io.quorate.testkit.security.Security;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The validated description of a cluster, without ports or files. The constructor throws with all the problems that it finds. */
public record ClusterSpec(
        KafkaDistribution distribution,
        MetadataStore store,
        String clusterId,
        List<NodeSpec> nodes,
        Quorum quorum,
        Timeouts timeouts,
        Map<String, String> properties,
        Optional<Security> security) {
    public ClusterSpec {
        nodes = List.copyOf(nodes);
        properties = Map.copyOf(properties);
        List<String> problems = nodeProblems(distribution, store, nodes, quorum);
        problems.addAll(scramProblems(security, distribution, store, nodes));
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException("Invalid cluster configuration:\n - " + String.join("\n - ", problems));
        }
    }

    public ClusterSpec withClusterId(String known) {
        return new ClusterSpec(distribution, store, known, nodes, quorum, timeouts, properties, security);
    }

    /** Returns the KRaft spec of this cluster after its migration from ZooKeeper, with the given nodes and their oldest release. */
    public ClusterSpec migratedToKraft(List<NodeSpec> all) {
        KafkaDistribution oldest = all.stream()
                .map(this::distributionOf)
                .min(Comparator.comparing(KafkaDistribution::release))
                .orElse(distribution);
        return new ClusterSpec(oldest, MetadataStore.KRAFT, clusterId, all, quorum, timeouts, properties, security);
    }

    /** What a node runs as long as nothing else is installed on it. */
    public KafkaDistribution distributionOf(NodeSpec node) {
        return node.distribution().orElse(distribution);
    }

    /** The name of the listener for clients and brokers, which is the name of its security protocol. */
    public String clientListener() {
        return security.map(Security::protocol).orElse(NodeProperties.CLIENT_LISTENER);
    }

    public long brokers() {
        return nodes.stream().filter(NodeSpec::isBroker).count();
    }

    /** The releases that nodes start with, if the cluster uses SASL; else none. */
    public List<KafkaRelease> releasesWithSasl() {
        return security.flatMap(Security::saslMechanism).isPresent()
                ? nodes.stream().map(node -> distributionOf(node).release()).toList()
                : List.of();
    }

    /** Throws, with all reasons, if any of these distributions cannot run in this cluster or on this Java. */
    public void failIfIncompatible(Collection<KafkaDistribution> distributions, NodeJava java) {
        List<String> problems = problems(distributions, java);
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(
                    "Incompatible Kafka version for this cluster:\n - " + String.join("\n - ", problems));
        }
    }

    /**
     * Throws if the node is a controller that this cluster cannot add. A ZooKeeper cluster accepts only dedicated controllers of 3.5 or
     * later, for a migration. A KRaft cluster needs a dynamic quorum.
     */
    public void failIfCannotAdd(NodeSpec added) {
        if (added.isController() && store == MetadataStore.ZOOKEEPER) {
            KafkaRelease release = distributionOf(added).release();
            if (added.isBroker() || !release.isAtLeast(3, 5)) {
                throw new IllegalArgumentException("Node " + added.nodeId() + " (" + release
                        + ") was not added: a ZooKeeper cluster accepts only brokers, and dedicated"
                        + " controllers of 3.5 or later for a migration to KRaft. Add NodeSpec.broker(" + added.nodeId()
                        + "), or NodeSpec.controller(" + added.nodeId() + ").withVersion(\"3.9.2\").");
            }
        } else if (added.isController() && quorum == Quorum.STATIC) {
            throw new IllegalArgumentException("Node " + added.nodeId()
                    + " was not added: controllers cannot be added to a static quorum. Add a broker (NodeSpec.broker("
                    + added.nodeId() + ")), or build the cluster with Quorum.DYNAMIC.");
        }
    }

    /** Why nodes of these releases cannot be in this cluster, or not on this Java, if they cannot: all reasons. */
    public List<String> problems(Collection<KafkaDistribution> distributions, NodeJava java) {
        boolean sasl = security.flatMap(Security::saslMechanism).isPresent();
        return distributions.stream()
                .map(KafkaDistribution::release)
                .distinct()
                .sorted()
                .flatMap(release ->
                        Stream.of(problem(release), sasl ? java.saslProblem(release) : Optional.<String>empty()))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Why a node of this release cannot be in this cluster, if it cannot. */
    private Optional<String> problem(KafkaRelease release) {
        return problem(release, store, quorum);
    }

    private static Optional<String> problem(KafkaRelease release, MetadataStore store, Quorum quorum) {
        boolean tooOld = store == MetadataStore.KRAFT && quorum == Quorum.DYNAMIC && !release.isAtLeast(3, 9);
        return store.problem(release)
                .or(() -> tooOld
                        ? Optional.of("Kafka " + release
                                + " does not support a dynamic quorum (KIP-853): use 3.9.0 or later, or Quorum.STATIC")
                        : Optional.empty());
    }

    private static List<String> scramProblems(
            Optional<Security> security, KafkaDistribution distribution, MetadataStore store, List<NodeSpec> nodes) {
        List<String> problems = new ArrayList<>();
        if (security.flatMap(Security::saslMechanism)
                .filter(ClusterSpec::isScram)
                .isEmpty()) {
            return problems;
        }
        boolean isKraft = store == MetadataStore.KRAFT;
        nodes.stream()
                .map(node -> node.distribution().orElse(distribution).release())
                .filter(release -> isKraft ? !release.isAtLeast(3, 5) : !release.isAtLeast(2, 7))
                .distinct()
                .sorted()
                .forEach(release -> problems.add("Kafka " + release
                        + (isKraft
                                ? " cannot bootstrap SCRAM users in KRaft mode (KIP-900): use 3.5.0 or later, or"
                                : " cannot create SCRAM users through the Admin API (KIP-554): use 2.7.0 or later, or")
                        + " Security.saslPlain()"));
        return problems;
    }

    private static boolean isScram(String mechanism) {
        return mechanism.startsWith("SCRAM");
    }

    private static List<String> nodeProblems(
            KafkaDistribution distribution, MetadataStore store, List<NodeSpec> nodes, Quorum quorum) {
        List<String> problems = new ArrayList<>();
        nodes.stream()
                .map(node -> node.distribution().orElse(distribution).release())
                .distinct()
                .sorted()
                .forEach(release -> problem(release, store, quorum).ifPresent(problems::add));
        Set<Integer> ids = new HashSet<>();
        for (NodeSpec node : nodes) {
            if (!ids.add(node.nodeId())) {
                problems.add("Node id " + node.nodeId()
                        + " is used twice: ids must be unique across brokers and controllers");
            }
        }
        if (store == MetadataStore.ZOOKEEPER) {
            nodes.stream()
                    .filter(NodeSpec::isController)
                    .forEach(node -> problems.add("Node " + node.nodeId()
                            + " is a controller, but a ZooKeeper cluster starts with brokers only: use NodeSpec.broker("
                            + node.nodeId() + ")"));
        } else if (nodes.stream().noneMatch(NodeSpec::isController)) {
            problems.add("No node is a controller: add one with the role CONTROLLER");
        }
        if (nodes.stream().noneMatch(NodeSpec::isBroker)) {
            problems.add("No node is a broker: add one with the role BROKER");
        }
        return problems;
    }
}
