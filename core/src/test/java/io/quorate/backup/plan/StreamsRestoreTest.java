// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.plan.SimulatedCluster.SimulatedTopic;
import io.quorate.result.Consent;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamsRestoreTest {
    @ParameterizedTest
    @CsvSource({
        "copy, 6, billing-counts-changelog, true",
        "copy, 10, billing-counts-changelog, true",
        "source, 6, billing-counts-changelog, false",
        "copy, 6, billing-keys-repartition, false",
        "copy, 6, shop-counts-changelog, false"
    })
    void asksForConsentOnlyForAGroupWithStateThatIsRestoredByTime(
            String cluster, long offset, String topic, boolean warns) {
        SimulatedCluster source = new SimulatedCluster("source", 1);
        source.billed(offset);
        source.topics.put(topic, SimulatedTopic.of(List.of(List.of(1))));
        SimulatedCluster target = new SimulatedCluster(cluster, 1);
        target.topics.putAll(source.topics);

        RestoreOptions.Builder options =
                RestoreOptions.builder().only(Set.of(), Set.of("billing")).offsets(OffsetRestore.BY_TIMESTAMP);
        RestorePlan unasked = target.plan(source.backup(), options.build());
        RestorePlan plan = target.plan(
                source.backup(), options.consent(unasked.requiredConsents()).build());

        assertThat(unasked.writes()).hasSize(warns ? 0 : 1);
        assertThat(unasked.requiredConsents())
                .map(Consent::text)
                .isEqualTo(warns ? List.of("group billing=PRODUCER_BREAK") : List.of());
        assertThat(plan.writes()).hasSize(1);
        assertThat(plan.describe().contains("may count them twice")).isEqualTo(warns);
    }
}
