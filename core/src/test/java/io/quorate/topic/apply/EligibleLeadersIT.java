// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.backup.plan.RestoreStep;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.observe.ClusterCondition;
import io.quorate.observe.ClusterConditions;
import io.quorate.observe.Live;
import io.quorate.result.OperationResult;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicDrift;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A partition waits for one of its eligible leader replicas, and a write of its min.insync.replicas would end that wait. */
@Tag("full")
class EligibleLeadersIT {
    private static final Map<String, String> MIN_ISR = Live.minIsr(2);

    @Test
    void noWriterTakesTheEligibleLeadersFromAPartitionThatWaitsForThem() {
        try (TestCluster cluster = TestCluster.builder()
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.broker(2))
                        .node(NodeSpec.broker(3))
                        .property("min.insync.replicas", "2")
                        .start();
                Live live = new Live(cluster)) {
            live.topic("pinned", List.of(List.of(2, 3)), MIN_ISR);
            ClusterBackup backup = Quorate.using(live.admin()).backup();
            TopicOperations operations = Quorate.using(live.admin()).topicOperations();
            Configs topicConfigs = Quorate.using(live.admin()).configs();
            ConfigUpdate update = ConfigUpdate.of(Configs.topic("pinned"));
            topicConfigs
                    .apply(topicConfigs.plan(update.remove("min.insync.replicas")))
                    .requireSuccess();
            live.produce("pinned", 1, Live.LONG_ENOUGH);
            TopicPolicies policies = TopicPolicies.builder()
                    .topic(TopicPolicy.named("pinned")
                            .minInSyncReplicas(2)
                            .pinDefaults()
                            .build())
                    .build();
            TopicReconciler reconciler = TopicReconciler.builder(live.admin())
                    .usableWithin(Duration.ofSeconds(3))
                    .build();
            cluster.stop(2);
            cluster.stop(3);
            live.await(waits());

            ReconcileResult result = reconciler.apply(policies, Mode.RECONCILE_SAFE);
            assertThat(result.before().drifts())
                    .extracting(TopicDrift::risk)
                    .as(result.describe())
                    .containsExactly(Risk.DATA_LOSS);
            assertThat(result.describe()).contains("clear eligible leader replicas", "DATA_LOSS");
            assertThat(result.results()).isEmpty();
            OperationResult pinning = topicConfigs.apply(topicConfigs.plan(update.set("min.insync.replicas", "2")));
            assertThat(pinning.isSuccess()).isFalse();
            assertThat(pinning.describe()).contains("pinned-0");
            RestoreOptions configs = RestoreOptions.builder()
                    .sections(Set.of(RestoreSection.CONFIGS))
                    .build();
            assertThat(Quorate.using(live.admin())
                            .restore()
                            .plan(backup, configs)
                            .steps(RestoreStep.Outcome.REFUSED))
                    .as("the restore")
                    .anyMatch(step -> step.describe().contains("clear eligible leader replicas"));

            cluster.start(2, 3);
            live.awaitEverywhere(ClusterConditions.everyIsrFull(name -> true));
            live.produce("pinned", 1, Live.LONG_ENOUGH);
            assertThat(operations.latestOffsets("pinned")).containsEntry(0, 2L);
            assertThat(reconciler.apply(policies, Mode.RECONCILE_SAFE).results())
                    .extracting(StepResult::outcome)
                    .containsExactly(StepResult.Outcome.DONE);
        }
    }

    private static ClusterCondition waits() {
        return state -> state.topic("pinned")
                        .map(topic -> topic.partition(0))
                        .filter(partition ->
                                partition.isOffline() && !partition.elr().isEmpty())
                        .isPresent()
                ? List.of()
                : List.of("pinned-0 has a leader, or no eligible ones");
    }
}
