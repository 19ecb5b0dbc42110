// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan.internal;

import io.quorate.internal.config.NodeListeners;
import io.quorate.upgrade.migration.plan.NodeSettings;
import io.quorate.upgrade.plan.internal.BrokerListeners;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the SASL and TLS settings that the controllers lack to call the brokers on the inter-broker listener. A controller makes its first
 * such call after it has taken over, so Kafka itself reveals nothing in time.
 */
public final class InterBrokerAccess {
    private static final String MECHANISM = "sasl.mechanism.inter.broker.protocol";
    private static final String ENABLED = "sasl.enabled.mechanisms";
    private static final String DEFAULT_MECHANISM = "GSSAPI";

    private final List<NodeSettings> brokers;
    private final Map<String, String> controllerSettings;
    private final String listener;
    private final String prefix;
    private final List<String> certainlyMissing = new ArrayList<>();
    private final List<String> likelyMissing = new ArrayList<>();

    public InterBrokerAccess(Map<Integer, NodeSettings> brokers, Map<String, String> controller) {
        this.brokers = List.copyOf(new TreeMap<>(brokers).values());
        this.controllerSettings = controller;
        this.listener = controllerSettings
                .getOrDefault("inter.broker.listener.name", "")
                .strip();
        this.prefix = "listener.name." + listener.toLowerCase(Locale.ROOT) + ".";
        String protocol =
                NodeListeners.of(controllerSettings).protocol(listener).orElse(listener.toUpperCase(Locale.ROOT));
        if (protocol.startsWith("SASL")) {
            addMissingSaslSettings();
        }
        if (protocol.endsWith("SSL")) {
            addMissingTlsSettings(protocol);
        }
    }

    /** The missing settings that only a controller's properties can supply. */
    public List<String> certainlyMissing() {
        return certainlyMissing;
    }

    /** The missing settings that the JVM may supply unseen, or that may not be needed. */
    public List<String> likelyMissing() {
        return likelyMissing;
    }

    private void addMissingSaslSettings() {
        String brokerMechanism = ofBrokers(MECHANISM).orElse(DEFAULT_MECHANISM);
        String mechanism =
                controllerSettings.getOrDefault(MECHANISM, DEFAULT_MECHANISM).strip();
        // A config provider's value is unknown, so assume that it is the brokers' mechanism.
        if (mechanism.contains("${")) {
            mechanism = brokerMechanism;
        }
        boolean isAccepted = includes(ofListener(ENABLED).orElse(brokerMechanism), mechanism);
        // If the listener accepts the default mechanism and none is given, the controllers may work as they are.
        List<String> missing =
                isAccepted && !controllerSettings.containsKey(MECHANISM) ? likelyMissing : certainlyMissing;
        // Another mechanism than the brokers' is fine if it was chosen explicitly and the listener accepts it.
        // Otherwise report it, and check the remaining settings for the brokers' mechanism.
        if (!mechanism.equals(brokerMechanism) && (!isAccepted || !controllerSettings.containsKey(MECHANISM))) {
            missing.add(MECHANISM + ": the brokers log in to listener " + listener + " with " + brokerMechanism
                    + ", but the controllers would use " + mechanism);
            mechanism = brokerMechanism;
        }
        if (!includes(
                controllerSettings.getOrDefault(
                        prefix + ENABLED, controllerSettings.getOrDefault(ENABLED, DEFAULT_MECHANISM)),
                mechanism)) {
            missing.add(prefix + ENABLED + ": must include " + mechanism + ", or the controllers do not start");
        }
        String login = prefix + mechanism.toLowerCase(Locale.ROOT) + ".";
        if (!controllerSettings.containsKey(login + "sasl.jaas.config")) {
            likelyMissing.add(login + "sasl.jaas.config: the controllers need a login for listener " + listener
                    + ", unless their JAAS file has one");
        }
        String keys = "sasl\\.(login\\.class|(login|client)\\.callback\\.handler\\.class"
                + (mechanism.equals(DEFAULT_MECHANISM) ? "|kerberos\\.service\\.name" : "")
                + (mechanism.equals("OAUTHBEARER") ? "|oauthbearer\\.token\\.endpoint\\.url" : "") + ")";
        addKeysOnlyBrokersSet(login, keys);
    }

    private void addMissingTlsSettings(String protocol) {
        if (isGiven("ssl.engine.factory.class")) {
            return; // It may get its keys from anywhere.
        }
        // With SASL, Kafka ignores ssl.client.auth unless it has the listener's prefix.
        String clientAuth = (protocol.equals("SSL")
                        ? ofListener("ssl.client.auth")
                        : ofBrokers(prefix + "ssl.client.auth"))
                .orElse("none");
        if (!clientAuth.equalsIgnoreCase("none") && !isGiven("ssl.keystore.key")) {
            if (!isGiven("ssl.keystore.location")) {
                boolean isCertain = clientAuth.equalsIgnoreCase("required") && !isGiven("security.providers");
                (isCertain ? certainlyMissing : likelyMissing)
                        .add(prefix + "ssl.keystore.location: listener " + listener + " has ssl.client.auth="
                                + clientAuth + ", so the controllers need a certificate");
            }
            addKeysOnlyBrokersSet(prefix, "ssl\\.(keystore\\.(type|password)|key\\.password)");
        }
        if (!isGiven("ssl.truststore.location") && !isGiven("ssl.truststore.certificates")) {
            likelyMissing.add(prefix + "ssl.truststore.location: the controllers need a trust store for listener "
                    + listener + ", unless their JVM trusts the brokers' certificates");
            addKeysOnlyBrokersSet(prefix, "ssl\\.truststore\\.(type|password)");
        }
        addKeysOnlyBrokersSet(prefix, "ssl\\.(engine\\.factory\\.class|endpoint\\.identification\\.algorithm)");
    }

    /** Names the matching keys that a broker sets globally, for the listener or under {@code scope}, and that the request lacks. */
    private void addKeysOnlyBrokersSet(String scope, String pattern) {
        Set<String> keys = new TreeSet<>();
        brokers.forEach(broker -> keys.addAll(broker.inFile()));
        for (String key : keys) {
            String name = key.replace(scope, "").replace(prefix, "");
            if (name.matches(pattern) && !isGiven(name) && !controllerSettings.containsKey(scope + name)) {
                likelyMissing.add(key + ": the brokers use it to call each other");
            }
        }
    }

    private boolean isGiven(String key) {
        return controllerSettings.containsKey(prefix + key) || controllerSettings.containsKey(key);
    }

    private Optional<String> ofListener(String key) {
        return ofBrokers(prefix + key).or(() -> ofBrokers(key));
    }

    private Optional<String> ofBrokers(String key) {
        return brokers.stream()
                .flatMap(broker -> broker.value(key).stream())
                .map(String::strip)
                .findFirst();
    }

    /** A config provider's value is unknown. */
    private static boolean includes(String list, String mechanism) {
        return list.contains("${") || BrokerListeners.contains(list, mechanism);
    }
}
