// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ClusterState;
import io.quorate.error.KafkaOperationException;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Waits until a cluster meets a condition. The watch polls the cluster, and reports the unmet conditions if the timeout expires. If the
 * cluster does not respond, the watch treats the condition as not met yet and keeps waiting.
 *
 * <pre>{@code
 * ClusterWatch.using(observer).await(ClusterConditions.brokersOnline(Set.of(1, 2, 3)), Duration.ofMinutes(2));
 * }</pre>
 *
 * <p>Observe only the sections (parts of the cluster state) that the conditions need. {@link Section#BROKER_CONFIGS} and
 * {@link Section#LOG_DIRS} are read from each broker, so a broker that has just died delays every poll by one call timeout until the broker
 * is fenced.
 *
 * <p>Thread-safe.
 */
public final class ClusterWatch {
    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final int SHOWN_PROBLEMS = 10;

    private final Supplier<ClusterState> observer;
    private final Time time;
    private final int polls;

    ClusterWatch(Supplier<ClusterState> observer, Time time) {
        this(observer, time, 1);
    }

    private ClusterWatch(Supplier<ClusterState> observer, Time time, int polls) {
        this.observer = Objects.requireNonNull(observer, "look");
        this.time = Objects.requireNonNull(time, "time");
        this.polls = polls;
    }

    /**
     * Returns a watch.
     *
     * @param observer reads the cluster; its sections must include those that the conditions need
     * @return the watch
     */
    public static ClusterWatch using(ClusterObserver observer) {
        return using(observer, Time.system());
    }

    /**
     * Returns a watch with its own clock.
     *
     * @param observer reads the cluster
     * @param time the clock that is used for waiting
     * @return the watch
     */
    public static ClusterWatch using(ClusterObserver observer, Time time) {
        return new ClusterWatch(observer::observe, time);
    }

    /**
     * Returns a watch that requires the condition to hold in several consecutive polls, 200 ms apart. Brokers learn of a change
     * at different times and any of them may respond, so a single poll does not prove that the next call sees the change.
     *
     * @param polls the number of polls, at least 1
     * @return the watch
     * @throws IllegalArgumentException if {@code polls} is less than 1
     */
    public ClusterWatch inARow(int polls) {
        if (polls < 1) {
            throw new IllegalArgumentException("polls must be at least 1, but is " + polls);
        }
        return new ClusterWatch(observer, time, polls);
    }

    /**
     * Waits until the condition is met. Changes nothing in the cluster.
     *
     * @param condition what to wait for
     * @param timeout how long to wait; the last poll may overrun this timeout by a small multiple of the observer's call timeout
     * @return the last state that met the condition
     * @throws KafkaOperationException after the timeout; its problems say why the condition was not met at the last poll
     * @throws OperationInterruptedException if the thread is interrupted
     */
    @CanIgnoreReturnValue
    public ClusterState await(ClusterCondition condition, Duration timeout) {
        Poller.Result<Poll> result = Poller.every(INTERVAL, time)
                .timeout(timeout)
                .inARow(polls)
                .until(
                        "a condition of the cluster",
                        () -> poll(condition),
                        poll -> poll.missing().isEmpty());
        if (result.isMet()) {
            return result.last().state().orElseThrow();
        }
        List<Problem> missing = result.last().missing().isEmpty()
                ? List.of(TypedCondition.unmet(
                        "the condition held for only " + result.metInARow() + " of " + polls + " consecutive polls"))
                : result.last().missing();
        throw new KafkaOperationException(
                "Timed out after " + Text.duration(timeout) + " waiting for the cluster. "
                        + Text.count(missing.size(), "unmet condition") + ": "
                        + Text.clauses(missing.stream().map(Problem::message).toList(), SHOWN_PROBLEMS) + ".",
                missing);
    }

    private record Poll(Optional<ClusterState> state, List<Problem> missing) {}

    private Poll poll(ClusterCondition condition) {
        try {
            ClusterState state = observer.get();
            return new Poll(Optional.of(state), TypedCondition.problemsOf(condition, state));
        } catch (ClusterObservationException e) {
            return new Poll(Optional.empty(), List.of(e.gap()));
        }
    }
}
