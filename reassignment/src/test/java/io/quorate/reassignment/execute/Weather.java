// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.reassignment.progress.MoveState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * What happens to a cluster and to a process while a plan is run: at a certain call, one after the other. Whatever keeps a
 * run waiting passes some day: brokers return, others come to an end.
 */
final class Weather {
    /** What may happen. */
    enum Kind {
        BROKER_DIES,
        TOPIC_DELETED,
        TOPIC_RECREATED,
        TOPIC_GROWN,
        OTHERS_REASSIGN,
        ORIGINAL_IS_SUBMITTED,
        MIN_ISR_RISES,
        NO_ANSWER,
        ANSWER_IS_LOST,
        REFUSED,
        UNREACHABLE,
        PROCESS_DIES,
        CANCELLED,
        DRAINED,
        DETACHED,
        OTHERS_LIST_A_REPLICA,
        THROTTLE_IS_REVERTED,
        REPLICA_LAGS,
        LEADER_CHANGES,
        OTHERS_COPY_SLOWLY,
        OTHERS_COPY_AT_ONCE,
        REPLY_TO_A_REQUEST_IS_LOST
    }

    /**
     * Something that happens.
     *
     * @param after so many calls after what happened before it
     * @param kind what
     * @param pick to whom, and for how long
     */
    record Event(int after, Kind kind, int pick) {}

    /** Nobody waits as long as that in this weather: the run would never end. */
    private static final int MOST_CALLS = 30_000;

    /** The error of {@link Kind#REFUSED}. Any other refusal is the run's own fault. */
    private static final String REFUSAL = "KafkaException: refused";

    private final ControllerModel cluster;
    private final Rig rig;
    private final TreeMap<Integer, List<Event>> coming = new TreeMap<>();
    private final TreeMap<Integer, List<Runnable>> passing = new TreeMap<>();
    /** Partitions that others have touched: what becomes of them is not for the run to say. */
    private final Set<TopicPartition> touched = new HashSet<>();

    private final Set<String> replaced = new HashSet<>();
    private final Set<String> unthrottled = new HashSet<>();
    private final Set<Integer> goneAtPlanning = new HashSet<>();
    private int calls;
    private boolean refused;

    /** Whether a broker was taken down, or a replica held back, for longer than a run waits. */
    private boolean outlastedPatience;

    Weather(ControllerModel cluster, Rig rig, List<Event> events) {
        this.cluster = cluster;
        this.rig = rig;
        cluster.harms.watch();
        int call = 1;
        for (Event event : events) {
            call += event.after();
            coming.computeIfAbsent(call, _ -> new ArrayList<>()).add(event);
        }
    }

    boolean isTouched(TopicPartition partition) {
        return touched.contains(partition) || replaced.contains(partition.topic());
    }

    /** Whether anything happened that a run cannot overcome. A lost answer, a restart of the tool or a cancellation is no such cause. */
    boolean explains(ReassignmentResult incomplete) {
        List<ReassignmentResult.Unfinished> left = incomplete.unfinished();
        if (!cluster.retentionHours.isEmpty() && incomplete.describe().contains("it would delete records")) {
            return true;
        }
        if (left.isEmpty() || incomplete.failure().isPresent()) {
            return outlastedPatience
                    || !touched.isEmpty()
                    || replaced.stream().anyMatch(incomplete.describe()::contains)
                    || (refused && incomplete.describe().contains(REFUSAL));
        }
        return left.stream()
                .allMatch(move -> isTouched(move.partition())
                        || (refused && move.detail().endsWith(REFUSAL))
                        || (move.state() == MoveState.IMPOSSIBLE
                                && (outlastedPatience || blamesBrokerGoneAtPlanning(move.detail()))));
    }

    /** A run does not wait for the brokers that are offline now, because its plan takes them for lost. */
    void recordPlanning() {
        goneAtPlanning.addAll(cluster.brokers);
        goneAtPlanning.removeAll(cluster.online);
    }

    private boolean blamesBrokerGoneAtPlanning(String detail) {
        return goneAtPlanning.stream().anyMatch(node -> detail.matches(".*offline brokers? [^.]*" + node + ".*"));
    }

    /** Whether nobody but the run has changed the partition or its list of throttled followers. */
    boolean sparedThrottleOf(TopicPartition partition) {
        return !isTouched(partition) && !unthrottled.contains(partition.topic());
    }

    /** Lets something happen to the cluster at once, while no run calls it. */
    void strike(Event event) {
        var _ = happen(event, CallFault.none());
    }

    CallFault next() {
        calls++;
        assertThat(calls).as("calls of a run that should have ended").isLessThan(MOST_CALLS);
        List<Event> now = coming.getOrDefault(calls, List.of());
        List<Runnable> over = passing.getOrDefault(calls, List.of());
        over.forEach(Runnable::run);
        CallFault fault = CallFault.none();
        for (Event event : now) {
            fault = happen(event, fault);
        }
        return fault;
    }

    /** All that would pass some day has passed, and nothing more happens. */
    void calm() {
        coming.clear();
        cluster.losesNextReply = false;
        passing.values().forEach(all -> all.forEach(Runnable::run));
        passing.clear();
    }

    private CallFault happen(Event event, CallFault otherwise) {
        int pick = event.pick();
        switch (event.kind()) {
            case BROKER_DIES -> {
                int node = new ArrayList<>(cluster.brokers).get(pick % cluster.brokers.size());
                cluster.kill(node);
                cluster.harms.disturbAll();
                laterOrMuchLater(pick, () -> {
                    cluster.start(node);
                    cluster.harms.disturbAll();
                });
            }
            case REPLICA_LAGS -> partition(pick, name -> holdBackFollower(name, pick));
            case LEADER_CHANGES ->
                partition(pick, name -> {
                    PartitionModel found = cluster.partition(name.topic(), name.partition());
                    found.leader = found.isr.get(new Random(pick).nextInt(found.isr.size()));
                    found.elect(cluster.online);
                    cluster.harms.disturb(name);
                });
            case OTHERS_COPY_SLOWLY, OTHERS_COPY_AT_ONCE ->
                partition(pick, name -> othersReplaceAReplica(name, pick, event.kind()));
            case REPLY_TO_A_REQUEST_IS_LOST -> cluster.losesNextReply = true;
            case TOPIC_DELETED -> topic(pick, this::delete);
            case TOPIC_RECREATED ->
                topic(pick, name -> {
                    delete(name);
                    cluster.topic(name, 1, List.of(List.of(1, 2), List.of(2, 3)));
                    cluster.partitions.keySet().stream()
                            .filter(partition -> partition.topic().equals(name))
                            .forEach(cluster::handOver);
                });
            case TOPIC_GROWN -> topic(pick, name -> cluster.grow(name, List.of(1, 2)));
            case OTHERS_REASSIGN -> partition(pick, name -> othersReassign(name, replicas(pick), pick));
            case ORIGINAL_IS_SUBMITTED ->
                partition(pick, name -> {
                    PartitionModel found = cluster.partition(name.topic(), name.partition());
                    othersReassign(name, withoutAdding(found, found.replicas), pick);
                });
            case MIN_ISR_RISES ->
                topic(pick, name -> {
                    int before = cluster.minIsr.getOrDefault(name, 1);
                    cluster.minIsr.put(name, before + 1);
                    cluster.harms.disturbAll();
                    later(pick, () -> cluster.minIsr.put(name, before));
                });
            case NO_ANSWER -> {
                return CallFault.before(CallFault.timeout());
            }
            case ANSWER_IS_LOST -> {
                return CallFault.after(CallFault.timeout());
            }
            case REFUSED -> {
                refused = true;
                return CallFault.refusal();
            }
            case UNREACHABLE -> {
                return CallFault.before(CallFault.unreachable());
            }
            case PROCESS_DIES -> {
                return pick % 2 == 0 ? CallFault.before(CallFault.kill()) : CallFault.after(CallFault.kill());
            }
            case CANCELLED -> rig.stop(RunControl.Stop.CANCEL);
            case DRAINED -> rig.stop(RunControl.Stop.DRAIN);
            case DETACHED -> rig.stop(RunControl.Stop.DETACH);
            case OTHERS_LIST_A_REPLICA -> topic(pick, name -> list(name, (50 + pick % 7) + ":" + (100 + pick % 5)));
            case THROTTLE_IS_REVERTED ->
                topic(pick, name -> {
                    unthrottled.add(name);
                    cluster.throttles.change(resource(name), ThrottleGateway.FOLLOWER_REPLICAS, "");
                });
        }
        return otherwise;
    }

    private void later(int pick, Runnable end) {
        passing.computeIfAbsent(calls + 1 + pick % 400, _ -> new ArrayList<>()).add(end);
    }

    private void laterOrMuchLater(int pick, Runnable end) {
        boolean forLong = pick % 11 == 10;
        outlastedPatience |= forLong;
        passing.computeIfAbsent(calls + 1 + (forLong ? 2_500 : pick % 400), _ -> new ArrayList<>())
                .add(end);
    }

    /** Another client replaces one replica. Its copy either lasts until that client gives up, or is done with the next look. */
    private void othersReplaceAReplica(TopicPartition name, int pick, Kind kind) {
        PartitionModel found = cluster.partition(name.topic(), name.partition());
        int receiver = replicas(pick).getFirst();
        if (found.replicas.contains(receiver)) {
            return;
        }
        List<Integer> target = new ArrayList<>(withoutAdding(found, found.replicas));
        target.set(pick / 7 % target.size(), receiver);
        othersReassign(name, target, pick);
        if (kind == Kind.OTHERS_COPY_AT_ONCE) {
            found.copied.put(receiver, found.size);
        } else {
            found.lagging.add(receiver);
            later(pick, () -> found.lagging.remove(receiver));
        }
    }

    private void holdBackFollower(TopicPartition name, int pick) {
        PartitionModel found = cluster.partition(name.topic(), name.partition());
        int node = found.replicas.get(new Random(pick).nextInt(found.replicas.size()));
        if (node != found.leader) {
            found.lagging.add(node);
            found.lost(node, cluster.online);
            cluster.harms.disturb(name);
            laterOrMuchLater(pick, () -> found.lagging.remove(node));
        }
    }

    private static List<Integer> withoutAdding(PartitionModel partition, List<Integer> nodes) {
        return nodes.stream().filter(node -> !partition.adding.contains(node)).toList();
    }

    private void delete(String topic) {
        cluster.harms.forget(topic);
        cluster.delete(topic);
        replaced.add(topic);
    }

    private void othersReassign(TopicPartition name, List<Integer> target, int pick) {
        touched.add(name);
        cluster.harms.recordOthersRequest(name, target);
        cluster.meddle(name.topic(), name.partition(), target);
        later(pick, () -> {
            PartitionModel found = cluster.partitions.get(name);
            if (found != null && !withoutAdding(found, found.isr).isEmpty()) {
                if (found.cancel(cluster.online)) {
                    cluster.harms.recordOthersCancellation(name);
                }
            }
        });
    }

    private void list(String topic, String entry) {
        String before = cluster.throttles
                .set()
                .getOrDefault(resource(topic), Map.of())
                .getOrDefault(ThrottleGateway.LEADER_REPLICAS, "");
        if (!before.contains("*")) {
            cluster.throttles.change(
                    resource(topic), ThrottleGateway.LEADER_REPLICAS, before.isEmpty() ? entry : before + "," + entry);
        }
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    private List<Integer> replicas(int pick) {
        List<Integer> nodes = new ArrayList<>(cluster.brokers);
        Collections.shuffle(nodes, new Random(pick));
        return List.copyOf(nodes.subList(0, 1 + pick % 3));
    }

    private void topic(int pick, Consumer<String> action) {
        List<String> names = new ArrayList<>(cluster.topicIds.keySet());
        if (!names.isEmpty()) {
            action.accept(names.get(pick % names.size()));
        }
    }

    private void partition(int pick, Consumer<TopicPartition> action) {
        List<TopicPartition> names = new ArrayList<>(cluster.partitions.keySet());
        if (!names.isEmpty()) {
            action.accept(names.get(pick % names.size()));
        }
    }
}
