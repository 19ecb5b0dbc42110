// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.GroupBackup;
import io.quorate.backup.OffsetBackup;
import io.quorate.backup.TopicBackup;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.CommittedOffset;
import io.quorate.group.GroupPhase;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class RestoreSelectionTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition OTHER = new TopicPartition("other", 0);

    private final TopicBackup topic = new TopicBackup(Uuid.ZERO_UUID, List.of(List.of(1)));
    private final OffsetBackup offset = OffsetBackup.of(new CommittedOffset(1, Optional.empty(), ""));
    private final GroupBackup ofBoth = group(Map.of(ORDERS, offset, OTHER, offset));
    private final ClusterBackup backup = ClusterBackup.builder("cluster", Instant.EPOCH)
            .topics(Observed.of(
                    Map.of("orders", topic, "other", topic),
                    List.of(new Gap(Gap.topicSubject("secret"), Gap.Category.DENIED, "denied"))))
            .configs(ConfigScope.BROKER, Observed.present(Map.of("1", ConfigBackup.of(Map.of("num.io.threads", "9")))))
            .groups(Observed.present(
                    Map.of("named", ofBoth, "reader", ofBoth, "bystander", group(Map.of(OTHER, offset)))))
            .build();
    private final RestoreSelection selection = new RestoreSelection(Set.of("orders"), Set.of("named"));

    private static GroupBackup group(Map<TopicPartition, OffsetBackup> offsets) {
        return new GroupBackup("Classic", GroupPhase.EMPTY, Observed.present(offsets));
    }

    @Test
    void selectsTheOffsetsWhoseTopicOrGroupIsNamed() {
        assertThat(selection.selectFrom(backup, RestoreSection.OFFSETS).groups().orElse(Map.of()))
                .isEqualTo(Map.of("named", ofBoth, "reader", group(Map.of(ORDERS, offset))));
    }

    @Test
    void leavesOutBrokersAndOtherTopicsWithTheirGaps() {
        ClusterBackup selected = selection.selectFrom(backup, RestoreSection.CONFIGS);

        assertThat(selected.topics()).isEqualTo(Observed.present(Map.of("orders", topic)));
        assertThat(selected.configs(ConfigScope.BROKER).value()).contains(Map.of());
        assertThat(selected.configs(ConfigScope.TOPIC).isComplete()).isFalse();
    }

    @Test
    void refusesANameThatIsNotInTheBackup() {
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        new RestoreSelection(Set.of("ordres"), Set.of()).selectFrom(backup, RestoreSection.TOPICS))
                .withMessageContaining("topic ordres: not in the partial backup");
    }
}
