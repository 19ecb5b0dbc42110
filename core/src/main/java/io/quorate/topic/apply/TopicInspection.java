// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.topic.TopicPolicies;
import java.util.List;

/**
 * The result of {@link TopicReconciler#inspect}, which checks the topics that an application uses but does not declare.
 *
 * @param warnings one sentence for each probable mistake, with its remedy
 * @param declarations topic declarations that match the current state of the topics. A missing topic is declared with one partition
 */
public record TopicInspection(List<String> warnings, TopicPolicies declarations) {
    /** Copies the warnings. */
    public TopicInspection {
        warnings = List.copyOf(warnings);
    }
}
