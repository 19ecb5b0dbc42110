// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.delivery.Footprint.Partition;
import io.quorate.testkit.fault.Fault;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Recovery;
import io.quorate.testkit.internal.Texts;
import io.quorate.testkit.load.WorkloadException;
import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a {@link DeliveryCheck}. Starts the applications and their traffic, injects the faults in an order that the seed decides,
 * waits for the output to resume after each, lets the output settle, and builds the reports.
 *
 * <p>The classes that inject the faults use this object to wait, to observe the cluster and to record {@link Evidence}.
 */
final class CheckRun implements Waiter {
    private static final Logger LOGGER = LoggerFactory.getLogger(CheckRun.class);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration CATCH_UP_WINDOW = Duration.ofMillis(500);

    /** Longer than the default of {@code auto.commit.interval.ms}. */
    static final Duration COMMIT_WAIT = Duration.ofSeconds(6);

    /** How long an ACL that the test has just created may take to reach the brokers. */
    private static final Duration NEW_ACL_WAIT = Duration.ofSeconds(5);

    interface Step {
        void run() throws InterruptedException;
    }

    private interface Injection {
        String inject() throws InterruptedException;
    }

    private record Planned(String name, Injection injection) {}

    /** The run cannot continue, and what was recorded so far is reported. */
    static final class Incomplete extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Incomplete(String reason) {
            super(reason);
        }
    }

    private final Time time = Time.system();
    private final DeliveryCheck.Settings settings;
    private final TestCluster cluster;
    private final Footprint footprint;
    private final Faults faults;
    private final List<Subject> subjects = new ArrayList<>();
    private final List<DeliveryReport.Phase> phases = new ArrayList<>();
    private final Groups groups;
    private final Supervisor supervisor;
    private final Coverage coverage;
    private final Set<String> usualTopics = new HashSet<>();
    private List<Partition> endOffsetsAtStart = List.of();
    private Duration startUpTime = Duration.ZERO;
    private String phaseDescription = "before the first fault";

    private CheckRun(TestCluster cluster, DeliveryCheck.Settings settings, Faults faults) {
        this.settings = settings;
        this.cluster = cluster;
        this.footprint = new Footprint(cluster.admin());
        this.faults = faults;
        this.groups = new Groups(cluster, footprint);
        this.supervisor = new Supervisor(cluster, groups, subjects);
        this.coverage = new Coverage(this, cluster, settings.faults());
    }

    /** Takes the applications of several checks through the same faults, which are those of the first. */
    static List<DeliveryReport> run(TestCluster cluster, List<DeliveryCheck> checks) {
        try (Faults faults = Faults.on(cluster)) {
            CheckRun run = new CheckRun(cluster, checks.get(0).settings(), faults);
            try {
                return run.runAndReport(checks);
            } catch (RuntimeException e) {
                throw ApplicationLog.withLogs(e, run.supervisor.keepLogs());
            } finally {
                checks.forEach(check -> check.process().ifPresent(TestApplication::kill));
                run.subjects.forEach(subject -> subject.traffic().close());
                run.releaseGroups();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new WorkloadException("The delivery check was interrupted.", e);
        }
    }

    /** Removes the members of the killed processes from their groups, because the next test may use the same groups. */
    private void releaseGroups() throws InterruptedException {
        try {
            if (faults.open().isEmpty()) {
                supervisor.removeDeadMembers();
            }
        } catch (WorkloadException e) {
            LOGGER.debug("The members of the application stay until their sessions expire", e);
        }
    }

    private List<DeliveryReport> runAndReport(List<DeliveryCheck> checks) throws InterruptedException {
        requireAccess(this, cluster::nodes);
        awaitCluster();
        endOffsetsAtStart = footprint.sample();
        try {
            long began = time.nanos();
            new StartUp(this, settings.startTimeout()).start(checks);
            startUpTime = Duration.ofNanos(time.nanos() - began);
        } catch (Incomplete e) {
            throw new WorkloadException(String.valueOf(e.getMessage()), null);
        }
        usualTopics.addAll(Footprint.topics(writtenSinceStart()));
        if (checks.stream().anyMatch(DeliveryCheck::canRestart)) {
            // Called for its side effect: it remembers which topics each group reads.
            groups.active();
        }
        Optional<String> incomplete = Optional.empty();
        try {
            ApplicationFaults application = new ApplicationFaults(this, cluster);
            for (Planned fault : plan(application)) {
                inject(fault);
            }
            coverage.judgeReplication(Footprint.topics(endOffsetsAtStart));
            settle();
            application.judgeGroupsWithoutCommit();
        } catch (Incomplete e) {
            incomplete = Optional.ofNullable(e.getMessage());
        }
        List<DeliveryReport> reports = new ArrayList<>();
        for (Subject subject : subjects) {
            subject.traffic().stopSending();
            subject.skipped().judge(subject.evidence());
            coverage.completeEvidence(subject, phases);
            subject.evidence().log = subject.check().process().map(TestApplication::log);
            DeliveryReport report =
                    new DeliveryReport(subject.ledger(), subject.evidence(), settings.seed(), phases, incomplete);
            if (incomplete.isEmpty()) {
                LOGGER.info("{}", report.describe());
            }
            reports.add(report);
        }
        return reports;
    }

    /**
     * Throws if the principal may not describe the cluster. Without this check, a missing permission would look like a cluster that does
     * not recover. Other errors may be temporary, and are left to the wait for recovery.
     */
    static void requireAccess(Waiter waiter, Runnable describeCluster) throws InterruptedException {
        boolean allowed = waiter.await(NEW_ACL_WAIT, () -> {
            try {
                describeCluster.run();
            } catch (TestClusterException e) {
                return Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                        .noneMatch(ClusterAuthorizationException.class::isInstance);
            }
            return true;
        });
        if (!allowed) {
            throw new WorkloadException(
                    "The delivery check is not authorized to describe the cluster. Pass TestCluster.connect the settings"
                            + " of a principal with Describe on the cluster; the application can keep its own.",
                    null);
        }
    }

    private List<Planned> plan(ApplicationFaults application) {
        Random random = new Random(settings.seed());
        BrokerFaults brokers = new BrokerFaults(this, cluster, random);
        OutageFaults outages = new OutageFaults(this, cluster);
        List<Planned> plan = new ArrayList<>();
        for (DeliveryFault fault : settings.faults()) {
            plan.add(new Planned(
                    fault.name(),
                    switch (fault) {
                        case KILL_LEADER -> brokers::killLeaders;
                        case KILL_GROUP_COORDINATOR -> brokers::killGroupCoordinators;
                        case KILL_TRANSACTION_COORDINATOR -> brokers::killTransactionCoordinators;
                        case FREEZE_BROKER -> brokers::freeze;
                        case BELOW_MIN_ISR -> brokers::dropBelowMinIsr;
                        case ROLLING_RESTART -> brokers::roll;
                        case RESTART_APPLICATION -> application::restart;
                        case LOST_COMMIT -> () -> application.loseCommits(settings.selected());
                        case ABORTED_TRANSACTIONS -> application::abortTransactions;
                        case FAILED_SENDS -> outages::failSends;
                        case CRASH_DURING_OUTAGE -> outages::crashDuringOutage;
                        case CRASH_WHILE_SENDS_HANG -> outages::crashWhileSendsHang;
                        case REDEPLOY_APPLICATION -> () -> Redeployment.inject(this, cluster);
                    }));
        }
        settings.custom()
                .forEach((name, action) -> plan.add(new Planned(name, () -> {
                    action.accept(faults);
                    String done = faults.open().stream().map(Fault::describe).collect(Collectors.joining("; "));
                    sleep(settings.faultDuration());
                    faults.undo();
                    return done.isEmpty() ? "ran the test's own fault" : done;
                })));
        subjects.stream()
                .flatMap(subject -> subject.check().dependencies().keySet().stream())
                .distinct()
                .forEach(name -> plan.add(new Planned(name, () -> outages.stopDependency(name))));
        Collections.shuffle(plan, random);
        return plan;
    }

    private void inject(Planned fault) throws InterruptedException {
        awaitCommitOfSkipped();
        LOGGER.info("Delivery check: next is {} (seed: {})", fault.name(), settings.seed());
        phaseDescription = "after " + fault.name();
        long began = time.nanos();
        subjects.forEach(subject -> subject.ledger().beginFaultPhase(fault.name(), began));
        String done;
        try {
            done = fault.injection().inject();
        } catch (NotApplicable e) {
            coverage.noteSkipped(fault.name(), e);
            if (settings.selected() && e.failsIfSelected()) {
                throw new Incomplete(fault.name() + " was selected, but cannot be injected: " + e.getMessage() + ".");
            }
            subjects.forEach(subject -> subject.ledger().cancelFaultPhase());
            phases.add(new DeliveryReport.Phase(fault.name(), false, "skipped: " + e.getMessage()));
            return;
        } catch (Incomplete e) {
            phases.add(new DeliveryReport.Phase(fault.name(), true, "not finished"));
            throw e;
        }
        long ended = time.nanos();
        phases.add(new DeliveryReport.Phase(fault.name(), true, done));
        // A fault that met no input has tested nothing.
        if (subjects.stream().anyMatch(subject -> subject.ledger().countCallsInProgress(began, ended) == 0)) {
            throw new Incomplete("No item was put in during " + fault.name() + ". Raise itemsPerSecond.");
        }
        awaitCluster();
        awaitOutput();
    }

    /** Stops the input, waits for missing items, and then waits until the output of each application has stopped changing. */
    private void settle() throws InterruptedException {
        if (phases.stream().noneMatch(DeliveryReport.Phase::injected)) {
            throw new Incomplete("No fault could be injected, so the check proves nothing.");
        }
        // An application that flushes rarely needs more patience than the settle time.
        Duration latency = awaitOutput().multipliedBy(2);
        subjects.forEach(subject -> subject.traffic().stopSending());
        if (!await(
                timeout(),
                () -> subjects.stream().noneMatch(subject -> subject.traffic().isSending()))) {
            throw new Incomplete("An input call did not return within " + Texts.seconds(timeout()) + ".");
        }
        long stopped = time.nanos();
        // A missing item may be waiting for its retry.
        await(
                settings.missingTimeout(),
                () -> subjects.stream().noneMatch(subject -> subject.ledger().hasMissing()));
        for (Subject subject : subjects) {
            awaitHeldBackItems(subject);
        }
        Duration limit = timeout().plus(settings.settleTime()).plus(latency);
        for (Subject subject : subjects) {
            if (!await(limit, () -> isSettled(subject, stopped, latency))) {
                throw new Incomplete("The output did not settle within " + Texts.seconds(limit)
                        + " after the last input." + subject.traffic().diagnosis());
            }
            subject.evidence().waited = Duration.ofNanos(time.nanos() - stopped);
        }
    }

    /** A missing item may be committed behind an open transaction. It counts as lost only once the output has been read to its end. */
    private void awaitHeldBackItems(Subject subject) throws InterruptedException {
        if (!subject.ledger().hasMissing()) {
            return;
        }
        Output output = subject.traffic().output();
        output.markEnd();
        if (!await(
                timeout(),
                () -> !subject.ledger().hasMissing() || output.describeUnread().isEmpty())) {
            throw new Incomplete("Cannot tell whether the missing items are lost." + output.describeUnread());
        }
    }

    /**
     * Whether the output has been unchanged since the input stopped for at least the settle time and the latency. Only time in which the
     * output could be read counts as quiet.
     */
    private boolean isSettled(Subject subject, long stopped, Duration latency) {
        long readAt = subject.traffic().lastReadBegan();
        Duration quiet =
                Collections.min(List.of(subject.ledger().sinceLastChange(readAt), Duration.ofNanos(readAt - stopped)));
        return quiet.compareTo(latency) >= 0 && quiet.compareTo(settings.settleTime()) >= 0;
    }

    /**
     * Waits until a new item of every key has reached the output, and returns how long that took. Throws {@link Incomplete} on a timeout.
     */
    Duration awaitOutput() throws InterruptedException {
        return awaitOutput(time.nanos());
    }

    Duration awaitOutput(long began) throws InterruptedException {
        awaitCatchUp(subjects, began, timeout());
        Optional<Subject> stuck = firstStalled(began);
        if (stuck.isPresent()) {
            Ledger ledger = stuck.get().ledger();
            boolean behind = ledger.isBehind(timeout().dividedBy(3), time.nanos());
            throw new Incomplete((behind ? "The application did not catch up " : "The application did not recover ")
                    + phaseDescription + ": in " + Texts.seconds(timeout())
                    + ", the input accepted " + Texts.count(ledger.count(Outcome.ACKNOWLEDGED, began), "item")
                    + ", and no new item of " + Texts.list(ledger.stalledKeys(began)) + " reached the output."
                    + stuck.get().traffic().diagnosis()
                    + (behind
                            ? " It still delivers older items, so it is too slow for the input. Lower itemsPerSecond, or raise timeout."
                            : " Look in its log for an exception that stopped a consumer or a producer, and check the start hook if there is one.")
                    + stuck.get().log());
        }
        return Duration.ofNanos(time.nanos() - began);
    }

    /**
     * Waits until, for every key, an item that was sent since a time has reached the output, and returns whether that happened in time.
     * Meanwhile, slows the input of each application that is working off a backlog.
     */
    boolean awaitCatchUp(List<Subject> some, long since, Duration atMost) throws InterruptedException {
        boolean done = await(atMost, () -> {
            for (Subject subject : subjects) {
                if (isCatchingUp(subject.ledger(), since)) {
                    subject.traffic().sender().begin(Sender.Variation.SLOW);
                } else {
                    subject.traffic().sender().end(Sender.Variation.SLOW);
                }
            }
            return some.stream()
                    .allMatch(subject -> subject.ledger().stalledKeys(since).isEmpty());
        });
        subjects.forEach(subject -> subject.traffic().sender().end(Sender.Variation.SLOW));
        return done;
    }

    /**
     * Whether an application is working off a backlog: the wait has lasted a while and the output is changing, but some key has no new item
     * yet. At the full input rate, a slow application would have a new backlog by the time it has worked off this one.
     */
    private boolean isCatchingUp(Ledger ledger, long since) {
        return time.nanos() - since > CATCH_UP_WINDOW.toNanos()
                && ledger.sinceLastChange(time.nanos()).compareTo(CATCH_UP_WINDOW) < 0
                && !ledger.stalledKeys(since).isEmpty();
    }

    /** Gives skipped items time to come out or to be committed, so that the next step does not replay them; see {@link SkippedItems}. */
    void awaitCommitOfSkipped() throws InterruptedException {
        Duration atMost = Collections.max(List.of(COMMIT_WAIT, settings.missingTimeout()));
        for (Subject subject : subjects) {
            subject.skipped().awaitDeliveryOrCommit(this, atMost, () -> SkippedItems.watchCommits(this));
        }
    }

    Optional<Subject> firstStalled(long since) {
        return subjects.stream()
                .filter(subject -> !subject.ledger().stalledKeys(since).isEmpty())
                .findFirst();
    }

    void awaitCluster() {
        Recovery.of(cluster).await(timeout());
    }

    /** The partitions that have been written since the start, the internal ones too. */
    List<Partition> writtenSinceStart() throws InterruptedException {
        return footprint.writtenSince(endOffsetsAtStart);
    }

    /**
     * Waits until a new item of every key has reached the output, and returns the partitions that were written meanwhile, without the
     * internal ones. Throws {@link Incomplete} if there are none.
     */
    List<Partition> awaitWrittenPartitions() throws InterruptedException {
        List<Partition> before = footprint.sample();
        awaitOutput();
        List<Partition> written = new ArrayList<>();
        // With acks=1, a record counts for the end offset only when the followers have it too.
        await(
                Duration.ofSeconds(5),
                () -> written.addAll(footprint.writtenSince(before).stream()
                        .filter(partition -> !partition.isInternal())
                        .toList()));
        if (written.isEmpty()) {
            throw new Incomplete("Items reach the output, but no topic of the test cluster is written, so no traffic"
                    + " would cross a fault. Connect the application to " + cluster.bootstrapServers() + ".");
        }
        return written;
    }

    /** Holds once every application has had an input call in progress, from now on. */
    Condition inputFromNow() {
        long since = time.nanos();
        return () ->
                subjects.stream().allMatch(subject -> subject.ledger().countCallsInProgress(since, time.nanos()) > 0);
    }

    /**
     * Polls a condition. Each poll also throws if a traffic thread has failed or the agent has refused a client. While no cluster fault is
     * open, it restarts the processes that have exited.
     */
    @Override
    public boolean await(Duration atMost, Condition condition) throws InterruptedException {
        long began = time.nanos();
        while (true) {
            subjects.forEach(subject -> subject.traffic().throwIfBroken());
            supervisor.requireNoClientRefused();
            // With a broker down, the requests of a restart could outlast the fault.
            if (faults.open().isEmpty()) {
                supervisor.restartExitedProcesses();
            }
            if (condition.holds()) {
                return true;
            }
            if (time.nanos() - began >= atMost.toNanos()) {
                return false;
            }
            time.sleep(POLL);
        }
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        time.sleep(duration);
    }

    List<Subject> subjects() {
        return subjects;
    }

    /** The applications that are known to use a topic, or else all. */
    List<Subject> subjectsUsing(String topic) {
        List<Subject> users =
                subjects.stream().filter(subject -> subject.uses(topic)).toList();
        return users.isEmpty() ? subjects : users;
    }

    void noteRejection(String topic, DeliveryFault fault) {
        subjectsUsing(topic).forEach(subject -> subject.evidence().rejections.add(fault.name()));
    }

    void updateAllEvidence(Consumer<Evidence> note) {
        subjects.forEach(subject -> note.accept(subject.evidence()));
    }

    /** The topics that the check writes itself. */
    List<String> inputTopics() {
        return subjects.stream()
                .flatMap(subject -> subject.check().inputTopicName().stream())
                .toList();
    }

    /** The topics that were written before the first fault. */
    Set<String> usualTopics() {
        return usualTopics;
    }

    /** Whether the run kills the applications anyway: all are processes, and {@code RESTART_APPLICATION} is planned. */
    boolean hasCrashes() {
        return settings.faults().contains(DeliveryFault.RESTART_APPLICATION)
                && subjects.stream().allMatch(Subject::isProcess);
    }

    /** How long the first items took, with the start of the processes. */
    Duration startUpTime() {
        return startUpTime;
    }

    Groups groups() {
        return groups;
    }

    Supervisor supervisor() {
        return supervisor;
    }

    Faults faults() {
        return faults;
    }

    Footprint footprint() {
        return footprint;
    }

    Duration timeout() {
        return settings.timeout();
    }

    Duration faultDuration() {
        return settings.faultDuration();
    }
}
