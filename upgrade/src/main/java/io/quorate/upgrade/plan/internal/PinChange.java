// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.internal.BrokerSettings;
import io.quorate.internal.RetentionReset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The change of a pin: a dynamic retention or roll time that equals the one in a broker's file, and would override its new value.
 *
 * @param scope a broker id, or {@link #CLUSTER}
 * @param from in milliseconds, like {@code to}; -1 is unlimited
 */
public record PinChange(String scope, String key, long from, long to) {
    public static final String CLUSTER = "cluster";
    public static final List<String> KEYS = List.of(RetentionReset.RETENTION, "log.roll.ms");

    private static final Pattern STORED =
            Pattern.compile("(cluster|\\d{1,10})/(log\\.(?:retention|roll)\\.ms)=(-?\\d+) -> (-?\\d+)");

    /** Reads what {@link #store} wrote. */
    public static List<PinChange> parse(Map<String, String> stored) {
        List<PinChange> pins = new ArrayList<>();
        stored.forEach((name, value) -> {
            Matcher parts = STORED.matcher(name + "=" + value);
            if (!parts.matches()) {
                throw new IllegalArgumentException(
                        "Expected a pin change such as cluster/log.retention.ms=1 -> 2, found " + name + "=" + value);
            }
            pins.add(new PinChange(
                    parts.group(1), parts.group(2), Long.parseLong(parts.group(3)), Long.parseLong(parts.group(4))));
        });
        return pins;
    }

    /** The format of plans, tickets and journals. */
    public static Map<String, String> store(List<PinChange> pins) {
        Map<String, String> stored = new TreeMap<>();
        pins.forEach(pin -> stored.put(pin.scope + "/" + pin.key, pin.from + " -> " + pin.to));
        return stored;
    }

    /** The scope from which a broker takes its dynamic value. */
    public static String scopeOf(int nodeId, BrokerSettings broker, String key) {
        return broker.at(Source.DYNAMIC_BROKER, key).isPresent() ? String.valueOf(nodeId) : CLUSTER;
    }

    public static Optional<Long> dynamic(BrokerSettings broker, String key) {
        return broker.isDynamic(key) ? millis(broker, key) : Optional.empty();
    }

    /** The time that the broker would use without a dynamic value; empty if it is not a number. */
    public static Optional<Long> inFile(BrokerSettings broker, String key) {
        return millis(withoutDynamic(broker, key), key);
    }

    static BrokerSettings withoutDynamic(BrokerSettings broker, String key) {
        Map<String, Optional<ConfigValue>> removal = Map.of(key, Optional.empty());
        return broker.with(Source.DYNAMIC_BROKER, removal).with(Source.DYNAMIC_CLUSTER_DEFAULT, removal);
    }

    private static Optional<Long> millis(BrokerSettings broker, String key) {
        try {
            return broker.effective(key)
                    .map(value -> Math.max(-1, Long.parseLong(value.value().strip())));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    public boolean isRaise() {
        return from >= 0 && (to < 0 || to > from);
    }

    public PinChange reversed() {
        return new PinChange(scope, key, /* from= */ to, /* to= */ from);
    }

    /** Whether a broker takes its time from this scope. A change for one broker does not reach it unless it has a value of its own. */
    public boolean reaches(int nodeId, BrokerSettings broker) {
        return scope.equals(scopeOf(nodeId, broker, key));
    }

    public BrokerSettings applyTo(int nodeId, BrokerSettings broker) {
        Source level = scope.equals(CLUSTER) ? Source.DYNAMIC_CLUSTER_DEFAULT : Source.DYNAMIC_BROKER;
        return reaches(nodeId, broker)
                ? broker.with(level, Map.of(key, Optional.of(new ConfigValue(String.valueOf(to), level))))
                : broker;
    }

    public String describe() {
        return "the dynamic " + key + " of " + (scope.equals(CLUSTER) ? "the cluster" : "broker " + scope) + " from "
                + from + " to " + to;
    }

    /** Offers this change to an operator. It sets the value, because {@code configs()} may have to replace a removal with a pin. */
    public String remedy() {
        return (isRaise() ? "To raise it to " : "To shorten it to ") + RetentionReset.describe(to)
                + (scope.equals(CLUSTER) ? " for the whole cluster" : "")
                + (!isRaise() && key.equals(RetentionReset.RETENTION)
                        ? ", which deletes older records and may need Risk.DATA_LOSS"
                        : "")
                + ", call " + call();
    }

    /** The call with which an operator makes this change. */
    public String call() {
        return call(scope, key, to);
    }

    public static String call(String scope, String key, long millis) {
        return "quorate.configs().apply(quorate.configs().plan(ConfigUpdate.of(Configs."
                + (scope.equals(CLUSTER) ? "cluster()" : "broker(" + scope + ")") + ").set(\"" + key + "\", \"" + millis
                + "\")"
                + (scope.equals(CLUSTER) ? ".keepBrokerOverrides()" : "") + ")).requireSuccess()";
    }
}
