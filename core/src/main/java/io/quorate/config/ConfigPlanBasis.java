// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import io.quorate.internal.bugs.RetentionPins;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.config.Redaction;
import io.quorate.internal.planning.ClusterMismatch;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The values from which a {@link ConfigPlan} was made, and the writes that it needs. Used to apply the plan, to detect that it is stale,
 * and to undo it. A <em>pin</em> is an extra write that preserves a broker's retention or roll time; see {@link RetentionPins}.
 */
final class ConfigPlanBasis {
    private final ConfigUpdate change;
    private final String clusterId;
    private final Optional<Uuid> topicId;
    private final Map<String, Optional<ConfigValue>> before = new TreeMap<>();
    private final Map<String, Optional<String>> writes = new TreeMap<>();
    private final Set<String> secrets = new TreeSet<>();
    private final Set<String> reloads = new TreeSet<>();
    private final Set<Integer> readBrokers;
    private final Set<Integer> unreadBrokers;
    private final RetentionPins pins;

    ConfigPlanBasis(ObservedConfigs seen, ConfigUpdate change) {
        this.change = change;
        this.clusterId = seen.state().clusterId();
        this.topicId = seen.topic().map(Topic::id);
        change.edits().forEach((key, wanted) -> addEdit(seen, key, wanted));
        Map<Integer, BrokerSettings> brokers =
                Resources.isBrokers(change.resource()) ? settingsOfReadBrokers(seen) : Map.of();
        this.readBrokers = Set.copyOf(brokers.keySet());
        this.unreadBrokers =
                change.resource().equals(Resources.CLUSTER) ? knownBrokersExcept(seen, readBrokers) : Set.of();
        this.pins = RetentionPins.of(brokers, Map.of(change.resource().name(), writes));
    }

    private void addEdit(ObservedConfigs seen, String key, Optional<String> wanted) {
        before.put(key, seen.own(key));
        // Write a value that differs. Always write a logger's level, because brokers do not show whether it is
        // inherited, and a keystore or truststore path, because the write makes the broker reload the file.
        if (!Values.certainlyEquals(seen.own(key), wanted)
                || Resources.isLoggers(change.resource())
                || (wanted.isPresent() && Values.isStorePath(key))) {
            writes.put(key, wanted);
        }
        if (wanted.isPresent()
                && Values.isStorePath(key)
                && seen.brokers().values().stream()
                        .anyMatch(broker ->
                                Values.certainlyEquals(broker.settings().effectiveValue(key), wanted))) {
            reloads.add(key);
        }
        if (ConfigKeys.isSensitive(seen, key)) {
            secrets.add(key);
        }
    }

    private static Map<Integer, BrokerSettings> settingsOfReadBrokers(ObservedConfigs seen) {
        Map<Integer, BrokerSettings> brokers = new TreeMap<>();
        seen.brokers().forEach((nodeId, broker) -> {
            if (broker.isRead()) {
                brokers.put(nodeId, broker.settings());
            }
        });
        return brokers;
    }

    private static Set<Integer> knownBrokersExcept(ObservedConfigs seen, Set<Integer> excluded) {
        Set<Integer> brokers = new TreeSet<>(seen.brokers().keySet());
        // kafka-clients before 4.0 do not list a broker that is down, so only its replicas show it.
        seen.state()
                .topics()
                .orElse(Map.of())
                .values()
                .forEach(topic -> brokers.addAll(InheritedConfigs.replicaBrokers(topic, Set.of())));
        brokers.removeAll(excluded);
        return brokers;
    }

    /** Pins do not change effective values, so they are not among the {@link #facts()}, and an undo leaves them in place. */
    RetentionPins pins() {
        return pins;
    }

    /** What the resource has once the plan is applied: the edits with their pins. */
    Map<String, Optional<String>> outcome() {
        return pins.editsWithPins(change.resource(), change.edits());
    }

    /** The keys that were to be removed, and get a pin instead. */
    List<String> replacedRemovals() {
        return writes.entrySet().stream()
                .filter(write -> write.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .filter(key -> outcome().getOrDefault(key, Optional.empty()).isPresent())
                .toList();
    }

    /** Whether nothing is left to write. A removal is done if the key has the value of the pin that replaces it. */
    boolean isDone() {
        Map<String, String> pinsOfResource =
                pins.byResource().getOrDefault(change.resource().name(), Map.of());
        // No other resource needs a pin, a pin replaces every write, and this resource already has each of its pins. A
        // plan without writes and pins passes all three.
        return !pinsOtherResources()
                && pinsOfResource.keySet().containsAll(writes.keySet())
                && pinsOfResource.entrySet().stream()
                        .allMatch(pin -> Values.certainlyEquals(
                                before.getOrDefault(pin.getKey(), Optional.empty()), Optional.of(pin.getValue())));
    }

    /** Whether the change is one of broker configs, and this broker's were read. */
    boolean hasReadBroker(String nodeId) {
        return readBrokers.stream().map(String::valueOf).anyMatch(nodeId::equals);
    }

    /** The known brokers that a change of the cluster's defaults reaches, but that were down or did not respond. */
    Set<Integer> unreadBrokers() {
        return Collections.unmodifiableSet(unreadBrokers);
    }

    ConfigUpdate change() {
        return change;
    }

    String clusterId() {
        return clusterId;
    }

    /** The edits that change something, or may. An empty value removes the key. */
    Map<String, Optional<String>> writes() {
        return Collections.unmodifiableMap(writes);
    }

    /** Whether a keystore or truststore is to be read again from the path that it has. */
    boolean reloads() {
        return !reloads.isEmpty();
    }

    /**
     * The writes for brokers to validate. Brokers open a keystore or truststore only if its path differs, and merely log a failed reload,
     * so the path of a reload gets a {@code /./} before the file name.
     */
    Map<String, Optional<String>> toValidate() {
        Map<String, Optional<String>> probes = new TreeMap<>(writes);
        reloads.forEach(key -> probes.computeIfPresent(
                key, (same, path) -> path.map(text -> text.replaceFirst("([/\\\\])([^/\\\\]+)$", "$1.$1$2"))));
        return probes;
    }

    boolean isSecret(String key) {
        return secrets.contains(key);
    }

    /** The writes, with sensitive values hidden. */
    Map<String, Optional<ConfigValue>> redactedWrites() {
        ConfigValue.Source level = Resources.level(change.resource());
        Map<String, Optional<ConfigValue>> shown = new TreeMap<>();
        writes.forEach((key, wanted) -> shown.put(
                key, wanted.map(value -> isSecret(key) ? ConfigValue.hidden(level) : new ConfigValue(value, level))));
        return shown;
    }

    PlanFacts facts() {
        ConfigResource resource = change.resource();
        PlanFacts facts = new PlanFacts("configs", clusterId).put("resource", resource.type() + " " + resource.name());
        topicId.ifPresent(id -> facts.putTopicId(resource.name(), id));
        redactedWrites()
                .forEach((key, value) -> facts.putChange(
                        "config " + key,
                        before.getOrDefault(key, Optional.empty()).map(ConfigValue::value),
                        value.map(ConfigValue::value)));
        return facts;
    }

    /** Hides the secrets of this change in an error message, because brokers quote the value that they reject. */
    String redact(String text) {
        List<String> values = secrets.stream()
                .flatMap(key -> writes.getOrDefault(key, Optional.empty()).stream())
                .toList();
        return Redaction.hideSecrets(text, values, 1);
    }

    /** Why the resource is not the one that was planned for. */
    Optional<Reason> resourceMismatch(ObservedConfigs now) {
        return ClusterMismatch.find(clusterId, now.state().clusterId())
                .or(() -> topicId.equals(now.topic().map(Topic::id))
                        ? Optional.empty()
                        : Optional.of(Reason.outdated(
                                Resources.toSubject(change.resource()),
                                "the topic has been deleted or recreated since the plan was made")));
    }

    /** The keys that have neither the value that they had, nor the one that the plan sets. */
    List<String> changedByOthers(ObservedConfigs now) {
        List<String> changed = new ArrayList<>();
        before.forEach((key, was) -> {
            Optional<String> wanted = outcome().getOrDefault(key, Optional.empty());
            if (!now.own(key).equals(was) && !Values.certainlyEquals(now.own(key), wanted)) {
                changed.add(key + " was " + Values.ownText(was) + " when planned, but now is "
                        + Values.ownText(now.own(key)));
            }
        });
        return changed;
    }

    /** The written keys whose previous value brokers hide as sensitive, so that an undo cannot put it back. */
    List<String> irreversibleKeys() {
        return writes.keySet().stream()
                .filter(key -> before.getOrDefault(key, Optional.empty())
                        .filter(ConfigValue::isHidden)
                        .isPresent())
                .toList();
    }

    ConfigUpdate undo() {
        Map<String, Optional<String>> back = new TreeMap<>();
        writes.keySet()
                .forEach(key ->
                        back.put(key, before.getOrDefault(key, Optional.empty()).map(ConfigValue::value)));
        irreversibleKeys().forEach(back::remove);
        Set<String> unchecked = new TreeSet<>(back.keySet());
        if (Resources.isTopic(change.resource())) {
            // The undo skips the check of its keys, but on a topic an unchecked key also waives the risk of an unknown
            // key. So a key stays unchecked only if it was so before, or was removed and may no longer be described.
            unchecked.removeIf(key -> !change.isUnchecked(key)
                    && writes.getOrDefault(key, Optional.empty()).isPresent());
        }
        return new ConfigUpdate(change.resource(), back, unchecked, true);
    }

    List<Reason> objectionsToUndo(ObservedConfigs now) {
        Subject subject = Resources.toSubject(change.resource());
        List<Reason> objections = new ArrayList<>(resourceMismatch(now).stream().toList());
        irreversibleKeys()
                .forEach(key -> objections.add(Reason.of(
                        Problem.Kind.UNSUPPORTED,
                        subject,
                        "the previous value of " + key + " is sensitive, so it is unknown")));
        undo().edits().forEach((key, earlier) -> {
            Optional<ConfigValue> own = now.own(key);
            Optional<String> written = now.expected(key, outcome().getOrDefault(key, Optional.empty()));
            if (!Values.mayEqual(own, written) && !Values.certainlyEquals(own, earlier)) {
                objections.add(Reason.of(
                        Problem.Kind.CONFLICT,
                        subject,
                        "another client has since changed " + key + " to "
                                + (own.isEmpty() ? "its default" : Values.text(own))));
            }
        });
        return objections;
    }

    boolean pinsOtherResources() {
        return !pins.byResource().keySet().stream().allMatch(change.resource().name()::equals);
    }
}
