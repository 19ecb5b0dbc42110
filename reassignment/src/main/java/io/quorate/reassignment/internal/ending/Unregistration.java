// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Text;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.reassignment.internal.run.CallErrors;
import io.quorate.reassignment.internal.run.ClusterGateway;
import io.quorate.reassignment.internal.run.HaltException;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.run.Writes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Unregisters a broker, after checking that it is stopped and hosts no replica, and that no topic is hidden. Unregisters a
 * controller that no longer votes. {@code ReassignmentExecutor} and {@code ClusterSteps} call it.
 */
public final class Unregistration {
    private static final Logger LOGGER = LoggerFactory.getLogger(Unregistration.class);

    private Unregistration() {}

    public static void runRetrying(ClusterGateway gateway, RunControl control, int broker) {
        control.retryOnce(() -> {
            run(gateway, broker);
            return broker;
        });
        control.retryOnce(() -> runForController(gateway, broker, new Writes()))
                .ifPresent(stays -> LOGGER.info("{}", stays.message()));
    }

    /**
     * Removes the node's registration as a controller, if it has one. Brokers do not tell whether it has. A controller that still runs
     * registers again by itself.
     *
     * @return why a registration would stay; empty if the node has none now
     */
    public static Optional<Problem> runForController(ClusterGateway gateway, int node, Writes writes) {
        Observed<MetadataQuorum> quorum =
                gateway.observe(Set.of(Section.QUORUM), _ -> false).quorum();
        if (quorum.value().isEmpty()) {
            return stays(
                    Problem.Kind.UNREACHABLE,
                    node,
                    "the quorum could not be read. Call Reassignments.unregister again");
        }
        if (quorum.value().get().voters().stream().anyMatch(voter -> voter.nodeId() == node)) {
            return stays(Problem.Kind.CONFLICT, node, "it is still a voter");
        }
        try {
            writes.run(() -> gateway.unregisterController(node));
            return Optional.empty();
        } catch (KafkaException e) {
            if (AdminErrors.classify(e) != AdminErrors.Kind.UNSUPPORTED) {
                throw e;
            }
            return stays(
                    Problem.Kind.UNSUPPORTED,
                    node,
                    "unregistering a controller needs metadata.version 4.4 and kafka-clients 4.4."
                            + " With both, call Reassignments.unregister");
        }
    }

    private static Optional<Problem> stays(Problem.Kind kind, int node, String why) {
        return Optional.of(Reason.of(
                kind,
                new Subject.Broker(node),
                "If node " + node
                        + " is registered as a controller, it stays so, which can block the finalization of an upgrade: "
                        + why + "."));
    }

    public static void run(ClusterGateway gateway, int broker) {
        // The brokers are read last, because each read may wait minutes for a login.
        TopicVisibility visibility = gateway.topicVisibility();
        ClusterState state = gateway.observe(Set.of(Section.TOPICS), name -> true);
        List<Problem> reasons = RunControl.gapsOrHalt(state.topics());
        visibility.gap().ifPresent(gap -> reasons.add(gap.withMessage(gap.cause())));
        state.replicaGap().ifPresent(reasons::add);
        if (state.onlineBrokers().contains(broker)) {
            reasons.add(Reason.of(
                    Problem.Kind.CONFLICT, new Subject.Broker(broker), "The broker is running; stop it first"));
        }
        long held = state.topics().orElse(Map.of()).values().stream()
                .map(Topic::partitions)
                .flatMap(List::stream)
                .filter(partition -> partition.replicas().contains(broker))
                .count();
        if (held > 0) {
            reasons.add(Reason.of(
                    Problem.Kind.UNSAFE,
                    new Subject.Broker(broker),
                    "The broker hosts replicas of " + Text.count(held, "partition")
                            + "; run a plan with the goal Decommission first"));
        }
        if (!reasons.isEmpty()) {
            throw new HaltException("unregistering broker " + broker, reasons);
        }
        try {
            CallErrors.ignoring(AdminErrors.Kind.NOT_FOUND, () -> gateway.unregister(broker));
        } catch (KafkaException e) {
            if (AdminErrors.classify(e) != AdminErrors.Kind.UNSUPPORTED) {
                throw e;
            }
            throw new UnsupportedVersionException(
                    "Unregistering needs KRaft. With ZooKeeper, skip this step: a stopped broker is no longer registered",
                    e);
        }
    }
}
