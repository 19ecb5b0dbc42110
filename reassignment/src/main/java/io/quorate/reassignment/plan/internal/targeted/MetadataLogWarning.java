// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.targeted;

import io.quorate.cluster.ConfigValue;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.reassignment.plan.ReassignmentGoal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Warns that an emptied log dir keeps the metadata log of a KRaft node. Brokers do not list that log among their replicas, so its place is
 * derived from their configs. {@code ClusterReading} calls it for the plan, and {@code LogDirDrain} for the result.
 */
public final class MetadataLogWarning {
    private static final String REMEDY = " the node's metadata log (__cluster_metadata-0), which no reassignment moves."
            + " Without it, a controller loses its copy of the cluster's metadata, and the only controller loses every topic."
            + " Before you remove the disk, follow \"Removing a disk\" in docs/reassignment.md.";

    private MetadataLogWarning() {}

    /** Returns the warning, unless the configs show that the metadata log is elsewhere, or that the broker uses ZooKeeper. */
    public static Optional<String> describe(ReassignmentGoal.EmptyLogDir goal, Map<Integer, BrokerSettings> brokers) {
        BrokerSettings settings = brokers.getOrDefault(goal.broker(), new BrokerSettings(Map.of()));
        if (value(settings, "process.roles").isEmpty()
                && value(settings, "zookeeper.connect").isPresent()) {
            return Optional.empty();
        }
        List<String> logDirs = logDirs(settings);
        Optional<String> metadataDir = metadataDir(settings);
        String emptied = normalize(goal.logDir());
        String name = "Log dir " + goal.logDir() + " of broker " + goal.broker();
        if (metadataDir.equals(Optional.of(emptied))) {
            return Optional.of(name + " holds" + REMEDY);
        }
        // A broker reports absolute paths, which cannot be compared with relative ones in its configs.
        boolean isElsewhere = logDirs.contains(emptied)
                && metadataDir.filter(path -> path.matches("([A-Za-z]:)?/.*")).isPresent();
        return isElsewhere
                ? Optional.empty()
                : Optional.of(
                        name + " may hold" + REMEDY
                                + " The broker's configs could not be read or have relative paths, so look for that directory on the disk.");
    }

    /** Whether the configs show that the node is a controller, and that its metadata log is in the log dir. A broker can fetch its log again. */
    public static boolean holdsLogOfController(
            ReassignmentGoal.EmptyLogDir goal, Map<Integer, BrokerSettings> brokers) {
        BrokerSettings settings = brokers.get(goal.broker());
        return settings != null
                && value(settings, "process.roles").orElse("").contains("controller")
                && metadataDir(settings).equals(Optional.of(normalize(goal.logDir())));
    }

    /** Whether the log dir may hold a controller's metadata log, because the configs show neither that it is elsewhere nor that the node is only a broker. */
    public static boolean mayHoldLogOfController(
            ReassignmentGoal.EmptyLogDir goal, Map<Integer, BrokerSettings> brokers) {
        boolean isOnlyBroker = Optional.ofNullable(brokers.get(goal.broker()))
                .flatMap(settings -> value(settings, "process.roles"))
                .filter(roles -> !roles.contains("controller"))
                .isPresent();
        return !isOnlyBroker && describe(goal, brokers).isPresent();
    }

    private static List<String> logDirs(BrokerSettings settings) {
        return value(settings, "log.dirs").or(() -> value(settings, "log.dir")).stream()
                .flatMap(paths -> Arrays.stream(paths.split(",")))
                .map(MetadataLogWarning::normalize)
                .toList();
    }

    private static Optional<String> metadataDir(BrokerSettings settings) {
        return value(settings, "metadata.log.dir")
                .map(MetadataLogWarning::normalize)
                .or(() -> logDirs(settings).stream().findFirst());
    }

    private static Optional<String> value(BrokerSettings settings, String key) {
        return settings.strongestValue(key)
                .filter(value -> !value.isHidden())
                .map(ConfigValue::value)
                .filter(value -> !value.isBlank());
    }

    /** The path belongs to the broker's file system, so {@code Path} cannot parse it. */
    private static String normalize(String path) {
        return (path.strip() + "/").replace('\\', '/').replaceAll("/(\\.?/)+", "/");
    }
}
