// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.TopicVisibility;
import io.quorate.error.KafkaOperationException;
import io.quorate.observe.Section;
import io.quorate.reassignment.durability.DurabilityChecklist;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityStep;
import io.quorate.reassignment.durability.ForgetNode;
import io.quorate.reassignment.durability.internal.VoterStatus;
import io.quorate.reassignment.execute.DurabilityResult.Outcome;
import io.quorate.reassignment.internal.run.CallErrors;
import io.quorate.reassignment.internal.run.ClusterGateway;
import io.quorate.reassignment.internal.run.RunControl;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;

/** Reads the cluster at the end of a {@link DurabilityRun}, and waits for it to meet the policy while waiting can help. */
final class DurabilityReadBack {
    /** The most reads of the cluster at the end, while the run waits for it to meet the policy. */
    private static final int MAX_READ_BACK_POLLS = 50;

    private final DurabilityPlan plan;
    private final ClusterGateway gateway;
    private final RunControl control;

    /** Checked once, after the last step. */
    private Optional<TopicVisibility> visibility = Optional.empty();

    DurabilityReadBack(DurabilityPlan plan, ClusterGateway gateway, RunControl control) {
        this.plan = plan;
        this.gateway = gateway;
        this.control = control;
    }

    /** Reads the final state. A completed run polls repeatedly, because its last changes may not have reached every broker yet. */
    Optional<ClusterState> read(Outcome outcome) {
        int maxPolls = outcome == Outcome.COMPLETED ? MAX_READ_BACK_POLLS : 1;
        return control.retry(
                "checking the result",
                maxPolls,
                this::observe,
                seen -> seen.filter(this::isFinal).isPresent()
                        ? List.of()
                        : List.of(seen.isPresent() ? "the policy is not met yet" : "the cluster cannot be read"));
    }

    /** Topics that need more replicas and that the plan did not know. No wait makes the policy hold for them. */
    List<String> missedTopics(ClusterState state) {
        if (DurabilityChecklist.of(plan.policy(), state).areAllLinesMet()) {
            return List.of();
        }
        Set<String> planned = grownTopics(plan).collect(Collectors.toSet());
        return grownTopics(DurabilityPlanner.targeting(plan.policy()).plan(state))
                .filter(topic -> !planned.contains(topic))
                .map(topic -> "topic " + topic
                        + " was created or changed after the plan was made, and has too few replicas; plan again")
                .toList();
    }

    private static Stream<String> grownTopics(DurabilityPlan plan) {
        return plan.steps().stream()
                .flatMap(step ->
                        step instanceof DurabilityStep.GrowReplicas grow ? Stream.of(grow.topic()) : Stream.empty());
    }

    /**
     * Whether further polls are pointless: a read was denied, the plan missed topics, the policy is met, or no step is left and the
     * checklist waits only for the operator (such as for a static quorum or a stopped voter) or for hidden topics. A voter that may be
     * catching up is awaited.
     */
    private boolean isFinal(ClusterState state) {
        boolean refused = Stream.of(state.topics(), state.topicConfigs(), state.brokerConfigs(), state.quorum())
                .flatMap(section -> section.gaps().stream())
                .anyMatch(gap -> gap.category() == Gap.Category.DENIED);
        Optional<VoterStatus> weakQuorum = state.quorum()
                .value()
                .map(VoterStatus::new)
                .filter(status -> !status.isAsTolerantAs(plan.policy().controllers()));
        boolean needsRepair = weakQuorum
                .filter(status ->
                        !status.behind().isEmpty() || !status.sharingAnAddress().isEmpty())
                .isPresent();
        return refused
                || !missedTopics(state).isEmpty()
                || DurabilityChecklist.of(plan.policy(), state).areAllLinesMet()
                || ((!plan.advice().isEmpty() || state.topicVisibility().gap().isPresent() || needsRepair)
                        && weakQuorum.filter(this::mayCatchUp).isEmpty()
                        && isNoStepLeft(state));
    }

    /** A retired voter stays in a static quorum, so every new plan unregisters it again. */
    private boolean isNoStepLeft(ClusterState state) {
        DurabilityPlan next = DurabilityPlanner.targeting(plan.policy()).plan(state);
        boolean isStatic = state.features()
                .value()
                .filter(features -> !features.isQuorumDynamic())
                .isPresent();
        return next.isExecutable() && next.steps().stream().allMatch(step -> isStatic && step instanceof ForgetNode);
    }

    private boolean mayCatchUp(VoterStatus status) {
        return !status.catchingUp().isEmpty() || !plan.policy().retired().containsAll(status.notHeardFrom());
    }

    private Optional<ClusterState> observe() {
        try {
            Set<Section> sections = EnumSet.allOf(Section.class);
            ClusterState state = visibility
                    .map(checked -> gateway.observe(sections, name -> true).toBuilder()
                            .topicVisibility(checked)
                            .build())
                    .orElseGet(() -> gateway.observeWithVisibility(sections));
            visibility = Optional.of(state.topicVisibility());
            return Optional.of(state);
        } catch (KafkaOperationException | KafkaException e) {
            if (CallErrors.isFatal(e)) {
                throw e;
            }
            // The result says that nothing was read back; isSuccess() is false then.
            return Optional.empty();
        }
    }
}
