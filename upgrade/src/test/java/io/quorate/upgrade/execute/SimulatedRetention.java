// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.execute.RetentionState.BROKERS;
import static io.quorate.upgrade.execute.RetentionState.HOURS;
import static io.quorate.upgrade.execute.RetentionState.MS;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.Durability;
import io.quorate.topology.QuorumKind;
import io.quorate.topology.TopologyChange;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Two simulated brokers without records, which run from the files of a topology. */
final class SimulatedRetention extends RetentionScene {
    private static final ClusterTopology TOPOLOGY = ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
            .release("3.9.2")
            .quorum(QuorumKind.STATIC)
            .durability(Durability.of(2, 1))
            .combined(1)
            .brokers(2)
            .build();

    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Weather.CALM);
    private final Simulation simulation = Simulation.of(cluster);

    SimulatedRetention(RetentionState state) {
        for (NodeRole role : List.of(NodeRole.COMBINED, NodeRole.BROKER)) {
            SimulatedNode node = cluster.add(role, Optional.empty(), Simulation.OLD);
            state.file(node.nodeId).forEach((key, time) -> node.files.put(key, RetentionState.text(key, time)));
            node.loaded.putAll(node.files);
        }
        state.dynamic().forEach(this::setDynamic);
        cluster.surroundings =
                survey -> survey.brokerSettings(settings()).oldestRecords(cluster.observeOldestRecords());
    }

    /** The same cluster with the same journal, for another branch of a sequence. */
    SimulatedRetention copy() {
        SimulatedRetention copy = new SimulatedRetention(state());
        BROKERS.forEach(broker -> copy.cluster.node(broker).starts = cluster.node(broker).starts);
        try (UpgradeJournalSession session = copy.simulation.journal().open(SimulatedCluster.ID)) {
            simulation.journal().read(SimulatedCluster.ID).forEach(session::append);
        }
        return copy;
    }

    /** The configs, and the pins that an unfinished run hands on to the next. */
    List<Object> identity() {
        RunJournal run = new RunJournal(simulation.journal().read(SimulatedCluster.ID), cluster);
        return List.of(state(), run.intent(JournalKey.PINS).filter(_ -> !run.isSettled()));
    }

    private Map<Integer, Map<String, List<ConfigValue>>> settings() {
        Map<Integer, Map<String, List<ConfigValue>>> settings = new TreeMap<>();
        cluster.brokerSettings().orElse(Map.of()).forEach((node, broker) -> settings.put(node, broker.values()));
        return settings;
    }

    @Override
    RetentionState state() {
        Map<Integer, Map<String, Long>> files = new TreeMap<>();
        for (int broker : BROKERS) {
            Map<String, Long> file = new TreeMap<>();
            cluster.node(broker).loaded.forEach((key, text) -> file.put(key, RetentionState.hours(key, text)));
            files.put(broker, file);
        }
        Map<String, Long> dynamic = new TreeMap<>();
        cluster.dynamic.forEach(
                (name, text) -> dynamic.put(name.replace("/" + MS, ""), RetentionState.hours(MS, text)));
        return new RetentionState(files, dynamic);
    }

    @Override
    void setDynamic(String scope, long hours) {
        cluster.dynamic.put(scope + "/" + MS, RetentionState.text(MS, hours));
    }

    @Override
    UpgradePlan plan(UpgradeRequest.Builder request) {
        EnumSet.complementOf(EnumSet.of(PreflightCheck.CONFIGS, PreflightCheck.DATA_LOSS))
                .forEach(check -> request.override(check, "simulated"));
        return UpgradePlanner.targeting(request.build()).plan(simulation.survey());
    }

    @Override
    RollingUpgradeCoordinator.Builder coordinator() {
        return simulation.coordinator().canarySoak(Duration.ZERO);
    }

    @Override
    Edits edits(RetentionOperation operation, RetentionState before) {
        if (operation.means() != RetentionOperation.Means.TOPOLOGY) {
            return super.edits(operation, before);
        }
        ClusterTopologyBuilder declared = TOPOLOGY.toBuilder();
        operation.change(before).set().forEach(declared::property);
        TopologyChange change = declared.build().changeFrom(observedTopology());
        Map<Integer, ConfigChange> changes = new TreeMap<>();
        if (!change.steps().isEmpty()) {
            changes.putAll(UpgradeRequest.restartFor(change).build().nodeChanges());
        }
        changes.keySet().retainAll(operation.brokers());
        return new Edits(changes, change.describe());
    }

    private ClusterTopology observedTopology() {
        Map<Integer, ConfigSet> effective = new TreeMap<>();
        Map<Integer, ConfigSet> files = new TreeMap<>();
        settings().forEach((broker, settings) -> {
            Map<String, ConfigValue> values = new TreeMap<>();
            Stream.of(TOPOLOGY.nodeProperties(broker), cluster.node(broker).loaded)
                    .forEach(lines -> lines.forEach(
                            (key, text) -> values.put(key, new ConfigValue(text, ConfigValue.Source.STATIC_BROKER))));
            files.put(broker, new ConfigSet(values));
            Stream.of(MS, HOURS)
                    .forEach(key -> settings.getOrDefault(key, List.of()).stream()
                            .findFirst()
                            .ifPresent(value -> values.put(key, value)));
            effective.put(broker, new ConfigSet(values));
        });
        ClusterState seen = cluster.observe();
        return ClusterTopology.of(ClusterState.builder(TOPOLOGY.clusterId(), cluster.now())
                .brokers(seen.brokers())
                .quorum(seen.quorum())
                .features(seen.features())
                .brokerConfigs(Observed.present(effective))
                .staticLogDefaults(files)
                .build());
    }
}
