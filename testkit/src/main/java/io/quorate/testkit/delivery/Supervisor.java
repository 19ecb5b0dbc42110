// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.delivery.Footprint.Member;
import io.quorate.testkit.load.WorkloadException;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stops and starts the applications of a {@link CheckRun}, restarts a process that exits by itself, and removes the group members that a
 * dead process leaves behind.
 */
final class Supervisor {
    /**
     * No new JVM delivers sooner, so earlier output comes from the previous process. Also the least time from a start to an automatic
     * restart.
     */
    private static final Duration START_UP = Duration.ofMillis(700);

    private final Time time = Time.system();
    private final TestCluster cluster;
    private final Groups groups;
    private final List<Subject> subjects;
    private final Map<DeliveryCheck, Long> startTimeOfRunning = new HashMap<>();
    /** The sizes of the groups that had members before the first process started. These groups are not taken to be an application's. */
    private final Map<String, Integer> earlierGroups = new HashMap<>();

    private final Set<Subject> stopped = new HashSet<>();
    private final List<TestApplication> launched = new ArrayList<>();
    private boolean restartsOnExit;

    Supervisor(TestCluster cluster, Groups groups, List<Subject> subjects) {
        this.cluster = cluster;
        this.groups = groups;
        this.subjects = subjects;
    }

    /** Starts the check's process for the first time. Does nothing if the check has no process, or has already started it. */
    void launch(DeliveryCheck check) throws InterruptedException {
        if (check.process().isPresent() && !startTimeOfRunning.containsKey(check)) {
            if (startTimeOfRunning.isEmpty()) {
                earlierGroups.putAll(groups.sizes());
            }
            check.process()
                    .get()
                    .prepare(
                            cluster,
                            cluster.nodes().stream()
                                    .flatMap(node -> Stream.concat(
                                            node.clientEndpoint().stream(), node.controllerEndpoint().stream()))
                                    .map(Endpoint::address)
                                    .toList());
            launched.add(check.process().get());
            start(check);
        }
    }

    /** From now on, a process that exits is restarted. Before this call, an exit means that the application cannot start. */
    void enableRestartOnExit() {
        restartsOnExit = true;
    }

    void requireNoClientRefused() {
        launched.forEach(process -> process.clients().requireNoneRefused());
    }

    /** Keeps the logs of the processes, and returns the lines that name them. */
    String keepLogs() {
        return launched.stream().map(process -> process.log().keep()).collect(Collectors.joining());
    }

    /** Restarts each supervised process that has exited, or throws if restarts are not enabled yet. */
    void restartExitedProcesses() throws InterruptedException {
        for (DeliveryCheck check : List.copyOf(startTimeOfRunning.keySet())) {
            TestApplication process = check.process().orElse(null);
            if (process == null || process.isAlive() || startedSince(check, time.nanos() - START_UP.toNanos())) {
                continue;
            }
            requireNoClientRefused();
            if (!restartsOnExit) {
                throw new WorkloadException(
                        "The application exited before the first fault. The end of its log:\n" + process.logTail(),
                        null);
            }
            restart(subjects.stream()
                    .filter(subject -> subject.check().equals(check))
                    .findFirst()
                    .orElseThrow());
        }
    }

    void restart(Subject subject) throws InterruptedException {
        stop(subject);
        start(List.of(subject));
    }

    void stop(Subject subject) {
        startTimeOfRunning.remove(subject.check());
        subject.check().process().ifPresent(process -> {
            if (process.isAlive()) {
                subject.evidence().kills++;
                subject.evidence().gaps.remove(Evidence.CRASH);
            } else {
                subject.evidence().exits++;
            }
        });
        subject.check().stopApplication();
        stopped.add(subject);
    }

    /** Leaves a process to the caller: it is not restarted until {@link #start} or {@link #resumeSupervising}. */
    void stopSupervising(Subject subject) {
        startTimeOfRunning.remove(subject.check());
        stopped.add(subject);
    }

    void resumeSupervising(Subject subject, long startedAt) {
        stopped.remove(subject);
        startTimeOfRunning.put(subject.check(), startedAt);
    }

    /** The members of the groups of a process, by group. */
    Map<String, Collection<Member>> members(Subject subject) throws InterruptedException {
        Map<String, Collection<Member>> members = groups.members();
        members.keySet()
                .retainAll(groups.withoutGroupsOf(
                        members.keySet(),
                        subjects.stream()
                                .filter(other -> !other.equals(subject))
                                .toList()));
        return members;
    }

    /** Starts those that are stopped. */
    void start(List<Subject> some) throws InterruptedException {
        if (some.stream().anyMatch(Subject::isProcess)) {
            removeDeadMembers();
        }
        some.stream().filter(stopped::remove).forEach(subject -> start(subject.check()));
    }

    private void start(DeliveryCheck check) {
        check.startApplication();
        startTimeOfRunning.put(check, time.nanos());
    }

    /**
     * Removes the members of the groups of dead processes, which would otherwise hold their partitions until their sessions expire. Spares
     * the groups that had members before the first process started, and those that read the input topic of a live application. Does nothing
     * on a shared cluster, where a new group may be anyone's.
     */
    void removeDeadMembers() throws InterruptedException {
        if (!cluster.isOwn() || subjects.stream().noneMatch(Subject::isProcess)) {
            return;
        }
        List<Subject> alive = subjects.stream()
                .filter(subject ->
                        subject.check().process().map(TestApplication::isAlive).orElse(true))
                .toList();
        for (String group : groups.withoutGroupsOf(groups.active(), alive)) {
            if (!earlierGroups.containsKey(group)) {
                groups.removeMembers(group);
            }
        }
    }

    Map<String, Integer> earlierGroups() {
        return earlierGroups;
    }

    /** Whether the latest start of an application was after a time. False while it is stopped or not supervised. */
    boolean startedSince(DeliveryCheck check, long since) {
        return startTimeOfRunning.getOrDefault(check, since) - since > 0;
    }

    /** The number of items in the output. For a process, 0 until the output has changed late enough to come from its latest start. */
    long progress(Subject subject) {
        if (!subject.isProcess()) {
            return subject.ledger().delivered();
        }
        long now = time.nanos();
        long changed = now - subject.ledger().sinceLastChange(now).toNanos();
        return startedSince(subject.check(), changed - START_UP.toNanos())
                ? 0
                : subject.ledger().delivered();
    }
}
