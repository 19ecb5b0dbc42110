// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.lifecycle.ZooKeeperException;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Answers every third call. */
final class SilentZooKeeper implements ZooKeeperNodes {
    private final ZooKeeperNodes nodes;
    private int calls;

    SilentZooKeeper(ZooKeeperNodes nodes) {
        this.nodes = nodes;
    }

    private void answerSometimes() {
        if (++calls % 3 != 0) {
            throw new ZooKeeperException("ConnectionLoss", null);
        }
    }

    @Override
    public Optional<String> read(Place place) {
        answerSometimes();
        return nodes.read(place);
    }

    @Override
    public void writeControllerEpoch(long epoch) {
        answerSometimes();
        nodes.writeControllerEpoch(epoch);
    }

    @Override
    public void delete(Place place) {
        answerSometimes();
        nodes.delete(place);
    }

    @Override
    public Map<TopicPartition, PartitionState> readPartitionStates(Set<TopicPartition> partitions) {
        answerSometimes();
        return nodes.readPartitionStates(partitions);
    }

    /** The write is applied even if its answer is lost. */
    @Override
    public Set<TopicPartition> writePartitionStates(Map<TopicPartition, PartitionState> states) {
        Set<TopicPartition> written = nodes.writePartitionStates(states);
        answerSometimes();
        return written;
    }
}
