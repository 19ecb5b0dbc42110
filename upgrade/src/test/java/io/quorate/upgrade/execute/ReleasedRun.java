// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.architecture.ReleasedFile;
import io.quorate.cluster.ConfigValue;
import io.quorate.upgrade.journal.FileUpgradeJournal;
import io.quorate.upgrade.json.UpgradePlanJson;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * An unfinished run that a release left on a simulated cluster. Its sample has the journal, the plan unless the run is a migration, and in
 * {@code cluster.properties} the state of the cluster and its hosts at that moment. So the current code has no part in the run's past.
 *
 * @param simulation the cluster in that state, with a copy of the journal
 * @param sample the directory of that copy
 */
@CanIgnoreReturnValue
record ReleasedRun(Simulation simulation, Path sample) {
    /** Gives the recorded state to a new simulation, which must have the nodes and partitions of the one that the release ran on. */
    static ReleasedRun load(String name, Simulation simulation, Path directory) throws IOException {
        ReleasedFile released = ReleasedFile.of(name);
        Properties state = new Properties();
        state.load(
                new StringReader(ReleasedFile.of(name + "/cluster.properties").text()));
        SimulatedCluster cluster = simulation.cluster();
        cluster.sleep(Duration.between(cluster.now(), Instant.parse(state.getProperty("time"))));
        cluster.dynamic.putAll(below("dynamic/", state));
        below("oldestRecord/", state).forEach((topic, time) -> cluster.oldestRecords.put(topic, Instant.parse(time)));
        cluster.nodes.values().forEach(node -> loadNode(node, state, simulation.lifecycle()));
        // The ISRs and the quorum follow the nodes only while time passes.
        cluster.sleep(Duration.ofMinutes(1));
        Path copy = released.copyTo(directory);
        return new ReleasedRun(simulation.with(FileUpgradeJournal.in(copy)), copy);
    }

    private static void loadNode(SimulatedNode node, Properties state, SimulatedLifecycle hosts) {
        String prefix = node.nodeId + "/";
        for (String copy : below(prefix + "hasCopy/", state).keySet()) {
            replace(node.files, below(prefix + "copy/" + copy + "/", state));
            hosts.keepSettings(new Fence("released", 1), node.nodeId, copy);
        }
        replace(node.files, below(prefix + "file/", state));
        replace(node.loaded, below(prefix + "loaded/", state));
        node.installed = KafkaVersion.of(state.getProperty(prefix + "installed"));
        node.runs = KafkaVersion.of(state.getProperty(prefix + "runs"));
        node.running = Boolean.parseBoolean(state.getProperty(prefix + "running"));
        node.starts = Integer.parseInt(state.getProperty(prefix + "starts"));
    }

    private static void replace(Map<String, String> settings, Map<String, String> values) {
        settings.clear();
        settings.putAll(values);
    }

    private static Map<String, String> below(String prefix, Properties state) {
        return state.stringPropertyNames().stream()
                .filter(name -> name.startsWith(prefix))
                .collect(Collectors.toMap(name -> name.substring(prefix.length()), state::getProperty));
    }

    /** Lets plans see the brokers' settings, their files and the age of the records, and so the losses that a restart would cause. */
    static void showLossesInPlans(Simulation simulation) {
        SimulatedCluster cluster = simulation.cluster();
        cluster.surroundings = survey -> {
            Map<Integer, Map<String, List<ConfigValue>>> settings = new TreeMap<>();
            cluster.brokerSettings().orElse(Map.of()).forEach((node, broker) -> settings.put(node, broker.values()));
            return survey.brokerSettings(settings)
                    .oldestRecords(cluster.observeOldestRecords())
                    .nextStarts(settings.keySet().stream()
                            .collect(Collectors.toMap(
                                    node -> node,
                                    node -> simulation.lifecycle().nextStart(node, PendingEdits.COMPARED_KEYS))));
        };
    }

    /** The plan of the run's latest call. */
    UpgradePlan plan() throws IOException {
        try (InputStream in = Files.newInputStream(sample.resolve("plan.json"))) {
            return UpgradePlanJson.read(in);
        }
    }

    /** Continues the call that was killed, with the plan that the journal holds. */
    UpgradeResult resume() {
        return simulation.run(coordinator -> coordinator.resume(Map.of()).orElseThrow());
    }

    UpgradeResult rollBack() throws IOException {
        return simulation.rollBack(plan());
    }
}
