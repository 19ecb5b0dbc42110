// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TopicVisibility;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class InternalTopicsUncreatableTest {
    private static final String ID = "internal-topics-uncreatable";
    private static final String OFFSETS = "offsets.topic.replication.factor";
    private static final String TRANSACTIONS = "transaction.state.log.replication.factor";

    private static ConfigSet factors(int offsets, int transactions) {
        return Seen.configs(
                ConfigValue.Source.STATIC_BROKER, Map.of(OFFSETS, "" + offsets, TRANSACTIONS, "" + transactions));
    }

    private static ClusterState.Builder threeBrokers(ConfigSet configs) {
        return Seen.healthy().toBuilder().brokerConfigs(Observed.present(Map.of(1, configs, 2, configs, 3, configs)));
    }

    @Test
    void onlyTheSettingThatExceedsTheBrokersIsNamedAndTheClusterStaysHealthy() {
        ClusterHealth withoutGroups = Seen.check(threeBrokers(factors(4, 3)));
        ClusterHealth withoutTransactions = Seen.check(threeBrokers(factors(3, 4)));

        assertThat(withoutGroups.describe())
                .contains(OFFSETS + "=4", "no consumer group")
                .doesNotContain(TRANSACTIONS);
        assertThat(withoutTransactions.describe())
                .contains(TRANSACTIONS + "=4", "transactions cannot start")
                .doesNotContain(OFFSETS);
        assertThat(List.of(withoutGroups.status(), withoutTransactions.status()))
                .containsOnly(HealthStatus.HEALTHY);
    }

    @Test
    void nothingIsReportedIfTheTopicExistsOrABrokerCanCreateIt() {
        Map<Integer, ConfigSet> mixed = Map.of(1, factors(4, 4), 2, factors(3, 3));
        ClusterState existing = Seen.with(Seen.three("__consumer_offsets", List.of(1, 2, 3)));

        assertNotReported(threeBrokers(factors(3, 3)));
        assertNotReported(threeBrokers(factors(4, 4)).brokerConfigs(Observed.present(mixed)));
        assertNotReported(threeBrokers(factors(4, 3)).topics(existing.topics()));
    }

    @Test
    void aBrokerThatIsDownIsNoReasonToLowerTheReplicationFactor() {
        assertNotReported(threeBrokers(factors(3, 3)).brokers(Seen.fenced(3, 3)));
        // Before Kafka 4.0, such a broker is not listed.
        assertNotReported(threeBrokers(factors(3, 3)).brokers(Seen.fenced(2)));
    }

    @Test
    void whatCouldNotBeReadIsNotTakenToBeAbsent() {
        Gap denied = new Gap("section", Gap.Category.DENIED, "no ACL");

        assertNotReported(threeBrokers(factors(4, 4)).brokers(Observed.unavailable(denied)));
        assertNotReported(threeBrokers(factors(4, 4)).topics(Observed.unavailable(denied)));
        assertNotReported(threeBrokers(factors(4, 4)).brokerConfigs(Observed.unavailable(denied)));
        assertNotReported(
                threeBrokers(factors(4, 3)).topicVisibility(TopicVisibility.partial(Set.of("__consumer_offsets"))));
    }

    private static void assertNotReported(ClusterState.Builder state) {
        assertThat(Seen.check(state).findingIds()).doesNotContain(ID);
    }
}
