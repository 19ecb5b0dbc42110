// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.observe.Section;
import io.quorate.reassignment.internal.admission.ReplacementBrokers;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.internal.run.CallErrors;
import io.quorate.reassignment.internal.run.ClusterGateway;
import io.quorate.reassignment.internal.run.RunContext;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.journal.JournalState;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.progress.ReassignmentEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * Keeps new partitions from brokers that are being emptied, where they can do that (KIP-1066): with binaries of Kafka 4.3 and
 * a {@code metadata.version} of 4.3. Where they cannot, a last look at the end finds what has landed there.
 */
public record BrokerDrain(RunContext context, Set<Integer> leaving) {
    /** All log dirs of a broker. */
    private static final String ALL = "*";

    /** What the brokers still hold, and the moves for partitions that were created or grown since the plan was made. */
    public record Remainder(boolean isEmpty, List<String> facts, MoveTable moves) {}

    /** Cordons those that are alive, and returns those that are cordoned now. The previous value is journalled first. */
    public Set<Integer> cordon(Set<Integer> online) {
        Set<Integer> alive = new HashSet<>(leaving);
        alive.retainAll(online);
        Map<Integer, Optional<String>> found = new HashMap<>();
        if (!alive.isEmpty()) {
            CallErrors.ignoring(
                    AdminErrors.Kind.UNSUPPORTED,
                    () -> found.putAll(context.gateway().cordons(alive)));
        }
        Set<Integer> cordoned = new HashSet<>();
        found.forEach((broker, before) -> {
            if (before.equals(Optional.of(ALL)) || cordon(broker, before)) {
                cordoned.add(broker);
            }
        });
        return cordoned;
    }

    private boolean cordon(int broker, Optional<String> before) {
        context.journal().append(new JournalRecord.CordonPreImage(broker, before));
        try {
            context.gateway().cordon(broker, Optional.of(ALL));
            return true;
        } catch (KafkaException e) {
            if (hasNoCordons(e) || CallErrors.isFatal(e)) {
                context.journal().append(new JournalRecord.CordonRestored(broker));
            }
            if (hasNoCordons(e)) {
                return false;
            }
            throw e;
        }
    }

    /** Binaries that know the key reject it while the metadata.version does not. Denials are subtypes of the same error. */
    private static boolean hasNoCordons(KafkaException error) {
        AdminErrors.Kind kind = AdminErrors.classify(error);
        return kind == AdminErrors.Kind.UNSUPPORTED
                || (kind == AdminErrors.Kind.REJECTED && error instanceof InvalidConfigurationException);
    }

    /** Restores the previous values. Returns a sentence for each broker that stays cordoned, with its error. */
    public static Map<String, KafkaException> uncordon(ClusterGateway gateway, JournalSession journal) {
        Map<String, KafkaException> pending = new LinkedHashMap<>();
        for (JournalRecord.CordonPreImage image : JournalState.of(journal).cordonsOwed()) {
            try {
                gateway.cordon(image.nodeId(), image.before());
            } catch (KafkaException e) {
                if (!hasNoCordons(e)) {
                    pending.put("broker " + image.nodeId() + " is still cordoned: " + AdminErrors.reason(e), e);
                    continue;
                }
            }
            journal.append(new JournalRecord.CordonRestored(image.nodeId()));
        }
        return pending;
    }

    /** Waits for other reassignments that involve these brokers: until they end, replica lists hold old and new replicas. */
    public void awaitOtherReassignments() {
        Supplier<RunControl.Look> poll = () -> {
            var ongoing = context.gateway()
                    .observe(Set.of(Section.REASSIGNMENTS), name -> false)
                    .reassignments();
            List<String> missing = RunControl.unseen(ongoing);
            ongoing.orElse(List.of()).stream()
                    .filter(found ->
                            context.plan().request().inScope(found.partition().topic()))
                    .filter(found -> found.replicas().stream().anyMatch(leaving::contains))
                    .forEach(found -> missing.add(
                            found.partition() + " is being reassigned to " + found.target() + " by another client"));
            return new RunControl.Look(missing);
        };
        context.control()
                .until(
                        "emptying brokers " + leaving,
                        why -> context.reporter().tell(new ReassignmentEvent.Holding(why)),
                        poll);
    }

    /** Reads the whole cluster. Moves of the plan that failed are not tried again. */
    public Remainder remainder(MoveTable planned) {
        ClusterState state = context.gateway().observe(Set.of(Section.TOPICS), name -> true);
        ReplacementBrokers others = ReplacementBrokers.of(context.plan());
        Map<Integer, Integer> held = new HashMap<>();
        List<PartitionMove> moves = new ArrayList<>();
        Map<String, Uuid> topicIds = new HashMap<>();
        List<String> unseen = RunControl.unseen(state.topics());
        boolean isEmpty = unseen.isEmpty();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            topicIds.put(topic.name(), topic.id());
            boolean inScope = context.plan().request().inScope(topic.name());
            for (Partition partition : topic.partitions()) {
                TopicPartition name = topic.topicPartition(partition.index());
                List<Integer> now = partition.replicas();
                now.forEach(node -> held.merge(node, 1, Integer::sum));
                if (inScope && now.stream().anyMatch(leaving::contains)) {
                    isEmpty = false;
                    if (planned.find(name) < 0
                            || !planned.topic(topic.name()).id().equals(topic.id())) {
                        others.replace(Route.of(now, now), leaving, state)
                                .ifPresent(target -> moves.add(new PartitionMove(name, now, target)));
                    }
                }
            }
        }
        List<String> facts = leaving.stream()
                .sorted()
                .map(node -> "broker " + node + " hosts " + held.getOrDefault(node, 0) + " replicas")
                .toList();
        return new Remainder(isEmpty, unseen.isEmpty() ? facts : unseen, MoveTable.of(moves, topicIds));
    }
}
