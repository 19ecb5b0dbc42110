// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

/**
 * What an intent or a result is about. Journals store these names, so they must not change. {@link JournalKey} builds the subjects. One that
 * is described as "a restart" names a roll and a node, as in {@code BINARIES/2}.
 */
enum JournalAction {
    /**
     * Recording the state of the cluster before the run, with which later checks compare it. It has an empty subject and no intent. The
     * result proves that all chunks of the baseline were written; without it, the baseline is read again.
     */
    BASELINE,
    /**
     * Stopping a node. The subject is a restart. The intent precedes the last poll of the gate and the stop, so the node may never have
     * been stopped. It holds the {@code startId} of the process to stop, by which a resumed run tells the old process from a new one,
     * and it makes the node interrupted. It may hold {@link Restart#FOUND_DOWN}. The result proves that the old process has exited.
     */
    STOP,
    /**
     * Updating a node: applying the roll's {@link NodeUpdate}, that is, its release and settings. The subject is a restart. After the
     * intent, the node may have all, a part or nothing of the update. The result proves that the update was applied in full, but not
     * that a process has loaded it.
     */
    SWAP,
    /**
     * Starting a node. The subject is a restart. The intent precedes the lifecycle's start. The result proves only that the node was
     * started, not that it works or has rejoined the cluster: see {@link #TURN}.
     */
    START,
    /**
     * Reverting a node: restarting it with its previous release and settings. The subject is the restart that is being undone. The
     * intent precedes the revert, and cancels the {@link #TURN} result of that restart. There is no result: the revert is journaled as
     * an ordinary restart of the undo roll.
     */
    BACK_OUT,
    /**
     * A node's whole turn in a roll, from its stop to its last check. The subject is a restart. The result proves that the restart is
     * complete: the node has rejoined the cluster and passed its checks, and is no longer interrupted. Only a migration writes an
     * intent, to cancel an earlier result and so have the node restarted again.
     */
    TURN,
    /**
     * Raising a feature level in a finalization, or lowering it in a rollback. The subject is the feature's name. The intent holds the
     * target level and precedes the write, so the level may have changed once it exists. The result proves that the change was
     * confirmed.
     */
    FEATURE,
    /**
     * Setting {@code min.insync.replicas} cluster-wide before ELR is enabled, which would otherwise change it. The subject is empty.
     * The intent holds the value and precedes the write. The result proves that the value is set.
     */
    MIN_ISR,
    /**
     * Not a roll, despite its name: a rollback's wait for metadata snapshots after it has lowered a feature level. The intent
     * precedes the wait, and holds the offset that every node's snapshot must reach. The result proves that the wait is over.
     */
    ROLL,
    /**
     * Anything that only a migration from ZooKeeper records, under many subjects. For the main one,
     * {@code step}, the intent names the step that begins, and the result proves that this step is complete. Others mark, for example,
     * a restart of the active controller, or that a rollback has begun to remove the quorum.
     */
    MIGRATION,
    /**
     * Data only: what a node's settings were before the run changed them, for a revert or a rollback. The subject is the node id. The
     * intent precedes the node's first update. A subject with the prefix {@code kept/} holds the values that a rollback gives the node
     * instead, because the previous ones would delete records. With {@code revert/}, it holds the settings from before a run that repeats an
     * earlier one. With {@code restored/}, the intent follows the restore of the node's settings.
     */
    SETTINGS,
    /**
     * Data only: a plan with corrected settings has taken the run over. The subject is empty. The intent holds the new plan, and
     * precedes all work with it. It cancels the approvals and the completed forward restarts, so that those nodes get the corrected
     * settings.
     */
    AMEND,
    /**
     * Data only: the approval and the soak that a roll was started with, so that a coordinator that was built without them skips
     * neither when it resumes the run. The subject is the roll's purpose.
     */
    PAUSES,
    /**
     * Changing pins: dynamic retention or roll times that would override the new value in a broker's file. With an empty subject, the
     * intent lists all such changes that the run's plans include, and each pin's original time. With one change as the subject, the
     * intent precedes its write, and the result says that the run has dealt with the change, possibly without a write.
     */
    PINS,
    /**
     * Data only: the dynamic configs, its own or the cluster's defaults, that a broker did not use even before its restart, so that the
     * restart is not blamed for them. The subject is a restart. The intent precedes the stop.
     */
    IGNORED_DEFAULTS,
    /**
     * With a node id as the subject, the intent holds the static values that the broker is expected to start with, and precedes its
     * stop. The result proves that one start of the broker was accepted, and says nothing about a later start. Subjects with a prefix ({@code saved/}, {@code kept/},
     * {@code access/}) store values of the node's saved configuration, or values that must survive when that is restored. With
     * {@code unreached/}, they store the values that a broker ran with before the run's first restart. With {@code lost/} and a restart,
     * they store the dynamic values that the broker ignored after that start, and the result says that a later start deleted no records.
     */
    EXPECTED_SETTINGS,
    /**
     * Data only: the release that a node is running, which a rollback installs again because the node could not start with the
     * installed one. The subject is the node id. The intent precedes the stop.
     */
    KEEP_RELEASE,
    /**
     * Checking that followers can fetch from a restarted broker. The subject is the node id. The intent records that there is a reason
     * to doubt it. The result ends the doubt: the followers have fetched new records, or have stayed in the broker's ISRs for long
     * enough. A repeated intent holds the log sizes of the partitions that the broker leads without its followers.
     */
    FOLLOWERS,
    /**
     * Data only: whether the finalization of a ZooKeeper upgrade may have removed {@code inter.broker.protocol.version} from a broker's
     * settings. The subject is the node id. The intent that says so precedes the write.
     */
    PROTOCOL_SETTING;

    /** Whether its records make up a {@link Restart}. */
    boolean isPartOfRestart() {
        return this == STOP || this == SWAP || this == START || this == BACK_OUT || this == TURN;
    }
}
