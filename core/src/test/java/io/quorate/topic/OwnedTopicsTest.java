// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ClusterState;
import io.quorate.topic.yaml.ClusterPolicyFile;
import io.quorate.topic.yaml.TopicPolicyFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Several teams declare the topics of one cluster. */
class OwnedTopicsTest {
    private static final String SHOP = """
            owns: shop.*
            rules: {partitions: 1..2}
            topics: [{matching: ".*[^x]", partitions: 2}]
            """;
    private static final String BANK = """
            owns: [bank.*]
            topics: [{name: bank.safe, partitions: 3}, {name: rates, partitions: 3}]
            """;
    /** Owns nothing. */
    private static final String PLATFORM = """
            rules: {partitions: 1..9}
            topics: [{matching: .*, partitions: 4}]
            """;

    private final ClusterState cluster = new Seen()
            .topic("shop.a", 3, Map.of())
            .topic("shop.x", 1, Map.of())
            .topic("shop.sums-changelog", 2, Map.of())
            .topic("bank.safe", 3, Map.of())
            .topic("bank.new", 10, Map.of())
            .topic("rates", 3, Map.of())
            .topic("free", 3, Map.of())
            .state();

    @TempDir
    private Path directory;

    @Test
    void patternsAndRulesAreAboutWhatTheirFileOwns() throws IOException {
        assertThat(told(ClusterPolicyFile.parse(SHOP, "shop.yaml").topics()))
                .containsExactlyInAnyOrder("shop.a TooManyPartitions", "shop.a RuleBroken", "shop.x Undeclared");

        TopicPolicies all = ClusterPolicyFile.read(List.of(file(SHOP), file(BANK), file(PLATFORM)))
                .topics();
        assertThat(told(all))
                .containsExactlyInAnyOrder(
                        "shop.a TooManyPartitions",
                        "shop.a RuleBroken",
                        "shop.x Undeclared",
                        "bank.new Undeclared",
                        "bank.new RuleBroken",
                        "free TooFewPartitions");
        assertThat(all.concerns("bank.new")).isTrue();
        assertThatThrownBy(() -> TopicPolicyFile.format(all))
                .hasMessageContaining(
                        "Cannot write one policy file: the policies were merged from several files whose patterns and rules apply to different names. Write each file separately");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            minReplicationFactor: 3 | namePattern: a.*
            minInSyncReplicas: 2 | racksSpanned: true
            namePattern: a.* | namePattern: b.*
            partitions: 1..6 | partitions: 3..12
            """)
    void aFileThatWouldLoseARuleIsNotWritten(String one, String other) {
        assertThatThrownBy(() -> TopicPolicyFile.format(TopicPolicies.merge(List.of(rules(one), rules(other)))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(one.replace(": ", "="), other.replace(": ", "="), "write each separately");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            minReplicationFactor: 3 | minReplicationFactor: 3
            minReplicationFactor: 3 | minReplicationFactor: 2
            minInSyncReplicas: 2, racksSpanned: true | racksSpanned: true
            partitions: 3..6 | partitions: 1..12
            """)
    void rulesThatImplyTheOthersAreWritten(String strict, String lenient) {
        assertThat(TopicPolicyFile.format(rules(strict)))
                .isEqualTo(TopicPolicyFile.format(TopicPolicies.merge(List.of(rules(strict), rules(lenient)))))
                .isEqualTo(TopicPolicyFile.format(TopicPolicies.merge(List.of(rules(lenient), rules(strict)))));
    }

    private static TopicPolicies rules(String words) {
        return TopicPolicyFile.parse("rules: {" + words + "}\ntopics: []", "rules.yaml");
    }

    @Test
    void aTopicThatNobodyDeclaredIsToldAndNeverDeleted() {
        TopicPolicies bank = ClusterPolicyFile.parse(BANK, "bank.yaml").topics();

        TopicChanges changes =
                bank.validate(cluster).plan(Mode.REASSIGN, Set.of(new TopicConsent("bank.new", Risk.DATA_LOSS)));

        assertThat(changes.steps()).isEmpty();
        assertThat(changes.describe()).contains("bank.new", "but not declared", "no mode deletes topics");
        assertThat(TopicPolicyFile.parse(BANK, "bank.yaml").validate(cluster).isAsDeclared())
                .as("an application has the topics that it needs, whatever else there is")
                .isTrue();
    }

    @Test
    void anApplicationOfKafkaStreamsMakesItsTopicsItself() {
        TopicPolicies shop =
                ClusterPolicyFile.parse("owns: shop.*", "shop.yaml").topics();

        assertThat(told(shop)).containsExactlyInAnyOrder("shop.a Undeclared", "shop.x Undeclared");
        assertThat(shop.validate(cluster).of("shop.sums-changelog"))
                .singleElement()
                .extracting(TopicDrift::severity)
                .isEqualTo(TopicDrift.Severity.REMARK);
    }

    @Test
    void whatIsWrittenIsAboutTheSameTopics() {
        TopicPolicies shop = TopicPolicyFile.parse(SHOP, "shop.yaml");

        assertThat(told(TopicPolicyFile.parse(TopicPolicyFile.format(shop), "again.yaml")))
                .hasSize(2)
                .isEqualTo(told(shop));
        assertThat(told(shop.with(
                        policy -> TopicPolicy.matching(".*").partitions(3).build())))
                .containsExactlyInAnyOrder(
                        "shop.a RuleBroken", "shop.x TooFewPartitions", "shop.sums-changelog TooFewPartitions");
    }

    @Test
    void declarationsThatContradictAreNotPutTogether() {
        TopicPolicies one = TopicPolicies.builder()
                .owned(Ownership.of("a.*"))
                .clusterId("x")
                .build();
        TopicPolicies other = TopicPolicies.builder()
                .owned(Ownership.of("a.b"))
                .clusterId("y")
                .build();

        assertThatThrownBy(() -> TopicPolicies.merge(List.of(one, other)))
                .hasMessageContaining("different clusters, [x, y]")
                .hasMessageContaining("ownership of [a.*] overlaps with a.b");
    }

    @Test
    void rulesForOwnTopicsFindEveryHarmfulDriftAndConcernNoOtherTopic() {
        TopicPolicies all = TopicPolicies.merge(List.of(
                TopicPolicyFile.parse("rules: {partitions: 1..2}\ntopics: [{name: rates}, {matching: 'shop.*'}]", "a"),
                TopicPolicyFile.parse("owns: bank.new", "b")));
        TopicPolicies own = all.forOwnTopics().failingIfUnsafe().with(policy -> policy);

        assertThat(told(own)).containsExactlyInAnyOrder("rates RuleBroken", "shop.a RuleBroken", "bank.new RuleBroken");
        assertThat(all.validate(cluster).violations())
                .hasSize(5)
                .filteredOn(all::isHarmful)
                .isEqualTo(own.validate(cluster).violations());
        assertThat(List.of("free", "bank.safe", "__consumer_offsets"))
                .allMatch(all::concerns)
                .noneMatch(own::concerns);
    }

    private List<String> told(TopicPolicies policies) {
        return policies.validate(cluster).violations().stream()
                .map(drift -> drift.topic() + " " + drift.getClass().getSimpleName())
                .toList();
    }

    private Path file(String yaml) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "team", ".yaml"), yaml);
    }
}
