// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import io.quorate.deploy.lint.LintFinding.Severity;
import io.quorate.internal.file.EnvFile;
import io.quorate.internal.file.Misreading;
import io.quorate.internal.file.PropertiesEntry;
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
     * value, and returns every occurrence of a repeated key. In a broker's file, it reports what Kafka does not get as it was typed.
     */
    static List<LintedSetting> read(String text, Function<Integer, Place> places, Manifests found) {
        List<LintedSetting> settings = new ArrayList<>();
        List<LintFinding> misread = new ArrayList<>();
        for (PropertiesEntry entry : PropertiesEntry.split(text)) {
            if (!entry.isSetting()) {
                continue;
            }
            Place place = places.apply(entry.line());
            Map<String, String> parsed =
                    UnreadableFile.ifRefused(entry.line(), () -> PropertiesEntry.parse(List.of(entry)));
            if (entry.isBehindByteOrderMark()) {
                misread.add(finding(Severity.ERROR, place, Misreading.BYTE_ORDER_MARK));
                continue;
            }
            if (entry.wasSavedInAnotherEncoding()) {
                misread.add(finding(Severity.WARNING, place, Misreading.AS_ISO_8859_1));
            }
            parsed.forEach((key, value) -> settings.add(LintedSetting.of(key, value.stripTrailing(), place)));
        }
        if (mentionsBrokerKey(text)) {
            found.readerFindings.addAll(misread);
        }
        return settings;
    }

    private static LintFinding finding(Severity severity, Place place, Misreading how) {
        return new LintFinding(LintRule.K34, severity, place, how.reason(), how.remedy());
    }

    /** Parses a value of a ConfigMap. It may be a script or another program's file, so it is skipped unless it mentions a broker key. */
    static List<LintedSetting> ofConfigMap(Yaml value, Manifests found) {
        String text = value.textOr("");
        if (!mentionsBrokerKey(text)) {
            return List.of();
        }
        // A block begins on the line after its key.
        Function<Integer, Place> places =
                line -> new Place(value.place().file(), value.place().line() + line);
        try {
            String mounted =
                    PropertiesEntry.asMounted(UnreadableFile.ifRefused(0, () -> TextFile.requireWithinLimits(text)));
            return read(mounted, places, found);
        } catch (UnreadableFile e) {
            found.reportNotRead(places.apply(e.line()), e.reason());
            return List.of();
        }
    }

    private static boolean mentionsBrokerKey(String text) {
        return TYPICAL_BROKER_KEYS.stream().anyMatch(text::contains);
    }

    static List<LintedSetting> readEnvFile(String text, Function<Integer, Place> places) {
        return UnreadableFile.ifRefused(1, () -> EnvFile.parse(text)).stream()
                .map(variable -> LintedSetting.of(variable.name(), variable.value(), places.apply(variable.line())))
                .toList();
    }

    /** Whether the settings contain a key that is typical of {@code server.properties}. */
    static boolean hasBrokerKey(List<LintedSetting> settings) {
        return settings.stream().map(LintedSetting::key).anyMatch(TYPICAL_BROKER_KEYS::contains);
    }
}
