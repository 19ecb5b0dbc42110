// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.github.resilience4j.core.IntervalFunction;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.LoginWait;
import io.quorate.internal.jar.RequiredJar;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Text;
import io.quorate.observe.ClusterObservationException;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.reassignment.throttle.TimeWindow;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Paces the polls of a run, and ends its waits when a stop is requested or nothing has progressed for the stall timeout. It polls often
 * right after progress, and slows down to the poll interval while nothing happens. It also holds the run's pause and time window.
 *
 * <p>{@link #stop} may be called by any thread, the rest by the thread of the run.
 */
public final class RunControl {
    /** The gateway methods that are not repeated after a wait for a login, because the check that they rest on is then out of date. */
    static final Set<String> NOT_REPEATED =
            Set.of("reassign", "addVoter", "removeVoter", "setMinIsr", "unregister", "unregisterController");

    /** A throttled copy comes in bursts, which are up to Kafka's quota window of 11 s apart. */
    static final Duration THROTTLE_PAUSE = Duration.ofSeconds(15);

    private static final Duration MIN_PAUSE = Duration.ofMillis(10);

    /** A pause is the time since the last progress divided by this, which bounds how late the end is noticed. */
    private static final int WAIT_DIVISOR = 6;

    /** The divisor for the pause between two {@link WakeUpCheck} checks, which cost far less than a poll. */
    private static final int WAKE_UP_DIVISOR = 20;

    /** A pause is at least the run's age divided by this, up to the poll interval, so that a long run does not poll ten times a second. */
    private static final int RUN_AGE_DIVISOR = 100;

    /** For this many stall timeouts, a run waits to see its copies again. It could neither cancel nor clean up meanwhile. */
    private static final int BLIND_TIMEOUTS = 6;

    /** The pause after the n-th poll in a row that got no answer, which spares a cluster in trouble. */
    private static final IntervalFunction BACKOFF = RequiredJar.RESILIENCE4J.call(
            () -> IntervalFunction.ofExponentialRandomBackoff(Duration.ofMillis(250), 1.5, 0.3, Duration.ofSeconds(5)));

    /** How a run is asked to stop early. Each overrides the ones above it. */
    public enum Stop {
        /** Start nothing more, wait for what is in flight, then end. */
        DRAIN,
        /** Cancel what is in flight, keep what is done, then end. */
        ABANDON,
        /** Roll everything back, then end. */
        CANCEL,
        /** Leave everything to Kafka, and end. */
        DETACH
    }

    /**
     * The result of one poll.
     *
     * @param missing a sentence for each thing that is still awaited; the wait ends when there is none
     * @param progressMark a value that differs from the previous poll's if there was progress, or {@code WAITING}
     * @param wakeUp a cheap check whether the next poll is worth making early
     * @param causes the failed calls behind {@code missing}
     */
    public record PollResult(
            List<String> missing, Object progressMark, Optional<WakeUpCheck> wakeUp, List<Problem> causes) {
        public PollResult(List<String> missing, Object progressMark, Optional<WakeUpCheck> wakeUp) {
            this(missing, progressMark, wakeUp, List.of());
        }

        /** The result of a poll that waits for nothing but these sections. */
        public static PollResult ofGaps(Observed<?>... sections) {
            return new PollResult(describeGapsOrHalt(sections)).causedByGapsOf(sections);
        }

        /** Adds the gaps of sections that {@code missing} describes, so that a failed login is waited out, and a halt has their kind. */
        public PollResult causedByGapsOf(Observed<?>... sections) {
            return causedBy(Stream.of(sections)
                    .flatMap(section -> section.gaps().stream())
                    .toList());
        }

        PollResult causedBy(List<? extends Problem> problems) {
            return new PollResult(missing, progressMark, wakeUp, List.copyOf(problems));
        }

        public PollResult(List<String> missing) {
            this(missing, List.copyOf(missing), Optional.empty());
        }

        /** Returns a poll that could not see what it waits for. */
        static PollResult blind(List<String> missing, Object mark) {
            return new PollResult(missing, new Blind(mark), Optional.empty());
        }

        /** Marks this poll as blind if a part was {@code unseen}. Progress in the rest still counts. */
        PollResult blindIfPresent(Optional<String> unseen) {
            return unseen.isEmpty() || progressMark == WAITING
                    ? this
                    : new PollResult(List.of(unseen.get()), new Blind(progressMark), wakeUp);
        }
    }

    private record Blind(Object mark) {}

    /** A cheap check whether to poll again, and how long the next poll may be put off while the answer is no. */
    public record WakeUpCheck(BooleanSupplier isDue, long patienceNanos) {}

    /** The progress mark of a poll that has found a reason to wait without a limit. It resets the stall timeout. */
    static final Object WAITING = new Object();

    private final Time time;
    private final LoginWait logins;
    private final Duration stallTimeout;
    private final Duration poll;
    private final Optional<TimeWindow> window;
    private volatile @Nullable Stop requested;
    private volatile boolean paused;
    private volatile boolean cancelled;
    private volatile Runnable requireFreshLoginAnswer = () -> {};

    private final long began;
    private boolean copying;
    private boolean isCancellingUrgently;
    private Duration stallWarningAfter = THROTTLE_PAUSE;
    private Consumer<List<String>> stalls = reasons -> {};

    public RunControl(Time time, Duration stallTimeout, Duration poll) {
        this(time, stallTimeout, poll, Optional.empty());
    }

    public RunControl(Time time, Duration stallTimeout, Duration poll, Optional<TimeWindow> window) {
        this.window = window;
        this.time = time;
        this.logins = new LoginWait(time);
        this.stallTimeout = stallTimeout;
        this.poll = poll;
        this.began = time.nanos();
    }

    public synchronized void stop(Stop stop) {
        Stop before = requested;
        if (before == null || stop.compareTo(before) > 0) {
            if (stop == Stop.CANCEL) {
                cancelled = true;
            }
            requested = stop;
        }
        // The login may have been repaired since its last test, and an old rejection would leave the copies running.
        requireFreshLoginAnswer.run();
        // A rollback may take as long as the move, so it waits out later failures.
        if (stop == Stop.CANCEL ? logins.isWaiting() : stop != Stop.DRAIN) {
            logins.endWaiting();
        }
    }

    /** Whether a rollback was requested, also if the run was detached afterwards. */
    public boolean wasCancelled() {
        return cancelled;
    }

    public void stallWarningAfter(Duration after) {
        stallWarningAfter = after.compareTo(THROTTLE_PAUSE) > 0 ? after : THROTTLE_PAUSE;
    }

    Duration stallWarningAfter() {
        return stallWarningAfter;
    }

    /** The listener is called once with what a stalled wait is missing, and with an empty list when the stall is over. */
    public void reportStallsTo(Consumer<List<String>> listener) {
        stalls = listener;
    }

    /**
     * Lets calls wait out a failed login, and reports those waits as stalls. It is for a run that has started, and so has logged in once.
     */
    public void allowLoginWaits() {
        logins.allowWhile(() -> true, why -> stalls.accept(why.stream().toList()));
    }

    public LoginWait logins() {
        return logins;
    }

    /** The gateway that waits out a failed login. After a write that rests on a poll, the whole poll is repeated instead. */
    public ClusterGateway withLoginWaits(ClusterGateway gateway) {
        requireFreshLoginAnswer = gateway::requireFreshLoginAnswer;
        return logins.repeatingProxy(
                ClusterGateway.class, NOT_REPEATED, (method, arguments) -> method.invoke(gateway, arguments));
    }

    public Duration stallTimeout() {
        return stallTimeout;
    }

    Duration pollInterval() {
        return poll;
    }

    /** Notes whether copies were under way when the run last knew. */
    public void setCopying(boolean copying) {
        this.copying = copying;
    }

    /** Runs a cancellation of the run's own copies that an unreachable journal must not prevent: that of a halt, a stop or a filling disk. */
    public <T> T cancelUrgently(Supplier<T> cancellation) {
        boolean before = isCancellingUrgently;
        isCancellingUrgently = true;
        try {
            return cancellation.get();
        } finally {
            isCancellingUrgently = before;
        }
    }

    public boolean isCancellingUrgently() {
        return isCancellingUrgently;
    }

    /** Whether a failure only means that the run has lost sight of copies, which may well be healthy. */
    public boolean hasLostSight(Throwable failure) {
        return LoginWait.failedLoginIn(failure instanceof HaltException stopped ? stopped.problems() : failure)
                        .isPresent()
                || (copying && (failure instanceof HaltException halt ? halt.isBlind() : CallErrors.isOutage(failure)));
    }

    public @Nullable Stop requested() {
        return requested;
    }

    /** Starts nothing more until it is resumed; what is in flight continues. */
    public void setPaused(boolean paused) {
        this.paused = paused;
    }

    boolean isPaused() {
        return paused;
    }

    public Time time() {
        return time;
    }

    /** Returns the run's time window while it is closed. */
    Optional<TimeWindow> closedWindow() {
        return window.filter(hours -> !hours.contains(time.now()));
    }

    public boolean hasWindow() {
        return window.isPresent();
    }

    /** Returns why nothing may start now; empty if the window is open, or there is none. */
    public List<String> windowReasons() {
        return closedWindow().stream()
                .map(hours -> "outside the time window " + hours)
                .toList();
    }

    /** Waits until the time window is open, or the run is asked to stop. {@code holding} is called when a wait begins and ends. */
    public void awaitWindow(Consumer<List<String>> holding) {
        List<String> reasons = windowReasons();
        if (!reasons.isEmpty() && requested == null) {
            holding.accept(reasons);
            until(
                    "waiting for the time window",
                    missing -> {},
                    () -> new PollResult(windowReasons(), WAITING, Optional.empty()));
            holding.accept(List.of());
        }
    }

    /**
     * Polls until nothing is missing.
     *
     * @param waiting receives what is missing, after each poll that shows progress
     * @return {@code false} if the run was asked to stop
     * @throws HaltException if there was no progress for the stall timeout
     */
    public boolean until(String what, Consumer<List<String>> waiting, Supplier<PollResult> nextPoll) {
        return until(what, waiting, nextPoll, () -> requested != null);
    }

    /** The same, with its own condition for stopping. */
    public boolean until(
            String what, Consumer<List<String>> waiting, Supplier<PollResult> nextPoll, BooleanSupplier stopped) {
        Wait wait = new Wait(what, waiting, stopped);
        try {
            return detachOnInterrupt(() -> Poller.pacedBy((polls, elapsed) -> wait.nextPause(), time)
                    .cancelWhen(stopped)
                    .until(what, () -> wait.poll(nextPoll), done -> done)
                    .isMet());
        } finally {
            wait.reportStall(List.of());
        }
    }

    /** Tries something a limited number of times, with growing pauses, and returns the last result. */
    public <T> T retry(int tries, Supplier<T> attempt, Predicate<T> isGood) {
        long first = time.nanos();
        AtomicReference<T> last = new AtomicReference<>();
        Supplier<T> recorded = () -> {
            T result = attempt.get();
            last.set(result);
            return result;
        };
        detachOnInterrupt(() -> Poller.pacedBy((polls, elapsed) -> pauseLength(first, 3), time)
                .maxPolls(tries)
                .until("the next attempt", recorded, isGood)
                .isMet());
        return Optional.ofNullable(last.get()).orElseThrow(() -> new OperationInterruptedException("the cluster"));
    }

    /** The same, until nothing is {@code missing}. If that takes long, it is reported as a stall. */
    public <T> T retry(String what, int tries, Supplier<T> attempt, Function<T, List<String>> missing) {
        Wait wait = new Wait(what, reasons -> {}, () -> false);
        try {
            return retry(tries, attempt, result -> {
                List<String> left = missing.apply(result);
                wait.trackProgress(new PollResult(left, left.size(), Optional.empty()));
                return left.isEmpty();
            });
        } finally {
            wait.reportStall(List.of());
        }
    }

    /** Repeats a step, which must begin with a read, until no transient error ends it, or the run is told to end. */
    public <T> Stoppable<T> retryUntilAnswered(String what, Supplier<T> step) {
        AtomicReference<T> result = new AtomicReference<>();
        Supplier<PollResult> attempt = () -> {
            result.set(step.get());
            return new PollResult(List.of());
        };
        until(what, missing -> {}, attempt, this::isAborted);
        T answer = result.get();
        return answer == null ? new Stoppable.Stopped<>() : new Stoppable.Finished<>(answer);
    }

    /** Whether the run was told to end without finishing what it has begun. */
    public boolean isAborted() {
        return requested != null && requested != Stop.DRAIN;
    }

    /** Repeats a step, which must begin with a read, once after a transient error. For steps that block the caller. */
    public <T> T retryOnce(Supplier<T> step) {
        try {
            return step.get();
        } catch (ClusterObservationException | KafkaException e) {
            if (!CallErrors.isRetriable(e)) {
                throw e;
            }
            Poller.pause(time, Duration.ofMillis(BACKOFF.apply(1)), "the next attempt");
            return step.get();
        }
    }

    /** The thread is ours, so an interrupt means the end of the process. */
    private boolean detachOnInterrupt(BooleanSupplier wait) {
        try {
            return wait.getAsBoolean();
        } catch (OperationInterruptedException _) {
            stop(Stop.DETACH);
            return false;
        }
    }

    /** The state of one {@link #until}. */
    private final class Wait {
        private final String what;
        private final Consumer<List<String>> waiting;
        private final BooleanSupplier stopped;
        private @Nullable Object mark;
        private long lastProgressAt = time.nanos();
        private long lastExcused = lastProgressAt;
        private long lastPoll = lastProgressAt;

        /** The nanoseconds without progress that count towards the timeout. */
        private long idle;

        private int unanswered;
        private int loginPauses = logins.pauseCount();
        private boolean waitedForWakeUp;
        private boolean stalled;

        Wait(String what, Consumer<List<String>> waiting, BooleanSupplier stopped) {
            this.what = what;
            this.waiting = waiting;
            this.stopped = stopped;
        }

        boolean poll(Supplier<PollResult> nextPoll) {

            PollResult found = logins.repeatWhileLoginFails(() -> attempt(nextPoll), PollResult::causes);
            if (loginPauses != logins.pauseCount()) {
                loginPauses = logins.pauseCount();
                lastPoll = time.nanos(); // a wait for a login is no stall
            }
            if (found.missing().isEmpty()) {
                return true;
            }
            logins.givenUpReason().ifPresent(why -> {
                throw HaltException.blind(what, List.of(why));
            });
            trackProgress(found);
            boolean blind = copying && found.progressMark() instanceof Blind;
            Duration limit = stallTimeout.multipliedBy(blind ? BLIND_TIMEOUTS : 1);
            if (Duration.ofNanos(idle).compareTo(limit) > 0) {
                String headline =
                        (blind ? "The copies could not be observed for " : "No progress for ") + Text.duration(limit);
                Problem.Kind kind = blind ? Problem.Kind.UNREACHABLE : Problem.Kind.FAILED;
                List<Problem> reasons = new ArrayList<>();
                reasons.add(
                        found.causes().isEmpty()
                                ? Reason.of(kind, new Subject.Cluster(), headline)
                                : found.causes().getFirst().withMessage(headline));
                reasons.addAll(HaltException.problemsOf(
                        kind, found.missing().stream().limit(10).toList()));
                throw blind ? HaltException.blind(what, reasons) : new HaltException(what, reasons);
            }
            waitedForWakeUp = found.wakeUp().isPresent();
            found.wakeUp().ifPresent(this::awaitWakeUp);
            return false;
        }

        void trackProgress(PollResult found) {
            long now = time.nanos();
            if (found.progressMark() == WAITING) {
                lastExcused = now;
            } else if (!found.progressMark().equals(mark)) {
                mark = found.progressMark();
                lastProgressAt = now;
                lastExcused = now;
                waiting.accept(found.missing());
            }
            // A process that was suspended has seen nothing, so one gap between polls must not cancel copies.
            long step = copying ? Math.min(now - lastPoll, stallTimeout.toNanos() / 2) : now - lastPoll;
            idle = lastExcused == now ? 0 : idle + step;
            lastPoll = now;
            reportStall(now - lastExcused > stallWarningAfter.toNanos() ? found.missing() : List.of());
        }

        void reportStall(List<String> missing) {
            // Reports only a change: a stall that begins, or one that ends.
            if (stalled == missing.isEmpty()) {
                stalled = !stalled;
                String headline = "no progress for " + Text.duration(stallWarningAfter) + " while " + what;
                stalls.accept(
                        stalled
                                ? Stream.concat(
                                                Stream.of(headline),
                                                missing.stream().limit(10))
                                        .toList()
                                : missing);
            }
        }

        private PollResult attempt(Supplier<PollResult> nextPoll) {
            try {
                PollResult found = nextPoll.get();
                unanswered = 0;
                return found;
            } catch (ClusterObservationException | KafkaException e) {
                if (!CallErrors.isRetriable(e)) {
                    throw e;
                }
                unanswered++;
                Problem reason = e instanceof ClusterObservationException unseen
                        ? unseen.gap()
                        : AdminErrors.problem(new Subject.Cluster(), e)
                                .withMessage("Kafka returned a retriable error: " + e.getMessage());
                // The message of a timeout has timestamps, which must not count as progress.
                return PollResult.blind(List.of(reason.message()), e.getClass()).causedBy(List.of(reason));
            }
        }

        Duration nextPause() {
            if (unanswered > 0) {
                return Duration.ofMillis(BACKOFF.apply(unanswered));
            }
            return waitedForWakeUp ? Duration.ZERO : pauseLength(lastProgressAt, WAIT_DIVISOR);
        }

        /** Waits for one to four poll intervals. A full poll precedes and follows, so no request is sent at either end. */
        private void awaitWakeUp(WakeUpCheck wakeUp) {
            long limit = Math.max(poll.toNanos(), Math.min(wakeUp.patienceNanos(), 4 * poll.toNanos()));
            long end = time.nanos() + limit;
            AtomicBoolean hasPaused = new AtomicBoolean();
            Supplier<Boolean> check = () -> hasPaused.getAndSet(true)
                    && end - time.nanos() > 0
                    && wakeUp.isDue().getAsBoolean();
            Poller poller = Poller.pacedBy(
                            (polls, elapsed) -> MIN_PAUSE.plus(pauseLength(lastProgressAt, WAKE_UP_DIVISOR)), time)
                    .timeout(Duration.ofNanos(limit))
                    .cancelWhen(stopped);
            if (poller.until(what, check, found -> found).isMet()) {
                lastProgressAt = time.nanos();
            }
        }
    }

    private Duration pauseLength(long since, int divisor) {
        long pause = Math.max((time.nanos() - since) / divisor, (time.nanos() - began) / RUN_AGE_DIVISOR);
        return Duration.ofNanos(Math.min(Math.max(pause, MIN_PAUSE.toNanos()), poll.toNanos()));
    }

    /** Returns a sentence for each gap of these sections. Throws a {@link HaltException} if a gap is fatal, such as a denial. */
    public static List<String> describeGapsOrHalt(Observed<?>... sections) {
        return gapsOrHalt(sections).stream().map(Problem::message).collect(Collectors.toCollection(ArrayList::new));
    }

    /** The same with the kind of each gap. */
    public static List<Problem> gapsOrHalt(Observed<?>... sections) {
        List<Problem> missing = new ArrayList<>();
        for (Observed<?> section : sections) {
            section.gaps().stream().filter(CallErrors::isFatal).findFirst().ifPresent(gap -> {
                throw new HaltException("reading the cluster", List.of(gap));
            });
            section.gaps().forEach(gap -> missing.add(unread(gap)));
        }
        return missing;
    }

    /** Returns a gap in the words that refusals and halts use for it. */
    public static Problem unread(Gap gap) {
        return gap.withMessage("could not read " + gap.describe());
    }

    /** Ends the run if no broker will ever report its log dirs. A single broker that does not is waited for. */
    static void requireLogDirs(ClusterState state) {
        if (state.logDirs().orElse(Map.of()).isEmpty()) {
            describeGapsOrHalt(state.logDirs());
        }
    }
}
