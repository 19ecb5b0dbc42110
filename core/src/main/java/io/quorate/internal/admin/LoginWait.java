// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.internal.FailedLogins;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Text;
import io.quorate.time.Time;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets one run wait out a failed login, which passes when a token, ticket or certificate is renewed. The call blocks meanwhile, so the
 * run draws no conclusion from it. A run that has given up once does not wait again. Thread-safe.
 */
public final class LoginWait {
    /** Five minutes in all. The attempts are few, because they can lock a directory account. */
    private static final List<Integer> PAUSE_SECONDS = List.of(10, 20, 30, 60, 90, 90);

    private final Time time;
    private final AtomicInteger pauses = new AtomicInteger();
    private volatile BooleanSupplier mayWait = () -> false;
    private volatile Consumer<String> listener = reason -> {};
    private volatile boolean waiting;
    private volatile boolean ended;
    private volatile Optional<String> givenUp = Optional.empty();

    public LoginWait(Time time) {
        this.time = time;
    }

    /** Until this is called, a failed login is passed on at once. The listener hears why the run waits, and then an empty text. */
    public void allowWhile(BooleanSupplier condition, Consumer<String> reasons) {
        listener = reasons;
        mayWait = condition;
    }

    /** Ends the current wait within a second, and every later one at once. */
    public void end() {
        ended = true;
    }

    public boolean isWaiting() {
        return waiting;
    }

    /** What was read before this number changed is out of date. */
    public int pauses() {
        return pauses.get();
    }

    /** The failure at which a wait has run out or was ended. */
    public Optional<String> givenUp() {
        return givenUp;
    }

    /** Repeats a call while it throws a failed login, or {@code part} of its result has one. Passes on the last result or error. */
    public <T> T repeat(Supplier<T> call, Function<T, ?> part) {
        int attempt = 0;
        try {
            for (; ; attempt++) {
                // The condition may make its own login, which must not be newer than the failure that it lets through.
                boolean isLast = attempt > 0 && !mayWait.getAsBoolean();
                T result;
                try {
                    result = call.get();
                } catch (RuntimeException e) {
                    if (isLast || !pauseAfter(e, attempt)) {
                        throw e;
                    }
                    continue;
                }
                if (isLast || !pauseAfter(part.apply(result), attempt)) {
                    return result;
                }
            }
        } finally {
            if (attempt > 0) {
                listener.accept("");
            }
        }
    }

    /** Returns whether another attempt is due. */
    private boolean pauseAfter(Object result, int attempt) {
        Optional<String> failure = failureIn(result);
        if (failure.isEmpty() || givenUp.isPresent() || (attempt == 0 && !mayWait.getAsBoolean())) {
            return false;
        }
        String reason = Text.withoutPeriod(failure.get());
        if (attempt < PAUSE_SECONDS.size() && !ended) {
            pauses.incrementAndGet();
            waiting = true;
            listener.accept("the login failed, and is repeated for up to 5 min (attempt " + (attempt + 1) + " of "
                    + (PAUSE_SECONDS.size() + 1) + "): " + reason);
            Poller.every(Duration.ofSeconds(1), time)
                    .timeout(Duration.ofSeconds(PAUSE_SECONDS.get(attempt)))
                    .until("a login", () -> ended, is -> is);
            waiting = false;
            return true;
        }
        givenUp = Optional.of(
                Reasons.from("The login failed" + (ended ? "" : " for 5 min") + ": " + reason + ".", failure.get()));
        return false;
    }

    /** The reason of a failed login in an error, a reason, a reading with gaps, or a container of those. */
    public static Optional<String> failureIn(@Nullable Object result) {
        if (result instanceof String reason) {
            return Optional.of(reason).filter(Reasons::isOfFailedLogin);
        } else if (result instanceof Throwable error) {
            return ClientFailures.causes(error)
                    .filter(AdminErrors::isFailedLogin)
                    .findFirst()
                    .map(AdminErrors::reason)
                    .or(() -> failureIn(error.getMessage()));
        } else if (result instanceof Observed<?> read) {
            return read.gaps().stream().filter(FailedLogins::caused).findFirst().map(gap -> gap.cause());
        } else if (result instanceof ClusterState state) {
            return failureIn(List.of(
                    state.brokers(),
                    state.topics(),
                    state.topicConfigs(),
                    state.brokerConfigs(),
                    state.clusterDefaults(),
                    state.logDirs(),
                    state.reassignments(),
                    state.quorum(),
                    state.features(),
                    state.topicVisibility().gap().map(gap -> gap.cause())));
        } else if (result instanceof Optional<?> optional) {
            return optional.flatMap(LoginWait::failureIn);
        } else if (result instanceof Collection<?> all) {
            return all.stream().flatMap(one -> failureIn(one).stream()).findFirst();
        }
        return result instanceof Map<?, ?> map ? failureIn(map.values()) : Optional.empty();
    }

    /** Calls a method of a gateway, which only the gateway's own module may do. */
    public interface Target {
        @Nullable
        Object call(Method method, Object[] arguments) throws ReflectiveOperationException;
    }

    /** A gateway whose methods are {@linkplain #repeat repeated}, except for the named writes, which need a new read first. */
    public <G> G around(Class<G> type, Set<String> except, Target target) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    Supplier<Optional<Object>> call = () -> invoke(target, method, arguments);
                    return (except.contains(method.getName()) ? call.get() : repeat(call, result -> result))
                            .orElse(null);
                }));
    }

    private static Optional<Object> invoke(Target target, Method method, Object[] arguments) {
        try {
            return Optional.ofNullable(target.call(method, arguments));
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(e);
        }
    }
}
