// SPDX-License-Identifier: Apache-2.0
package io.quorate;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.observe.ClusterObservationException;
import java.util.List;
import java.util.function.Supplier;

/**
 * Knows whether a {@link Quorate} has been closed, and then makes its methods throw an {@code IllegalStateException}. A read that a
 * {@code close} has cut short would otherwise be taken for a fact about the cluster. Thread-safe.
 *
 * <p>That an application has closed its own {@code Admin} shows only in the errors of a read. It is not remembered, because the application
 * may have passed a wrapper that goes on with another client.
 */
final class ClosedCheck {
    private volatile boolean closed;

    void markClosed() {
        closed = true;
    }

    boolean isClosed() {
        return closed;
    }

    void requireOpen() {
        if (closed) {
            throw new IllegalStateException(AdminErrors.QUORATE_IS_CLOSED);
        }
    }

    /** Passes on the result or error of a read only if the connection was open until its end. */
    <T> T readWhileOpen(Supplier<T> read) {
        requireOpen();
        T result;
        try {
            result = read.get();
        } catch (RuntimeException e) {
            requireOpen();
            if (e instanceof ClusterObservationException unobserved) {
                requireNoGapOfClosedClient(List.of(unobserved.gap()));
            }
            throw e;
        }
        requireOpen();
        return result;
    }

    ClusterState requireReadWhileOpen(ClusterState state) {
        List.of(
                        state.brokers(),
                        state.topics(),
                        state.topicConfigs(),
                        state.brokerConfigs(),
                        state.clusterDefaults(),
                        state.logDirs(),
                        state.reassignments(),
                        state.quorum(),
                        state.features())
                .forEach(section -> requireNoGapOfClosedClient(section.gaps()));
        return state;
    }

    <T> Observed<T> requireReadWhileOpen(Observed<T> read) {
        requireNoGapOfClosedClient(read.gaps());
        return read;
    }

    private void requireNoGapOfClosedClient(List<Gap> gaps) {
        if (gaps.stream().anyMatch(AdminErrors::isClientClosed)) {
            requireOpen();
            throw new IllegalStateException("The Admin of this Quorate has been closed.");
        }
    }
}
