// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.throttle;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.error.JournalException;
import io.quorate.error.JournalInUseException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.reassignment.internal.throttle.HeldRate.Rates;
import io.quorate.reassignment.internal.throttle.ThrottleGateway.Reading;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.progress.ThrottleEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/**
 * A lease is a replication throttle that is set for the duration of a reassignment. The original throttle configs are written to a journal
 * (a log for crash recovery) before the first change, and restored at the end. Configs that had a value get that value back, and configs
 * that were unset are deleted. In the meantime, other clients may change the entries of a throttled replica list, such as
 * {@code leader.replication.throttled.replicas}. The lease preserves their changes.
 *
 * <p>The lease changes only per-topic and per-broker configs. A default for the whole cluster (broker {@code ""}) stays as it is. The
 * lease's rate on a broker overrides this default until the lease is released.
 *
 * <p>The lease asks the controller to add or remove individual entries of a throttled replica list, instead of overwriting the list. This
 * preserves the entries that other clients add at the same time. There are two exceptions. A list that changes to or from {@code *} is
 * written as a whole. A list that was originally unset is deleted at the end. In these two cases, entries that another client adds between
 * the lease's last read and its write are lost.
 *
 * <p>Thread-safe. Calls run one at a time, and block while they wait for the cluster.
 */
public final class ThrottleLease {
    /** The rate of a lease that only restores, and so never sets it. */
    private static final long UNUSED_RATE = 1_000_000;

    /** How many settled resources, whose configs were correct at the last read, one renewal reads again. They take turns. */
    private static final int MAX_SETTLED_PER_READ = 100;

    private final ThrottleGateway gateway;
    private final JournalSession journal;
    private final Rates rates;
    private final HeldConfigs configs;
    private final LeaseReport report = new LeaseReport();
    private final Set<ConfigResource> settledRotation = new LinkedHashSet<>();
    private List<InFlightMove> moves = List.of();
    private Set<Integer> movingLogDirs = Set.of();
    private Set<Integer> online = Set.of();
    private boolean taken;

    /**
     * Prepares a lease. Changes nothing yet. If the journal records an unreleased lease of the same reassignment plan, the new lease
     * continues that lease, and takes over the original config values from the journal.
     *
     * @param gateway the gateway that reads and writes the configs of the cluster
     * @param journal the journal for the original config values
     * @param bytesPerSecond the maximum rate at which each broker may send and receive replica data
     */
    public ThrottleLease(ThrottleGateway gateway, JournalSession journal, long bytesPerSecond) {
        this.gateway = gateway;
        this.journal = journal;
        this.rates = new Rates(bytesPerSecond);
        this.configs = new HeldConfigs(rates);
        configs.resume(journal);
    }

    /**
     * Restores any configs that an earlier lease of the plan changed and did not restore. Call it for every
     * {@link io.quorate.reassignment.journal.ReassignmentJournal#unfinished unfinished} plan.
     *
     * @param gateway the gateway that reads and writes the configs of the cluster
     * @param journal the plan's journal
     * @param onlineBrokers the brokers that are alive
     * @return the status, as for {@link #release}
     */
    public static LeaseStatus restore(ThrottleGateway gateway, JournalSession journal, Set<Integer> onlineBrokers) {
        return new ThrottleLease(gateway, journal, UNUSED_RATE).release(onlineBrokers);
    }

    /**
     * Updates the throttle for the given moves. The method adds their replicas to the throttled replica lists, and removes the entries that
     * the lease added earlier for moves that are no longer in {@code moves}. It sets the rate on the brokers involved, and reapplies any
     * value that another client has reverted. Call this method before submitting moves, and at each poll.
     *
     * @param moves all moves that are in flight or about to be submitted
     * @param onlineBrokers the brokers that are alive; other brokers are skipped, and get their rate when they are back
     * @return the throttle status. Submit a move only if {@link LeaseStatus#covers} confirms that the move is throttled
     * @throws JournalException if an original value could not be written to the journal; that config was not changed
     * @throws JournalInUseException if another reassignment has taken over the journal; nothing was changed
     * @throws io.quorate.error.KafkaOperationException if the brokers are older than Kafka 2.3; nothing was changed
     */
    @CanIgnoreReturnValue
    public synchronized LeaseStatus renew(Collection<InFlightMove> moves, Set<Integer> onlineBrokers) {
        this.moves = List.copyOf(moves);
        this.online = Set.copyOf(onlineBrokers);
        this.taken = true;
        return renew();
    }

    /**
     * Throttles moves between log dirs, as {@link #renew(Collection, Set)} does for copies between brokers. Each broker gets the lease's
     * rate as {@code replica.alter.log.dirs.io.max.bytes.per.second}.
     *
     * @param brokers the brokers that are going to move replicas between their log dirs
     * @param onlineBrokers the brokers that are alive
     * @return the throttle status. If {@link LeaseStatus#missing()} lists a broker, do not start a move on that broker
     * @throws JournalException if an original value could not be written to the journal; that config was not changed
     */
    @CanIgnoreReturnValue
    public synchronized LeaseStatus renewLogDirs(Collection<Integer> brokers, Set<Integer> onlineBrokers) {
        this.movingLogDirs = Set.copyOf(brokers);
        return renew(moves, onlineBrokers);
    }

    private LeaseStatus renew() {
        SortedMap<String, ThrottledReplicas> listed = ThrottledReplicas.of(moves);
        Set<ConfigResource> resources = new LinkedHashSet<>();
        listed.keySet().forEach(topic -> resources.add(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
        ThrottledReplicas.brokers(moves)
                .forEach(id -> resources.add(new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(id))));
        movingLogDirs.forEach(id -> resources.add(new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(id))));
        resources.addAll(configs.owed());
        // Update the wanted values before the read, because they decide which resources count as settled. The update is
        // repeated after the read, for the configs that were not tracked before.
        configs.setOwnReplicas(listed);
        configs.markRatesNeeded(ThrottledReplicas.brokers(moves), movingLogDirs);
        Reading reading = gateway.read(nextResourcesToRead(skipAndReportOffline(resources)));
        LeaseChange change = new LeaseChange(gateway, journal);
        reading.found().forEach(configs::track);
        configs.setOwnReplicas(listed);
        configs.markRatesNeeded(ThrottledReplicas.brokers(moves), movingLogDirs);
        reading.found().forEach((resource, current) -> addNeededWrites(resource, current, change));
        handleFailedReads(reading, listed.keySet());
        report.addWrites(change, change.apply());
        return report.takeStatus(this::isOffline);
    }

    private void addNeededWrites(ConfigResource resource, Map<String, String> current, LeaseChange change) {
        for (HeldConfig config : configs.of(resource)) {
            String key = config.key();
            HeldConfig.Observation observation = config.recordRead(Optional.ofNullable(current.get(key)));
            Optional<String> wanted = config.wanted();
            if (observation.isReverted()) {
                report.addEvent(
                        new ThrottleEvent.Reasserted(resource, key, observation.value(), config.timesReverted()));
            }
            if (config.needsWrite(wanted, observation)) {
                if (config instanceof HeldList list && list.needsWidening()) {
                    report.addEvent(new ThrottleEvent.Widened(resource, key, list.size()));
                }
                change.addJournalledWrite(config, wanted, observation, rates);
            }
        }
    }

    /** A deleted topic that no move needs is journaled as restored. Any other failed read is reported, and tried again by the next call. */
    private void handleFailedReads(Reading reading, Set<String> needed) {
        reading.failed().forEach((resource, error) -> {
            if (AdminErrors.classify(error) == AdminErrors.Kind.NOT_FOUND && !needed.contains(resource.name())) {
                LeaseChange.journalRestored(journal, configs.owed(resource));
            } else {
                report.addFailedRead(resource, error);
                configs.of(resource).forEach(HeldConfig::recordFailedRead);
            }
        });
    }

    private boolean isOffline(ConfigResource resource) {
        return resource.type() == ConfigResource.Type.BROKER && !online.contains(Integer.valueOf(resource.name()));
    }

    private List<ConfigResource> skipAndReportOffline(Collection<ConfigResource> resources) {
        List<ConfigResource> reachable = new ArrayList<>();
        for (ConfigResource resource : resources) {
            if (isOffline(resource)) {
                report.addOfflineBroker(resource);
            } else {
                reachable.add(resource);
            }
        }
        return reachable;
    }

    /**
     * Returns all unsettled resources and the next few settled ones in rotation, so that a renewal does not read the whole of a large
     * cluster.
     */
    private List<ConfigResource> nextResourcesToRead(List<ConfigResource> resources) {
        Set<ConfigResource> toRead = new LinkedHashSet<>(resources);
        Set<ConfigResource> settled = new LinkedHashSet<>(resources);
        settled.removeIf(resource -> !configs.isSettled(resource));
        toRead.removeAll(settled);
        settledRotation.retainAll(settled);
        settled.removeAll(settledRotation);
        settledRotation.addAll(settled);
        for (int i = Math.min(settledRotation.size(), MAX_SETTLED_PER_READ); i > 0; i--) {
            ConfigResource next = settledRotation.iterator().next();
            settledRotation.remove(next);
            settledRotation.add(next);
            toRead.add(next);
        }
        return List.copyOf(toRead);
    }

    /**
     * Changes the rate immediately on all brokers that the lease throttles. Unreachable brokers get the new rate at a later renewal.
     *
     * @param bytesPerSecond the maximum rate at which each broker may send and receive replica data
     * @return the throttle status
     * @throws JournalException if the rate could not be written to the journal; the rate on the brokers was not changed
     */
    public synchronized LeaseStatus changeRate(long bytesPerSecond) {
        rates.change(bytesPerSecond);
        return taken ? renew() : LeaseStatus.NOTHING_TO_DO;
    }

    /**
     * Selects the moves that this lease, or an earlier lease of the plan, has throttled. A move that was only ever throttled by
     * {@code *} is not selected, because the journal does not name its replicas.
     *
     * @param running moves that are in flight
     * @return those with a receiver that was put on a throttled replica list which is not restored yet
     */
    public synchronized List<InFlightMove> throttledAmong(Collection<InFlightMove> running) {
        return running.stream().filter(configs::hasListed).toList();
    }

    /** {@return whether a throttle rate that this lease set may still be in place on a broker} */
    public synchronized boolean holdsRates() {
        return configs.owed().stream()
                .anyMatch(resource -> resource.type() == ConfigResource.Type.BROKER
                        && online.contains(Integer.valueOf(resource.name())));
    }

    /** {@return the maximum rate at which each broker may send and receive replica data} */
    public synchronized long bytesPerSecond() {
        return rates.bytesPerSecond();
    }

    /**
     * Notes that a broker has not confirmed a write. Such a broker may still report the lease's rate after the restore, so the lease does
     * not take that rate for another client's from now on.
     */
    public synchronized void noteUnconfirmedWrite() {
        rates.noteUnconfirmedWrite();
    }

    /**
     * Restores everything that the lease changed. A config that cannot be restored, for example because its broker is down, stays in the
     * journal as pending cleanup. When the broker is back, call this method again, or call {@link #restore} in another process. Kafka
     * applies a restored rate at once.
     *
     * <p>Once all configs have been restored, a call to {@link #renew} starts a new lease.
     *
     * @param onlineBrokers the brokers that are alive; other brokers are not contacted
     * @return the throttle status, which lists the topics and brokers whose configs could not be restored
     */
    public synchronized LeaseStatus release(Set<Integer> onlineBrokers) {
        moves = List.of();
        movingLogDirs = Set.of();
        taken = false;
        online = Set.copyOf(onlineBrokers);
        configs.setOwnReplicas(new TreeMap<>());
        Reading reading = gateway.read(skipAndReportOffline(configs.owed()));
        LeaseChange change = new LeaseChange(gateway, journal);
        List<HeldConfig> restored = new ArrayList<>();
        reading.found().forEach((resource, current) -> {
            for (HeldConfig config : configs.owed(resource)) {
                HeldConfig.Observation observation = config.recordRead(Optional.ofNullable(current.get(config.key())));
                if (config.needsWrite(config.baseValue(), observation)) {
                    change.addWrite(config, config.baseValue(), observation);
                }
                restored.add(config);
            }
        });
        handleFailedReads(reading, Set.of());
        Map<ConfigResource, KafkaException> failed = change.apply();
        report.addWrites(change, failed);
        restored.removeIf(config -> failed.containsKey(config.resource()));
        restored.stream()
                .filter(HeldConfig::isChangedByOthers)
                .forEach(config -> report.addEvent(
                        new ThrottleEvent.LeftToOthers(config.resource(), config.key(), config.baseValue())));
        LeaseChange.journalRestored(journal, restored);
        return report.takeStatus(this::isOffline);
    }
}
