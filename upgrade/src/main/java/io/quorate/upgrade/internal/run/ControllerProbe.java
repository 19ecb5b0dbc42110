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

/**
 * Finds out which brokers accept requests from the current ZooKeeper controller. It creates a temporary topic with replicas on every
 * broker: a broker that has the topic in its log dirs must have heard from that controller.
 *
 * <p>The rollback of a migration uses it, through the gateway, after the brokers have elected a controller again. A broker that does not
 * know the new controller yet would send its controlled shutdown request to the stopped quorum, and hang.
 */
public final class ControllerProbe {
    public static final String TOPIC = "quorate-roll-call";

    /** If the topic cannot be deleted, its {@code min.insync.replicas} must not keep the gate from letting a broker stop. */
    private static final Map<String, String> MIN_ISR_OF_ONE = Map.of("min.insync.replicas", "1");

    private final AdminCalls calls;

    public ControllerProbe(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * Creates the topic unless it exists, and returns a description of each broker that has no replica of it yet. Reads before it writes,
     * so it can be repeated after any error.
     */
    public List<String> createTopicAndListBrokersWithoutIt(Set<Integer> brokerIds) {
        Set<Integer> brokers = new TreeSet<>(brokerIds);
        if (!topicExists()) {
            createTopic(brokers);
        }
        return calls.replicas().describeLogDirs(brokers, ControllerProbe::containsProbeTopic).all().entrySet().stream()
                .filter(broker -> !broker.getValue())
                .map(broker ->
                        "broker " + broker.getKey() + " has not received the probe topic from the new controller")
                .toList();
    }

    /** Deletes the topic, if it exists. */
    public void deleteTopic() {
        try {
            AdminCalls.writeAndRecheck(
                    () -> calls.topics().delete(TOPIC, Uuid.ZERO_UUID), () -> Recheck.appliedIf(!topicExists()));
        } catch (KafkaException e) {
            if (AdminErrors.classify(e) != AdminErrors.Kind.NOT_FOUND) {
                throw e;
            }
        }
    }

    private boolean topicExists() {
        return calls.topics().listNames().get().contains(TOPIC);
    }

    private void createTopic(Set<Integer> brokers) {
        Map<Integer, List<Integer>> assignment = new TreeMap<>();
        List<Integer> ring = List.copyOf(brokers);
        // Each broker leads one partition, and the next broker follows it. The follower lets IsrProbe test whether the
        // leader can change the ISR.
        for (int index = 0; index < ring.size(); index++) {
            assignment.put(
                    index,
                    Stream.of(ring.get(index), ring.get((index + 1) % ring.size()))
                            .distinct()
                            .toList());
        }
        KafkaException error = calls.topics()
                .create(List.of(new NewTopic(TOPIC, assignment).configs(MIN_ISR_OF_ONE)), WriteMode.APPLY)
                .get(TOPIC);
        if (error != null && AdminErrors.classify(error) != AdminErrors.Kind.ALREADY_DONE) {
            throw error;
        }
    }

    private static boolean containsProbeTopic(Map<String, LogDirDescription> dirs) {
        return dirs.values().stream()
                .flatMap(dir -> dir.replicaInfos().keySet().stream())
                .anyMatch(partition -> partition.topic().equals(TOPIC));
    }
}
