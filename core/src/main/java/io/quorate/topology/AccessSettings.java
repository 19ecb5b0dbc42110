// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Compares who may connect to a running node, and as which principal, with what the new files allow. It compares the value in effect on
 * each listener. A difference is intended if the topology declares the key that decides it.
 */
final class AccessSettings {
    static final String CLIENT_AUTH = "ssl.client.auth";
    static final String MAPPING_RULES = "ssl.principal.mapping.rules";
    private static final String MECHANISMS = "sasl.enabled.mechanisms";
    private static final String PRINCIPAL_BUILDER = "principal.builder.class";
    private static final String ALLOW_EVERYONE = "allow.everyone.if.no.acl.found";

    /** The compared keys, with Kafka's defaults. */
    static final Map<String, String> DEFAULTS = Map.of(
            CLIENT_AUTH, "none",
            MAPPING_RULES, "DEFAULT",
            MECHANISMS, "GSSAPI",
            PRINCIPAL_BUILDER, "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder");

    final Set<String> problems = new LinkedHashSet<>();
    final Set<String> warnings = new LinkedHashSet<>();

    /** The keys that decide a difference. */
    final Set<String> changedKeys = new TreeSet<>();

    private final ClusterTopology after;
    private final Map<String, String> running;
    private final Map<String, String> file;
    private final boolean hasAuthorizer;

    AccessSettings(Predecessor before, FormerNode former, ClusterTopology after) {
        this.after = after;
        this.running = new TreeMap<>(former.properties());
        former.dynamic().forEach((key, value) -> running.put(key, value.value()));
        // These settings are the same in the files of all nodes.
        this.file = after.nodeProperties(after.nodes().firstKey());
        this.hasAuthorizer = !running.getOrDefault("authorizer.class.name", "").isBlank();
        // Between two declarations, every difference is intended.
        if (before.declared().isPresent() || !former.hasProperties()) {
            return;
        }
        for (Listener listener : after.listeners()) {
            if (Pattern.compile("(?i)(^|,)\\s*" + listener.name() + "://")
                    .matcher(running.getOrDefault("listeners", ""))
                    .find()) {
                logins(listener);
                principals(listener);
            } else if (listener.use() == Listener.Use.CONTROLLER && !before.hasControllerProperties()) {
                // Dedicated controllers report nothing, and a restart gives them the changes of the brokers.
                principals(listener);
            }
        }
        if (hasAuthorizer && former.unknownKeys().contains(ALLOW_EVERYONE) && !file.containsKey(ALLOW_EVERYONE)) {
            warnings.add(
                    "The new files lack " + ALLOW_EVERYONE + ", whose value brokers do not report. If it is true,"
                            + " a node with those files denies access to resources without ACLs. Declare it with property(...).");
        }
    }

    private void logins(Listener listener) {
        if (listener.usesTls()) {
            boolean isAsked =
                    after.security().orElseThrow().clientCertificates() == TopologySecurity.ClientCertificates.REQUIRED;
            boolean opens = value(running, listener, CLIENT_AUTH).equals("required");
            compare(listener, CLIENT_AUTH, "who needs a client certificate", !isAsked && (opens || hasAuthorizer));
        }
        if (listener.usesSasl()) {
            // To name another mechanism asks for a change. To name one of several does not.
            boolean dropsOthers = value(running, listener, MECHANISMS).contains(value(file, listener, MECHANISMS));
            compare(
                    listener,
                    MECHANISMS,
                    "who can log in (each mechanism that you declare also needs " + SecurityProperties.prefix(listener)
                            + "<mechanism>.sasl.jaas.config)",
                    dropsOthers);
        }
    }

    private void principals(Listener listener) {
        String effect = "the principals that ACLs, quotas and super.users refer to";
        boolean hasCertificates = listener.use() == Listener.Use.CONTROLLER
                || !value(running, listener, CLIENT_AUTH).equals("none");
        if (listener.usesTls()
                && !listener.usesSasl()
                && hasCertificates
                && !value(file, listener, CLIENT_AUTH).equals("none")) {
            compare(listener, MAPPING_RULES, effect, hasAuthorizer);
        }
        compare(listener, PRINCIPAL_BUILDER, effect, hasAuthorizer);
    }

    private void compare(Listener listener, String name, String effect, boolean refuse) {
        String was = value(running, listener, name);
        String now = value(file, listener, name);
        if (name.equals(MECHANISMS) ? TopologyComparison.same(was, now) : was.equals(now)) {
            return;
        }
        String prefixed = SecurityProperties.prefix(listener) + name;
        String key = running.containsKey(prefixed) || file.containsKey(prefixed) ? prefixed : name;
        changedKeys.add(key);
        if (after.properties().containsKey(key)) {
            return;
        }
        String text = " new files change " + effect + ", with " + key + "=" + now + ". To keep what runs, declare "
                + Remedies.property(key, was) + ". If the change is intended, declare that key with the new value";
        if (refuse) {
            problems.add("the" + text);
        } else {
            warnings.add("The" + text + ".");
        }
    }

    private static String value(Map<String, String> settings, Listener listener, String name) {
        boolean isClientAuth = name.equals(CLIENT_AUTH);
        // On SASL_SSL, Kafka asks for a certificate only if the key has the listener's prefix.
        String general = isClientAuth && listener.usesSasl()
                ? "none"
                : settings.getOrDefault(name, DEFAULTS.getOrDefault(name, ""));
        String value = settings.getOrDefault(SecurityProperties.prefix(listener) + name, general)
                .strip();
        return isClientAuth ? value.toLowerCase(Locale.ROOT) : value;
    }
}
