// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.GroupBackup;
import io.quorate.backup.TopicBackup;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.GroupPhase;
import io.quorate.problem.Subject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class DeletedTopicsTest {
    private final Gap ofConfigs = new Gap(Gap.topicConfigsSubject("tmp-1"), Gap.Category.VANISHED, "not found");
    private final Gap ofLog = new Gap(
            new Subject.Part("end offset", new Subject.Partition(new TopicPartition("tmp-1", 0))),
            Gap.Category.UNREACHABLE,
            "timed out");
    private final Gap denied = new Gap(
            new Subject.Part("end offset", new Subject.Partition(new TopicPartition("secret", 0))),
            Gap.Category.DENIED,
            "denied");
    private final Gap ofGroup =
            new Gap(new Subject.Part("offsets", new Subject.Group("app-1")), Gap.Category.UNREACHABLE, "timed out");
    private final TopicBackup topic = new TopicBackup(Uuid.ZERO_UUID, List.of(List.of(1)));
    private final ClusterBackup backup = ClusterBackup.builder("cluster", Instant.EPOCH)
            .topics(Observed.present(Map.of("tmp-1", topic, "read", topic)))
            .configs(ConfigScope.TOPIC, Observed.of(Map.of("read", ConfigBackup.NONE), List.of(ofConfigs)))
            .groups(Observed.present(Map.of(
                    "app-1",
                    new GroupBackup(
                            "Classic", GroupPhase.EMPTY, Observed.of(Map.of(), List.of(ofLog, denied, ofGroup))))))
            .build();

    @Test
    void dropsOnlyTheGapsOfDeletedTopicsAndKeepsWhatCanBeRestored() {
        ClusterBackup resolved = DeletedTopics.resolve(backup, () -> Observed.present(Set.of()));

        assertThat(resolved.gaps()).contains(denied, ofGroup).doesNotContain(ofConfigs, ofLog);
        assertThat(resolved.topics().orElse(Map.of())).containsOnlyKeys("read");
    }

    @Test
    void keepsTheGapsOfATopicThatMayStillExist() {
        assertThat(DeletedTopics.resolve(backup, () -> Observed.present(Set.of("tmp-1"))))
                .isEqualTo(backup);
        assertThat(DeletedTopics.resolve(backup, () -> Observed.unavailable(denied)))
                .isEqualTo(backup);
    }
}
