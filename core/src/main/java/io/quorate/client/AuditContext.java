// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.internal.config.Redaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The state that the rules of a {@link ClientAudit} share: one client's effective configuration, the audit's options, and the findings so
 * far.
 */
final class AuditContext {
    private final EffectiveConfig config;
    private final ClientAudit audit;
    private final String prefix;
    private final List<AuditFinding> findings;
    private final Set<String> unread;

    private AuditContext(
            EffectiveConfig config, ClientAudit audit, String prefix, List<AuditFinding> findings, Set<String> unread) {
        this.config = config;
        this.audit = audit;
        this.prefix = prefix;
        this.findings = findings;
        this.unread = unread;
    }

    static AuditContext of(EffectiveConfig config, ClientAudit audit) {
        return new AuditContext(config, audit, "", new ArrayList<>(), new TreeSet<>());
    }

    /** Returns a context for a client that Streams embeds. It adds to the same findings, and prefixes their keys. */
    AuditContext forEmbeddedClient(EffectiveConfig inner, String innerPrefix) {
        return new AuditContext(inner, audit, innerPrefix, findings, unread);
    }

    EffectiveConfig config() {
        return config;
    }

    ClientAudit audit() {
        return audit;
    }

    ClientGoal goal() {
        return audit.goal();
    }

    boolean isEmbedded() {
        return !prefix.isEmpty();
    }

    List<AuditFinding> findings() {
        return findings;
    }

    /** Returns what the audit could not read, in alphabetical order. */
    List<String> unread() {
        return List.copyOf(unread);
    }

    /** Makes the report incomplete. */
    void addUnread(String what) {
        unread.add(Secrets.hideEmbedded(what));
    }

    /** Adds a finding that shows the setting's value. Adds nothing if the value is unknown, because the rule then saw the default. */
    void report(String rule, Severity severity, String key, String reason, String fix) {
        if (config.areKnown(key)) {
            reportEvenIfRefused(rule, severity, key, reason, fix);
        }
    }

    /** Adds a finding for a rule that explains why the client refuses a value. Adds nothing if the value is resolved only at run time. */
    void reportEvenIfRefused(String rule, Severity severity, String key, String reason, String fix) {
        if (!config.isUnresolved(key)) {
            findings.add(new AuditFinding(rule, severity, prefix + key, config.shown(key), reason, fix));
        }
    }

    /** Adds a finding that shows only the key, because the value might be a secret. */
    void reportKey(String rule, Severity severity, String key, String reason, String fix) {
        String shownKey = config.isSupplied(key) ? Redaction.shownKey(key, Secrets.text(config.given(key))) : key;
        findings.add(new AuditFinding(rule, severity, prefix + shownKey, "", reason, fix));
    }

    /** Adds a finding without a key. {@code observed} describes its subject, such as a list of topics. */
    void reportObservation(String rule, Severity severity, String observed, String reason, String fix) {
        findings.add(new AuditFinding(rule, severity, "", observed, reason, fix));
    }
}
