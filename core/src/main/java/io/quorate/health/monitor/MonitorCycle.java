// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TieredPartition;
import io.quorate.error.OperationInterruptedException;
import io.quorate.group.transaction.OpenTransaction;
import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthCause;
import io.quorate.health.HealthCheck;
import io.quorate.health.group.GroupHealth;
import io.quorate.health.probe.ProbeReport;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.gap.FailedLogins;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.Section;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the polls of a {@link HealthMonitor}, and holds what one poll passes on to the next. The monitor's thread calls {@link #poll} about
 * once per poll interval; no other thread uses this class.
 *
 * <p>A poll asks the circuit breaker whether it may read the cluster, reads the sections that are due, and takes the others from the cache.
 * It then judges the cluster's health, and turns the changes since earlier polls into events. A poll that cannot read the cluster still
 * produces a snapshot, which reports the cluster as unreachable. Otherwise an outage would leave the last healthy snapshot in place until
 * it is too old.
 *
 * <p>A {@link Section} is a part of the cluster's state that is read separately, such as the topics or the log dirs. A {@link Gap} says what
 * could not be read, and why. <i>Own topics</i> are those to which an application has limited its monitor; see {@link ClusterSource}.
 */
final class MonitorCycle {
    private static final int MAX_CAUSES_IN_EVENT = 3;

    private final ClusterSource source;
    private final MonitorSettings settings;
    private final Time time;
    private final HealthCheck healthCheck;
    private final PollCircuitBreaker breaker;
    private final SectionCache cache;
    private final ThrottleRefresh throttles;
    private final ConfigsOnChange configsOnChange;
    private final SilentBrokers silentBrokers;
    private final CertificateWatch certificates;
    private final GroupWatch groupWatch;
    private final StateDiffer stateDiffer = new StateDiffer();
    private final GroupDiffer groupDiffer = new GroupDiffer();
    private final PartitionSurvey<OpenTransaction> transactions;
    private final PartitionSurvey<TieredPartition> tiered;

    /** The health in the previous snapshot, even if that poll failed. Null until the first poll has ended. */
    private @Nullable ClusterHealth previousHealth;

    /** When the first failed poll of the current outage started. Null while the cluster responds. */
    private @Nullable Instant lostAt;

    private @Nullable ProbeReport lastProbeReport;

    /** Why the last failed poll failed. Skipped polls report this cause again. */
    private Gap lastFailureGap = new Gap("cluster", Gap.Category.NOT_ASKED, "not polled yet");

    /** Whether the last failed poll failed because of the client's settings, such as its password. See {@link #testBootstrapToEndPause}. */
    private boolean settingsRejected;

    private long pollCount;
    private long failedPolls;
    private long skippedPolls;
    private long newClients;

    MonitorCycle(ClusterSource source, MonitorSettings settings) {
        this.source = source;
        this.settings = settings;
        this.time = settings.time();
        this.healthCheck = HealthCheck.with(settings.policy());
        this.breaker = new PollCircuitBreaker(settings.interval(), settings.time());
        this.cache = new SectionCache(settings.configInterval(), settings.logDirInterval());
        this.throttles = new ThrottleRefresh(source, cache);
        this.configsOnChange = new ConfigsOnChange(source, cache);
        this.silentBrokers = new SilentBrokers(source, settings.interval());
        this.certificates = new CertificateWatch(source::prepareCertificateRead);
        this.groupWatch = new GroupWatch(source, settings);
        this.transactions = new PartitionSurvey<>(
                "transactions",
                source::readTransactions,
                open -> open.standing() == OpenTransaction.Standing.HANGING,
                settings);
        this.tiered =
                new PartitionSurvey<>("uploads", source::readTieredStorage, TieredPartition::blocksRetention, settings);
    }

    /** The snapshot of one poll, and the changes that the poll detected. */
    record PollResult(HealthSnapshot snapshot, List<HealthEvent> events) {}

    /** Polls the cluster once. A failure to read the cluster does not throw, but yields a snapshot of an unreachable cluster. */
    PollResult poll() {
        pollCount++;
        Instant at = time.now();
        long startNanos = time.nanos();
        if (source.checkForNewAddresses()) {
            // The present clients would stay with the brokers that they know, for as long as those respond.
            groupWatch.reset();
            source.discardClients();
            newClients++;
            settingsRejected = false;
        }
        PollCircuitBreaker.Permission permission = breaker.acquirePermission();
        ClusterState state;
        try {
            if (permission == PollCircuitBreaker.Permission.ONLY_IF_IT_RESPONDS && !testBootstrapToEndPause()) {
                // The breaker is open, and the test of the bootstrap servers gave no reason to try again early.
                skippedPolls++;
                return reportUnreachable(at, elapsedSince(startNanos));
            }
            if (permission != PollCircuitBreaker.Permission.EVERYTHING) {
                // The last polls have failed, so try the cheapest request before a full read. If the ping succeeds,
                // the breaker closes, even if the full read then fails.
                source.pingCluster();
                breaker.recordSuccess();
            }
            state = silentBrokers.pingAndAddGaps(readCluster());
            if (settings.withGroups() && refreshGroupsAndCheckIfSlow(startNanos)) {
                // The first poll waited so long for the groups that its state is old. Read the cluster again, and date
                // the snapshot from now.
                at = time.now();
                startNanos = time.nanos();
                state = silentBrokers.pingAndAddGaps(readCluster());
            }
            breaker.recordSuccess();
        } catch (OperationInterruptedException e) {
            breaker.releasePermission();
            throw e;
        } catch (ClusterObservationException e) {
            return finishFailedPoll(e.gap(), e, permission, at, startNanos);
        } catch (RuntimeException | Error e) {
            return finishFailedPoll(AdminErrors.gap("cluster", e), e, permission, at, startNanos);
        }
        return finishSuccessfulPoll(state, at, startNanos);
    }

    /**
     * Refreshes the groups, and waits for a newly started read until half of the poll interval has passed since the poll began. The first
     * poll waits longer, because no snapshot can become too old yet, and some programs use only the first snapshot.
     *
     * @return whether this is the first poll and it waited for more than half an interval, so that the cluster must be read again
     */
    private boolean refreshGroupsAndCheckIfSlow(long startNanos) {
        Duration halfInterval = settings.interval().dividedBy(2);
        // The first poll may wait until a read of the groups counts as stuck. A monitor of own topics waits for only
        // one call timeout, because the application's readiness depends on the first snapshot.
        Duration firstPollWait = source.ownTopics().isPresent() ? settings.callTimeout() : settings.stuckAfter();
        boolean usesFirstPollWait = previousHealth == null && firstPollWait.compareTo(halfInterval) > 0;
        long waitStartNanos = time.nanos();
        groupWatch.refresh(usesFirstPollWait ? firstPollWait : halfInterval.minus(elapsedSince(startNanos)));
        return usesFirstPollWait && elapsedSince(waitStartNanos).compareTo(halfInterval) > 0;
    }

    /**
     * Tests the bootstrap servers, and returns whether the result ends the circuit breaker's pause early. A response ends the pause, unless
     * the last poll failed because the client's settings were rejected: such a server has responded all along, so its response is no news.
     * A test without a response clears {@code settingsRejected}, so that the first response after that outage does end the pause.
     */
    private boolean testBootstrapToEndPause() {
        boolean responds = source.bootstrapServerResponds();
        settingsRejected &= responds;
        return responds && !settingsRejected;
    }

    void stopBackgroundReads() {
        certificates.close();
        groupWatch.reset();
    }

    MonitorCounters counters(long listenerFailures) {
        return new MonitorCounters(pollCount, failedPolls, skippedPolls, newClients, listenerFailures);
    }

    /**
     * Reads the sections that are due, and returns them completed from the cache. Where that first read shows that cached data is missing
     * or may be outdated, further reads update the cache at once.
     */
    private ClusterState readCluster() {
        Instant now = time.now();
        Set<Section> due = cache.dueSections(now);
        ClusterState observed = source.observe(due, topic -> true);
        cache.store(observed, due);
        boolean sparesZooKeeper = source.sparesZooKeeper();
        cache.setTimerEnabled(!sparesZooKeeper);
        if (sparesZooKeeper) {
            // The user asked to spare ZooKeeper, which holds the topic configs. The cache's timer is off,
            // ConfigsOnChange alone decides which configs are read again, and none of the further reads below is
            // made.
            configsOnChange.refreshDueConfigs(observed, cache.pruneAndFillIn(observed, now));
            return cache.pruneAndFillIn(observed, now);
        }
        // Some topic configs cannot wait for the config interval: those of new topics, and those of own topics with a
        // replica out of sync, whose readiness depends on the current min.insync.replicas.
        Set<String> topicsNeedingConfigs = new HashSet<>(cache.topicsWithUnreadConfigs(observed));
        source.ownTopics().ifPresent(own -> topicsNeedingConfigs.addAll(OwnTopics.outOfSync(own, observed)));
        if (!due.contains(Section.TOPIC_CONFIGS) && !topicsNeedingConfigs.isEmpty()) {
            ClusterState reread = source.observe(EnumSet.of(Section.TOPIC_CONFIGS), topicsNeedingConfigs::contains);
            cache.addTopicConfigs(observed, topicsNeedingConfigs, reread.topicConfigs());
        }
        // The configs and log dirs of a broker that has joined or returned cannot wait for their intervals either.
        Set<Section> brokerSections = cache.sectionsLackingABroker(observed);
        if (!brokerSections.isEmpty()) {
            cache.store(source.observe(brokerSections, topic -> false), brokerSections);
        }
        ClusterState state = cache.pruneAndFillIn(observed, now);
        // After a reassignment, cached replication throttles may already have been removed.
        if (throttles.rereadIfDue(state)) {
            state = cache.pruneAndFillIn(observed, now);
        }
        // If an own topic has fewer replicas than its min.insync.replicas, the leader's release decides whether writes
        // succeed, and the features or broker configs reveal that release. A monitor of own topics gets these sections
        // only when the observer reads such a topic together with its configs.
        Set<String> topicsNeedingRelease =
                OwnTopics.withUnknownMinIsrCap(source.ownTopics().orElse(Set.of()), state);
        if (topicsNeedingRelease.isEmpty()) {
            return state;
        }
        ClusterState reread =
                source.observe(EnumSet.of(Section.TOPICS, Section.TOPIC_CONFIGS), topicsNeedingRelease::contains);
        cache.store(reread, EnumSet.of(Section.FEATURES, Section.BROKER_CONFIGS));
        return cache.pruneAndFillIn(observed, now);
    }

    /**
     * Finishes a poll that has read the cluster: judges its health, refreshes transactions, tiered storage, certificates and the probe if
     * they are due, and builds the snapshot and the events.
     */
    private PollResult finishSuccessfulPoll(ClusterState state, Instant at, long startNanos) {
        ClusterHealth previous = previousHealth;
        ClusterHealth health = previous == null ? healthCheck.check(state) : healthCheck.check(state, previous);
        List<HealthEvent> events = new ArrayList<>();
        if (lostAt != null) {
            Duration outage = Duration.between(lostAt, at);
            events.add(new HealthEvent.ClusterBack(at, outage.isNegative() ? Duration.ZERO : outage));
            lostAt = null;
        }
        events.addAll(stateDiffer.updateAndListChanges(state));
        Observed<Map<String, GroupHealth>> groupHealth =
                settings.withGroups() ? groupWatch.lastResult() : ClusterSource.notAsked("groups");
        if (settings.withGroups()) {
            // Transactions are monitored together with groups, because an open transaction can block a group.
            transactions.refreshIfDue(state, health.status(), at);
        }
        tiered.refreshIfDue(state, health.status(), at);
        health = healthCheck.extend(health, transactions.lastResult(), tiered.lastResult());
        health = certificates.refreshAndAddFindings(health, state, at);
        HealthSnapshot.Builder snapshot = HealthSnapshot.builder(health, at)
                .number(pollCount)
                .state(state)
                .readAt(cache.readTimesBefore(state.observedAt()))
                .groups(groupHealth, groupWatch.readAt())
                .transactions(transactions.lastResult(), transactions.readAt())
                .tieredStorage(tiered.lastResult(), tiered.readAt());
        runProbeIfDueAndAddReport(snapshot);
        recordHealthAndAddStatusEvent(health, at, events);
        events.addAll(groupDiffer.updateAndListChanges(groupHealth, at));
        return new PollResult(snapshot.collectedIn(elapsedSince(startNanos)).build(), events);
    }

    /** Runs the broker probe if the number of this poll is 1, 1 + {@code probeEvery} and so on. Adds the latest report to the snapshot. */
    private void runProbeIfDueAndAddReport(HealthSnapshot.Builder snapshot) {
        if ((pollCount - 1) % settings.probeEvery() == 0) {
            try {
                source.runProbe().ifPresent(report -> lastProbeReport = report);
            } catch (OperationInterruptedException e) {
                throw e;
            } catch (RuntimeException | Error e) {
                // A probe that throws must not discard what this poll has observed, so its failure becomes the report.
                String reason = "Could not run the probe: "
                        + AdminErrors.gap("probe", e).describe();
                lastProbeReport = new ProbeReport(time.now(), List.of(), Optional.of(reason));
            }
        }
        if (lastProbeReport != null) {
            snapshot.probe(lastProbeReport);
        }
    }

    /**
     * Finishes a poll whose read of the cluster threw: records the failure, finds out its cause, and replaces the client if that may help.
     */
    private PollResult finishFailedPoll(
            Gap gap, Throwable e, PollCircuitBreaker.Permission permission, Instant at, long startNanos) {
        failedPolls++;
        groupWatch.reset();
        breaker.recordFailure(e);
        lastFailureGap = source.addDiagnosis(gap);
        settingsRejected = source.failedBecauseOfSettings();
        // A permission other than EVERYTHING means that several polls have already failed, so the client may be
        // holding on to addresses that are gone. Replace it, unless its login failed and it retries the login by
        // itself.
        if (permission != PollCircuitBreaker.Permission.EVERYTHING
                && !(FailedLogins.isFailedLogin(gap) && source.clientRetriesItsLogin())) {
            source.discardClients();
            newClients++;
        }
        return reportUnreachable(at, elapsedSince(startNanos));
    }

    /** Builds the result of a poll that failed or was skipped. Only the first such poll of an outage reports {@code ClusterLost}. */
    private PollResult reportUnreachable(Instant at, Duration pollDuration) {
        List<HealthEvent> events = new ArrayList<>();
        if (lostAt == null) {
            lostAt = at;
            events.add(new HealthEvent.ClusterLost(at, lastFailureGap.describe()));
        }
        ClusterHealth previous = previousHealth;
        ClusterHealth health =
                previous == null ? ClusterHealth.unreachable(lastFailureGap, at) : previous.lost(lastFailureGap, at);
        recordHealthAndAddStatusEvent(health, at, events);
        HealthSnapshot.Builder snapshot = HealthSnapshot.builder(health, at)
                .number(pollCount)
                .collectedIn(pollDuration)
                .groups(Observed.unavailable(lastFailureGap));
        if (lastProbeReport != null) {
            snapshot.probe(lastProbeReport);
        }
        return new PollResult(snapshot.build(), events);
    }

    /**
     * Stores {@code health} as the previous health for the next poll, and adds an event if its status differs from that of the last poll.
     */
    private void recordHealthAndAddStatusEvent(ClusterHealth health, Instant at, List<HealthEvent> events) {
        ClusterHealth previous = previousHealth;
        previousHealth = health;
        if (previous != null && previous.status() != health.status()) {
            events.add(new HealthEvent.StatusChanged(
                    at, previous.status(), health.status(), describeCauses(health, MAX_CAUSES_IN_EVENT)));
        }
    }

    private Duration elapsedSince(long startNanos) {
        return Duration.ofNanos(time.nanos() - startNanos);
    }

    /** Describes up to {@code maxCauses} of the causes that determine the cluster's status. Causes with another status are left out. */
    static String describeCauses(ClusterHealth health, long maxCauses) {
        return health.causes().stream()
                .filter(cause -> cause.status() == health.status())
                .limit(maxCauses)
                .map(HealthCause::message)
                .collect(Collectors.joining(" "));
    }
}
