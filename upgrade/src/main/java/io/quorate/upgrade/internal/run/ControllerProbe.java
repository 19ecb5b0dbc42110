// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.admin.WriteMode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;

/** Finds out which brokers accept requests from the controller, by giving each a partition of a temporary topic. */
public final class ControllerProbe {
    public static final String TOPIC = "quorate-roll-call";

    /** If the topic cannot be deleted, it must not keep a broker from being stopped. */
    private static final Map<String, String> NO_MINIMUM = Map.of("min.insync.replicas", "1");

    private final AdminCalls calls;

    public ControllerProbe(AdminCalls calls) {
        this.calls = calls;
    }

    /** Reads before it writes, so it can be repeated after any error. */
    public List<String> missing(Set<Integer> brokerIds) {
        Set<Integer> brokers = new TreeSet<>(brokerIds);
        if (!exists()) {
            create(brokers);
        }
        return calls.replicas().logDirs(brokers, ControllerProbe::hasTopic).all().entrySet().stream()
                .filter(broker -> !broker.getValue())
                .map(broker ->
                        "broker " + broker.getKey() + " has not received the probe topic from the new controller")
                .toList();
    }

    /** Deletes the topic. */
    public void end() {
        try {
            AdminCalls.writeAndRecheck(
                    () -> calls.topics().delete(TOPIC, Uuid.ZERO_UUID), () -> Recheck.appliedIf(!exists()));
        } catch (KafkaException e) {
            if (AdminErrors.classify(e) != AdminErrors.Kind.NOT_FOUND) {
                throw e;
            }
        }
    }

    private boolean exists() {
        return calls.topics().names().get().contains(TOPIC);
    }

    private void create(Set<Integer> brokers) {
        Map<Integer, List<Integer>> assignment = new TreeMap<>();
        List<Integer> ring = List.copyOf(brokers);
        // Each broker leads one partition, and has a follower so that it can be made to change the ISR.
        for (int index = 0; index < ring.size(); index++) {
            assignment.put(
                    index,
                    Stream.of(ring.get(index), ring.get((index + 1) % ring.size()))
                            .distinct()
                            .toList());
        }
        KafkaException error = calls.topics()
                .create(List.of(new NewTopic(TOPIC, assignment).configs(NO_MINIMUM)), WriteMode.APPLY)
                .get(TOPIC);
        if (error != null && AdminErrors.classify(error) != AdminErrors.Kind.ALREADY_DONE) {
            throw error;
        }
    }

    private static boolean hasTopic(Map<String, LogDirDescription> dirs) {
        return dirs.values().stream()
                .flatMap(dir -> dir.replicaInfos().keySet().stream())
                .anyMatch(partition -> partition.topic().equals(TOPIC));
    }
}
