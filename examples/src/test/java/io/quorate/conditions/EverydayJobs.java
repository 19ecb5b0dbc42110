// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.availability.RestartSafety;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.cluster.Gap;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetTarget;
import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthStatus;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.HealthMonitorBuilder;
import io.quorate.problem.Finding;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.result.Plan;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import io.quorate.upgrade.version.KafkaVersion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.admin.NewTopic;

/** Runs the everyday jobs of the guides with their defaults, and collects every refusal, warning and finding. */
final class EverydayJobs {
    /** The rows of the matrix, and so of docs/permissions.md, whose ACLs the jobs use. */
    static final List<String> ROWS = List.of(
            "health",
            "copy-records",
            "restart-safety",
            "plan-restart",
            "plan-upgrade",
            "lag",
            "reset-offsets",
            "backup",
            "restore",
            "durability",
            "throttled-move",
            "monitor",
            "start-up",
            "create-topic",
            "apply-topics",
            "expand-topic",
            "delete-topic");

    static final String ORDERS = Names.PREFIX + "orders";
    static final String GROUP = Names.PREFIX + "billing";
    private static final String AUDIT = Names.PREFIX + "audit";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final TestCluster cluster;
    private final Function<String, Map<String, Object>> logins;
    private final List<String> messages = new ArrayList<>();
    private String current = "";

    /** {@code logins} gives the client settings for a row of the matrix. */
    EverydayJobs(TestCluster cluster, Function<String, Map<String, Object>> logins) {
        this.cluster = cluster;
        this.logins = logins;
    }

    /** Returns lines of the form {@code JOB LEVEL: text}. */
    List<String> run(KafkaVersion upgradeTarget) throws Exception {
        job("health", quorate -> health(quorate.health()));
        // This row has an application's ACLs: READ and WRITE on its topics.
        monitor(
                "application",
                HealthMonitor.builder(logins.apply("copy-records"))
                        .topics(Set.of(ORDERS))
                        .withoutGroups());
        restarts(upgradeTarget);
        groups();
        backup();
        moves();
        monitor("monitor", HealthMonitor.builder(logins.apply("monitor")));
        topics();
        return messages;
    }

    private void restarts(KafkaVersion target) throws Exception {
        job(
                "restart-safety",
                quorate -> findings(
                        RestartSafety.check(quorate.observe(), Set.of(1)).reasons()));
        ConfigChange change = ConfigChange.of(Map.of("num.io.threads", "16", "num.network.threads", "6"), Set.of());
        job(
                "plan-restart",
                quorate -> review(upgrades(quorate)
                        .plan(UpgradeRequest.restart().change(change).build())));
        job("plan-upgrade", quorate -> review(upgrades(quorate).plan(target)));
    }

    private void groups() throws Exception {
        job("lag", quorate -> gaps(quorate.groups().everyType().observe().gaps()));
        job("reset-offsets", quorate -> {
            var plan = quorate.groupChanges()
                    .plan(ResetRequest.builder(GROUP, new ResetTarget.Latest()).build());
            quorate.groupChanges().apply(review(plan)).requireSuccess();
        });
    }

    private void backup() throws Exception {
        Path file = cluster.directory().resolve("backup.json");
        job("backup", quorate -> {
            ClusterBackup backup = quorate.backup();
            assertThat(backup.isComplete()).as("%s", backup.gaps()).isTrue();
            backup.writeTo(file);
        });
        job("restore", quorate -> {
            var plan = quorate.restore().plan(ClusterBackup.readFrom(file), RestoreOptions.defaults());
            quorate.restore().apply(review(plan)).requireSuccess();
        });
    }

    private void moves() throws Exception {
        job(
                "durability",
                quorate -> review(Reassignments.of(quorate)
                        .plan(DurabilityPolicy.builder().build())));
        job("throttled-move", quorate -> {
            Reassignments moves = Reassignments.of(quorate)
                    .throttle(DataRate.ofMegabytesPerSecond(50))
                    .journal(FileJournal.in(cluster.directory().resolve("journal")));
            moves.start(review(moves.plan(ReassignmentGoal.rebalance())))
                    .await(TIMEOUT)
                    .requireSuccess();
        });
    }

    private void topics() throws Exception {
        TopicPolicies policies = TopicPolicies.builder()
                .topic(TopicPolicy.named(ORDERS).partitions(3).build())
                .topic(TopicPolicy.named(Names.PREFIX + "invoices")
                        .partitions(3)
                        .keyed()
                        .retention(Duration.ofDays(7))
                        .build())
                .build();
        job(
                "start-up",
                quorate -> quorate.topics()
                        .require(policies, Mode.CREATE_MISSING, TIMEOUT)
                        .warnings()
                        .forEach(warning -> add("WARNING", warning)));
        job(
                "create-topic",
                quorate -> quorate.topicOperations()
                        .create(new NewTopic(AUDIT, 3, (short) cluster.nodes().size())));
        job("apply-topics", quorate -> {
            var plan = quorate.configs()
                    .plan(ConfigUpdate.of(Configs.topic(ORDERS)).set("retention.ms", "1209600000"));
            quorate.configs().apply(review(plan)).requireSuccess();
        });
        job(
                "expand-topic",
                quorate -> quorate.topics()
                        .applyPlan(review(quorate.topicOperations().planPartitions(ORDERS, 6, Risk.ORDERING)))
                        .requireSuccess());
        job(
                "delete-topic",
                quorate -> quorate.topicDeletion()
                        .apply(review(quorate.topicDeletion().plan(AUDIT)), new TopicConsent(AUDIT, Risk.DATA_LOSS))
                        .requireSuccess());
    }

    private Upgrades upgrades(Quorate quorate) {
        return Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal());
    }

    private void job(String row, Action<Quorate> job) throws Exception {
        current = row;
        try (Quorate quorate = Quorate.connect(logins.apply(row))) {
            job.run(quorate);
        } catch (RuntimeException e) {
            add("THROWN", e);
        }
    }

    private void monitor(String name, HealthMonitorBuilder builder) throws Exception {
        current = name;
        try (HealthMonitor monitor = builder.start()) {
            Await.until(() -> assertThat(monitor.latest()).isPresent());
            health(monitor.latest().orElseThrow().health());
        }
    }

    private void health(ClusterHealth health) {
        if (health.status() != HealthStatus.HEALTHY) {
            add("STATUS", health.status());
        }
        findings(health.findings());
    }

    private <P extends Plan> P review(P plan) {
        findings(plan.findings());
        if (!plan.isExecutable() && plan.findings().stream().noneMatch(found -> found.level() == Finding.Level.ERROR)) {
            add("REFUSED", plan.describe());
        }
        return plan;
    }

    private void findings(List<? extends Finding> findings) {
        findings.forEach(finding -> add(finding.level().name(), finding.message()));
    }

    private void gaps(List<Gap> gaps) {
        gaps.forEach(gap -> add("GAP", gap.describe()));
    }

    private void add(String level, Object text) {
        messages.add(current + " " + level + ": " + text);
    }
}
