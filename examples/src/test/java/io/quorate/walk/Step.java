// SPDX-License-Identifier: Apache-2.0
package io.quorate.walk;

import io.quorate.architecture.Await;
import io.quorate.testkit.fault.Recovery;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/** What is known about one step of a walk: its choices, the cluster before it, what was asked for, and its story. */
final class Step {
    final World world;
    final Random random;
    final Map<TopicPartition, List<Integer>> replicas;
    final Map<String, String> configs;

    /** Topics that another client has created, deleted or reassigned. */
    final Set<String> foreign = ConcurrentHashMap.newKeySet();
    /** Those of them that may have changed after the run's last look at the cluster. */
    final Set<String> late = ConcurrentHashMap.newKeySet();
    /** Topics whose replicas or replication factor the user has named. The goal judges them. */
    final Set<String> placed = new HashSet<>();
    /** The brokers that are to keep replicas, so that their racks must not be lost. */
    final Set<Integer> staying = new HashSet<>(World.BROKERS);

    final Set<Integer> restarting = new HashSet<>();
    /** The process of each broker, except one that an event kills. */
    final Map<Integer, OptionalLong> processes = new ConcurrentHashMap<>();

    /** Why a broker did not start after an event. */
    volatile Optional<String> failedStart = Optional.empty();

    final boolean lateBrokerDeletes;
    /** The log dir that an event has filled or failed. */
    volatile Optional<LogDir> troubled = Optional.empty();

    /** A log dir with its replicas, when it was read. */
    record LogDir(int broker, String path, Set<TopicPartition> replicas) {}

    private final Deque<String> unused;
    private final List<String> story;
    private final long start = System.nanoTime();

    Step(World world, Random random, List<String> story) throws Exception {
        this.world = world;
        this.random = random;
        this.story = story;
        replicas = world.replicas();
        configs = world.configs();
        lateBrokerDeletes = world.lateBrokerDeletes(configs);
        World.BROKERS.forEach(id -> processes.put(id, world.cluster.node(id).pid()));
        unused = new ArrayDeque<>(shuffled(world.ownTopics()));
    }

    /** A topic of the walk that nobody else changes or deletes in this step, so that goals do not contradict each other. */
    String takeTopic() {
        return unused.remove();
    }

    /** Restarts a broker by hand, as a remedy asks, and deletes the directories of some partitions while it is stopped. */
    void restart(int broker, Set<TopicPartition> strays) throws Exception {
        tell("restarting broker " + broker + " without " + strays);
        processes.remove(broker);
        world.cluster.stop(broker);
        for (Path dir : world.cluster.node(broker).logDirs()) {
            for (TopicPartition stray : strays) {
                Utils.delete(dir.resolve(stray.toString()).toFile());
            }
        }
        world.cluster.start(broker);
        processes.put(broker, world.cluster.node(broker).pid());
        Recovery.of(world.cluster).await(Await.LIMIT);
    }

    /** The documented remedy for a broker that missed the deletion of a topic. */
    void restartBrokersWithDeletedTopics() throws Exception {
        for (int broker : world.brokersWithDeletedTopics()) {
            System.out.println("Restarting broker " + broker + ", which still lists a deleted topic");
            world.deleteOrphanedDirectories();
            restart(broker, Set.of());
        }
    }

    <T> List<T> shuffled(Collection<T> values) {
        List<T> list = new ArrayList<>(values);
        Collections.shuffle(list, random);
        return list;
    }

    <T> T any(Collection<T> values) {
        return shuffled(values).getFirst();
    }

    void tell(String text) {
        story.add(String.format(
                Locale.ROOT, "%7.1f %s", (System.nanoTime() - start) / 1e9, text.replace("\n", "\n        ")));
    }
}
