// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import static io.quorate.config.Scene.entry;
import static org.apache.kafka.clients.admin.ConfigEntry.ConfigSource.DEFAULT_CONFIG;
import static org.apache.kafka.clients.admin.ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG;
import static org.apache.kafka.clients.admin.ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
import static org.apache.kafka.clients.admin.ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.cluster.TopicVisibility;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.junit.jupiter.api.Test;

class UnseenSettingsTest {
    private static final String UNCLEAN = "unclean.leader.election.enable";
    private static final ConfigUpdate ORDERS = ConfigUpdate.of(Configs.topic("orders"));
    private static final ConfigUpdate MONTH = ORDERS.set("retention.ms", "2592000000");

    private final Scene scene = new Scene().withTopic("orders", Map.of(), 1, 2);

    UnseenSettingsTest() {
        scene.described = new Config(List.of(entry("retention.ms", "604800000", DEFAULT_CONFIG)));
        scene.usesKRaft = true;
    }

    @Test
    void unreadDefaultsNeedConsentOnlyWithoutALeaderAndLeaveTheFactsAlone() {
        ConfigPlan denied = scene.plan(MONTH);
        ConfigPlan led = scene.withBroker(1).plan(MONTH);
        loseLeader();
        ConfigPlan offline = scene.plan(MONTH);

        assertThat(List.of(denied, led)).allSatisfy(plan -> {
            assertThat(plan.risks()).isEmpty();
            assertThat(plan.notes()).singleElement().asString().contains("could not be read");
            assertThat(plan.facts()).isEqualTo(offline.facts());
        });
        assertThat(offline.risks()).containsExactly(Risk.DATA_LOSS);
        assertThat(scene.objection(led)).contains("stale");
        assertThat(scene.plan(ORDERS.set("retention.ms", "-1")).risks()).isEmpty();
        assertThat(scene.withBroker(2).plan(MONTH).risks()).isEmpty();
    }

    @Test
    void aRiskOfUnreadDefaultsThatLosesNoRecordsIsOnlyANote() {
        scene.described = new Config(List.of(entry("max.message.bytes", "1048588", DEFAULT_CONFIG)));
        scene.withBroker(1);
        loseLeader();

        ConfigPlan plan = scene.plan(ORDERS.set("max.message.bytes", "2000000"));

        assertThat(plan.risks()).isEmpty();
        assertThat(plan.notes()).anyMatch(note -> note.contains("could not be read"));
    }

    @Test
    void aLeaderThatDoesNotRespondIsNotLive() {
        scene.unreachable.add(2);
        assertThat(scene.plan(MONTH).risks()).isEmpty();
        scene.unreachable.add(1);
        assertThat(scene.plan(MONTH).risks()).containsExactly(Risk.DATA_LOSS);
    }

    @Test
    void anOverrideDoesNotDependOnUnreadDefaults() {
        loseLeader();
        scene.described = new Config(List.of(entry("retention.ms", "1000", DYNAMIC_TOPIC_CONFIG)));

        assertThat(scene.plan(MONTH).risks()).isEmpty();
    }

    @Test
    void withKRaftOnlyAClusterDefaultProvesThatElectionsAreOn() {
        loseLeader();
        ConfigUpdate update = ORDERS.set(UNCLEAN, "true");
        onAllBrokers(entry(UNCLEAN, "true", DYNAMIC_DEFAULT_BROKER_CONFIG));
        assertThat(scene.plan(update).risks()).isEmpty();
        onAllBrokers(entry(UNCLEAN, "true", STATIC_BROKER_CONFIG));
        assertThat(scene.plan(update).risks()).containsExactly(Risk.DATA_LOSS);
        assertThat(scene.plan(ORDERS.set(UNCLEAN, "false")).risks()).isEmpty();
        scene.usesKRaft = false;
        assertThat(scene.plan(update).risks()).isEmpty();
    }

    @Test
    void withoutItsOverrideATopicFollowsTheFileOfTheController() {
        onAllBrokers(entry(UNCLEAN, "false", DEFAULT_CONFIG));
        scene.described = new Config(List.of(entry(UNCLEAN, "false", DYNAMIC_TOPIC_CONFIG)));
        assertThat(scene.plan(ORDERS.remove(UNCLEAN)).risks()).isEmpty();
        loseLeader();
        assertThat(scene.plan(ORDERS.remove(UNCLEAN)).risks()).containsExactly(Risk.DATA_LOSS);
    }

    @Test
    void aClusterDefaultAssumesTheWorstOfHiddenTopicsWithTheSameFacts() {
        onAllBrokers(entry(UNCLEAN, "true", STATIC_BROKER_CONFIG));
        ConfigUpdate update = ConfigUpdate.of(Configs.cluster()).set(UNCLEAN, "true");
        ConfigPlan visible = scene.plan(update);
        scene.visibility = TopicVisibility.partial(Set.of("secret"));

        assertThat(visible.risks()).isEmpty();
        assertThat(scene.plan(update).risks()).containsExactly(Risk.DATA_LOSS);
        assertThat(scene.plan(update).facts()).isEqualTo(visible.facts());
    }

    @Test
    void onlyTheNodeOfAControllerReachesTopicsElsewhere() {
        loseLeader();
        ConfigUpdate update = ConfigUpdate.of(Configs.broker(3)).set(UNCLEAN, "true");
        ConfigEntry off = entry(UNCLEAN, "false", DEFAULT_CONFIG);
        scene.withBroker(3, off, entry("process.roles", "broker", STATIC_BROKER_CONFIG));
        assertThat(scene.plan(update).risks()).isEmpty();
        scene.withBroker(3, off, entry("process.roles", "broker,controller", STATIC_BROKER_CONFIG));
        assertThat(scene.plan(update).risks()).containsExactly(Risk.DATA_LOSS);
        scene.withTopic("orders", Map.of(UNCLEAN, "false"), 1, 2);
        loseLeader();
        assertThat(scene.plan(update).risks()).isEmpty();
    }

    private void onAllBrokers(ConfigEntry entry) {
        scene.withBroker(1, entry).withBroker(2, entry);
        scene.described = new Config(List.of(entry));
    }

    private void loseLeader() {
        scene.topics.put(
                "orders",
                Topic.builder("orders")
                        .partition(Partition.builder(0)
                                .replicas(List.of(1, 2))
                                .isr(List.of(2))
                                .leader(Partition.NO_LEADER)
                                .build())
                        .build());
    }
}
