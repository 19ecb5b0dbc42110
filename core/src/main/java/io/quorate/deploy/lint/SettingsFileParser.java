// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import io.quorate.internal.file.DataFile;
import io.quorate.internal.file.TextFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Parses properties files and env files for {@link ManifestLint}, and values of ConfigMaps for {@link KubernetesReader}. Each setting keeps
 * its line number.
 */
final class SettingsFileParser {
    /** Keys that mark a text as the configuration of a broker or controller, rather than that of a client or another program. */
    private static final Set<String> TYPICAL_BROKER_KEYS = Set.of(
            "process.roles",
            "node.id",
            "broker.id",
            "log.dirs",
            "zookeeper.connect",
            "controller.quorum.voters",
            "controller.quorum.bootstrap.servers",
            "advertised.listeners",
            "inter.broker.listener.name",
            "offsets.topic.replication.factor");

    private SettingsFileParser() {}

    /**
     * Parses a properties file entry by entry with {@code Properties.load}. Unlike that method, it strips whitespace from the end of a
     * value, and returns every occurrence of a repeated key.
     */
    static List<LintedSetting> read(String text, Function<Integer, Place> places) {
        List<LintedSetting> settings = new ArrayList<>();
        String[] lines = text.split("\\R", -1);
        for (int i = 0; i < lines.length; i++) {
            int line = i + 1;
            StringBuilder entryText = new StringBuilder(lines[i]);
            boolean isComment =
                    lines[i].strip().startsWith("#") || lines[i].strip().startsWith("!");
            while (!isComment && isContinued(entryText) && i + 1 < lines.length) {
                i++;
                entryText.append('\n').append(lines[i]);
            }
            parseEntry(entryText.toString(), line)
                    .forEach((key, value) ->
                            settings.add(LintedSetting.of(key, value.stripTrailing(), places.apply(line))));
        }
        return settings;
    }

    /** Parses a value of a ConfigMap. It may be a script or another program's file, so it is skipped unless it mentions a broker key. */
    static List<LintedSetting> ofConfigMap(Yaml value, Manifests found) {
        String text = value.textOr("");
        if (TYPICAL_BROKER_KEYS.stream().noneMatch(text::contains)) {
            return List.of();
        }
        // A block begins on the line after its key.
        Function<Integer, Place> places =
                line -> new Place(value.place().file(), value.place().line() + line);
        try {
            TextFile.sizeProblem(text).ifPresent(why -> {
                throw new UnreadableFile(0, why);
            });
            return read(text, places);
        } catch (UnreadableFile e) {
            found.reportNotRead(places.apply(e.line()), e.reason());
            return List.of();
        }
    }

    /** Whether the line ends with an odd number of backslashes, which continues it on the next line. */
    private static boolean isContinued(CharSequence line) {
        int count = 0;
        while (count < line.length() && line.charAt(line.length() - 1 - count) == '\\') {
            count++;
        }
        return count % 2 == 1;
    }

    private static Map<String, String> parseEntry(String line, int number) {
        try {
            return DataFile.parse(line);
        } catch (IllegalArgumentException _) {
            throw new UnreadableFile(
                    number, "\\u is not followed by four hexadecimal digits. Write a backslash as \\\\");
        }
    }

    /**
     * Reads lines of {@code NAME=value}: a value may be in quotes and followed by a comment, and {@code export} may stand before the name.
     * This is a subset of Compose's format: variables, escapes and values of several lines are not interpreted.
     */
    static List<LintedSetting> readEnvFile(String text, Function<Integer, Place> places) {
        List<LintedSetting> settings = new ArrayList<>();
        String[] lines = text.split("\\R", -1);
        for (int i = 0; i < lines.length; i++) {
            String line = lines[i].strip().replaceFirst("^export\\s+", "");
            int equals = line.indexOf('=');
            if (equals < 1 || line.startsWith("#")) {
                continue;
            }
            String value = line.substring(equals + 1).strip();
            boolean quoted = value.matches("(?s)\"[^\"]*\"(\\s+#.*)?|'[^']*'(\\s+#.*)?");
            settings.add(LintedSetting.of(
                    line.substring(0, equals).strip(),
                    quoted
                            ? value.substring(1, value.indexOf(value.charAt(0), 1))
                            : value.replaceFirst("(?<!\\s)\\s++#.*", ""),
                    places.apply(i + 1)));
        }
        return settings;
    }

    /** Whether the settings contain a key that is typical of {@code server.properties}. */
    static boolean hasBrokerKey(List<LintedSetting> settings) {
        return settings.stream().map(LintedSetting::key).anyMatch(TYPICAL_BROKER_KEYS::contains);
    }
}
