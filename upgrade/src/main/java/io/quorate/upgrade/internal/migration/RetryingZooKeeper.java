// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.lifecycle.ZooKeeperException;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/**
 * Repeats a call that throws a {@link ZooKeeperException}, whatever its cause, and ends the run as {@code BLOCKED} if the call still fails
 * after the node timeout. The checks and steps of this package reach ZooKeeper through this class. During a rollback the cluster has no
 * controller for a moment, and a run that ended there on one failed call would leave it so.
 *
 * <p>A write that failed may have taken effect, so each must be safe to repeat. The epoch is written with the same value. A second deletion
 * finds no znode or, for {@code /controller}, causes one more election. For the partition states, see {@link #writePartitionStates}.
 */
record RetryingZooKeeper(ZooKeeperNodes delegate, RunContext context) implements ZooKeeperNodes {
    @Override
    public Optional<String> read(Place place) {
        return retryUntilAnswered(() -> delegate.read(place));
    }

    @Override
    public Optional<String> readClusterId() {
        return retryUntilAnswered(delegate::readClusterId);
    }

    @Override
    public void writeControllerEpoch(long epoch) {
        writeUntilAnswered(() -> {
            delegate.writeControllerEpoch(epoch);
            return true;
        });
    }

    @Override
    public void delete(Place place) {
        writeUntilAnswered(() -> {
            delegate.delete(place);
            return true;
        });
    }

    @Override
    public Map<TopicPartition, PartitionState> readPartitionStates(Set<TopicPartition> partitions) {
        return retryUntilAnswered(() -> delegate.readPartitionStates(partitions));
    }

    /**
     * A repeat writes no znode twice, because each write requires the version that was read. A znode that the failed attempt has written
     * has a newer version, so the result omits it like any other conflict, and {@link PartitionEpochs} reads it again.
     */
    @Override
    public Set<TopicPartition> writePartitionStates(Map<TopicPartition, PartitionState> states) {
        return writeUntilAnswered(() -> delegate.writePartitionStates(states));
    }

    @Override
    public Map<String, Optional<String>> readAll(Set<String> paths) {
        return retryUntilAnswered(() -> delegate.readAll(paths));
    }

    private <T> T retryUntilAnswered(Supplier<T> call) {
        List<T> answer = new ArrayList<>();
        // awaitResolved() polls until the lambda returns an empty list. Any other list says why the wait goes on.
        context.awaitResolved("ZooKeeper to respond", context.settings().nodeTimeout(), () -> {
            try {
                answer.add(call.get());
                return List.of();
            } catch (ZooKeeperException e) {
                return List.of(Reason.of(
                        Problem.Kind.UNREACHABLE, new Subject.Other("ZooKeeper"), String.valueOf(e.getMessage())));
            }
        });
        return answer.getFirst();
    }

    private <T> T writeUntilAnswered(Supplier<T> write) {
        return retryUntilAnswered(() -> context.tracker().effects().change(write));
    }
}
