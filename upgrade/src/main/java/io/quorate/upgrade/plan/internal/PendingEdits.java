// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.cluster.ConfigValue;
import io.quorate.internal.BrokerKeys;
import io.quorate.internal.BrokerSettings;
import io.quorate.internal.InheritedConfigs;
import io.quorate.internal.ThreadCounts;
import io.quorate.internal.Tiering;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightReport;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the edits of a broker's static configuration that take effect at its next start. */
public final class PendingEdits {

    private static final String METADATA_DIR = "metadata.log.dir";

    /** The keys that are compared. Each has a rule, and none holds a secret. */
    public static final Set<String> KEYS = Stream.<Collection<String>>of(
                    InheritedConfigs.brokerKeys(),
                    ThreadCounts.KEYS,
                    List.of(
                            "log.dirs",
                            "log.dir",
                            METADATA_DIR,
                            Tiering.BROKER_KEY,
                            "authorizer.class.name",
                            "offsets.retention.minutes",
                            "socket.request.max.bytes",
                            "group.max.session.timeout.ms",
                            "transaction.max.timeout.ms"))
            .flatMap(Collection::stream)
            .collect(Collectors.toUnmodifiableSet());

    public static final String UNPARSABLE_REMEDY =
            "Correct the value in the file or manifest. If Kafka never sees it, plan again with override(PreflightCheck.NEXT_START, reason).";

    /** What a start script may replace, such as {@code %SIZE%} or {@code MAX_SIZE}. */
    private static final Pattern PLACEHOLDER = Pattern.compile("[$%@#{<_].+|[A-Z]+_[A-Z0-9_]+|PLACEHOLDER");

    private PendingEdits() {}

    /** What a broker read from its file when it started: empty if the file did not set a key. Omits undisclosed values. */
    public static Map<String, Optional<String>> loaded(BrokerSettings broker, Set<String> keys) {
        Map<String, Optional<String>> found = new TreeMap<>();
        for (String key : keys) {
            Optional<ConfigValue> inFile = broker.at(ConfigValue.Source.STATIC_BROKER, key);
            if (inFile.filter(ConfigValue::isHidden).isEmpty()) {
                found.put(key, inFile.map(ConfigValue::value));
            }
        }
        return found;
    }

    /** The change from the loaded values to those of the next start, without the keys that the run's own change overwrites. */
    public static ConfigChange between(Map<String, Optional<String>> loaded, NextStart next, ConfigChange own) {
        Set<String> skipped = Changes.keys(own);
        skipped.addAll(next.unreadable().keySet());
        Map<String, String> set = new TreeMap<>();
        Set<String> unset = new TreeSet<>();
        loaded.forEach((key, before) -> {
            String after = next.settings().get(key);
            if (after == null) {
                before.ifPresent(any -> unset.add(key));
            } else if (before.filter(value -> BrokerSettings.same(value, after)).isEmpty()) {
                set.put(key, after);
            }
        });
        set.keySet().removeAll(skipped);
        unset.removeAll(skipped);
        return ConfigChange.of(set, unset);
    }

    /** The values of a start that are readable and well-formed: empty if it does not set a key. */
    public static Map<String, Optional<String>> values(NextStart start) {
        Map<String, Optional<String>> values = new TreeMap<>();
        for (String key : KEYS) {
            Optional<String> value = Optional.ofNullable(start.settings().get(key));
            if (!start.unreadable().containsKey(key)
                    && value.flatMap(text -> BrokerKeys.complaint(key, text)).isEmpty()) {
                values.put(key, value);
            }
        }
        return values;
    }

    /** A clause for each value that Kafka would exit on, and that the run's own change does not overwrite. */
    public static List<String> unparsable(
            NextStart next, ConfigChange own, Optional<KafkaVersion> target, @Nullable DetectedVersion running) {
        Optional<ReleaseLine> release = target.or(next::release)
                .map(KafkaVersion::line)
                .or(() -> Optional.ofNullable(running).flatMap(DetectedVersion::line));
        List<String> found = new ArrayList<>();
        next.settings().forEach((key, value) -> {
            boolean isRead = release.stream().allMatch(line -> BrokerKeys.isKnown(key, line.major(), line.minor()));
            if (isRead
                    && !Changes.keys(own).contains(key)
                    && !PLACEHOLDER.matcher(value).matches()) {
                BrokerKeys.complaint(key, value)
                        .ifPresent(type -> found.add(
                                "cannot start with " + key + "=" + value + ", because Kafka expects " + type));
            }
        });
        return found;
    }

    /** Writes a change into these values. */
    public static void apply(ConfigChange change, Map<String, Optional<String>> values) {
        change.set().forEach((key, value) -> values.put(key, Optional.of(value)));
        change.unset().forEach(key -> values.put(key, Optional.empty()));
    }

    /** A start with exactly these values. A key that they omit is unreadable. */
    public static NextStart startWith(Map<String, Optional<String>> loaded) {
        Set<String> omitted = new TreeSet<>(KEYS);
        omitted.removeAll(loaded.keySet());
        NextStart.Builder start = NextStart.builder().unreadable(omitted, "the broker does not report it");
        loaded.forEach((key, value) -> value.ifPresent(text -> start.setting(key, text)));
        return start.build();
    }

    /** The log dirs of a configuration; none if they are unreadable. */
    public static List<String> logDirs(NextStart start) {
        return directories(start, List.of("log.dirs", "log.dir"));
    }

    /** Whether a log dir that a broker reports, always by its absolute path, is one of those in a configuration. */
    public static boolean isAmong(String reported, List<String> configured) {
        return configured.stream()
                .map(PendingEdits::path)
                .anyMatch(one -> path(reported).equals(one) || (!one.startsWith("/") && reported.endsWith("/" + one)));
    }

    private static String path(String text) {
        return text.strip().replace('\\', '/').replaceAll("/+", "/").replaceAll("^\\./|/$", "");
    }

    /** The directory of the metadata log; empty if it is unreadable. */
    public static Optional<String> metadataDir(NextStart start) {
        return directories(start, List.of(METADATA_DIR, "log.dirs", "log.dir")).stream()
                .findFirst();
    }

    private static List<String> directories(NextStart start, List<String> keys) {
        for (String key : keys) {
            String value = start.settings().get(key);
            if (value != null) {
                return List.of(value.split("\\s*,\\s*", 0));
            } else if (start.unreadable().containsKey(key)) {
                return List.of();
            }
        }
        return List.of("/tmp/kafka-logs");
    }

    /** Whether a plan has found a node whose restart changes more than was requested. */
    public static boolean areFoundIn(PreflightReport report) {
        return report.findings().stream()
                .anyMatch(finding -> finding.check() == PreflightCheck.NEXT_START
                        && finding.severity() != PreflightFinding.Severity.PASSED);
    }
}
