// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** On random files, an edit by {@code quorate-node} is the same as that edit of {@link Properties}. */
@EnabledOnOs(OS.LINUX)
@Tag("full")
class NodeScriptOracleIT {
    private static final List<String> KEYS = List.of("a", "a.b", "aXb", "a b", "a:", "#a", "é", "1", "01", "a\\");
    private static final List<String> SYNTAX = List.of(
            "\n",
            "\n",
            "\n",
            "\r",
            "\r\n",
            "\\\n",
            "\\\r\n",
            "\\\r",
            "\\\\",
            "\\ ",
            "\\:",
            "\\=",
            "\\#",
            "\\t",
            "=",
            "=",
            ":",
            " ",
            "\t",
            "\f",
            "#",
            "!",
            "a",
            "\na",
            "\na.b",
            "\naXb",
            "\na\\ b",
            ".b",
            "\\u0061",
            "\né",
            "\n\\u00E9",
            "\n1",
            "\n01");
    private static final List<String> VALUES =
            List.of("x", " ", "\t", "\\", "=", ":", "#", "é", "€", "\uD83D\uDE00", "$(x)", "%s", "&", "\"", "\\u0041");

    private final Random random = new Random(Long.getLong("quorate.seed", 1));

    @Test
    void editsAsJavaReads(@TempDir Path root) throws IOException {
        ScriptHost host = new ScriptHost(root, ScriptHost.CURRENT_SCRIPT);
        CommandLifecycle lifecycle = host.lifecycle();
        for (int round = 0; round < 200; round++) {
            String text = draw(SYNTAX, 40) + (random.nextInt(4) == 0 ? "\\" : "");
            Files.writeString(host.config(), text, ISO_8859_1);
            String removed = pick(KEYS);
            Map<String, String> set = new HashMap<>();
            Stream.of(pick(KEYS), pick(KEYS))
                    .filter(key -> !key.equals(removed))
                    .forEach(key -> set.put(key, draw(VALUES, 5)));
            Properties expected = load(host.config());
            expected.remove(removed);
            set.forEach(expected::setProperty);

            lifecycle.applyConfig(new Fence("run", 1), 1, ConfigChange.of(set, Set.of(removed)));

            assertThat(load(host.config()))
                    .as("%s with %s, without %s", text.chars().boxed().toList(), set, removed)
                    .isEqualTo(expected);
        }
    }

    @Test
    void restoresKeysAsJavaReadsThem(@TempDir Path root) throws IOException {
        ScriptHost host = new ScriptHost(root, ScriptHost.CURRENT_SCRIPT);
        CommandLifecycle lifecycle = host.lifecycle();
        Fence fence = new Fence("run", 1);
        for (int round = 0; round < 100; round++) {
            String copy = draw(SYNTAX, 40) + (random.nextInt(4) == 0 ? "\\" : "");
            Files.writeString(host.config(), copy, ISO_8859_1);
            Properties saved = load(host.config());
            lifecycle.keepSettings(fence, 1, "copy-" + round);
            String text = draw(SYNTAX, 40) + (random.nextInt(4) == 0 ? "\\" : "");
            Files.writeString(host.config(), text, ISO_8859_1);
            Properties expected = load(host.config());
            Set<String> keys = Stream.concat(
                            KEYS.stream(), saved.stringPropertyNames().stream().sorted())
                    .filter(_ -> random.nextBoolean())
                    .collect(Collectors.toSet());
            keys.forEach(key -> expected.compute(key, (_, _) -> saved.get(key)));

            assertThat(lifecycle.restoreKeys(fence, 1, "copy-" + round, keys)).isTrue();

            assertThat(load(host.config()))
                    .as(
                            "%s of %s into %s",
                            keys,
                            copy.chars().boxed().toList(),
                            text.chars().boxed().toList())
                    .isEqualTo(expected);
        }
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String draw(List<String> choices, int atMost) {
        return Stream.generate(() -> pick(choices))
                .limit(random.nextInt(atMost))
                .collect(Collectors.joining());
    }

    /** Without the empty key, which Java makes of a last line that is only a backslash. */
    private static Properties load(Path file) throws IOException {
        Properties properties = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            properties.load(in);
        }
        properties.remove("");
        return properties;
    }
}
