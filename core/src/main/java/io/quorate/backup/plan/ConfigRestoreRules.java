// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.cluster.Observed;
import io.quorate.internal.bugs.BlindPin;
import io.quorate.internal.bugs.DroppedOverrides;
import io.quorate.internal.bugs.LogDefaultNotes;
import io.quorate.internal.bugs.MinIsrReplay;
import io.quorate.internal.bugs.RetentionPins;
import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.bugs.StaleCordon;
import io.quorate.internal.bugs.ThreadCounts;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.internal.risk.ElrImpact;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.topic.Risk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans the dynamic configs for {@link RestorePlanner}: which values are set, and which are refused because their risks lack consent. A
 * topic that does not exist yet is left out, because it gets its configs when it is created.
 */
final class ConfigRestoreRules {
    private static final RestoreSection SECTION = RestoreSection.CONFIGS;

    private final ClusterBackup backup;
    private final RestoreTarget target;
    private final boolean sameCluster;
    private final RestoreOptions options;
    private final Map<RestoreItem.OfConfigs, Map<String, String>> writes = new HashMap<>();
    private final Map<RestoreItem, List<ConfigRisk>> refused = new HashMap<>();
    private final Map<RestoreItem, List<Risk>> judged = new HashMap<>();
    private final Map<RestoreItem, List<String>> warnings = new HashMap<>();
    private final Map<RestoreItem, List<String>> offlineTopics = new HashMap<>();

    ConfigRestoreRules(ClusterBackup backup, RestoreTarget target, RestoreOptions options) {
        this.options = options;
        this.backup = backup;
        this.target = target;
        this.sameCluster = ClusterIdentityRules.isSameCluster(backup, target);
    }

    /**
     * Adds the config steps. A draft pass first finds all values that would be written, because their risks depend on each other. Refusing
     * one value can make another one harmful, so the remaining values are judged again until no more are refused.
     */
    void decide(Steps steps) {
        Steps draft = new Steps(options);
        planAllScopes(draft);
        draft.steps().forEach(step -> {
            if (step instanceof RestoreStep.SetConfigs set) {
                writes.put(item(set.scope(), set.name(), Optional.empty()), new HashMap<>(set.values()));
            }
        });
        int refusedBefore;
        do {
            refusedBefore = refused.size();
            writes.forEach((resource, values) ->
                    values.forEach((key, value) -> judge(resource.scope(), resource.name(), key, value)));
            writes.forEach((resource, values) -> values.keySet()
                    .removeIf(key -> refused.containsKey(item(resource.scope(), resource.name(), Optional.of(key)))));
        } while (refused.size() > refusedBefore);
        judged.keySet().removeAll(refused.keySet());
        judged.forEach(steps::addAcceptedRisks);
        BlindPin.find(RetentionPins.of(target.state(), brokerWrites()), target.state())
                .ifPresent(pin -> pin.brokers().forEach(steps::addBlindlyPinnedBroker));
        offlineTopics.forEach(steps::putOfflineTopics);
        planAllScopes(steps);
        warnOfBrokerConfigs(steps);
    }

    /** Returns the values to write on brokers, by the resource names of {@link RetentionPins}. */
    private Map<String, Map<String, String>> brokerWrites() {
        Map<String, Map<String, String>> ofBrokers = new HashMap<>();
        writes.forEach((resource, values) -> {
            if (resource.scope() == ConfigScope.BROKER) {
                ofBrokers.put(resource.scope().resource(resource.name()).name(), values);
            }
        });
        return ofBrokers;
    }

    /** Returns the losses that one write on brokers can cause through a bug of Kafka, or through the pin that avoids one. */
    private List<ConfigRisk> risksOfKafkaBugs(String name, String key) {
        boolean mayPinCluster = name.equals(ConfigScope.EVERY_BROKER) && RetentionReset.isTrigger(key);
        if (!mayPinCluster && !ThreadCounts.KEYS.contains(key)) {
            return List.of();
        }
        RetentionPins change = RetentionPins.of(target.state(), brokerWrites());
        Stream<String> reasons = mayPinCluster
                ? BlindPin.find(change, target.state()).map(BlindPin::describe).stream()
                : BrokerSettings.byBroker(target.state()).entrySet().stream()
                        .filter(broker -> name.equals(ConfigScope.EVERY_BROKER)
                                || name.equals(broker.getKey().toString()))
                        .flatMap(broker -> ThreadCounts.lossAtNextStart(
                                key,
                                broker.getValue(),
                                change.settingsAfter().getOrDefault(broker.getKey(), broker.getValue()))
                                .stream());
        return reasons.distinct()
                .map(reason -> new ConfigRisk(Risk.DATA_LOSS, reason))
                .toList();
    }

    private boolean mayDropTopicOverrides(String name) {
        return DroppedOverrides.brokersAtRisk(RetentionPins.of(target.state(), brokerWrites()), target.state()).stream()
                .anyMatch(nodeId -> name.equals(ConfigScope.EVERY_BROKER) || name.equals(nodeId.toString()));
    }

    private void warnOfBrokerConfigs(Steps steps) {
        Map<String, Map<String, String>> ofBrokers = brokerWrites();
        RetentionPins change = RetentionPins.of(target.state(), ofBrokers);
        List<String> notes = new ArrayList<>(LogDefaultNotes.describeShortenedRetention(change));
        notes.addAll(LogDefaultNotes.describePinsAndBugs(change));
        // With consent, or on an empty target, these writes are not refused.
        BlindPin.find(change, target.state()).map(BlindPin::describe).ifPresent(notes::add);
        change.settingsAfter().values().stream()
                .flatMap(broker -> ThreadCounts.rejectedAtNextStart(broker).stream())
                .map(ThreadCounts.Jump::describe)
                .distinct()
                .forEach(notes::add);
        if (ofBrokers.getOrDefault(RetentionPins.CLUSTER, Map.of()).containsKey(ElrImpact.CONFIG)) {
            MinIsrReplay.warningIfAffected(target.state()).ifPresent(notes::add);
        }
        notes.forEach(note -> steps.warn(new RestoreItem.Other(SECTION, "broker configs"), note));
    }

    /**
     * Records the risks and warnings of writing one value. Marks the value as refused if a risk lacks consent, unless the target is empty
     * and the value cannot lock clients out.
     */
    private void judge(ConfigScope scope, String name, String key, String value) {
        List<ConfigRisk> risks = new ArrayList<>();
        RestoreItem item = item(scope, name, Optional.of(key));
        if (scope == ConfigScope.TOPIC || scope == ConfigScope.BROKER) {
            RestoreEffects effects = new RestoreEffects(target, writes);
            risks.addAll(effects.risks(scope, name, key, value));
            effects.offlineTopics(scope, name, key, risks).ifPresent(topics -> offlineTopics.put(item, topics));
        }
        if (scope == ConfigScope.BROKER) {
            risks.addAll(risksOfKafkaBugs(name, key));
            if (name.equals(ConfigScope.EVERY_BROKER) && key.equals(ElrImpact.CONFIG)) {
                MinIsrReplay.warningIfAffected(target.state())
                        .ifPresent(reason -> risks.add(new ConfigRisk(Risk.AVAILABILITY, reason)));
            }
            if (RetentionReset.isTrigger(key) && mayDropTopicOverrides(name)) {
                risks.add(new ConfigRisk(Risk.DATA_LOSS, DroppedOverrides.REASON));
            }
        }
        warnings.put(
                item, risks.stream().flatMap(risk -> risk.warning().stream()).toList());
        risks.removeIf(risk -> risk.risk() == Risk.SAFE);
        // Except on topics, lowering a numeric value always counts as a risk, so that an old backup does not silently
        // take back a limit that was raised since.
        String now = target.cluster()
                .configs(scope)
                .orElse(Map.of())
                .getOrDefault(name, ConfigBackup.NONE)
                .values()
                .get(key);
        if (scope != ConfigScope.TOPIC && now != null && parseLimit(value) < parseLimit(now)) {
            Risk risk = key.equals(ElrImpact.CONFIG)
                    ? Risk.DURABILITY
                    : risks.stream().map(ConfigRisk::risk).findFirst().orElse(Risk.AVAILABILITY);
            risks.add(new ConfigRisk(risk, "it would be lowered"));
        }
        judged.put(item, risks.stream().map(ConfigRisk::risk).toList());
        Set<Risk> accepted = options.acceptedRisks(item);
        if (risks.stream().anyMatch(risk -> risk.risk() == Risk.IMPOSSIBLE || !accepted.contains(risk.risk()))
                && (!target.isEmpty() || mayLockOut(key, value))) {
            refused.put(item, risks);
        }
    }

    /** Even an empty cluster can lose the connections that the rest of the restore, and any repair, would need. */
    private static boolean mayLockOut(String key, String value) {
        // A connection limit locks clients out only if it is 0.
        return key.contains("max.connection")
                ? parseLimit(value) == 0
                : ConfigRisk.ofBroker(key, Optional.empty(), Optional.of(value)).stream()
                        .anyMatch(risk -> risk.risk() == Risk.AVAILABILITY);
    }

    /**
     * Parses a value as a limit. A negative number means unlimited. Other text gives NaN, which is neither lower nor higher than any limit.
     */
    private static double parseLimit(String value) {
        if (!value.matches("-?\\d{1,19}(\\.\\d{1,18})?")) {
            return Double.NaN;
        }
        return value.startsWith("-") ? Double.POSITIVE_INFINITY : Double.parseDouble(value);
    }

    private void planAllScopes(Steps steps) {
        for (ConfigScope scope : ConfigScope.values()) {
            steps.savedOrReportGaps(SECTION, backup.configs(scope))
                    .filter(all -> !all.isEmpty())
                    .ifPresent(saved -> {
                        Observed<Map<String, ConfigBackup>> seen =
                                target.cluster().configs(scope);
                        if (steps.observedOrRefuse(SECTION, seen).isPresent()) {
                            saved.forEach((name, configs) ->
                                    planResource(scope, name, withoutCordon(scope, name, configs, steps), steps));
                        }
                    });
        }
    }

    private void planResource(ConfigScope scope, String name, ConfigBackup saved, Steps steps) {
        Observed<Map<String, ConfigBackup>> all = target.cluster().configs(scope);
        ConfigBackup there = all.orElse(Map.of()).get(name);
        if (scope == ConfigScope.TOPIC && target.state().topic(name).isEmpty()) {
            return;
        }
        if (scope == ConfigScope.BROKER && !checkBrokerRestorable(name, saved, steps)) {
            return;
        }
        for (String key : saved.redacted()) {
            steps.addNotPossible(
                    item(scope, name, Optional.of(key)),
                    "backups contain no sensitive values; set it manually"
                            + (isSet(there, key) ? ", if it differs" : ""));
        }
        if (there != null || steps.confirmAbsentOrRefuse(item(scope, name, Optional.empty()), all)) {
            planValues(scope, name, saved, there == null ? ConfigBackup.NONE : there, steps);
        }
    }

    private static RestoreItem.OfConfigs item(ConfigScope scope, String name, Optional<String> key) {
        return new RestoreItem.OfConfigs(scope, name, key);
    }

    private static boolean isSet(@Nullable ConfigBackup there, String key) {
        return there != null && there.redacted().contains(key);
    }

    /**
     * Returns whether broker configs can be restored. Per-broker configs need the same cluster and an online broker; otherwise this method
     * adds a step that says so.
     */
    private boolean checkBrokerRestorable(String name, ConfigBackup saved, Steps steps) {
        if (name.equals(ConfigScope.EVERY_BROKER) || saved.isEmpty()) {
            return true;
        }
        RestoreItem item = item(ConfigScope.BROKER, name, Optional.empty());
        if (!sameCluster) {
            steps.addNotPossible(
                    item,
                    "they belong to a broker of cluster " + backup.clusterId() + ": " + saved.values()
                            + "; set them with configs() on the corresponding broker");
            return false;
        }
        if (target.state().onlineBrokers().stream().map(String::valueOf).noneMatch(name::equals)) {
            steps.refuse(
                    item,
                    Problem.Kind.UNREACHABLE,
                    "the broker is not online",
                    "start it, and plan again; if it is permanently lost, set them on its replacement: "
                            + saved.values());
            return false;
        }
        return true;
    }

    private void planValues(ConfigScope scope, String name, ConfigBackup saved, ConfigBackup there, Steps steps) {
        Map<String, String> set = new TreeMap<>();
        Map<String, String> before = new TreeMap<>();
        for (Map.Entry<String, String> entry : saved.values().entrySet()) {
            if (hasSameValue(entry, there)) {
                continue;
            }
            String key = entry.getKey();
            String now = there.values().get(key);
            RestoreItem item = item(scope, name, Optional.of(key));
            List<ConfigRisk> risks = refused.get(item);
            if (risks != null) {
                String difference =
                        (now == null ? "it is not set" : "it is " + now) + ", but the backup has " + entry.getValue();
                refuseValue(item, key, difference, risks, steps);
            } else {
                set.put(key, entry.getValue());
                warnOfValue(item, steps);
                if (now != null) {
                    before.put(key, now);
                }
            }
        }
        if (!set.isEmpty()) {
            steps.add(new RestoreStep.SetConfigs(scope, name, set, before));
        } else if (saved.values().entrySet().stream().anyMatch(entry -> hasSameValue(entry, there))) {
            steps.addSame(item(scope, name, Optional.empty()));
        }
        AccessRestoreRules.keepTargetOnlyKeys(
                scope.subject(name).text(),
                there.values().keySet(),
                saved.values().keySet(),
                steps);
    }

    private static void refuseValue(
            RestoreItem item, String key, String difference, List<ConfigRisk> risks, Steps steps) {
        List<Risk> needed =
                risks.stream().map(ConfigRisk::risk).distinct().sorted().toList();
        steps.refuse(
                item,
                needed.stream().allMatch(Risk::canBeConsentedTo) ? Problem.Kind.NEEDS_CONSENT : Problem.Kind.UNSAFE,
                difference + ": "
                        + risks.stream().map(ConfigRisk::reason).distinct().collect(Collectors.joining("; ")),
                needed.contains(Risk.IMPOSSIBLE)
                        ? "then plan again"
                        : steps.askForConsent(item, needed)
                                + (key.equals(ElrImpact.CONFIG) ? ", or pass " + needed + " to minIsrRisks" : ""));
    }

    private void warnOfValue(RestoreItem item, Steps steps) {
        warnings.getOrDefault(item, List.of()).forEach(warning -> steps.warn(item, warning));
        List<String> offline = offlineTopics.getOrDefault(item, List.of());
        if (!offline.isEmpty()) {
            steps.warn(
                    item, "it may lose records of " + Text.named("topic", offline) + ", where a partition is offline");
        }
    }

    private static boolean hasSameValue(Map.Entry<String, String> saved, ConfigBackup there) {
        String now = there.values().get(saved.getKey());
        return now != null && ConfigRisk.isSame(saved.getKey(), now, saved.getValue());
    }

    /**
     * Leaves out a broker's cordon. It belongs to the maintenance that was under way at the time of the backup: restored, it would close a
     * broker that is back in use, or name a disk that is gone.
     */
    private ConfigBackup withoutCordon(ConfigScope scope, String name, ConfigBackup saved, Steps steps) {
        Map<String, String> values = new TreeMap<>(saved.values());
        String cordon = scope == ConfigScope.BROKER ? values.remove(StaleCordon.KEY) : null;
        if (cordon == null) {
            return saved;
        }
        ConfigBackup there = target.cluster().configs(scope).orElse(Map.of()).getOrDefault(name, ConfigBackup.NONE);
        if (hasSameValue(Map.entry(StaleCordon.KEY, cordon), there)) {
            return saved;
        }
        steps.warn(
                item(scope, name, Optional.of(StaleCordon.KEY)),
                "the backup has the cordon " + cordon
                        + ", which is not restored; set it with configs() if it is still wanted");
        return new ConfigBackup(values, saved.redacted());
    }
}
