// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.cluster.Observed;
import io.quorate.internal.BrokerSettings;
import io.quorate.internal.RetentionReset;
import io.quorate.internal.ThreadCounts;
import io.quorate.internal.config.InheritedChange;
import io.quorate.internal.text.Text;
import io.quorate.topic.Risk;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.PinChange;
import io.quorate.upgrade.plan.internal.StartHazards;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Stops a rollback in which one of the {@link StartHazards} would delete records. Dynamic configs may have changed since the plan. */
record RollbackRetention(RunContext context, Roll back) {
    void require() {
        if (context.plan().era() != Era.KRAFT) {
            return;
        }
        Map<Integer, BrokerSettings> brokers = read();
        Map<Integer, InheritedChange.Defaults> defaults = new TreeMap<>();
        Set<String> causes = new TreeSet<>();
        for (int node : context.plan().brokerIds()) {
            // A broker that is down is taken to be like the others, except for their own thread counts.
            Optional.ofNullable(brokers.get(node))
                    .or(() -> brokers.values().stream()
                            .findFirst()
                            .map(other -> StartHazards.without(other, Source.DYNAMIC_BROKER, ThreadCounts.KEYS)))
                    .flatMap(broker -> atStart(node, broker, causes))
                    .ifPresent(found -> defaults.put(node, found));
        }
        Set<String> victims = defaults.isEmpty() ? Set.of() : victims(defaults);
        if (!victims.isEmpty()) {
            List<String> reasons = new ArrayList<>(List.of("The rollback would delete records of "
                    + Text.named("topic", victims) + ", so no node was stopped."));
            reasons.addAll(causes);
            reasons.add("Then repeat the call.");
            throw new RunStoppedException(Outcome.BLOCKED, reasons);
        }
        causes.forEach(context.tracker()::warn);
    }

    /** Does not wait for a cluster that may need this rollback in order to respond. */
    private Map<Integer, BrokerSettings> read() {
        Observed<Map<Integer, BrokerSettings>> brokers = RequiredReads.attempt(context.gateway()::brokerSettings);
        if (brokers.orElse(Map.of()).isEmpty() && !brokers.isComplete()) {
            if (context.journal().interrupted().isEmpty()
                    && context.stoppedNodes().isEmpty()
                    && RunStoppedException.denial(brokers.gaps()).isEmpty()) {
                return new RequiredReads(context).read("the brokers' retention", context.gateway()::brokerSettings);
            }
            context.tracker()
                    .warn("Could not check whether the brokers keep their retention in the rollback: "
                            + brokers.gaps().get(0).describe() + ".");
        }
        return brokers.orElse(Map.of());
    }

    /** What topics should inherit from a broker that is rolled back, and what they would; empty if it meets no bug. */
    private Optional<InheritedChange.Defaults> atStart(int node, BrokerSettings now, Set<String> causes) {
        Optional<KafkaVersion> running = context.status(node).version();
        if (!context.journal().isUpdated(node) && (back.version().isEmpty() || running.equals(back.version()))) {
            return Optional.empty();
        }
        BrokerSettings restored = Changes.applied(new PreviousSettings(context, node).known(), now);
        Optional<KafkaVersion> release = back.version().or(() -> running);
        Optional<ThreadCounts.Jump> jump =
                release.flatMap(known -> StartHazards.certainRejection(restored, known.line()));
        if (jump.isPresent()) {
            boolean isOwn = jump.get().perBroker();
            causes.add("After the rollback, " + (isOwn ? "broker " + node + " rejects its" : "brokers reject their")
                    + " dynamic configs (" + ThreadCounts.BUG
                    + "). Set " + (isOwn ? "that broker's" : "the cluster's") + " dynamic "
                    + jump.get().key() + " to between half and twice its static value of "
                    + jump.get().file() + " with quorate.configs().");
            return Optional.of(InheritedChange.Defaults.of(restored, StartHazards.afterRejection(restored)));
        }
        boolean resets = release.map(StartHazards::resetsRetention).orElseGet(() -> RetentionReset.mayAffect(now));
        Optional<Long> lost = StartHazards.lostRetention(restored).filter(time -> resets);
        lost.ifPresent(time -> causes.add(
                "After the rollback, brokers with a dynamic log setting use seven days instead of their retention in hours or minutes ("
                        + RetentionReset.BUG + "). Pin the longest retention of any broker: "
                        + PinChange.call(PinChange.CLUSTER, RetentionReset.RETENTION, time) + "."));
        return lost.map(time -> InheritedChange.Defaults.of(restored, StartHazards.withSevenDays(restored)));
    }

    private Set<String> victims(Map<Integer, InheritedChange.Defaults> defaults) {
        ClusterState state = new RequiredReads(context).state("the topics", seen -> List.of(seen.topics()));
        List<InheritedChange> changes =
                InheritedChange.of(state, StartHazards.RETENTION, defaults, Optional.empty()).stream()
                        .filter(change -> change.risks().stream().anyMatch(risk -> risk.risk() == Risk.DATA_LOSS))
                        .toList();
        Map<String, Instant> oldest = context.gateway()
                .oldestRecords(
                        changes.stream().map(InheritedChange::topic).distinct().toList());
        Set<String> victims = new TreeSet<>();
        for (InheritedChange change : changes) {
            Instant first = oldest.get(change.topic().name());
            if (first != null && change.losesRecords(first, state.observedAt(), bytes -> true)) {
                victims.add(change.topic().name());
            }
        }
        return victims;
    }
}
