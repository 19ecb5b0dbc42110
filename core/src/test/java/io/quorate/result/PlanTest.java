// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.access.AccessPlans;
import io.quorate.access.AccessStep;
import io.quorate.architecture.Golden;
import io.quorate.architecture.JsonEdits;
import io.quorate.group.OffsetChange;
import io.quorate.group.ResetPlans;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetTarget;
import io.quorate.group.transaction.OpenTransaction;
import io.quorate.group.transaction.TransactionPlans;
import io.quorate.policy.PolicyChanges;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicPlans;
import io.quorate.topic.TopicStep;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PlanTest {
    private static final Uuid ID = new Uuid(1, 2);

    private static TopicChanges growing(int from) {
        return TopicPlans.of("cluster", List.of(new TopicStep.GrowPartitions("orders", ID, from, 12)), List.of());
    }

    /** The digest is that of {@code sha256sum} for the text in the comment. Changing it refuses every plan that users have approved. */
    @Test
    void theFingerprintIsTheSameInEveryRelease() {
        // 7:cluster7:cluster18:id of topic orders22:AAAAAAAAAAEAAAAAAAAAAg26:partitions of topic orders7:6 ->
        // 124:plan6:topics
        assertThat(growing(6).fingerprint())
                .isEqualTo("0c0527b10c4f48d3635e8a7549dca111c82f2d32cb5dce171d4155f68d5048c3");
    }

    @Test
    void theWordsOfFactsAreAStoredFormat() {
        var acl = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.PREFIXED),
                new AccessControlEntry("User:shop", "*", AclOperation.READ, AclPermissionType.ALLOW));
        TopicPartition orders = new TopicPartition("orders", 0);
        var topics = TopicPlans.of(
                "cluster",
                List.of(
                        new TopicStep.Create("new", 3, 2, Map.of("retention.ms", "1"), 0),
                        new TopicStep.ChangeReplicationFactor("orders", ID, new TreeMap<>(Map.of(1, 6)), 3),
                        new TopicStep.AlterConfigs(
                                "orders", ID, Map.of("a", "2"), Set.of("b"), Map.of("a", "1", "b", "5"), Map.of())),
                List.of());
        var access = AccessPlans.of(
                "cluster",
                List.of(
                        new AccessStep.RemoveAcl(acl),
                        new AccessStep.ChangeLimit(
                                Map.of("user", Optional.empty(), "client-id", Optional.of("shop")),
                                "request_percentage",
                                Optional.of(0.002),
                                Optional.of(2e22))),
                List.of());
        var reset = ResetPlans.of(
                ResetRequest.builder("billing", new ResetTarget.Latest()).build(),
                List.of(new OffsetChange(orders, OptionalLong.empty(), 9, 0, 9)),
                List.of(),
                List.of());
        var abort = TransactionPlans.of(List.of(new OpenTransaction(
                orders,
                new OpenTransaction.Writer(7, 1, 0, Optional.empty()),
                OpenTransaction.Standing.HANGING,
                4,
                Instant.EPOCH,
                Set.of())));

        Golden.assertGolden(
                "plan-facts",
                Stream.<Plan>of(PolicyChanges.of(topics, access), reset, abort)
                        .flatMap(plan -> plan.facts().entrySet().stream())
                        .map(fact -> (fact.getKey() + ": " + fact.getValue()).strip())
                        .collect(Collectors.joining("\n")));
    }

    @Test
    void anotherPlanSaysWhatDiffers() {
        growing(6).requireSameAs(growing(6).toJson());

        assertThatThrownBy(() -> growing(8).requireSameAs(growing(6).toJson()))
                .isInstanceOfSatisfying(
                        PlanChangedException.class,
                        e -> assertThat(e.changes())
                                .containsExactly("partitions of topic orders: approved 6 -> 12, now 8 -> 12"));
    }

    @Test
    void editedCutOrForeignJsonIsRefused() {
        String json = growing(6).toJson();
        for (String wrong : List.of(
                json.replace("6 -> 12", "8 -> 12"), json.substring(0, json.length() / 2), "", "[]", "{}", "null")) {
            assertThatThrownBy(() -> growing(8).requireSameAs(wrong))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageStartingWith("Could not read the stored plan");
        }
    }

    @Test
    void aTicketMayBeReformattedAndHaveAByteOrderMarkButNotBeEdited() {
        assertThat(JsonEdits.unnoticed(growing(6).toJson(), growing(6)::requireSameAs))
                .containsOnly("steps", "leftOut", "typedProblems", "checksums");
        assertThatThrownBy(() -> growing(6).requireSameAs(growing(6).toJson().replace("checksums", "gone")))
                .hasMessageContaining("checksums: removed");
        assertThatThrownBy(() -> growing(6).requireSameAs(growing(6).toJson().repeat(2)))
                .hasMessageContaining("after the end");
    }

    @Test
    @Tag("sweep")
    void theSizeOfAPlanIsNoLimit() {
        List<TopicStep> steps = IntStream.range(0, 130_000)
                .<TopicStep>mapToObj(i -> new TopicStep.GrowPartitions("t" + i, ID, 1, 2))
                .toList();
        TopicChanges plan = TopicPlans.of("cluster", steps, List.of());

        assertThatCode(() -> plan.requireSameAs(plan.toJson())).doesNotThrowAnyException();
    }
}
