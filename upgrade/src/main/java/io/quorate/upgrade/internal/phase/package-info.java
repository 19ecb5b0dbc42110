// SPDX-License-Identifier: Apache-2.0
/**
 * The phases of an upgrade or a rolling restart: what happens in which order once {@code execute} has accepted a call. The restart of the
 * nodes itself is in {@code internal.roll}. A call can be repeated after a crash, and then continues from the journal.
 *
 * <p>{@link UpgradeRun} frames every call. It records or loads the baseline, lets {@link Membership} fit the plan to the current brokers,
 * runs one of the three sequences below, verifies the cluster, and builds the result. A migration uses the same frame with phases of its
 * own. Before that frame, {@link NodesOfRun} gives a plan that was made again the nodes of the run that Kafka did not list, and
 * {@link ControllersOfRun} the controllers if there was no quorum.
 *
 * <p><b>Start</b> ({@link ForwardRolls}):
 *
 * <ol>
 *   <li>{@link Preconditions} checks, before the first stop, that the plan still holds.
 *   <li>{@link MetadataInUse} checks in every call that a downgrade is still possible. It also keeps the plan of a finalized ZooKeeper
 *       upgrade from pinning the old protocol again.
 *   <li>{@link PinUpdates} raises retention pins: dynamic configs that repeat a time in the brokers' files, and would override its new
 *       value.
 *   <li>The nodes restart. For each, {@link ReleaseUpdate} has {@link PreviousSettings} save the old settings, then installs the release
 *       and the new settings. {@link SettingsCopy} blocks before the stop if a copy that the undoing needs has failed.
 *   <li>{@link Membership} checks that every node is up, that the restarted controllers are in the quorum, and that brokers which joined
 *       meanwhile run the target release.
 *   <li>{@link PinUpdates} shortens retention pins.
 *   <li>{@link ReadBack} compares what the nodes report with the plan, and {@link UnverifiedListeners} finds changed TLS listeners that the
 *       run could not test.
 *   <li>{@link PinUpdates} checks that the new times are in effect.
 * </ol>
 *
 * <p><b>Finalization</b> ({@link FeatureFinalizer}):
 *
 * <ol>
 *   <li>{@link ForwardRolls} checks that the nodes still have the plan's settings.
 *   <li>Before each step, {@link VersionCheck} proves that every node runs the target release.
 *   <li>With ZooKeeper, further rolls remove the pinned protocol and message format versions. With KRaft, the feature levels are raised one
 *       by one, and {@link MinIsrGuard} preserves {@code min.insync.replicas} before eligible leader replicas are enabled.
 *       {@link ProtocolSetting} journals whether a broker may have lost its pinned protocol version.
 * </ol>
 *
 * <p><b>Rollback</b> ({@link UpgradeRollback}):
 *
 * <ol>
 *   <li>Even before the baseline, nodes whose change broke the quorum or locked the run's client out are rolled back.
 *   <li>The journal and the feature levels decide which rollback is still possible. {@link MetadataInUse} rules out a release that does not
 *       support the cluster's feature levels or inter-broker protocol.
 *   <li>{@link PinUpdates} raises the pins that the run has shortened. If a node must be repaired first, this comes last.
 *   <li>After a finalization, the feature levels are lowered, and the run waits for a new metadata snapshot on every node.
 *   <li>{@link KeptRetention} keeps a longer retention or tiered storage if the previous value would delete records. From then on, these
 *       {@link KeptSettings} take the place of the previous values. A node that has nothing else to restore counts as done.
 *   <li>{@link RollbackRetention} checks that no broker would delete records when it starts. Until it can, only nodes that are down are restored.
 *   <li>The changed nodes restart. {@link ReleaseUpdate} installs the previous release, and {@link SettingsUndo} restores the settings.
 *       In a repeated call, {@link RestoredValues} tells it which keys need that again.
 *   <li>{@link Membership} and {@link ReadBack} check the result, as after a start, and name the settings that were not restored.
 * </ol>
 */
@NullMarked
package io.quorate.upgrade.internal.phase;

import org.jspecify.annotations.NullMarked;
