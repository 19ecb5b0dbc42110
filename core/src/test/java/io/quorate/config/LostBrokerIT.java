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
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker is lost and never returns. With consent, every writer lowers min.insync.replicas, and producers continue. */
@Tag("full")
class LostBrokerIT {
    private static final String MIN_ISR = "min.insync.replicas";
    private static final String CONNECT = "__amazon_msk_connect_offsets_shop";

    @Test
    @SuppressWarnings("CheckReturnValue")
    void minIsrIsLoweredOnlyWithConsentAndWritesResume() {
        try (TestCluster cluster = TestCluster.builder()
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.broker(2))
                        .property(MIN_ISR, "2")
                        .start();
                Live live = new Live(cluster);
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            live.topic("restored", List.of(List.of(1, 2)), Live.minIsr(1));
            ClusterBackup backup = Quorate.using(live.admin()).backup();
            quorate.configs().apply(quorate.configs().plan(minIsr("restored", 2)), Risk.AVAILABILITY);
            live.topic("edited", List.of(List.of(1, 2)), Live.minIsr(2));
            live.topic("declared", List.of(List.of(1, 2)), Live.minIsr(2));
            live.topic("inheriting", List.of(List.of(1, 2)), Map.of());
            live.topic("offline", List.of(List.of(2)), Live.minIsr(2));
            ConfigPlan early = quorate.configs().plan(minIsr("edited", 1));
            TopicConsent consent = new TopicConsent("declared", Risk.DURABILITY);
            TopicChanges earlySteps = quorate.topics().plan(declared("declared"), Mode.RECONCILE, consent);
            cluster.stop(2);
            live.await(Live.offline(2));

            assertThat(quorate.configs().apply(early, Risk.values()).describe()).contains("stale");
            assertThat(quorate.topics().applyPlan(earlySteps).describe()).startsWith("REFUSED_STALE");
            assertThat(quorate.configs().plan(minIsr("offline", 1)).risks()).contains(Risk.DATA_LOSS);

            ConfigPlan plan = quorate.configs().plan(minIsr("edited", 1));
            assertThat(quorate.configs().apply(plan).describe()).contains("no consent", "eligible leader replicas");
            quorate.configs().apply(plan, Risk.DURABILITY).requireSuccess();
            assertWritable(live, "edited");

            assertThat(quorate.topics()
                            .plan(declared("declared"), Mode.RECONCILE)
                            .steps())
                    .isEmpty();
            quorate.topics()
                    .apply(declared("declared"), Mode.RECONCILE, consent)
                    .requireSuccess();
            assertWritable(live, "declared");

            ClusterRestore restore = Quorate.using(live.admin()).restore();
            RestoreOptions.Builder options = RestoreOptions.builder().sections(Set.of(RestoreSection.CONFIGS));
            assertThat(restore.plan(backup, options.build()).describe()).contains("[DURABILITY]", "minIsrRisks");
            restore.apply(restore.plan(
                    backup, options.minIsrRisks(Set.of(Risk.DURABILITY)).build()));
            assertWritable(live, "restored");

            ConfigPlan all =
                    quorate.configs().plan(ConfigUpdate.of(Configs.cluster()).set(MIN_ISR, "1"));
            quorate.configs().apply(all, all.risks().toArray(Risk[]::new)).requireSuccess();
            assertWritable(live, "inheriting");

            live.topic(CONNECT, List.of(List.of(1)), Map.of("cleanup.policy", "compact"));
            quorate.records().send(CONNECT, "shop", null).requireSuccess();
            assertThat(end(live, CONNECT)).isOne();
        }
    }

    private static ConfigUpdate minIsr(String topic, int value) {
        return ConfigUpdate.of(Configs.topic(topic)).set(MIN_ISR, String.valueOf(value));
    }

    private static TopicPolicies declared(String topic) {
        return TopicPolicies.builder()
                .topic(TopicPolicy.named(topic).minInSyncReplicas(1).build())
                .build();
    }

    private static void assertWritable(Live live, String topic) {
        live.produce(topic, 1, Live.LONG_ENOUGH);
        assertThat(end(live, topic)).isOne();
    }

    private static long end(Live live, String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        return Live.get(live.admin()
                        .listOffsets(Map.of(partition, OffsetSpec.latest()))
                        .partitionResult(partition))
                .offset();
    }
}
