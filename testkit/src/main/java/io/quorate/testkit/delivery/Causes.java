// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.load.Anomaly;

/** The usual causes of each kind of problem, by the fault during which it happened. */
final class Causes {
    private static final String WEAK_ACKS =
            "a producer has acks=1 or acks=0, so the leader acknowledged records that no"
                    + " follower had. Set acks=all, with min.insync.replicas=2";
    private static final String IGNORED_RESULT =
            "a send failed, and its result was ignored or the error was only logged."
                    + " Wait for the future that send returns before you confirm the item or commit its offset";
    private static final String EARLY_COMMIT =
            "offsets are committed before the records are processed, or accepted items"
                    + " are held only in memory. Commit after processing, also if another thread does it";

    private Causes() {}

    static String of(Anomaly.Kind kind, String fault) {
        boolean byRestart = is(fault, DeliveryFault.RESTART_APPLICATION) || is(fault, DeliveryFault.LOST_COMMIT);
        if (kind == Anomaly.Kind.LOST) {
            if (fault.equals(Ledger.BEFORE_FAULTS)) {
                return "the application drops or filters items, or the output does not list all of them";
            }
            if (is(fault, DeliveryFault.BELOW_MIN_ISR)) {
                return IGNORED_RESULT;
            }
            return byRestart ? EARLY_COMMIT : WEAK_ACKS + ". Otherwise, " + IGNORED_RESULT;
        }
        if (kind == Anomaly.Kind.DUPLICATED) {
            return (byRestart
                            ? "records are delivered again after a restart"
                            : "records are delivered again after a failed commit or a rebalance, or a send was repeated")
                    + ", and the processing is not idempotent. Deduplicate by id (a unique key, or an upsert), or use"
                    + " transactions";
        }
        return kind == Anomaly.Kind.ABORTED_READ
                ? "a consumer reads uncommitted records. Set isolation.level=read_committed, or"
                        + " processing.guarantee=exactly_once_v2 in Kafka Streams"
                : "records of one key are processed in parallel or retried later, a producer retries without"
                        + " enable.idempotence, or the output is not listed in the order of arrival";
    }

    private static boolean is(String name, DeliveryFault fault) {
        return name.equals(fault.name());
    }
}
