// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The rules of {@link ClientAudit} for consumers: G01 to G08, G10, G12. */
final class ConsumerRules {
    static final String GROUP = "group.id";
    static final String AUTO_COMMIT = "enable.auto.commit";
    static final String PROTOCOL = "group.protocol";
    static final String INSTANCE = "group.instance.id";
    static final String RACK = "client.rack";
    static final String RESET = "auto.offset.reset";
    private static final String SESSION = "session.timeout.ms";
    private static final String HEARTBEAT = "heartbeat.interval.ms";
    private static final String ASSIGNORS = "partition.assignment.strategy";
    private static final String POLL_INTERVAL = "max.poll.interval.ms";
    private static final String POLL_RECORDS = "max.poll.records";
    private static final String FETCH_WAIT = "fetch.max.wait.ms";
    private static final List<String> EAGER = List.of("RangeAssignor", "RoundRobinAssignor", ".StickyAssignor");

    private ConsumerRules() {}

    static boolean isClassic(EffectiveConfig config) {
        return !config.text(PROTOCOL).toLowerCase(Locale.ROOT).equals("consumer");
    }

    static boolean autoCommits(EffectiveConfig config) {
        return config.isTrue(AUTO_COMMIT) && hasGroup(config);
    }

    static boolean hasGroup(EffectiveConfig config) {
        return config.isUnresolved(GROUP) || !config.text(GROUP).isEmpty();
    }

    static void check(AuditContext context) {
        checkGroupId(context);
        checkOffsetsAndIsolation(context);
        checkGroupProtocol(context);
        checkLivenessTimeouts(context);
        checkFetching(context);
    }

    private static void checkGroupId(AuditContext context) {
        EffectiveConfig config = context.config();
        if (hasGroup(config) || context.isEmbedded()) {
            return;
        }
        boolean commits = config.isSupplied(AUTO_COMMIT) && config.isTrue(AUTO_COMMIT);
        boolean refused = commits || config.isSupplied(GROUP);
        boolean maybeGiven = mayComeFromSpring(context, GROUP);
        context.report(
                "G01",
                refused || (context.goal().forbidsLoss() && !maybeGiven) ? Severity.ERROR : Severity.WARNING,
                GROUP,
                commits
                        ? "with enable.auto.commit=true and no group, the consumer fails to start"
                        : "without a group, subscribe() and commits throw; only assign() works",
                maybeGiven ? "Set group.id here, or groupId on each listener" : "Set group.id");
    }

    /**
     * Whether a listener container of spring-kafka may set this missing key itself, outside the audited map. Spring is looked for only if
     * the client shares the audit's class path.
     */
    private static boolean mayComeFromSpring(AuditContext context, String key) {
        return !context.config().isSupplied(key)
                && !context.audit().hasOwnClassPath()
                && ClassRules.isLoadable("org.springframework.kafka.listener.MessageListenerContainer");
    }

    private static void checkOffsetsAndIsolation(AuditContext context) {
        EffectiveConfig config = context.config();
        if (autoCommits(config) && !context.isEmbedded()) {
            boolean maybeOff = mayComeFromSpring(context, AUTO_COMMIT);
            Severity worst = maybeOff ? Severity.WARNING : Severity.ERROR;
            context.report(
                    "G02",
                    context.goal().forbidsLoss() ? worst : Severity.INFO,
                    AUTO_COMMIT,
                    "offsets are committed on a timer, so records that were polled but not yet processed are"
                            + " skipped after a crash"
                            + (maybeOff ? ", unless a Spring listener container disables it" : ""),
                    "Set it to false and commit after processing");
        }
        if (context.goal().forbidsLoss() && config.text(RESET).equalsIgnoreCase("latest")) {
            context.report(
                    "G03",
                    Severity.WARNING,
                    RESET,
                    "if the committed offset is missing or has expired, all earlier records are skipped",
                    "Use earliest, or use none and handle the missing offset in the application");
        }
        if (context.goal() == ClientGoal.EXACTLY_ONCE
                && config.text("isolation.level").equalsIgnoreCase("read_uncommitted")) {
            context.report(
                    "G04",
                    Severity.WARNING,
                    "isolation.level",
                    "the consumer also reads records of aborted transactions",
                    "Use read_committed");
        }
    }

    private static void checkGroupProtocol(AuditContext context) {
        EffectiveConfig config = context.config();
        if (!isClassic(config)) {
            for (String key : List.of(SESSION, HEARTBEAT, ASSIGNORS)) {
                if (config.isSupplied(key)) {
                    context.report(
                            "G05",
                            Severity.ERROR,
                            key,
                            "with group.protocol=consumer it is controlled by the brokers, so the consumer fails"
                                    + " to start",
                            "Remove it; set group.consumer.* on the brokers or on the group");
                }
            }
            return;
        }
        List<String> assignors = config.list(ASSIGNORS);
        if (!assignors.isEmpty()
                && assignors.stream().allMatch(name -> EAGER.stream().anyMatch(name::endsWith))) {
            context.report(
                    "G10",
                    Severity.INFO,
                    ASSIGNORS,
                    "on every rebalance all members revoke all their partitions, and the whole group pauses",
                    "Add CooperativeStickyAssignor to the list in one rolling restart, and remove the other assignors"
                            + " in a second one");
        }
    }

    private static void checkLivenessTimeouts(AuditContext context) {
        EffectiveConfig config = context.config();
        long session = config.number(SESSION);
        long heartbeat = config.number(HEARTBEAT);
        if (isClassic(config) && config.areKnown(SESSION)) {
            if (heartbeat >= session) {
                context.report(
                        "G06",
                        Severity.ERROR,
                        HEARTBEAT,
                        "it is not less than session.timeout.ms=" + session + ", so the consumer fails to start",
                        "Use a third of session.timeout.ms or less");
            } else if (heartbeat > session / 3) {
                context.report(
                        "G06",
                        Severity.WARNING,
                        HEARTBEAT,
                        "two missed heartbeats within session.timeout.ms=" + session + " can trigger a rebalance",
                        "Use a third of session.timeout.ms or less");
            }
            if (session < 10_000 || session > 300_000) {
                context.report(
                        "G06",
                        Severity.WARNING,
                        SESSION,
                        session < 10_000
                                ? "a garbage collection pause or a coordinator restart can trigger a rebalance"
                                : "the partitions of a dead member are not consumed for that long",
                        "Use 45000");
            }
            if (config.number(POLL_INTERVAL) < session) {
                context.report(
                        "G07",
                        Severity.WARNING,
                        POLL_INTERVAL,
                        "a slow member is removed from the group sooner than a dead one (session.timeout.ms=" + session
                                + ")",
                        "Raise it above session.timeout.ms");
            }
        }
        Optional<Duration> perRecord = context.audit().recordTime();
        long records = config.number(POLL_RECORDS);
        if (perRecord.isPresent()
                && config.areKnown(POLL_INTERVAL)
                && perRecord.get().toNanos() / 1e6 * records > config.number(POLL_INTERVAL)) {
            context.report(
                    "G07",
                    Severity.WARNING,
                    POLL_RECORDS,
                    "at " + perRecord.get().toMillis()
                            + " ms per record, processing one poll takes longer than max.poll.interval.ms="
                            + config.number(POLL_INTERVAL) + ", so the member is removed from the group",
                    "Lower max.poll.records or raise max.poll.interval.ms");
        }
    }

    private static void checkFetching(AuditContext context) {
        EffectiveConfig config = context.config();
        if (config.areKnown(ProducerRules.REQUEST)
                && config.number(FETCH_WAIT) >= config.number(ProducerRules.REQUEST)) {
            context.report(
                    "G08",
                    Severity.ERROR,
                    FETCH_WAIT,
                    "it is not less than request.timeout.ms=" + config.number(ProducerRules.REQUEST)
                            + ", so every fetch from an idle partition times out",
                    "Use 500");
        }
        if (config.isTrue("allow.auto.create.topics") && !context.isEmbedded()) {
            context.report(
                    "G12",
                    Severity.WARNING,
                    "allow.auto.create.topics",
                    "if the brokers auto-create topics, a misspelled name creates a topic, often with one replica",
                    "Set it to false");
        }
    }
}
