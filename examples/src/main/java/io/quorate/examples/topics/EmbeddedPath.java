// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.topics;

import io.quorate.Quorate;
import io.quorate.cluster.ConfigSet;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.ClusterWatch;
import io.quorate.observe.Section;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.apply.ReconcileResult;
import io.quorate.topic.apply.TopicReconciler;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Demonstrates {@code validate-topics} on three embedded brokers: validates and creates the topics, changes two configs so that they drift,
 * repairs what is safe, and then repairs the rest with a consent.
 */
final class EmbeddedPath {
    private static final int POLLS_IN_A_ROW = 6;

    private EmbeddedPath() {}

    static TopicPolicies policies() {
        return TopicPolicies.builder()
                .topic(TopicPolicy.named("orders")
                        .partitions(6)
                        .replicationFactor(3)
                        .minInSyncReplicas(2)
                        .retention(Duration.ofDays(7))
                        .config("segment.ms", "3600000")
                        .owner("team-orders")
                        .build())
                .build();
    }

    static int show(TopicPolicies policies) {
        try (TestCluster cluster = TestCluster.builder().nodes(3).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            TopicReconciler reconciler = quorate.topics();
            printResult("1. Validate: nothing is changed", reconciler.apply(policies, Mode.VALIDATE));
            ReconcileResult created =
                    printResult("2. Create what is missing", reconciler.apply(policies, Mode.CREATE_MISSING));
            if (!created.isAsDeclared()) {
                return 1;
            }
            String topic = policies.topics().stream().findFirst().orElse("orders");
            Map<String, String> tampered = Map.of("segment.ms", "60000", "retention.ms", "99999999999");
            Configs configs = quorate.configs();
            ConfigUpdate update = ConfigUpdate.of(Configs.topic(topic));
            for (Map.Entry<String, String> entry : tampered.entrySet()) {
                update = update.set(entry.getKey(), entry.getValue());
            }
            configs.apply(configs.plan(update), Risk.values()).requireSuccess();
            System.out.println("\n(Changing topic " + topic + " manually: " + tampered + ")");
            awaitSeenByAll(cluster, topic, tampered);
            printResult("3. Reconcile what is safe", reconciler.apply(policies, Mode.RECONCILE_SAFE));
            ReconcileResult last = printResult(
                    "4. Reconcile with consent to DATA_LOSS for this topic",
                    reconciler.apply(policies, Mode.RECONCILE, new TopicConsent(topic, Risk.DATA_LOSS)));
            return last.isAsDeclared() ? 0 : 1;
        }
    }

    private static void awaitSeenByAll(TestCluster cluster, String topic, Map<String, String> configs) {
        ClusterObserver observer = ClusterObserver.builder(cluster.admin())
                .sections(EnumSet.of(Section.TOPIC_CONFIGS))
                .topics(topic::equals)
                .build();
        ClusterWatch.using(observer)
                .inARow(POLLS_IN_A_ROW)
                .await(
                        state -> isSeen(state.topicConfigs().orElse(Map.of()).get(topic), configs)
                                ? List.of()
                                : List.of("the manual change is not visible yet"),
                        Duration.ofSeconds(30));
    }

    private static boolean isSeen(@Nullable ConfigSet seen, Map<String, String> configs) {
        return seen != null
                && configs.entrySet().stream()
                        .allMatch(entry -> seen.value(entry.getKey())
                                .filter(entry.getValue()::equals)
                                .isPresent());
    }

    private static ReconcileResult printResult(String title, ReconcileResult result) {
        System.out.println("\n" + title);
        System.out.println(result.changes().describe().indent(2).stripTrailing());
        System.out.println(result.describe().indent(2).stripTrailing());
        return result;
    }
}
