// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.lifecycle.ZooKeeperNodes.PartitionState;

/** The epochs of one partition, in its state znode and on its brokers, by the rules of Kafka 3.9.2. */
final class SimulatedEpochs {
    /** What the leader uses. */
    int leaderEpoch;

    private int partitionEpoch;
    private PartitionState znode = new PartitionState(json(0), 0);

    private static String json(int leaderEpoch) {
        return "{\"leader\":1,\"leader_epoch\":" + leaderEpoch + ",\"isr\":[1,2,3]}";
    }

    PartitionState znode() {
        return znode;
    }

    boolean write(PartitionState state) {
        if (state.version() != znode.version()) {
            return false;
        }
        znode = new PartitionState(state.json(), state.version() + 1);
        return true;
    }

    /** KRaft publishes these records together, and so writes the znode once. */
    void changeInKraft(int records) {
        partitionEpoch += records;
        znode = new PartitionState(json(++leaderEpoch), znode.version() + 1);
    }

    /** The first LeaderAndIsr request of a ZooKeeper controller. */
    void announce() {
        int sent = Integer.parseInt(znode.json().replaceAll(".*\"leader_epoch\":(\\d+).*", "$1"));
        if (sent > leaderEpoch && znode.version() >= partitionEpoch) {
            leaderEpoch = sent;
            partitionEpoch = znode.version();
        }
    }

    /** Brokers keep the partition epoch in memory only. */
    void restartBrokers() {
        partitionEpoch = znode.version();
    }

    /** With a lower version brokers ignore the controller, and with a higher one it rejects their ISR changes. */
    boolean isAligned() {
        return znode.version() == partitionEpoch;
    }
}
