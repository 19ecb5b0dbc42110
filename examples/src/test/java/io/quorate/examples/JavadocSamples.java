// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import io.quorate.Quorate;
import io.quorate.availability.RestartSafety;
import io.quorate.availability.Verdict;
import io.quorate.backup.ClusterBackup;
import io.quorate.client.ClientConfig;
import io.quorate.client.ConsumerPreset;
import io.quorate.client.OffsetReset;
import io.quorate.client.ProducerPreset;
import io.quorate.client.StreamsPreset;
import io.quorate.cluster.ClusterState;
import io.quorate.group.ConsumerGroup;
import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthCheck;
import io.quorate.health.HealthPolicy;
import io.quorate.health.HealthStatus;
import io.quorate.observe.ClusterConditions;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.ClusterWatch;
import io.quorate.observe.Section;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.execute.ReassignmentExecutor;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicReport;
import io.quorate.topic.apply.TopicReconciler;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.QuorumKind;
import io.quorate.upgrade.execute.RollingUpgradeCoordinator;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.plan.UpgradePlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;

/** The samples in the Javadoc of much used types, compiled; {@link ReadmeTest} compares the two. */
final class JavadocSamples {
    private JavadocSamples() {}

    static TopicPolicy topicPolicy() {
        // TopicPolicy begin
        TopicPolicy orders = TopicPolicy.named("orders")
                .partitions(12)
                .replicationFactor(3)
                .minInSyncReplicas(2)
                .keyed() // more partitions would change the order of records
                .build();
        // TopicPolicy end
        return orders;
    }

    static void topics(Quorate quorate, TopicPolicies policies) {
        // TopicReconciler begin
        TopicReconciler topics = quorate.topics();
        TopicChanges changes = topics.plan(policies, Mode.CREATE_MISSING);
        System.out.println(changes.describe()); // nothing has been changed yet
        topics.applyPlan(changes).requireSuccess();
        // TopicReconciler end

        // TopicReport begin
        TopicReport report = quorate.topics().observe(policies);
        System.out.println(report.describe());
        report.throwIfViolated();
        // TopicReport end
    }

    static void cluster(Admin admin, Quorate quorate) {
        // ClusterObserver begin
        ClusterObserver observer = ClusterObserver.builder(admin)
                .sections(Set.of(Section.TOPICS)) // nothing else is read
                .build();
        ClusterState state = observer.observe();
        // ClusterObserver end
        System.out.println(state);

        // ClusterWatch begin
        ClusterWatch.using(observer).await(ClusterConditions.brokersOnline(Set.of(1, 2, 3)), Duration.ofMinutes(2));
        // ClusterWatch end

        // ClusterState begin
        ClusterState now = quorate.observe();
        System.out.println(now.onlineBrokers());
        System.out.println(now.topic("orders").orElseThrow().partitionCount());
        // ClusterState end

        // RestartSafety begin
        Verdict verdict = RestartSafety.check(quorate.observe(), Set.of(2));
        System.out.println(verdict.isSafe() ? "Broker 2 may be stopped" : verdict.describe());
        // RestartSafety end

        // ConsumerGroups begin
        for (ConsumerGroup group : quorate.groups().observe().orElseThrow().values()) {
            System.out.println(group.describe()); // state, members, lag
        }
        // ConsumerGroups end
    }

    static void health(Quorate quorate) {
        // HealthCheck begin
        HealthPolicy policy =
                HealthPolicy.builder().expectedBrokers(Set.of(1, 2, 3)).build();
        ClusterHealth verdict = HealthCheck.with(policy).check(quorate.observe());
        // HealthCheck end
        System.out.println(verdict);

        // ClusterHealth begin
        ClusterHealth health = quorate.health();
        if (health.status() != HealthStatus.HEALTHY) {
            System.out.println(health.describe()); // what is wrong, and what to do
        }
        // ClusterHealth end
    }

    static void files(Quorate quorate) {
        // ClusterTopology begin
        ClusterTopology topology = ClusterTopology.builder(ClusterTopology.randomClusterId())
                .release("4.4.0")
                .quorum(QuorumKind.DYNAMIC) // controllers can be added later
                .controllers(1, 2, 3)
                .brokers(11, 12, 13)
                .spreadOver("a", "b", "c")
                .build();
        System.out.println(topology.failureTolerance().table()); // what it survives
        // ClusterTopology end

        // ClusterBackup begin
        Path file = Path.of("cluster.json");
        quorate.backup().writeTo(file);
        ClusterBackup saved = ClusterBackup.readFrom(file);
        // ClusterBackup end
        System.out.println(saved);

        // ProducerPreset begin
        ClientConfig orders =
                ProducerPreset.zeroLoss("k1:9092,k2:9092", "orders-writer").build();
        System.out.println(orders.explain()); // each setting with its reason
        // ProducerPreset end
    }

    static void reassignment(Quorate quorate, DurabilityPlan steps) {
        // ReassignmentGoal begin
        ReassignmentPlan plan = Reassignments.of(quorate).plan(ReassignmentGoal.decommission(3));
        // ReassignmentGoal end

        // ReassignmentExecutor begin
        ReassignmentExecutor executor = ReassignmentExecutor.builder(quorate)
                .throttle(DataRate.ofMegabytesPerSecond(50))
                .journal(FileJournal.in(Path.of("reassignments"))) // after a crash, start the same plan again
                .build();
        try (ReassignmentExecution run = executor.start(plan)) {
            run.await(Duration.ofDays(3)).requireSuccess();
        }
        // ReassignmentExecutor end
    }

    static void reassignmentPlanner(Quorate quorate) {
        // ReassignmentPlanner begin
        ReassignmentRequest request = ReassignmentRequest.of(ReassignmentGoal.addBrokers(4));
        ReassignmentPlan plan = ReassignmentPlanner.plan(quorate.observe(), request);
        System.out.println(plan.describe());
        // ReassignmentPlanner end
    }

    static void consumerPreset() {
        // ConsumerPreset begin
        ClientConfig billing = ConsumerPreset.zeroLoss("k1:9092", "billing-1", "billing", OffsetReset.earliest())
                .build();
        System.out.println(billing.explain()); // each setting with its reason
        // ConsumerPreset end
    }

    static void streamsPreset() {
        // StreamsPreset begin
        ClientConfig totals = StreamsPreset.highlyAvailable("k1:9092", "totals", "totals-1", Path.of("/data/state"))
                .build();
        System.out.println(totals.explain()); // each setting with its reason
        // StreamsPreset end
    }

    static void upgrade(Quorate quorate, BrokerLifecycle nodes, UpgradeJournal journal, UpgradePlan plan) {
        // RollingUpgradeCoordinator begin
        RollingUpgradeCoordinator coordinator = RollingUpgradeCoordinator.builder(quorate, nodes, journal)
                .listener(event -> System.out.println(event.describe()))
                .build();
        coordinator.start(plan).await(Duration.ofHours(2)).requireSuccess();
        // RollingUpgradeCoordinator end
    }
}
