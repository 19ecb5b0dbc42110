// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.cluster.Observed;
import io.quorate.upgrade.lifecycle.ConfigProblem;
import java.util.List;

/**
 * Information that is read from a node's host for the checks before an upgrade.
 *
 * @param java the feature version of the Java runtime that the node starts with, for example 17
 * @param configProblems the settings that prevent the target release from starting
 * @param deprecatedRequests the number of deprecated requests since the node started. A request is deprecated if Kafka 4.0 no longer
 *     supports its API version
 */
public record HostFacts(
        Observed<Integer> java, Observed<List<ConfigProblem>> configProblems, Observed<Double> deprecatedRequests) {
    /** Copies the problems. */
    public HostFacts {
        configProblems = configProblems.map(List::copyOf);
    }
}
