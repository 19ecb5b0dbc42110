// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Topic;
import io.quorate.time.Time;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.internal.run.Stopwatch;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.plan.NodeStep;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * Distinguishes a broker that starts slowly from one that is stuck. {@link NodeReadiness} asks ten times per {@code nodeTimeout} and before
 * it gives up, and grants the whole timeout again if there is progress.
 *
 * <p>Without it, a healthy broker would time out during log recovery or catch-up, which can take hours. A measure of catch-up counts only
 * when it is lower than ever before in this wait, so a replica that never gains on its leader does time out. So does a broker that a
 * supervisor restarts again and again during log recovery.
 */
final class StartupProgress {
    /** {@code BrokerState} during log recovery with ZooKeeper. A KRaft broker usually recovers while it still reports STARTING. */
    private static final double BROKER_STATE_RECOVERY = 2;

    /** One for each log dir, since Kafka 3.3, and only while logs are loaded. */
    private static final String REMAINING_LOGS_MBEANS = "kafka.log:type=LogManager,name=remainingLogsToRecover,*";

    private static final Pattern LOG_LOADING_LINE =
            Pattern.compile("Completed load of Log|Recovering unflushed segment");

    /** A node may exit once, as in {@link NodeReadiness}. Further processes are suspected of a crash loop. */
    private static final int TRUSTED_PROCESSES = 2;

    private final ClusterGateway gateway;
    private final BrokerLifecycle lifecycle;
    private final Time time;
    private final Map<String, Long> lowestByMeasure = new HashMap<>();
    private final Map<Integer, String> lastLoadingLineByNode = new HashMap<>();
    private final Map<Integer, ProcessHistory> processesByNode = new HashMap<>();

    StartupProgress(ClusterGateway gateway, BrokerLifecycle lifecycle, Time time) {
        this.gateway = gateway;
        this.lifecycle = lifecycle;
        this.time = time;
    }

    /**
     * Measures every broker among the nodes, and returns whether any shows progress. With a {@code state}, that is a new low in what it has
     * yet to catch up. Without one, it is ongoing log recovery, during which a broker does not respond. Dedicated controllers are not
     * measured.
     */
    boolean pollForProgress(List<NodeStep> steps, Optional<ClusterState> state) {
        boolean advanced = false;
        for (NodeStep step : steps) {
            if (step.role().isBroker()) {
                advanced |=
                        state.isPresent() ? pollCatchUp(step.nodeId(), state.get()) : pollLogRecovery(step.nodeId());
            }
        }
        return advanced;
    }

    /** Whether the broker is recovering its logs, and is not in a crash loop, in which each new process begins to recover them again. */
    private boolean pollLogRecovery(int nodeId) {
        ProcessHistory processes = processesByNode.computeIfAbsent(nodeId, _ -> new ProcessHistory());
        lifecycle.status(nodeId).startId().ifPresent(processes::recordSighting);
        return showsLogRecovery(nodeId) && !processes.isCrashLoop();
    }

    /** Looks for any of three signs: the {@code BrokerState}, a metric of logs left to recover, or a new line about loading in the server log. */
    private boolean showsLogRecovery(int nodeId) {
        Optional<Double> brokerState = lifecycle
                .metric(nodeId, "kafka.server:type=KafkaServer,name=BrokerState", "Value")
                .value();
        if (brokerState.equals(Optional.of(BROKER_STATE_RECOVERY))) {
            return true;
        }
        Optional<String> loadingLine = lifecycle.serverLog(nodeId).orElse(List.of()).stream()
                .filter(text -> LOG_LOADING_LINE.matcher(text).find())
                .reduce((earlier, later) -> later);
        Optional<String> previousLine = loadingLine.map(text -> lastLoadingLineByNode.put(nodeId, text));
        return hasLogsToRecover(nodeId) || (previousLine.isPresent() && !previousLine.equals(loadingLine));
    }

    private boolean hasLogsToRecover(int nodeId) {
        return lifecycle.metrics(nodeId, REMAINING_LOGS_MBEANS, "Value").orElse(Map.of()).values().stream()
                .anyMatch(logs -> logs > 0);
    }

    /** Whether the broker's number of out-of-sync partitions, or the bytes by which it is behind, has reached a new low. */
    private boolean pollCatchUp(int nodeId, ClusterState state) {
        if (!state.topics().isComplete()) {
            return false;
        }
        long outOfSync = 0;
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            for (int index = 0; index < topic.partitionCount(); index++) {
                outOfSync +=
                        topic.partition(index).replicas().contains(nodeId) && !topic.isInSync(index, nodeId) ? 1 : 0;
            }
        }
        boolean fewerPartitions = recordAndCheckNewLow("partitions of " + nodeId, outOfSync);
        OptionalLong bytes = gateway.bytesBehind(nodeId, state);
        boolean fewerBytes = bytes.isPresent() && recordAndCheckNewLow("bytes of " + nodeId, bytes.getAsLong());
        return fewerPartitions || fewerBytes;
    }

    /** Records the value, and returns whether it is below all earlier values of that measure. The first value is no new low. */
    private boolean recordAndCheckNewLow(String measure, long value) {
        Long previousLow = lowestByMeasure.get(measure);
        lowestByMeasure.merge(measure, value, Math::min);
        return previousLow != null && value < previousLow;
    }

    /** The processes of one broker that this wait has seen. A poll that finds no process, or cannot tell, changes nothing. */
    private final class ProcessHistory {
        private final Stopwatch sinceFirstSighting = new Stopwatch(time);
        private String startId = "";
        private int processCount;
        private Duration lifetime = Duration.ZERO;
        private Duration longestEarlierLifetime = Duration.ZERO;

        void recordSighting(String seenStartId) {
            if (seenStartId.equals(startId)) {
                lifetime = sinceFirstSighting.elapsed();
                return;
            }
            startId = seenStartId;
            processCount++;
            longestEarlierLifetime = Collections.max(List.of(longestEarlierLifetime, lifetime));
            lifetime = Duration.ZERO;
            sinceFirstSighting.restart();
        }

        /** A process that has outlived all earlier ones may have overcome their fault, so it is awaited. */
        boolean isCrashLoop() {
            return processCount > TRUSTED_PROCESSES && lifetime.compareTo(longestEarlierLifetime) <= 0;
        }
    }
}
