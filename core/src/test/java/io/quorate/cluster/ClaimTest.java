// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClaimTest {
    private static final Instant EXPIRES = Instant.parse("2026-11-20T12:00:30.250Z");
    private static final Claim CLUSTER = on();
    private static final Claim HEALER = on(1).forRole("healer");

    private static Claim on(Integer... nodes) {
        return Claim.on(Set.of(nodes), "storage team", "new disks", EXPIRES).withId("c1");
    }

    @Test
    void aClaimCoversItsNodesOrTheClusterAndARoleCoversNone() {
        assertThat(on(1, 2).covers(2)).isTrue();
        assertThat(on(1, 2).covers(3)).isFalse();
        assertThat(CLUSTER.covers(3)).isTrue();
        assertThat(HEALER.covers(1)).isFalse();
    }

    @Test
    void claimsOverlapInACommonNodeOrRole() {
        assertOverlap(on(1, 2), on(2, 3), true);
        assertOverlap(on(1, 2), on(3), false);
        assertOverlap(CLUSTER, on(3), true);
        assertOverlap(CLUSTER, CLUSTER, true);
        assertOverlap(HEALER, HEALER.withId("c2"), true);
        assertOverlap(HEALER, CLUSTER.forRole("balancer"), false);
        assertOverlap(HEALER, CLUSTER, false);
    }

    private static void assertOverlap(Claim one, Claim other, boolean expected) {
        assertThat(one.overlaps(other)).as("%s with %s", one, other).isEqualTo(expected);
        assertThat(other.overlaps(one)).as("%s with %s", other, one).isEqualTo(expected);
    }

    @Test
    void theDescriptionNamesHolderPurposeExpiryAndId() {
        assertThat(on(3).describe())
                .isEqualTo(
                        "storage team holds node 3 for \"new disks\" until 2026-11-20T12:00:30Z unless renewed (claim c1)");
        assertThat(CLUSTER.subject()).isEqualTo("the cluster");
        assertThat(HEALER.subject()).isEqualTo("role healer");
    }

    @Test
    void claimsAreValues() {
        assertThat(on(1, 2))
                .isEqualTo(on(2, 1))
                .hasSameHashCodeAs(on(2, 1))
                .isNotEqualTo(on(1))
                .isNotEqualTo("c1");
    }

    @Test
    void aClusterThatHasNotOptedInHasNoClaims() {
        ClusterState state = Clusters.healthy(3, 2);

        assertThat(state.usesClaims()).isFalse();
        assertThat(state.claims()).isEqualTo(Observed.present(List.of()));
        assertThat(state.describe()).doesNotContain("claims");
    }

    @Test
    void claimsThatWereNotReadAreUnknownRatherThanAbsent() {
        ClusterState hidden = Clusters.healthy(3, 2).toBuilder()
                .topicVisibility(TopicVisibility.partial(Set.of(Claim.TOPIC)))
                .build();

        assertThat(optedIn().claims().gaps()).extracting(Gap::category).containsExactly(Gap.Category.UNSUPPORTED);
        assertThat(hidden.usesClaims()).isTrue();
        assertThat(hidden.claims().gaps()).extracting(Gap::category).containsExactly(Gap.Category.DENIED);
    }

    @Test
    void claimsAreUnknownIfTheirTopicCouldNotBeRead() {
        ClusterState.Builder state = Clusters.healthy(3, 2).toBuilder();
        Gap own = new Gap(Gap.topicSubject(Claim.TOPIC), Gap.Category.UNREACHABLE, "timed out");
        Gap other = new Gap(Gap.topicSubject("orders"), Gap.Category.UNREACHABLE, "timed out");

        assertThat(state.topics(Observed.unavailable(other)).build().claims().value())
                .isEmpty();
        assertThat(state.topics(Observed.of(Map.of(), List.of(own)))
                        .build()
                        .claims()
                        .value())
                .isEmpty();
        assertThat(state.topics(Observed.of(Map.of(), List.of(other)))
                        .build()
                        .claims()
                        .value())
                .contains(List.of());
    }

    @Test
    void theStateShowsClaimsThatWereRead() {
        ClusterState none =
                optedIn().toBuilder().claims(Observed.present(List.of())).build();
        ClusterState one =
                none.toBuilder().claims(Observed.present(List.of(on(3)))).build();

        assertThat(none.describe()).contains("claims: none");
        assertThat(one.describe()).contains("claims: " + on(3).describe());
        assertThat(one.toJson()).contains("storage team", "new disks", EXPIRES.toString());
    }

    private static ClusterState optedIn() {
        List<Integer> all = List.of(1, 2, 3);
        return Clusters.healthy(3, 2, Clusters.topic(Claim.TOPIC, Clusters.partition(0, all, all)));
    }
}
