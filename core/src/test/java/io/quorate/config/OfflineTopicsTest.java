// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OfflineTopicsTest {
    private static final Map<String, String> OWN_MIN_ISR = Map.of("min.insync.replicas", "1");
    private static final ConfigUpdate UPDATE =
            ConfigUpdate.of(Configs.cluster()).set("min.insync.replicas", "2");

    private final Scene scene = new Scene().withBroker(1).withBroker(2);

    @BeforeEach
    void startWithOneOfflineTopic() {
        scene.elr = 1;
        scene.withTopic("orders", OWN_MIN_ISR, 1).withTopic("scratch", OWN_MIN_ISR, 2);
        takeOffline("scratch");
    }

    @Test
    void aShrinkingIsrAndARecoveredTopicMakeNothingStale() {
        scene.withTopic("audit", OWN_MIN_ISR, 1);
        takeOffline("audit");
        ConfigPlan plan = scene.plan(UPDATE);

        scene.withTopic("orders", OWN_MIN_ISR, 1, 2).withTopic("audit", OWN_MIN_ISR, 1);

        assertThat(scene.objection(plan, Risk.values())).isEmpty();
        assertThatCode(() -> scene.plan(UPDATE).requireSameAs(plan.toJson())).doesNotThrowAnyException();
    }

    @Test
    void anotherOfflineTopicVoidsThePlanAndItsTicketWithoutChangingTheFacts() {
        ConfigPlan plan = scene.plan(UPDATE);

        takeOffline("orders");
        ConfigPlan fresh = scene.plan(UPDATE);

        assertThat(fresh.facts()).isEqualTo(plan.facts());
        assertThat(scene.objection(plan, Risk.values())).contains("the plan is stale", "topic orders");
        assertThatThrownBy(() -> fresh.requireSameAs(plan.toJson())).hasMessageContaining("topic orders");
        assertThat(scene.objection(fresh, Risk.values())).isEmpty();
    }

    @Test
    void aTicketThatListsNoOfflineTopicsIsJudgedByItsRisksAlone() {
        ConfigPlan plan = scene.plan(UPDATE);
        List<ConfigPlan.Effect> withoutTopics = plan.effects().stream()
                .map(effect -> new ConfigPlan.Effect(
                        effect.subject(),
                        effect.key(),
                        effect.before(),
                        effect.after(),
                        effect.risks().entrySet().stream()
                                .map(risk -> new ConfigRisk(risk.getKey(), risk.getValue()))
                                .toList()))
                .toList();
        String ticket = new ConfigPlan(plan.basis(), withoutTopics, List.of(), plan.notes(), List.of()).toJson();

        takeOffline("orders");

        assertThat(ticket).doesNotContain("offlineTopics");
        assertThatCode(() -> scene.plan(UPDATE).requireSameAs(ticket)).doesNotThrowAnyException();
    }

    private void takeOffline(String topic) {
        Partition offline = Partition.builder(0)
                .replicas(List.of(2))
                .isr(List.of())
                .leader(Partition.NO_LEADER)
                .build();
        scene.topics.put(topic, Topic.builder(topic).partition(offline).build());
    }
}
