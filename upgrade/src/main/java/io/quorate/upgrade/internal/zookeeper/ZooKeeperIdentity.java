// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.zookeeper;

import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.plan.MigrationSurvey;
import io.quorate.upgrade.migration.plan.internal.ZooKeeperTexts;
import io.quorate.upgrade.migration.state.BrokerMode;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Recognizes a ZooKeeper ensemble, or a chroot, that is not the cluster's. A migration checks this when it is observed for a plan, and
 * again while it runs. In a wrong chroot every znode is missing, which looks like a cluster with no trace of a migration. In another
 * cluster's ZooKeeper, the run would change that cluster's znodes.
 */
public final class ZooKeeperIdentity {
    private static final String REMEDY =
            ". Use the brokers' zookeeper.connect, including its chroot, to access ZooKeeper";

    private ZooKeeperIdentity() {}

    /**
     * Returns why this is not the cluster's ZooKeeper; empty if nothing shows that. A read that fails throws its exception.
     *
     * <p>If ZooKeeper returns a cluster id, that alone decides. It returns none if {@code /cluster/id} does not exist, or if the
     * implementation does not override {@link ZooKeeperNodes#readClusterId}. Only then may {@code controllerCandidates} be called, which
     * supplies the nodes that may be the active controller.
     */
    public static Optional<String> findMismatch(
            ZooKeeperNodes zooKeeper, String clusterId, Supplier<Set<Integer>> controllerCandidates) {
        Optional<String> storedClusterId = zooKeeper.readClusterId();
        if (storedClusterId.isPresent()) {
            return storedClusterId
                    .filter(id -> !id.equals(clusterId))
                    .map(id -> "/cluster/id in ZooKeeper is " + id + ", but the brokers belong to cluster " + clusterId
                            + REMEDY);
        }
        // Without the cluster id, use weaker evidence: some Kafka cluster must use this path, and the node that
        // /controller names, if any, must be a candidate.
        if (zooKeeper.read(Place.CONTROLLER_EPOCH).isEmpty()) {
            return Optional.of("ZooKeeper has no /controller_epoch, so no Kafka cluster uses this path" + REMEDY);
        }
        // An election between reading the candidates and reading /controller looks like a mismatch, so a mismatch
        // counts only if a second comparison finds one too.
        return findUnexpectedController(zooKeeper, controllerCandidates)
                .flatMap(first -> findUnexpectedController(zooKeeper, controllerCandidates));
    }

    /** The nodes that {@code /controller} may name: until a broker is in migration mode, only the one that the brokers report. */
    public static Set<Integer> controllerCandidates(MigrationSurvey survey, Set<Integer> controllers) {
        OptionalInt reported = survey.cluster().zookeeperController();
        if (reported.isPresent() && survey.signs().in(BrokerMode.ZOOKEEPER).equals(survey.brokerIds())) {
            return Set.of(reported.getAsInt());
        }
        Set<Integer> nodes = new TreeSet<>(survey.brokerIds());
        nodes.addAll(controllers);
        return nodes;
    }

    private static Optional<String> findUnexpectedController(
            ZooKeeperNodes zooKeeper, Supplier<Set<Integer>> controllerCandidates) {
        Set<Integer> expected = controllerCandidates.get();
        return ZooKeeperTexts.controller(zooKeeper.read(Place.CONTROLLER).orElse("")).stream()
                .filter(node -> !expected.contains(node))
                .mapToObj(node ->
                        "/controller in ZooKeeper names node " + node + ", expected one of " + expected + REMEDY)
                .findFirst();
    }
}
