// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.access.AccessChanges;
import io.quorate.access.AccessDrift;
import io.quorate.access.AccessPlans;
import io.quorate.access.AccessReport;
import io.quorate.access.AccessState;
import io.quorate.access.AccessStep;
import io.quorate.access.apply.AccessResult;
import io.quorate.architecture.HostileNames;
import io.quorate.backup.AccessBackup;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.execute.RestoreResult;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestorePlans;
import io.quorate.backup.plan.RestoreStep;
import io.quorate.cluster.ClusterReadException;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.election.UncleanElections;
import io.quorate.group.CommittedOffset;
import io.quorate.group.OffsetChange;
import io.quorate.group.ResetPlan;
import io.quorate.group.ResetPlans;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetResult;
import io.quorate.group.ResetTarget;
import io.quorate.group.transaction.OpenTransaction;
import io.quorate.group.transaction.TransactionPlans;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.ChangeResult;
import io.quorate.result.OperationFailedException;
import io.quorate.result.OperationResult;
import io.quorate.result.Plan;
import io.quorate.result.PlanChangedException;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicDrift;
import io.quorate.topic.TopicPlans;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicReport;
import io.quorate.topic.TopicStep;
import io.quorate.topic.apply.Deletions;
import io.quorate.topic.apply.ReconcileResult;
import io.quorate.topic.apply.RecordDeletionPlan.AffectedGroup;
import io.quorate.topic.apply.StartUpResult;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Adds the plans, and the results and exceptions around them, which are not records or cannot be made up. */
class HostileNamesTest extends HostileNames {
    private static final ClusterState STATE = Clusters.healthy(3, 1);
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    @Test
    void noPlanOrResultLetsANameForgeItsText() {
        Map<String, String> ordinary = texts(ORDINARY);
        Map<String, String> hostile = texts(HOSTILE);

        assertThat(ordinary)
                .allSatisfy((kind, text) -> assertThat(text).as(kind).contains(ORDINARY));
        assertThat(ordinary.keySet())
                .filteredOn(kind -> isForged(ordinary.getOrDefault(kind, ""), hostile.getOrDefault(kind, "")))
                .isEmpty();
    }

    @Test
    void whatWouldBeInvisibleIsShownAsAnEscape() {
        assertThat(reset(HOSTILE).describe()).startsWith("group a\\u000ab\\u000d\\u001b[8m\\u009b\\u2028\\u202e\n");
    }

    @Test
    void factsKeepTheNameAsItIs() {
        for (Plan plan : List.of(reset(HOSTILE), restore(HOSTILE), access(HOSTILE))) {
            assertThat(plan.facts().toString()).contains(HOSTILE).doesNotContain("\\u000a");
        }
    }

    private static Map<String, String> texts(String name) {
        Map<String, String> texts = new TreeMap<>();
        Subject group = new Subject.Group(name);
        Reason reason = Reason.needsConsent(group, "group " + name + " loses records");
        Gap gap = new Gap(group, Gap.Category.DENIED, "may not describe " + name);
        texts.put("problem", reason.message());
        texts.put("failed read", String.valueOf(new ClusterReadException(gap, null).getMessage()));
        OperationResult failure = OperationResult.allOf(List.of(ChangeResult.notMade("Not done: " + group, gap)));
        texts.put("result", failure.describe());
        texts.put("failed result", String.valueOf(new OperationFailedException(failure).getMessage()));
        texts.put(
                "changed plan",
                String.valueOf(catchThrowableOfType(
                                PlanChangedException.class,
                                () -> reset(name).requireSameAs(reset("shop").toJson()))
                        .getMessage()));

        List<AffectedGroup> readers = List.of(new AffectedGroup(name, PARTITION, OptionalLong.of(0), 5, true));
        texts.put("purge", Deletions.ofRecords(List.of(), readers).describe());
        texts.put("topic deletion", Deletions.ofTopic(readers).describe());
        texts.put("reset", reset(name).describe());
        texts.put("reset result", new ResetResult(reset(name), List.of(), List.of()).describe());
        texts.put("restore", restore(name).describe());
        texts.put("restore result", new RestoreResult(restore(name), List.of(), List.of(reason)).describe());
        texts.put("election", UncleanElections.of(name, Map.of(PARTITION, 5L)).describe());
        OpenTransaction open = new OpenTransaction(
                PARTITION,
                new OpenTransaction.Writer(1, 0, 0, Optional.of(name)),
                OpenTransaction.Standing.ONGOING,
                5,
                Instant.EPOCH,
                Set.of(name));
        texts.put("transaction", open.describe(Instant.EPOCH));
        texts.put("abort", TransactionPlans.of(List.of(open)).describe());

        AccessReport rights = new AccessReport(
                new AccessState("c", AccessBackup.notAsked(), AccessState.WithoutAcls.DENIED), List.of(right(name)));
        texts.put("access remedy", right(name).remedy());
        texts.put("access report", rights.describe());
        texts.put("access plan", access(name).describe());
        texts.put("access result", new AccessResult(rights, access(name), List.of(), rights).describe());

        TopicDrift drift = new TopicDrift.Config(
                "orders",
                "vendor.mode",
                "plain",
                new ConfigValue(name, ConfigValue.Source.DYNAMIC_TOPIC),
                Risk.DATA_LOSS,
                "replaces " + name);
        TopicReport report = new TopicReport(STATE, List.of(drift), 1, Map.of());
        TopicChanges changes = TopicPlans.of(
                "c",
                List.of(new TopicStep.Create("payments", 1, 3, Map.of("vendor.mode", name), 0)),
                List.of(new TopicChanges.LeftOut(drift, reason)));
        ReconcileResult result = new ReconcileResult(report, changes, List.of(), report);
        TopicPolicies policies = TopicPolicies.builder()
                .topic(TopicPolicy.named("orders").partitions(1).build())
                .build();
        texts.put("topic report", report.describe());
        texts.put("topic plan", changes.describe());
        texts.put("explained topic plan", changes.explain(report).describe());
        texts.put("topic result", result.describe());
        texts.put("start-up", StartUpResult.of(policies, result).describe());
        return texts;
    }

    private static ResetPlan reset(String group) {
        return ResetPlans.of(
                ResetRequest.builder(group, new ResetTarget.Latest()).build(),
                List.of(new OffsetChange(PARTITION, OptionalLong.of(0), 1, 0, 1)),
                List.of(),
                List.of("a note on " + group));
    }

    private static RestorePlan restore(String name) {
        return RestorePlans.of(
                ClusterBackup.of(STATE, Observed.present(Map.of())),
                "c",
                RestoreOptions.defaults(),
                List.of(
                        new RestoreStep.CreateAcl(acl(name)),
                        new RestoreStep.CommitOffsets(
                                name,
                                Map.of(PARTITION, new CommittedOffset(5, Optional.empty(), "")),
                                Map.of(),
                                GroupType.CLASSIC.toString())),
                List.of("group " + name));
    }

    private static AccessDrift right(String name) {
        return new AccessDrift(
                AccessDrift.Kind.UNDECLARED_RIGHT,
                "User:" + name,
                "may use group " + name,
                "remove it from " + name,
                List.of(new AccessStep.RemoveAcl(acl(name))));
    }

    private static AccessChanges access(String name) {
        return AccessPlans.of(
                "c",
                List.of(new AccessStep.CreateAcl(acl(name))),
                List.of(new AccessChanges.LeftOut(
                        right(name),
                        AccessChanges.LeftOut.Obstacle.CONSENT,
                        right(name).toProblem().withMessage("needs consent"))));
    }
}
