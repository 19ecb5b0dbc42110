// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.config.BrokerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A change of a pin, which a run makes together with the change of the brokers' files. A pin is a dynamic retention or roll time that
 * repeats the time in a broker's file, so that a Kafka bug ({@link RetentionReset}) cannot reset it. Left alone, it would override the
 * file's new time.
 *
 * <p>{@link PinRules} finds these changes for the plan. The run raises a pin before its first stop, and shortens one after its last
 * restart.
 *
 * @param scope a broker id, or {@link #CLUSTER} for the cluster-wide default
 * @param key one of {@link #KEYS}
 * @param from the old time in milliseconds; -1 is unlimited
 * @param to the new time, in the same form
 */
public record PinChange(String scope, String key, long from, long to) {
    public static final String CLUSTER = "cluster";
    public static final List<String> KEYS = List.of(RetentionReset.RETENTION_KEY, "log.roll.ms");

    private static final Pattern STORED_FORMAT =
            Pattern.compile("(cluster|\\d{1,10})/(log\\.(?:retention|roll)\\.ms)=(-?\\d+) -> (-?\\d+)");

    /** Reads what {@link #toStoredForm} wrote. */
    public static List<PinChange> parse(Map<String, String> stored) {
        List<PinChange> pins = new ArrayList<>();
        stored.forEach((name, value) -> {
            Matcher parts = STORED_FORMAT.matcher(name + "=" + value);
            if (!parts.matches()) {
                throw new IllegalArgumentException(
                        "Expected a pin change such as cluster/log.retention.ms=1 -> 2, found " + name + "=" + value);
            }
            pins.add(new PinChange(
                    parts.group(1), parts.group(2), Long.parseLong(parts.group(3)), Long.parseLong(parts.group(4))));
        });
        return pins;
    }

    /** Returns the form that plans, tickets and journals store, such as {@code 1000 -> 2000} under {@code cluster/log.retention.ms}. */
    public static Map<String, String> toStoredForm(List<PinChange> pins) {
        Map<String, String> stored = new TreeMap<>();
        pins.forEach(pin -> stored.put(pin.scope + "/" + pin.key, pin.from + " -> " + pin.to));
        return stored;
    }

    /** Returns the scope from which a broker takes a dynamic value: its id if it has a value of its own, and otherwise the cluster. */
    public static String scopeOf(int nodeId, BrokerSettings broker, String key) {
        return broker.valueFrom(Source.DYNAMIC_BROKER, key).isPresent() ? String.valueOf(nodeId) : CLUSTER;
    }

    /** Returns the broker's dynamic time, its own or the cluster's; empty if it has none, or if that is not a number. */
    public static Optional<Long> dynamicMillis(BrokerSettings broker, String key) {
        return broker.isDynamic(key) ? effectiveMillis(broker, key) : Optional.empty();
    }

    /** Returns the time that the broker would use without a dynamic value, in milliseconds; empty if it is unknown or not a number. */
    public static Optional<Long> millisInFile(BrokerSettings broker, String key) {
        return effectiveMillis(withoutDynamic(broker, key), key);
    }

    static BrokerSettings withoutDynamic(BrokerSettings broker, String key) {
        Map<String, Optional<ConfigValue>> removal = Map.of(key, Optional.empty());
        return broker.withEdits(Source.DYNAMIC_BROKER, removal).withEdits(Source.DYNAMIC_CLUSTER_DEFAULT, removal);
    }

    private static Optional<Long> effectiveMillis(BrokerSettings broker, String key) {
        try {
            return broker.effectiveValue(key)
                    .map(value -> Math.max(-1, Long.parseLong(value.value().strip())));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    /** Whether the new time is longer than the old one. Unlimited is the longest. */
    public boolean isRaise() {
        return from >= 0 && (to < 0 || to > from);
    }

    public PinChange reversed() {
        return new PinChange(scope, key, /* from= */ to, /* to= */ from);
    }

    /**
     * Whether a broker takes its time from this pin's scope. The cluster's pin applies to the brokers without a dynamic value of their own.
     * A pin of one broker applies to it only while it has such a value.
     */
    public boolean appliesTo(int nodeId, BrokerSettings broker) {
        return scope.equals(scopeOf(nodeId, broker, key));
    }

    /** Returns the broker's settings after this change; unchanged if the pin does not apply to that broker. */
    public BrokerSettings settingsAfter(int nodeId, BrokerSettings broker) {
        Source level = scope.equals(CLUSTER) ? Source.DYNAMIC_CLUSTER_DEFAULT : Source.DYNAMIC_BROKER;
        return appliesTo(nodeId, broker)
                ? broker.withEdits(level, Map.of(key, Optional.of(new ConfigValue(String.valueOf(to), level))))
                : broker;
    }

    public String describe() {
        return "the dynamic " + key + " of " + (scope.equals(CLUSTER) ? "the cluster" : "broker " + scope) + " from "
                + from + " to " + to;
    }

    /**
     * Tells an operator how to make this change. The call sets the time instead of removing the dynamic value, because
     * {@code quorate.configs()} may have to replace a removal with a pin.
     */
    public String remedy() {
        return (isRaise() ? "To raise it to " : "To shorten it to ") + RetentionReset.describeRetention(to)
                + (scope.equals(CLUSTER) ? " for the whole cluster" : "")
                + (!isRaise() && key.equals(RetentionReset.RETENTION_KEY)
                        ? ", which deletes older records and may need Risk.DATA_LOSS"
                        : "")
                + ", call " + describeCall();
    }

    /** Returns the Java call, as text, with which an operator makes this change. */
    public String describeCall() {
        return describeCall(scope, key, to);
    }

    public static String describeCall(String scope, String key, long millis) {
        return "quorate.configs().apply(quorate.configs().plan(ConfigUpdate.of(Configs."
                + (scope.equals(CLUSTER) ? "cluster()" : "broker(" + scope + ")") + ").set(\"" + key + "\", \"" + millis
                + "\")"
                + (scope.equals(CLUSTER) ? ".keepBrokerOverrides()" : "") + ")).requireSuccess()";
    }
}
