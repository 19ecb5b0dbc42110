// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.problem.Problem;
import io.quorate.topic.PartitionRange;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicPolicyFileTest {
    @Test
    void aFileHasTheSameModelAsTheCode(@TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("topics.yaml"), """
                clusterId: here
                rules:
                  minReplicationFactor: 3
                  minInSyncReplicas: 2
                  uncleanLeaderElection: false
                  racksSpanned: true
                  namePattern: "[a-z.]+"
                  partitions: 1..100
                topics:
                  - name: orders
                    partitions: 12..24
                    replicationFactor: 3
                    minInSyncReplicas: 2
                    retention: 7d
                    retentionBytes: 1000
                    cleanupPolicy: delete
                    compression: lz4
                    keyed: true
                    exact: true
                    pinDefaults: true
                    id: AAAAAAAAAAAAAAAAAAAAAg
                    owner: team-orders
                    configs:
                      segment.bytes: 104857600
                  - matching: "tmp\\\\..*"
                    retention: forever
                    keyed: false
                """);

        TopicPolicies policies = TopicPolicyFile.read(file);

        TopicPolicy orders = policies.policies().get(0);
        assertThat(policies.clusterId()).contains("here");
        assertThat(policies.rules().minReplicationFactor()).hasValue(3);
        assertThat(policies.rules().minInSyncReplicas()).hasValue(2);
        assertThat(policies.rules().forbidsUncleanLeaderElection()).isTrue();
        assertThat(policies.rules().wantsRacksSpanned()).isTrue();
        assertThat(policies.rules().partitions()).contains(new PartitionRange(1, 100));
        assertThat(orders.partitions()).contains(new PartitionRange(12, 24));
        assertThat(orders.replicationFactor()).hasValue(3);
        assertThat(orders.configs())
                .containsEntry("min.insync.replicas", "2")
                .containsEntry("retention.ms", "604800000")
                .containsEntry("retention.bytes", "1000")
                .containsEntry("cleanup.policy", "delete")
                .containsEntry("compression.type", "lz4")
                .containsEntry("segment.bytes", "104857600");
        assertThat(orders.isKeyed() && orders.isExact() && orders.pinsDefaults())
                .isTrue();
        assertThat(orders.id()).isPresent();
        assertThat(orders.owner()).isEqualTo("team-orders");
        assertThat(policies.policies().get(1).appliesTo("tmp.x")).isTrue();
        assertThat(policies.policies().get(1).configs()).containsEntry("retention.ms", "-1");
    }

    @Test
    void theRulesOfHighAvailabilityHaveAName() {
        assertThat(TopicPolicyFile.parse("rules: highly-available", "f").rules().minReplicationFactor())
                .hasValue(3);
    }

    @Test
    void topicsMayBeAMappingByName() {
        TopicPolicies policies = TopicPolicyFile.parse("""
                topics:
                  orders.v1: {partitions: 12}
                  audit: {name: audit-log, keyed: true}
                  temporary: {matching: "tmp-.*"}
                  nothing-but-a-name:
                """, "f");

        assertThat(policies.policies())
                .extracting(TopicPolicy::subject)
                .containsExactly("orders.v1", "audit-log", "/tmp-.*/", "nothing-but-a-name");
        assertThat(policies.policies().getFirst().partitions()).contains(new PartitionRange(12, 12));
    }

    @Test
    void everyProblemIsToldWithItsLine() {
        assertThatThrownBy(() -> TopicPolicyFile.parse("""
                        topics:
                          - name: orders
                            partitons: 3
                            partitions: many
                            replicationFactor: three
                            keyed: maybe
                            retention: a week
                            configs:
                              segment.ms: soon
                          - partitions: 3
                          - name: "bad name"
                          - name: a
                            name: b
                        rules: strict
                        """, "topics.yaml"))
                .isInstanceOfSatisfying(
                        TopicPolicyFileException.class,
                        e -> assertThat(e.problems())
                                .map(Problem::message)
                                .satisfiesExactly(
                                        p -> assertThat(p)
                                                .startsWith(
                                                        "topics.yaml:3: a topic has unknown key 'partitons'; expected one of ["),
                                        p -> assertThat(p)
                                                .startsWith("topics.yaml:4: partitions must be a number like 12"),
                                        p -> assertThat(p)
                                                .startsWith("topics.yaml:5: replicationFactor must be an integer"),
                                        p -> assertThat(p)
                                                .startsWith("topics.yaml:6: keyed must be true or false, not 'maybe'"),
                                        p -> assertThat(p)
                                                .startsWith("topics.yaml:7: retention must be a duration such as 7d"),
                                        p -> assertThat(p)
                                                .contains("topics.yaml:9: ")
                                                .contains("segment.ms must be an integer"),
                                        p -> assertThat(p)
                                                .contains("topics.yaml:10: a topic needs either 'name' or 'matching'"),
                                        p -> assertThat(p)
                                                .contains("topics.yaml:11: ")
                                                .contains("bad name"),
                                        p -> assertThat(p).startsWith("topics.yaml:13: a topic has 'name' twice"),
                                        p -> assertThat(p).startsWith("topics.yaml:14: rules must be a mapping")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "# nothing",
                "topics: [",
                "- a",
                "topics: orders",
                "topics: {orders: 12}",
                "topics: {a: {name: b, matching: c}}",
                "topics: {a: {}, b: {name: a}}",
                "rules: {minReplicationFactor: 2, minInSyncReplicas: 2}",
                "rules: {namePattern: '['}",
                "topics: [{name: [a]}]",
                "topics: [{name: a, id: x}]",
                "topics: [{name: a}, {name: a}]",
                "? [a, b]\n: c",
                "topics: &a [*a]",
                "---\na: 1\n---\nb: 2"
            })
    void whatCannotBeUsedIsAClearError(String text) {
        assertThatThrownBy(() -> TopicPolicyFile.parse(text, "f"))
                .isInstanceOf(TopicPolicyFileException.class)
                .hasMessageStartingWith("Cannot read policies from f:\nf:");
    }

    @Test
    void aliasesThatGrowWithoutEndAreAnErrorNotACrash() {
        StringBuilder bomb = new StringBuilder("a0: &a0 [x]\n");
        for (int level = 1; level < 40; level++) {
            bomb.append("a%d: &a%d [%s]\n"
                    .formatted(level, level, String.join(",", Collections.nCopies(10, "*a" + (level - 1)))));
        }
        assertThatThrownBy(() -> TopicPolicyFile.parse(bomb.toString(), "f"))
                .isInstanceOf(TopicPolicyFileException.class);
    }

    @Test
    void aFileThatIsNotThereIsAClearError(@TempDir Path dir) {
        assertThatThrownBy(() -> TopicPolicyFile.read(dir.resolve("none.yaml")))
                .isInstanceOf(TopicPolicyFileException.class)
                .hasMessageContaining("there is no such file");
    }

    @ParameterizedTest
    @CsvSource({"200ms,200", "15s,15000", "30m,1800000", "12h,43200000", "7d,604800000", "PT36H,129600000"})
    void timesAreReadAsPeopleWriteThem(String text, long millis) {
        assertThat(DurationText.parse(text).toMillis()).isEqualTo(millis);
    }

    @Test
    void aFileIsReadHoweverAnEditorSavesIt(@TempDir Path dir) throws IOException {
        String text = "topics:\r\n  - name: \"orders\" # Zähler\r\n    partitions: '12'\r\n    keyed: TRUE\r\n";
        for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            Path file = Files.writeString(dir.resolve("topics.yaml"), "\uFEFF" + text, charset);
            TopicPolicy orders = TopicPolicyFile.read(file).policies().getFirst();
            assertThat(orders.partitions()).contains(new PartitionRange(12, 12));
            assertThat(orders.isKeyed()).isTrue();
        }
        Path latin1 = Files.write(dir.resolve("topics.yaml"), text.getBytes(ISO_8859_1));
        assertThatThrownBy(() -> TopicPolicyFile.read(latin1))
                .hasMessageContaining("topics.yaml: it is not valid UTF-8. Save the file as UTF-8");
    }

    @Test
    void numbersThatCannotBeMeantAreRefusedWithTheirLine() {
        for (String wrong : List.of(
                "partitions: 3..6..9",
                "partitions: ..3",
                "partitions: 99999999999",
                "retention: 99999999999999d",
                "retention: 7 weeks",
                "replicationFactor: 1e1")) {
            assertThatThrownBy(() -> TopicPolicyFile.parse("topics:\n  - name: orders\n    " + wrong, "topics.yaml"))
                    .isInstanceOf(TopicPolicyFileException.class)
                    .hasMessageContaining("topics.yaml:3: " + wrong.substring(0, wrong.indexOf(':')));
        }
    }

    @Test
    void sizesAndTimesHaveUnitsWhereverTheyStand() {
        TopicPolicy orders = only("""
                topics:
                  - name: orders
                    retentionBytes: 1.5 GiB
                    configs: {segment.bytes: 100MB, segment.ms: 1h, flush.ms: PT2S, max.message.bytes: 1 kb, index.interval.bytes: -1}
                """);

        assertThat(orders.configs())
                .isEqualTo(Map.of(
                        "retention.bytes", "1610612736",
                        "segment.bytes", "100000000",
                        "segment.ms", "3600000",
                        "flush.ms", "2000",
                        "max.message.bytes", "1000",
                        "index.interval.bytes", "-1"));
    }

    @Test
    void defaultsAreForNamedTopicsThatDoNotSayOtherwise() {
        List<TopicPolicy> policies = TopicPolicyFile.parse("""
                topics:
                  - {name: a, partitions: 1}
                  - {name: b, replicationFactor: 1, retention: 1d, keyed: false}
                  - {name: c, configs: {retention.ms: 5, segment.ms: 6}}
                  - {matching: "d.*"}
                defaults:
                  replicationFactor: 3
                  retention: 7d
                  keyed: true
                  configs: {segment.ms: 1h, flush.ms: 1s}
                """, "f").policies();

        assertThat(policies.get(0).replicationFactor()).hasValue(3);
        assertThat(policies.get(0).configs())
                .isEqualTo(Map.of("retention.ms", "604800000", "segment.ms", "3600000", "flush.ms", "1000"));
        assertThat(policies.get(1).replicationFactor()).hasValue(1);
        assertThat(policies.get(1).isKeyed()).isFalse();
        assertThat(policies.get(1).configs()).containsEntry("retention.ms", "86400000");
        assertThat(policies.get(2).configs())
                .isEqualTo(Map.of("retention.ms", "5", "segment.ms", "6", "flush.ms", "1000"));
        assertThat(policies.get(3).configs()).isEmpty();
    }

    @Test
    void anchorsAreMergedAndWhatStandsThereWins() {
        List<TopicPolicy> policies = TopicPolicyFile.parse("""
                x-large: &large {partitions: 24, replicationFactor: 3}
                topics:
                  - &a {<<: *large, name: a, partitions: 12}
                  - {<<: [*a, *large], name: b}
                """, "f").policies();

        assertThat(policies).extracting(TopicPolicy::subject).containsExactly("a", "b");
        assertThat(policies).allSatisfy(policy -> {
            assertThat(policy.partitions()).contains(new PartitionRange(12, 12));
            assertThat(policy.replicationFactor()).hasValue(3);
        });
    }

    @Test
    void severalDocumentsAreOneDeclaration() {
        TopicPolicies policies = TopicPolicyFile.parse("""
                ---
                clusterId: here
                defaults: {partitions: 3}
                topics: [{name: a}]
                ---
                # nothing
                ---
                topics: [{name: b}]
                """, "f");

        assertThat(policies.clusterId()).contains("here");
        assertThat(policies.topics()).containsExactly("a", "b");
        assertThat(policies.policies().get(1).partitions()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topics: [{name: a}]@---@topics:@- name: a|f:4: topic a is already declared in f:1; keep one",
                "topics: [{name: a.b},@ {name: a_b}]|f:2: topic a_b is already declared in f:1, as a.b, which differs",
                "rules: highly-available@---@rules: {}|f:3: 'rules' is already declared in f:1; keep one",
                "rules: highly-available@topics:@- name: a@- {name: b, replicationFactor: 2}|f:4: b declares replication factor 2",
                "topics:@- name: a@  b: [|f:3: invalid YAML:",
                "topics:@- name: a@  <<: 3|f:3: a topic has unknown key '<<'",
                "defaults:@  partitions: few@topics: [{name: a}, {name: b}]|f:2: partitions must be a number"
            })
    void whatDoesNotGoTogetherIsToldOnceWithItsLine(String text, String problem) {
        assertThatThrownBy(() -> TopicPolicyFile.parse(text.replace('@', '\n'), "f"))
                .isInstanceOfSatisfying(
                        TopicPolicyFileException.class,
                        e -> assertThat(e.problems())
                                .map(Problem::message)
                                .singleElement()
                                .asString()
                                .startsWith(problem));
    }

    @Test
    void mergesThatGrowWithoutEndAreWorkedOutOnce() {
        StringBuilder bomb = new StringBuilder("x-a0: &a0 {partitions: 3}\n");
        for (int level = 1; level < 40; level++) {
            bomb.append("x-a%d: &a%d {<<: [%s]}\n"
                    .formatted(level, level, String.join(",", Collections.nCopies(10, "*a" + (level - 1)))));
        }
        bomb.append("topics: [{<<: *a39, name: a}]");

        assertThat(only(bomb.toString()).partitions()).contains(new PartitionRange(3, 3));
    }

    private static TopicPolicy only(String text) {
        return TopicPolicyFile.parse(text, "f").policies().getFirst();
    }
}
