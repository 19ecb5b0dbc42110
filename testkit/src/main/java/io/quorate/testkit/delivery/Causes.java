// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.delivery.DeliveryReport.Problem;
import io.quorate.testkit.internal.Texts;
import io.quorate.testkit.load.Anomaly;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Explains each problem of a {@link DeliveryReport}: what was observed, and what may have caused it. Names a single cause only if the
 * evidence excludes the others, and gives no explanation if the evidence supports none.
 */
final class Causes {
    private static final String WEAK_ACKS =
            "Likely cause: a producer has acks=1 or acks=0, so the leader acknowledged records that no"
                    + " follower had. Set acks=all, with min.insync.replicas=2";
    private static final String REJECTED =
            "Seen: the brokers rejected sends, and the application went on without these items. Possible causes: the result of send is"
                    + " ignored, an error handler gives up, an item is committed or marked as done before it is sent";
    private static final String EARLY_COMMIT =
            "Seen: their offsets were committed while they were not in the output. Possible causes: a commit before the processing or"
                    + " the send has finished, an item that is marked as done too early";
    private static final String REDEPLOYED =
            "Seen: the application was replaced during a backlog, and went on without these items. Possible causes: a commit of"
                    + " unprocessed records, a buffer that is dropped at shutdown or when partitions are revoked";
    private static final String NOT_IDEMPOTENT =
            "Likely cause: records are delivered again after a restart, and the processing is not idempotent. Deduplicate by id (a unique"
                    + " key, or an upsert). A Kafka transaction helps only with sendOffsetsToTransaction, and covers no database";

    private final Ledger ledger;
    private final Evidence evidence;
    private final List<Problem> problems;

    Causes(Ledger ledger, Evidence evidence, List<Problem> problems) {
        this.ledger = ledger;
        this.evidence = evidence;
        this.problems = problems;
    }

    Optional<String> explain(Problem problem) {
        return switch (problem.kind()) {
            case LOST -> explainLoss(problem.item(), problem.fault());
            case DUPLICATED -> explainDuplicate(problem.fault());
            case REORDERED -> explainReordering(problem.item(), problem.fault());
            // The remaining kind: an item of an aborted transaction reached the output.
            default ->
                Optional.of("Likely cause: a consumer reads uncommitted records. Set isolation.level=read_committed, or"
                        + " processing.guarantee=exactly_once_v2 in Kafka Streams");
        };
    }

    private Optional<String> explainLoss(Item item, String fault) {
        if (ledger.wasOverwritten(item)) {
            return Optional.of(WEAK_ACKS);
        }
        if (fault.equals(Ledger.BEFORE_FAULTS)) {
            return Optional.of(
                    ledger.precedesOutput(item)
                            ? "Seen: the first items of their keys never came out. Possible causes: auto.offset.reset=latest, a seek to the end, a discarded first poll, a filter"
                            : "Seen: items are missing without any fault. Possible causes: the application drops or filters them, the output does not list all");
        }
        if (isOutage(fault) && evidence.exits > 0 && losesDuring(DeliveryFault.RESTART_APPLICATION.name()::equals)) {
            // The application loses items at any restart, and may have exited during this outage.
            return Optional.empty();
        }
        if (isOutage(fault) && !evidence.detours.isEmpty()) {
            return Optional.of(describeDetours()
                    + ". If dead letters count as delivered, add their topic with outputTopic, or their ids to output");
        }
        if (evidence.dependencies.contains(fault)) {
            return Optional.of(
                    "Seen: " + fault
                            + " was down, and the application went on without these items. Possible causes: an error handler gives up,"
                            + " a batch is left without a seek back, an item is committed or marked as done before it is stored");
        }
        if (isOutage(fault)) {
            return Optional.of(REJECTED);
        }
        if (is(fault, DeliveryFault.REDEPLOY_APPLICATION)) {
            return Optional.of(REDEPLOYED);
        }
        // Blame an early commit only if one was observed for this item. CRASH_DURING_OUTAGE is an exception if the
        // application loses items in outages: one that skips a failed item also commits past it, even if it commits
        // after processing.
        boolean skipsFailedItems = losesDuring(this::isOutage);
        return isRestart(fault)
                        && ledger.wasCommittedEarly(item)
                        && !(skipsFailedItems && is(fault, DeliveryFault.CRASH_DURING_OUTAGE))
                ? Optional.of(EARLY_COMMIT)
                : Optional.empty();
    }

    private Optional<String> explainDuplicate(String fault) {
        // Only LOST_COMMIT makes the check itself cause a redelivery. That explains nothing if there were duplicates
        // before any fault.
        if (is(fault, DeliveryFault.LOST_COMMIT)
                && problems.stream()
                        .noneMatch(one -> one.kind() == Anomaly.Kind.DUPLICATED
                                && one.fault().equals(Ledger.BEFORE_FAULTS))) {
            return Optional.of(NOT_IDEMPOTENT);
        }
        return isRestart(fault)
                ? Optional.of("Seen: these items came out again when the application was restarted")
                : Optional.empty();
    }

    /** A detour is a topic that was first written during an outage, such as a retry or dead-letter topic. */
    private String describeDetours() {
        return "Seen: the first writes to " + Texts.list(evidence.detours) + " came during an outage";
    }

    private Optional<String> explainReordering(Item item, String fault) {
        OptionalLong overtaken = ledger.overtakenInTopic(item);
        // A value means that the items were already out of order in the topic that the input wrote. It is the
        // difference of their timestamps: positive if the records were also created out of order.
        if (overtaken.isPresent() && !evidence.appendTimeTopics.isEmpty()) {
            return Optional.of("Seen: their records were written after later ones. Possible causes: retries without"
                    + " enable.idempotence=true, sends from a thread pool. LogAppendTime hides which; to tell them apart, test "
                    + Texts.list(evidence.appendTimeTopics) + " with message.timestamp.type=CreateTime");
        }
        if (overtaken.isPresent()) {
            return Optional.of(
                    overtaken.getAsLong() > 0
                            ? "Seen: their records have later timestamps and offsets than those of later items. Possible causes: sends from a thread pool, a send that is repeated"
                            : "Seen: their records were created in order, but written after later ones. Possible causes: retries without enable.idempotence=true, several producers");
        }
        if (isOutage(fault) && !evidence.detours.isEmpty()) {
            return Optional.of(describeDetours() + ". Records in a retry topic are overtaken by later ones");
        }
        return fault.equals(Ledger.BEFORE_FAULTS)
                ? Optional.of(
                        "Seen: the order changes without any fault. Possible causes: records of one key are processed in parallel, the output is not listed in the order of arrival")
                : Optional.empty();
    }

    private boolean losesDuring(Predicate<String> fault) {
        return problems.stream().anyMatch(one -> one.kind() == Anomaly.Kind.LOST && fault.test(one.fault()));
    }

    /** Whether the application could not write during a fault: a dependency was stopped, or a broker rejected a write. */
    private boolean isOutage(String fault) {
        return evidence.dependencies.contains(fault) || evidence.rejections.contains(fault);
    }

    private static boolean isRestart(String fault) {
        return is(fault, DeliveryFault.RESTART_APPLICATION)
                || is(fault, DeliveryFault.LOST_COMMIT)
                || is(fault, DeliveryFault.CRASH_WHILE_SENDS_HANG)
                || is(fault, DeliveryFault.REDEPLOY_APPLICATION)
                || is(fault, DeliveryFault.CRASH_DURING_OUTAGE);
    }

    static boolean isBuiltIn(String name) {
        return Stream.of(DeliveryFault.values()).anyMatch(fault -> is(name, fault));
    }

    private static boolean is(String name, DeliveryFault fault) {
        return name.equals(fault.name());
    }
}
