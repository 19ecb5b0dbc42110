// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static io.quorate.topic.TopicPolicy.MIN_INSYNC_REPLICAS;

import java.util.ArrayList;
import java.util.List;

/** Finds the contradictions within one policy. {@link TopicPolicy} calls it. */
final class PolicyChecks {
    private PolicyChecks() {}

    static void requireConsistent(TopicPolicy policy) {
        List<String> problems = new ArrayList<>();
        String declared = policy.configs().get(MIN_INSYNC_REPLICAS);
        if (declared != null && Integer.parseInt(declared.trim()) < 1) {
            problems.add(MIN_INSYNC_REPLICAS + " must be at least 1, not " + declared);
        }
        int replicas = policy.replicationFactor().orElse(0);
        if (declared != null && replicas > 1 && Integer.parseInt(declared.trim()) >= replicas) {
            problems.add(MIN_INSYNC_REPLICAS + " " + declared + " must be less than the replication factor " + replicas
                    + ": the loss of one broker would stop writes. Declare at most " + (replicas - 1)
                    + ", or add replicas");
        }
        if (policy.topic().isEmpty() && policy.id().isPresent()) {
            problems.add("a topic id cannot be declared for the pattern " + policy.subject());
        }
        if (policy.coPartitionedWith().contains(policy.subject())) {
            problems.add("it cannot be co-partitioned with itself");
        }
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(
                    "Invalid policy for topic " + policy.subject() + ": " + String.join("; ", problems) + ".");
        }
    }
}
