// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StreamsApplicationsTest {
    private final StreamsApplications streams = new StreamsApplications(
            Set.of("shop", "shop-eu", "shop-eu-counts", "audit", "filter"),
            List.of("shop-eu-counts-changelog", "audit-changelog", "filter-output", "gone-a-changelog", "-changelog"));

    @Test
    void anApplicationDependsOnItsInputAndItsInternalTopics() {
        assertThat(streams.warningsForAddedPartitions("clicks", List.of("shop", "shop-eu")))
                .singleElement()
                .asString()
                .contains("application shop-eu (internal topic shop-eu-counts-changelog)");
        assertThat(streams.warningsForDeletion("shop-eu-counts-changelog", List.of()))
                .hasSize(1);
    }

    @Test
    void groupsWithoutInternalTopicsOfTheirOwnAreNotNamed() {
        assertThat(streams.warningsForAddedPartitions("clicks", List.of("shop", "shop-eu-counts", "audit", "filter")))
                .isEmpty();
        assertThat(streams.warningsForDeletion("gone-a-changelog", List.of())).isEmpty();
    }
}
