// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.topic.TopicPolicies;
import java.util.List;

/**
 * The result of {@link TopicReconciler#inspect}.
 *
 * @param warnings one sentence for each probable mistake, with its remedy
 * @param declarations policies that match the current state of the topics; the policy for a missing topic declares one partition
 */
public record TopicInspection(List<String> warnings, TopicPolicies declarations) {
    /** Copies the warnings. */
    public TopicInspection {
        warnings = List.copyOf(warnings);
    }
}
