// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;

/**
 * A problem with a client setting. The rules find:
 *
 * <ul>
 *   <li>C01, C02: bootstrap addresses: malformed, too few, on one host or rack; {@code localhost} or IP addresses
 *   <li>C03, C05: {@code metadata.recovery.strategy=none}; unsuitable backoffs
 *   <li>C04, C08, C11: misspelled or foreign keys; unresolved placeholders; quoted values
 *   <li>C06, C07, C09: incomplete SASL or TLS; no host name verification; no JAAS configuration
 *   <li>C10: no {@code client.id}
 *   <li>C12, C13: with a goal that forbids loss: a setting of a guarantee that is unknown, or misspelled
 *   <li>P01, P02, P03: {@code acks} below {@code all}; idempotence off; limited {@code retries}
 *   <li>P04, P05: {@code delivery.timeout.ms} below a minute (low latency: 15 s); {@code request.timeout.ms} above 2 minutes
 *   <li>P06: several requests in flight without idempotence
 *   <li>P07: a missing or random {@code transactional.id}; an unsuitable {@code transaction.timeout.ms}
 *   <li>P08, P09: small or uncompressed batches; batches beyond {@code buffer.memory}
 *   <li>P10: topics that are missing, not durable, or limited to smaller records
 *   <li>G01, G02, G03, G04: no {@code group.id}; auto-commit; {@code auto.offset.reset=latest}; {@code read_uncommitted} for exactly-once
 *   <li>G05, G09, G10: keys of the other group protocol; a protocol that does not suit the brokers; only eager assignors
 *   <li>G06, G07, G08: unsuitable heartbeat, session, poll and fetch timeouts
 *   <li>G11, G12: an ineffective {@code client.rack}; automatic topic creation, duplicate instance or transactional ids
 *   <li>S01, S02: Streams: replicas, standbys, {@code state.dir}, removed guarantees; missing or invalid values; with {@code
 *       exactly_once_v2}, a {@code commit.interval.ms} above {@code producer.transaction.timeout.ms} (10 s by default; only the prefixed
 *       key counts)
 *   <li>A01, A02: unsuitable timeouts of an admin client
 *   <li>M01, M02: settings beyond the limits of a managed service; MSK IAM without its handler
 *   <li>F01, F02, F03, F04: files: settings that never reach the client; files and values that stop Spring Boot; parts not audited; wrong
 *       encoding
 *   <li>W01, W02: Connect: security not repeated for connectors; its topics on one replica
 *   <li>R01, R02, R03: anything else that the client rejects; classes that cannot be loaded; no serializer
 * </ul>
 *
 * @param rule the rule's id, such as {@code P01}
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
        return Text.printable(what.isEmpty() ? reason : what + ": " + reason);
    }

    private static String sentence(String text) {
        return text.endsWith("?") ? text : Text.withoutPeriod(text) + ".";
    }
}
