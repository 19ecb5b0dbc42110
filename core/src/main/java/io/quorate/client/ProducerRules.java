// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.regex.Pattern;

/** The rules of {@link ClientAudit} for producers: P01 to P09. */
final class ProducerRules {
    static final String ACKS = "acks";
    static final String IDEMPOTENCE = "enable.idempotence";
    static final String DELIVERY = "delivery.timeout.ms";
    static final String REQUEST = "request.timeout.ms";
    static final String TRANSACTIONAL_ID = "transactional.id";
    static final String RETRIES = "retries";
    private static final String IN_FLIGHT = "max.in.flight.requests.per.connection";
    static final String LINGER = "linger.ms";
    private static final String BATCH = "batch.size";
    private static final String BUFFER = "buffer.memory";
    static final String TRANSACTION = "transaction.timeout.ms";
    private static final Pattern RANDOM =
            Pattern.compile("(?i).*([0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-|[0-9a-f]{16,}|[0-9]{10,}|\\$\\{random).*");

    private ProducerRules() {}

    static boolean isIdempotent(EffectiveConfig config) {
        return config.isTrue(IDEMPOTENCE) && hasAcksAll(config) && config.number(RETRIES) > 0;
    }

    static boolean hasAcksAll(EffectiveConfig config) {
        String acks = config.text(ACKS);
        return acks.equals("-1") || acks.equalsIgnoreCase("all");
    }

    static void check(AuditContext context) {
        checkAcks(context);
        checkIdempotence(context);
        checkTimeouts(context);
        checkTransactions(context);
        checkBatching(context);
    }

    private static void checkAcks(AuditContext context) {
        EffectiveConfig config = context.config();
        String acks = config.text(ACKS);
        if (acks.equals("0")) {
            context.report(
                    "P01",
                    Severity.ERROR,
                    ACKS,
                    "records are never acknowledged, so any failure can lose some; idempotence is also silently"
                            + " disabled, so a retry can duplicate or reorder records",
                    "Use acks=all");
        } else if (acks.equals("1")) {
            context.report(
                    "P01",
                    context.goal().forbidsLoss() ? Severity.ERROR : Severity.WARNING,
                    ACKS,
                    "records that only the leader has acknowledged are lost if it fails; idempotence is also"
                            + " silently disabled, so a retry can duplicate or reorder records",
                    "Use acks=all");
        }
    }

    private static void checkIdempotence(AuditContext context) {
        EffectiveConfig config = context.config();
        long retries = config.number(RETRIES);
        // Other settings turn it off, too; the findings on them say so.
        if (config.isSupplied(IDEMPOTENCE) && !config.isTrue(IDEMPOTENCE) && retries > 0) {
            boolean overtakes = config.number(IN_FLIGHT) > 1;
            context.report(
                    "P02",
                    context.goal().forbidsLoss() ? Severity.ERROR : Severity.WARNING,
                    IDEMPOTENCE,
                    "a retry can write a record twice"
                            + (overtakes && !config.isSupplied(IN_FLIGHT) ? ", or out of order" : ""),
                    "Set enable.idempotence=true");
            if (overtakes && config.isSupplied(IN_FLIGHT)) {
                context.report(
                        "P06",
                        Severity.WARNING,
                        IN_FLIGHT,
                        "without idempotence, a retry can reorder records",
                        "Enable idempotence, or set it to 1");
            }
        }
        if (config.isSupplied(RETRIES) && retries < Integer.MAX_VALUE) {
            context.report(
                    "P03",
                    retries == 0 ? Severity.ERROR : Severity.WARNING,
                    RETRIES,
                    retries == 0
                            ? "any leader election fails records that a retry would have delivered"
                            : "how long the producer retries depends on how fast each attempt fails; a failover"
                                    + " can need more attempts",
                    "Leave retries unset; delivery.timeout.ms limits how long the producer retries");
        }
    }

    private static void checkTimeouts(AuditContext context) {
        EffectiveConfig config = context.config();
        long delivery = config.number(DELIVERY);
        long request = config.number(REQUEST);
        long linger = config.number(LINGER);
        boolean known = config.areKnown(REQUEST, LINGER);
        if (known && config.isSupplied(DELIVERY) && delivery < Math.min(Integer.MAX_VALUE, linger + request)) {
            context.report(
                    "P04",
                    Severity.ERROR,
                    DELIVERY,
                    "it is less than linger.ms + request.timeout.ms = " + (linger + request)
                            + ", so the producer fails to start",
                    "Raise it, or lower request.timeout.ms");
        } else if (context.goal() != ClientGoal.LOW_LATENCY && delivery < 60_000) {
            context.report(
                    "P04",
                    Severity.WARNING,
                    DELIVERY,
                    "records can expire during a broker restart or a controller election, which may take longer",
                    "Use 60000 or more, 300000 to outlast a rolling restart");
        } else if (delivery < 15_000) {
            context.report(
                    "P04",
                    Severity.WARNING,
                    DELIVERY,
                    "a dead broker is detected only after broker.session.timeout.ms (9000 by default), so"
                            + " records for it can expire",
                    "Use 15000 or more");
        }
        if (request > 120_000) {
            context.report(
                    "P05",
                    Severity.WARNING,
                    REQUEST,
                    "a hung broker blocks its partitions for that long, and the default delivery.timeout.ms is"
                            + " raised to match",
                    "Use 10000 to 30000");
        }
    }

    private static void checkTransactions(AuditContext context) {
        EffectiveConfig config = context.config();
        String id = config.text(TRANSACTIONAL_ID);
        // An unresolved id is normally not judged, but a ${random...} placeholder shows that it changes at each start.
        if (config.isUnresolved(TRANSACTIONAL_ID)
                && config.shown(TRANSACTIONAL_ID).contains("${random")) {
            id = config.shown(TRANSACTIONAL_ID);
        }
        if (id.isEmpty()) {
            if (context.goal() == ClientGoal.EXACTLY_ONCE
                    && !context.isEmbedded()
                    && !config.isUnresolved(TRANSACTIONAL_ID)) {
                context.report(
                        "P07",
                        Severity.ERROR,
                        TRANSACTIONAL_ID,
                        "without it there are no transactions, so writes of several records are not exactly-once",
                        "Set it to a value that is stable across restarts and unique to each instance");
            }
            return;
        }
        if (RANDOM.matcher(id).matches()) {
            context.reportObservation(
                    "P07",
                    Severity.WARNING,
                    TRANSACTIONAL_ID + "=" + id,
                    "it appears to change on every restart, so the previous instance is not fenced and its open"
                            + " transaction blocks read_committed consumers until it times out",
                    "Derive it from the application name and the instance number");
        }
        long transaction = config.number(TRANSACTION);
        if (config.areKnown(DELIVERY) && transaction < config.number(DELIVERY) && !context.isEmbedded()) {
            context.report(
                    "P07",
                    Severity.WARNING,
                    TRANSACTION,
                    "it is less than delivery.timeout.ms=" + config.number(DELIVERY)
                            + ", so the coordinator can abort a transaction whose records are still being retried",
                    "Set it to at least delivery.timeout.ms, and at most the brokers' transaction.max.timeout.ms");
        }
    }

    private static void checkBatching(AuditContext context) {
        EffectiveConfig config = context.config();
        if (context.goal() == ClientGoal.HIGH_THROUGHPUT) {
            if (config.areKnown(BATCH) && config.number(LINGER) == 0 && config.number(BATCH) <= 16_384) {
                context.report(
                        "P08",
                        Severity.INFO,
                        LINGER,
                        "with batch.size=" + config.number(BATCH) + " most batches hold very few records",
                        "Use linger.ms=25 and batch.size=131072");
            }
            if (config.text("compression.type").equals("none")
                    && !ManagedService.of(config).isEventHubs()) {
                context.report(
                        "P08",
                        Severity.INFO,
                        "compression.type",
                        "records are sent, replicated and stored uncompressed",
                        "Use zstd or lz4");
            }
        }
        if (!config.areKnown(BUFFER)) {
            return;
        }
        long buffer = config.number(BUFFER);
        if (config.number(BATCH) > buffer) {
            context.report(
                    "P09",
                    Severity.WARNING,
                    BATCH,
                    "a single batch does not fit into buffer.memory=" + buffer + ", so send() fails",
                    "Raise buffer.memory to at least batch.size times the number of partitions written to");
        }
        if (config.number("max.request.size") > buffer) {
            context.report(
                    "P09",
                    Severity.WARNING,
                    "max.request.size",
                    "a record of that size does not fit into buffer.memory=" + buffer,
                    "Raise buffer.memory");
        }
    }
}
