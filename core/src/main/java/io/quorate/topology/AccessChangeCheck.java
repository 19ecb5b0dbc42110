// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.internal.config.NodeListeners;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks whether a topology change would alter who may connect to a running node, or as which principal. Generated files have TLS and SASL
 * settings that the user never declared, and these could otherwise replace the running cluster's rules unnoticed.
 *
 * <p>The constructor does all the work: it compares the value in effect on each listener with that of the new files, and fills three sets.
 * While a change is planned, {@link ChangeRules} reads the problems, {@link TopologyChange} the warnings, and {@link RemainingNode} the
 * changed keys. A difference is intended, and so neither a problem nor a warning, if the topology declares the key that decides it
 * as a property. The sets stay empty unless the node's settings were read from the running cluster.
 */
final class AccessChangeCheck {
    static final String CLIENT_AUTH = "ssl.client.auth";
    static final String MAPPING_RULES = "ssl.principal.mapping.rules";
    private static final String MECHANISMS = "sasl.enabled.mechanisms";
    private static final String PRINCIPAL_BUILDER = "principal.builder.class";
    private static final String ALLOW_EVERYONE = "allow.everyone.if.no.acl.found";

    /** The compared keys, with Kafka's defaults. */
    static final Map<String, String> KAFKA_DEFAULTS = Map.of(
            CLIENT_AUTH, "none",
            MAPPING_RULES, "DEFAULT",
            MECHANISMS, "GSSAPI",
            PRINCIPAL_BUILDER, "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder");

    final Set<String> problems = new LinkedHashSet<>();
    final Set<String> warnings = new LinkedHashSet<>();

    /**
     * The key that decides each difference, whether or not the difference is intended. {@link RemainingNode} restarts the node for these
     * keys, except for those that have a dynamic or hidden value.
     */
    final Set<String> changedKeys = new TreeSet<>();

    private final ClusterTopology after;
    private final Map<String, String> runningSettings;
    private final Map<String, String> newFile;
    private final boolean hasAuthorizer;

    AccessChangeCheck(Predecessor before, FormerNode former, ClusterTopology after) {
        this.after = after;
        this.runningSettings = new TreeMap<>(former.properties());
        former.dynamicConfigs().forEach((key, value) -> runningSettings.put(key, value.value()));
        // The compared settings are the same in the new files of all nodes, so any file will do.
        this.newFile = after.nodeProperties(after.nodes().firstKey());
        this.hasAuthorizer =
                !runningSettings.getOrDefault("authorizer.class.name", "").isBlank();
        // Between two declared topologies, every difference is intended. A node that reports nothing cannot be
        // compared.
        if (before.declared().isEmpty() && former.hasKnownProperties()) {
            compareListeners(before);
            warnIfAllowEveryoneIsDropped(former);
        }
    }

    private void compareListeners(Predecessor before) {
        for (Listener listener : after.listeners()) {
            // Compare the listeners that this node already has, which its "listeners" setting names.
            if (NodeListeners.names(runningSettings.getOrDefault("listeners", ""))
                    .contains(listener.name())) {
                compareAuthentication(listener);
                comparePrincipals(listener);
            } else if (listener.use() == Listener.Use.CONTROLLER && !before.hasKnownControllerProperties()) {
                // This broker lacks the controller listener, and no controller's settings are known, because
                // dedicated controllers report none. The restart gives them the same edits as the brokers, so this
                // broker's settings stand in for theirs.
                comparePrincipals(listener);
            }
        }
    }

    /** The broker hides the value that this key has in the old file, so dropping the key can only be a warning. */
    private void warnIfAllowEveryoneIsDropped(FormerNode former) {
        if (hasAuthorizer
                && former.keysWithUnknownValue().contains(ALLOW_EVERYONE)
                && !newFile.containsKey(ALLOW_EVERYONE)) {
            warnings.add(
                    "The new files lack " + ALLOW_EVERYONE + ", whose value brokers do not report. If it is true,"
                            + " a node with those files denies access to resources without ACLs. Declare it with property(...).");
        }
    }

    /** Compares whether the listener requires client certificates, and which SASL mechanisms it accepts. */
    private void compareAuthentication(Listener listener) {
        if (listener.usesTls()) {
            boolean topologyRequiresCertificates =
                    after.security().orElseThrow().clientCertificates() == TopologySecurity.ClientCertificates.REQUIRED;
            boolean requiresCertificatesToday =
                    effectiveValue(runningSettings, listener, CLIENT_AUTH).equals("required");
            // A difference that requireClientCertificates() asks for is only a warning. Any other is refused if it
            // drops required certificates, or if there is an authorizer, whose principals depend on the certificates.
            recordDifference(
                    listener,
                    CLIENT_AUTH,
                    "who needs a client certificate",
                    !topologyRequiresCertificates && (requiresCertificatesToday || hasAuthorizer));
        }
        if (listener.usesSasl()) {
            // The topology names one mechanism, with scram() on its security builder. If that is not enabled yet, the
            // user asks for a change, which is only a warning. If it is one of several enabled mechanisms, the new
            // files would drop the others unasked, which is refused. If it is the only one, there is no difference to
            // record.
            boolean dropsOtherMechanisms = effectiveValue(runningSettings, listener, MECHANISMS)
                    .contains(effectiveValue(newFile, listener, MECHANISMS));
            recordDifference(
                    listener,
                    MECHANISMS,
                    "who can log in (each mechanism that you declare also needs "
                            + SecurityProperties.listenerPrefix(listener) + "<mechanism>.sasl.jaas.config)",
                    dropsOtherMechanisms);
        }
    }

    /** Compares how the listener derives principals. A difference is refused if there is an authorizer, and is otherwise a warning. */
    private void comparePrincipals(Listener listener) {
        String effect = "the principals that ACLs, quotas and super.users refer to";
        // Mapping rules matter only if a certificate decides the principal both before and after the change: on TLS
        // without SASL, with client authentication. A controller listener is assumed to use certificates today.
        boolean usesCertificatesToday = listener.use() == Listener.Use.CONTROLLER
                || !effectiveValue(runningSettings, listener, CLIENT_AUTH).equals("none");
        if (listener.usesTls()
                && !listener.usesSasl()
                && usesCertificatesToday
                && !effectiveValue(newFile, listener, CLIENT_AUTH).equals("none")) {
            recordDifference(listener, MAPPING_RULES, effect, hasAuthorizer);
        }
        recordDifference(listener, PRINCIPAL_BUILDER, effect, hasAuthorizer);
    }

    /**
     * Records a difference in one setting of a listener, if there is one.
     *
     * @param plainKey the key without a listener prefix
     * @param effect what the setting decides, for the message
     * @param isRefused whether a difference that is not intended is a problem; otherwise it is a warning
     */
    private void recordDifference(Listener listener, String plainKey, String effect, boolean isRefused) {
        String oldValue = effectiveValue(runningSettings, listener, plainKey);
        String newValue = effectiveValue(newFile, listener, plainKey);
        if (plainKey.equals(MECHANISMS)
                ? TopologyComparison.sameValue(plainKey, oldValue, newValue)
                : oldValue.equals(newValue)) {
            return;
        }
        String prefixedKey = SecurityProperties.listenerPrefix(listener) + plainKey;
        // A key with the listener's prefix overrides the plain key, so it decides if the running node or the new file
        // has it.
        String decidingKey =
                runningSettings.containsKey(prefixedKey) || newFile.containsKey(prefixedKey) ? prefixedKey : plainKey;
        changedKeys.add(decidingKey);
        if (after.properties().containsKey(decidingKey)) {
            return;
        }
        String text = " new files change " + effect + ", with " + decidingKey + "=" + newValue
                + ". To keep what runs, declare " + Remedies.propertyCall(decidingKey, oldValue)
                + ". If the change is intended, declare that key with the new value";
        if (isRefused) {
            problems.add("the" + text);
        } else {
            warnings.add("The" + text + ".");
        }
    }

    /** Returns the value that applies to a listener: that of the key with its prefix, or else of the plain key, or else Kafka's default. */
    private static String effectiveValue(Map<String, String> settings, Listener listener, String plainKey) {
        boolean isClientAuth = plainKey.equals(CLIENT_AUTH);
        // On SASL_SSL, Kafka asks for a certificate only if the key has the listener's prefix.
        String valueWithoutPrefix = isClientAuth && listener.usesSasl()
                ? "none"
                : settings.getOrDefault(plainKey, KAFKA_DEFAULTS.getOrDefault(plainKey, ""));
        String value = settings.getOrDefault(SecurityProperties.listenerPrefix(listener) + plainKey, valueWithoutPrefix)
                .strip();
        return isClientAuth ? value.toLowerCase(Locale.ROOT) : value;
    }
}
