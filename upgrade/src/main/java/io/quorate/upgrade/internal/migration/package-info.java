// SPDX-License-Identifier: Apache-2.0
/**
 * Runs a migration from ZooKeeper to KRaft, and its rollback. {@link MigrationRun} chooses the steps forward and {@link MigrationRollback}
 * the steps back, from what the nodes report. {@link MigrationSteps} takes each step. Every step can be repeated after a crash.
 *
 * <p>Forward, with the checks of {@link MigrationChecks}. {@code start} takes the first four steps, and {@code finalizeMigration} the last:
 *
 * <ol>
 *   <li>{@code START_CONTROLLERS}: {@link Controllers} configures, formats and starts the KRaft controllers.
 *   <li>{@code ENTER_MIGRATION}: a roll restarts each broker in migration mode. The last restart lets the quorum take over.
 *   <li>{@code AWAIT_COPY}: the quorum copies the metadata from ZooKeeper. {@link Takeover} watches until the brokers hear from the
 *       quorum.
 *   <li>{@code ENTER_KRAFT}: a roll restarts each broker in KRaft mode. The quorum keeps writing to ZooKeeper (dual write).
 *   <li>{@code FINALIZE}: a roll restarts each controller without the migration flag. This cannot be rolled back.
 * </ol>
 *
 * <p>Back, with the checks of {@link RollbackChecks}. {@code rollBack} skips the steps that it does not need. Before each of the first two,
 * {@link ZooKeeperSync} brings ZooKeeper up to date, and {@link ZooKeeperComparison} finds what still differs.
 * {@link ScramUserCheck} stops the rollback if the sync has erased SCRAM users.
 *
 * <ol>
 *   <li>{@code BACK_TO_MIGRATION}: a roll restarts each KRaft broker in migration mode.
 *   <li>{@code HAND_OVER}, the <i>failback</i>: {@link ControllerFailback} stops the quorum, deletes {@code /migration}, and lets a
 *       broker become the controller. {@link PartitionEpochs} makes the brokers accept its partition states, and
 *       {@link IsrProbe} finds those that must restart first.
 *       {@link StrandedBrokers} knows the brokers that it must do without, and {@link FailedKraftBrokers} those that it restores first.
 *   <li>{@code BACK_TO_ZOOKEEPER}: a roll restarts each broker with its original settings.
 *   <li>{@code REMOVE_CONTROLLERS}: {@link Controllers} stops and wipes the controllers, and {@link MigrationSteps} deletes
 *       {@code /migration} again, because a controller that has started meanwhile creates an empty one.
 * </ol>
 *
 * <p>A roll is run by the {@code NodeRoller} of an upgrade. {@link MigrationRolls} orders its nodes, {@link MigrationUpdate} changes their
 * settings, and {@link MigrationGateway} reads the quorum. All steps share {@link MigrationScope} (the nodes), {@link MigrationAccess} (the
 * reads), {@link MigrationJournal} and {@link RetryingZooKeeper}. {@link RepeatedStepGuard} ends a run whose step had no effect.
 *
 * <p>{@link SnapshotInterval} gives a controller the operator's snapshot interval back in the finalization.
 *
 * <p>The <i>migration flag</i> is {@code zookeeper.metadata.migration.enable}. The <i>signs</i> are what the nodes report about the
 * migration, above all each broker's mode and each controller's flag. The quorum is <i>in charge</i> while {@code /controller} in ZooKeeper
 * names one of its members.
 */
@NullMarked
package io.quorate.upgrade.internal.migration;

import org.jspecify.annotations.NullMarked;
