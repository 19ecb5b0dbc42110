// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.WriteMode;
import io.quorate.topic.TopicStep;
import io.quorate.topic.TopicStep.Create;
import io.quorate.topic.apply.ReplicaChoice.Defaults;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.KafkaException;

/**
 * Creates the topics of one plan for {@link TopicChangeRun}, or validates them for {@link ValidatedPlan}, with the replicas that {@link
 * ReplicaChoice} gives them.
 */
final class TopicCreation {
    /**
     * Limits the previews of a validation: the validate-only creations from which {@link DefaultsReader} learns the defaults. A read-only
     * principal is denied each of them, and each costs a request.
     */
    private static final int PREVIEWS_TO_VALIDATE = 3;

    private final AdminCalls calls;
    private final WriteMode mode;
    private final ClusterState state;
    private final Map<TopicStep, String> details = new HashMap<>();
    private Defaults defaults = Defaults.UNKNOWN;

    TopicCreation(AdminCalls calls, ClusterState state, WriteMode mode) {
        this.mode = mode;
        this.calls = calls;
        this.state = state;
    }

    /**
     * Creates or validates the topics, and returns the error of each step that failed. If the cluster rejects a topic, the step's next
     * {@link ReplicaChoice} is tried.
     */
    Map<TopicStep, KafkaException> create(List<Create> steps) {
        Map<TopicStep, KafkaException> failures = new HashMap<>();
        List<Create> needingChoice =
                steps.stream().filter(ReplicaChoice::isNeeded).toList();
        try {
            if (!needingChoice.isEmpty() && defaults.equals(Defaults.UNKNOWN)) {
                defaults = new DefaultsReader(calls, state)
                        .read(needingChoice.stream()
                                .map(Create::topic)
                                .limit(mode == WriteMode.APPLY ? needingChoice.size() : PREVIEWS_TO_VALIDATE)
                                .toList());
            }
        } catch (KafkaException e) {
            needingChoice.forEach(step -> failures.put(step, e));
        }
        List<Create> left =
                steps.stream().filter(step -> !failures.containsKey(step)).toList();
        // A rejection proves that nothing was created, so the next choice needs no read.
        for (int rank = 0; !left.isEmpty(); rank++) {
            left = createWithChoice(left, rank, failures);
        }
        return failures;
    }

    /**
     * Sends each step with its choice at index {@code rank}, and updates {@code failures}. Returns the steps that were rejected and have
     * another choice.
     */
    private List<Create> createWithChoice(List<Create> steps, int rank, Map<TopicStep, KafkaException> failures) {
        Map<String, KafkaException> errors = calls.topics()
                .create(
                        steps.stream()
                                .map(step -> choices(step).get(rank).newTopic(step))
                                .toList(),
                        mode);
        List<Create> again = new ArrayList<>();
        for (Create step : steps) {
            KafkaException earlier = failures.remove(step);
            KafkaException error = errors.get(step.topic());
            details.put(
                    step,
                    choices(step).get(rank).describe(step, defaults)
                            + (earlier == null
                                    ? ""
                                    : "; the cluster rejected Quorate's first choice: " + AdminErrors.reason(earlier)));
            if (error != null) {
                failures.put(step, error);
                if (isRejection(error) && rank + 1 < choices(step).size()) {
                    again.add(step);
                }
            }
        }
        return again;
    }

    private List<ReplicaChoice> choices(Create step) {
        return ReplicaChoice.inOrder(step, defaults);
    }

    private static boolean isRejection(KafkaException error) {
        AdminErrors.Kind kind = AdminErrors.classify(error);
        return kind == AdminErrors.Kind.REJECTED || kind == AdminErrors.Kind.UNSUPPORTED;
    }

    /** What was chosen for a step that is done; empty text if nothing. */
    String detail(TopicStep step) {
        return details.getOrDefault(step, "").replaceFirst("^; ", "");
    }
}
