// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.OldestRecord;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.reassignment.internal.admission.StepCheck;
import io.quorate.reassignment.internal.moves.ObservedMove;
import io.quorate.reassignment.internal.moves.ProgressMeter;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.internal.retention.Handover;
import io.quorate.reassignment.plan.internal.retention.ReceiverRetention;
import io.quorate.reassignment.plan.internal.retention.ReceiverTiering;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a run from handing records to a broker that would delete them. It reads the configs of the brokers that it is asked about, and
 * anything else only where they differ. {@code StartCheck} asks it before a new run, and a run and its rollback before each step and
 * election. A loss that cannot be ruled out refuses a new run. Later it only delays the next step or election of its partition, and never
 * a rollback; an unknown size delays nothing. Not thread-safe.
 */
public final class ReceiverGuard implements StepCheck.Receivers {
    /** Settings change and records age during a long run. */
    private static final Duration READ_EVERY = Duration.ofMinutes(1);

    /** The shortest time after which what was unknown about the delayed partitions is read again. */
    private static final Duration REVIEW_EVERY = Duration.ofSeconds(5);

    private record Delay(String reason, List<Handover> handovers) {}

    private final Map<TopicPartition, Delay> delays = new HashMap<>();
    private final ClusterGateway gateway;
    private final Time time;
    private final Set<Integer> allowed;
    private final Map<Integer, Optional<BrokerSettings>> brokers = new HashMap<>();
    private final Map<String, Optional<ConfigSet>> topics = new HashMap<>();
    private final Map<TopicPartition, Optional<OldestRecord>> oldest = new HashMap<>();
    private long readAt;
    private long nextReviewAt;

    /** The poll for which the configs were last read again, so that many refusals in one poll cost one reading. */
    private @Nullable ClusterState confirmedFor;

    /** The {@code allowed} brokers may delete records. */
    public ReceiverGuard(ClusterGateway gateway, Time time, Set<Integer> allowed) {
        this.gateway = gateway;
        this.time = time;
        this.allowed = allowed;
        this.readAt = time.nanos();
        this.nextReviewAt = readAt;
    }

    /** Why a plan must not start. It may have been made long ago, or without reading the records. */
    public List<PlanProblem> refusalsBeforeStart(
            Set<Integer> online, List<PartitionMove> moves, Set<TopicPartition> elections) {
        Set<TopicPartition> unmoved = new HashSet<>(elections);
        Set<Integer> involved = new HashSet<>();
        for (PartitionMove move : moves) {
            unmoved.remove(move.partition());
            involved.addAll(move.from());
            involved.addAll(move.to());
        }
        involved.retainAll(online);
        // An election without a move does not name its brokers.
        if (retention(unmoved.isEmpty() ? involved : online).isUniform()) {
            return List.of();
        }
        Set<String> names = Stream.concat(moves.stream().map(PartitionMove::partition), elections.stream())
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
        ClusterState state = gateway.observe(Set.of(Section.TOPICS, Section.LOG_DIRS), names::contains);
        return judge(
                        state,
                        Handover.forMovesAndElections(state, moves, elections).toList())
                .filter(ReceiverRetention.Difference::refuses)
                .map(ReceiverRetention.Difference::toProblem)
                .toList();
    }

    /** Whether a broker may be chosen as a receiver. */
    public boolean accepts(ClusterState state, Handover handover) {
        return acceptsAll(state, List.of(handover));
    }

    @Override
    public boolean acceptsAll(ClusterState state, List<Handover> handovers) {
        return refusals(state, handovers).isEmpty();
    }

    @Override
    public List<String> confirmedRefusals(ClusterState state, List<Handover> handovers) {
        return confirmedProblems(state, handovers).stream()
                .map(Problem::message)
                .toList();
    }

    @SuppressWarnings("ReferenceEquality") // Two polls with equal results are still two polls.
    private List<PlanProblem> confirmedProblems(ClusterState state, List<Handover> handovers) {
        if (acceptsAll(state, handovers)) {
            return List.of();
        }
        // Brokers that were read before and after a change of the cluster's default only seem to differ.
        if (confirmedFor != state) {
            confirmedFor = state;
            clearCaches();
        }
        return refusals(state, handovers);
    }

    @Override
    public Optional<String> reasonToDelay(TopicPartition partition) {
        return Optional.ofNullable(delays.get(partition)).map(Delay::reason);
    }

    /**
     * Halts the run if a preferred leader would delete records, and {@linkplain #reasonToDelay delays} a partition if that cannot be ruled
     * out. Returns all of the partitions.
     */
    public List<TopicPartition> checkElections(ClusterState state, List<TopicPartition> partitions) {
        List<Handover> handovers = electionHandovers(state, partitions);
        check(state, handovers, handovers);
        return partitions;
    }

    /** Returns the partitions whose preferred leader keeps their records, and passes the others to {@code skipped} with the reason. */
    public List<TopicPartition> skipRefusedElections(
            ClusterState state, List<TopicPartition> partitions, BiConsumer<TopicPartition, String> skipped) {
        List<Handover> handovers = electionHandovers(state, partitions);
        if (confirmedRefusals(state, handovers).isEmpty()) {
            return partitions;
        }
        List<TopicPartition> accepted = new ArrayList<>();
        for (Handover one : handovers) {
            confirmedRefusals(state, List.of(one)).stream()
                    .findFirst()
                    .ifPresentOrElse(
                            refusal -> skipped.accept(one.partition(), refusal), () -> accepted.add(one.partition()));
        }
        return accepted;
    }

    /** The polls of an election read no sizes. They are needed for {@code retention.bytes}, and so only where brokers differ. */
    private List<Handover> electionHandovers(ClusterState state, List<TopicPartition> partitions) {
        List<Handover> handovers =
                Handover.forMovesAndElections(state, List.of(), partitions).toList();
        Set<Integer> involved = onlineBrokersOf(state, handovers);
        forgetOutdated(state);
        if (retention(involved).isUniform()) {
            return handovers;
        }
        var dirs = gateway.observeOnly(Set.of(Section.LOG_DIRS), Set.of(), involved)
                .logDirs()
                .orElse(Map.of());
        return handovers.stream()
                .map(one -> new Handover(
                        one.partition(),
                        one.leader(),
                        one.receiver(),
                        ProgressMeter.replicaSize(dirs, one.leader(), one.partition())))
                .toList();
    }

    /** Halts the run if a receiver of {@code all} would delete records, and delays those of the {@code starting} handovers that may. */
    void check(ClusterState state, List<Handover> all, List<Handover> starting) {
        long startedAt = time.nanos();
        boolean isReviewDue = startedAt - nextReviewAt >= 0;
        List<Handover> toJudge = new ArrayList<>(starting);
        if (isReviewDue) {
            toJudge.addAll(reopenDelays(state));
        }
        List<PlanProblem> refusals = confirmedProblems(state, all);
        if (!refusals.isEmpty()) {
            throw new HaltException("checking the retention of brokers", refusals);
        }
        delayThoseInDoubt(state, toJudge);
        if (isReviewDue) {
            // A leader that does not answer makes a reading slow, and the other partitions need the run's time.
            nextReviewAt = time.nanos() + Math.max(REVIEW_EVERY.toNanos(), 4 * (time.nanos() - startedAt));
        }
    }

    /** Ends all delays and forgets what was unknown about their partitions. Returns the handovers that this state can judge again. */
    private List<Handover> reopenDelays(ClusterState state) {
        List<Handover> handovers = delays.values().stream()
                .flatMap(delay -> delay.handovers().stream())
                .filter(one -> state.topic(one.partition().topic()).isPresent())
                .toList();
        for (TopicPartition name : delays.keySet()) {
            oldest.remove(name);
            topics.remove(name.topic(), Optional.empty());
        }
        delays.clear();
        return handovers;
    }

    private void delayThoseInDoubt(ClusterState state, List<Handover> handovers) {
        Map<TopicPartition, String> doubts = new HashMap<>();
        // Some steps never read sizes, such as a durability run's reordering, and would wait forever.
        List<Handover> withSizes = handovers.stream()
                .map(one -> new Handover(one.partition(), one.leader(), one.receiver(), Math.max(0, one.bytes())))
                .toList();
        judge(state, withSizes)
                .forEach(found -> found.inDoubt().forEach(name -> doubts.putIfAbsent(name, found.describe())));
        handovers.stream()
                .filter(one -> doubts.containsKey(one.partition()))
                .distinct()
                .collect(Collectors.groupingBy(Handover::partition))
                .forEach((name, its) -> delays.put(name, new Delay(name + " is waiting. " + doubts.get(name), its)));
    }

    /** Names the receivers that lack tiered storage, among the brokers that were read before copies started. */
    List<String> lackingTiering(List<ObservedMove> inFlight) {
        Map<Integer, BrokerSettings> known = new HashMap<>();
        brokers.forEach((node, settings) -> settings.ifPresent(found -> known.put(node, found)));
        Stream<Handover> copies = inFlight.stream()
                .flatMap(move -> move.reassignment().adding().stream()
                        .map(node -> new Handover(move.name(), move.partition().leader(), node, -1)));
        Predicate<String> isTiered = topic -> readCached(topics, Set.of(topic), gateway::topicConfigs).values().stream()
                .anyMatch(configs -> EffectiveConfigs.of(configs).isTiered());
        return ReceiverTiering.findReceiversWithoutTiering(known, () -> copies, isTiered).stream()
                .map(ReceiverRetention.Difference::describe)
                .toList();
    }

    /** Returns the certain losses only. */
    private List<PlanProblem> refusals(ClusterState state, List<Handover> handovers) {
        forgetOutdated(state);
        return judge(state, handovers)
                .filter(ReceiverRetention.Difference::isCertainLoss)
                .map(ReceiverRetention.Difference::toProblem)
                .toList();
    }

    private Stream<ReceiverRetention.Difference> judge(ClusterState state, List<Handover> handovers) {
        return retention(onlineBrokersOf(state, handovers))
                .judge(
                        state,
                        handovers.stream().filter(one -> !allowed.contains(one.receiver())),
                        names -> readCached(topics, names, gateway::topicConfigs),
                        partitions -> readCached(oldest, partitions, gateway::oldestRecords))
                .stream();
    }

    private void forgetOutdated(ClusterState state) {
        if (time.nanos() - readAt >= READ_EVERY.toNanos()) {
            clearCaches();
        }
        // A broker may come back with another file.
        brokers.keySet().retainAll(state.onlineBrokers());
    }

    private static Set<Integer> onlineBrokersOf(ClusterState state, List<Handover> handovers) {
        return handovers.stream()
                .flatMap(one -> Stream.of(one.leader(), one.receiver()))
                .filter(state.onlineBrokers()::contains)
                .collect(Collectors.toSet());
    }

    private ReceiverRetention retention(Set<Integer> nodes) {
        return new ReceiverRetention(readCached(brokers, nodes, gateway::brokerSettings), allowed);
    }

    private void clearCaches() {
        Stream.of(brokers, topics, oldest).forEach(Map::clear);
        readAt = time.nanos();
    }

    /** Also remembers what had no answer, so that a denied call is not repeated at every poll. */
    private static <K, V> Map<K, V> readCached(
            Map<K, Optional<V>> known, Set<K> keys, Function<Set<K>, Map<K, V>> call) {
        Set<K> missing = new HashSet<>(keys);
        missing.removeIf(known::containsKey);
        Map<K, V> answers = missing.isEmpty() ? Map.of() : call.apply(missing);
        Map<K, V> found = new HashMap<>();
        keys.forEach(key -> known.computeIfAbsent(key, _ -> Optional.ofNullable(answers.get(key)))
                .ifPresent(value -> found.put(key, value)));
        return found;
    }
}
