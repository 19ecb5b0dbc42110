// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads and changes the znodes that a migration to KRaft and its rollback need. These are the three znodes listed in {@link Place} and the
 * state znode of each partition; a rollback also reads topics and configs.
 * Use {@link CommandZooKeeper}, or implement this interface with your own ZooKeeper client. An
 * implementation should also override the default methods.
 */
public interface ZooKeeperNodes {
    /** A znode below the {@code chroot} of the cluster. */
    enum Place {
        /**
         * Names the active controller. This znode remains after the KRaft controllers stop, and must be deleted before a broker can be
         * elected controller.
         */
        CONTROLLER("/controller"),
        /**
         * The controller epoch. A ZooKeeper controller does not elect a leader for a partition if the controller epoch in the partition's
         * state znode is higher than the epoch in this znode (KAFKA-20488).
         */
        CONTROLLER_EPOCH("/controller_epoch"),
        /**
         * The progress of the metadata copy. If a new quorum finds this znode left over from an earlier migration, the quorum deletes every
         * topic from ZooKeeper.
         */
        MIGRATION("/migration");

        private final String path;

        Place(String path) {
            this.path = path;
        }

        /** {@return the path, for example {@code /controller}} */
        public String path() {
            return path;
        }
    }

    /**
     * Reads a znode.
     *
     * @param place the znode to read
     * @return its data, or empty if it does not exist
     * @throws ZooKeeperException if it cannot be read
     */
    Optional<String> read(Place place);

    /**
     * Writes an epoch to {@link Place#CONTROLLER_EPOCH}, which exists in every cluster.
     *
     * @param epoch the new controller epoch
     * @throws ZooKeeperException if the write fails
     */
    void writeControllerEpoch(long epoch);

    /**
     * Deletes {@link Place#CONTROLLER} or {@link Place#MIGRATION}. Does nothing if it does not exist.
     *
     * @param place the znode to delete
     * @throws ZooKeeperException if the deletion failed or could not be confirmed
     */
    void delete(Place place);

    /**
     * Reads the {@code id} in {@code /cluster/id}, below the same {@code chroot} as the other znodes. A migration uses this id to verify
     * that it is connected to the ZooKeeper of the right cluster. The default implementation returns empty. Without an id, the migration
     * identifies the cluster using only {@code /controller} and {@code /controller_epoch}.
     *
     * @return the cluster id, or empty if the znode does not exist
     * @throws ZooKeeperException if it cannot be read
     */
    default Optional<String> readClusterId() {
        return Optional.empty();
    }

    /**
     * The znode {@code /brokers/topics/TOPIC/partitions/INDEX/state}.
     *
     * @param json its data
     * @param version its data version, which a ZooKeeper controller uses as the partition epoch
     */
    record PartitionState(String json, int version) {}

    /**
     * Reads the state znodes of partitions. A ZooKeeper controller uses the version of a state znode as the partition epoch. A rollback
     * must therefore raise each version to at least the partition epoch that the brokers received from KRaft.
     *
     * <p>The default implementation returns no states, so a rollback cannot raise the versions. If you override {@link #readClusterId()} to
     * return an id, you must override this method too, or the rollback is refused. An implementation that overrides neither is treated as
     * one that predates these methods: the rollback continues, and warns that partitions may be unavailable.
     *
     * @param partitions the partitions to read; may be all partitions of the cluster
     * @return the states, without partitions whose znode does not exist
     * @throws ZooKeeperException if they cannot be read
     */
    default Map<TopicPartition, PartitionState> readPartitionStates(Set<TopicPartition> partitions) {
        return Map.of();
    }

    /**
     * Writes each state znode once, on condition that it still has the given version. The condition is essential, because the active
     * controller may write the same znodes concurrently. The writes are independent of each other. The default implementation writes
     * nothing.
     *
     * @param states the new data and the expected version of each znode
     * @return the partitions that were written; a partition is left out if its znode has a different version or does not exist
     * @throws ZooKeeperException on any other failure; some znodes may have been written
     */
    default Set<TopicPartition> writePartitionStates(Map<TopicPartition, PartitionState> states) {
        return Set.of();
    }

    /**
     * Reads znodes below {@code /brokers/topics} and {@code /config}, which a rollback compares with the KRaft metadata. The default
     * implementation reads nothing. A rollback continues without the znodes that are left out, and names them in a warning.
     *
     * @param paths paths below the {@code chroot}; there may be two for each topic of the cluster
     * @return the JSON data for each path, or empty if the znode does not exist; without the znodes that ACLs hide
     * @throws ZooKeeperException on any other failure
     */
    default Map<String, Optional<String>> readAll(Set<String> paths) {
        return Map.of();
    }
}
