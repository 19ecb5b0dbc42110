// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import io.quorate.internal.admin.AdminCalls;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.QuorumInfo;

/**
 * Finds out for {@link Passwords} whether a KRaft cluster is visibly too young to have a metadata snapshot. A node without one that replays
 * the deletion of a SCRAM user at its start can drop all users of that mechanism ({@code ScramDelta.apply} in Kafka).
 *
 * <p>Kafka reports neither its snapshots nor its age. But the active controller appends a record at every idle interval, so the length of
 * the metadata log limits how long the cluster has run. Other records only make it seem older.
 */
final class FirstSnapshot {
    static final String SNAPSHOT_INTERVAL = "metadata.log.max.snapshot.interval.ms";
    private static final String IDLE_INTERVAL = "metadata.max.idle.interval.ms";

    private FirstSnapshot() {}

    /** Returns the longest snapshot interval that the cluster has not reached yet. Empty if the age or the intervals cannot be read. */
    static Optional<Duration> intervalNotReached(AdminCalls calls, List<Config> brokerConfigs) {
        return calls.cluster()
                .describeQuorum()
                .map(QuorumInfo::highWatermark)
                .observed("the metadata quorum")
                .value()
                .filter(records -> records > 0)
                .flatMap(records -> brokerConfigs.stream()
                        .flatMap(config -> intervalNotReached(records, config).stream())
                        .max(Comparator.naturalOrder()));
    }

    private static Optional<Duration> intervalNotReached(long metadataRecords, Config broker) {
        // During a migration, a broker in ZooKeeper mode reports both intervals, but uses neither.
        if (value(broker, "process.roles").isEmpty()) {
            return Optional.empty();
        }
        return enabledInterval(broker, IDLE_INTERVAL)
                .map(idle -> idle.multipliedBy(metadataRecords))
                .flatMap(greatestAge -> enabledInterval(broker, SNAPSHOT_INTERVAL)
                        .filter(interval -> greatestAge.compareTo(interval) < 0));
    }

    /** Zero turns either interval off. */
    private static Optional<Duration> enabledInterval(Config broker, String key) {
        return value(broker, key)
                .filter(millis -> millis.matches("[1-9]\\d{0,17}"))
                .map(millis -> Duration.ofMillis(Long.parseLong(millis)));
    }

    private static Optional<String> value(Config broker, String key) {
        return Optional.ofNullable(broker.get(key)).map(ConfigEntry::value).filter(value -> !value.isBlank());
    }
}
