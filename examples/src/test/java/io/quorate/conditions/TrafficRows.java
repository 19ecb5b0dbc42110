// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.observe.TrafficSampler;
import io.quorate.reassignment.plan.TrafficRates;
import java.time.Duration;
import java.util.List;

/** The traffic sampler. */
final class TrafficRows {
    private TrafficRows() {}

    static List<Operation> all() {
        return List.of(new Operation("sample-traffic", "TrafficSampler")
                .needs(Acl.Scope.CLUSTER, DESCRIBE)
                .needs(Acl.Scope.ALL_GROUPS, DESCRIBE)
                .needs(Acl.Scope.ALL_TOPICS, DESCRIBE, DESCRIBE_CONFIGS)
                .calls(TrafficRows::sample));
    }

    /** The shortest sample has two polls. Nobody uses the fixture's topic meanwhile. */
    private static Result sample(User user) {
        TrafficRates rates = TrafficSampler.of(user.quorate()).sample(Duration.ofMillis(1));
        List<String> gaps = rates.limitations().stream()
                .filter(text -> text.contains("Could not read") || text.contains("without a rate"))
                .toList();
        TrafficRates.Rate idle = new TrafficRates.Rate(0, 0);
        return Result.answer(
                gaps,
                f -> assertThat(rates.rates())
                        .containsEntry(f.names.partition(0), idle)
                        .containsEntry(f.names.partition(1), idle));
    }
}
