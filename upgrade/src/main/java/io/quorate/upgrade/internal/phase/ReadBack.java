// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.internal.BrokerKeys;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.PinRules;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.apache.kafka.common.KafkaException;

/**
 * Compares what the nodes report with what a roll was to give them. A broker reports the text of its file as it read it at the start,
 * beside the value in effect, so neither Kafka's parsing nor a dynamic value disturbs the comparison. What a node does not disclose
 * becomes a warning.
 */
public final class ReadBack {
    private static final Duration PROBE = Duration.ofSeconds(5);

    /** Kafka fills in each of them from the other. */
    private static final Set<String> IDS = Set.of("broker.id", "node.id");

    private final RunContext context;
    private final Roll roll;
    private final IntFunction<ConfigChange> changes;

    /** The nodes to which each warning applies. */
    private final Map<String, Set<Integer>> doubts = new TreeMap<>();

    private final Map<String, Set<Integer>> overridden = new TreeMap<>();

    ReadBack(RunContext context, Roll roll) {
        this(
                context,
                roll,
                node -> roll.purpose() == Roll.Purpose.BACK
                        ? new PreviousSettings(context, node).known()
                        : context.plan().change(roll, node));
    }

    /** For a roll whose changes are not in the plan. */
    public ReadBack(RunContext context, Roll roll, IntFunction<ConfigChange> changes) {
        this.context = context;
        this.roll = roll;
        this.changes = changes;
    }

    /** The settings that are proven to differ; none if the node cannot be asked now. */
    public List<String> differences(int nodeId) {
        try {
            return isAsked(nodeId) && context.gateway().answers(nodeId, PROBE) ? compare(nodeId) : List.of();
        } catch (KafkaException e) {
            return List.of();
        }
    }

    /** Ends the run unless every node of the roll reports its release and settings, as far as it discloses them. */
    void require() {
        Map<Integer, List<String>> read = new TreeMap<>();
        context.await("every node to report its settings", context.settings().gateTimeout(), () -> roll.steps().stream()
                .filter(step -> !read.containsKey(step.nodeId()))
                .flatMap(step -> read(step.nodeId(), read).stream())
                .toList());
        List<String> reasons = new ArrayList<>();
        read.forEach((node, differences) -> {
            roll.version().flatMap(release -> otherRelease(node, release)).ifPresent(reasons::add);
            reasons.addAll(differences);
        });
        if (!reasons.isEmpty()) {
            reasons.add("Something changed these nodes during the run. Repeat the call: it restarts them again.");
            throw new RunStoppedException(Outcome.BLOCKED, reasons);
        }
        if (roll.purpose() != Roll.Purpose.BACK) {
            new UnverifiedListeners(context, roll).report(this::doubt);
        }
        overridden.forEach(
                (text, nodes) -> context.tracker().warn("On " + Text.named("node", nodes) + ", " + text + "."));
        doubts.forEach((doubt, nodes) ->
                context.tracker().warn("Not verified on " + Text.named("node", nodes) + ": " + doubt + "."));
    }

    /** Adds the node's differences to {@code read}, or returns why it has to be asked again. */
    private Optional<String> read(int nodeId, Map<Integer, List<String>> read) {
        Set<String> keys = Changes.keys(wanted(nodeId));
        try {
            List<String> differences = isAsked(nodeId) ? compare(nodeId) : List.of();
            if (context.plan().brokerIds().contains(nodeId)) {
                noteOverrides(nodeId);
            } else if (!keys.isEmpty()) {
                doubt(nodeId, Text.and(keys) + ", because a dedicated controller cannot be asked for its settings");
            }
            noteUnknownPreviousValues(nodeId);
            read.put(nodeId, differences);
        } catch (KafkaException e) {
            if (AdminErrors.isFailedLogin(e)
                    || !Set.of(AdminErrors.Kind.DENIED, AdminErrors.Kind.UNSUPPORTED)
                            .contains(AdminErrors.classify(e))) {
                return Optional.of("could not read the settings of node " + nodeId + ": " + AdminErrors.reason(e));
            }
            doubt(nodeId, "the settings, because they could not be read: " + AdminErrors.reason(e));
            read.put(nodeId, List.of());
        }
        return Optional.empty();
    }

    private boolean isAsked(int nodeId) {
        return context.plan().brokerIds().contains(nodeId) && !wanted(nodeId).isEmpty();
    }

    private ConfigChange wanted(int nodeId) {
        return changes.apply(nodeId);
    }

    private List<String> compare(int nodeId) {
        ConfigChange wanted = wanted(nodeId);
        Map<String, Optional<String>> reported = context.gateway().staticSettings(nodeId, Changes.keys(wanted));
        List<String> differences = new ArrayList<>();
        Map<String, Set<String>> unverified = new TreeMap<>();
        for (String key : Changes.keys(wanted)) {
            String expected = wanted.set().get(key);
            Optional<String> found = reported.getOrDefault(key, Optional.of(Secrets.HIDDEN));
            if (expected == null
                    ? found.isPresent() && !IDS.contains(key)
                    : found.isEmpty() || differs(key, expected, found.get(), unverified)) {
                differences.add("Node " + nodeId + " runs with " + show(key, found) + ", expected "
                        + show(key, Optional.ofNullable(expected)) + ".");
            }
        }
        unverified.forEach((why, keys) -> doubt(nodeId, "the value of " + eachOf(keys) + ", which is set but " + why));
        return differences;
    }

    private static String eachOf(Collection<String> keys) {
        return Text.plural(keys.size(), "", "each of ") + Text.and(keys);
    }

    /** A key whose values cannot be compared is added to {@code unverified}, under the reason. */
    private static boolean differs(String key, String expected, String found, Map<String, Set<String>> unverified) {
        if (normalize(expected).equals(normalize(found)) && !found.equals(Secrets.HIDDEN)) {
            return false;
        }
        if (found.equals(Secrets.HIDDEN) || expected.equals(Secrets.HIDDEN)) {
            unverified.computeIfAbsent("not disclosed", why -> new TreeSet<>()).add(key);
        } else if (BrokerKeys.hasVariable(expected)) {
            unverified
                    .computeIfAbsent("refers to a variable", why -> new TreeSet<>())
                    .add(key);
        } else {
            return true;
        }
        return false;
    }

    /** Kafka ignores white space around a value and around the commas of a list. */
    private static String normalize(String value) {
        return value.strip().replaceAll("\\s*,\\s*", ",");
    }

    private static String show(String key, Optional<String> value) {
        return value.map(text -> key + "=" + (Secrets.isSecret(key, text) ? Secrets.HIDDEN : text))
                .orElse(key + " not set");
    }

    private void noteOverrides(int nodeId) {
        Set<String> keys = new TreeSet<>(wanted(nodeId).set().keySet());
        // PinUpdates reports these.
        keys.removeIf(PinRules::isTime);
        if (roll.purpose() != Roll.Purpose.BACK && !keys.isEmpty()) {
            context.gateway().overriddenSettings(nodeId, keys).forEach((key, other) -> overridden
                    .computeIfAbsent(
                            key + " has no effect, because " + other + " takes precedence", any -> new TreeSet<>())
                    .add(nodeId));
        }
    }

    private void noteUnknownPreviousValues(int nodeId) {
        if (roll.purpose() == Roll.Purpose.BACK && context.journal().touched().contains(nodeId)) {
            Collection<String> keys = new PreviousSettings(context, nodeId).unknown();
            if (!keys.isEmpty()) {
                doubt(nodeId, "the restored value of " + eachOf(keys) + ", which the node does not disclose");
            }
        }
    }

    /** The lifecycle knows the exact release, and Kafka at most its line. */
    private Optional<String> otherRelease(int nodeId, KafkaVersion release) {
        Optional<KafkaVersion> exact = context.status(nodeId).version();
        Optional<DetectedVersion> detected = exact.isPresent()
                ? Optional.empty()
                : Optional.ofNullable(context.gateway().versions(Set.of(nodeId)).get(nodeId))
                        .filter(found -> found.line().isPresent());
        if (exact.isEmpty()) {
            doubt(
                    nodeId,
                    (detected.isEmpty() ? "the release" : "the patch release")
                            + ", because neither Kafka nor the lifecycle reports it");
        }
        return exact.filter(found -> !found.equals(release))
                .map(Object::toString)
                .or(() -> detected.filter(found -> !found.line().equals(Optional.of(release.line())))
                        .map(DetectedVersion::describe))
                .map(found -> "Node " + nodeId + " runs " + found + ", expected " + release + ".");
    }

    private void doubt(int nodeId, String what) {
        doubts.computeIfAbsent(what, key -> new TreeSet<>()).add(nodeId);
    }
}
