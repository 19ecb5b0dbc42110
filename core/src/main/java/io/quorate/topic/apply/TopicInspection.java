// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.topic.TopicPolicies;
import java.util.List;

/**
 * What {@link TopicReconciler#inspect} found.
 *
 * @param warnings one sentence for each probable mistake, with its remedy
 * @param declarations policies for the topics as they are; a missing topic gets one partition
 */
public record TopicInspection(List<String> warnings, TopicPolicies declarations) {
    /** Copies the warnings. */
    public TopicInspection {
        warnings = List.copyOf(warnings);
    }
}
