// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.client.internal.BuildTokens;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A client that is configured in a file, such as the producer of a Spring Boot application or a Quarkus messaging channel.
 * {@link ClientAudit#audit(ConfiguredClient)} audits it. Immutable.
 */
public final class ConfiguredClient {
    private final String name;
    private final ClientRole role;
    private final Map<String, Object> config;
    private final Set<String> setElsewhere;
    private final List<AuditFinding> findings;
    private final Set<String> keysOfOtherRoles;
    private final FileOmissions omissions;

    /** {@code setElsewhere} has the keys that code or a command line may set, so that the audit does not report them as missing. */
    ConfiguredClient(
            String name,
            ClientRole role,
            Map<String, Object> config,
            Set<String> setElsewhere,
            List<AuditFinding> findings) {
        this.name = name;
        this.role = role;
        this.config = Collections.unmodifiableMap(new TreeMap<>(config));
        this.setElsewhere = Set.copyOf(setElsewhere);
        this.findings = List.copyOf(findings);
        this.keysOfOtherRoles = Set.of();
        this.omissions = FileOmissions.NONE;
    }

    private ConfiguredClient(
            ConfiguredClient client,
            List<AuditFinding> findings,
            Set<String> keysOfOtherRoles,
            FileOmissions omissions) {
        this.name = client.name;
        this.role = client.role;
        this.config = client.config;
        this.setElsewhere = client.setElsewhere;
        this.findings = List.copyOf(findings);
        this.keysOfOtherRoles = keysOfOtherRoles;
        this.omissions = omissions;
    }

    /**
     * Returns a copy whose audit ignores the keys that only another role knows, if they come from a section that all clients share. Such
     * keys are meant for other clients, and are no mistake.
     */
    ConfiguredClient ignoringSharedKeysOfOtherRoles(Predicate<String> isShared) {
        Set<String> found = new TreeSet<>();
        for (String key : config.keySet()) {
            if (isShared.test(key)
                    && !KnownKeys.isKnown(role, key)
                    && KnownKeys.ofAnotherRole(role, key).isPresent()) {
                found.add(key);
            }
        }
        return new ConfiguredClient(this, findings, found, omissions);
    }

    /** The same client, with what was found about the file as a whole. */
    ConfiguredClient with(List<AuditFinding> more) {
        List<AuditFinding> all = new ArrayList<>(more);
        all.addAll(findings);
        return new ConfiguredClient(this, all, keysOfOtherRoles, omissions);
    }

    ConfiguredClient withOmissions(FileOmissions newOmissions) {
        return new ConfiguredClient(this, findings, keysOfOtherRoles, newOmissions);
    }

    FileOmissions omissions() {
        return omissions;
    }

    /** {@return the name of the client in the file, such as {@code spring.kafka.producer}} */
    public String name() {
        return name;
    }

    /** {@return the kind of client} */
    public ClientRole role() {
        return role;
    }

    /** {@return the client's effective settings by Kafka config key, including secrets and the settings that its framework adds} */
    public Map<String, Object> config() {
        return config;
    }

    /**
     * {@return the problems in the file itself} These are settings that are never passed to this client, values that prevent the
     * application from starting, and parts that were not checked.
     */
    public List<AuditFinding> findings() {
        return findings;
    }

    /** Returns the settings to audit, with a {@link Placeholder} for each value that a template, code or a command line supplies. */
    Map<String, Object> configToAudit() {
        Map<String, Object> all = new TreeMap<>(config);
        all.keySet().removeAll(keysOfOtherRoles);
        all.replaceAll((key, value) ->
                value instanceof String text && BuildTokens.occurIn(text) ? new Placeholder(text) : value);
        setElsewhere.stream()
                .filter(key -> KnownKeys.isKnown(role, key))
                .forEach(key -> all.putIfAbsent(key, Placeholder.setElsewhere()));
        return all;
    }

    /** Returns only the name, because the settings may contain secrets. */
    @Override
    public String toString() {
        return name;
    }
}
