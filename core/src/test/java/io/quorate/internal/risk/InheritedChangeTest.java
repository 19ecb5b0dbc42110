// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.risk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InheritedChangeTest {
    private static final Topic TOPIC = Clusters.topic("a", Clusters.partition(0, List.of(1), List.of(1)));

    @Test
    void aTopicThatOverridesTheKeyInheritsNoChange() {
        assertThat(change("retention.ms", inherited("2000"), inherited("1000"), Map.of("retention.ms", own("5000"))))
                .isEmpty();
    }

    @Test
    void twoHiddenValuesMayDiffer() {
        ConfigValue hidden = inherited("[hidden]");

        assertThat(change("retention.ms", hidden, hidden, Map.of())
                        .orElseThrow()
                        .risksDataLoss())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"retention.bytes, true, true", "retention.bytes, false, false", "retention.ms, true, false"})
    void onlyTheSizeLimitOfATieredTopicLimitsTheRemoteSize(String key, String tiered, boolean expected) {
        Map<String, ConfigValue> overrides = Map.of("remote.storage.enable", own(tiered));

        assertThat(change(key, inherited("2000"), inherited("1000"), overrides)
                        .orElseThrow()
                        .limitsRemoteSize())
                .isEqualTo(expected);
    }

    private static Optional<InheritedChange> change(
            String key, ConfigValue before, ConfigValue after, Map<String, ConfigValue> overrides) {
        return InheritedChange.findForKey(
                TOPIC,
                Optional.of(overrides),
                new InheritedChange.Defaults(Map.of(key, before), Map.of(key, after)),
                key);
    }

    private static ConfigValue inherited(String value) {
        return new ConfigValue(value, ConfigValue.Source.DEFAULT);
    }

    private static ConfigValue own(String value) {
        return new ConfigValue(value, ConfigValue.Source.DYNAMIC_TOPIC);
    }
}
