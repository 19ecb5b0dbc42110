// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.topic.TopicStep.Create;
import io.quorate.topic.yaml.TopicPolicyFile;
import io.quorate.topic.yaml.TopicPolicyFileException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a missing topic is created with, and what is checked of it afterwards. */
class NewTopicsTest {
    private static final ClusterState EMPTY = new Seen().state();
    private static final ClusterState WITH_ORDERS =
            new Seen().topic("orders", 6, Map.of()).state();

    @Test
    void theFactorIsChosenOrLeftToTheCluster() {
        assertThat(creations("topics: {a: {partitions: 3..}, b: {partitions: 1, replicationFactor: default}}", EMPTY))
                .containsExactly(
                        new Create("a", 3, Create.CHOSEN, Map.of(), 0),
                        new Create("b", 1, Create.CLUSTER_DEFAULT, Map.of(), 0));
    }

    @Test
    void aRuleThatAsksForMoreThanUsualIsMet() {
        assertThat(creations(
                        "rules: {minReplicationFactor: 4, minInSyncReplicas: 3}\ntopics: {a: {partitions: 1}}", EMPTY))
                .containsExactly(new Create("a", 1, 4, Map.of("min.insync.replicas", "3"), 4));
        assertThat(creations("rules: highly-available\ntopics: {a: {partitions: 1}}", EMPTY))
                .containsExactly(new Create("a", 1, Create.CHOSEN, Map.of(), 3));
    }

    @Test
    void theChosenMinIsrIsNoDriftOfAnExactPolicy() {
        TopicPolicies exact = parse("topics: {orders: {exact: true}}");

        assertThat(exact.validate(new Seen()
                                .topic("orders", 1, Map.of("min.insync.replicas", Seen.set(2)))
                                .state())
                        .drifts())
                .isEmpty();
        assertThat(exact.validate(new Seen()
                                .topic("orders", 1, Map.of("min.insync.replicas", Seen.set(1)))
                                .state())
                        .violations())
                .hasSize(1);
    }

    @Test
    void aNewTopicGetsThePartitionsOfItsPartner() {
        assertThat(creations(
                        "topics: {a: {coPartitionedWith: orders}, b: {partitions: 2, coPartitionedWith: a}}",
                        WITH_ORDERS))
                .extracting(Create::partitions)
                .containsExactly(6, 6);
        assertThat(creations("topics: {a: {partitions: 2.., coPartitionedWith: [b]}, b: {partitions: 4..}}", EMPTY))
                .extracting(Create::partitions)
                .containsExactly(4, 4);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "partitions: 8, coPartitionedWith: orders | has 6",
                "partitions: 6, coPartitionedWith: ordres | does not exist"
            })
    void aTopicThatCannotMatchItsPartnerIsNotCreated(String words, String reason) {
        String file = "topics: {a: {" + words + "}}";

        assertThat(creations(file, WITH_ORDERS)).isEmpty();
        assertThat(parse(file).validate(WITH_ORDERS).describe()).contains(reason);
    }

    @Test
    void differentCountsOfCoPartitionedTopicsAreHarmfulAndGrowingOneNeedsConsentToDataLoss() {
        TopicPolicies policies =
                parse("topics: {orders: {partitions: 8}, payments: {coPartitionedWith: 'orders, gone'}}");
        TopicReport report = policies.validate(new Seen()
                .topic("orders", 6, Map.of())
                .topic("payments", 3, Map.of())
                .state());

        assertThat(report.of("payments"))
                .allMatch(policies::isHarmful)
                .extracting(TopicDrift::describe)
                .containsExactly(
                        "co-partitioned topic gone does not exist",
                        "expected 6 partitions as in co-partitioned topic orders, found 3");
        assertThat(report.of("orders")).extracting(TopicDrift::risk).containsExactly(Risk.DATA_LOSS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a: {coPartitionedWith: a}",
                "a: {coPartitionedWith: 'no name'}",
                "a: {partitions: 2, coPartitionedWith: b}, b: {partitions: 3..}",
                "a: {partitions: ..3}",
                "a: {partitions: ''}",
                "a: {replicationFactor: -2}"
            })
    void contradictionsAreRefusedWhenTheFileIsRead(String topics) {
        assertThatThrownBy(() -> parse("topics: {" + topics + "}")).isInstanceOf(TopicPolicyFileException.class);
    }

    @Test
    void theKeysSurviveBeingWrittenAndAnOpenRangeFitsARule() {
        TopicPolicies written = parse(
                "rules: {partitions: 1..100}\ntopics: {a: {partitions: 3.., replicationFactor: -1, coPartitionedWith: b}}");
        TopicPolicy read = parse(TopicPolicyFile.format(written)).policies().getFirst().toBuilder()
                .build();

        assertThat(read.partitions().orElseThrow()).hasToString("at least 3");
        assertThat(read.usesDefaultReplicationFactor()).isTrue();
        assertThat(read.coPartitionedWith()).containsExactly("b");
    }

    private static TopicPolicies parse(String file) {
        return TopicPolicyFile.parse(file, "test");
    }

    private static List<Create> creations(String file, ClusterState state) {
        return parse(file).validate(state).plan(Mode.CREATE_MISSING, Set.of()).steps().stream()
                .map(Create.class::cast)
                .toList();
    }

    @Test
    void aCordonedBrokerIsNotCounted() {
        LogDir cordoned = new LogDir("/data", Optional.empty(), Optional.empty(), true, Map.of());
        int first = EMPTY.onlineBrokers().iterator().next();
        ClusterState threeBrokers = EMPTY.toBuilder()
                .brokers(Observed.present(EMPTY.brokers().orElse(List.of()).subList(0, 3)))
                .build();
        ClusterState state = threeBrokers.toBuilder()
                .logDirs(Observed.present(Map.of(first, List.of(cordoned))))
                .build();
        TopicPolicies policies = parse("rules: highly-available\ntopics: {a: {partitions: 1}}");
        Create step = new Create("a", 1, 3, Map.of(), 0);

        assertThat(policies.validate(state).drifts())
                .filteredOn(TopicDrift.Missing.class::isInstance)
                .singleElement()
                .satisfies(drift -> assertThat(
                                ((TopicDrift.Missing) drift).policy().replicationFactor())
                        .hasValue(3));
        assertThat(policies.validate(threeBrokers).rejection(step)).isEmpty();
        assertThat(policies.validate(state).rejection(step).orElseThrow().message())
                .contains("found 2 without a cordon");
    }
}
