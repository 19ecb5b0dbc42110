// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan.internal;

import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.NodeSettings;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.internal.BrokerListeners;
import io.quorate.upgrade.plan.internal.Observations;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks, for {@link MigrationPreflight}, that the request gives the controllers the security settings that they need. Without them,
 * controllers copy encoded passwords as they are, or authorize nothing.
 */
final class SecurityChecks {
    private static final String AUTHORIZER = "authorizer.class.name";
    static final String ENCODER = "password.encoder.secret";
    private static final String REMEDY = "Set each of them with MigrationRequest.Builder.controllerSetting."
            + " Controllers that cannot call the brokers still take over, which causes an outage.";

    private final Map<Integer, NodeSettings> brokers;
    private final MigrationRequest request;

    SecurityChecks(Map<Integer, NodeSettings> brokers, MigrationRequest request) {
        this.brokers = brokers;
        this.request = request;
    }

    /** Receives the findings. */
    interface Report {
        void failed(PreflightCheck check, List<String> saw, String remedy);
    }

    void check(Report report) {
        List<String> missing = new ArrayList<>();
        if (isInFiles(ENCODER) && !isGiven(ENCODER)) {
            missing.add(
                    ENCODER + ": set on the brokers; without it, controllers treat encoded passwords as plain text");
        }
        if (brokers.values().stream().anyMatch(one -> one.value(AUTHORIZER).isPresent()) && !isGiven(AUTHORIZER)) {
            missing.add(AUTHORIZER
                    + " and super.users: the brokers enforce ACLs, so the controllers need an authorizer such as "
                    + MigrationSettings.NEW_AUTHORIZER);
        }
        Set<String> zookeeper = new TreeSet<>();
        brokers.values()
                .forEach(one -> one.inFile().stream()
                        .filter(key -> key.startsWith("zookeeper.ssl.")
                                || key.equals("zookeeper.set.acl")
                                || key.equals("zookeeper.clientCnxnSocket"))
                        .filter(key -> !isGiven(key))
                        .forEach(zookeeper::add));
        zookeeper.forEach(key -> missing.add(key + ": the brokers use it to connect to ZooKeeper"));
        if (!missing.isEmpty()) {
            report.failed(
                    PreflightCheck.CONFIGS,
                    missing,
                    "Set each of them for the controllers with MigrationRequest.Builder.controllerSetting.");
        }
    }

    /**
     * Lists the SASL, TLS and principal settings that the controllers seem to lack. This is only a warning, because the plan cannot see
     * their files or JVMs. The run refuses what the running controllers are certain to lack.
     */
    Optional<PreflightFinding> warning() {
        int first = request.controllers().keySet().iterator().next();
        InterBrokerAccess access = new InterBrokerAccess(
                brokers,
                new MigrationSettings(request, brokers).controller(first).set());
        List<String> all = new ArrayList<>();
        access.certainlyMissing()
                .forEach(text ->
                        all.add(text + ". Unless their files have it, the run stops before it restarts a broker"));
        all.addAll(access.likelyMissing());
        String protocol = request.protocol().toUpperCase(Locale.ROOT);
        String mechanism = request.controllerSettings().getOrDefault("sasl.mechanism.controller.protocol", "GSSAPI");
        if (protocol.equals("SSL")) {
            missingRules("ssl.principal.mapping.rules").ifPresent(all::add);
        } else if (protocol.startsWith("SASL") && mechanism.equals("GSSAPI")) {
            missingRules("sasl.kerberos.principal.to.local.rules").ifPresent(all::add);
        }
        return Optional.of(all)
                .filter(missing -> !missing.isEmpty())
                .map(missing -> new PreflightFinding(
                        PreflightCheck.CONFIGS,
                        PreflightFinding.Severity.WARNING,
                        Observations.plain(missing),
                        REMEDY,
                        Optional.empty()));
    }

    private Optional<String> missingRules(String key) {
        boolean isUsed = brokers.values().stream()
                .anyMatch(one -> one.inFile().stream()
                        .anyMatch(own -> own.endsWith(key) && !one.value(own).equals(Optional.of("DEFAULT"))));
        return isUsed && !isGiven(key) && !isGiven(BrokerListeners.listenerKey(request.listener(), key))
                ? Optional.of(
                        key
                                + ": the brokers derive principals with it. Without it, the controllers know nodes and clients by other names, which super.users and ACLs may not match")
                : Optional.empty();
    }

    private boolean isInFiles(String key) {
        return brokers.values().stream().anyMatch(one -> one.inFile().contains(key));
    }

    private boolean isGiven(String key) {
        return request.controllerSettings().containsKey(key);
    }
}
