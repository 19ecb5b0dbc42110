// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.cluster.OngoingReassignment;
import io.quorate.error.KafkaOperationException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.remedy.LostNodeRemedies;
import io.quorate.problem.Problem;
import io.quorate.reassignment.internal.journal.PlanRecords;
import io.quorate.reassignment.internal.journal.RecordedRun;
import io.quorate.reassignment.internal.throttle.ConfigChange;
import io.quorate.reassignment.internal.throttle.InFlightMove;
import io.quorate.reassignment.internal.throttle.LeaseStatus;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.reassignment.internal.throttle.ThrottleLease;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.progress.ThrottleEvent;
import io.quorate.reassignment.throttle.DataRate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets, renews and releases the replication throttle of a run, if it has one, and notes the throttles of other clients that remain
 * afterwards. Any thread may change the wanted rate; the thread of the run writes it to the cluster. {@code ReassignmentExecutor} creates
 * it, and the run reaches it through {@link RunContext}.
 */
public final class ThrottleKeeper {
    /** The remedy for a setting that stays on an offline broker. */
    static final String OFFLINE_BROKER_REMEDY = ". The next run restores it once the broker is back. "
            + LostNodeRemedies.REMOVE_BROKER + " Before Kafka 4.0, use a new journal after that.";

    private static final Logger LOGGER = LoggerFactory.getLogger(ThrottleKeeper.class);

    private final ThrottleGateway gateway;
    private final JournalSession journal;
    private final DataRate lowest;
    private final RunReporter reporter;
    private final RunControl control;
    private volatile RunRates wanted;

    /** The rates that the journal has. */
    private RunRates recorded;

    private final Map<String, String> keptRates = new TreeMap<>();
    private final Map<ConfigResource, Map<String, String>> keptByBroker = new HashMap<>();
    private final Set<String> keptLists = new TreeSet<>();
    /** Throttle configs that were set before the run, and that no journal knows. */
    private final Map<ConfigResource, Map<String, String>> watched = new HashMap<>();

    private @Nullable ThrottleLease lease;

    /** Whether {@link #release} was called, and no renewal has set a rate since. */
    private boolean releasing;

    /** Whether the last suspension restored everything, and nothing was set since. */
    private boolean suspended;

    /** Whether an earlier process has left a throttle, which must go if this one has no rate. */
    private boolean inherited;

    private Optional<KafkaException> fatal = Optional.empty();

    /** Takes no throttle yet; without a rate, only outside the time window. */
    public ThrottleKeeper(
            ThrottleGateway gateway, JournalSession journal, RunRates rates, RunControl control, RunReporter reporter) {
        this.gateway = new RecordingGateway(gateway.reportingTo(this::reportUnconfirmed));
        this.journal = journal;
        this.lowest = rates.lowest();
        this.wanted = rates;
        this.recorded = rates;
        this.control = control;
        this.reporter = reporter;
    }

    /** Refuses a rate below the lowest, before anything is done. */
    public static void check(DataRate rate, DataRate lowest) {
        if (rate.compareTo(lowest) < 0) {
            throw new IllegalArgumentException(
                    "Throttle " + rate + " is below the minimum of " + lowest
                            + ": a replica never catches up below the write rate times the replication factor. Use a higher rate, or"
                            + " lower the minimum with lowestThrottle on ReassignmentExecutor.Builder if you know the write rate.");
        }
    }

    public void setWantedRate(DataRate rate) {
        check(rate, lowest);
        wanted = wanted.withThrottle(rate);
    }

    /** Continues a run with this process's rates, and warns if that lifts a limit. */
    public void resume(RecordedRun run) {
        inherited = !run.throttlesOwed().isEmpty();
        RunRates.of(run).flatMap(recorded::dropped).ifPresent(warning -> {
            LOGGER.warn("{}", warning);
            reporter.warn(warning);
        });
        PlanRecords.writeRates(journal, recorded.toJson(), control.time().now());
    }

    /** Writes a changed throttle to the journal. */
    public void journalChangedRates() {
        RunRates now = wanted;
        if (!now.equals(recorded)) {
            PlanRecords.writeRates(journal, now.toJson(), control.time().now());
            recorded = now;
        }
    }

    /** The rate that applies now: outside the time window, the lower of the two. */
    Optional<DataRate> rate() {
        Optional<DataRate> outside =
                control.closedWindow().map(window -> window.rateOutside().orElse(lowest));
        return Stream.concat(wanted.throttle().stream(), outside.stream()).min(Comparator.naturalOrder());
    }

    /** Describes another throttled reassignment that must end before this run sets its first rate. */
    Optional<String> conflict(
            RateClaims.Claim claim, List<PartitionMove> steps, List<OngoingReassignment> others, Set<Integer> online) {
        if (steps.isEmpty() || claim.brokers().isEmpty() || holdsRates() || rate().isEmpty()) {
            return Optional.empty();
        }
        return RateClaims.take(this, claim).or(() -> ThrottleConflict.find(gateway, steps, others, online));
    }

    boolean holdsRates() {
        return lease != null && lease.holdsRates();
    }

    /** Lets other runs of this process set rates. Call it however the run ends. */
    public void releaseClaim() {
        RateClaims.release(this);
    }

    /** Journals and applies the current rate, and runs the renewal. Without a rate it sets nothing, and returns a complete status. */
    LeaseStatus renew(Function<ThrottleLease, LeaseStatus> renewal, Set<Integer> online) {
        journalChangedRates();
        Optional<DataRate> rate = rate();
        if (rate.isEmpty()) {
            if (control.hasWindow()) {
                // The rate of the closed window goes, also if a killed process has set it.
                suspend(online);
            } else if (inherited) {
                dropInherited(online);
            }
            return LeaseStatus.NOTHING_TO_DO;
        }
        ThrottleLease held = lease(rate.get());
        if (held.bytesPerSecond() != rate.get().bytesPerSecond()) {
            reportEvents(held.changeRate(rate.get().bytesPerSecond()));
        }

        suspended = false;
        releasing = false;
        return reportAndThrowIfFatal(renewal.apply(held));
    }

    /** A refusal does not end the run, whose copies are only slower than it wants. */
    private void dropInherited(Set<Integer> online) {
        LeaseStatus status = release(() -> online);
        inherited = !status.isComplete() && fatal.isEmpty();
        fatal.ifPresent(error -> reporter.warn(
                "The earlier throttle could not be removed, so it still applies to the copies: " + error.getMessage()));
        fatal = Optional.empty();
    }

    /** Selects the reassignments whose copies the run has throttled, also in an earlier process. None if it has no rate now. */
    List<InFlightMove> throttledAmong(List<OngoingReassignment> running) {
        return rate().filter(_ -> !running.isEmpty())
                .map(rate -> lease(rate)
                        .throttledAmong(running.stream().map(InFlightMove::of).toList()))
                .orElse(List.of());
    }

    /** Restores the previous values until the next renewal. A run that waits for hours must leave the brokers' rates to others. */
    void suspend(Set<Integer> online) {
        journalChangedRates();
        if (!suspended) {

            // The lowest rate only serves to create a lease if there is none yet; a release does not apply it.
            suspended = reportAndThrowIfFatal(lease(lowest).release(online)).isComplete();
        }
        releaseClaim();
    }

    private void reportUnconfirmed(String warning) {
        reporter.warnUnconfirmed(warning);
        if (lease != null) {
            lease.noteUnconfirmedWrite();
        }
    }

    private ThrottleLease lease(DataRate firstRate) {
        if (lease == null) {
            lease = new ThrottleLease(gateway, journal, firstRate.bytesPerSecond());
        }
        return lease;
    }

    private LeaseStatus reportAndThrowIfFatal(LeaseStatus status) {
        reportEvents(status);
        if (fatal.isPresent()) {
            throw fatal.get();
        }
        return status;
    }

    /** Restores what was before, also what an earlier run of the plan has left. */
    public LeaseStatus release(Supplier<Set<Integer>> online) {
        releasing = true;
        fatal = Optional.empty();
        ThrottleLease held = lease;
        if (held != null) {
            LeaseStatus status = held.release(online.get());
            for (ThrottleEvent event : status.events()) {
                if (event instanceof ThrottleEvent.LeftToOthers left) {
                    left.found().ifPresent(value -> noteKeptRate(left.resource(), left.key(), value));
                }
            }
            return reportEvents(status);
        }
        // This run took no lease, but the journal may record throttles that an earlier run did not restore.
        return RecordedRun.of(journal).throttlesOwed().isEmpty()
                ? LeaseStatus.NOTHING_TO_DO
                : reportEvents(ThrottleLease.restore(gateway, journal, online.get()));
    }

    private void noteKeptRate(ConfigResource resource, String key, String value) {
        if (resource.type() == ConfigResource.Type.BROKER) {
            keptRates.put("broker " + resource.name() + " keeps " + key, value);
            keptByBroker.computeIfAbsent(resource, _ -> new HashMap<>()).put(key, value);
        }
    }

    /** A rate that seemed to be another client's may have been an earlier run's, and be restored by now. */
    public void recheckKeptRates() {
        watched.putAll(keptByBroker);
        keptByBroker.clear();
        keptRates.clear();
        checkWatched();
    }

    /** Remembers the throttle configs that were found before the run. */
    public void watch(Map<ConfigResource, Map<String, String>> found) {
        watched.putAll(found);
        watched.values().removeIf(values -> values.values().stream().allMatch(String::isEmpty));
    }

    /** Notes the watched configs that are still set. Where that cannot be read, they are taken to be. */
    public void checkWatched() {
        if (watched.isEmpty()) {
            return;
        }
        Map<ConfigResource, Map<String, String>> now = new HashMap<>(watched);
        try {
            ThrottleGateway.Reading reading = gateway.read(watched.keySet());
            now.putAll(reading.found());
            reading.failed().forEach((resource, error) -> {
                if (AdminErrors.classify(error) == AdminErrors.Kind.NOT_FOUND) {
                    now.remove(resource);
                }
            });
        } catch (KafkaException | KafkaOperationException e) {
            LOGGER.debug("Could not determine whether the throttles of other clients are still set", e);
        }
        now.forEach((resource, values) -> values.forEach((key, value) -> {
            if (!value.isEmpty() && watched.getOrDefault(resource, Map.of()).containsKey(key)) {
                if (resource.type() == ConfigResource.Type.BROKER) {
                    noteKeptRate(resource, key, value);
                } else {
                    keptLists.add(resource.name());
                }
            }
        }));
    }

    /** A sentence for each throttle of another client that the release has left. That client may have ended meanwhile. */
    public List<String> keptRates() {
        return Stream.concat(
                        keptRates.entrySet().stream().map(rate -> rate.getKey() + "=" + rate.getValue()),
                        keptLists.stream().map(topic -> "topic " + topic + " keeps its throttled replicas"))
                .map(
                        kept -> kept
                                + ", set by another client or by a run without a journal; remove it with ThrottleJanitor if it is not needed")
                .toList();
    }

    /** Whether a call of the last release was denied or unsupported. */
    public boolean wasRefused() {
        return fatal.isPresent();
    }

    private LeaseStatus reportEvents(LeaseStatus status) {
        status.events().forEach(event -> reporter.report(new ReassignmentEvent.ThrottleNoticed(event)));
        return status;
    }

    /** Returns a sentence for each throttle that could not be restored. */
    public static List<String> describeUnrestored(LeaseStatus status) {
        Set<String> owed = new TreeSet<>();
        status.missing()
                .forEach((resource, why) -> owed.add("the throttle of "
                        + resource.type().name().toLowerCase(Locale.ROOT) + " " + resource.name() + ": " + why.message()
                        + (why.kind() == Problem.Kind.UNREACHABLE
                                        && why.errorType().isEmpty()
                                ? OFFLINE_BROKER_REMEDY
                                : "")));
        return new ArrayList<>(owed);
    }

    /** Notes restored rates, and the first fatal error: the lease must finish its bookkeeping before that ends the run. */
    private final class RecordingGateway implements ThrottleGateway {
        private final ThrottleGateway delegate;

        RecordingGateway(ThrottleGateway delegate) {
            this.delegate = delegate;
        }

        @Override
        public Reading read(Collection<ConfigResource> resources) {
            Reading reading = delegate.read(resources);
            note(reading.failed());
            return reading;
        }

        @Override
        public Map<ConfigResource, KafkaException> alter(Map<ConfigResource, Map<String, ConfigChange>> changes) {
            var failures = delegate.alter(changes);
            note(failures);
            changes.forEach((resource, values) -> values.forEach((key, change) -> {
                // During a release, a SET puts back a value that is not this run's, so that value stays on the cluster.
                if (releasing && change.kind() == ConfigChange.Kind.SET && !failures.containsKey(resource)) {
                    noteKeptRate(resource, key, change.value());
                }
            }));
            return failures;
        }

        private void note(Map<ConfigResource, KafkaException> failures) {
            fatal = fatal.or(
                    () -> failures.values().stream().filter(CallErrors::isFatal).findFirst());
        }
    }
}
