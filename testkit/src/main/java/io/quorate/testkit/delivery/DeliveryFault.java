// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

/** The built-in faults of a {@link DeliveryCheck}. This is a catalogue: later releases may add constants. */
public enum DeliveryFault {
    /**
     * Kills a leader of each topic that is being written. Its followers are frozen for a second before, so that it is likely to die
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
     * Stops the application, reverts the last offset commits of all its groups, and starts it: the effect of a crash between processing and
     * commit. Needs {@link DeliveryCheck#application} or {@link DeliveryCheck#restartWith}. Unless it is selected by name, it skips a group
     * whose offsets are committed in a transaction that also writes records (with {@code application}: those of the output topic, of a
     * changelog, or for another group), and is skipped on a cluster that the test does not own.
     */
    LOST_COMMIT,
    /**
     * Writes every other item in a transaction that is aborted. These items must not reach the output. Needs {@link
     * DeliveryCheck#inputTopic}, and runs only if it is selected by name, because it matters only for topics with transactional producers.
     */
    ABORTED_TRANSACTIONS,
    /**
     * Makes the brokers reject the records of each topic that the application writes, with an error that producers do not retry. The
     * topic's timestamp limits, or with transactions its size limit, are lowered for that, and restored. An application that exits or stalls is restarted.
     * Records younger than 1 ms are not rejected, nor are transactional batches of up to 78 bytes.
     * Without {@link DeliveryCheck#application}, it runs only if it is selected and {@link #CRASH_DURING_OUTAGE} is not, so not with {@code values()}.
     */
    FAILED_SENDS,
    /**
     * Rejects the records of the output topic, or else stops the dependencies, gives the application time to commit, and sends it SIGKILL.
     * Skipped without {@link DeliveryCheck#application}.
     */
    CRASH_DURING_OUTAGE,
    /**
     * Blocks the network threads of the application's producers, so that sends neither succeed nor fail, gives it up to 6 seconds to
     * commit, and sends it SIGKILL. Even if it is selected, it is skipped without {@link DeliveryCheck#application} or without a producer.
     */
    CRASH_WHILE_SENDS_HANG,
    /**
     * Submits a burst of items, sends the application SIGTERM while it processes them (and SIGKILL 30 seconds later), and starts it again.
     * With {@link DeliveryCheck#allowSecondInstance}, the new instance starts first. Even if it is selected, it is skipped without
     * {@link DeliveryCheck#application} or on a system without SIGTERM.
     */
    REDEPLOY_APPLICATION
}
