// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The rules of {@link ClientAudit} for a goal that forbids loss: a setting that the goal depends on must be known (C12), and must not be
 * misspelled (C13). For other goals and other settings, the notes and warnings of C04, C08, F01 and F03 suffice.
 */
final class GuaranteeRules {
    /** The keys with which a client asks for a guarantee, which it may silently lack if one is misspelled. */
    private static final Set<String> GUARANTEE_KEYS = Set.of(
            ProducerRules.ACKS,
            ProducerRules.IDEMPOTENCE,
            ProducerRules.RETRIES,
            ProducerRules.TRANSACTIONAL_ID,
            ConsumerRules.AUTO_COMMIT,
            ConsumerRules.RESET,
            StreamsClients.ISOLATION,
            StreamsRules.REPLICATION,
            StreamsClients.GUARANTEE);

    private GuaranteeRules() {}

    static void check(AuditContext context, FileOmissions omissions) {
        EffectiveConfig config = context.config();
        if (!context.goal().forbidsLoss() || config.role() == ClientRole.ADMIN) {
            return;
        }
        checkUnreadValues(context);
        if (config.role() == ClientRole.STREAMS) {
            checkUnreadValues(context.forEmbeddedClient(StreamsClients.producer(config), "producer."));
            checkUnreadValues(context.forEmbeddedClient(StreamsClients.consumer(config), "consumer."));
        }
        for (String source : omissions.sourcesOfAnySetting()) {
            context.reportObservation(
                    "C12",
                    Severity.ERROR,
                    source,
                    "it was not read, and may change the settings that " + context.goal() + " depends on",
                    "Audit the map that the running client gets; for a profile, you can instead pass its name");
        }
        Map<String, String> meantKeys = new TreeMap<>(omissions.meantKeys());
        config.keys().forEach(key -> meantKey(config.role(), key).ifPresent(meant -> meantKeys.put(key, meant)));
        meantKeys.forEach((written, meant) -> {
            if (GUARANTEE_KEYS.contains(meant)) {
                context.reportKey(
                        "C13",
                        Severity.ERROR,
                        written,
                        "it has no effect, but resembles " + meant + ", which a delivery guarantee depends on",
                        "Remove or rename it to keep the client as it is, or set " + meant
                                + " after checking the value: a running application has worked without it");
            }
        });
    }

    private static void checkUnreadValues(AuditContext context) {
        for (String key : keysWhoseValueDecides(context.config().role(), context.goal())) {
            if (context.config().isUnread(key)) {
                context.reportKey(
                        "C12",
                        Severity.ERROR,
                        key,
                        "its value is resolved at run time, and " + context.goal() + " depends on it",
                        "Write the value itself, pass the variable that it comes from, or audit the resolved configuration");
            }
        }
    }

    /** Any transactional id, and any policy for a missing offset, can meet a goal, so their values may stay unknown. */
    private static List<String> keysWhoseValueDecides(ClientRole role, ClientGoal goal) {
        boolean exactlyOnce = goal == ClientGoal.EXACTLY_ONCE;
        return switch (role) {
            case PRODUCER -> List.of(ProducerRules.ACKS, ProducerRules.IDEMPOTENCE, ProducerRules.RETRIES);
            case CONSUMER ->
                exactlyOnce
                        ? List.of(ConsumerRules.AUTO_COMMIT, StreamsClients.ISOLATION)
                        : List.of(ConsumerRules.AUTO_COMMIT);
            case STREAMS ->
                exactlyOnce
                        ? List.of(StreamsRules.REPLICATION, StreamsClients.GUARANTEE)
                        : List.of(StreamsRules.REPLICATION);
            case ADMIN -> List.of();
        };
    }

    /** Streams sets the guarantees of its consumers itself, so only its own keys and those of its producer count. */
    private static Optional<String> meantKey(ClientRole role, String key) {
        boolean streams = role == ClientRole.STREAMS;
        String plain = streams ? StreamsClients.withoutClientPrefix(key) : key;
        if (KnownKeys.isKnown(role, plain)
                || KnownKeys.ofAnotherRole(role, plain).isPresent()) {
            return Optional.empty();
        }
        return KnownKeys.near(role, plain)
                .or(() -> streams ? KnownKeys.near(ClientRole.PRODUCER, plain) : Optional.empty())
                // A correct key behind a short prefix, such as dlq.isolation.level, is the application's own.
                .filter(meant -> !plain.endsWith("." + meant));
    }
}
