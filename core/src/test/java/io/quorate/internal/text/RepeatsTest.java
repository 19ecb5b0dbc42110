// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.access.AccessPlans;
import io.quorate.access.AccessStep;
import io.quorate.availability.UnsafeReason;
import io.quorate.availability.Verdict;
import io.quorate.cluster.ClusterState;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.ChangeResult;
import io.quorate.result.OperationResult;
import io.quorate.topic.BrokenRule;
import io.quorate.topic.TopicDrift;
import io.quorate.topic.TopicPlans;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicReport;
import io.quorate.topic.TopicStep;
import io.quorate.topic.apply.ReconcileResult;
import io.quorate.topic.apply.StartUpResult;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class RepeatsTest {
    @Test
    void aShortListStaysWhole() {
        List<String> few = many(20, i -> "a-" + i + " is offline.".repeat(50));
        List<String> brief = many(50, i -> "a-" + i + " is offline.");

        assertThat(Repeats.similar(few)).isEqualTo(few);
        assertThat(Repeats.similar(brief)).isEqualTo(brief);
    }

    @Test
    void aRepeatedKindIsCountedAndARareOneKept() {
        assertThat(Repeats.similar(many(
                        100, i -> "a-" + i + (i < 98 ? " lacks " + Text.count(i, "offset") : " is lost"))))
                .containsExactly(
                        "a-0 lacks 0 offsets [97 more like this: a-1, a-2, a-3, a-4, a-5, ...]",
                        "a-98 is lost",
                        "a-99 is lost");
    }

    @Test
    void sentencesWithoutANameAreMergedOnlyIfEqual() {
        assertThat(Repeats.similar(many(60, i -> "Broker " + i + " is full."))).hasSize(60);
        assertThat(Repeats.similar(many(60, _ -> "No."))).containsExactly("No. [59 more like this]");
    }

    @Test
    void aRefusedRestartHasEachKindOfReasonOnce() {
        Verdict verdict = new Verdict.Unsafe(many(
                2001,
                i -> i == 2000
                        ? new UnsafeReason.NodeDown(4)
                        : new UnsafeReason.PartitionOffline(new TopicPartition("t" + i, 0), List.of(i % 3))));

        assertThat(verdict.describe())
                .hasLineCount(3)
                .containsOnlyOnce("Raise its")
                .contains("1999 more", "node 4");
    }

    @Test
    void aStepWithAnotherValueIsNeverHidden() {
        var plan = TopicPlans.of(
                "c",
                many(100, i -> new TopicStep.Create("t" + i, 1, 3, Map.of("retention.ms", i == 70 ? "1" : "9000"), 0)),
                List.of());

        assertThat(plan.describe()).hasLineCount(2).contains("t70", "retention.ms=1}");
        assertThat(plan.toJson()).contains("create topic t99");
    }

    @Test
    void anAclForAnotherPrincipalOrForAllTopicsIsNeverHidden() {
        List<AccessStep> steps = many(
                100,
                i -> new AccessStep.CreateAcl(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, i == 70 ? "*" : "t" + i, PatternType.LITERAL),
                        new AccessControlEntry(
                                i == 80 ? "User:u2" : "User:u1", "*", AclOperation.READ, AclPermissionType.ALLOW))));

        assertThat(AccessPlans.of("c", steps, List.of()).describe())
                .hasLineCount(3)
                .contains(steps.get(70).describe(), steps.get(80).describe());
    }

    @Test
    void aResultThatHasOnlyTextKeepsItWhole() {
        var result = OperationResult.allOf(many(
                100,
                i -> ChangeResult.notMade(
                        "Not done: group g" + i + ": denied",
                        Reason.of(Problem.Kind.DENIED, new Subject.Group("g" + i), "denied"))));

        assertThat(result.toJson()).contains("g99");
        assertThatThrownBy(result::requireSuccess).message().hasLineCount(1).contains("99 more");
    }

    @Test
    void aFailedStartNamesItsOwnTopicFirst() {
        TopicPolicy own = TopicPolicy.named("shop").partitions(1).build();
        var report = new TopicReport(
                ClusterState.builder("c", Instant.EPOCH).build(),
                many(
                        2001,
                        i -> i == 2000
                                ? new TopicDrift.Missing(own, 0)
                                : new TopicDrift.RuleBroken(
                                        "other" + i,
                                        BrokenRule.CO_PARTITIONING,
                                        "",
                                        "too few replicas",
                                        "add some",
                                        List.of())),
                2001,
                Map.of());
        var result = StartUpResult.of(
                TopicPolicies.builder().topic(own).build(),
                new ReconcileResult(report, TopicPlans.of("c", List.of(), List.of()), List.of(), report));

        assertThat(List.of(
                        report.describe(),
                        result.describe(),
                        result.failingOn(_ -> true).describe()))
                .allSatisfy(text -> assertThat(text)
                        .hasSizeLessThan(1000)
                        .containsSubsequence("shop", "does not exist", "other0", "1999 more"));
    }

    private static <T> List<T> many(int count, IntFunction<T> element) {
        return IntStream.range(0, count).mapToObj(element).toList();
    }
}
