// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.internal.bugs.ThreadCounts;
import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.config.Tiering;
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

/**
 * Finds pending edits: changes that somebody has made to a broker's file or pod template since it started, and that take effect at its next
 * start. Without this comparison, a restart would apply them unchecked, even a shorter retention.
 *
 * <p>It compares the static values that the running broker reports with the {@link NextStart} that its lifecycle reads. The preflight uses
 * it for the plan, and the run around the restart and the rollback of a node.
 */
public final class PendingEdits {

    private static final String METADATA_DIR = "metadata.log.dir";

    /** The keys that are compared. The checks have a rule for each of them, and none holds a secret. */
    public static final Set<String> COMPARED_KEYS = Stream.<Collection<String>>of(
                    InheritedConfigs.brokerKeys(),
                    ThreadCounts.KEYS,
                    List.of(
                            "log.dirs",
                            "log.dir",
                            METADATA_DIR,
                            Tiering.BROKER_ENABLE_KEY,
                            "authorizer.class.name",
                            "offsets.retention.minutes",
                            "socket.request.max.bytes",
                            "group.max.session.timeout.ms",
                            "transaction.max.timeout.ms"))
            .flatMap(Collection::stream)
            .collect(Collectors.toUnmodifiableSet());

    public static final String UNPARSABLE_REMEDY =
            "Correct the value in the file or manifest. If Kafka never sees it, plan again with override(PreflightCheck.NEXT_START, reason).";

    /** Matches a value that a start script may replace, such as {@code %SIZE%} or {@code MAX_SIZE}. */
    private static final Pattern PLACEHOLDER = Pattern.compile("[$%@#{<_].+|[A-Z]+_[A-Z0-9_]+|PLACEHOLDER");

    private PendingEdits() {}

    /**
     * Returns the change from the loaded values to those of the next start. Omits the keys that are unreadable in the next start, and those
     * that the run's own change overwrites.
     */
    public static ConfigChange between(FileValues loaded, NextStart next, ConfigChange runChange) {
        Set<String> skipped = Changes.keys(runChange);
        skipped.addAll(next.unreadable().keySet());
        Map<String, String> set = new TreeMap<>();
        Set<String> unset = new TreeSet<>();
        loaded.forEach((key, before) -> {
            String after = next.settings().get(key);
            if (after == null) {
                before.ifPresent(_ -> unset.add(key));
            } else if (before.filter(value -> BrokerSettings.isSameValue(value, after))
                    .isEmpty()) {
                set.put(key, after);
            }
        });
        set.keySet().removeAll(skipped);
        unset.removeAll(skipped);
        return Changes.unchecked(set, unset);
    }

    /**
     * Returns a clause for each value that would make Kafka exit at the start. Skips keys that the starting release does not know, keys
     * that the run's own change overwrites, and placeholders.
     */
    public static List<String> describeUnparsableValues(
            NextStart next, ConfigChange runChange, Optional<KafkaVersion> target, @Nullable DetectedVersion running) {
        Optional<ReleaseLine> release = target.or(next::release)
                .map(KafkaVersion::line)
                .or(() -> Optional.ofNullable(running).flatMap(DetectedVersion::line));
        List<String> problems = new ArrayList<>();
        next.settings().forEach((key, value) -> {
            boolean isKnownToRelease =
                    release.stream().allMatch(line -> BrokerKeys.isKnown(key, line.major(), line.minor()));
            if (isKnownToRelease
                    && !Changes.keys(runChange).contains(key)
                    && !PLACEHOLDER.matcher(value).matches()) {
                BrokerKeys.expectedIfInvalid(key, value)
                        .ifPresent(expected -> problems.add(
                                "cannot start with " + key + "=" + value + ", because Kafka expects " + expected));
            }
        });
        return problems;
    }

    /** Returns the log dirs of a start; none if they are unreadable. */
    public static List<String> logDirs(NextStart start) {
        return directories(start, List.of("log.dirs", "log.dir"));
    }

    /**
     * Whether a log dir that a broker reports is one of the configured ones. A broker always reports an absolute path, so a relative path
     * matches its end.
     */
    public static boolean isConfiguredLogDir(String reported, List<String> configured) {
        return configured.stream()
                .map(PendingEdits::normalizePath)
                .anyMatch(dir ->
                        normalizePath(reported).equals(dir) || (!dir.startsWith("/") && reported.endsWith("/" + dir)));
    }

    private static String normalizePath(String text) {
        return text.strip().replace('\\', '/').replaceAll("/+", "/").replaceAll("^\\./|/$", "");
    }

    /** Returns the directory of the metadata log, which defaults to the first log dir; empty if it is unreadable. */
    public static Optional<String> metadataDir(NextStart start) {
        return directories(start, List.of(METADATA_DIR, "log.dirs", "log.dir")).stream()
                .findFirst();
    }

    /** Returns the directories in the first of these keys that is set, or Kafka's default. Returns none if an unreadable key comes first. */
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

    /**
     * Whether a plan has found a node whose restart changes more than was requested: by a pending edit, another release or a lost
     * directory.
     */
    public static boolean areFoundIn(PreflightReport report) {
        return report.findings().stream()
                .anyMatch(finding -> finding.check() == PreflightCheck.NEXT_START
                        && finding.severity() != PreflightFinding.Severity.PASSED);
    }
}
