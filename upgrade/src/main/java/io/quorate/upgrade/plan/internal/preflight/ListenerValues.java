// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.NodeListeners;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.plan.internal.BrokerListeners;
import io.quorate.upgrade.version.Era;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Finds a broker's per-listener values ({@code listener.name.NAME.KEY}) that stay in force although a request changes the general key.
 * {@link EffectChecks} calls it for each broker during the preflight. Without it, a listener could keep its old certificate unnoticed.
 *
 * <p>Such a value may be intended, so it is normally a warning. The two cases below fail the check, the first only with KRaft, because a
 * KRaft broker may open its listeners from its file and then apply its dynamic configs, all or none. So one rejected keystore or truststore
 * can cost the broker every dynamic config.
 *
 * <ol>
 *   <li>A certificate reload has left a dynamic copy of the keystore's path, and the file gets another path. Kafka rejects the copy if the
 *       certificates' names differ. Otherwise it serves the certificate that was to be retired.
 *   <li>A listener between nodes has a dynamic keystore or truststore that is not the one in the file, and the other store changes. The two
 *       must fit each other. A static store that does not fit is only a warning: it fails the first restart, without a loss.
 * </ol>
 *
 * @param changedKeys the keys that are set or removed on this broker
 * @param refuse receives the problems that fail the {@code CONFIGS} check
 * @param warn receives the warnings
 */
record ListenerValues(
        RestartedSettings.Broker broker,
        Set<String> changedKeys,
        Era era,
        Consumer<String> refuse,
        Consumer<String> warn) {
    private static final String KEYSTORE = "ssl.keystore.location";
    private static final String TRUSTSTORE = "ssl.truststore.location";

    /**
     * The keys whose per-listener value replaces the general one. A listener's connection limits apply in addition to the broker's, so they
     * are not included.
     */
    private static final Pattern OVERRIDABLE_KEYS = Pattern.compile(
            "(ssl|sasl)\\..+|principal\\.builder\\.class|connections\\.max\\.reauth\\.ms|num\\.network\\.threads");

    void check() {
        BrokerListeners listeners = new BrokerListeners(broker.after());
        Set<String> listenerNames = new TreeSet<>(
                listeners.parsed().addresses(NodeListeners.LISTENERS).keySet());
        listenerNames.addAll(listeners.parsed().controllerNames());
        for (String listener : listenerNames) {
            changedKeys.stream()
                    .filter(OVERRIDABLE_KEYS.asMatchPredicate())
                    .filter(key -> !key.startsWith("ssl.") || listeners.usesTls(listener))
                    .forEach(key -> checkListenerOverrides(listener, key));
            if (listeners.usesTls(listener)
                    && (listeners.isForReplication(listener) || listeners.isForQuorum(listener))) {
                checkStorePair(listener, KEYSTORE, TRUSTSTORE);
                checkStorePair(listener, TRUSTSTORE, KEYSTORE);
            }
        }
    }

    /** Reports each value of this listener that overrides the changed general key. Covers case 1 of the class comment. */
    private void checkListenerOverrides(String listener, String key) {
        String prefix = BrokerListeners.listenerKey(listener, "");
        for (String listenerKey : new TreeSet<>(broker.after().values().keySet())) {
            if (listenerKey.startsWith(prefix)
                    && BrokerKeys.unprefixedKeys(listenerKey).contains(key)
                    && isUnrequestedOverride(listenerKey, key)) {
                // After the change, a KRaft broker would have a dynamic keystore path that is not the one in its file.
                boolean mayDropDynamicConfigs =
                        key.equals(KEYSTORE) && era == Era.KRAFT && !usesValueInFile(broker.after(), listener, key);
                // If that path matched the file before the change, it is the copy that a reload leaves, and fails the
                // check. If it differed already, it only warns.
                (mayDropDynamicConfigs && usesValueInFile(broker.before(), listener, key) ? refuse : warn)
                        .accept(describeValue(listenerKey) + ", so listener " + listener
                                + " would ignore the change of " + key
                                + (mayDropDynamicConfigs
                                        ? ", and the broker may start without its dynamic configs"
                                        : "")
                                + remedyFor(listenerKey));
            }
        }
    }

    /**
     * If the path of one store changes in the file, reports a listener that would pair it with its own value of the other store. Covers
     * case 2 of the class comment.
     */
    private void checkStorePair(String listener, String keptStoreKey, String changedStoreKey) {
        String listenerKey = BrokerListeners.listenerKey(listener, keptStoreKey);
        if (valueInFile(broker.before(), listener, changedStoreKey)
                .equals(valueInFile(broker.after(), listener, changedStoreKey))) {
            return;
        }
        String text = ", which listener " + listener + " would use with the new " + changedStoreKey
                + ". If they do not fit each other, the node is cut off";
        if (!usesValueInFile(broker.after(), listener, keptStoreKey)) {
            // The kept store is dynamic, and is not the one in the file.
            refuse.accept(describeValue(listenerKey) + text + " or starts without its dynamic configs"
                    + remedyFor(listenerKey));
        } else if (broker.after().strongestValue(keptStoreKey).isPresent()
                && isUnrequestedOverride(listenerKey, keptStoreKey)) {
            // The file itself gives this listener another store than the general one.
            warn.accept(describeValue(listenerKey) + text + remedyFor(listenerKey));
        }
    }

    /**
     * Whether a listener's value differs from the general one, and the request does not set or remove it, which would show that it is
     * intended. A secret cannot be compared, so it counts as different.
     */
    private boolean isUnrequestedOverride(String listenerKey, String key) {
        String generalValue =
                broker.after().strongestValue(key).map(ConfigValue::value).orElse("");
        return !changedKeys.contains(listenerKey)
                && broker.after()
                        .strongestValue(listenerKey)
                        .filter(value -> value.isHidden() || !BrokerSettings.isSameValue(value.value(), generalValue))
                        .isPresent();
    }

    /** Whether the listener has no dynamic value for this key, or one that equals the value in the file. */
    private static boolean usesValueInFile(BrokerSettings settings, String listener, String key) {
        String path = valueInFile(settings, listener, key).orElse("");
        return settings.valueFrom(Source.DYNAMIC_BROKER, BrokerListeners.listenerKey(listener, key)).stream()
                .allMatch(dynamicValue -> BrokerSettings.isSameValue(dynamicValue.value(), path));
    }

    /** Returns the value that the broker's file gives this listener: its own, or else the general one. */
    private static Optional<String> valueInFile(BrokerSettings settings, String listener, String key) {
        return settings.valueFrom(Source.STATIC_BROKER, BrokerListeners.listenerKey(listener, key))
                .or(() -> settings.valueFrom(Source.STATIC_BROKER, key))
                .map(value -> value.value().strip());
    }

    private String describeValue(String listenerKey) {
        String value = broker.after().strongestValue(listenerKey).orElseThrow().value();
        return "has " + (broker.after().isDynamic(listenerKey) ? "the dynamic value " : "") + listenerKey + "="
                + (Secrets.isSecret(listenerKey, value) ? Secrets.HIDDEN : value);
    }

    private String remedyFor(String listenerKey) {
        return broker.after().isDynamic(listenerKey)
                ? ". If the value in the broker's file is still valid, first remove the dynamic one with quorate.configs()."
                        + " To keep it, set the same key and value in the request"
                : ". Unless that is intended, set or remove " + listenerKey + " in the request";
    }
}
