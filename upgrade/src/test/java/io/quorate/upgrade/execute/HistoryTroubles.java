// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * What goes wrong in a {@link GeneratedHistory}. A trouble begins before a call, or some time after one of its stops or journal records, and may
 * outlast the call. It knows nothing of the plan or of what the run is doing.
 *
 * <p>Each history draws on two of the main kinds of trouble and sometimes on more, which mostly begin together, so that every pair meets
 * often. The cluster changes only while time
 * passes, so what a run read last is still true when it acts.
 */
final class HistoryTroubles {
    static final String RETENTION = "log.retention.hours";
    static final String LONG_RETENTION = "720";

    /** Shorter than the age of the oldest records. */
    static final String SHORT_RETENTION = "24";

    enum Section {
        TOPICS,
        TOPIC_CONFIGS,
        QUORUM,
        REASSIGNMENTS,
        FEATURES
    }

    private enum Kind {
        NODE_DOWN,
        BROKER_LAGS,
        FILE_EDITED,
        SECTION_UNREADABLE,
        HOST_AWAY,
        SLOW_SHUTDOWN,
        RELEASE_BROKEN
    }

    private static final List<Kind> MAIN_KINDS =
            List.of(Kind.NODE_DOWN, Kind.BROKER_LAGS, Kind.FILE_EDITED, Kind.SECTION_UNREADABLE);

    /** An action that is taken once its condition holds. */
    private record Pending(BooleanSupplier isDue, Runnable action) {}

    private final SimulatedCluster cluster;
    private final SimulatedLifecycle lifecycle;
    private final SplittableRandom random;
    private final Consumer<String> log;
    private final Set<Kind> kinds = EnumSet.noneOf(Kind.class);
    private final boolean hasKills;
    private final List<Pending> beginnings = new ArrayList<>();
    private final List<Pending> endings = new ArrayList<>();
    private final List<Section> unreadable = new ArrayList<>();
    private final Map<Section, Long> unreadableSince = new EnumMap<>(Section.class);
    private final List<Integer> lagging = new ArrayList<>();

    /** For each node that something else than the run took down, the number of that process. */
    private final Map<Integer, Integer> lostProcesses = new HashMap<>();

    /** The same for the nodes that the run's own change has crashed. Nobody starts them by hand. */
    private final Map<Integer, Integer> crashedProcesses = new HashMap<>();

    private final List<Long> stopTimes = new ArrayList<>();
    private int journalRecords;
    private BooleanSupplier isKilled = () -> false;

    HistoryTroubles(Simulation simulation, SplittableRandom random, Consumer<String> log) {
        this.cluster = simulation.cluster();
        this.lifecycle = simulation.lifecycle();
        this.random = random;
        this.log = log;
        this.hasKills = random.nextInt(5) < 2;
        while (kinds.size() < 2) {
            kinds.add(MAIN_KINDS.get(random.nextInt(MAIN_KINDS.size())));
        }
        while (random.nextInt(5) < 2) {
            kinds.add(Kind.values()[random.nextInt(Kind.values().length)]);
        }
        cluster.details = this::hideUnreadableSections;
    }

    void scheduleForNextCall() {
        BooleanSupplier sharedMoment = chooseMoment();
        for (Kind kind : kinds) {
            if (random.nextInt(8) > 0) {
                beginnings.add(new Pending(random.nextInt(8) > 0 ? sharedMoment : chooseMoment(), () -> begin(kind)));
            }
        }
        scheduleKillForNextCall();
        cluster.sleep(Duration.ofSeconds(random.nextInt(1, 15)));
    }

    /** Schedules no other trouble, and in most histories no kill either. */
    void scheduleKillForNextCall() {
        stopTimes.clear();
        journalRecords = 0;
        if (hasKills && random.nextInt(3) > 0) {
            int stops = random.nextInt(3) > 0 ? 1 : random.nextInt(2, 4);
            int records = random.nextInt(1, 60);
            isKilled = random.nextBoolean() ? () -> stopTimes.size() >= stops : () -> journalRecords >= records;
        }
    }

    private BooleanSupplier chooseMoment() {
        int stop = random.nextInt(3) > 0 ? 0 : random.nextInt(4);
        long delay = Duration.ofSeconds(random.nextInt(9)).toNanos();
        int records = random.nextInt(1, 60);
        return switch (random.nextInt(7)) {
            case 0, 1 -> () -> true;
            case 2 -> () -> journalRecords >= records;
            default -> () -> stopTimes.size() > stop && cluster.nanos() >= stopTimes.get(stop) + delay;
        };
    }

    void cancelScheduled() {
        beginnings.clear();
        isKilled = () -> false;
    }

    void noteStop() {
        stopTimes.add(cluster.nanos());
    }

    /** Ends the run's process, before the record is written, if a kill is due. */
    void noteJournalRecord() {
        journalRecords++;
        if (isKilled.getAsBoolean()) {
            throw new KillingJournal.Killed();
        }
    }

    /** Called whenever time has passed. */
    void advance() {
        runDue(endings);
        runDue(beginnings);
        for (int broker : lagging) {
            cluster.partitions.forEach(partition -> partition.lagging.put(broker, cluster.nanos() + 1));
        }
    }

    private static void runDue(List<Pending> actions) {
        for (int i = 0; i < actions.size(); i++) {
            if (actions.get(i).isDue().getAsBoolean()) {
                actions.remove(i--).action().run();
            }
        }
    }

    private void begin(Kind kind) {
        SimulatedNode node = cluster.node(random.nextInt(cluster.nodes.size()) + 1);
        Integer broker = random.nextInt(cluster.partitions.size()) + 1;
        switch (kind) {
            case NODE_DOWN -> {
                if (node.running && node.exitsAt.isEmpty()) {
                    takeDown(node);
                    lastForAWhile("node " + node.nodeId + " is down", () -> startByHand(node));
                }
            }
            case BROKER_LAGS -> {
                lagging.add(broker);
                lastForAWhile("broker " + broker + " lags", () -> lagging.remove((Object) broker));
            }
            case FILE_EDITED -> {
                List<SimulatedNode> edited =
                        random.nextInt(3) > 0 ? List.copyOf(cluster.nodes.values()) : List.of(cluster.node(broker));
                edited.forEach(one -> one.files.put(RETENTION, SHORT_RETENTION));
                log.accept("a short retention is written to the files of "
                        + edited.stream().map(one -> one.nodeId).toList());
            }
            case SECTION_UNREADABLE -> {
                Section section = Section.values()[random.nextInt(Section.values().length)];
                if (!isUnreadable(section)) {
                    unreadableSince.put(section, cluster.nanos());
                }
                unreadable.add(section);
                lastForAWhile(section + " is unreadable", () -> unreadable.remove(section));
            }
            case HOST_AWAY -> {
                lifecycle.unreachable.add(node.nodeId);
                lastForAWhile("host " + node.nodeId + " is away", () -> lifecycle.unreachable.remove(node.nodeId));
            }
            case SLOW_SHUTDOWN -> {
                lifecycle.shutdown = Duration.ofMinutes(random.nextInt(6, 20));
                lastForAWhile("shutdowns take " + lifecycle.shutdown, () -> lifecycle.shutdown = Duration.ZERO);
            }
            case RELEASE_BROKEN -> {
                lifecycle.broken.add(node.nodeId);
                lastForAWhile(
                        "the new release fails on node " + node.nodeId, () -> lifecycle.broken.remove(node.nodeId));
            }
        }
    }

    private void lastForAWhile(String trouble, Runnable end) {
        log.accept(trouble);
        int seconds = random.nextInt(6) == 0 ? random.nextInt(2, 30) : random.nextInt(30, 300);
        long until = cluster.nanos() + Duration.ofSeconds(seconds).toNanos();
        endings.add(new Pending(() -> cluster.nanos() >= until, () -> {
            log.accept("over: " + trouble);
            end.run();
        }));
    }

    private void takeDown(SimulatedNode node) {
        node.running = false;
        lostProcesses.put(node.nodeId, node.starts);
    }

    void crash(SimulatedNode node) {
        node.running = false;
        crashedProcesses.put(node.nodeId, node.starts);
    }

    /** Nobody but the run starts a node that the run has stopped, or one whose file would delete records. */
    private void startByHand(SimulatedNode node) {
        if (isDownByTrouble(node) && !node.files.containsValue(SHORT_RETENTION)) {
            log.accept("node " + node.nodeId + " is started by hand");
            node.start(cluster.nanos());
            node.running = !node.files.containsValue(SimulatedLifecycle.FATAL);
        }
    }

    /** Follows the remedy for a broker that has started with a short retention. */
    void correctFilesAndStopDeletingBrokers() {
        log.accept("the files are corrected, and brokers with a short retention are stopped");
        for (SimulatedNode node : cluster.nodes.values()) {
            node.files.put(RETENTION, LONG_RETENTION);
            if (HistoryJudge.deletesRecords(node)) {
                takeDown(node);
            }
        }
    }

    void endAll() {
        correctFilesAndStopDeletingBrokers();
        lifecycle.editSavedCopies(Map.of(RETENTION, LONG_RETENTION));
        endings.forEach(ending -> ending.action().run());
        endings.clear();
        cluster.nodes.values().forEach(this::startByHand);
        while (cluster.nodes.values().stream().anyMatch(node -> node.exitsAt.isPresent())) {
            cluster.sleep(Duration.ofMinutes(1));
        }
    }

    /** Whether the node is down although the run has not stopped it. */
    boolean hasDied(SimulatedNode node) {
        return isDownByTrouble(node)
                || (!node.running && crashedProcesses.getOrDefault(node.nodeId, -1) == node.starts);
    }

    private boolean isDownByTrouble(SimulatedNode node) {
        return !node.running && lostProcesses.getOrDefault(node.nodeId, -1) == node.starts;
    }

    boolean isUnreadable(Section section) {
        return unreadable.contains(section);
    }

    boolean hasBeenUnreadableFor(Section section, Duration time) {
        return isUnreadable(section) && cluster.nanos() - unreadableSince.getOrDefault(section, 0L) >= time.toNanos();
    }

    private ClusterState.Builder hideUnreadableSections(ClusterState.Builder state) {
        ClusterState.Builder hidden = state;
        for (Section section : unreadable) {
            Gap gap = new Gap(section.name(), Gap.Category.UNREACHABLE, "timed out");
            hidden = switch (section) {
                case TOPICS -> hidden.topics(Observed.unavailable(gap));
                case TOPIC_CONFIGS -> hidden.topicConfigs(Observed.unavailable(gap));
                case QUORUM -> hidden.quorum(Observed.unavailable(gap));
                case REASSIGNMENTS -> hidden.reassignments(Observed.unavailable(gap));
                case FEATURES -> hidden.features(Observed.unavailable(gap));
            };
        }
        return hidden;
    }
}
