// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;

/** Rules for Kafka Streams: S01 and S02. Also applies the producer, consumer and admin rules to the embedded clients. */
final class StreamsRules {
    static final String REPLICATION = "replication.factor";
    static final String STANDBY = "num.standby.replicas";
    static final String MORE_REPLICAS = "Set replication.factor=3, which needs three brokers and affects only new"
            + " topics; add replicas to existing internal topics with a reassignment";
    private static final String STATE = "state.dir";
    private static final String GUARANTEE = "processing.guarantee";
    private static final String COMMIT = "commit.interval.ms";
    private static final String WARMUP = "max.warmup.replicas";
    private static final int COMMIT_OF_EXACTLY_ONCE = 100;
    private static final List<String> NUMBERS = List.of(REPLICATION, STANDBY, "num.stream.threads", COMMIT, WARMUP);
    private static final Map<String, Integer> MINIMUMS = Map.of(COMMIT, 0, WARMUP, 1);
    /** Every error of these rules is a setting that Streams or one of its clients refuses. */
    private static final Set<String> RULES_OF_REFUSED_SETTINGS = Set.of("S02", "P04", "G06", "A02");

    private StreamsRules() {}

    static void check(AuditContext context) {
        EffectiveConfig config = context.config();
        if (config.text("application.id").isBlank()) {
            context.report(
                    "S02",
                    Severity.ERROR,
                    "application.id",
                    "Streams fails to start without it",
                    "Set it to the name of the application");
        }
        checkNumbers(context);
        if (config.isSupplied(ConsumerRules.PROTOCOL)
                && !config.text(ConsumerRules.PROTOCOL).trim().matches("(?i)classic|streams")) {
            context.report(
                    "S02",
                    Severity.ERROR,
                    ConsumerRules.PROTOCOL,
                    "it is neither classic nor streams, so Streams fails to start",
                    "Set it to the protocol that the application's group already uses; the default is classic");
        }
        checkReplication(context);
        if (!hasStandbys(context) && brokersAssignStandbys(config)) {
            context.report(
                    "S01",
                    Severity.WARNING,
                    STANDBY,
                    "group.protocol=streams ignores it: the group's config sets the number of standbys, 0 by default",
                    "Set streams.num.standby.replicas=1 on the group (quorate.configs() with Configs.group(id)),"
                            + " and pass its config to the audit with groupConfig(...)");
        } else if (!brokersAssignStandbys(config) && config.number(STANDBY) == 0) {
            context.report(
                    "S01",
                    Severity.WARNING,
                    STANDBY,
                    defaultValueNote(config, STANDBY, "0")
                            + "when an instance fails, processing waits until its state is restored from the changelog",
                    "Use 1");
        }
        String directory = config.text(STATE);
        if (directory.isEmpty() || directory.startsWith("/tmp") || directory.startsWith("/var/tmp")) {
            context.report(
                    "S01",
                    Severity.WARNING,
                    STATE,
                    defaultValueNote(config, STATE, "/tmp/kafka-streams")
                            + "a reboot may clear it, and all state must then be restored from the changelog",
                    "Use a directory on a persistent disk; move existing state there while the instance is stopped");
        }
        checkGuarantee(context);
        checkCommitInterval(context);
        checkEmbeddedClients(context);
    }

    private static void checkNumbers(AuditContext context) {
        EffectiveConfig config = context.config();
        for (String key : NUMBERS) {
            if (config.isSupplied(key) && !isNumber(config, key)) {
                context.report(
                        "S02",
                        Severity.ERROR,
                        key,
                        "it is not a number of the type that Streams expects, so Streams fails to start",
                        key.equals(COMMIT) ? "Set it to a whole number" : "Set it to a 32-bit integer");
            }
        }
        MINIMUMS.forEach((key, minimum) -> {
            if (isNumber(config, key) && config.number(key) < minimum) {
                context.report(
                        "S02",
                        Severity.ERROR,
                        key,
                        "it is less than " + minimum + ", so Streams fails to start",
                        "Remove it to use the default");
            }
        });
    }

    /** This is false for a value that is missing or is filled in later. */
    private static boolean isNumber(EffectiveConfig config, String key) {
        try {
            ConfigDef.Type type = key.equals(COMMIT) ? ConfigDef.Type.LONG : ConfigDef.Type.INT;
            return ConfigDef.parseType(key, config.given(key), type) != null;
        } catch (RuntimeException _) {
            return false;
        }
    }

    /** Whether an error of a rule other than the R rules means that Streams does not start. */
    static boolean preventsStart(AuditFinding error, EffectiveConfig config) {
        return RULES_OF_REFUSED_SETTINGS.contains(error.rule()) || hasRemovedGuarantee(config);
    }

    private static boolean hasRemovedGuarantee(EffectiveConfig config) {
        return config.text(GUARANTEE).trim().matches("exactly_once|exactly_once_beta");
    }

    static boolean hasStandbys(AuditContext context) {
        return brokersAssignStandbys(context.config())
                ? context.audit()
                        .groupConfig()
                        .getOrDefault("streams." + STANDBY, "0")
                        .strip()
                        .matches("[1-9][0-9]*")
                : context.config().number(STANDBY) > 0;
    }

    /** Whether {@code group.protocol} is {@code streams}, with which the brokers assign the tasks and standbys (KIP-1071). */
    static boolean brokersAssignStandbys(EffectiveConfig config) {
        return config.text(ConsumerRules.PROTOCOL).strip().equalsIgnoreCase("streams");
    }

    private static String defaultValueNote(EffectiveConfig config, String key, String byDefault) {
        return config.isSupplied(key) ? "" : "the default is " + byDefault + "; ";
    }

    private static void checkReplication(AuditContext context) {
        EffectiveConfig config = context.config();
        long replication = config.isSupplied(REPLICATION) ? config.number(REPLICATION) : -1;
        // -1 selects the brokers' default. If the audit has the cluster's state, ServerRules checks that default
        // instead.
        if (replication == -1) {
            if (context.audit().cluster().isEmpty()) {
                context.report(
                        "S01",
                        Severity.WARNING,
                        REPLICATION,
                        "changelog and repartition topics use the brokers' default.replication.factor, which is"
                                + " 1 by default",
                        MORE_REPLICAS);
            }
        } else if (replication < 3) {
            context.report(
                    "S01",
                    context.goal().forbidsLoss() ? Severity.ERROR : Severity.WARNING,
                    REPLICATION,
                    "losing one broker can lose state or stop processing",
                    MORE_REPLICAS);
        }
    }

    private static void checkGuarantee(AuditContext context) {
        EffectiveConfig config = context.config();
        String guarantee = config.text(GUARANTEE).trim();
        if (hasRemovedGuarantee(config)) {
            context.report(
                    "S01",
                    Severity.ERROR,
                    GUARANTEE,
                    "Streams 4.0 and later do not support this value and fail to start",
                    "Use exactly_once_v2");
        } else if (config.isSupplied(GUARANTEE) && !guarantee.matches("at_least_once|exactly_once_v2")) {
            context.report(
                    "S02",
                    Severity.ERROR,
                    GUARANTEE,
                    "Streams does not know this value, and fails to start",
                    "Use at_least_once or exactly_once_v2, in lower case");
        } else if (context.goal() == ClientGoal.EXACTLY_ONCE && !guarantee.equals("exactly_once_v2")) {
            context.report(
                    "S01",
                    Severity.ERROR,
                    GUARANTEE,
                    "after a crash, records are processed twice",
                    "Use exactly_once_v2");
        }
    }

    /** StreamsConfig compares only the prefixed timeout, although the plain one also reaches the producer. */
    private static void checkCommitInterval(AuditContext context) {
        EffectiveConfig config = context.config();
        String key = "producer." + ProducerRules.TRANSACTION;
        if (!StreamsClients.isExactlyOnce(config)
                || Stream.of(COMMIT, key).anyMatch(one -> config.isSupplied(one) && !isNumber(config, one))) {
            return;
        }
        long interval = config.isSupplied(COMMIT) ? config.number(COMMIT) : COMMIT_OF_EXACTLY_ONCE;
        long timeout = config.isSupplied(key) ? config.number(key) : StreamsClients.TRANSACTION_OF_STREAMS;
        if (interval > timeout) {
            context.report(
                    "S02",
                    Severity.ERROR,
                    COMMIT,
                    defaultValueNote(config, COMMIT, String.valueOf(COMMIT_OF_EXACTLY_ONCE)) + "it is more than " + key
                            + "="
                            + timeout + (config.isSupplied(key) ? "" : " (the default; only the prefixed key counts)")
                            + ", so Streams with exactly_once_v2 fails to start",
                    "Keep it well below the transaction timeout, or transactions expire before their commit: lower it,"
                            + " or raise " + key + " within the brokers' transaction.max.timeout.ms");
        }
    }

    private static void checkEmbeddedClients(AuditContext context) {
        AuditContext producer = context.forEmbeddedClient(StreamsClients.producer(context.config()), "producer.");
        ProducerRules.check(producer);
        CommonRules.check(producer);
        ManagedServiceRules.check(producer);
        Refusals.check(producer);
        AuditContext consumer = context.forEmbeddedClient(StreamsClients.consumer(context.config()), "consumer.");
        ConsumerRules.check(consumer);
        CommonRules.check(consumer);
        ManagedServiceRules.check(consumer);
        Refusals.check(consumer);
        // The restore consumer and the admin client mostly inherit their settings, so their refusals are reported only
        // if one of them is new. The global consumer is left out, because only a topology with a global store creates
        // it.
        EffectiveConfig restore = StreamsClients.restoreConsumer(context.config());
        if (!consumer.config().refusals().containsAll(restore.refusals())) {
            Refusals.check(context.forEmbeddedClient(restore, "restore.consumer."));
        }
        AuditContext admin = context.forEmbeddedClient(StreamsClients.admin(context.config()), "admin.");
        AdminRules.check(admin);
        if (!context.config().refusals().containsAll(admin.config().refusals())) {
            Refusals.check(admin);
        }
    }
}
