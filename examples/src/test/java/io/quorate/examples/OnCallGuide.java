// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import io.quorate.Quorate;
import io.quorate.config.ConfigPlan;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.election.ElectionPlan;
import io.quorate.group.ResetPlan;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetTarget;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.records.RecordQuery;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** The code of {@code docs/on-call.md}. {@link ReadmeTest} compares it with the page, and {@link OnCallGuideIT}, {@link LostRackIT} and {@link DiskRunbooksIT} run it. */
final class OnCallGuide {
    private OnCallGuide() {}

    static void checkHealth(Quorate quorate) {
        System.out.println(quorate.health().describe());
    }

    static void electALeader(Quorate quorate) {
        ElectionPlan plan = quorate.elections().planUnclean(Set.of(new TopicPartition("audit", 0)));
        System.out.println(plan.describe());
        var result = quorate.elections().apply(plan, Set.of(new TopicConsent("audit", Risk.DATA_LOSS)));
        System.out.println(result.describe());
        result.requireSuccess();
    }

    static void lowerMinIsr(Quorate quorate) {
        Configs configs = quorate.configs();
        ConfigPlan plan = configs.plan(ConfigUpdate.of(Configs.topic("orders")).set("min.insync.replicas", "1"));
        System.out.println(plan.describe());
        configs.apply(plan, Risk.DURABILITY).requireSuccess();
    }

    static void removeTheBroker(Quorate quorate) {
        Reassignments moves = Reassignments.of(quorate)
                .throttle(DataRate.ofMegabytesPerSecond(50))
                .journal(FileJournal.in(Path.of("target/reassignment-journal")));
        ReassignmentPlan plan = moves.plan(ReassignmentGoal.decommission(4));
        System.out.println(plan.describe());
        moves.start(plan).await(Duration.ofDays(3)).requireSuccess();
        moves.unregister(4);
    }

    static void replaceTheVoter(Quorate quorate) {
        Reassignments moves = Reassignments.of(quorate)
                .throttle(DataRate.ofMegabytesPerSecond(50))
                .journal(FileJournal.in(Path.of("target/reassignment-journal")));
        DurabilityPlan plan = moves.plan(DurabilityPolicy.builder()
                .controllers(3) // as many voters as before the loss
                .retire(Set.of(4))
                .build());
        System.out.println(plan.describe());
        moves.start(plan).await(Duration.ofDays(3)).requireSuccess();
    }

    static void startDespiteMinIsr(Quorate quorate, TopicPolicies policies) {
        var check = quorate.topics().ensure(policies, Mode.VALIDATE, Duration.ofSeconds(30));
        check.failingOn(drift ->
                        check.violations().contains(drift) && !drift.describe().contains("min.insync.replicas"))
                .requireSuccess();
    }

    static void emptyTheRack(Quorate quorate) {
        Reassignments moves = Reassignments.of(quorate)
                .throttle(DataRate.ofMegabytesPerSecond(50))
                .journal(FileJournal.in(Path.of("target/reassignment-journal")));
        ReassignmentPlan plan = moves.plan(ReassignmentGoal.decommission(3, 4));
        System.out.println(plan.describe());
        moves.start(plan).await(Duration.ofDays(3)).requireSuccess();
    }

    static void restoreDurability(Quorate quorate) {
        Reassignments moves = Reassignments.of(quorate)
                .throttle(DataRate.ofMegabytesPerSecond(50))
                .journal(FileJournal.in(Path.of("target/reassignment-journal")));
        DurabilityPlan plan = moves.plan(DurabilityPolicy.builder()
                .controllers(3) // as many voters as before the loss
                .retire(Set.of(3, 4)) // only nodes that are gone for good
                .build());
        System.out.println(plan.describe());
        moves.start(plan).await(Duration.ofDays(3)).requireSuccess();
    }

    static void spreadOverRacks(Quorate quorate) {
        Reassignments moves = Reassignments.of(quorate)
                .throttle(DataRate.ofMegabytesPerSecond(50))
                .journal(FileJournal.in(Path.of("target/reassignment-journal")));
        ReassignmentPlan plan = moves.plan(ReassignmentGoal.repairRacks());
        System.out.println(plan.describe());
        moves.start(plan).await(Duration.ofDays(3)).requireSuccess();
        quorate.topology().check().forEach(finding -> System.out.println(finding.describe()));
    }

    static void relieveTheDisk(Quorate quorate) {
        Reassignments moves = Reassignments.of(quorate)
                .throttle(DataRate.ofMegabytesPerSecond(50))
                .journal(FileJournal.in(Path.of("target/reassignment-journal")));
        ReassignmentPlan plan = moves.plan(ReassignmentGoal.relieveDisks(0.8));
        System.out.println(plan.describe());
        moves.start(plan).await(Duration.ofDays(3)).requireSuccess();
    }

    static void shortenRetention(Quorate quorate) {
        Configs configs = quorate.configs();
        ConfigPlan plan = configs.plan(ConfigUpdate.of(Configs.topic("orders")).set("retention.ms", "86400000"));
        System.out.println(plan.describe());
        configs.apply(plan, Risk.DATA_LOSS).requireSuccess();
    }

    static void restoreTheReplicas(Quorate quorate) {
        Reassignments moves = Reassignments.of(quorate)
                .throttle(DataRate.ofMegabytesPerSecond(50))
                .journal(FileJournal.in(Path.of("target/reassignment-journal")));
        ReassignmentPlan plan = moves.plan(ReassignmentGoal.repairLogDirs());
        System.out.println(plan.describe());
        System.out.println(moves.start(plan).await(Duration.ofDays(3)).describe());
    }

    static void showTheRecord(Quorate quorate) {
        System.out.println(quorate.groups().describeTableOrThrow("billing"));
        var next = RecordQuery.text("orders").partitions(Set.of(0)).fromGroup("billing");
        quorate.records().first(next, 1).records().forEach(System.out::println);
    }

    static void skipTheRecord(Quorate quorate, long offset) {
        ResetRequest skip = ResetRequest.builder("billing", new ResetTarget.Offset(offset + 1))
                .partitions(Set.of(new TopicPartition("orders", 0)))
                .build();
        ResetPlan plan = quorate.groupChanges().plan(skip);
        System.out.println(plan.describe());
        quorate.groupChanges().apply(plan).requireSuccess();
    }
}
