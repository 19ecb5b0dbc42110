// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.internal.remedy.DiskRemedies;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The part of {@link HealthCheck} that finds failed, filling and cordoned log dirs. */
final class LogDirRules {
    private final ClusterState state;
    private final HealthPolicy policy;
    private final Map<Integer, List<LogDir>> logDirsByBroker;
    private final List<LogDirFinding.Place> failed = new ArrayList<>();
    private final Map<LogDirFinding.Fill, LogDir> filling = new LinkedHashMap<>();
    private final List<LogDirFinding.Place> cordoned = new ArrayList<>();
    private final Set<Integer> brokersWithFullDir = new TreeSet<>();
    private String firstProblem = "";

    private LogDirRules(ClusterState state, HealthPolicy policy) {
        this.state = state;
        this.logDirsByBroker = state.logDirs().orElse(Map.of());
        this.policy = policy;
    }

    static LogDirRules of(ClusterState state, HealthPolicy policy) {
        LogDirRules rules = new LogDirRules(state, policy);
        rules.logDirsByBroker.forEach((nodeId, dirs) -> dirs.forEach(dir -> rules.add(nodeId, dir)));
        return rules;
    }

    private void add(int nodeId, LogDir dir) {
        LogDirFinding.Place place = new LogDirFinding.Place(nodeId, dir.path());
        dir.problem().ifPresent(what -> {
            firstProblem = failed.isEmpty() ? what : firstProblem;
            failed.add(place);
        });
        dir.space().filter(space -> space.totalBytes() > 0).ifPresent(space -> {
            double usable = (double) space.usableBytes() / space.totalBytes();
            if (usable < policy.usableWarning()) {
                filling.put(new LogDirFinding.Fill(place, usable, space.usableBytes()), dir);
            }
            if (usable < policy.usableCritical()) {
                brokersWithFullDir.add(nodeId);
            }
        });
        if (dir.cordoned()) {
            cordoned.add(place);
        }
    }

    boolean hasFailed(int nodeId) {
        return failed.stream().anyMatch(place -> place.nodeId() == nodeId);
    }

    boolean isFull(int nodeId) {
        return brokersWithFullDir.contains(nodeId);
    }

    List<HealthFinding> findings() {
        List<HealthFinding> findings = new ArrayList<>();
        if (!failed.isEmpty()) {
            findings.add(new LogDirFinding.Failed(failed, firstProblem));
        }
        if (!filling.isEmpty()) {
            List<LogDirFinding.Fill> fills = new ArrayList<>(filling.keySet());
            fills.sort(Comparator.comparingDouble(LogDirFinding.Fill::usable));
            LogDir dir = Objects.requireNonNull(filling.get(fills.getFirst()));
            FillingDisk fullest =
                    new FillingDisk(fills.getFirst().place().nodeId(), dir, logDirsByBroker, policy.usableWarning());
            var topics = filling.values().stream().flatMap(one -> one.topics().stream());
            findings.add(new LogDirFinding.Filling(
                    fills,
                    brokersWithFullDir.isEmpty() ? HealthSeverity.WARNING : HealthSeverity.CRITICAL,
                    Optional.of(fullest.explain(DiskRemedies.adviceForTieredTopics(state, topics)))));
        }
        if (!cordoned.isEmpty()) {
            findings.add(new LogDirFinding.Cordoned(cordoned));
        }
        return findings;
    }
}
