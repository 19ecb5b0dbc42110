// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.internal.Await;
import io.quorate.testkit.cluster.internal.jvm.NodeProcess;
import io.quorate.testkit.delivery.Footprint.Member;
import io.quorate.testkit.delivery.Footprint.Partition;
import io.quorate.testkit.internal.Texts;
import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Injects {@code REDEPLOY_APPLICATION}: replaces the process of an application as a deployment does, with SIGTERM during a backlog. If the
 * check allows a second instance, the new process starts before the old one is stopped.
 */
final class Redeployment {
    /** A cooperative rebalance has two rounds, and a member learns of each by a heartbeat, up to 5 s apart. */
    private static final Duration REBALANCE = Duration.ofSeconds(12);

    /**
     * The time from the input of a backlog to SIGTERM. The signal is timed by the input, because a fast application has worked a backlog
     * off by the time the output shows it.
     */
    private static final Duration FETCH = Duration.ofMillis(30);

    private final Time time = Time.system();
    private final CheckRun run;
    private final TestCluster cluster;
    private final Subject subject;

    private Redeployment(CheckRun run, TestCluster cluster, Subject subject) {
        this.run = run;
        this.cluster = cluster;
        this.subject = subject;
    }

    static String inject(CheckRun run, TestCluster cluster) throws InterruptedException {
        List<Subject> subjects =
                run.subjects().stream().filter(Subject::isProcess).toList();
        if (!subjects.stream().allMatch(subject -> subject.process().canTerminate())) {
            throw new NotApplicable(NotApplicable.Kind.SYSTEM, "this system has no SIGTERM");
        }
        Set<String> done = new LinkedHashSet<>();
        for (Subject subject : subjects) {
            Redeployment one = new Redeployment(run, cluster, subject);
            run.supervisor().stopSupervising(subject);
            done.add(
                    subject.check().allowsSecondInstance()
                            ? one.redeployWithSecondInstance()
                            : one.stopAndStart("use allowSecondInstance if two may run at once"));
        }
        run.await(run.timeout(), run.inputFromNow());
        return String.join("; ", done);
    }

    private String stopAndStart(String why) throws InterruptedException {
        subject.evidence().limits.add("a second instance (" + why + ")");
        terminateDuringBacklog();
        run.supervisor().start(List.of(subject));
        return "stopped the application during a backlog, and started it again";
    }

    /**
     * Starts a second instance, waits for it to join a group and get partitions, and then terminates the first. Falls back to a stop and a
     * start if either instance exits or the second joins no group.
     */
    private String redeployWithSecondInstance() throws InterruptedException {
        TestApplication application = subject.process();
        Set<String> oldMemberIds = run.footprint().members();
        long started = time.nanos();
        Liveness liveness = new Liveness(run, List.of(subject));
        NodeProcess second = application.startSecond(cluster);
        Waiter.Condition eitherExited = () -> !second.isAlive() || !application.isAlive();
        Predicate<Member> isNew = member -> !oldMemberIds.contains(member.id());
        Duration limit = run.startUpTime().multipliedBy(2).plus(Liveness.PATIENCE);
        boolean joined = run.await(
                limit, () -> eitherExited.holds() || !groupsWith(isNew).isEmpty());
        boolean secondGotPartitions = joined
                && awaitWithBacklog(() -> eitherExited.holds()
                        || !groupsWith(isNew.and(member -> !member.partitions().isEmpty()))
                                .isEmpty());
        // The second instance has partitions, but shares no group with the first, so nothing was handed over.
        boolean sharesNoGroup =
                secondGotPartitions && Collections.disjoint(groupsWith(isNew), groupsWith(isNew.negate()));
        if (joined && !eitherExited.holds()) {
            requireProgress(isNew, eitherExited);
            // What the first instance has dropped is lost only once it has committed past it.
            run.awaitCommitOfSkipped();
        }
        if (!second.isAlive() || !joined) {
            String why = second.isAlive()
                    ? "it joined no consumer group in " + Texts.seconds(limit)
                    : "it " + second.describeExit() + "; give each its own ports and files with ${quorate.instance}";
            TestApplication.killWithDescendants(second);
            return stopAndStart(why);
        }
        if (!application.isAlive()) {
            // The first instance was fenced, for example. The new instance gets the SIGTERM in its place.
            subject.evidence().exits++;
            promoteSecondInstance(oldMemberIds, started, liveness);
            run.supervisor().stopSupervising(subject);
            return stopAndStart(
                    "the first exited when it started; check that they share no transactional.id or group.instance.id");
        }
        if (sharesNoGroup) {
            subject.evidence()
                    .limits
                    .add(
                            "partitions that move between running instances (no group had members of both; check that they share the group.id, and no group.instance.id)");
        } else if (secondGotPartitions) {
            subject.evidence().observedEffects.add("a second instance took partitions from the first");
        } else {
            subject.evidence().limits.add("partitions that move between running instances (the second got none)");
        }
        terminateDuringBacklog();
        promoteSecondInstance(oldMemberIds, started, liveness);
        return "started a second instance, and stopped the first during a backlog";
    }

    /**
     * Ends the run if the output stalls while both instances run, because stopping the first would hide that it is stuck. A stall is
     * accepted if the first has caught up on its own partitions: the second may be a standby, and is judged once it runs alone.
     */
    private void requireProgress(Predicate<Member> isNew, Waiter.Condition exited) throws InterruptedException {
        List<Partition> before = run.footprint().sample();
        long since = time.nanos();
        if (run.awaitCatchUp(List.of(subject), since, Liveness.PATIENCE)) {
            return;
        }
        // The end offsets of the partitions that have changed during the stall.
        List<Partition> ends = run.footprint().sample().stream()
                .filter(end -> !before.contains(end))
                .toList();
        Ledger ledger = subject.ledger();
        if (!run.await(
                run.timeout(),
                () -> exited.holds() || ledger.stalledKeys(since).isEmpty() || firstInstanceCaughtUp(ends, isNew))) {
            throw new CheckRun.Incomplete(
                    "The application stalled in the rebalance with a second instance: no new item of "
                            + Texts.list(ledger.stalledKeys(since)) + " reached the output in "
                            + Texts.seconds(Liveness.PATIENCE.plus(run.timeout())) + "."
                            + subject.traffic().diagnosis()
                            + " Check that the first instance goes on after partitions are revoked, and that the two share no"
                            + " transactional.id. If a rebalance takes longer, raise timeout." + subject.log());
        }
    }

    /** Whether the rebalance is over, and the first instance has committed up to the given end offsets in the partitions that it kept. */
    private boolean firstInstanceCaughtUp(List<Partition> ends, Predicate<Member> isNew) throws InterruptedException {
        for (var group : run.supervisor().members(subject).entrySet()) {
            Collection<Member> members = group.getValue();
            if (members.stream().noneMatch(isNew)) {
                continue;
            }
            var commits = run.groups().lowestCommits(List.of(group.getKey()));
            var kept = members.stream()
                    .filter(isNew.negate())
                    .flatMap(member -> member.partitions().stream())
                    .toList();
            boolean rebalancing =
                    members.stream().allMatch(member -> member.partitions().isEmpty());
            if (rebalancing
                    || ends.stream()
                            .anyMatch(end -> kept.contains(end.name())
                                    && commits.getOrDefault(end.name(), 0L) < end.offsets())) {
                return false;
            }
        }
        return true;
    }

    private void promoteSecondInstance(Set<String> oldMemberIds, long started, Liveness liveness)
            throws InterruptedException {
        subject.process().promoteSecond();
        run.supervisor().resumeSupervising(subject, started);
        // An old member that did not leave holds its partitions until its session expires. Kafka can only remove all
        // members of the group, and the live ones rejoin.
        for (String group : groupsWith(member -> oldMemberIds.contains(member.id()))) {
            if (cluster.isOwn() && !run.supervisor().earlierGroups().containsKey(group)) {
                run.groups().removeMembers(group);
            }
        }
        liveness.restartIfStoppedOrTimedOut("a rebalance");
    }

    private List<String> groupsWith(Predicate<Member> member) throws InterruptedException {
        return run.supervisor().members(subject).entrySet().stream()
                .filter(group -> group.getValue().stream().anyMatch(member))
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Waits for a condition, and adds a new backlog whenever the last one is worked off, because the moment at which partitions are revoked
     * is unknown.
     */
    private boolean awaitWithBacklog(Waiter.Condition condition) throws InterruptedException {
        long[] added = {addBacklog()};
        return run.await(REBALANCE, () -> {
            if (condition.holds()) {
                return true;
            }
            if (subject.ledger().stalledKeys(added[0]).isEmpty()) {
                added[0] = addBacklog();
            }
            return false;
        });
    }

    /** Sends a burst of items, waits until half of them are accepted or the fault duration has passed, and returns the time. */
    private long addBacklog() {
        long began = time.nanos();
        int size = subject.traffic().sender().addBacklog();
        Await.until(
                time,
                run.faultDuration(),
                Duration.ofMillis(5),
                () -> subject.ledger().count(Outcome.ACKNOWLEDGED, began) * 2 >= size);
        return time.nanos();
    }

    private void terminateDuringBacklog() throws InterruptedException {
        long began = addBacklog();
        run.sleep(FETCH);
        if (!subject.process().isAlive()) {
            subject.evidence().exits++;
            subject.evidence().limits.add("an orderly stop (the process had exited before SIGTERM)");
            return;
        }
        subject.evidence()
                .observedEffects
                .add(
                        subject.process().terminate()
                                ? "the process ended on SIGTERM"
                                : "the process still ran " + Texts.seconds(TestApplication.EXIT_TIMEOUT)
                                        + " after SIGTERM, and was killed");
        subject.ledger()
                .excludeFromStalls(DeliveryFault.REDEPLOY_APPLICATION.name(), Duration.ofNanos(time.nanos() - began));
    }
}
