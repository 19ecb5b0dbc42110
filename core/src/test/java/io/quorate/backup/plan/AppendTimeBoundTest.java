// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.plan.SimulatedCluster.Log;
import io.quorate.backup.plan.SimulatedCluster.SimulatedTopic;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.result.Consent;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The source has ten records with the timestamps 95 to 104, and the group has read six of them. */
class AppendTimeBoundTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @ParameterizedTest
    @CsvSource(textBlock = """
                    # type, first timestamp of the copy, its records, first record after the backup, expected offset
                    LogAppendTime, 92, 10, -1, 6
                    LogAppendTime, 92, 20, 10, 6
                    LogAppendTime, 92, 20, 2, 0
                    LogAppendTime, 95, 10, -1, 6
                    LogAppendTime, 97, 10, -1, 4
                    CreateTime, 95, 8, -1, 6
                    """)
    void aGroupResumesNoLaterThanItsLagAllows(String type, long firstTime, int records, long firstLater, long offset) {
        RestorePlan plan = plan(type, firstTime, records, Observed.present(firstLater));

        assertThat(plan.writes())
                .singleElement()
                .isInstanceOfSatisfying(
                        RestoreStep.CommitOffsets.class,
                        step -> assertThat(step.commits())
                                .hasEntrySatisfying(
                                        ORDERS,
                                        commit -> assertThat(commit.offset()).isEqualTo(offset)));
    }

    @Test
    void aFailedLookupCommitsNothing() {
        RestorePlan plan = plan(
                "LogAppendTime",
                92,
                10,
                Observed.unavailable(new Gap(StoredSubjects.parse("orders-0"), Gap.Category.FAILED, "no leader")));

        assertThat(plan.writes()).isEmpty();
        assertThat(plan.describe()).contains("the time of the backup could not be read", "plan again");
    }

    /** Five records came after the backup, but a clock that is behind has stamped them as older. */
    @Test
    void anOffsetBeyondWhatTheGroupHadReadNeedsConsent() {
        RestorePlan refused = plan("LogAppendTime", 90, 15, Observed.present(-1L));

        assertThat(refused.writes()).isEmpty();
        assertThat(refused.requiredConsents()).map(Consent::text).containsExactly("group billing=SKIPPED_RECORDS");
        RestorePlan accepted = plan("LogAppendTime", 90, 15, Observed.present(-1L), refused.requiredConsents());
        assertThat(accepted.facts()).containsKey("offset of group billing in orders-0");
        assertThat(accepted.unverified())
                .singleElement()
                .extracting(Problem::subject)
                .isEqualTo(new Subject.Topic("orders"));
    }

    private static RestorePlan plan(String type, long firstTime, int records, Observed<Long> firstLater) {
        return plan(type, firstTime, records, firstLater, Set.of());
    }

    private static RestorePlan plan(
            String type, long firstTime, int records, Observed<Long> firstLater, Set<Consent> consents) {
        SimulatedCluster source = new SimulatedCluster("source", 1);
        source.billed(6);
        ClusterBackup backup = source.backup();
        SimulatedCluster copy = new SimulatedCluster("copy", 1);
        Log log = new Log(
                0, LongStream.range(firstTime, firstTime + records).boxed().toList());
        copy.topics.put("orders", new SimulatedTopic(Uuid.randomUuid(), List.of(List.of(1)), List.of(log)));
        copy.set(ConfigScope.TOPIC, "orders").put("message.timestamp.type", type);
        RestoreTarget seen = copy.target(backup);
        var byTime = new HashMap<>(seen.byTime());
        byTime.put(new PartitionTime(ORDERS, backup.observedAt()), firstLater);
        return RestorePlanner.plan(
                backup,
                new RestoreTarget(seen.state(), seen.cluster(), seen.logs(), byTime),
                RestoreOptions.builder()
                        .only(Set.of(), Set.of("billing"))
                        .offsets(OffsetRestore.BY_TIMESTAMP)
                        .consent(consents)
                        .build());
    }
}
