// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.internal.BrokerKeys;
import io.quorate.internal.BrokerSettings;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.plan.internal.BrokerListeners;
import io.quorate.upgrade.version.Era;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Finds the values that a broker's listeners keep although a request changes the general ones. They may be intended, so they are warnings,
 * with two exceptions. A KRaft broker may open its listeners from its file, and apply its dynamic configs afterwards, all or none.
 *
 * <ol>
 *   <li>A reload has left a dynamic copy of the keystore's path, and the file gets another path. Kafka rejects the copy if the certificates'
 *       names differ. Otherwise it serves the certificate that was to be retired.
 *   <li>A listener between nodes has a dynamic store that is not the file's, and the other store changes. The two must fit each other. A
 *       static store that does not fit fails the first restart, without a loss.
 * </ol>
 */
record ListenerValues(
        RestartedSettings.Broker broker, Set<String> changed, Era era, Consumer<String> refuse, Consumer<String> warn) {
    private static final String KEYSTORE = "ssl.keystore.location";
    private static final String TRUSTSTORE = "ssl.truststore.location";

    /** Not the connection limits: a listener's apply in addition to the broker's. */
    private static final Pattern REPLACED = Pattern.compile(
            "(ssl|sasl)\\..+|principal\\.builder\\.class|connections\\.max\\.reauth\\.ms|num\\.network\\.threads");

    void check() {
        BrokerListeners listeners = new BrokerListeners(broker.after());
        Set<String> names =
                new TreeSet<>(listeners.entries(BrokerListeners.LISTENERS).keySet());
        names.addAll(listeners.entries(BrokerListeners.CONTROLLERS).keySet());
        for (String name : names) {
            changed.stream()
                    .filter(REPLACED.asMatchPredicate())
                    .filter(key -> !key.startsWith("ssl.") || listeners.usesTls(name))
                    .forEach(key -> hidden(name, key));
            if (listeners.usesTls(name) && (listeners.isForReplication(name) || listeners.isForQuorum(name))) {
                unpaired(name, KEYSTORE, TRUSTSTORE);
                unpaired(name, TRUSTSTORE, KEYSTORE);
            }
        }
    }

    private void hidden(String name, String key) {
        String prefix = BrokerListeners.prefixed(name, "");
        for (String own : new TreeSet<>(broker.after().values().keySet())) {
            if (own.startsWith(prefix) && BrokerKeys.withoutListener(own).contains(key) && deviates(own, key)) {
                boolean mayDrop = key.equals(KEYSTORE) && era == Era.KRAFT && !usesFile(broker.after(), name, key);
                (mayDrop && usesFile(broker.before(), name, key) ? refuse : warn)
                        .accept(has(own) + ", so listener " + name + " would ignore the change of " + key
                                + (mayDrop ? ", and the broker may start without its dynamic configs" : "")
                                + remedy(own));
            }
        }
    }

    private void unpaired(String name, String kept, String other) {
        String own = BrokerListeners.prefixed(name, kept);
        if (inFile(broker.before(), name, other).equals(inFile(broker.after(), name, other))) {
            return;
        }
        String text = ", which listener " + name + " would use with the new " + other
                + ". If they do not fit each other, the node is cut off";
        if (!usesFile(broker.after(), name, kept)) {
            refuse.accept(has(own) + text + " or starts without its dynamic configs" + remedy(own));
        } else if (broker.after().strongest(kept).isPresent() && deviates(own, kept)) {
            warn.accept(has(own) + text + remedy(own));
        }
    }

    /** A key that the request states is intended. Secrets cannot be compared. */
    private boolean deviates(String own, String key) {
        String general = broker.after().strongest(key).map(ConfigValue::value).orElse("");
        return !changed.contains(own)
                && broker.after()
                        .strongest(own)
                        .filter(value -> value.isHidden() || !BrokerSettings.same(value.value(), general))
                        .isPresent();
    }

    private static boolean usesFile(BrokerSettings settings, String name, String key) {
        String path = inFile(settings, name, key).orElse("");
        return settings.at(Source.DYNAMIC_BROKER, BrokerListeners.prefixed(name, key)).stream()
                .allMatch(own -> BrokerSettings.same(own.value(), path));
    }

    private static Optional<String> inFile(BrokerSettings settings, String name, String key) {
        return settings.at(Source.STATIC_BROKER, BrokerListeners.prefixed(name, key))
                .or(() -> settings.at(Source.STATIC_BROKER, key))
                .map(value -> value.value().strip());
    }

    private String has(String own) {
        String value = broker.after().strongest(own).orElseThrow().value();
        return "has " + (broker.after().isDynamic(own) ? "the dynamic value " : "") + own + "="
                + (Secrets.isSecret(own, value) ? Secrets.HIDDEN : value);
    }

    private String remedy(String own) {
        return broker.after().isDynamic(own)
                ? ". If the value in the broker's file is still valid, first remove the dynamic one with quorate.configs()."
                        + " To keep it, set the same key and value in the request"
                : ". Unless that is intended, set or remove " + own + " in the request";
    }
}
