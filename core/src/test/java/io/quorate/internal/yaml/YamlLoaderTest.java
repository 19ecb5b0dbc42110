// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.schema.CoreSchema;

class YamlLoaderTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a: &a {x: p, y: q}\nb: {<<: *a, y: r}",
                "a: &a {x: p}\nb: &b {x: q, y: q}\nc: {<<: [*a, *b, *a]}",
                "a: &a {m: {x: p}}\nb: {m: {y: q}, <<: *a}",
                "a: &a {x: p}\nb: &b {<<: *a, y: q}\nc: {<<: *b}",
                "a: &a {x: p}\nb: {'<<': *a}",
                "a: &a p\nb: [*a, &a q, *a]"
            })
    void aliasesAndMergeKeysMeanWhatTheLibrarysOwnLoaderMakesOfThem(String text) {
        Object expected =
                new Load(LoadSettings.builder().setSchema(new CoreSchema()).build()).loadFromString(text);

        assertThat(plain(load(text).getFirst())).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a: b@c: &c [*c]|2|refers to a value that contains it",
                "a: &a b@---@c: *a|3|found an undefined alias",
                "a: &a {}@b: {<<: [*a, *a, c]}|2|only mappings",
                "a: b@c: d\u0007e|2|U+0007",
                "a: b@c: \"\\UFFFFFFFF\"|2|invalid YAML"
            })
    void whatIsWrongIsRefusedWithItsLine(String text, int line, String reason) {
        assertThatExceptionOfType(YamlException.class)
                .isThrownBy(() -> load(text.replace('@', '\n')))
                .withMessageContaining(reason)
                .satisfies(e -> assertThat(e.line()).isEqualTo(line));
    }

    @Test
    void theDepthCountsWithAliasesExpanded() {
        assertThat(load(nested(100, "x"))).hasSize(1);
        refused(nested(101, "x"), "100 levels");
        refused("- &a " + nested(60, "x") + "\n- " + nested(60, "*a"), "100 levels");
    }

    @Test
    void theSizeCountsWithAliasesExpanded() {
        refused("- &a [" + "x,".repeat(1_000) + "]\n" + "- *a\n".repeat(400), "400000 keys and values");
        refused("- &a " + "x".repeat(10_000) + "\n" + "- *a\n".repeat(800), "8000000 characters");
    }

    @Test
    void anEndlessValueIsRefusedBeforeItsEnd() {
        assertThatExceptionOfType(YamlException.class)
                .isThrownBy(() -> YamlLoader.load("a: " + "x".repeat(4_200_000), YamlLimits.POLICY))
                .withMessageContaining("a value or comment has more than 4000000 characters");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x"})
    void aSurrogatePairMayLieOnTheEdgeOfTheParsersBuffer(String shift) {
        String text = shift + "😀".repeat(YamlInput.CHUNK);

        assertThat(plain(load(text).getFirst())).isEqualTo(text);
    }

    private static String nested(int depth, String inside) {
        return "[".repeat(depth) + inside + "]".repeat(depth);
    }

    private static void refused(String text, String reason) {
        assertThatExceptionOfType(YamlException.class)
                .isThrownBy(() -> load(text))
                .withMessageContaining(reason);
    }

    private static List<YamlNode> load(String text) {
        return YamlLoader.load(text, YamlLimits.CONFIGURATION);
    }

    private static Object plain(YamlNode node) {
        if (node instanceof YamlNode.Mapping mapping) {
            Map<Object, Object> map = new LinkedHashMap<>();
            mapping.entries().forEach(entry -> map.put(plain(entry.key()), plain(entry.value())));
            return map;
        }
        return node instanceof YamlNode.Sequence sequence
                ? sequence.items().stream().map(YamlLoaderTest::plain).toList()
                : ((YamlNode.Scalar) node).text();
    }
}
