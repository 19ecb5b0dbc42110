// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.bugs.BlindPin;
import io.quorate.internal.bugs.DroppedOverrides;
import io.quorate.internal.bugs.LogDefaultNotes;
import io.quorate.internal.bugs.MinIsrReplay;
import io.quorate.internal.bugs.RetentionPins;
import io.quorate.internal.risk.ElrImpact;
import io.quorate.internal.text.Text;
import io.quorate.problem.Subject;
import io.quorate.reassignment.durability.internal.DefaultMinIsr;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The part of a durability plan that raises {@code min.insync.replicas} where it is below the policy.
 *
 * @param steps a step for each covered topic whose value is too low, and one for the cluster's default if that can be raised
 * @param advice what has to be done by hand
 */
record MinIsrRaise(List<DurabilityStep> steps, List<DurabilityAdvice> advice) {

    static MinIsrRaise plan(DurabilityPolicy policy, ClusterState state) {
        List<DurabilityStep> steps = new ArrayList<>();
        List<DurabilityAdvice> advice = new ArrayList<>();
        int wanted = policy.minInSyncReplicas();
        List<String> harmed = new ArrayList<>();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            OptionalInt now = state.minIsr().lowest(topic.name());
            if (now.isEmpty() || now.getAsInt() >= wanted) {
                continue;
            }
            if (policy.covers(topic.name())) {
                steps.add(new DurabilityStep.RaiseMinIsr(topic.name(), topic.id(), now.getAsInt(), wanted));
            } else if (DefaultMinIsr.wouldHarm(state, topic, wanted)) {
                harmed.add(topic.name());
            }
        }
        // A broker's own dynamic value overrides the cluster's default.
        state.minIsr().ownValues().forEach((nodeId, value) -> {
            if (value < wanted) {
                advice.add(new DurabilityAdvice.OwnMinIsr(nodeId, value, wanted));
            }
        });
        OptionalInt lowest = state.minIsr().lowestDefault();
        if (lowest.isPresent() && lowest.getAsInt() < wanted) {
            if (!harmed.isEmpty()) {
                advice.add(new DurabilityAdvice.DefaultMinIsrKept(lowest.getAsInt(), wanted, harmed));
            } else if (ConfigAdvice.whyDefaultMinIsrMustWait(policy, state).isEmpty()) {
                RetentionPins change = pinsOfDefault(wanted, state);
                BlindPin.find(change, state)
                        .map(MinIsrRaise::adviceToPostpone)
                        .or(() -> adviceIfOverridesMayBeDropped(change, state))
                        .ifPresentOrElse(advice::add, () -> {
                            steps.add(new DurabilityStep.RaiseDefaultMinIsr(lowest.getAsInt(), wanted));
                            MinIsrReplay.warningIfAffected(state)
                                    .map(MinIsrRaise::adviceOnRestarts)
                                    .ifPresent(advice::add);
                        });
            }
        }
        return new MinIsrRaise(steps, advice);
    }

    private static DurabilityAdvice adviceOnRestarts(String warning) {
        return new DurabilityAdvice.NotChecked(
                new Gap(new Subject.Other("the nodes' metadata snapshots"), Gap.Category.UNSUPPORTED, warning));
    }

    private static DurabilityAdvice adviceToPostpone(BlindPin pin) {
        return new DurabilityAdvice.NotChecked(new Gap(
                new Subject.Other("the retention of " + Text.named("broker", pin.brokers())),
                Gap.Category.UNREACHABLE,
                "the default min.insync.replicas is not raised yet. Otherwise " + pin.describe()
                        + ", and then run a new durability plan"));
    }

    private static Optional<DurabilityAdvice> adviceIfOverridesMayBeDropped(RetentionPins change, ClusterState state) {
        Set<Integer> brokers = DroppedOverrides.brokersAtRisk(change, state);
        return brokers.isEmpty()
                ? Optional.empty()
                : Optional.of(new DurabilityAdvice.NotChecked(new Gap(
                        new Subject.Other("the patch release of " + Text.named("broker", brokers)),
                        Gap.Category.UNSUPPORTED,
                        "the default min.insync.replicas is not raised. Raise it with quorate.configs(), which asks for"
                                + " consent to DATA_LOSS, because " + DroppedOverrides.REASON)));
    }

    /** Returns the pins that come with raising the default. A run raises a broker's own value on that broker. */
    private static RetentionPins pinsOfDefault(int wanted, ClusterState state) {
        Map<String, Map<String, String>> writes = new HashMap<>();
        state.brokerConfigs().orElse(Map.of()).forEach((nodeId, configs) -> {
            if (configs.intValue(ElrImpact.CONFIG).orElse(0) < wanted) {
                writes.put(
                        state.minIsr().ownValues().containsKey(nodeId) ? nodeId.toString() : RetentionPins.CLUSTER,
                        Map.of(ElrImpact.CONFIG, String.valueOf(wanted)));
            }
        });
        return RetentionPins.of(state, writes);
    }

    /** Why the default must wait, or the pins and Kafka bugs that come with raising it. */
    List<String> notes(DurabilityPolicy policy, ClusterState state) {
        if (steps.stream().noneMatch(DurabilityStep.RaiseDefaultMinIsr.class::isInstance)) {
            return ConfigAdvice.whyDefaultMinIsrMustWait(policy, state).stream().toList();
        }
        return LogDefaultNotes.describePinsAndBugs(pinsOfDefault(policy.minInSyncReplicas(), state));
    }
}
