// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;

/**
 * A problem with a client setting.
 *
 * @param rule the rule's id, as in docs/clients.md
 * @param severity the severity
 * @param key the config key, with a prefix such as {@code producer.} if the client is embedded in Streams; empty if the finding is not
 *     about a single key
 * @param seen the effective value, or the observed cluster state; secrets are hidden
 * @param reason the consequence of the problem
 * @param remedy how to fix the problem
 */
public record AuditFinding(String rule, Severity severity, String key, String seen, String reason, String remedy)
        implements Finding {
    /** Hides what has the form of a secret, because rules quote values, and one may have slipped into a harmless setting. */
    public AuditFinding {
        key = Secrets.hideEmbedded(key);
        seen = Secrets.hideEmbedded(seen);
        reason = Secrets.hideEmbedded(reason);
        remedy = Secrets.hideEmbedded(remedy);
    }

    /** {@return the finding as one human-readable line} */
    public String describe() {
        return "%-7s %s %s %s".formatted(severity, rule, sentence(message()), sentence(remedy));
    }

    /** {@return the level with the same name as the severity} */
    @Override
    public Level level() {
        return Level.valueOf(severity.name());
    }

    /** {@return the setting, its value and the reason} */
    @Override
    public String message() {
        String value = seen.isEmpty() ? "" : seen.equals("null") ? " is not set" : "=" + seen;
        String what = key.isEmpty() ? seen : key + value;
        return what.isEmpty() ? reason : what + ": " + reason;
    }

    private static String sentence(String text) {
        return text.endsWith("?") ? text : Text.withoutPeriod(text) + ".";
    }
}
