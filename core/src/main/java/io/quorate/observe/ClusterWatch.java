// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.ClusterState;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.poll.Poller;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Waits until a cluster meets a condition: reads it repeatedly, and says what is still missing when the time is up. A
 * cluster that does not answer is a condition that is not met yet, not an error.
 *
 * <pre>{@code
 * ClusterWatch.using(observer).await(ClusterConditions.brokersOnline(Set.of(1, 2, 3)), Duration.ofMinutes(2));
 * }</pre>
 *
 * <p>Observe only the sections that the conditions need: {@link Section#BROKER_CONFIGS} and {@link Section#LOG_DIRS} ask
 * each broker, and one that has just died holds up every look for a call time-out until it is fenced.
 *
 * <p>Thread-safe.
 */
public final class ClusterWatch {
    private static final Duration INTERVAL = Duration.ofMillis(200);

    private final Supplier<ClusterState> look;
    private final Time time;
    private final int looks;

    ClusterWatch(Supplier<ClusterState> look, Time time) {
        this(look, time, 1);
    }

    private ClusterWatch(Supplier<ClusterState> look, Time time, int looks) {
        this.look = Objects.requireNonNull(look, "look");
        this.time = Objects.requireNonNull(time, "time");
        this.looks = looks;
    }

    /**
     * Returns a watch.
     *
     * @param observer how to look; its sections must include those that the conditions need
     * @return the watch
     */
    public static ClusterWatch using(ClusterObserver observer) {
        return using(observer, Time.system());
    }

    /**
     * Returns a watch with a clock of its own.
     *
     * @param observer how to look
     * @param time the clock to wait by
     * @return the watch
     */
    public static ClusterWatch using(ClusterObserver observer, Time time) {
        return new ClusterWatch(observer::observe, time);
    }

    /**
     * Returns a watch for which a condition is met when several looks in a row, 200 ms apart, meet it. Brokers hear of a change
     * one after the other and any of them may answer: what one look sees, the next call may not know yet.
     *
     * @param looks how many, at least 1
     * @return the watch
     * @throws IllegalArgumentException if it is less than 1
     */
    public ClusterWatch inARow(int looks) {
        if (looks < 1) {
            throw new IllegalArgumentException("A condition is met at 1 look or more, not at " + looks);
        }
        return new ClusterWatch(look, time, looks);
    }

    /**
     * Waits. Changes nothing in the cluster.
     *
     * @param condition what to wait for
     * @param timeout for how long; the last look may end up to a few call time-outs later
     * @return the state that met the condition, the last of them
     * @throws ConditionNotMetException if the time is over; it says what is missing
     * @throws OperationInterruptedException if the thread is interrupted
     */
    public ClusterState await(ClusterCondition condition, Duration timeout) {
        Poller.Result<Poll> result = Poller.every(INTERVAL, time)
                .timeout(timeout)
                .inARow(looks)
                .until("a condition of the cluster", () -> poll(condition), poll -> poll.missing()
                        .isEmpty());
        if (result.isMet()) {
            return result.last().state().orElseThrow();
        }
        List<String> missing = result.last().missing();
        throw new ConditionNotMetException(
                timeout,
                missing.isEmpty()
                        ? List.of("met at " + result.metInARow() + " looks in a row, not yet at " + looks)
                        : missing);
    }

    private record Poll(Optional<ClusterState> state, List<String> missing) {}

    private Poll poll(ClusterCondition condition) {
        try {
            ClusterState state = look.get();
            return new Poll(Optional.of(state), condition.missing(state));
        } catch (ClusterObservationException e) {
            return new Poll(Optional.empty(), List.of(e.gap().describe()));
        }
    }
}
