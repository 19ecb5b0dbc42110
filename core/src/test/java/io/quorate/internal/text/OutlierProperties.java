// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.access.AccessChanges;
import io.quorate.access.AccessDrift;
import io.quorate.access.AccessPlans;
import io.quorate.access.AccessReport;
import io.quorate.access.AccessState;
import io.quorate.access.AccessStep;
import io.quorate.backup.AccessBackup;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.plan.RestoreItem;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlans;
import io.quorate.backup.plan.RestoreStep;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.config.ConfigPlans;
import io.quorate.election.UncleanElections;
import io.quorate.group.CommittedOffset;
import io.quorate.group.OffsetChange;
import io.quorate.group.ResetPlans;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetTarget;
import io.quorate.group.transaction.OpenTransaction;
import io.quorate.group.transaction.TransactionPlans;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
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
import io.quorate.topic.apply.RecordDeletionPlan.Cut;
import io.quorate.topic.apply.StartUpResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

/** The text that a person approves shows an entry that differs from the rest, and stays short if none does. */
class OutlierProperties {
    private static final ClusterState STATE = Clusters.healthy(3, 1);

    private record Entry(String name, long value) {
        TopicPartition partition() {
            return new TopicPartition(name, 0);
        }

        TopicDrift retention() {
            return new TopicDrift.Config(
                    name,
                    "retention.ms",
                    "" + value,
                    new ConfigValue("99999999", ConfigValue.Source.DYNAMIC_TOPIC),
                    Risk.DATA_LOSS,
                    "deletes older records");
        }

        AclBinding acl() {
            return new AclBinding(
                    new ResourcePattern(ResourceType.TOPIC, name, PatternType.LITERAL),
                    new AccessControlEntry("User:u" + value, "*", AclOperation.ALL, AclPermissionType.ALLOW));
        }

        AccessDrift quota() {
            return new AccessDrift(
                    AccessDrift.Kind.HIGH_LIMIT, name, "expected a limit of " + value, "lower it", List.of());
        }

        AccessDrift right() {
            return new AccessDrift(
                    AccessDrift.Kind.UNDECLARED_RIGHT,
                    "User:u" + value,
                    "may use topic " + name,
                    "remove it",
                    List.of(new AccessStep.RemoveAcl(acl())));
        }

        AffectedGroup group(int partition) {
            return new AffectedGroup(name, new TopicPartition("orders", partition), OptionalLong.of(0), value, true);
        }

        RestoreItem config() {
            return new RestoreItem.OfConfigs(ConfigScope.TOPIC, name, Optional.of("retention.ms"));
        }
    }

    @Property(tries = 100)
    void anOutlierIsShownWithItsNameAndValue(
            @ForAll @IntRange(max = 59) int place, @ForAll @IntRange(min = 1000, max = 9999) int value) {
        List<Entry> entries = equal(60);
        Entry outlier = new Entry(entries.get(place).name(), 10L * value + 1);
        entries.set(place, outlier);

        Map<String, String> hiding = texts(entries);
        hiding.values().removeIf(text -> text.contains(outlier.name()) && text.contains("" + outlier.value()));

        assertThat(hiding.keySet()).isEmpty();
    }

    @Test
    void twoThousandEqualEntriesStayShort() {
        texts(equal(2000)).forEach((kind, text) -> assertThat(text).as(kind).hasSizeLessThan(1500));
    }

    @Test
    void aGroupIsShownWithItsWorstPartitionAndItsTotal() {
        List<AffectedGroup> groups = IntStream.range(0, 30)
                .boxed()
                .flatMap(i ->
                        Stream.of(new Entry("audit", 1).group(i), new Entry("warehouse", i == 17 ? 437 : 2).group(i)))
                .toList();

        assertThat(Deletions.ofRecords(List.of(), groups).describe())
                .contains(
                        "group warehouse loses 437 unread offsets of orders-17",
                        "495 in total for warehouse",
                        "30 in total for audit");
    }

    @Test
    void aResetNamesASmallTopicBehindALargeOne() {
        List<OffsetChange> changes = IntStream.range(0, 53)
                .mapToObj(i -> new OffsetChange(
                        new TopicPartition(i < 50 ? "clicks" : "payments", i % 50), OptionalLong.of(0), 1, 0, 1))
                .toList();

        assertThat(reset(changes)).contains("50 in total for clicks", "3 in total for payments");
    }

    private static List<Entry> equal(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Entry("name" + (1000 + i), 50_000))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static Map<String, String> texts(List<Entry> all) {
        Map<String, String> texts = new TreeMap<>();
        TopicReport report = new TopicReport(STATE, each(all, Entry::retention), all.size(), Map.of());
        TopicChanges waiting = TopicPlans.of(
                "c",
                List.of(),
                each(
                        all,
                        one -> new TopicChanges.LeftOut(
                                one.retention(), Reason.needsConsent(new Subject.Cluster(), "needs consent"))));
        ReconcileResult result = new ReconcileResult(report, waiting, List.of(), report);
        texts.put(
                "topic steps",
                TopicPlans.of(
                                "c",
                                each(all, one -> new TopicStep.Create(one.name(), (int) one.value(), 3, Map.of(), 0)),
                                List.of())
                        .describe());
        texts.put("topic changes without consent", waiting.describe());
        texts.put("topic report", report.describe());
        texts.put("plan report", waiting.explain(report).describe());
        texts.put("topic result", result.describe());
        texts.put(
                "start-up",
                StartUpResult.of(
                                TopicPolicies.builder()
                                        .topic(TopicPolicy.named("shop")
                                                .partitions(1)
                                                .build())
                                        .build(),
                                result)
                        .describe());
        texts.put(
                "ACL steps",
                AccessPlans.of("c", each(all, one -> new AccessStep.CreateAcl(one.acl())), List.of())
                        .describe());
        texts.put("ACLs without consent", access(each(all, Entry::right)));
        texts.put("quotas without consent", access(each(all, Entry::quota)));
        texts.put(
                "access report",
                new AccessReport(
                                new AccessState("c", AccessBackup.notAsked(), AccessState.WithoutAcls.DENIED),
                                each(all, Entry::quota))
                        .describe());
        texts.put(
                "configs",
                ConfigPlans.shortening(all.stream().collect(Collectors.toMap(Entry::name, Entry::value)))
                        .describe());
        texts.put(
                "purged topics",
                Deletions.ofRecords(each(all, one -> new Cut(one.partition(), one.value(), 0, one.value())), List.of())
                        .describe());
        texts.put(
                "groups of a purge",
                Deletions.ofRecords(List.of(), each(all, one -> one.group(0))).describe());
        texts.put(
                "topic deletion",
                Deletions.ofTopic(each(all, one -> one.group(0))).describe());
        texts.put(
                "reset",
                reset(each(
                        all,
                        one -> new OffsetChange(one.partition(), OptionalLong.of(0), one.value(), 0, one.value()))));
        texts.put(
                "election",
                UncleanElections.of(all.stream().collect(Collectors.toMap(Entry::partition, Entry::value)))
                        .describe());
        texts.put(
                "abort",
                TransactionPlans.of(each(
                                all,
                                one -> new OpenTransaction(
                                        one.partition(),
                                        new OpenTransaction.Writer(one.value(), 0, 0, Optional.empty()),
                                        OpenTransaction.Standing.HANGING,
                                        5,
                                        Instant.EPOCH,
                                        Set.of())))
                        .describe());
        texts.put("restored ACLs", restore(each(all, one -> new RestoreStep.CreateAcl(one.acl()))));
        texts.put(
                "restored offsets",
                restore(each(
                        all,
                        one -> new RestoreStep.CommitOffsets(
                                one.name(),
                                Map.of(
                                        new TopicPartition("orders", 0),
                                        new CommittedOffset(one.value(), Optional.empty(), "")),
                                Map.of(),
                                GroupType.CLASSIC.toString()))));
        texts.put(
                "restore without consent",
                restore(each(
                        all,
                        one -> new RestoreStep.Refused(
                                one.config(),
                                Reason.needsConsent(one.config().subject(), "would become " + one.value()),
                                "consent for " + one.name()))));
        return texts;
    }

    private static String access(List<AccessDrift> drifts) {
        return AccessPlans.of(
                        "c",
                        List.of(),
                        drifts.stream()
                                .map(drift -> new AccessChanges.LeftOut(
                                        drift,
                                        AccessChanges.LeftOut.Obstacle.CONSENT,
                                        drift.toProblem().withMessage("needs consent")))
                                .toList())
                .describe();
    }

    private static String reset(List<OffsetChange> changes) {
        return ResetPlans.of(
                        ResetRequest.builder("shop", new ResetTarget.Latest()).build(), changes, List.of(), List.of())
                .describe();
    }

    private static String restore(List<RestoreStep> steps) {
        return RestorePlans.of(
                        ClusterBackup.of(STATE, Observed.present(Map.of())),
                        "c",
                        RestoreOptions.defaults(),
                        steps,
                        List.of())
                .describe();
    }

    private static <T> List<T> each(List<Entry> entries, Function<Entry, T> part) {
        return entries.stream().map(part).toList();
    }
}
