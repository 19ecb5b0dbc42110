// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.zookeeper;

import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.plan.MigrationSurvey;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.ZooKeeperTexts;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Recognizes a ZooKeeper, or a chroot, that is not the cluster's. In a wrong chroot every znode is missing, which looks clean. */
public final class ZooKeeperIdentity {
    private static final String REMEDY =
            ". Use the brokers' zookeeper.connect, including its chroot, to access ZooKeeper";

    private ZooKeeperIdentity() {}

    /**
     * Returns why this is not the cluster's ZooKeeper. {@code candidates} reads the nodes that may be the active controller; it is
     * called only if the cluster id cannot be read.
     */
    public static Optional<String> mismatch(
            ZooKeeperNodes zooKeeper, String clusterId, Supplier<Set<Integer>> candidates) {
        Optional<String> found = zooKeeper.readClusterId();
        if (found.isPresent()) {
            return found.filter(id -> !id.equals(clusterId))
                    .map(id -> "/cluster/id in ZooKeeper is " + id + ", but the brokers belong to cluster " + clusterId
                            + REMEDY);
        }
        if (zooKeeper.read(Place.CONTROLLER_EPOCH).isEmpty()) {
            return Optional.of("ZooKeeper has no /controller_epoch, so no Kafka cluster uses this path" + REMEDY);
        }
        // An election between the two reads of one comparison is no mismatch.
        return otherController(zooKeeper, candidates).flatMap(first -> otherController(zooKeeper, candidates));
    }

    /** The nodes that {@code /controller} may name: until a broker is in migration mode, only the one that the brokers report. */
    public static Set<Integer> candidates(MigrationSurvey survey, Set<Integer> controllers) {
        OptionalInt reported = survey.cluster().zookeeperController();
        if (reported.isPresent() && survey.signs().in(BrokerMode.ZOOKEEPER).equals(survey.brokerIds())) {
            return Set.of(reported.getAsInt());
        }
        Set<Integer> nodes = new TreeSet<>(survey.brokerIds());
        nodes.addAll(controllers);
        return nodes;
    }

    private static Optional<String> otherController(ZooKeeperNodes zooKeeper, Supplier<Set<Integer>> candidates) {
        Set<Integer> expected = candidates.get();
        return ZooKeeperTexts.controller(zooKeeper.read(Place.CONTROLLER).orElse("")).stream()
                .filter(node -> !expected.contains(node))
                .mapToObj(node ->
                        "/controller in ZooKeeper names node " + node + ", expected one of " + expected + REMEDY)
                .findFirst();
    }
}
