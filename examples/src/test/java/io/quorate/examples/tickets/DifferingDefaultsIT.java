// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.tickets;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code Admin} asks any broker for a topic's configs, and that broker fills in its own defaults. */
@Tag("full")
class DifferingDefaultsIT {
    private static final TopicPolicies ONE_DAY = TopicPolicies.builder()
            .topic(TopicPolicy.named("orders").retention(Duration.ofDays(1)).build())
            .build();

    @Test
    void aTicketHoldsWhicheverBrokerDescribesTheTopic() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .node(NodeSpec.combined(1).withProperty("log.retention.hours", "720"))
                        .node(NodeSpec.broker(2).withProperty("log.retention.hours", "900"))
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic("orders", 1, (short) 2)))
                    .all()
                    .get();
            Map<String, TopicChanges> plans = new HashMap<>();
            String first = "2592000000 -> 86400000";
            String second = "3240000000 -> 86400000";
            Await.until(() -> {
                try (Quorate planner = Quorate.connect(cluster.clientConfig())) {
                    TopicChanges plan =
                            planner.topics().plan(ONE_DAY, Mode.RECONCILE, new TopicConsent("orders", Risk.DATA_LOSS));
                    plans.put(plan.facts().getOrDefault("retention.ms of topic orders", ""), plan);
                }
                assertThat(plans).containsKeys(first, second);
            });
            TopicChanges one = Objects.requireNonNull(plans.get(first));
            TopicChanges other = Objects.requireNonNull(plans.get(second));

            one.requireSameAs(other.toJson());
            other.requireSameAs(one.toJson());
            quorate.topics().applyPlan(other).requireSuccess();

            var orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
            Await.until(() -> assertThat(cluster.admin()
                            .describeConfigs(List.of(orders))
                            .all()
                            .get()
                            .values())
                    .map(config -> config.get("retention.ms").value())
                    .containsExactly("86400000"));
        }
    }
}
