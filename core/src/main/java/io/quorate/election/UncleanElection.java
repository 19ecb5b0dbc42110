// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.election.ElectionPlan.Choice;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.planning.ClusterMismatch;
import io.quorate.internal.topic.ByPartition;
import io.quorate.internal.topic.Partitions;
import io.quorate.internal.topic.ReplicaIntake;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Runs one {@link ElectionPlan} for {@link Elections#apply}: drops the stale choices, puts each chosen replica first, elects, reads the new
 * end offsets, and restores the order of the replicas.
 */
final class UncleanElection {
    private final ElectionReader reader;
    private final ElectionPlan plan;
    private final Map<TopicPartition, Choice> pending = new TreeMap<>(ByPartition.ORDER);
    private final Map<TopicPartition, Integer> elected = new HashMap<>();
    private final Set<TopicPartition> notNeeded = new HashSet<>();
    private final List<Gap> failures = new ArrayList<>();

    UncleanElection(ElectionReader reader, ElectionPlan plan) {
        this.reader = reader;
        this.plan = plan;
    }

    ElectionResult run() {
        plan.choices().forEach(choice -> pending.put(choice.partition(), choice));
        ClusterState state =
                reader.forUnclean(Stream.concat(pending.keySet().stream(), plan.basis().notNeeded().stream())
                        .toList());
        Optional<Reason> mismatch = ClusterMismatch.find(plan.clusterId(), state.clusterId());
        if (mismatch.isPresent()) {
            return ElectionResult.of(
                    Map.of(),
                    Set.of(),
                    List.of(new Gap(Gap.Category.FAILED, mismatch.get().about(new Subject.Other("plan")))));
        }
        UncleanPlanning now =
                reader.planning(state, pending.keySet(), plan.basis().planning().wanted());
        failures.addAll(plan.leftOut());
        dropWhatHasChanged(now);
        ReplicaOrder order = new ReplicaOrder(reader, now);
        Observed<Map<TopicPartition, Long>> ends;
        Map<TopicPartition, Long> possiblyMovedEnds;
        try {
            reorder(now, order);
            elect(order);
            // Read the end offsets at once, before new records move them past the committed offsets.
            ends = reader.awaitEndOffsets(elected.keySet());
            possiblyMovedEnds = endsOfChangedLogs(ends.orElse(Map.of()));
            failures.addAll(order.restore());
        } catch (RuntimeException e) {
            restoreAfter(e, order);
            throw e;
        }
        return new ElectionResult(
                ElectionType.UNCLEAN,
                elected,
                notNeeded,
                failures,
                ends.orElse(Map.of()),
                withGapsForOvertakenCommits(highestCommits(ends.gaps()), possiblyMovedEnds));
    }

    static boolean isSameTopic(ClusterState before, ClusterState now, TopicPartition name) {
        return before.topic(name.topic())
                .map(Topic::id)
                .equals(now.topic(name.topic()).map(Topic::id));
    }

    private void dropWhatHasChanged(UncleanPlanning now) {
        UncleanPlanning before = plan.basis().planning();
        for (TopicPartition name : plan.basis().notNeeded()) {
            Optional<Partition> found = Partitions.find(now.state(), name);
            if (found.isEmpty()) {
                failures.add(Partitions.explainAbsence(now.state(), name));
            } else if (found.get().isOffline()) {
                failures.add(stale(name, "it has lost its leader"));
            } else {
                notNeeded.add(name);
            }
        }
        for (Choice choice : plan.choices()) {
            TopicPartition name = choice.partition();
            if (Partitions.find(now.state(), name).isEmpty()) {
                fail(name, Partitions.explainAbsence(now.state(), name));
            } else if (!isSameTopic(before.state(), now.state(), name)) {
                fail(name, stale(name, "the topic was deleted and created again"));
            } else if (!now.partition(name).isOffline()) {
                recordLeader(choice, now.partition(name).leader());
            } else {
                now.changeSince(before, choice).ifPresent(change -> fail(name, stale(name, change)));
            }
        }
    }

    private void reorder(UncleanPlanning now, ReplicaOrder order) {
        Map<TopicPartition, List<Integer>> orders = new HashMap<>();
        pending.values().stream()
                .filter(now::needsReordering)
                .forEach(choice -> orders.put(choice.partition(), now.order(choice)));
        order.change(orders).forEach((name, error) -> {
            OptionalInt cordoned = ReplicaIntake.cordonedBrokerIn(error);
            fail(
                    name,
                    cordoned.isPresent()
                            ? CordonedReplicas.obstacle(
                                            now, Objects.requireNonNull(pending.get(name)), cordoned.getAsInt())
                                    .reworded(cause -> "not elected: " + cause)
                            : explained(
                                    name, "not elected, because the chosen replica could not be put first: ", error));
        });
    }

    private void elect(ReplicaOrder order) {
        Map<TopicPartition, KafkaException> errors = AdminCalls.writeAndRecheck(
                pending.keySet(), some -> reader.calls().replicas().electLeaders(ElectionType.UNCLEAN, some), some -> {
                    ClusterState state = reader.topics(some);
                    return name -> Partitions.find(state, name)
                            .map(found -> Recheck.appliedIf(!found.isOffline()))
                            .orElse(Recheck.UNKNOWN);
                });
        errors.forEach((name, error) -> {
            // With an unknown outcome, the partition stays pending: the polls below may still find its leader.
            if (AdminErrors.classify(error) != AdminErrors.Kind.OUTCOME_UNKNOWN) {
                fail(name, explained(name, "not elected: ", error));
            }
        });
        reader.poller().until("the new leaders", this::readLeaders, done -> done);
        if (!pending.isEmpty()) {
            readLeaders(); // one read that timed out has used up the wait
        }
        for (TopicPartition name : pending.keySet()) {
            KafkaException error = errors.get(name);
            Subject subject = new Subject.Partition(name);
            failures.add(ElectionReader.outcomeUnknown(
                    error == null
                            ? Reason.of(
                                    TimeoutException.class,
                                    subject,
                                    "the controller accepted the election, but no broker reported a leader in time")
                            : AdminErrors.problem(subject, error)));
            if (error != null) {
                order.keepTemporaryOrder(
                                name, "the election request may still arrive, and would then elect another replica")
                        .ifPresent(failures::add);
            }
        }
    }

    @CanIgnoreReturnValue
    private boolean readLeaders() {
        if (!pending.isEmpty()) {
            reader.tryToRead(pending.keySet(), Set.of(Section.TOPICS))
                    .ifPresent(state -> List.copyOf(pending.values())
                            .forEach(choice -> Partitions.find(state, choice.partition())
                                    .filter(found -> !found.isOffline())
                                    .ifPresent(found -> recordLeader(choice, found.leader()))));
        }
        return pending.isEmpty();
    }

    /**
     * Records the outcome for a partition that has a leader, whoever elected it. A leader from {@code startFirst} needed no unclean
     * election. Any other counts as elected, and also as a failure if it is not the chosen one.
     */
    private void recordLeader(Choice choice, int leader) {
        TopicPartition name = choice.partition();
        pending.remove(name);
        if (choice.startFirst().contains(leader)) {
            notNeeded.add(name);
            return;
        }
        elected.put(name, leader);
        if (leader != choice.leader()) {
            failures.add(ElectionReader.failure(
                    name,
                    Problem.Kind.CONFLICT,
                    "broker " + leader + " has become the leader instead of broker " + choice.leader()));
        }
    }

    /**
     * The higher of the offsets committed at planning time and now. A consumer that finds its offset out of range commits another one,
     * which would hide that it has read lost records.
     */
    private Observed<Map<String, Map<TopicPartition, Long>>> highestCommits(List<Gap> unknownEnds) {
        Observed<Map<String, Map<TopicPartition, Long>>> now = reader.commits(elected.keySet());
        Map<String, Map<TopicPartition, Long>> highest = new HashMap<>();
        for (var read : List.of(plan.basis().commits(), now)) {
            read.orElse(Map.of())
                    .forEach((group, offsets) -> offsets.forEach((name, offset) ->
                            highest.computeIfAbsent(group, _ -> new HashMap<>()).merge(name, offset, Math::max)));
        }
        return Observed.of(
                highest,
                Stream.concat(unknownEnds.stream(), now.gaps().stream()).toList());
    }

    /** The ends of the logs that are not known to have their planned size still. Only a write moves the end of a log, and it adds bytes. */
    private Map<TopicPartition, Long> endsOfChangedLogs(Map<TopicPartition, Long> ends) {
        Map<TopicPartition, Long> sizes = reader.logSizes(elected);
        Map<TopicPartition, Long> changed = new HashMap<>(ends);
        for (Choice choice : plan.choices()) {
            Long size = sizes.get(choice.partition());
            if (size != null && size.equals(choice.sizes().get(elected.get(choice.partition())))) {
                changed.remove(choice.partition());
            }
        }
        return changed;
    }

    /** Adds a gap for each of these partitions in which a commit is not beyond the end that was read, but may be beyond that of the election. */
    static Observed<Map<String, Map<TopicPartition, Long>>> withGapsForOvertakenCommits(
            Observed<Map<String, Map<TopicPartition, Long>>> commits, Map<TopicPartition, Long> possiblyMovedEnds) {
        List<Gap> gaps = new ArrayList<>(commits.gaps());
        ByPartition.sorted(possiblyMovedEnds).forEach((name, end) -> {
            List<String> groups = commits.orElse(Map.of()).entrySet().stream()
                    .filter(group -> {
                        long offset = group.getValue().getOrDefault(name, 0L);
                        return offset > 0 && offset <= end;
                    })
                    .map(Map.Entry::getKey)
                    .sorted()
                    .toList();
            if (!groups.isEmpty()) {
                gaps.add(
                        new Gap(
                                new Subject.Part("original end of the log", new Subject.Partition(name)),
                                Gap.Category.FAILED,
                                "producers may already have written past the commits of the groups " + groups
                                        + ", which would then skip new records; check them, or reset them to a time before the outage"));
            }
        });
        return Observed.of(commits.orElse(Map.of()), gaps);
    }

    private static void restoreAfter(RuntimeException failure, ReplicaOrder order) {
        boolean interrupted = Thread.interrupted();
        List<Gap> left;
        try {
            left = order.restore();
        } catch (OperationInterruptedException again) {
            left = order.unrestored();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        left.forEach(gap -> failure.addSuppressed(new IllegalStateException(gap.subject() + ": " + gap.cause())));
    }

    private void fail(TopicPartition name, Gap gap) {
        pending.remove(name);
        failures.add(gap);
    }

    private static Gap stale(TopicPartition name, String change) {
        return ElectionReader.failure(
                name, Problem.Kind.OUTDATED, "not elected, because the plan is stale: " + change + "; plan again");
    }

    private static Gap explained(TopicPartition name, String what, KafkaException error) {
        return AdminErrors.gap(new Subject.Partition(name), error).reworded(cause -> what + cause);
    }
}
