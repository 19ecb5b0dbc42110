// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Text;
import io.quorate.problem.HasProblems;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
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
 * Lets one run (a reassignment or an upgrade) wait out a failed login, which passes when a token, ticket or certificate is renewed. The run
 * makes its calls through {@link #repeatingProxy} or {@link #repeatWhileLoginFails}, which block and try again for up to five minutes.
 * Without this class, a run would take its own expired credentials for a fault of the cluster, and cancel moves or revert sound brokers. A
 * run that has given up once does not wait again. Thread-safe.
 *
 * <p>New code must follow three rules:
 *
 * <ul>
 *   <li><b>Its proxy repeats every method of a gateway that is not exempted by name, including writes.</b> A write that depends on a recent
 *       check, such as {@code unregister}, belongs in {@code NOT_REPEATED}. A move then repeats its whole poll, and a roll ends.
 *       {@code RepeatedCallsTest} fails for a method that nobody has classified.
 *   <li><b>The kind {@code LOGIN_FAILED} of a problem decides whether a run waits or reverts.</b> A message alone loses it, so pass on the
 *       {@code Problem}. {@code HeldClaim} drops it on purpose for the claims under a lost one.
 *   <li><b>{@code LoginWait.failedLoginIn} finds no failure in a type that it does not know</b>, so teach it each new return type that can
 *       carry one. Any call may have waited, so code that combines several reads before it stops a node compares {@code pauseCount()}, and
 *       reads again.
 * </ul>
 *
 * <p>The periods of {@code LoginBackoff} begin just before the attempts of this class, so change both together. A decision about a
 * restarted broker, and a request to stop a move, call {@code AdminClients.requireFreshLoginAnswer} first.
 */
public final class LoginWait {
    /** The pauses between the seven attempts, five minutes in all. The attempts are few, because they can lock a directory account. */
    private static final List<Integer> PAUSE_SECONDS = List.of(10, 20, 30, 60, 90, 90);

    private final Time time;
    private final AtomicInteger pauseCount = new AtomicInteger();
    private volatile BooleanSupplier mayWait = () -> false;
    private volatile Consumer<Optional<String>> listener = reason -> {};
    private volatile boolean waiting;
    private volatile boolean ended;
    private volatile Optional<Reason> givenUpReason = Optional.empty();

    public LoginWait(Time time) {
        this.time = time;
    }

    /**
     * Turns waiting on. Until this is called, a failed login is passed on at once.
     *
     * @param condition whether the run may wait; it is asked after a first failure, and before each further attempt
     * @param reasonListener gets the reason before each pause, and no reason when the call ends after a pause
     */
    public void allowWhile(BooleanSupplier condition, Consumer<Optional<String>> reasonListener) {
        listener = reasonListener;
        mayWait = condition;
    }

    /** Ends the current pause within a second, after which its call makes one last attempt. Later calls do not wait at all. */
    public void endWaiting() {
        ended = true;
    }

    public boolean isWaiting() {
        return waiting;
    }

    /**
     * The number of pauses so far. A caller compares it before and after several reads: if it has changed, the earlier reads may be minutes
     * old.
     */
    public int pauseCount() {
        return pauseCount.get();
    }

    /** The failed login at which the run gave up, because the attempts had run out or {@link #endWaiting} was called; empty until then. */
    public Optional<Reason> givenUpReason() {
        return givenUpReason;
    }

    /**
     * Repeats a call while it fails to log in, and passes on its last result or error.
     *
     * @param partToSearch picks the part of a result in which {@link #failedLoginIn} searches for a failed login; a thrown error is
     *     always searched
     */
    public <T> T repeatWhileLoginFails(Supplier<T> call, Function<T, ?> partToSearch) {
        int attempt = 0;
        try {
            for (; ; attempt++) {
                // The condition may test a login of its own. It is asked before the call, so that a failure which is
                // passed on because of its answer is never older than that test.
                boolean isLastAttempt = attempt > 0 && !mayWait.getAsBoolean();
                T result;
                try {
                    result = call.get();
                } catch (RuntimeException e) {
                    if (isLastAttempt || !pauseIfLoginFailed(e, attempt)) {
                        throw e;
                    }
                    continue;
                }
                if (isLastAttempt || !pauseIfLoginFailed(partToSearch.apply(result), attempt)) {
                    return result;
                }
            }
        } finally {
            if (attempt > 0) {
                listener.accept(Optional.empty());
            }
        }
    }

    /**
     * Pauses and returns true if the result or error holds a failed login and the run may wait. If the pauses are used up, or waiting was
     * ended, it records that the run has given up.
     */
    private boolean pauseIfLoginFailed(Object result, int attempt) {
        Optional<Reason> failure = failedLoginIn(result);
        // For a later attempt, the caller has already asked the condition.
        if (failure.isEmpty() || givenUpReason.isPresent() || (attempt == 0 && !mayWait.getAsBoolean())) {
            return false;
        }
        String reason = Text.withoutPeriod(failure.get().message());
        if (attempt < PAUSE_SECONDS.size() && !ended) {
            pauseCount.incrementAndGet();
            waiting = true;
            listener.accept(Optional.of("the login failed, and is repeated for up to 5 min (attempt " + (attempt + 1)
                    + " of " + (PAUSE_SECONDS.size() + 1) + "): " + reason));
            Poller.every(Duration.ofSeconds(1), time)
                    .timeout(Duration.ofSeconds(PAUSE_SECONDS.get(attempt)))
                    .until("a login", () -> ended, is -> is);
            waiting = false;
            return true;
        }
        givenUpReason = Optional.of(
                failure.get().withMessage("The login failed" + (ended ? "" : " for 5 min") + ": " + reason + "."));
        return false;
    }

    /**
     * The first failed login in an error, a problem, something that has problems, an {@link Observed}, a {@link ClusterState}, or an
     * optional, collection or map of those. Any other type counts as having no
     * failure, so a new return type that can carry one must be added here.
     */
    public static Optional<Reason> failedLoginIn(@Nullable Object result) {
        return switch (result) {
            case Gap gap -> failedLoginIn(gap.withMessage(gap.cause()));
            case Problem problem ->
                Optional.of(problem.withMessage(problem.message()))
                        .filter(reason -> reason.kind() == Problem.Kind.LOGIN_FAILED);
            case Throwable error ->
                AdminErrors.causeChain(error)
                        .filter(AdminErrors::isFailedLogin)
                        .findFirst()
                        .map(login -> AdminErrors.problem(new Subject.Cluster(), login))
                        .or(() ->
                                error instanceof HasProblems ours ? failedLoginIn(ours.problems()) : Optional.empty());
            case HasProblems ours -> failedLoginIn(ours.problems());
            case Observed<?> read -> failedLoginIn(read.gaps());
            case ClusterState state ->
                failedLoginIn(List.of(
                        state.brokers(),
                        state.topics(),
                        state.topicConfigs(),
                        state.brokerConfigs(),
                        state.clusterDefaults(),
                        state.logDirs(),
                        state.reassignments(),
                        state.quorum(),
                        state.features(),
                        state.topicVisibility().gap()));
            case Optional<?> optional -> optional.flatMap(LoginWait::failedLoginIn);
            case Collection<?> all ->
                all.stream().flatMap(one -> failedLoginIn(one).stream()).findFirst();
            case Map<?, ?> map -> failedLoginIn(map.values());
            case null, default -> Optional.empty();
        };
    }

    /** Invokes a method on the real gateway. The caller supplies it, because only the gateway's own module has reflective access to it. */
    public interface Target {
        @Nullable
        Object call(Method method, Object[] arguments) throws ReflectiveOperationException;
    }

    /**
     * A proxy of a run's gateway (its interface to the cluster) that {@linkplain #repeatWhileLoginFails repeats} every method after a
     * failed login, including writes.
     *
     * @param notRepeated the names of the methods that are called only once: writes that depend on a recent check, and so need a
     *     new read first
     */
    public <G> G repeatingProxy(Class<G> type, Set<String> notRepeated, Target target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    Supplier<Optional<Object>> call = () -> invoke(target, method, arguments);
                    return (notRepeated.contains(method.getName())
                                    ? call.get()
                                    : repeatWhileLoginFails(call, result -> result))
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
