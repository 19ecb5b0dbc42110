// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * The id and replica assignment of a topic, used to recreate it and to identify it later.
 *
 * @param id the topic's id
 * @param replicas the replicas of each partition, the preferred leader first
 */
public record TopicBackup(Uuid id, List<List<Integer>> replicas) {
    /** Copies the lists. */
    public TopicBackup {
        replicas = replicas.stream().<List<Integer>>map(List::copyOf).toList();
    }
}
