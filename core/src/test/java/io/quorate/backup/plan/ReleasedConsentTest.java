// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.ReleasedFile;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.plan.SimulatedCluster.SimulatedTopic;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Tickets that a release filed before their consent, so that their changes are only in the pending facts and the terms. */
class ReleasedConsentTest {
    @Test
    void morePartitionsAreCoveredAsFiled() throws IOException {
        String ticket = ReleasedFile.of("bb4c173/ticket-partitions.json").text();

        assertThat(expansion(3).steps()).hasSize(1);
        expansion(3).requireSameAs(ticket);
        assertThatThrownBy(() -> expansion(4).requireSameAs(ticket)).hasMessageContaining("1 -> 4");
    }

    @Test
    void aRestoreOfAShorterRetentionIsCovered() throws IOException {
        RestorePlan plan = retaining("1209600000")
                .plan(
                        retaining("604800000").backup(),
                        RestoreOptions.builder()
                                .consent("configs of topic events retention.ms", Risk.DATA_LOSS)
                                .build());

        assertThat(plan.writes()).hasSize(1);
        plan.requireSameAs(ReleasedFile.of("bb4c173/ticket-restore.json").text());
    }

    private static TopicChanges expansion(int partitions) {
        return TopicPolicies.builder()
                .topic(TopicPolicy.named("refunds").partitions(partitions).build())
                .build()
                .validate(with("refunds", "zHe4twrnTOyEBsk1nVM51g").state())
                .plan(Mode.RECONCILE, Set.of(new TopicConsent("refunds", Risk.ORDERING)));
    }

    private static SimulatedCluster retaining(String millis) {
        SimulatedCluster cluster = with("events", "w8M_LWzLT_6E4e0TunJasA");
        Objects.requireNonNull(cluster.configs.get(ConfigScope.TOPIC))
                .put("events", new HashMap<>(Map.of("retention.ms", millis)));
        return cluster;
    }

    private static SimulatedCluster with(String topic, String id) {
        SimulatedCluster cluster = new SimulatedCluster("q1Sh-9_ISia_zwGINzRvyQ", 1);
        SimulatedTopic empty = SimulatedTopic.of(List.of(List.of(1)));
        cluster.topics.put(topic, new SimulatedTopic(Uuid.fromString(id), empty.replicas(), empty.logs()));
        return cluster;
    }
}
