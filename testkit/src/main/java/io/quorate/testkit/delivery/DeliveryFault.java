// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

/** The built-in faults of a {@link DeliveryCheck}. This is a catalogue: later releases may add constants. */
public enum DeliveryFault {
    /**
     * Kills a leader of each topic that is being written. The followers are first frozen for a second, so that the leader is likely to die
     * with records that they have not replicated. The report says if no other broker was seen to take over.
     */
    KILL_LEADER,
    /** Kills the coordinator of each active consumer group. */
    KILL_GROUP_COORDINATOR,
    /** Kills the coordinator of each active transactional producer. */
    KILL_TRANSACTION_COORDINATOR,
    /** Freezes a leader: its connections stay open, and it answers no request. */
    FREEZE_BROKER,
    /**
     * Kills a broker, and raises {@code min.insync.replicas} of the topics that are being written to their replication factor, so that
     * writes with {@code acks=all} are rejected. The check fails unless the cluster then shows each affected ISR below that value. A
     * partition with one replica goes offline instead. The setting is restored afterwards.
     */
    BELOW_MIN_ISR,
    /** Restarts all nodes, one at a time. */
    ROLLING_RESTART,
    /**
     * Stops the application right after a commit, starts it once a backlog has built up, and restarts it twice more while it catches up.
     * Needs {@link DeliveryCheck#application}, whose process gets SIGKILL, or {@link DeliveryCheck#restartWith}.
     */
    RESTART_APPLICATION,
    /**
     * Stops the application, reverts the last offset commits of all its groups, and starts it again. This simulates a crash between
     * processing and commit. Needs {@link DeliveryCheck#application} or {@link DeliveryCheck#restartWith}.
     *
     * <p>Two exceptions apply unless you select this fault with {@link DeliveryCheck#faults}. First, the fault is skipped on a cluster that
     * the test does not own. Second, it skips any group that commits its offsets in a transaction that also writes records. With
     * {@code application}, the second exception applies only if those records go to the output topic, to a changelog topic, or to a topic
     * that another group reads.
     */
    LOST_COMMIT,
    /**
     * Writes every other item in a transaction that is aborted. These items must not reach the output. Needs {@link
     * DeliveryCheck#inputTopic}, and runs only if it is selected by name, because it matters only for topics with transactional producers.
     */
    ABORTED_TRANSACTIONS,
    /**
     * Makes the brokers reject the records of each topic that the application writes, with an error that producers do not retry. To cause
     * the error, the check temporarily lowers the topic's timestamp limits, or its size limit if the producer is transactional. An
     * application that exits or stalls is restarted. Records younger than 1 ms are not rejected, nor are transactional batches of up to 78
     * bytes. Without {@link DeliveryCheck#application}, this fault runs only if you select it and do not select
     * {@link #CRASH_DURING_OUTAGE}. Selecting all {@code values()} therefore runs it only with {@code application}.
     */
    FAILED_SENDS,
    /**
     * Makes the output topic reject records or, if that is not possible, stops the dependencies. The check then gives the application time
     * to commit, and sends it SIGKILL. This fault is skipped without {@link DeliveryCheck#application}.
     */
    CRASH_DURING_OUTAGE,
    /**
     * Blocks the network threads of the application's producers, so that sends neither succeed nor fail. The check then gives the
     * application up to 6 seconds to commit, and sends it SIGKILL. Even if this fault is selected, it is skipped without
     * {@link DeliveryCheck#application} or without a producer.
     */
    CRASH_WHILE_SENDS_HANG,
    /**
     * Submits a burst of items, sends the application SIGTERM while it processes them (and SIGKILL 30 seconds later), and starts it again.
     * With {@link DeliveryCheck#allowSecondInstance}, the new instance starts first. Even if this fault is selected, it is skipped without
     * {@link DeliveryCheck#application} or on a system without SIGTERM.
     */
    REDEPLOY_APPLICATION
}
