// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.quorate.architecture.ReleasedFile;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.yaml.YamlNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.TopicConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What editors take for right is what is read, and the page for users has the same words. */
class PolicySchemaTest {
    private static final String TEXT = schema();
    private static final JsonTree SCHEMA = parse(TEXT);
    private static final Schema VALIDATOR =
            SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7).getSchema(TEXT);

    @Test
    void theSchemaHasTheWordsOfTheReader() {
        JsonTree parts = SCHEMA.get("definitions");

        Set<String> sections = new TreeSet<>(PolicyReader.KEYS);
        sections.addAll(AccessSections.KEYS);
        sections.add(Verbatim.KEY);
        assertThat(words(SCHEMA)).isEqualTo(sections);
        assertThat(words(parts.get("access"))).isEqualTo(AccessSections.GRANT_KEYS);
        assertThat(words(parts.get("quota"))).isEqualTo(AccessSections.QUOTA_KEYS);
        assertThat(words(parts.get("acl"))).isEqualTo(AclEntryFormat.KEYS);
        assertThat(words(parts.get("rules"))).isEqualTo(PolicyReader.RULE_KEYS);
        assertThat(words(parts.get("topic"))).isEqualTo(PolicyReader.TOPIC_KEYS);
        assertThat(words(parts.get("defaults"))).isEqualTo(PolicyReader.DEFAULT_KEYS);
        assertThat(words(parts.get("configs"))).containsAll(configsOfKafka());
    }

    private static List<String> configsOfKafka() {
        return Arrays.stream(TopicConfig.class.getFields())
                .filter(field -> field.getName().endsWith("_CONFIG"))
                .map(field -> {
                    try {
                        return String.valueOf(field.get(null));
                    } catch (IllegalAccessException e) {
                        throw new AssertionError(e);
                    }
                })
                .toList();
    }

    @ParameterizedTest
    @MethodSource("words")
    void thePageForUsersHasEachWord(String word) throws IOException {
        String page = Files.readString(Path.of("../docs/topics.md")) + Files.readString(Path.of("../docs/access.md"));

        assertThat(page).containsPattern("\\b" + Pattern.quote(word) + "\\b");
    }

    static Collection<String> words() {
        Set<String> words = new TreeSet<>(PolicyReader.KEYS);
        words.addAll(PolicyReader.RULE_KEYS);
        words.addAll(PolicyReader.TOPIC_KEYS);
        words.addAll(AccessSections.KEYS);
        words.addAll(AccessSections.GRANT_KEYS);
        words.addAll(AccessSections.QUOTA_KEYS);
        words.addAll(AclEntryFormat.KEYS);
        return words;
    }

    @Test
    void theSamplesForUsersAndReleasedFilesAreRightForBoth() throws IOException {
        List<String> texts = new ArrayList<>();
        Pattern.compile("```yaml\\n(.*?)```", Pattern.DOTALL)
                .matcher(
                        Files.readString(Path.of("../docs/topics.md")) + Files.readString(Path.of("../docs/access.md")))
                .results()
                .forEach(sample -> texts.add(sample.group(1)));
        for (String name : List.of("topic-policies.yaml", "topic-policies-short.yaml")) {
            texts.add(Files.readString(ReleasedFile.of("76c3d39/" + name).path()));
        }

        assertThat(texts).hasSizeGreaterThan(2);
        for (String text : texts) {
            assertThat(problems(text)).as(text).isEmpty();
            assertThat(TopicPolicyFile.parse(text, "f")).isNotNull();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rules: highly-available",
                "rules: Highly-Available",
                "topics: [{name: a, retention: 7 days, replicationFactor: Default, configs: {segment.ms: 1 Hour}}]",
                "topics: [{name: a, retention: Forever, compression: ZSTD, configs: {message.timestamp.type: createtime}}]",
                "rules: {uncleanLeaderElection: FALSE, partitions: 1..9, racksSpanned: 'true'}",
                "topics: {a: {partitions: 3.., replicationFactor: default, coPartitionedWith: [b]}}",
                "topics: {a: {partitions: 12}, b: , c: {matching: 'c.*'}, d: {name: e}}",
                "topics: [{name: a, retention: 7 d, retentionBytes: 1.5 GiB, replicationFactor: '3', keyed: True}]",
                "topics: [{name: a, retention: forever, configs: {segment.bytes: 100 MB, segment.ms: PT1H, flush.ms: 7}}]",
                "x-own: &own {partitions: 3}\ntopics:\n- {<<: *own, name: a}\n- <<: [*own]\n  name: b",
                "defaults: {replicationFactor: 3, configs: {preallocate: false}}\ntopics: [{name: a}]",
                "topics: [{name: a}]\n---\ndefaults: {keyed: true}\ntopics: [{name: b}]",
                "verbatim: [localhost]\naccess: {shop: {read: a, hosts: localhost}}",
                "owns: shop.*\naccess: {shop: {read: a, hosts: [10.0.0.1], operate: true}}",
                "access: [{principal: 'User:CN=a', acls: {deny: [ALTER, ALL], cluster: true, host: '*'}, streams: s}]",
                "quotas: [{user: <default>, clientId: a, producerByteRate: 10 MB, requestPercentage: 12.5}]",
                "quotas: {shop: {consumerByteRate: 1000, producerByteRate: 10 MB/s}}\nusers: [a, b]",
                "users: {a: , b: SCRAM-SHA-256, c: [SCRAM-SHA-512]}"
            })
    void whatIsRightIsRightForBoth(String text) {
        assertThat(problems(text)).isEmpty();
        assertThat(TopicPolicyFile.parse(text, "f")).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic: []",
                "topics: orders",
                "topics: {orders: 12}",
                "topics: [{partitions: 3}]",
                "topics: [{name: a, matching: b}]",
                "topics: {a: {name: b, matching: c}}",
                "topics: [{name: a, partitons: 3}]",
                "topics: [{name: a, partitions: ..3}]",
                "topics: [{name: a, partitions: 0}]",
                "topics: [{name: a, replicationFactor: three}]",
                "topics: [{name: a, retention: 7}]",
                "topics: [{name: a, retention: 7 weeks}]",
                "topics: [{name: a, retentionBytes: much}]",
                "topics: [{name: a, keyed: maybe}]",
                "topics: [{name: a, configs: {segment.bytes: 7d}}]",
                "topics: [{name: a, configs: {segment.ms: soon}}]",
                "topics: [{name: a, configs: {preallocate: 1}}]",
                "topics: [{name: a, configs: [a]}]",
                "defaults: {name: a}",
                "rules: strict",
                "access: [{user: a, reads: b}]",
                "access: [{principal: a}]",
                "access: shop",
                "access: [{user: a, operate: perhaps}]",
                "access: [{user: a, acls: [{allow: READ, topics: b}]}]",
                "quotas: [{user: a, producerByteRate: fast}]",
                "users: {a: PLAIN}",
                "rules: {minReplicationFactor: 0}",
                "topics: [{name: a, retention: 6M}]",
                "topics: [{name: a, configs: {segment.ms: 6M}}]",
                "access: [{user: a, read: b, hosts: []}]",
                "access: [{user: a, acls: [{deny: [], topic: b}]}]",
                "- a"
            })
    void whatIsWrongIsWrongForBoth(String text) {
        assertThat(problems(text)).isNotEmpty();
        assertThatThrownBy(() -> TopicPolicyFile.parse(text, "f")).isInstanceOf(TopicPolicyFileException.class);
    }

    private static Set<String> words(JsonTree part) {
        return part.get("properties").fields(word -> word).keySet();
    }

    private static List<String> problems(String yaml) {
        return YamlValue.parse(yaml, "f", 1 << 20).stream()
                .flatMap(document -> VALIDATOR.validate(JsonWriter.line(json(document)), InputFormat.JSON).stream())
                .map(Object::toString)
                .toList();
    }

    /** As editors see it: merges are done, and what has no quotes may be a number. */
    private static Object json(Declared value) {
        if (value.members().isPresent()) {
            Map<String, Object> object = new LinkedHashMap<>();
            value.members()
                    .get()
                    .forEach(member -> object.put(member.key().text().orElseThrow(), json(member.value())));
            return object;
        }
        if (value.items().isPresent()) {
            return value.items().get().stream().map(PolicySchemaTest::json).toList();
        }
        String text = value.text().orElseThrow();
        boolean isPlain = ((YamlNode.Scalar) ((YamlValue) value).node()).plain();
        if (isPlain && text.isEmpty()) {
            return Optional.empty();
        }
        if (isPlain && text.matches("true|True|TRUE|false|False|FALSE")) {
            return Boolean.parseBoolean(text);
        }
        return isPlain && text.matches("-?\\d{1,18}") ? (Object) Long.valueOf(text) : text;
    }

    private static JsonTree parse(String text) {
        try (JsonParser json = new JsonFactory().createParser(text)) {
            return JsonTree.parse(json, Map.of());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static String schema() {
        try (InputStream in = Objects.requireNonNull(TopicPolicyFile.class.getResourceAsStream("topics.schema.json"))) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
