// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.claim.ClaimException;
import io.quorate.claim.HeldClaim;
import io.quorate.cluster.Claim;
import io.quorate.internal.admin.ClusterPin;
import io.quorate.internal.admin.LoginWait;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * The claims of a run: on the brokers that it copies between or has throttled, and on none while it only waits, so that another tool can repair
 * what it is waiting for. Nothing starts on a broker that the run does not hold. Use it from one thread at a time.
 */
public final class RunClaims implements AutoCloseable {
    /** What the run holds. A refused claim is no state: the run keeps what it has, and {@link #reasons} says why it waits. */
    private enum State {
        /** At first, and after {@link #release}. A granted claim leads to any of the other states. */
        NOTHING,
        /** The brokers in {@code held}. {@link #hold} adds more, but can give some up only by way of {@code NOTHING}. */
        BROKERS,
        /** The whole cluster, from {@link #takeAtStart} or {@link #awaitCluster} until {@link #hold} or {@link #release}. */
        CLUSTER,
        /** A claim has shown that the cluster has not opted in. From then on, the run may work on any broker. */
        DISABLED
    }

    /** A broker is kept this long after its last use, which bridges the pause between two steps. */
    private static final Duration LINGER = Duration.ofSeconds(5);

    /** Ten times the default expiry. A longer claim is named at once, so that an operator can break it. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(5);

    private static final Duration POLL = Duration.ofMillis(500);

    private final ClusterGateway gateway;
    private final String purpose;
    private final List<HeldClaim> claims = new ArrayList<>();
    private final Set<Integer> held = new TreeSet<>();
    private final Map<Integer, Long> lastUsed = new HashMap<>();

    private State state = State.NOTHING;
    private ClusterPin pin = ClusterPin.NONE;
    private Optional<ClaimException> refusal = Optional.empty();

    public RunClaims(ClusterGateway gateway, String purpose) {
        this.gateway = gateway;
        this.purpose = purpose;
    }

    /** Keeps the run's clients, including those of its claims, on this cluster until {@link #close}. */
    public void pinTo(String clusterId) {
        pin = gateway.pinTo(clusterId);
    }

    /**
     * Claims brokers, or the cluster if none is named. Throws a {@link ClaimException} if that is refused.
     *
     * <p>A killed process leaves its claims until they expire. So a run that takes over from an unfinished one waits for claims that expire
     * within {@link #MAX_WAIT}, but only until one is renewed: a live holder does that at least every 5 s.
     */
    public void takeAtStart(Set<Integer> brokers, BooleanSupplier takesOver, Time time) {
        try {
            take(brokers);
        } catch (ClaimException first) {
            Instant limit = time.now().plus(MAX_WAIT);
            if (first.rivals().isEmpty()
                    || first.rivals().stream().anyMatch(rival -> rival.expires().isAfter(limit))
                    || !takesOver.getAsBoolean()) {
                throw first;
            }
            // A renewed claim has another expiry, so it equals none of the first ones.
            Optional<ClaimException> refused = Poller.every(POLL, time)
                    .timeout(MAX_WAIT)
                    .until(
                            "the claims of an unfinished run to expire",
                            () -> tryToTake(brokers),
                            last -> last.isEmpty()
                                    || last.get().rivals().isEmpty()
                                    || !first.rivals().containsAll(last.get().rivals()))
                    .last();
            if (refused.isPresent()) {
                throw refused.get();
            }
        }
    }

    private void take(Set<Integer> brokers) {
        HeldClaim claim = gateway.claim(brokers, purpose);
        claims.add(claim);
        held.addAll(brokers);
        // A claim without an id means that the cluster does not use claims.
        state = claim.id().isEmpty() ? State.DISABLED : brokers.isEmpty() ? State.CLUSTER : State.BROKERS;
    }

    public boolean isEnabled() {
        return state != State.DISABLED;
    }

    /** Throws if a claim of the run is lost, or one that it works under. */
    public void requireHeld() {
        gateway.requireParentClaims();
        claims.forEach(HeldClaim::requireHeld);
    }

    /**
     * Like {@link #beforePoll}, but throws a timeout if the claims had to be taken anew, which makes the run read again. A write must not
     * rest on what was read under an expired claim.
     */
    public void beforeWrite() {
        List<HeldClaim> before = List.copyOf(claims);
        beforePoll();
        if (!before.equals(claims)) {
            throw new TimeoutException("Not sent, because the run had to claim its brokers anew.");
        }
    }

    /** Like {@link #requireHeld}, but claims that expired during a failed login are taken anew, unless another tool has the brokers by now. */
    public void beforePoll() {
        try {
            requireHeld();
        } catch (ClaimException e) {
            if (LoginWait.failedLoginIn(e).isEmpty()) {
                throw e;
            }
            gateway.requireParentClaims();
            // Claims that have not expired yet would be rivals of the new one.
            List<HeldClaim> live = claims.stream().filter(HeldClaim::isHeld).toList();
            live.forEach(HeldClaim::close);
            claims.removeAll(live);
            HeldClaim again = gateway.claim(state == State.CLUSTER ? Set.of() : Set.copyOf(held), purpose);
            claims.forEach(HeldClaim::close);
            claims.clear();
            claims.add(again);
        }
    }

    /**
     * Claims the brokers of each piece of work that no other tool is in the way of, and releases those that the run has finished with.
     *
     * @param work the brokers of each copy that is in flight, or could start
     */
    public void hold(List<? extends Collection<Integer>> work, Set<Integer> online, RunContext run) {
        if (state == State.DISABLED) {
            return;
        }
        if (state == State.CLUSTER) {
            release();
        }
        refusal = extendTo(brokers(work, List.of()));
        // If another tool holds some of the brokers, claims at least the work that does not involve them.
        if (waitsForRival()) {
            var _ = extendTo(brokers(work, refusal.orElseThrow().rivals()));
        }

        long now = run.nanos();
        Set<Integer> used = brokers(work.stream().filter(this::covers).toList(), List.of());
        if (!used.isEmpty() && run.throttle().holdsRates()) {
            // Another run would take the rate of a released broker for the operator's, and restore it at its end.
            lastUsed.keySet().stream().filter(online::contains).forEach(used::add);
        }
        used.forEach(broker -> lastUsed.put(broker, now));
        lastUsed.values().removeIf(time -> now - time >= LINGER.toNanos());
        // To give up the unused brokers, releases all claims and takes the others again.
        if (!lastUsed.keySet().containsAll(held)) {
            if (lastUsed.isEmpty()) {
                run.throttle().suspend(online);
            }
            release();
            var _ = extendTo(lastUsed.keySet());
        }
    }

    private static Set<Integer> brokers(List<? extends Collection<Integer>> work, List<Claim> avoided) {
        return work.stream()
                .filter(piece ->
                        avoided.stream().noneMatch(rival -> piece.stream().anyMatch(rival::covers)))
                .flatMap(Collection::stream)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Optional<ClaimException> extendTo(Set<Integer> brokers) {
        return covers(brokers) ? Optional.empty() : tryToTake(Set.copyOf(Route.without(brokers, held)));
    }

    /** Returns whether the run may start work on these brokers. */
    boolean covers(Collection<Integer> brokers) {
        return state == State.DISABLED || held.containsAll(brokers);
    }

    /** Waits until the run holds the whole cluster, or is told to stop. */
    public void awaitCluster(RunControl control, Consumer<List<String>> waiting) {
        if (state == State.NOTHING || state == State.BROKERS) {
            release();
            control.until("claiming the cluster", missing -> {}, () -> {
                List<String> before = reasons();
                refusal = tryToTake(Set.of());
                if (refusal.isPresent() && !reasons().equals(before)) {
                    waiting.accept(reasons());
                }
                return new RunControl.PollResult(
                        reasons(), waitsForRival() ? RunControl.WAITING : "unreadable", Optional.empty());
            });
        }
    }

    private Optional<ClaimException> tryToTake(Set<Integer> brokers) {
        try {
            take(brokers);
            return Optional.empty();
        } catch (ClaimException e) {
            if (e.rivals().isEmpty() && e.gap().map(CallErrors::isFatal).orElse(true)) {
                throw e;
            }
            return Optional.of(e);
        }
    }

    /** Another tool's claim is waited for without a limit. Unreadable claims count towards the stall timeout. */
    boolean waitsForRival() {
        return refusal.filter(e -> !e.rivals().isEmpty()).isPresent();
    }

    /** Says why the last claim was refused, without the expiry, which changes with every renewal. */
    List<String> reasons() {
        return refusal.map(e -> e.rivals().isEmpty()
                        ? List.of(String.valueOf(e.getMessage()))
                        : e.rivals().stream()
                                .map(rival -> Text.printable(rival.holder() + " holds " + rival.subject() + " for \""
                                        + rival.purpose() + "\" (claim " + rival.id() + ")"))
                                .toList())
                .orElse(List.of());
    }

    /** Releases all claims, unless one is lost: that must still stop the run. */
    public void release() {
        requireHeld();
        closeClaims();
    }

    @Override
    public void close() {
        try {
            closeClaims();
        } finally {
            pin.close();
        }
    }

    private void closeClaims() {
        claims.forEach(HeldClaim::close);
        claims.clear();
        held.clear();
        if (state != State.DISABLED) {
            state = State.NOTHING;
        }
    }
}
