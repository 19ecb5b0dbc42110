// SPDX-License-Identifier: Apache-2.0
package io.quorate.walk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.fixture.OldRecords;
import io.quorate.fixture.SmallDisks;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.testkit.fault.Fault;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Target;
import io.quorate.walk.Step.LogDir;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewPartitionReassignment;

/** What happens to the cluster, or to the tool, while a user works. */
final class Events {
    enum Event {
        KILL,
        FREEZE,
        CUT_OFF,
        DISK_FAILS,
        DISK_FILLS,
        TOPICS_COME_AND_GO,
        FOREIGN_REASSIGNMENT,
        CANCEL,
        TOOL_ENDS
    }

    enum Moment {
        BEFORE_THE_PLAN,
        BEFORE_THE_START,
        DURING_THE_RUN
    }

    /** The free bytes of a nearly full disk: enough for the clients, but not for two replicas of the walk's topics. */
    private static final long NEARLY_FULL = 1_300_000;

    private final Step step;
    private final World world;
    private final Map<Event, Moment> chosen = new EnumMap<>(Event.class);
    private final Operation<?> operation;
    private final CountDownLatch workEnded = new CountDownLatch(1);
    private boolean broken;
    private Future<?> repaired = CompletableFuture.completedFuture(true);

    /** Chooses none in a third of the steps, and otherwise one or two. One node fails at most, so Kafka itself loses nothing. */
    Events(Step step, Operation<?> operation, boolean hasRun, boolean moves) throws Exception {
        this.operation = operation;
        this.step = step;
        this.world = step.world;
        List<Event> possible = new ArrayList<>(
                EnumSet.range(Event.TOPICS_COME_AND_GO, hasRun ? Event.TOOL_ENDS : Event.FOREIGN_REASSIGNMENT));
        Collections.shuffle(possible, step.random);
        possible.add(
                step.random.nextInt(3),
                step.any(EnumSet.range(Event.KILL, world.disks.isEmpty() ? Event.CUT_OFF : Event.DISK_FAILS)));
        for (Event event : possible.subList(0, step.random.nextInt(3))) {
            boolean during =
                    hasRun && (event == Event.CANCEL || event == Event.TOOL_ENDS || step.random.nextInt(3) > 0);
            chosen.put(
                    event,
                    during
                            ? Moment.DURING_THE_RUN
                            : step.any(List.of(Moment.BEFORE_THE_PLAN, Moment.BEFORE_THE_START)));
        }
        if (moves && !world.disks.isEmpty()) {
            chooseDiskEvent();
        }
    }

    /**
     * A disk fills only where Quorate can know: brokers report their space from Kafka 3.3, and a running copy of the walk would end
     * before the next poll. No other client may copy to it.
     */
    private void chooseDiskEvent() throws Exception {
        if (operation.cause.isPresent() && operation.lacking.isEmpty()) {
            chosen.clear();
            chosen.put(operation.cause.get(), Moment.BEFORE_THE_PLAN);
        } else if (world.release.isAtLeast(3, 3) && step.random.nextInt(8) < (couldFillADisk() ? 6 : 1)) {
            chosen.keySet().retainAll(EnumSet.of(Event.CANCEL, Event.TOOL_ENDS));
            chosen.put(
                    Event.DISK_FILLS, step.random.nextInt(4) == 0 ? Moment.BEFORE_THE_PLAN : Moment.BEFORE_THE_START);
        }
    }

    private boolean couldFillADisk() throws Exception {
        return operation.plan.get() instanceof ReassignmentPlan plan
                && logDirs().stream().anyMatch(dir -> copiesTo(dir, plan) >= 2);
    }

    Map<Event, Moment> chosen() {
        return chosen;
    }

    boolean failsANode() {
        return !Collections.disjoint(chosen.keySet(), EnumSet.range(Event.KILL, Event.DISK_FAILS));
    }

    void happen(Moment now, Attempt<?> attempt) throws Exception {
        for (Event event : step.shuffled(chosen.keySet())) {
            if (chosen.get(event) != now) {
                continue;
            }
            Thread.sleep(now == Moment.DURING_THE_RUN ? step.random.nextInt(2000) : 0);
            step.tell(event.name());
            switch (event) {
                case KILL, FREEZE, CUT_OFF -> failNode(event);
                case DISK_FAILS -> failDisk(now);
                case DISK_FILLS -> fillDisk();
                case TOPICS_COME_AND_GO -> {
                    String created = world.newName();
                    String deleted = step.takeTopic();
                    byAnotherClient(created, () -> world.create(created, 2 + step.random.nextInt(2)));
                    byAnotherClient(deleted, () -> world.delete(deleted));
                }
                case FOREIGN_REASSIGNMENT -> {
                    var one = step.any(step.replicas.entrySet());
                    boolean old = step.lateBrokerDeletes && one.getKey().topic().equals(OldRecords.TOPIC);
                    List<Integer> target = step.shuffled(World.BROKERS).stream()
                            .filter(id -> !old || id != ClusterChoice.LATE_BROKER)
                            .limit(one.getValue().size())
                            .toList();
                    step.tell(one + " to " + target);
                    byAnotherClient(
                            one.getKey().topic(),
                            () -> world.admin
                                    .alterPartitionReassignments(
                                            Map.of(one.getKey(), Optional.of(new NewPartitionReassignment(target))))
                                    .all()
                                    .get());
                }
                case CANCEL -> attempt.cancel();
                case TOOL_ENDS -> attempt.handOver();
            }
        }
    }

    private void failNode(Event event) {
        int broker = step.any(World.BROKERS);
        int node = step.random.nextInt(3) == 0 ? Target.activeController().nodeId(world.cluster) : broker;
        Faults faults = Faults.on(world.cluster);
        // A node that is being restarted may have no process to signal.
        Fault fault = switch (step.restarting.contains(node) ? Event.CUT_OFF : event) {
            case KILL -> {
                step.processes.remove(node);
                yield faults.kill(Target.node(node));
            }
            case FREEZE -> faults.pause(Target.node(node));
            default -> faults.links(Target.node(node)).cut();
        };
        step.tell(fault.describe());
        repairLater(faults::close);
    }

    /** Never the first log dir, without which a KRaft broker stops. */
    private void failDisk(Moment now) throws Exception {
        List<LogDir> possible = logDirs().stream()
                .filter(dir -> dir.path().endsWith("-2") && !dir.replicas().isEmpty())
                .toList();
        if (possible.isEmpty()) {
            return;
        }
        LogDir dir = step.any(possible);
        step.troubled = Optional.of(dir);
        if (isCause()) {
            step.staying.remove(dir.broker());
        }
        step.tell("failing " + dir);
        world.disk(dir.path()).fail();
        if (now != Moment.DURING_THE_RUN) {
            Await.until(() -> assertThat(world.logDirs(dir.broker()).values()).anyMatch(one -> one.error() != null));
        }
        repairLater(() -> {
            Rules.noBrokerDies(step);
            step.processes.remove(dir.broker());
            world.cluster.kill(dir.broker());
            world.disk(dir.path()).repair();
            world.cluster.start(dir.broker());
        });
    }

    /** Takes the disk that the operation would copy most to, or else the one with most replicas. */
    private void fillDisk() throws Exception {
        Object plan = operation.plan.get();
        LogDir dir = Collections.max(
                logDirs(),
                Comparator.comparingLong(
                                (LogDir one) -> plan instanceof ReassignmentPlan moves ? copiesTo(one, moves) : 0)
                        // A broker puts a new replica into its log dir with the fewest.
                        .thenComparingInt(one -> one.replicas().size() * (operation.cause.isPresent() ? 1 : -1)));
        step.troubled = Optional.of(dir);
        step.tell("filling " + dir);
        SmallDisks.Disk disk = world.disk(dir.path());
        disk.fill(disk.freeBytes() - NEARLY_FULL);
        repairLater(disk::removeFiller);
    }

    /** The large replicas that a log dir can expect: those that the plan puts there, or half of its broker's. */
    private static long copiesTo(LogDir dir, ReassignmentPlan plan) {
        long toBroker = plan.moves().stream()
                .filter(move -> move.partition().topic().startsWith(World.OWN)
                        && move.adding().contains(dir.broker()))
                .count();
        long named = plan.logDirMoves().stream()
                .filter(move ->
                        move.topic().startsWith(World.OWN) && move.logDir().equals(dir.path()))
                .count();
        return Math.max(named, toBroker / 2);
    }

    /** Those of the brokers that no operation restarts. */
    private List<LogDir> logDirs() throws Exception {
        List<LogDir> all = new ArrayList<>();
        for (int broker : World.BROKERS) {
            if (!step.restarting.contains(broker)) {
                world.logDirs(broker)
                        .forEach((path, dir) -> all.add(
                                new LogDir(broker, path, dir.replicaInfos().keySet())));
            }
        }
        return all;
    }

    /**
     * A fault lasts for less or more than a broker's session, and sometimes for longer than a claim lasts or a move waits for it. It ends
     * with the operations, because it would then test only Kafka.
     */
    private synchronized void repairLater(Await.Assertion repair) {
        long seconds =
                step.random.nextInt(6) == 0 || isCause() ? 42 : (failsANode() ? 2L : 8L) + step.random.nextInt(8);
        broken = true;
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            boolean early = workEnded.await(seconds, TimeUnit.SECONDS);
            synchronized (this) {
                broken = false;
            }
            try {
                repair.check();
            } catch (RuntimeException e) {
                step.failedStart = Optional.of(e + ": " + e.getCause());
                throw e;
            }
            step.tell("repaired");
            return early;
        });
        repaired = task;
        new Thread(task).start();
    }

    private boolean isCause() {
        return operation.cause.filter(chosen::containsKey).isPresent();
    }

    /** Makes a check if the cause of the operation has not been repaired yet. */
    synchronized void whileTheCauseLasts(Await.Assertion assertion) throws Exception {
        if (broken && isCause()) {
            assertion.check();
        }
    }

    private void byAnotherClient(String topic, Await.Assertion change) throws Exception {
        step.tell("another client changes " + topic);
        step.foreign.add(topic);
        try {
            change.check();
        } catch (ExecutionException e) {
            step.tell("Kafka answers " + e.getCause());
        }
        // A run that is still copying must notice the change. A failed node would hold up this question.
        if (failsANode() || world.moving().stream().allMatch(partition -> step.foreign.contains(partition.topic()))) {
            step.late.add(topic);
        }
    }

    void awaitRepair() throws Exception {
        workEnded.countDown();
        repaired.get(5, TimeUnit.MINUTES);
    }
}
