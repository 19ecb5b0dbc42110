// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.delivery.DeliveryCheck.Dependency;
import io.quorate.testkit.delivery.internal.ClientAgent;
import io.quorate.testkit.internal.Texts;
import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Injects the faults that take away what the application writes to: topics that reject records, producers that hang, or a stopped
 * dependency. {@link CheckRun} calls one method for each fault. The method undoes its fault, and returns a description for the report.
 */
final class OutageFaults {
    /** Topics are made to reject records one after the other. With more topics than this, several share a round. */
    private static final int ROUNDS = 3;

    /** How long an application may take to send. */
    private static final Duration PATIENCE = Duration.ofSeconds(8);

    /** Outlasts the ten attempts of Spring's default error handler, if each waits a second for a connection and then polls again. */
    private static final Duration GIVE_UP_WAIT = Duration.ofSeconds(20);

    private final Time time = Time.system();
    private final CheckRun run;
    private final TestCluster cluster;

    OutageFaults(CheckRun run, TestCluster cluster) {
        this.run = run;
        this.cluster = cluster;
    }

    /** Makes the topics that the applications write reject records, in rounds, and records for each topic whether a send failed. */
    String failSends() throws InterruptedException {
        if (!canReject()) {
            throw new NotApplicable(
                    "it changes topic configs, which needs a cluster of the test's own, with Kafka 2.3");
        }
        Set<String> busy = Footprint.topics(run.awaitWrittenPartitions());
        Set<String> topics = Footprint.topics(run.writtenSinceStart());
        run.inputTopics().forEach(topics::remove);
        // Leave out retry and dead-letter topics that were written only during an earlier outage.
        run.updateAllEvidence(
                evidence -> topics.removeIf(topic -> evidence.detours.contains(topic) && !busy.contains(topic)));
        if (topics.isEmpty()) {
            run.updateAllEvidence(evidence -> evidence.gaps.remove(Evidence.FAILED_SEND));
            throw new NotApplicable(NotApplicable.Kind.NO_TARGET, "the application writes no topic");
        }
        List<String> pending = new ArrayList<>(topics);
        int topicsPerRound = Math.max(run.subjects().size(), (pending.size() + ROUNDS - 1) / ROUNDS);
        Set<String> failed = new TreeSet<>();
        while (!pending.isEmpty()) {
            List<String> round = List.copyOf(pending.subList(0, Math.min(topicsPerRound, pending.size())));
            pending.removeAll(round);
            // A restart in this round would replay what the application has dropped in the last one.
            run.awaitCommitOfSkipped();
            // Topics are queued again only if this round made a send to a further topic fail, so the loop ends.
            if (failed.addAll(failSends(round))) {
                // A topic that is written after a failed one of the round has had no traffic, so it gets another round.
                round.stream().filter(topic -> !failed.contains(topic)).forEach(pending::add);
            }
        }
        run.updateAllEvidence(evidence -> evidence.sendsTried.addAll(topics));
        for (String topic : topics) {
            // A topic that is written rarely, or only at the start, cannot always be hit. Missing it is only a limit,
            // provided that a send to another topic failed.
            boolean missIsGap = busy.contains(topic) || failed.isEmpty();
            if (failed.contains(topic)) {
                run.noteRejection(topic, DeliveryFault.FAILED_SENDS);
            } else {
                run.subjectsUsing(topic)
                        .forEach(subject -> (missIsGap ? subject.evidence().gaps : subject.evidence().limits)
                                .add("a failed send to " + topic + " (raise faultDuration)"));
            }
        }
        run.updateAllEvidence(evidence -> evidence.gaps.remove(Evidence.FAILED_SEND));
        if (!failed.isEmpty()) {
            run.updateAllEvidence(
                    evidence -> evidence.observedEffects.add("sends to " + Texts.list(failed) + " failed"));
        }
        return failed.isEmpty() ? "no send was seen to fail" : "the brokers rejected sends to " + Texts.list(failed);
    }

    /** Makes some topics reject records for a while, lets the applications recover, and returns the topics to which a send failed. */
    private List<String> failSends(List<String> topics) throws InterruptedException {
        Set<String> writtenBefore = Footprint.topics(run.writtenSinceStart());
        Rejection rejection = Rejection.of(run, cluster, topics);
        List<String> failed = new ArrayList<>();
        Liveness liveness = new Liveness(run, run.subjects());
        long began = time.nanos();
        rejection.rejectDuring(() -> {
            run.sleep(run.faultDuration());
            // Poll until some send has failed. The predicate tells whether an application has reacted to a rejection:
            // it was started again, or an input call has failed.
            run.await(
                    PATIENCE,
                    () -> failed.addAll(rejection.topicsWithFailedSends(
                            subject -> run.supervisor().startedSince(subject.check(), began)
                                    || subject.ledger().count(Outcome.UNKNOWN, began) > 0)));
        });
        liveness.restartIfStalled("a failed send");
        noteDetours(writtenBefore, run.subjects());
        return failed;
    }

    /**
     * Stops a dependency, gives the applications time to run out of retries, and keeps it down for a while longer. Records whether items
     * went to another output topic, passed as if nothing had happened (a gap), or were held up.
     */
    String stopDependency(String name) throws InterruptedException {
        List<Subject> subjects = run.subjects().stream()
                .filter(subject -> subject.check().dependencies().containsKey(name))
                .toList();
        Set<String> writtenBefore = Footprint.topics(run.writtenSinceStart());
        // An application that writes rarely must meet the outage too.
        Duration duration = run.faultDuration().plus(run.awaitOutput());
        List<Dependency> dependencies = subjects.stream()
                .map(subject -> subject.check().dependencies().get(name))
                .toList();
        Set<String> groups = run.groups().active();
        // Error handlers count attempts by partition and take the partitions in turn, so they give up soonest with one.
        subjects.forEach(subject -> subject.traffic().sender().begin(Sender.Variation.FIRST_KEY_ONLY));
        long narrowed = time.nanos();
        run.await(duration, () -> subjects.stream().allMatch(subject -> deliversFirstKey(subject, narrowed)));
        Liveness liveness = new Liveness(run, subjects);
        List<Footprint.Partition> before = run.footprint().sample();
        long began = time.nanos();
        runWhileStopped(dependencies, () -> {
            long since = time.nanos();
            awaitGivingUpAndReturnRetrying(subjects, groups, since)
                    .forEach(subject -> subject.evidence()
                            .limits
                            .add("retries or timeouts that outlast the outage of " + name + " (raise faultDuration)"));
            subjects.forEach(subject -> subject.traffic().sender().end(Sender.Variation.FIRST_KEY_ONLY));
            new Outage(run, run.footprint()).hold(duration, run.inputFromNow(), run.timeout());
            Set<String> diverted = Footprint.topics(run.footprint().writtenSince(before));
            diverted.removeAll(run.usualTopics());
            for (Subject subject : subjects) {
                subject.evidence().dependencies.add(name);
                if (!Collections.disjoint(diverted, subject.check().outputTopicNames())) {
                    subject.evidence()
                            .observedEffects
                            .add("items went to " + Texts.list(diverted) + " while " + name + " was down");
                } else if (subject.ledger().stalledKeys(since).isEmpty()
                        && subject.ledger().count(Outcome.UNKNOWN, since) == 0) {
                    subject.evidence()
                            .gaps
                            .add("an outage of " + name
                                    + " (items went through while it was stopped; check its stop hook)");
                } else {
                    boolean readable = subject.traffic().lastReadBegan() - since > 0;
                    subject.evidence()
                            .observedEffects
                            .add((readable ? "items were held up" : "the output was unreadable") + " while " + name
                                    + " was down");
                }
            }
        });
        Duration down = Duration.ofNanos(time.nanos() - began);
        // An early restart kills the process, which can cause duplicates. Only a test that crashes the application
        // anyway has to expect those.
        if (run.hasCrashes()) {
            liveness.restartIfStalled("the outage of " + name);
        } else {
            liveness.restartIfStoppedOrTimedOut("the outage of " + name);
        }
        noteDetours(writtenBefore, subjects);
        return "stopped it for " + Texts.seconds(down);
    }

    /** Waits until each application has exited, or committed, failed or delivered a new item, and returns those that have not. */
    private List<Subject> awaitGivingUpAndReturnRetrying(List<Subject> subjects, Set<String> groups, long since)
            throws InterruptedException {
        List<Subject> waiting = new ArrayList<>(subjects);
        run.await(Collections.max(List.of(GIVE_UP_WAIT, run.faultDuration())), () -> {
            run.groups().noteCommits(groups, waiting);
            waiting.removeIf(subject -> subject.ledger().hasCommitted(since)
                    || subject.ledger().count(Outcome.UNKNOWN, since) > 0
                    || run.supervisor().startedSince(subject.check(), since)
                    || deliversFirstKey(subject, since));
            return waiting.isEmpty();
        });
        return waiting;
    }

    private static boolean deliversFirstKey(Subject subject, long since) {
        return !subject.ledger().stalledKeys(since).contains(Ledger.keyName(0));
    }

    /**
     * Kills each process while its output topics reject records or, failing that, while its dependencies are down. Whatever the application
     * confirms or commits while it cannot write must survive its crash.
     */
    String crashDuringOutage() throws InterruptedException {
        List<Subject> subjects = new ArrayList<>();
        Set<String> topics = new TreeSet<>();
        List<Dependency> dependencies = new ArrayList<>();
        for (Subject subject :
                run.subjects().stream().filter(Subject::isProcess).toList()) {
            // A dead-letter topic stays writable.
            List<String> output = subject.check().outputTopicNames().stream()
                    .filter(topic -> canReject() && run.usualTopics().contains(topic))
                    .toList();
            if (!output.isEmpty()) {
                subject.check()
                        .dependencies()
                        .keySet()
                        .forEach(name -> subject.evidence()
                                .limits
                                .add("a crash while " + name + " is down (the output topic failed instead)"));
            }
            // Prefer the output topics. The dependencies are stopped only if the application adds no topic.
            if (topics.addAll(output)
                    || dependencies.addAll(subject.check().dependencies().values())) {
                subjects.add(subject);
            }
        }
        if (subjects.isEmpty()) {
            throw new NotApplicable("it needs application, and outputTopic or a dependency");
        }
        Set<String> groups = run.groups().active();
        Set<String> writtenBefore = Footprint.topics(run.writtenSinceStart());
        CheckRun.Step crash = () -> runWhileStopped(dependencies, () -> crashAfterCommit(subjects, groups));
        if (topics.isEmpty()) {
            crash.run();
        } else {
            Rejection rejection = Rejection.of(run, cluster, topics);
            rejection.rejectDuring(() -> {
                run.await(
                        PATIENCE,
                        () -> subjectsWithoutRejection(subjects, rejection).isEmpty());
                crash.run();
            });
            subjectsWithoutRejection(subjects, rejection)
                    .forEach(subject -> subject.evidence()
                            .gaps
                            .add("a crash while "
                                    + String.join(" or ", subject.check().outputTopicNames())
                                    + " rejects records (no send was rejected)"));
        }
        noteDetours(writtenBefore, subjects);
        run.supervisor().start(subjects);
        return "killed the application while it could not write its output";
    }

    /**
     * The applications that have output topics, none of which has rejected a send yet. One rejection is enough, because it may keep the
     * application from writing its other topics.
     */
    private static List<Subject> subjectsWithoutRejection(List<Subject> subjects, Rejection rejection) {
        List<String> counted = rejection.topicsWithRejections();
        return subjects.stream()
                .filter(subject -> !subject.check().outputTopicNames().isEmpty()
                        && Collections.disjoint(counted, subject.check().outputTopicNames()))
                .toList();
    }

    /**
     * Blocks the producers of each process, gives it time to commit, and kills it. This catches an application that stops at the first
     * failed send, but commits items whose sends have had no answer yet.
     */
    String crashWhileSendsHang() throws InterruptedException {
        List<Subject> subjects = run.subjects().stream()
                .filter(subject ->
                        subject.isProcess() && subject.process().clients().hasNoted(ClientAgent.PRODUCER))
                .toList();
        if (subjects.isEmpty()) {
            throw new NotApplicable(NotApplicable.Kind.NO_OPTIONAL_TARGET, "no producer was seen in the process");
        }
        Set<String> groups = run.groups().active();
        long began = time.nanos();
        subjects.forEach(subject -> subject.process().clients().hangProducers());
        crashAfterCommit(subjects, groups);
        Duration held = Duration.ofNanos(time.nanos() - began);
        for (Subject subject : subjects) {
            subject.ledger().excludeFromStalls(DeliveryFault.CRASH_WHILE_SENDS_HANG.name(), held);
            if (!subject.process().clients().hasNoted(ClientAgent.HANG)) {
                subject.evidence().limits.add("a crash while sends hang (the application sent nothing in that time)");
            }
        }
        run.supervisor().start(subjects);
        run.await(run.timeout(), run.inputFromNow());
        return "blocked the application's producers for " + Texts.seconds(held) + ", and killed it";
    }

    /** Kills the processes once each has committed a new item, or else when the wait ends. Without groups, waits for the fault duration. */
    private void crashAfterCommit(List<Subject> subjects, Set<String> groups) throws InterruptedException {
        long since = time.nanos();
        run.await(groups.isEmpty() ? run.faultDuration() : CheckRun.COMMIT_WAIT, () -> {
            run.groups().noteCommits(groups, subjects);
            return subjects.stream().allMatch(subject -> subject.ledger().hasCommitted(since));
        });
        subjects.forEach(run.supervisor()::stop);
    }

    /** Records as detours the topics that have been written for the first time since {@code writtenBefore} was read. */
    private void noteDetours(Set<String> writtenBefore, List<Subject> subjects) throws InterruptedException {
        Set<String> detours = Footprint.topics(run.writtenSinceStart());
        detours.removeAll(writtenBefore);
        subjects.forEach(subject -> subject.evidence().detours.addAll(detours));
    }

    private boolean canReject() {
        return cluster.isOwn()
                && cluster.nodes().stream().map(TestNode::release).allMatch(release -> release.isAtLeast(2, 3));
    }

    private static void runWhileStopped(List<Dependency> dependencies, CheckRun.Step step) throws InterruptedException {
        if (dependencies.isEmpty()) {
            step.run();
            return;
        }
        Dependency first = dependencies.get(0);
        try {
            DeliveryCheck.runHook("stop " + first.name(), first.stop());
            runWhileStopped(dependencies.subList(1, dependencies.size()), step);
        } finally {
            DeliveryCheck.runHook("start " + first.name(), first.start());
        }
    }
}
