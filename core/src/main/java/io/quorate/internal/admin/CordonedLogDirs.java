// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.internal.bugs.StaleCordon;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.config.ConfigType;
import io.quorate.problem.Subject;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;

/**
 * Finds out from the config {@code cordoned.log.dirs} which log dirs are cordoned, that is, closed to new replicas. {@link LogDirReader}
 * uses it if kafka-clients is older than 4.3, and so leaves that flag out of a log dir's description. Paths are compared with the config in
 * the same way as in the broker ({@code LogManager} of Kafka 4.3.1).
 */
final class CordonedLogDirs {

    private static final String ALL_DIRS = "*";

    private final Replies<Integer, Set<String>> pathsByBroker;

    private CordonedLogDirs(Replies<Integer, Set<String>> pathsByBroker) {
        this.pathsByBroker = pathsByBroker;
    }

    /** Sends the requests for the brokers' configs. {@link #markCordonedDirs} waits for the replies. */
    static CordonedLogDirs request(AdminCalls calls, Collection<Integer> onlineBrokers) {
        return new CordonedLogDirs(calls.configs()
                .describe(onlineBrokers, ConfigCalls::brokerResource, (nodeId, config) -> cordonedPaths(config)));
    }

    /** Brokers before 4.3 do not have this config, and cordon nothing. */
    private static Set<String> cordonedPaths(Config config) {
        ConfigEntry entry = config.get(StaleCordon.KEY);
        return entry == null || entry.value() == null ? Set.of() : Set.copyOf(ConfigType.listEntries(entry.value()));
    }

    /**
     * Replaces each cordoned log dir in the map with a copy that is marked as cordoned. Returns a gap for each broker whose config could
     * not be read. That gap names the old kafka-clients as its cause, and not the error of the read.
     */
    List<Gap> markCordonedDirs(Map<Integer, List<LogDir>> dirsByBroker) {
        List<Gap> failedReads = pathsByBroker.forEachValueCollectingGaps(
                nodeId -> new Subject.Part("cordoned log dirs", new Subject.Broker(nodeId)),
                (nodeId, cordonedPaths) -> dirsByBroker.computeIfPresent(
                        nodeId,
                        (_, dirs) -> dirs.stream()
                                .map(dir -> markedIfCordoned(dir, cordonedPaths))
                                .toList()));
        return failedReads.stream()
                .map(gap -> ClientFeature.CORDONED_LOG_DIRS.gap(gap.subject()))
                .toList();
    }

    private static LogDir markedIfCordoned(LogDir dir, Set<String> cordonedPaths) {
        return cordonedPaths.contains(ALL_DIRS) || cordonedPaths.contains(dir.path())
                ? new LogDir(dir.path(), dir.problem(), dir.space(), true, dir.sizes())
                : dir;
    }
}
