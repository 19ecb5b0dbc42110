// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.execute.ClusterRestore;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The files of a stopped broker and of a controller cannot be read. That needs consent only for a partition without a leader. */
@SuppressWarnings("CheckReturnValue")
@Tag("full")
class UnseenSettingsIT {
    private static final String UNCLEAN = "unclean.leader.election.enable";
    private static final String RETENTION = "retention.ms";
    private static final String MONTH = "2592000000";

    @Test
    void everyWriterChangesTopicsWithLeadersAndAsksConsentForTheOthers() {
        try (TestCluster cluster = TestCluster.builder()
                        .node(NodeSpec.controller(1))
                        .node(NodeSpec.broker(2).withProperty(UNCLEAN, "true"))
                        .node(NodeSpec.broker(3).withProperty(UNCLEAN, "true"))
                        .start();
                Live live = new Live(cluster);
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Configs configs = quorate.configs();
            Map<String, String> saved = Map.of(UNCLEAN, "true", RETENTION, MONTH);
            live.topic("offline", List.of(List.of(3)), saved);
            live.topic("restored", List.of(List.of(2, 3)), saved);
            ClusterBackup backup = Quorate.using(live.admin()).backup();
            for (String topic : List.of("offline", "restored")) {
                ConfigUpdate removal =
                        ConfigUpdate.of(Configs.topic(topic)).remove(UNCLEAN).remove(RETENTION);
                configs.apply(configs.plan(removal), Risk.DATA_LOSS).requireSuccess();
            }
            live.topic("edited", List.of(List.of(2, 3)), Map.of());
            live.topic("declared", List.of(List.of(2, 3)), Map.of());
            ConfigUpdate everywhere = ConfigUpdate.of(Configs.cluster()).set(UNCLEAN, "true");
            ConfigPlan early = configs.plan(everywhere);
            assertThat(early.risks()).isEmpty();
            assertThat(early.notes()).anyMatch(note -> note.contains("the controller decides"));
            TopicChanges earlySteps = quorate.topics().plan(pinned("offline", UNCLEAN, "true"), Mode.RECONCILE);
            assertThat(earlySteps.steps()).hasSize(1);
            live.topic("tidied", List.of(List.of(2, 3)), Map.of("flush.ms", "60000"));
            TopicChanges tidying = quorate.topics()
                    .plan(
                            TopicPolicies.builder()
                                    .topic(TopicPolicy.named("tidied").exact().build())
                                    .build(),
                            Mode.RECONCILE,
                            new TopicConsent("tidied", Risk.UNKNOWN_OWNER));
            assertThat(tidying.steps()).hasSize(1);
            cluster.stop(3);
            live.await(Live.offline(3));

            assertThat(configs.apply(early).describe()).contains("stale");
            assertThat(quorate.topics().applyPlan(earlySteps).describe()).startsWith("REFUSED_STALE");
            quorate.topics().applyPlan(tidying).requireSuccess();
            assertThat(isSetOnTopic(live, "tidied", "flush.ms")).isFalse();
            assertThat(configs.plan(everywhere).risks()).contains(Risk.DATA_LOSS);
            saved.forEach((key, value) -> {
                assertThat(configs.apply(configs.plan(update("offline", key, value)))
                                .describe())
                        .contains("no consent", "DATA_LOSS");
                ConfigPlan led = configs.plan(update("edited", key, value));
                assertThat(led.notes()).anyMatch(note -> note.startsWith(key));
                configs.apply(led).requireSuccess();
                assertThat(isSetOnTopic(live, "edited", key)).isTrue();

                assertThat(quorate.topics()
                                .plan(pinned("offline", key, value), Mode.RECONCILE)
                                .steps())
                        .isEmpty();
                quorate.topics()
                        .apply(pinned("declared", key, value), Mode.RECONCILE_SAFE)
                        .requireSuccess();
                assertThat(isSetOnTopic(live, "declared", key)).isTrue();
            });

            ClusterRestore restore = Quorate.using(live.admin()).restore();
            restore.apply(restore.plan(
                    backup,
                    RestoreOptions.builder()
                            .sections(Set.of(RestoreSection.CONFIGS))
                            .build()));
            for (String key : saved.keySet()) {
                assertThat(isSetOnTopic(live, "restored", key)).isTrue();
                assertThat(isSetOnTopic(live, "offline", key)).isFalse();
            }

            ConfigPlan accepted = configs.plan(update("offline", RETENTION, MONTH));
            configs.apply(accepted, Risk.DATA_LOSS).requireSuccess();
            assertThat(isSetOnTopic(live, "offline", RETENTION)).isTrue();
        }
    }

    @Test
    void aValueForTheNodeOfAControllerReachesTopicsOnOtherBrokers() {
        try (TestCluster cluster = TestCluster.builder()
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.broker(2))
                        .start();
                Live live = new Live(cluster);
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Configs configs = quorate.configs();
            live.topic("elsewhere", List.of(List.of(2)), Map.of());
            ConfigUpdate update = ConfigUpdate.of(Configs.broker(1)).set(UNCLEAN, "true");
            ConfigPlan harmless = configs.plan(update);
            assertThat(harmless.notes()).anyMatch(note -> note.contains("the controller decides"));
            configs.apply(harmless).requireSuccess();
            configs.apply(configs.planUndo(harmless)).requireSuccess();
            ConfigUpdate gzip = ConfigUpdate.of(Configs.cluster()).set("compression.type", "gzip");
            String filedBefore = configs.plan(gzip).toJson();
            cluster.stop(2);
            live.await(Live.offline(2));

            ConfigPlan inOutage = configs.plan(gzip);
            inOutage.requireSameAs(filedBefore);

            assertThat(configs.apply(configs.plan(update)).describe())
                    .contains("no consent", "DATA_LOSS", "topic elsewhere");

            cluster.start(2);
            configs.plan(gzip).requireSameAs(inOutage.toJson());
        }
    }

    private static ConfigUpdate update(String topic, String key, String value) {
        return ConfigUpdate.of(Configs.topic(topic)).set(key, value);
    }

    private static TopicPolicies pinned(String topic, String key, String value) {
        return TopicPolicies.builder()
                .topic(TopicPolicy.named(topic).config(key, value).pinDefaults().build())
                .build();
    }

    private static boolean isSetOnTopic(Live live, String topic, String key) {
        ConfigResource resource = Configs.topic(topic);
        return Live.get(live.admin().describeConfigs(List.of(resource)).all()).values().stream()
                .anyMatch(config -> config.get(key).source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG);
    }
}
