// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.cluster.ClusterState;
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
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Unregisters a broker, after checking that it is stopped and hosts no replica, and that no topic is hidden. {@code ReassignmentExecutor}
 * and {@code ClusterSteps} call it.
 */
public final class Unregistration {
    private Unregistration() {}

    public static void runRetrying(ClusterGateway gateway, RunControl control, int broker) {
        control.retryOnce(() -> {
            run(gateway, broker);
            return broker;
        });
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
