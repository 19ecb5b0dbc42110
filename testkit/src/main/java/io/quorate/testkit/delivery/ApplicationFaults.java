// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.delivery.Footprint.Group;
import io.quorate.testkit.internal.Texts;
import io.quorate.testkit.load.WorkloadException;
import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Injects the built-in faults that act on the application or its input: {@code RESTART_APPLICATION}, {@code LOST_COMMIT} and
 * {@code ABORTED_TRANSACTIONS}. {@link CheckRun} calls one method for each fault. The method returns a description for the report, and
 * leaves the application running.
 *
 * <p>A <em>gap</em> is an untested scenario that makes the run inconclusive, and a <em>limit</em> is one that does not; see
 * {@link Evidence}.
 */
final class ApplicationFaults {
    private static final int RESTARTS_WITH_BACKLOG = 2;

    /** Twice the default of {@code auto.commit.interval.ms}. */
    private static final Duration FIRST_COMMIT_WAIT = Duration.ofSeconds(10);

    /** Longer than the default of {@code session.timeout.ms}. */
    private static final Duration SESSION_EXPIRY_WAIT = Duration.ofSeconds(50);

    interface Restart<T> {
        void restart(T application) throws InterruptedException;
    }

    private final CheckRun run;
    private final Groups groups;
    private final TestCluster cluster;
    private final Admin admin;
    private final List<Subject> restartable;
    private final Set<String> outputTopics = new HashSet<>();
    private final Set<String> groupsWithoutCommit = new TreeSet<>();

    ApplicationFaults(CheckRun run, TestCluster cluster) {
        this.run = run;
        this.groups = run.groups();
        this.cluster = cluster;
        this.admin = cluster.admin();
        this.restartable = run.subjects().stream()
                .filter(subject -> subject.check().canRestart())
                .toList();
        run.subjects().forEach(subject -> outputTopics.addAll(subject.check().outputTopicNames()));
    }

    /**
     * Stops each application right after a commit and starts it again, then restarts it up to twice more while it works off the backlog.
     */
    String restart() throws InterruptedException {
        requireRestartable();
        Set<String> members = run.footprint().members();
        Set<String> activeGroups = groups.active();
        runThenStart(restartable, () -> {
            stopAfterCommit(activeGroups);
            groups.noteCommits(activeGroups, restartable);
            // A process has a backlog by the time it has started. An application with hooks is kept stopped to build
            // one up.
            if (anyRestartsByHooks()) {
                long since = Time.system().nanos();
                run.sleep(run.faultDuration());
                // The stop hook had no effect if every key still has output and every member is still in its group.
                // Output alone proves nothing: another instance may have taken over, but then a member has left.
                if (restartable.stream()
                                .allMatch(subject ->
                                        subject.ledger().stalledKeys(since).isEmpty())
                        && !members.isEmpty()
                        && run.footprint().members().containsAll(members)) {
                    throw new WorkloadException(
                            "The stop hook did not stop the application: items still reach the output, and no consumer has left its group.",
                            null);
                }
            }
        });
        String again = restartWithBacklog(run, run.timeout(), restartable, run.supervisor()::progress, subject -> {
            run.supervisor().stop(subject);
            runThenStart(List.of(subject), () -> groups.noteCommits(activeGroups, List.of(subject)));
        });
        run.awaitOutput();
        return (anyRestartsByHooks()
                        ? "stopped the application for " + Texts.seconds(run.faultDuration())
                        : "killed the application")
                + again;
    }

    /**
     * Stops each application right after it has committed a new item, when its offsets are furthest ahead of its output, or else when the
     * wait times out. Does not wait if no group is active or the input does not reveal the offsets of the items.
     */
    private void stopAfterCommit(Set<String> active) throws InterruptedException {
        long since = Time.system().nanos();
        List<Subject> waiting = new ArrayList<>(restartable);
        run.await(CheckRun.COMMIT_WAIT, () -> {
            groups.noteCommits(active, waiting);
            for (Subject subject : List.copyOf(waiting)) {
                if (active.isEmpty()
                        || !subject.traffic().sender().yieldsRecordMetadata()
                        || subject.ledger().hasCommitted(since)) {
                    run.supervisor().stop(subject);
                    waiting.remove(subject);
                }
            }
            return waiting.isEmpty();
        });
        waiting.forEach(run.supervisor()::stop);
    }

    /**
     * Restarts each application as soon as it delivers again, which is in the middle of a batch, and returns the end of a sentence that
     * says how often. One that does not deliver in time is left to the check of its recovery.
     */
    static <T> String restartWithBacklog(
            Waiter waiter, Duration timeout, List<T> applications, ToLongFunction<T> delivered, Restart<T> restart)
            throws InterruptedException {
        long[] before = applications.stream().mapToLong(delivered).toArray();
        int[] restarts = new int[before.length];
        boolean all = waiter.await(timeout, () -> {
            for (int i = 0; i < before.length; i++) {
                T application = applications.get(i);
                if (restarts[i] < RESTARTS_WITH_BACKLOG && delivered.applyAsLong(application) > before[i]) {
                    restart.restart(application);
                    before[i] = delivered.applyAsLong(application);
                    restarts[i]++;
                }
            }
            return Arrays.stream(restarts).allMatch(count -> count == RESTARTS_WITH_BACKLOG);
        });
        if (all) {
            return ", and twice more while it caught up";
        }
        return Arrays.stream(restarts).allMatch(count -> count > 0) ? ", and once more while it caught up" : "";
    }

    /**
     * Notes the groups' offsets, lets the groups commit again, stops the applications, rewinds the groups to the noted offsets, and starts
     * the applications again. {@code selected} is true if the test chose its faults by name.
     */
    String loseCommits(boolean selected) throws InterruptedException {
        requireRestartable();
        if (!selected && !cluster.isOwn()) {
            throw new NotApplicable(
                    "it could rewind the groups of other applications; select it by name if there are none");
        }
        Map<String, Map<TopicPartition, OffsetAndMetadata>> rewindTargets = awaitRewindTargets(selected);
        Map<String, Map<TopicPartition, OffsetAndMetadata>> lastCommits = new HashMap<>();
        Set<String> candidates = new TreeSet<>(rewindTargets.keySet());
        runThenStart(restartable, () -> {
            restartable.forEach(run.supervisor()::stop);
            run.supervisor().removeDeadMembers();
            // Kafka alters the offsets only of a group without members.
            rewindTargets.keySet().removeAll(awaitEmptyAndReturnActive(candidates));
            lastCommits.putAll(groups.commits(rewindTargets.keySet()));
            for (var group : rewindTargets.entrySet()) {
                Footprint.get(
                        "offset reset of group " + group.getKey(),
                        admin.alterConsumerGroupOffsets(group.getKey(), group.getValue())
                                .all());
            }
        });
        if (rewindTargets.isEmpty()) {
            throw new NotApplicable("the stop left members in every group: " + Texts.list(candidates));
        }
        // The replay belongs to this fault, also if the application flushes it late.
        run.awaitOutput();
        List<String> rewound = rewound(rewindTargets, lastCommits);
        rewound.forEach(candidates::remove);
        // A group that was not rewound is a gap, unless it reads only the output, or is known to read only topics that
        // were not written before the first fault.
        candidates.removeIf(group -> readsOnlyOutput(group)
                || !(readsUsualTopic(group) || groups.topicsReadBy(group).isEmpty()));
        addLostCommitGaps(candidates, "it kept members, or did not commit again; shorten the commit interval");
        if (rewound.isEmpty()) {
            return "restarted the application, but found no new commit of " + Texts.list(rewindTargets.keySet())
                    + " to take back";
        }
        run.updateAllEvidence(evidence -> {
            evidence.gaps.remove(Evidence.LOST_COMMIT);
            evidence.observedEffects.add("commits of " + Texts.list(rewound) + " were taken back");
        });
        return "took back the last commits of " + Texts.list(rewound);
    }

    /**
     * At the end of the run, judges the groups that had no commit when {@code LOST_COMMIT} ran. A group that has committed since is a gap.
     * A group that has never committed keeps its offsets elsewhere, so Kafka cannot lose them; that is only a limit.
     */
    void judgeGroupsWithoutCommit() throws InterruptedException {
        groups.commits(groupsWithoutCommit).forEach((group, offsets) -> {
            if (offsets.isEmpty()) {
                run.updateAllEvidence(
                        evidence -> evidence.limits.add("the loss of an offset that is stored apart from the output ("
                                + group + " never committed to Kafka)"));
            } else {
                addLostCommitGaps(Set.of(group), "it had not committed yet; shorten the commit interval");
            }
        });
    }

    /** Adds a gap for each group to every restartable application, unless the group reads the input topic of another application. */
    private void addLostCommitGaps(Set<String> groupIds, String why) {
        for (Subject subject : restartable) {
            groups.withoutGroupsOf(
                            groupIds,
                            run.subjects().stream()
                                    .filter(other -> !other.equals(subject))
                                    .toList())
                    .forEach(group -> subject.evidence().gaps.add("a lost commit of " + group + " (" + why + ")"));
        }
    }

    /**
     * Chooses the groups to rewind, and returns their current offsets after giving them time to commit newer ones. Unless the fault was
     * selected, leaves out the groups that read no topic that is being written, and those that commit in one transaction with their output.
     * Throws {@link NotApplicable} if no group is left.
     */
    private Map<String, Map<TopicPartition, OffsetAndMetadata>> awaitRewindTargets(boolean selected)
            throws InterruptedException {
        Set<String> candidates = findRewindCandidates();
        Map<String, Map<TopicPartition, OffsetAndMetadata>> rewindTargets = new TreeMap<>();
        // Wait for a first commit, but only from groups that can be expected to make one. Those still without one are
        // judged at the end of the run.
        Set<String> uncommitted = new TreeSet<>(candidates);
        run.await(FIRST_COMMIT_WAIT, () -> {
            rewindTargets.putAll(groups.commits(candidates));
            rewindTargets.values().removeIf(Map::isEmpty);
            uncommitted.removeIf(
                    group -> rewindTargets.containsKey(group) || !readsUsualTopic(group) || readsOnlyOutput(group));
            return uncommitted.isEmpty();
        });
        groupsWithoutCommit.addAll(uncommitted);
        Set<String> busyTopics = Footprint.topics(run.awaitWrittenPartitions());
        if (!selected) {
            rewindTargets
                    .values()
                    .removeIf(offsets -> offsets.keySet().stream().noneMatch(one -> busyTopics.contains(one.topic())));
        }
        List<Footprint.Partition> written = run.writtenSinceStart();
        // In the test's JVM, the output's callback may read any topic.
        Set<String> outputs = anyRestartsByHooks() ? Footprint.topics(written) : outputTopics;
        // A crash cannot lose a commit and keep the output if both are in one transaction.
        Set<String> atomic = selected ? Set.of() : groups.committingWithOutput(written, outputs);
        rewindTargets.keySet().removeAll(atomic);
        // With no commit that could be lost, the gap with which every run starts does not apply.
        if (rewindTargets.isEmpty()) {
            run.updateAllEvidence(evidence -> evidence.gaps.remove(Evidence.LOST_COMMIT));
            if (!uncommitted.isEmpty()) {
                // judgeGroupsWithoutCommit says what that leaves untested.
                throw new NotApplicable(
                        NotApplicable.Kind.NO_TARGET,
                        "no consumer group has committed offsets; shorten the commit interval");
            }
            throw new NotApplicable(
                    NotApplicable.Kind.NO_TARGET,
                    atomic.isEmpty()
                            ? "no consumer group is active"
                            : "transactions commit the offsets of " + Texts.list(atomic) + " together with records");
        }
        run.await(
                CheckRun.COMMIT_WAIT,
                () -> rewound(rewindTargets, groups.commits(rewindTargets.keySet()))
                                .size()
                        == rewindTargets.size());
        return rewindTargets;
    }

    /** Returns the groups that may be the application's own. */
    private Set<String> findRewindCandidates() throws InterruptedException {
        Map<String, Integer> sizes = groups.sizes();
        // A consumer that assigns its partitions itself is no member of the group for which it commits.
        Set<String> candidates = new TreeSet<>(sizes.keySet());
        if (cluster.isOwn()) {
            run.footprint().describeGroups().stream()
                    .filter(Group::isSimple)
                    .forEach(group -> candidates.add(group.groupId()));
        }
        if (!anyRestartsByHooks()) {
            // A group that had members before the process started is not rewound. If it has grown since, the
            // application is taken to have joined it, which leaves a gap.
            run.supervisor().earlierGroups().forEach((group, size) -> {
                if (candidates.remove(group) && sizes.getOrDefault(group, 0) > size) {
                    addLostCommitGaps(
                            Set.of(group), "it had members before the process started; stop the other instance");
                }
            });
        }
        return candidates;
    }

    /** Whether a group reads a topic that was written before the first fault. A group that only waits for retries may never commit. */
    private boolean readsUsualTopic(String group) {
        return groups.topicsReadBy(group).stream().anyMatch(run.usualTopics()::contains);
    }

    /** A group that reads only output topics is the test's own, and has nothing to commit while the application is stopped. */
    private boolean readsOnlyOutput(String group) {
        Set<String> read = groups.topicsReadBy(group);
        return !read.isEmpty()
                && outputTopics.containsAll(read)
                && read.stream().noneMatch(run.inputTopics()::contains);
    }

    /**
     * Waits for the groups of the stopped applications to become empty, and returns the candidates that still have members. A stopped
     * member may stay in its group until its session expires. The wait does not count as a stall of the application.
     */
    private Set<String> awaitEmptyAndReturnActive(Set<String> candidates) throws InterruptedException {
        Map<String, Set<Map<TopicPartition, OffsetAndMetadata>>> observedCommits = new HashMap<>();
        Set<String> active = new TreeSet<>(candidates);
        long began = Time.system().nanos();
        run.await(run.timeout(), () -> {
            active.retainAll(groups.active());
            groups.commits(active)
                    .forEach((group, offsets) -> observedCommits
                            .computeIfAbsent(group, id -> new HashSet<>())
                            .add(offsets));
            // Stop waiting once every group that has members belongs to someone else. Either it has committed twice
            // more, or it reads only the output and another candidate has become empty.
            if (active.stream()
                    .allMatch(group -> (readsOnlyOutput(group) && active.size() < candidates.size())
                            || observedCommits.getOrDefault(group, Set.of()).size() > 2)) {
                return true;
            }
            run.sleep(Duration.ofMillis(200));
            // Also stop once some group is empty and the session of a stopped member would have expired.
            return active.size() < candidates.size() && Time.system().nanos() - began > SESSION_EXPIRY_WAIT.toNanos();
        });
        Duration waited = Duration.ofNanos(Time.system().nanos() - began);
        restartable.forEach(subject -> subject.ledger().excludeFromStalls(DeliveryFault.LOST_COMMIT.name(), waited));
        return active;
    }

    /**
     * The groups whose last commit is ahead of the earlier one in some partition, so that a rewind takes something back. A group that
     * commits rarely, or reads an idle topic, has the same offsets as before.
     */
    static List<String> rewound(
            Map<String, Map<TopicPartition, OffsetAndMetadata>> before,
            Map<String, Map<TopicPartition, OffsetAndMetadata>> last) {
        return before.entrySet().stream()
                .filter(group -> last.getOrDefault(group.getKey(), Map.of()).entrySet().stream()
                        .anyMatch(now -> {
                            OffsetAndMetadata earlier = group.getValue().get(now.getKey());
                            return earlier != null
                                    && earlier.offset() < now.getValue().offset();
                        }))
                .map(Map.Entry::getKey)
                .toList();
    }

    String abortTransactions() throws InterruptedException {
        List<Subject> subjects = run.subjects().stream()
                .filter(subject -> subject.check().abortsTransactions())
                .toList();
        subjects.forEach(subject -> subject.traffic().sender().begin(Sender.Variation.ABORTING));
        boolean aborted = run.await(
                run.timeout(),
                () -> subjects.stream().allMatch(subject -> subject.ledger().count(Outcome.ABORTED) >= 5));
        subjects.forEach(subject -> subject.traffic().sender().end(Sender.Variation.ABORTING));
        if (!aborted) {
            throw new NotApplicable("no transaction could be aborted."
                    + subjects.get(0).traffic().diagnosis());
        }
        return "aborted the transactions of some items";
    }

    private void runThenStart(List<Subject> subjects, CheckRun.Step step) throws InterruptedException {
        try {
            step.run();
        } finally {
            run.supervisor().start(subjects);
        }
    }

    /** Whether some restartable application is stopped and started by the test's hooks, instead of being a process that the check runs. */
    private boolean anyRestartsByHooks() {
        return !restartable.stream().allMatch(Subject::isProcess);
    }

    /** Throws unless some application can be restarted, whether as a process or by hooks. */
    private void requireRestartable() {
        if (restartable.isEmpty()) {
            throw new NotApplicable("neither application nor restartWith is set");
        }
    }
}
