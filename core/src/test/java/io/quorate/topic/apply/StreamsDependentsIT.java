// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static io.quorate.fixture.ClusterInUse.CLICKS;
import static io.quorate.fixture.ClusterInUse.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.fixture.ClusterInUse;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Has its own cluster, because it ends by adding the partitions that stop the application. */
class StreamsDependentsIT {
    private static final String NAMED = "Kafka Streams application " + ClusterInUse.STREAMS_APPLICATION;

    @Test
    void plansNameTheStreamsApplicationAndNoPlainGroup() throws Exception {
        try (TestCluster cluster = TestCluster.builder().nodes(1).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            ClusterInUse.on(cluster).assertWorking();
            TopicReconciler topics = quorate.topics();
            TopicConsent consent = new TopicConsent(CLICKS, Risk.ORDERING);

            assertThat(topics.plan(wider(CLICKS), Mode.RECONCILE).describe()).contains("will not change", NAMED);
            TopicChanges growth = topics.plan(wider(CLICKS), Mode.RECONCILE, consent);
            assertThat(growth.describe()).contains(NAMED, "-changelog", "kafka-streams-application-reset.sh");
            assertThat(growth.facts().toString()).doesNotContain("Streams");
            assertThat(topics.plan(wider(ORDERS), Mode.RECONCILE).describe())
                    .contains(ClusterInUse.WORKING_GROUP)
                    .doesNotContain("Streams");

            TopicDeletion deletion = quorate.topicDeletion();
            TopicDeletionPlan stored =
                    deletion.restorePlan(deletion.plan(CLICKS).toJson());
            assertThat(stored.describe()).contains(NAMED);
            assertThat(stored.findings().toString()).contains(NAMED);
            assertThat(stored.facts().toString()).doesNotContain("Streams");
            assertThat(deletion.plan(ORDERS).describe()).doesNotContain("Streams");

            StartUpResult started = topics.ensure(wider(CLICKS), Mode.RECONCILE, Duration.ofMinutes(1), consent);
            assertThat(started.isSuccess()).as(started.describe()).isTrue();
            assertThat(started.details().explain().describe()).contains(NAMED);
        }
    }

    private static TopicPolicies wider(String topic) {
        return TopicPolicies.builder()
                .topic(TopicPolicy.named(topic).partitions(6).build())
                .build();
    }
}
