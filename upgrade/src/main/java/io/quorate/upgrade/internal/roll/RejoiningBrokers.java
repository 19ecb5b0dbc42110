// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.FileValues;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Runs the {@link StartCheck} as soon as the started brokers respond, while {@link NodeReadiness} still waits for them. A broker can
 * need hours to catch up on all partitions, and Kafka meanwhile makes it the leader of those on which it has. The values of each process
 * are read once, and serve again for the check after it has rejoined.
 */
final class RejoiningBrokers {
    private record BrokerProcess(int node, String startId) {}

    private final RunContext context;
    private final Roll roll;
    private final Map<Integer, NodeStatus> latestStatuses;
    private final Map<BrokerProcess, FileValues> loadedValues = new HashMap<>();
    private final Set<BrokerProcess> readTwice = new HashSet<>();

    /** {@code latestStatuses} is the live map in which {@link NodeReadiness} keeps what the lifecycle has reported. */
    RejoiningBrokers(RunContext context, Roll roll, Map<Integer, NodeStatus> latestStatuses) {
        this.context = context;
        this.roll = roll;
        this.latestStatuses = latestStatuses;
    }

    /** Checks each process that has not been checked yet. The nodes must be proven alive. */
    void checkWhileRejoining(List<NodeStep> steps) {
        WaveFailures.checkEach(
                steps,
                step -> processOf(step).filter(this::isDueForRead).ifPresent(process -> {
                    StartCheck check = new StartCheck(context, roll, step.nodeId());
                    FileValues loaded = check.readLoadedValues();
                    if (loadedValues.put(process, loaded) != null) {
                        readTwice.add(process);
                    }
                    check.whileRejoining(loaded);
                }));
    }

    /** A broker that reported nothing may have been silent for a moment, so it is asked once more when it answers. */
    private boolean isDueForRead(BrokerProcess process) {
        FileValues loaded = loadedValues.get(process);
        return loaded == null
                || (loaded.isNothingKnown()
                        && !readTwice.contains(process)
                        && context.plan().brokerIds().contains(process.node())
                        && context.gateway().answers(process.node(), SignsOfLife.PROBE_TIMEOUT));
    }

    /** Checks the static values and the dynamic configs of each broker, even if another one ends the run. */
    void checkAfterRejoin(List<NodeStep> steps) {
        WaveFailures.checkEach(steps, step -> {
            StartCheck check = new StartCheck(context, roll, step.nodeId());
            check.afterStart(processOf(step)
                    .map(loadedValues::get)
                    .filter(loaded -> !loaded.isNothingKnown())
                    .orElseGet(check::readLoadedValues));
            new DynamicConfigsCheck(context, roll).afterStart(step);
        });
    }

    private Optional<BrokerProcess> processOf(NodeStep step) {
        return Optional.ofNullable(latestStatuses.get(step.nodeId()))
                .filter(NodeStatus::isRunning)
                .flatMap(NodeStatus::startId)
                .map(startId -> new BrokerProcess(step.nodeId(), startId));
    }
}
