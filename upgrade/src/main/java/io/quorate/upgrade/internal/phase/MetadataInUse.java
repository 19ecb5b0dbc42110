// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.Rollback;
import io.quorate.upgrade.plan.RollbackStep;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.MetadataSupport;
import io.quorate.upgrade.plan.internal.UpgradePlanBuilder;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import io.quorate.upgrade.version.ReleaseTable;
import io.quorate.upgrade.version.internal.PathQuery;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Asks the cluster which feature levels or which inter-broker protocol it uses now, and so whether a way back to an older release or
 * protocol still exists. A plan shows the cluster as it was, and the journal describes only its latest run, so neither may know of a
 * finalization.
 *
 * <p>What cannot be read is no obstacle, because the cluster may need the call in order to recover. The plan and the journal decide then.
 */
public record MetadataInUse(RunContext context) {
    private static final String PROTOCOL = "inter.broker.protocol.version";

    /** Returns the rollback, or a refusal if its release does not support a feature level that would remain after its steps. */
    static Rollback refuseIfLevelsUnsupported(Rollback rollback, Optional<ClusterState> state) {
        Optional<KafkaVersion> release = UpgradeRollback.undoRollOf(rollback).flatMap(Roll::version);
        if (release.isEmpty() || !(rollback instanceof Rollback.Possible possible)) {
            return rollback;
        }
        Map<String, Integer> levels = finalizedLevels(state);
        for (RollbackStep step : possible.steps()) {
            if (step instanceof RollbackStep.LowerFeature lowerStep) {
                levels.computeIfPresent(lowerStep.feature(), (feature, level) -> Math.min(level, lowerStep.toLevel()));
            }
        }
        return MetadataSupport.kraftObstacle(release.get(), levels, ReleaseTable.builtIn())
                .<Rollback>map(obstacle ->
                        Rollback.Refused.asUnsafe(List.of("The rollback would install " + release.get() + ", which "
                                + obstacle + ". Plan a downgrade to see which levels must be lowered first.")))
                .orElse(rollback);
    }

    /**
     * Whether the rollback installs a release that is known to support every feature level in use. It then does not matter that a level
     * was raised after the plan was made, as by the finalization of the previous upgrade.
     */
    static boolean isKnownToSupportLevels(Rollback rollback, Optional<ClusterState> state) {
        return UpgradeRollback.undoRollOf(rollback)
                .flatMap(Roll::version)
                .filter(release ->
                        ReleaseTable.builtIn().release(release.line()).isPresent())
                .filter(release -> !hasUnsupportedLevel(release, state))
                .isPresent();
    }

    /** Whether the release is known not to support a feature level in use. */
    static boolean hasUnsupportedLevel(KafkaVersion release, Optional<ClusterState> state) {
        return MetadataSupport.kraftObstacle(release, finalizedLevels(state), ReleaseTable.builtIn())
                .isPresent();
    }

    /**
     * Explains why the brokers of a ZooKeeper cluster cannot return to the release; empty if no reason is known.
     *
     * <p>If the plan's run is unfinished and some brokers still use the old protocol, this only warns. The others may have ignored the
     * pinned protocol version or joined without it, and the rollback is the remedy for that.
     */
    public Optional<String> protocolObstacleToRollback(KafkaVersion release, boolean isRunUnfinished) {
        Map<Integer, ReleaseLine> protocols = readProtocols();
        Set<Integer> tooNew = brokersAbove(release.line(), protocols);
        if (tooNew.isEmpty()) {
            return Optional.empty();
        }
        if (isRunUnfinished && tooNew.size() < protocols.size()) {
            context.tracker().warn(describeProtocolOf(tooNew, release));
            return Optional.empty();
        }
        return Optional.of(describeProtocolOf(tooNew, release)
                + " Kafka does not support a downgrade after that, so keep the current release.");
    }

    /** Ends the run if the plan is a downgrade, and the cluster has since moved on to metadata that its target does not support. */
    void requireDowngradeStillPossible() {
        UpgradePlan plan = context.plan();
        KafkaVersion target = plan.request().target().orElse(null);
        if (target == null
                || plan.versions().values().stream()
                        .flatMap(version -> version.line().stream())
                        .allMatch(target.line()::isAtLeast)) {
            return;
        }
        Optional<String> obstacle = plan.era() == Era.KRAFT
                ? MetadataSupport.kraftObstacle(target, readFinalizedLevels(), ReleaseTable.builtIn())
                        .map(clause -> "The plan would install " + target + ", which " + clause + ".")
                : Optional.of(brokersAbove(target.line(), readProtocols()))
                        .filter(tooNew -> !tooNew.isEmpty())
                        .map(tooNew -> describeProtocolOf(tooNew, target));
        if (obstacle.isPresent()) {
            throw RunStoppedException.blocked(
                    Problem.Kind.UNSAFE,
                    List.of(
                            obstacle.get(),
                            "Plan again to see whether a downgrade is still possible. If this run has"
                                    + " already changed nodes, call rollBack(plan)."));
        }
    }

    /**
     * Returns a context whose plan does not pin the old protocol version if the brokers already use that of the target. The start of a
     * finalized ZooKeeper upgrade can then be repeated without lowering the protocol, and skips the brokers that need no other change.
     */
    RunContext withoutObsoleteProtocolPin() {
        UpgradePlan plan = context.plan();
        KafkaVersion target = plan.request().target().orElse(null);
        if (target == null || pinnedProtocol().isEmpty()) {
            return context;
        }
        Map<Integer, ReleaseLine> protocols = readProtocols();
        Set<Integer> unknown = plan.brokerIds();
        unknown.removeAll(protocols.keySet());
        context.stoppedNodesOfRun().forEach(unknown::remove);
        if (protocols.isEmpty()
                || !unknown.isEmpty()
                || !protocols.values().stream().allMatch(line -> line.isAtLeast(target.line()))) {
            return context;
        }
        context.tracker().note("The brokers already use the inter-broker protocol of " + target);
        List<Roll> rolls = plan.rolls().stream()
                .map(roll -> roll.purpose() == Roll.Purpose.BINARIES
                        ? new Roll(
                                roll.purpose(), roll.version(), plan.request().change(), roll.waves())
                        : roll)
                .toList();
        return context.with(
                UpgradePlanBuilder.copyOf(plan).rolls(rolls).build(), context.gateway(), context.nodeUpdate());
    }

    /** Describes a plan that pins an older protocol version than any broker uses now; empty for every other plan. */
    Optional<String> describeOutdatedProtocolPin() {
        return pinnedProtocol()
                .filter(pinned -> {
                    Map<Integer, ReleaseLine> protocols = readProtocols();
                    return !protocols.isEmpty()
                            && brokersAbove(pinned, protocols).equals(protocols.keySet());
                })
                .map(pinned ->
                        "The plan would lower " + PROTOCOL + " to " + pinned + ", but the brokers use a newer one.");
    }

    /** The protocol version that a ZooKeeper upgrade keeps until its finalization; empty for every other plan. */
    private Optional<ReleaseLine> pinnedProtocol() {
        List<Roll> rolls = context.plan().rolls();
        return rolls.stream().anyMatch(roll -> roll.purpose() == Roll.Purpose.PROTOCOL)
                ? Optional.ofNullable(rolls.getFirst().change().set().get(PROTOCOL))
                        .flatMap(PathQuery::protocolLine)
                : Optional.empty();
    }

    /** The protocol of each broker that answers, if the plan is for ZooKeeper. A broker that reports none uses that of its release. */
    private Map<Integer, ReleaseLine> readProtocols() {
        Map<Integer, ReleaseLine> protocols = new TreeMap<>();
        if (context.plan().era() != Era.ZOOKEEPER) {
            return protocols;
        }
        Map<Integer, BrokerSettings> settingsByBroker =
                RequiredReads.tryOnce(context.gateway()::brokerSettings).orElse(Map.of());
        settingsByBroker.forEach((broker, settings) -> settings.strongestValue(PROTOCOL)
                .map(protocol -> PathQuery.protocolLine(protocol.value().strip()))
                .orElseGet(() -> context.status(broker).version().map(KafkaVersion::line))
                .ifPresent(line -> protocols.put(broker, line)));
        return protocols;
    }

    private Map<String, Integer> readFinalizedLevels() {
        return finalizedLevels(
                RequiredReads.tryOnce(() -> Observed.present(context.gateway().observe()))
                        .value());
    }

    private static Map<String, Integer> finalizedLevels(Optional<ClusterState> state) {
        Map<String, Integer> levels = new TreeMap<>();
        state.flatMap(observed -> observed.features().value())
                .ifPresent(features -> levels.putAll(features.finalized()));
        return levels;
    }

    private static Set<Integer> brokersAbove(ReleaseLine limit, Map<Integer, ReleaseLine> protocols) {
        Set<Integer> brokers = new TreeSet<>(protocols.keySet());
        brokers.removeIf(broker -> limit.isAtLeast(protocols.getOrDefault(broker, limit)));
        return brokers;
    }

    private static String describeProtocolOf(Set<Integer> brokers, KafkaVersion release) {
        return "The " + PROTOCOL + " of " + Text.named("broker", brokers) + " is newer than " + release + " supports.";
    }
}
