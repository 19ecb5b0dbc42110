// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;

/** What the controller of Kafka 4.4 does about cordons ({@code ReplicationControlManager.validateManualPartitionAssignment}). */
final class CordonModel {
    /** The controller learns from a heartbeat that a cordon was lifted, this many calls after the broker. */
    private static final int LAG = 8;

    private final Map<Integer, Optional<String>> configs;
    private final Map<Integer, Integer> callsLeft = new HashMap<>();

    CordonModel(Map<Integer, Optional<String>> configs) {
        this.configs = configs;
    }

    void tick() {
        callsLeft.replaceAll((broker, left) -> left - 1);
        configs.forEach((broker, dirs) -> dirs.filter("*"::equals).ifPresent(all -> callsLeft.put(broker, LAG)));
    }

    /** It rejects any target with a cordoned broker, also one that only keeps its replica. */
    Optional<KafkaException> rejection(List<Integer> target) {
        return target.stream()
                .filter(broker -> callsLeft.getOrDefault(broker, 0) > 0)
                .findFirst()
                .map(broker -> new InvalidReplicaAssignmentException("The manual partition assignment includes broker "
                        + broker + ", but all its log directories are cordoned."));
    }
}
