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
import io.quorate.internal.FailedLogins;
import io.quorate.internal.admin.AdminErrors;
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

/** One look after another: what to ask, what to keep, what has changed. Used by one thread. */
final class MonitorCycle {
    private static final int REASONS = 3;

    private final ClusterSource source;
    private final MonitorSettings settings;
    private final Time time;
    private final HealthCheck check;
    private final Gate gate;
    private final KeptSections sections;
    private final ThrottleRefresh throttles;
    private final ConfigsOnChange onChange;
    private final SilentBrokers silentBrokers;
    private final CertificateWatch certificates;
    private final GroupWatch groupWatch;
    private final StateDiffer states = new StateDiffer();
    private final GroupDiffer groups = new GroupDiffer();
    private final PartitionSurvey<OpenTransaction> transactions;
    private final PartitionSurvey<TieredPartition> tiered;

    private @Nullable ClusterHealth before;
    private @Nullable Instant lostAt;
    private @Nullable ProbeReport probed;
    private Gap lastSilence = new Gap("cluster", Gap.Kind.NOT_ASKED, "not polled yet");
    private boolean rejected;
    private long looks;
    private long unanswered;
    private long skipped;
    private long newClients;

    MonitorCycle(ClusterSource source, MonitorSettings settings) {
        this.source = source;
        this.settings = settings;
        this.time = settings.time();
        this.check = HealthCheck.with(settings.policy());
        this.gate = new Gate(settings.interval(), settings.time());
        this.sections = new KeptSections(settings.ofConfigs(), settings.ofLogDirs());
        this.throttles = new ThrottleRefresh(source, sections);
        this.onChange = new ConfigsOnChange(source, sections);
        this.silentBrokers = new SilentBrokers(source, settings.interval());
        this.certificates = new CertificateWatch(source::certificates);
        this.groupWatch = new GroupWatch(source, settings);
        this.transactions = new PartitionSurvey<>(
                "transactions",
                source::transactions,
                open -> open.standing() == OpenTransaction.Standing.HANGING,
                settings);
        this.tiered =
                new PartitionSurvey<>("uploads", source::tieredStorage, TieredPartition::blocksRetention, settings);
    }

    /** What was seen, and what has changed since the look before. */
    record Look(HealthSnapshot snapshot, List<HealthEvent> events) {}

    Look look() {
        looks++;
        Instant at = time.now();
        long begun = time.nanos();
        Gate.Permission permission = gate.ask();
        ClusterState state;
        try {
            if (permission == Gate.Permission.ONLY_IF_IT_RESPONDS && !endsPause()) {
                skipped++;
                return silence(at, since(begun));
            }
            if (permission != Gate.Permission.EVERYTHING) {
                source.ping();
                gate.answered();
            }
            state = silentBrokers.addTo(read());
            if (settings.withGroups() && awaitGroups(begun)) {
                at = time.now();
                begun = time.nanos();
                state = silentBrokers.addTo(read());
            }
            gate.answered();
        } catch (OperationInterruptedException e) {
            gate.givenUp();
            throw e;
        } catch (ClusterObservationException e) {
            return unanswered(e.gap(), e, permission, at, begun);
        } catch (RuntimeException | Error e) {
            return unanswered(AdminErrors.gap("cluster", e), e, permission, at, begun);
        }
        return seen(state, at, begun);
    }

    /**
     * Waits for the groups until half of the interval has passed. The first poll waits longer, because no snapshot can become too old
     * yet, and some programs use only the first. Returns whether that took so long that the cluster must be read again.
     */
    private boolean awaitGroups(long begun) {
        Duration half = settings.interval().dividedBy(2);
        // The readiness of an application's topics must not wait long for groups.
        Duration first = source.ownTopics().isPresent() ? settings.callTimeout() : settings.stuckAfter();
        boolean patient = before == null && first.compareTo(half) > 0;
        long waitBegun = time.nanos();
        groupWatch.refresh(patient ? first : half.minus(since(begun)));
        return patient && since(waitBegun).compareTo(half) > 0;
    }

    /** A server that rejected the settings has responded all along, so its response ends a pause only after an outage. */
    private boolean endsPause() {
        boolean responds = source.responds();
        rejected &= responds;
        return responds && !rejected;
    }

    void stopBackgroundReads() {
        certificates.close();
        groupWatch.reset();
    }

    MonitorCounters counters(long listenerFailures) {
        return new MonitorCounters(looks, unanswered, skipped, newClients, listenerFailures);
    }

    private ClusterState read() {
        Instant now = time.now();
        Set<Section> due = sections.due(now);
        ClusterState read = source.observe(due, topic -> true);
        sections.keep(read, due);
        boolean sparing = source.sparesZooKeeper();
        sections.useTimer(!sparing);
        if (sparing) {
            onChange.refresh(read, sections.complete(read, now));
            return sections.complete(read, now);
        }
        Set<String> urgent = new HashSet<>(sections.newTopics(read));
        source.ownTopics().ifPresent(own -> urgent.addAll(OwnTopics.outOfSync(own, read)));
        if (!due.contains(Section.TOPIC_CONFIGS) && !urgent.isEmpty()) {
            ClusterState more = source.observe(EnumSet.of(Section.TOPIC_CONFIGS), urgent::contains);
            sections.addTopicConfigs(read, urgent, more.topicConfigs());
        }
        Set<Section> ofBrokers = EnumSet.of(Section.BROKER_CONFIGS, Section.LOG_DIRS);
        if (!due.containsAll(ofBrokers) && sections.hasNewBrokers(read)) {
            sections.keep(source.observe(ofBrokers, topic -> false), ofBrokers);
        }
        ClusterState state = sections.complete(read, now);
        if (throttles.refresh(state)) {
            state = sections.complete(read, now);
        }
        Set<String> undecided = OwnTopics.withUnknownCap(source.ownTopics().orElse(Set.of()), state);
        if (undecided.isEmpty()) {
            return state;
        }
        // A monitor of some topics gets the sections that tell the release only together with such a topic.
        ClusterState more = source.observe(EnumSet.of(Section.TOPICS, Section.TOPIC_CONFIGS), undecided::contains);
        sections.keep(more, EnumSet.of(Section.FEATURES, Section.BROKER_CONFIGS));
        return sections.complete(read, now);
    }

    private Look seen(ClusterState state, Instant at, long begun) {
        ClusterHealth last = before;
        ClusterHealth health = last == null ? check.check(state) : check.check(state, last);
        List<HealthEvent> events = new ArrayList<>();
        if (lostAt != null) {
            Duration silent = Duration.between(lostAt, at);
            events.add(new HealthEvent.ClusterBack(at, silent.isNegative() ? Duration.ZERO : silent));
            lostAt = null;
        }
        events.addAll(states.differences(state));
        Observed<Map<String, GroupHealth>> seenGroups =
                settings.withGroups() ? groupWatch.last() : ClusterSource.notAsked("groups");
        if (settings.withGroups()) {
            transactions.refresh(state, health.status(), at);
        }
        tiered.refresh(state, health.status(), at);
        health = check.extend(health, transactions.last(), tiered.last());
        health = certificates.addTo(health, state, at);
        HealthSnapshot.Builder snapshot = HealthSnapshot.builder(health, at)
                .number(looks)
                .state(state)
                .readAt(sections.readAt(state.observedAt()))
                .groups(seenGroups, groupWatch.readAt())
                .transactions(transactions.last(), transactions.readAt())
                .tieredStorage(tiered.last(), tiered.readAt());
        addProbe(snapshot);
        statusChange(health, at, events);
        events.addAll(groups.differences(seenGroups, at));
        return new Look(snapshot.collectedIn(since(begun)).build(), events);
    }

    private void addProbe(HealthSnapshot.Builder snapshot) {
        if ((looks - 1) % settings.probeEvery() == 0) {
            try {
                source.probe().ifPresent(report -> probed = report);
            } catch (OperationInterruptedException e) {
                throw e;
            } catch (RuntimeException | Error e) {
                // What was seen of the cluster is told all the same.
                String why = "Could not run the probe: "
                        + AdminErrors.gap("probe", e).describe();
                probed = new ProbeReport(time.now(), List.of(), Optional.of(why));
            }
        }
        if (probed != null) {
            snapshot.probe(probed);
        }
    }

    private Look unanswered(Gap gap, Throwable e, Gate.Permission permission, Instant at, long begun) {
        unanswered++;
        groupWatch.reset();
        gate.silent(e);
        lastSilence = source.explain(gap);
        rejected = source.rejectsSettings();
        if (permission != Gate.Permission.EVERYTHING && !(FailedLogins.caused(gap) && source.awaitsToken())) {
            // The old client may hold on to addresses that are gone.
            source.renew();
            newClients++;
        }
        return silence(at, since(begun));
    }

    private Look silence(Instant at, Duration took) {
        List<HealthEvent> events = new ArrayList<>();
        if (lostAt == null) {
            lostAt = at;
            events.add(new HealthEvent.ClusterLost(at, lastSilence.describe()));
        }
        ClusterHealth last = before;
        ClusterHealth health = last == null ? ClusterHealth.unreachable(lastSilence, at) : last.lost(lastSilence, at);
        statusChange(health, at, events);
        HealthSnapshot.Builder snapshot = HealthSnapshot.builder(health, at)
                .number(looks)
                .collectedIn(took)
                .groups(Observed.unavailable(lastSilence));
        if (probed != null) {
            snapshot.probe(probed);
        }
        return new Look(snapshot.build(), events);
    }

    private void statusChange(ClusterHealth health, Instant at, List<HealthEvent> events) {
        ClusterHealth last = before;
        before = health;
        if (last != null && last.status() != health.status()) {
            events.add(new HealthEvent.StatusChanged(at, last.status(), health.status(), reasons(health, REASONS)));
        }
    }

    private Duration since(long begun) {
        return Duration.ofNanos(time.nanos() - begun);
    }

    /** Why a cluster has the status that it has, for people. */
    static String reasons(ClusterHealth health, long most) {
        return health.causes().stream()
                .filter(cause -> cause.status() == health.status())
                .limit(most)
                .map(HealthCause::what)
                .collect(Collectors.joining(" "));
    }
}
