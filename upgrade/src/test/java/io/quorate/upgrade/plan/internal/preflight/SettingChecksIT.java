// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.security.Security;
import io.quorate.upgrade.execute.RollingUpgradeCoordinator;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.observe.UpgradeObserver;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.DelegationTokenDisabledException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Settings that mean something else in the newest release than in 3.9: what the plan says, and that it comes true if it is ignored. */
@Tag("full")
class SettingChecksIT {
    private static final KafkaVersion TARGET = KafkaVersion.of(KafkaDistribution.CURRENT);

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void whatThePlanWarnsOfHappens() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .version("3.9.2")
                .nodes(1)
                .security(Security.saslScram())
                .property("delegation.token.master.key", "abcdef")
                .property("remote.log.manager.copier.thread.pool.size", "-1")
                .property("metadata.log.segment.bytes", "8388608")
                .property("metric.reporters", "")
                .property("listener.name.other.oauthbearer.sasl.oauthbearer.jwks.endpoint.url", "file:/unused")
                .start()) {
            Admin admin = cluster.admin();
            admin.createTopics(List.of(
                            topic("small", "segment.bytes", "1000000"),
                            topic("usual", "segment.bytes", "1048576"),
                            topic("ahead", "message.format.version", "2.8"),
                            topic("exempt", "message.timestamp.after.max.ms", "86400000")))
                    .all()
                    .get();
            send(cluster, "ahead", Duration.ofHours(2));
            send(cluster, "exempt", Duration.ofHours(2));
            send(cluster, "usual", Duration.ofMinutes(59));
            assertThat(admin.describeDelegationToken().delegationTokens().get()).isEmpty();

            assertThat(configs(plan(cluster, ConfigChange.NONE)).describe())
                    .contains(
                            "fix before you start: topic small has segment.bytes=1000000",
                            "fix before you start: topic ahead has records with timestamps more than an hour in the future",
                            "fix before you start: broker 1 has delegation.token.master.key",
                            "fix before you start: broker 1 has remote.log.manager.copier.thread.pool.size=-1",
                            "check before you start: broker 1 has metric.reporters without",
                            "check before you start: topic ahead has message.format.version",
                            "other.oauthbearer.sasl.oauthbearer.expected.audience")
                    .doesNotContain("usual", "exempt", "metadata.log.segment.bytes");

            UpgradePlan plan = plan(cluster, ConfigChange.setting("remote.log.manager.copier.thread.pool.size", "1"));
            UpgradeResult result = RollingUpgradeCoordinator.builder(
                            Quorate.using(cluster.admin()),
                            new TestClusterLifecycle(cluster),
                            new MemoryUpgradeJournal())
                    .build()
                    .start(plan)
                    .await(Duration.ofMinutes(4));

            assertThat(result.outcome()).as(result.describe()).isEqualTo(UpgradeResult.Outcome.BLOCKED);
            assertThat(result.describe())
                    .contains("Its log says: ")
                    .contains("Invalid value 1000000 for configuration segment.bytes")
                    .contains("Node 1 runs 3.9.2 again");

            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.TOPIC, "small"),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("segment.bytes", "1048576"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            cluster.stop(1);
            cluster.configure(1, plan.request().change().set(), Set.of());
            cluster.install(1, KafkaDistribution.of(TARGET.toString()));
            cluster.start(1);

            send(cluster, "small", Duration.ofMinutes(59));
            send(cluster, "exempt", Duration.ofHours(2));
            assertThatThrownBy(() -> send(cluster, "ahead", Duration.ofHours(2)))
                    .hasCauseInstanceOf(InvalidTimestampException.class);
            assertThatThrownBy(() ->
                            admin.describeDelegationToken().delegationTokens().get())
                    .hasCauseInstanceOf(DelegationTokenDisabledException.class);
        }
    }

    private static NewTopic topic(String name, String key, String value) {
        return new NewTopic(name, 1, (short) 1).configs(Map.of(key, value));
    }

    private static void send(TestCluster cluster, String topic, Duration ahead) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(
                            topic, 0, Instant.now().plus(ahead).toEpochMilli(), "k", "v"))
                    .get();
        }
    }

    /** What is refused is overridden, as if somebody knew better. */
    private static UpgradePlan plan(TestCluster cluster, ConfigChange change) {
        UpgradeRequest.Builder request = UpgradeRequest.to(TARGET)
                .change(change)
                .policy(new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of()));
        for (PreflightCheck check : PreflightCheck.values()) {
            request.override(check, "nobody uses this cluster");
        }
        return UpgradePlanner.targeting(request.build())
                .plan(UpgradeObserver.builder(Quorate.using(cluster.admin()))
                        .lifecycle(new TestClusterLifecycle(cluster))
                        .target(TARGET)
                        .build()
                        .observe());
    }

    private static PreflightFinding configs(UpgradePlan plan) {
        return plan.preflight().findings().stream()
                .filter(finding -> finding.check() == PreflightCheck.CONFIGS)
                .findFirst()
                .orElseThrow();
    }
}
