// SPDX-License-Identifier: Apache-2.0
package io.quorate.walk;

import io.quorate.fixture.ClusterInUse;
import io.quorate.reassignment.journal.TopicJournal;
import io.quorate.walk.Events.Event;
import io.quorate.walk.Events.Moment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.clients.producer.Producer;

/**
 * A seeded walk through the life of a cluster in use: {@code Walk SEED STEPS [RELEASE [tiered]]}. Each step is one or two {@link Operations} under
 * {@link Events}, judged by the {@link Rules}. The seed also makes the {@link ClusterChoice}.
 *
 * <p>The seed fixes the choices, but not Kafka's timing or placement, so a broken rule is reported with the story of the steps.
 * {@code -Dwalk.story=true} prints the story of every step.
 *
 * <p>The seed chooses Kafka 2.6 or 3.5 with ZooKeeper, or 3.8.0, 3.9, 4.0, 4.1 or 4.4; small disks; tiered storage (from 3.9); claims with
 * {@code TopicJournal}; and one broker's retention.
 *
 * <p>An operation is a change of topics or configs, the start-up check, a reset, a backup or restore, a reassignment with any goal, a
 * durability run, an election, a restart with a setting, its rollback, or an upgrade. A third go through a ticket, and a second tool works
 * beside a third of the runs.
 *
 * <p>In an event, a broker or the active controller is killed, frozen or cut off for up to 42 s, a disk fails or nearly fills, topics come
 * and go, another client reassigns, the run is cancelled, or its tool ends and another resumes. Two operations that both change topics,
 * leaders or nodes are an event for each other.
 *
 * <p>Disks fill only before a run, and from Kafka 3.3. Balance is checked only after a rebalance and {@code RelieveBrokers}. A tool that
 * ends closes its run instead of being killed. Beside a roll, offsets are only reset forwards, because a backward reset blocks the roll
 * once. The walk follows the manual's remedies for Kafka's own bugs.
 *
 * <p>The cluster has five brokers in three racks, with two log dirs each. Two of three steps have events. After each step, Kafka's own
 * clients check these rules:
 *
 * <ol>
 *   <li>No acknowledged record, however old or remote, and no commit is lost without consent.
 *   <li>Success means that the goal holds, and a refusal that nothing changed.
 *   <li>Without an event, a valid operation succeeds, and planning it again (except a restart) finds nothing to do. A missing feature is
 *       refused, naming the release needed.
 *   <li>After an event, the documented remedy reaches the goal: resume, and plan again.
 *   <li>No throttle, cordon or claim stays, and no partition loses a replica or a rack unasked.
 *   <li>Once the cluster has settled, health agrees with what clients can do.
 *   <li>No broker or log dir dies of what Quorate asked for.
 *   <li>A run that makes no progress says why.
 * </ol>
 */
public final class Walk {
    private static final int STEPS_BETWEEN_UPGRADES = 30;

    private final World world;
    private final ClusterInUse inUse;
    private final Rules rules;
    private final Tool first;
    private final Tool second;
    private final Queue<Function<Restarts, Operation<?>>> next = new ArrayDeque<>();
    private final List<String> titles = new ArrayList<>();
    private final List<String> story = new CopyOnWriteArrayList<>();
    private final long start = System.nanoTime();
    private int upgradeAt;

    private Walk(World world, Tool first, Tool second) throws Exception {
        this.world = world;
        this.first = first;
        this.second = second;
        inUse = world.inUse;
        upgradeAt = world.choice.upgradeAt();
        rules = new Rules(world, inUse);
    }

    public static void main(String[] args) throws Exception {
        if (args.length < 2 || args.length > 4 || (args.length == 4 && !args[3].equals("tiered"))) {
            throw new IllegalArgumentException("Expected the arguments SEED STEPS [RELEASE [tiered]]");
        }
        long seed = Long.parseLong(args[0]);
        ClusterChoice choice = args.length > 2 ? ClusterChoice.of(seed).withRelease(args[2]) : ClusterChoice.of(seed);
        int steps = run(
                seed, args.length == 4 ? choice.withTiering() : choice, Integer.parseInt(args[1]), Duration.ofDays(1));
        System.out.println("No rule broke in " + steps + " steps of seed " + args[0]);
    }

    /** Begins no step after the limit, and returns how many were made. */
    static int run(long seed, ClusterChoice choice, int steps, Duration limit) throws Exception {
        System.out.println("Seed " + seed + ": " + choice);
        long start = System.nanoTime();
        boolean claims = choice.claims();
        try (World world = new World(choice);
                Tool first = new Tool(world.cluster, claims);
                Tool second = new Tool(world.cluster, claims)) {
            Walk walk = new Walk(world, first, second);
            if (claims) {
                first.quorate.claims().enable();
                // Creates the journal's topic, which would count as a change by the first run.
                TopicJournal.builder(world.cluster.clientConfig())
                        .build()
                        .open(world.cluster.clusterId(), "walk")
                        .close();
            }
            SplittableRandom seeds = new SplittableRandom(seed);
            try {
                while (walk.titles.size() < steps && System.nanoTime() - start < limit.toNanos()) {
                    walk.step(new Random(seeds.nextLong()));
                }
            } catch (AssertionError | Exception e) {
                world.keepFiles();
                throw new AssertionError(
                        "Seed " + seed + " (" + choice + "): " + e + "\n" + String.join("\n", walk.titles) + "\n"
                                + String.join("\n", walk.story) + "\nThe brokers' logs are in "
                                + world.cluster.directory(),
                        e);
            }
            return walk.titles.size();
        }
    }

    private void step(Random random) throws Exception {
        story.clear();
        inUse.slowDown(8);
        Producer<byte[], byte[]> producer = world.producer();
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
        try {
            prepareTopics(producer, new Random(random.nextLong()));
            if (next.isEmpty() && titles.size() + 1 >= upgradeAt) {
                upgradeAt += STEPS_BETWEEN_UPGRADES;
                ClusterChoice.after(world.release).ifPresent(target -> next.add(now -> now.upgrade(target, next)));
            }
            boolean hasRun = !next.isEmpty() || random.nextInt(3) > 0;
            boolean moves = hasRun && next.isEmpty() && random.nextInt(7) > 0;
            Step step = new Step(world, new Random(moves ? seedOfAMove(random) : random.nextLong()), story);
            List<Attempt<?>> attempts = choose(step, hasRun, moves);
            Events events = new Events(step, attempts.getFirst().operation, hasRun, moves);
            titles.add("Step " + (titles.size() + 1) + " at "
                    + Duration.ofNanos(System.nanoTime() - start).toSeconds() + " s: " + attempts + " "
                    + events.chosen());
            System.out.println(titles.getLast());

            Future<?> traffic =
                    threads.scheduleWithFixedDelay(() -> world.write(producer), 500, 1500, TimeUnit.MILLISECONDS);
            act(attempts, events, threads);
            judge(step, attempts, events);
            traffic.cancel(false);
            inUse.slowDown(1);
            step.tell("checking");
            Future<?> reading = threads.submit(() -> {
                rules.nothingIsLost();
                return true;
            });
            rules.nothingStays(step, events.failsANode());
            rules.oldRecordsAreKept();
            rules.healthAgrees(first, producer);
            reading.get();
            rules.everyBrokerIsWhole(step);
            if (Boolean.getBoolean("walk.story")) {
                step.tell("done");
                story.forEach(System.out::println);
            }
        } finally {
            threads.shutdownNow();
            producer.close(Duration.ZERO);
        }
    }

    /** Keeps three or four topics with records: one for each operation, and one for an event. */
    private void prepareTopics(Producer<byte[], byte[]> producer, Random random) throws Exception {
        List<String> own = world.ownTopics();
        for (int count = own.size(); count < 3; count++) {
            world.create(world.newName(), 2 + random.nextInt(2));
        }
        for (String surplus : own.subList(0, Math.max(0, own.size() - 4))) {
            world.delete(surplus);
        }
        world.awaitMetadata();
        world.replicas().keySet().stream()
                .filter(partition -> partition.topic().startsWith(World.OWN))
                .forEach(partition -> world.acknowledged.putIfAbsent(partition, new ConcurrentHashMap<>()));
        for (Future<?> record : world.write(producer)) {
            record.get();
        }
    }

    /** Prefers a goal that does not hold yet, because no event can hit an empty run. */
    private long seedOfAMove(Random random) throws Exception {
        for (int draw = 0; draw < 2; draw++) {
            long seed = random.nextLong();
            Step trial = new Step(world, new Random(seed), new ArrayList<>());
            Operation<?> move = new Operations(trial, first).anyMove();
            if ((move.cause.isPresent() && !world.disks.isEmpty())
                    || !new Attempt<>(trial, first, move).findsNothingToDo()) {
                return seed;
            }
        }
        return random.nextLong();
    }

    /** Beside a third of the runs, a second tool makes a call or, beside a move, a restart. */
    private List<Attempt<?>> choose(Step step, boolean hasRun, boolean moves) throws Exception {
        Operations operations = new Operations(step, first);
        if (!hasRun) {
            return List.of(new Attempt<>(step, first, operations.anyCall(inUse, false)));
        }

        Restarts restarts = new Restarts(step, first);
        Operation<?> run = moves
                ? operations.anyMove()
                : next.isEmpty() ? restarts.anyRestart(next) : next.remove().apply(restarts);
        List<Attempt<?>> attempts = new ArrayList<>(List.of(new Attempt<>(step, first, run)));
        if (step.random.nextInt(3) == 0) {

            Operation<?> beside = moves && step.random.nextInt(6) == 0
                    ? new Restarts(step, second).anyRestart(next)
                    : new Operations(step, second).anyCall(inUse, !moves);
            attempts.add(new Attempt<>(step, second, beside));
        }
        return attempts;
    }

    private void act(List<Attempt<?>> attempts, Events events, ScheduledExecutorService threads) throws Exception {
        Attempt<?> main = attempts.getFirst();
        events.happen(Moment.BEFORE_THE_PLAN, main);
        main.plan();
        events.happen(Moment.BEFORE_THE_START, main);
        main.start();
        Future<?> beside = threads.schedule(
                () -> {
                    for (Attempt<?> other : attempts.subList(1, attempts.size())) {
                        other.plan();
                        other.start();
                        other.await();
                    }
                    return true;
                },
                500,
                TimeUnit.MILLISECONDS);
        events.happen(Moment.DURING_THE_RUN, main);
        main.await();
        beside.get(5, TimeUnit.MINUTES);
        if (attempts.size() == 1 && main.succeeded()) {
            events.whileTheCauseLasts(() -> rules.theDiskIsRelieved(main));
        }
        events.awaitRepair();
    }

    private void judge(Step step, List<Attempt<?>> attempts, Events events) throws Exception {
        step.tell("settling");
        rules.everyBrokerIsWhole(step);
        if (world.choice.zooKeeper() && events.failsANode()) {
            step.restartBrokersWithDeletedTopics();
        }
        world.settle();
        world.deleteOrphanedDirectories();
        for (Attempt<?> attempt : attempts) {
            rules.theResultIsTrue(step, attempt, attempts.size() == 1);
        }
        if (attempts.get(0).succeeded()) {
            rules.aSuccessLeavesNoThrottle();
        }
        step.late.clear();
        // The second operation first, because a topic that it adds may be the first one's work.
        for (int index = attempts.size() - 1; index >= 0; index--) {
            Attempt<?> attempt = attempts.get(index);
            if (attempt.operation.harmful) {
                continue;
            }
            boolean interfere = attempts.size() > 1 && attempts.stream().allMatch(one -> one.operation.disturbs);
            boolean undisturbed = !interfere && events.chosen().isEmpty();
            if (attempt.operation.lacking.isPresent()) {
                if (!events.failsANode() && step.restarting.isEmpty()) {
                    rules.theRefusalNamesTheRelease(attempt);
                }
            } else if (attempt.wasRefusedForRetention()) {
                rules.theRemedyWorks(attempt);
                if (undisturbed) {
                    rules.theRefusalWasNeeded();
                }
            } else if (undisturbed) {
                rules.aValidOperationSucceeds(attempt);
            } else {
                if (!interfere
                        && Set.of(Event.CANCEL, Event.TOOL_ENDS)
                                .containsAll(events.chosen().keySet())) {
                    rules.theRunObeys(attempt, events.chosen().containsKey(Event.CANCEL));
                }
                rules.theRemedyWorks(attempt);
            }
            attempt.operation.afterwards.check();
        }
        world.awaitMetadata();
    }
}
