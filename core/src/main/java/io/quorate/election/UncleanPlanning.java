// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.election.ElectionPlan.Choice;
import io.quorate.internal.ByPartition;
import io.quorate.internal.Partitions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides which replica is to lead an offline partition.
 *
 * @param state the cluster, with topics, reassignments and log dirs
 * @param wanted the leaders that the caller has chosen
 */
record UncleanPlanning(ClusterState state, Map<TopicPartition, Integer> wanted) {
    ElectionPlan plan(
            Collection<TopicPartition> partitions,
            List<Gap> unseen,
            Function<Set<TopicPartition>, Observed<Map<String, Map<TopicPartition, Long>>>> commits) {
        List<Choice> choices = new ArrayList<>();
        Set<TopicPartition> notNeeded = new HashSet<>();
        List<Gap> leftOut = new ArrayList<>(unseen);
        List<Gap> problems = new ArrayList<>();
        for (TopicPartition name : partitions.stream().sorted(ByPartition.ORDER).toList()) {
            Optional<Partition> found = Partitions.find(state, name);
            Integer leader = wanted.get(name);
            if (found.isEmpty()) {
                problems.add(Partitions.absent(state, name));
            } else if (leader != null && !found.get().replicas().contains(leader)) {
                problems.add(ElectionReader.failure(
                        name,
                        "broker " + leader + " is not one of its replicas "
                                + found.get().replicas()));
            } else if (!found.get().isOffline()) {
                notNeeded.add(name);
            } else {
                choose(name, leftOut).ifPresent(choices::add);
            }
        }
        Set<TopicPartition> chosen = choices.stream().map(Choice::partition).collect(Collectors.toSet());
        return new ElectionPlan(
                new ElectionPlan.Basis(this, notNeeded, commits.apply(chosen)), choices, leftOut, problems);
    }

    /** The choice for an offline partition of the state. If there is none, adds the reason. */
    Optional<Choice> choose(TopicPartition name, List<Gap> reasons) {
        Partition partition = partition(name);
        Map<Integer, Long> sizes = new HashMap<>();
        List<Integer> candidates = new ArrayList<>();
        for (int broker : partition.replicas()) {
            List<LogDir> dirs = state.logDirs().orElse(Map.of()).get(broker);
            // A broker that reports its log dirs without the partition has lost the replica, for example with a disk.
            OptionalLong size = dirs == null
                    ? OptionalLong.empty()
                    : dirs.stream()
                            .flatMapToLong(dir -> dir.size(name).stream())
                            .max();
            if (state.onlineBrokers().contains(broker) && (size.isPresent() || dirs == null || dirs.isEmpty())) {
                candidates.add(broker);
                size.ifPresent(bytes -> sizes.put(broker, bytes));
            }
        }
        // Of equal sizes, max() keeps the first, which needs no change of order.
        int largest = candidates.stream()
                .max(Comparator.comparingLong(broker -> sizes.getOrDefault(broker, -1L)))
                .orElse(Partition.NO_LEADER);
        Choice choice = new Choice(name, wanted.getOrDefault(name, largest), sizes, eligible(partition));
        Optional<Gap> obstacle = obstacle(choice, candidates).or(() -> obstacleToReordering(choice));
        obstacle.ifPresent(reasons::add);
        return obstacle.isEmpty() ? Optional.of(choice) : Optional.empty();
    }

    /** The order in which Kafka elects the chosen replica: it takes the first that is online. */
    List<Integer> order(Choice choice) {
        List<Integer> replicas = partition(choice.partition()).replicas();
        boolean isFirst = replicas.stream()
                .takeWhile(broker -> broker != choice.leader())
                .noneMatch(state.onlineBrokers()::contains);
        return isFirst
                ? replicas
                : Stream.concat(
                                Stream.of(choice.leader()),
                                replicas.stream().filter(broker -> broker != choice.leader()))
                        .toList();
    }

    boolean needsReordering(Choice choice) {
        return !order(choice).equals(partition(choice.partition()).replicas());
    }

    /** How this state differs from the one in which a choice was made, if that matters. The partition is in both. */
    Optional<String> changeSince(UncleanPlanning before, Choice planned) {
        TopicPartition name = planned.partition();
        List<Integer> replicas = before.partition(name).replicas();
        if (!partition(name).replicas().equals(replicas)) {
            return Optional.of("its replicas have changed from " + replicas + " to "
                    + partition(name).replicas());
        }
        List<Gap> reasons = new ArrayList<>();
        Optional<Choice> now = choose(name, reasons);
        if (now.isEmpty()) {
            return Optional.of(reasons.get(0).cause());
        }
        if (now.get().leader() != planned.leader()) {
            return Optional.of(
                    "broker " + now.get().leader() + " is now the best replica, not broker " + planned.leader());
        }
        if (now.get().sizes().getOrDefault(planned.leader(), Long.MAX_VALUE) == 0
                && planned.sizes().getOrDefault(planned.leader(), 0L) > 0) {
            return Optional.of("the log of broker " + planned.leader() + " is now empty");
        }
        return replicas.stream()
                .filter(broker -> wanted.containsKey(name) && broker != planned.leader())
                .filter(broker -> state.onlineBrokers().contains(broker)
                        && !before.state.onlineBrokers().contains(broker))
                .findFirst()
                .map(broker -> "broker " + broker + ", another replica, has come online");
    }

    Partition partition(TopicPartition name) {
        return Partitions.find(state, name).orElseThrow();
    }

    private Optional<Gap> obstacle(Choice choice, List<Integer> candidates) {
        TopicPartition name = choice.partition();
        List<Integer> start = choice.startFirst().isEmpty() ? partition(name).replicas() : choice.startFirst();
        if (candidates.isEmpty()) {
            return Optional.of(
                    ElectionReader.failure(name, "no replica is online; start or repair one of the brokers " + start));
        }
        Optional<Integer> returning = candidates.stream()
                .filter(broker -> choice.startFirst().contains(broker))
                .filter(broker -> choice.sizes().containsKey(broker) || !wanted.containsKey(name))
                .findFirst();
        if (returning.isPresent()) {
            return Optional.of(ElectionReader.failure(
                    name,
                    "broker " + returning.get()
                            + " is online and eligible to lead without an unclean election; wait, or check its log"));
        }
        if (!candidates.contains(choice.leader())) {
            return Optional.of(ElectionReader.failure(
                    name,
                    "the replica on broker " + choice.leader() + " is offline; those on " + candidates
                            + " are online"));
        }
        if (!wanted.containsKey(name) && candidates.size() > 1 && choice.sizes().size() < candidates.size()) {
            return Optional.of(unread(
                    name,
                    "the sizes of the replicas on " + candidates
                            + " cannot be compared; try again, or name the leader with planUnclean(Map)",
                    state.logDirs().gaps()));
        }
        return Optional.empty();
    }

    /** A change of order is a reassignment, and would replace one that is in progress. */
    private Optional<Gap> obstacleToReordering(Choice choice) {
        TopicPartition name = choice.partition();
        if (!needsReordering(choice)) {
            return Optional.empty();
        }
        String why = "broker " + choice.leader() + " must be put first among the replicas, but ";
        if (!state.reassignments().isComplete()) {
            return Optional.of(unread(
                    name,
                    why + "reassignments in progress cannot be listed",
                    state.reassignments().gaps()));
        }
        return partition(name).isReassigning()
                ? Optional.of(ElectionReader.failure(name, why + "that would replace the reassignment in progress"))
                : Optional.empty();
    }

    private static Gap unread(TopicPartition name, String what, List<Gap> gaps) {
        return gaps.isEmpty()
                ? new Gap(name.toString(), Gap.Kind.UNSUPPORTED, what)
                : new Gap(
                        name.toString(),
                        gaps.get(0).kind(),
                        what + ": " + gaps.get(0).subject() + ": " + gaps.get(0).cause());
    }

    private static List<Integer> eligible(Partition partition) {
        List<Integer> complete = Stream.concat(partition.isr().stream(), partition.elr().stream())
                .distinct()
                .toList();
        return complete.isEmpty() ? partition.lastKnownElr() : complete;
    }
}
