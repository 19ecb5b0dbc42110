// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import io.quorate.testkit.load.internal.judge.Judge;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The validated values of a {@link WorkloadBuilder}, from which a {@link Workload} is started. */
record WorkloadSpec(
        ClientSettings clients,
        Set<String> topics,
        List<ProducerSpec> producers,
        Group group,
        Volume volume,
        Judge.Isolation judgedAs,
        Duration startTimeout,
        Time time) {
    WorkloadSpec {
        topics = Set.copyOf(topics);
        producers = List.copyOf(producers);
    }

    /** The consumer group that reads the records. */
    record Group(String id, int members, Map<String, Object> settings) {
        Group {
            settings = Map.copyOf(settings);
        }
    }

    /** How much is written. The rate applies to each producer, and 0 means unlimited. */
    record Volume(int recordsPerSecond, int recordBytes, long maxRecords) {}
}
