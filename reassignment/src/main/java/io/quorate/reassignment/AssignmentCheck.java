// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import io.quorate.Quorate;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Partition;
import io.quorate.internal.topic.Partitions;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.result.ChangeResult;
import io.quorate.result.CombinedResult;
import io.quorate.result.OperationResult;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Compares a cluster with the replicas that its partitions should have, for {@link Reassignments}. {@link Cancellation} shares its reads.
 */
final class AssignmentCheck {
    private AssignmentCheck() {}

    static OperationResult verify(Quorate quorate, List<TargetReplicas> targets) {
        boolean hasLogDirs = targets.stream()
                .flatMap(target -> target.logDirs().stream())
                .anyMatch(dir -> !dir.equals(TargetReplicas.ANY_LOG_DIR));
        ClusterState state = read(
                quorate,
                targets.stream().map(AssignmentCheck::partitionOf).toList(),
                hasLogDirs
                        ? Set.of(Section.TOPICS, Section.REASSIGNMENTS, Section.LOG_DIRS)
                        : Set.of(Section.TOPICS, Section.REASSIGNMENTS));
        List<OperationResult> differences = differences(state, targets).stream()
                .<OperationResult>map(
                        gap -> ChangeResult.notMade("Not done: " + gap.subject() + ": " + gap.cause(), gap))
                .toList();
        return differences.isEmpty() ? new CombinedResult("Done.", List.of()) : OperationResult.allOf(differences);
    }

    static List<Gap> differences(ClusterState state, List<TargetReplicas> targets) {
        List<Gap> gaps = new ArrayList<>(state.reassignments().gaps());
        for (TargetReplicas target : targets) {
            TopicPartition name = partitionOf(target);
            Optional<Partition> found = Partitions.find(state, name);
            if (found.isEmpty()) {
                gaps.add(Partitions.explainAbsence(state, name));
            } else if (found.get().isReassigning()) {
                gaps.add(failure(
                        name,
                        Problem.Kind.CONFLICT,
                        "a reassignment to " + found.get().targetReplicas() + " is in progress"));
            } else if (!found.get().replicas().equals(target.replicas())) {
                gaps.add(failure(
                        name,
                        "expected replicas " + target.replicas() + ", found "
                                + found.get().replicas()));
            } else {
                for (int i = 0; i < target.logDirs().size(); i++) {
                    misplaced(
                                    state,
                                    name,
                                    target.replicas().get(i),
                                    target.logDirs().get(i))
                            .ifPresent(gaps::add);
                }
            }
        }
        return gaps;
    }

    static ClusterState read(Quorate quorate, Collection<TopicPartition> partitions, Set<Section> sections) {
        return ClusterObserver.builder(quorate.admin())
                .callTimeout(quorate.callTimeout())
                .time(quorate.time())
                .sections(sections)
                .topicsByName(partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet()))
                .withoutListing()
                .withoutVisibilityCheck()
                .build()
                .observe();
    }

    static TopicPartition partitionOf(TargetReplicas target) {
        return new TopicPartition(target.topic(), target.partition());
    }

    static Gap failure(TopicPartition name, String cause) {
        return failure(name, Problem.Kind.FAILED, cause);
    }

    static Gap failure(TopicPartition name, Problem.Kind kind, String cause) {
        return new Gap(Gap.Category.FAILED, Reason.of(kind, new Subject.Partition(name), cause));
    }

    private static Optional<Gap> misplaced(ClusterState state, TopicPartition name, int broker, String wanted) {
        if (wanted.equals(TargetReplicas.ANY_LOG_DIR)) {
            return Optional.empty();
        }
        List<LogDir> dirs = state.logDirs().orElse(Map.of()).get(broker);
        if (dirs == null) {
            return Optional.of(failure(
                    name,
                    state.logDirs().gaps().stream().map(Gap::kind).findFirst().orElse(Problem.Kind.UNREACHABLE),
                    "the log dirs of broker " + broker + " could not be read"
                            + state.logDirs().gaps().stream()
                                    .limit(1)
                                    .map(gap -> ": " + gap.describe())
                                    .collect(Collectors.joining())));
        }
        List<String> found = dirs.stream()
                .filter(dir -> dir.size(name).isPresent())
                .map(LogDir::path)
                .toList();
        return found.contains(wanted)
                ? Optional.empty()
                : Optional.of(
                        failure(name, "expected log dir " + wanted + " on broker " + broker + ", found " + found));
    }
}
