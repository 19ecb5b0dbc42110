// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.gap.GapSubjects;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads the brokers' log dirs and converts them to {@link LogDir} values, with their free space and the sizes of their replicas. It is used
 * to observe the cluster, to find topics that the principal cannot list, and to plan and run reassignments.
 */
public final class LogDirReader {
    private final AdminCalls calls;

    public LogDirReader(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * Sends the requests, and returns a supplier that waits for the log dirs by broker id, with a gap for each broker that failed. Pass
     * only online brokers, because the request to a dead one fails only when it times out.
     */
    public Supplier<Observed<Map<Integer, List<LogDir>>>> request(Collection<Integer> onlineBrokers) {
        // Every broker's response has its own copies of the topic names. This map keeps one string for each name, so
        // that a big cluster's names do not outweigh the sizes.
        Map<String, String> internedTopicNames = new ConcurrentHashMap<>();
        Replies<Integer, List<LogDir>> replies = calls.replicas()
                .describeLogDirs(onlineBrokers, descriptions -> toLogDirs(descriptions, internedTopicNames));
        Optional<CordonedLogDirs> cordons = ClientFeature.CORDONED_LOG_DIRS.isAvailable()
                ? Optional.empty()
                : Optional.of(CordonedLogDirs.request(calls, onlineBrokers));
        return () -> {
            Map<Integer, List<LogDir>> dirs = new LinkedHashMap<>();
            List<Gap> gaps = replies.forEachValueCollectingGaps(GapSubjects::logDirsSubject, dirs::put);
            cordons.ifPresent(cordoned -> gaps.addAll(cordoned.markCordonedDirs(dirs)));
            return Observed.of(dirs, gaps);
        };
    }

    private static List<LogDir> toLogDirs(
            Map<String, LogDirDescription> descriptions, Map<String, String> internedTopicNames) {
        return descriptions.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(entry -> toLogDir(entry.getKey(), entry.getValue(), internedTopicNames))
                .toList();
    }

    private static LogDir toLogDir(String path, LogDirDescription description, Map<String, String> internedTopicNames) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        description.replicaInfos().forEach((partition, replica) -> {
            // A future replica is the unfinished copy of a move between log dirs of this broker.
            if (!replica.isFuture()) {
                String name = internedTopicNames.computeIfAbsent(partition.topic(), topic -> topic);
                sizes.put(new TopicPartition(name, partition.partition()), replica.size());
            }
        });
        Optional<LogDir.Space> space = description.totalBytes().isPresent()
                        && description.usableBytes().isPresent()
                ? Optional.of(new LogDir.Space(
                        description.totalBytes().getAsLong(),
                        description.usableBytes().getAsLong()))
                : Optional.empty();
        Optional<String> problem = Optional.ofNullable(description.error()).map(Throwable::toString);
        return new LogDir(path, problem, space, isCordoned(description), sizes);
    }

    private static boolean isCordoned(LogDirDescription description) {
        return ClientFeature.CORDONED_LOG_DIRS.isAvailable() && description.isCordoned();
    }
}
