// SPDX-License-Identifier: Apache-2.0
/**
 * Restarts nodes one wave at a time. This page is the map of the package; the code starts at {@link NodeRoller}. The terms roll, wave,
 * gate, soak and blind are defined in {@code docs/README.md}.
 *
 * <p>A run writes an <i>intent</i> to its journal before an action, and a <i>result</i> after it. A node is <i>interrupted</i> from the
 * intent to stop it until its restart is recorded as done. A <i>revert</i> is the run's own undoing of the change on a node that has
 * failed. A <i>rollback</i> is the operator's call that undoes the whole run. A <i>repair</i> is a restart that the gate would refuse,
 * because the fault that it mends has shrunk the ISRs. A node's <i>saved file</i> is the copy of its configuration file that the lifecycle
 * makes before the run first changes it.
 *
 * <h2>A normal restart</h2>
 *
 * <p>{@link RestartHistory} first finds the restarts that an earlier call has done or left interrupted. Interrupted nodes that are down, or
 * run their updated process already, are finished first, without the gate. A rollback also begins with every changed node that
 * is down. A node that is held back ends the run only after the others were started. Then each wave has these steps, and their order is the safety
 * rule:
 *
 * <ol>
 *   <li><b>Wait at the gate.</b> {@link PreStopCheck} waits until enough {@link AgreeingPolls}, including {@link RecentPolls}, allow the
 *       stop, and the other nodes show {@link SignsOfLife}. No topic may be hidden from the run.
 *   <li><b>Check the nodes.</b> The run claims them. They pass the {@link StorageCheck}, the {@link NextStartCheck} (which asks
 *       {@link StartVerdict}, and in a rollback {@link RollbackCheck}) and the {@link DynamicConfigsCheck}. The journal records which
 *       processes will be stopped, and a last poll confirms the decision.
 *   <li><b>Restart.</b> {@link NodeRestart} stops each node ({@link NodeStop}), runs the {@link PostStopCheck}, installs and configures,
 *       and starts the node. On Kubernetes the update comes before the stop, and there is no check in between. A broker whose file step 2
 *       has not judged, because it was down or is being restored, passes the {@link StartCheck} right before its start.
 *   <li><b>Wait until they have rejoined.</b> {@link NodeReadiness} waits for proof of the new process ({@link NodeLiveness}) and for its
 *       ISRs or its place in the quorum ({@link ReadinessCriteria}). A broker passes the {@link StartCheck} as soon as it responds
 *       ({@link RejoiningBrokers}). The node must then pass the {@link DynamicConfigsCheck}, report the new settings, and pass
 *       {@link ControllerCertificates}. From here on, {@link ProcessWatch}
 *       requires that the same process keeps running.
 *   <li><b>Let them lead again.</b> {@link PreferredLeaderElection} waits for the checks of step 4: a broker with a wrong retention must
 *       not lead, because followers delete what their leader has deleted. The {@link FollowerCheck} begins.
 *   <li><b>Watch them.</b> The cool-down, the {@link Soak} for the first node of a role, and the verdict of the {@link FollowerCheck}.
 *   <li><b>Verify the cluster.</b> {@link BaselineVerifier} requires that no committed offset has moved backwards, and that the canary
 *       topic, if there is one, works.
 *   <li><b>Record the restart as done</b>, and wait for an approval if {@link CanaryPauses} requires one. A rollback needs none.
 * </ol>
 *
 * <p>{@link LossConsent} decides which losses an override of {@code DATA_LOSS} lets these checks accept.
 *
 * <h2>What a journal entry must precede</h2>
 *
 * <ul>
 *   <li>The intents {@code EXPECTED_SETTINGS} and {@code IGNORED_DEFAULTS} precede the stop, because step 4 compares the new process with
 *       them.
 *   <li>The intent {@code SETTINGS} precedes the update, because a revert or a rollback needs the previous values.
 *   <li>The intent {@code STOP}, with the start id of the process, precedes the stop. A resumed run then starts the node if it is down, and
 *       can tell the old process from a new one.
 *   <li>The intent {@code SWAP} precedes the update of release and settings. From then on the node may have the change, so a rollback
 *       includes it. Without the result {@code SWAP}, a resumed run restarts a running node again.
 *   <li>The intent {@code START} is the exception: the node is started even if it cannot be written, so that a full disk leaves no node
 *       down.
 *   <li>The result {@code TURN}, which means that the restart is done, follows every check and precedes the next wave. A resumed run
 *       therefore repeats the checks of a restart that lacks it.
 *   <li>The intent {@code BACK_OUT} precedes a revert, and cancels the node's {@code TURN}.
 * </ul>
 *
 * <h2>How a run stops or reverts</h2>
 *
 * <p>To <i>block</i> is to end the run as {@code BLOCKED}; the operator can repeat the call or roll back. To <i>revert</i>, a check throws
 * a {@link NodeFailedException} (directly or through {@link FailedRestart}). {@link NodeRevert} then restarts the node with its previous
 * release and settings if that is safe, and the run blocks. The tables list the main cases. Their tests are in the
 * packages {@code execute} and {@code proof}.
 *
 * <table>
 * <caption>Before the stop: the node keeps running</caption>
 * <tr><th>What is seen</th><th>Who decides</th><th>What is done</th><th>Test</th></tr>
 * <tr><td>The gate refuses the stop</td><td>{@link PreStopCheck}</td>
 *     <td>waits, and blocks after
 *     {@code gateTimeout}</td><td>{@code RollingUpgradeTest.blocksInsteadOfForcingWhenAPartitionStaysOutOfSync}</td></tr>
 * <tr><td>A partition is being reassigned</td><td>{@link PreStopCheck}</td>
 *     <td>the same</td><td>{@code RollStopsTest.aReassignmentThatDoesNotEndBlocksTheNextStop}</td></tr>
 * <tr><td>Polls disagree on the next nodes or the quorum's epoch</td><td>{@link PreStopCheck}</td>
 *     <td>the same</td><td>{@code RollingUpgradeTest.stopsNothingWhileTheQuorumElectsAgainAndAgain}</td></tr>
 * <tr><td>Another node is silent, although Kafka still lists it</td><td>{@link SignsOfLife}</td>
 *     <td>the same</td><td>{@code DeadNodeTest.noNodeIsStoppedBesideOneThatHasJustDied}</td></tr>
 * <tr><td>A 3.7 or 3.8 broker moves its only in-sync replica between log dirs</td><td>{@link UnfinishedCopies}</td>
 *     <td>the same</td><td>{@code RestartDuringCopyIT.onKafka38OnlyTheCopyOfAnOnlyReplicaHoldsTheRestart}</td></tr>
 * <tr><td>In a rollback, the run's own min ISR leaves no replica to spare</td><td>{@link RaisedMinIsrExemption}</td>
 *     <td>warns, and lets the gate pass</td><td>{@code BadSettingsTest.theRollbackOfARaisedMinIsrIsNotBlockedByIt}</td></tr>
 * <tr><td>A node that has failed with the change is itself what the gate misses</td><td>{@link UndoGate}</td>
 *     <td>restarts it first, if that costs no min ISR and no
 *     majority</td><td>{@code RollbackArrivesTest.aFullyReplicatedPolicyLetsABrokerThatNeverJoinsBeReverted}</td></tr>
 * <tr><td>In a rollback, a changed broker is in sync but answers no client</td><td>{@link PreStopCheck}, {@link SignsOfLife}</td>
 *     <td>restarts it first, if the cluster can spare every silent
 *     broker</td><td>{@code SilentNodesInRollbackTest.aBrokerThatIsInSyncButAnswersNoClientIsRestoredFirst}</td></tr>
 * <tr><td>In a rollback, the failed nodes cannot be spared</td><td>{@link RollbackWait}</td>
 *     <td>names them at once, and waits until one is
 *     stopped</td><td>{@code SilentNodesInRollbackTest.theWaitForASilentMajorityBeginsWithAdviceThatEndsIt}</td></tr>
 * <tr><td>A broker has lost its followers</td><td>{@link PreStopCheck}, {@link LostFollowers}</td>
 *     <td>restarts it first, as a repair</td><td>{@code FollowerCheckTest.aRollbackRepairsABrokerWhoseFaultShowedOnlyAfterTheRun}</td></tr>
 * <tr><td>That repair would discard records that were written with {@code acks=1}</td><td>{@link UnreplicatedRecords}</td>
 *     <td>blocks, unless there is consent</td><td>{@code FollowerCheckTest.recordsThatOnlyTheLeaderHasHoldBackItsRepair}</td></tr>
 * <tr><td>Another tool holds a claim on a node</td><td>{@link NodeRoller}</td>
 *     <td>waits, and asks the gate
 *     again</td><td>{@code ApprovedRestartIT.waitsForAClaimRunsAsApprovedAndStartsItsNodeWhileClaimsAreOffline}</td></tr>
 * <tr><td>Another tool holds a claim on a node that is down, and the run has not left it so</td><td>{@code RunClaims}</td>
 *     <td>starts the other nodes, and then
 *     waits</td><td>{@code ClaimedNodesTest.aRollbackLeavesAClaimedBrokerAloneAndKeepsNoOtherDown}</td></tr>
 * <tr><td>The run has lost its claim</td><td>{@link NodeRoller}</td>
 *     <td>blocks; a stopped node is started first</td><td>{@code RollStopsTest.aClaimThatIsLostBeforeTheStopKeepsTheNodeRunning}</td></tr>
 * <tr><td>A repair would stop a node with ephemeral storage</td><td>{@link StorageCheck}</td>
 *     <td>blocks until a further call overrides
 *     it</td><td>{@code FollowerCheckTest.theLastCopyOnEphemeralStorageIsStoppedOnlyByAFurtherCallWithConsent}</td></tr>
 * <tr><td>Only ephemeral brokers of the wave have a partition's in-sync copies</td><td>{@link StorageCheck}</td>
 *     <td>blocks, unless a plan consents</td><td>{@code CarefulRevertTest.aWaveKeepsOneCopyThatSurvivesItsRestart}</td></tr>
 * <tr><td>The node's file has a value that Kafka cannot parse</td><td>{@link NextStartCheck}</td>
 *     <td>blocks, unless
 *     overridden</td><td>{@code PendingEditsTest.noBrokerIsStoppedForAnUnparsableValueUnlessItIsReplacedIgnoredOrOverridden}</td></tr>
 * <tr><td>Kafka could not resolve a reference to a config provider</td><td>{@link ReferenceCheck}</td>
 *     <td>blocks; an undo, or the start of a node that is down, only if it would let somebody
 *     in</td><td>{@code UnresolvedReferencesTest.aNodeKeepsRunningUntilItHasItsSecret}</td></tr>
 * <tr><td>A pending edit of the file would delete records</td><td>{@link NextStartCheck}, {@link StartVerdict}</td>
 *     <td>blocks, unless a plan
 *     consents</td><td>{@code PendingEditsTest.anEditDuringTheRunStopsItBeforeThatNodeUntilANewPlanConsents}</td></tr>
 * <tr><td>The request's own change would delete records on an interrupted broker</td><td>{@link NextStartCheck}</td>
 *     <td>blocks, unless there is
 *     consent</td><td>{@code StartCheckTest.aRefusedChangeIsStillJudgedAfterTheOperatorHasStartedTheBroker}</td></tr>
 * <tr><td>A rollback would delete records by undoing a longer retention or tiered storage</td><td>{@code KeptRetention}</td>
 *     <td>keeps the value, and warns</td><td>{@code KeptRetentionTest.theRestIsRestored}</td></tr>
 * <tr><td>A rollback would delete records all the same, or undo an edit of access settings</td><td>{@link RollbackCheck},
 *     {@link SavedAccessSettings}</td>
 *     <td>blocks, unless overridden</td><td>{@code RollbackMatrixTest.onlyAHarmfulRollbackIsRefused}</td></tr>
 * <tr><td>Such an edit would be undone on a node that is down</td><td>{@link RollbackCheck}</td>
 *     <td>starts the other nodes that are down, and blocks, unless
 *     overridden</td><td>{@code RestoredKeysTest.anEditedAccessKeyKeepsOnlyItsOwnNodeDownUntilItIsOverridden}</td></tr>
 * <tr><td>The node's file cannot be saved, and only the copy could undo the change</td><td>{@code SettingsCopy}</td>
 *     <td>repeats the call, and blocks</td><td>{@code FailedCopyTest.noNodeIsStoppedUntilItsCopyIsConfirmed}</td></tr>
 * <tr><td>A first start in KRaft mode would lose records or listeners</td><td>{@link DynamicConfigsCheck}</td>
 *     <td>blocks</td><td>{@code MigrationKraftStartTest.noBrokerStartsWithKraftUntilTheRecordsAreSafe}</td></tr>
 * <tr><td>Several brokers of a wave would delete records, before or after their restart</td><td>{@link WaveFailures}</td>
 *     <td>blocks, and names each</td><td>{@code WaveLossesTest.everyBrokerThatWouldDeleteRecordsIsNamed}</td></tr>
 * <tr><td>The last poll objects to the stop</td><td>{@link NodeRoller}</td>
 *     <td>waits at the gate again</td><td>{@code RollStopsTest.anObjectionInTheLastPollKeepsTheNodeRunning}</td></tr>
 * <tr><td>The node's status stays unknown</td><td>{@link NodeRestart}</td>
 *     <td>blocks</td><td>{@code RollStopsTest.aNodeWhoseStatusIsUnknownIsNeitherStoppedNorStarted}</td></tr>
 * <tr><td>A read that the run needs is denied, at this or a later step</td><td>{@code RequiredReads}</td>
 *     <td>blocks at once, with every node up</td><td>{@code FailedCallTest.aDenialEndsTheRunAtOnceWithEveryNodeUp}</td></tr>
 * </table>
 *
 * <table>
 * <caption>Between the stop and the start</caption>
 * <tr><th>What is seen</th><th>Who decides</th><th>What is done</th><th>Test</th></tr>
 * <tr><td>The process does not exit</td><td>{@link NodeStop}, {@link NodeRestart}</td>
 *     <td>waits, and blocks; the next call starts the
 *     node</td><td>{@code NodeLeftDownTest.saysThatANodeWhichHasNotStoppedYetWillBeDown}</td></tr>
 * <tr><td>The host is unreachable</td><td>{@link NodeStop}, {@link NodeRestart}</td>
 *     <td>waits, and repeats the stop if that is still safe</td><td>{@code HostOutageTest.restartsTheNodeOnceDespiteAnOutage}</td></tr>
 * <tr><td>The node still responds, so another process was stopped</td><td>{@link WrongProcessCheck}</td>
 *     <td>starts that process unchanged, and blocks</td><td>{@code WrongClusterTest.endsAfterOneStopOnTheHostsOfAnotherCluster}</td></tr>
 * <tr><td>A partition or the quorum went offline with the node</td><td>{@link PostStopCheck}</td>
 *     <td>starts the node unchanged, and
 *     blocks</td><td>{@code PostStopCheckTest.startsANodeAsItWasWhenAPartitionGoesOfflineWithIt}</td></tr>
 * <tr><td>The run's login fails</td><td>{@link NodeRestart}, {@link NodeRoller}</td>
 *     <td>starts the node unchanged, waits for a login, and begins
 *     again</td><td>{@code FailedLoginTest.aStoppedNodeIsStartedBeforeTheWaitAndUpdatedAfterIt}</td></tr>
 * <tr><td>A supervisor starts the node before its update</td><td>{@link NodeRestart}</td>
 *     <td>changes nothing, and blocks</td><td>{@code NodeLeftDownTest.aSupervisorThatRestartsTheNodeIsNotMistakenForAnUpdate}</td></tr>
 * <tr><td>The installation fails</td><td>{@link NodeRestart}</td>
 *     <td>starts the node, and blocks</td><td>{@code RollingUpgradeTest.startsANodeAsItIsWhenNothingCanBeInstalledOnIt}</td></tr>
 * <tr><td>The journal cannot be written</td><td>{@link NodeRestart}</td>
 *     <td>starts the node, and ends the run</td><td>{@code NodeLeftDownTest.everyNodeRunsWhereverTheJournalsDiskFills}</td></tr>
 * <tr><td>The broker's file would delete records, compared with a {@link StartReference}</td><td>{@link StartCheck}</td>
 *     <td>blocks, and leaves the broker down, unless there is
 *     consent</td><td>{@code StartCheckTest.aStoppedBrokerWhoseFileDeletesRecordsStaysDownUntilThatIsCorrected}</td></tr>
 * <tr><td>Other nodes are down beside such a broker</td><td>{@link HeldBackBrokers}, {@link StartRefusedException}</td>
 *     <td>starts them, and stops none</td><td>{@code StartCheckTest.inARollbackABrokerThatIsHeldBackKeepsNoOtherDown}</td></tr>
 * <tr><td>A restored key has a pending edit that the run's change replaced</td><td>{@link RestoredKeys}</td>
 *     <td>writes the value that the node ran with</td><td>{@code RestoredKeysTest.aRevertDoesNotApplyThePendingEditThatTheRunReplaced}</td></tr>
 * <tr><td>The present retention cannot be kept in a restored file</td><td>{@link RestoredFile}</td>
 *     <td>blocks, and leaves the node down</td><td>{@code RestoredFileTest.aFailedCommandStartsNoBrokerWithTheOldRetention}</td></tr>
 * </table>
 *
 * <table>
 * <caption>After the start</caption>
 * <tr><th>What is seen</th><th>Who decides</th><th>What is done</th><th>Test</th></tr>
 * <tr><td>The node exits before it has rejoined</td><td>{@link NodeReadiness}, {@link NodeRestart}</td>
 *     <td>starts it once more, and reverts at the second exit; reverts at once if the lifecycle's start itself
 *     fails</td><td>{@code RollingUpgradeTest.putsTheOldReleaseBackOnTheFirstNodeThatCannotRunTheNewOne}</td></tr>
 * <tr><td>It is still loading logs or gaining on its leaders</td><td>{@link StartupProgress}</td>
 *     <td>waits beyond {@code nodeTimeout}</td><td>{@code NodeLeftDownTest.catchUpThatMakesProgressDoesNotTimeOut}</td></tr>
 * <tr><td>Its process is replaced again and again while it loads logs</td><td>{@link StartupProgress}</td>
 *     <td>counts that as no progress</td><td>{@code NodeLeftDownTest.aCrashLoopInTheBrokerStateOfRecoveryTimesOut}</td></tr>
 * <tr><td>It makes no progress for {@code nodeTimeout}</td><td>{@link NodeReadiness}, {@link StallTimer}</td>
 *     <td>reverts if it got requested settings and may stop, and otherwise
 *     blocks</td><td>{@code LostConnectionTest.aNodeThatIsSeenNotToJoinIsStillReverted}</td></tr>
 * <tr><td>Other controllers are down or behind for that long</td><td>{@link OtherControllers}</td>
 *     <td>blocks without a revert, and names them; an undo roll does not wait for one that is
 *     down</td><td>{@code OtherControllersTest.theDeadControllersAreNamedAndTheRunResumesOnceTheyAreStarted}</td></tr>
 * <tr><td>It lacks only ISRs whose last member is offline</td><td>{@link OtherBrokers}</td>
 *     <td>blocks without a revert, and names that broker</td><td>{@code OtherBrokersTest.theDeadBrokerIsNamedAndTheRunResumesOnceItIsStarted}</td></tr>
 * <tr><td>The run is blind for {@code nodeTimeout}</td><td>{@link NodeReadiness}, {@link StallTimer}</td>
 *     <td>blocks without a revert</td><td>{@code LostConnectionTest.aLongOutageEndsTheRunWithoutARevertAndTheSameCallContinuesIt}</td></tr>
 * <tr><td>The broker refuses the run's login, and the change may be the cause</td><td>{@link NodeReadiness}</td>
 *     <td>reverts</td><td>{@code LockedOutTest.isRevertedWithoutWaitingForTheNodeTimeout}</td></tr>
 * <tr><td>Its authorizer has begun to deny the run</td><td>{@link AuthorizerLockout}</td>
 *     <td>reverts</td><td>{@code LockedOutTest.anAuthorizerThatBeginsToDenyIsRevertedToo}</td></tr>
 * <tr><td>It rejoins with another release than the roll installs</td><td>{@link NodeReadiness}</td>
 *     <td>blocks</td><td>{@code RollStopsTest.aNodeThatRejoinsWithTheWrongReleaseEndsTheRun}</td></tr>
 * <tr><td>It does not report the new settings</td><td>{@link NodeRoller}</td>
 *     <td>blocks; the next call restarts it if they still
 *     differ</td><td>{@code ReadBackTest.aSettingThatKafkaDoesNotReadEndsTheRunAtTheFirstNode}</td></tr>
 * <tr><td>It has unexpected values that delete records</td><td>{@link StartCheck}, {@link UrgentStop}</td>
 *     <td>stops it, and blocks; each later call starts it
 *     once</td><td>{@code StartCheckTest.aBrokerWithAnUnreadableFileIsStoppedOnceInEachCallUntilItIsCorrected}</td></tr>
 * <tr><td>The gate refuses that stop, or the platform would start it again</td><td>{@link UrgentStop}</td>
 *     <td>blocks before it leads, and asks the operator to stop
 *     it</td><td>{@code StartCheckTest.itKeepsRunningIfAPartitionNeedsItForItsMinIsr}</td></tr>
 * <tr><td>It has such values, and a rollback skips it as unchanged</td><td>{@link NodeRoller}, {@link StartCheck}</td>
 *     <td>starts the changed nodes that are down, stops this one, and
 *     blocks</td><td>{@code UndoInTroubleTest.aRollbackChecksAnUnchangedBrokerThatWasStartedSinceItsStop}</td></tr>
 * <tr><td>It newly ignores a dynamic config, and its file's value deletes records</td><td>{@link DynamicConfigsCheck}, {@link UrgentStop}</td>
 *     <td>stops it, and blocks</td><td>{@code StartCheckTest.aBrokerThatIgnoresItsDynamicRetentionIsStoppedOnlyIfItsFileDeletesRecords}</td></tr>
 * <tr><td>It newly ignores any other dynamic config</td><td>{@link DynamicConfigsCheck}</td>
 *     <td>blocks; the next call checks it
 *     again</td><td>{@code DynamicDefaultsTest.aRepeatedCallDoesNotPassABrokerThatLostTheDefaults}</td></tr>
 * <tr><td>A controller's certificate has expired or names another host</td><td>{@link ControllerCertificates}</td>
 *     <td>reverts if it got requested settings, and otherwise
 *     blocks</td><td>{@code LostQuorumTest.aFaultOfReachableControllersStaysInTheMinority}</td></tr>
 * <tr><td>A controller rejects a new certificate authority in a test election</td><td>{@link ControllerCertificates},
 *     {@link PostStopCheck}</td>
 *     <td>reverts the changed controllers</td><td>{@code LostQuorumTest.afterASuccessfulElectionOnlyANewRejectionInTheLogCounts}</td></tr>
 * <tr><td>Other brokers keep leading its partitions</td><td>{@link PreferredLeaderElection}</td>
 *     <td>warns, and continues</td><td>{@code RollingUpgradeTest.reportsWhyTheElectionOfAPartitionFailed}</td></tr>
 * <tr><td>Followers cannot fetch from it, and the change may be the cause</td><td>{@link FollowerCheck}, {@link ReplicationSecurity}</td>
 *     <td>reverts</td><td>{@code FollowerCheckTest.aBrokerThatFollowersCannotReachIsRevertedAndNoOtherIsStopped}</td></tr>
 * <tr><td>Followers cannot fetch from it, and no revert can help</td><td>{@link FollowerCheck}, {@link LostFollowers}</td>
 *     <td>blocks; the next call repairs it if the followers are in sync with other
 *     leaders</td><td>{@code FollowerCheckTest.aFileThatWasReplacedInPlaceIsNotRevertedAndARepeatedCallRestartsItsBroker}</td></tr>
 * <tr><td>The first broker's partitions were in use, but no records pass through it</td><td>{@link Soak}</td>
 *     <td>warns after a minute, and continues</td><td>{@code DefaultPaceTest.soaksForAMinuteAndWarnsIfRecordsStopAtTheFirstNode}</td></tr>
 * <tr><td>It exits or is replaced after it has rejoined</td><td>{@link ProcessWatch}</td>
 *     <td>reverts</td><td>{@code DefaultPaceTest.putsTheOldReleaseBackOnANodeThatEndsAsSoonAsItLeads}</td></tr>
 * <tr><td>A committed offset has moved backwards</td><td>{@link BaselineVerifier}</td>
 *     <td>blocks once; a repeated call accepts it</td><td>{@code ComparedOffsetsTest.blocksIfACommittedOffsetGoesBack}</td></tr>
 * <tr><td>The canary topic cannot be written or read back</td><td>{@link CanaryTopicCheck}</td>
 *     <td>blocks each call until it works</td><td>{@code RollStopsTest.aFailingCanaryTopicEndsEachCall}</td></tr>
 * <tr><td>The canary topic has not worked yet in this call of a rollback</td><td>{@link CanaryTopicCheck}</td>
 *     <td>warns, and blocks only at the
 *     end</td><td>{@code RollbackArrivesTest.aCanaryTopicThatTheChangeBrokeDoesNotBlockItsRollback}</td></tr>
 * <tr><td>There is no active controller after controllers were changed</td><td>{@link LostQuorum}, {@link NodeRevert}</td>
 *     <td>reverts controllers without the gate until the quorum
 *     returns</td><td>{@code LostQuorumTest.theRunRestoresAQuorumThatItBroke}</td></tr>
 * </table>
 *
 * <table>
 * <caption>When a revert is due</caption>
 * <tr><th>What is seen</th><th>Who decides</th><th>What is done</th><th>Test</th></tr>
 * <tr><td>The gate refuses the stop of the failed node</td><td>{@link RevertCheck}</td>
 *     <td>waits, and blocks without the revert</td><td>{@code LockedOutTest.isNotRevertedBesideADeadNodeButRolledBackLater}</td></tr>
 * <tr><td>Parts of the cluster cannot be read, but the rest, or an earlier read, speaks against the stop</td><td>{@link RevertCheck},
 *     {@link LastKnownState}</td>
 *     <td>the same</td><td>{@code CarefulRevertTest.aLockedBrokerWithTheLastInSyncReplicaIsNotStopped}</td></tr>
 * <tr><td>Too few polls in a row allow the stop</td><td>{@link RevertCheck}</td>
 *     <td>the same, unless the stop is blind</td><td>{@code CarefulRevertTest.aRevertWaitsForSeveralPollsThatAllowItsStop}</td></tr>
 * <tr><td>The quorum's epoch changes between polls</td><td>{@link RevertCheck}, {@link AgreeingPolls}</td>
 *     <td>the same, but a controller waits for only 30 seconds</td><td>{@code OtherControllersTest.aBrokerIsRevertedOnlyOnceTheElectionsHaveEnded}</td></tr>
 * <tr><td>Topics are known to be hidden, and the failed node cannot be the cause</td><td>{@link RevertCheck}</td>
 *     <td>the same</td><td>{@code CarefulRevertTest.hiddenTopicsPreventARevertUnlessTheChangeMayHideThem}</td></tr>
 * <tr><td>Several nodes of a wave have failed</td><td>{@link WaveFailures}, {@link NodeRevert}</td>
 *     <td>restores those that are down, then judges each other one at its
 *     turn</td><td>{@code CarefulRevertTest.theSecondNodeOfAWaveIsJudgedWhenItsTurnComes}</td></tr>
 * <tr><td>The cluster cannot be read without that broker, and all other nodes run</td><td>{@link RevertCheck}</td>
 *     <td>warns, and reverts in spite of the gaps</td><td>{@code LockedOutTest.isRevertedIfTheClusterCannotBeReadWithoutThatBroker}</td></tr>
 * <tr><td>The previous release does not support a feature level in use</td><td>{@link NodeRevert}</td>
 *     <td>blocks without the revert</td><td>{@code CarefulRevertTest.noReleaseIsInstalledThatCannotReadTheMetadata}</td></tr>
 * <tr><td>An edit of the running broker's file would delete records</td><td>{@link NextStartCheck}</td>
 *     <td>blocks without the revert</td><td>{@code FollowerCheckTest.aBrokerIsRevertedOnlyIfAnEditSinceItsStartDeletesNoRecords}</td></tr>
 * <tr><td>The reverted broker has unexpected values that delete records</td><td>{@link StartCheck}</td>
 *     <td>stops it, and blocks; the next call starts
 *     it</td><td>{@code RepeatedStartTest.aRevertNamesABrokerThatStartedWithAnEditAndIsDoneOnlyIfThatIsHarmless}</td></tr>
 * <tr><td>The reverted broker newly ignores a dynamic config</td><td>{@link DynamicConfigsCheck}</td>
 *     <td>blocks; the node stays interrupted</td><td>{@code CarefulRevertTest.aRevertNamesDynamicConfigsThatTheBrokerNoLongerUses}</td></tr>
 * <tr><td>The node's previous settings are unknown</td><td>{@link NodeRevert}</td>
 *     <td>puts back only its release, and
 *     blocks</td><td>{@code BadSettingsTest.aCorrectedPasswordBringsUpANodeThatCouldNotBeReverted}</td></tr>
 * <tr><td>A crashed pod may have the only in-sync copy</td><td>{@link StorageCheck}</td>
 *     <td>blocks, and leaves the pod to the kubelet</td><td>{@code RollMatrixTest.nothingIsLostAndOnlyAHarmfulConditionBlocks}</td></tr>
 * <tr><td>A crashed pod may have the only complete copy of the metadata</td><td>{@link StorageCheck}</td>
 *     <td>blocks, and leaves the pod to the
 *     kubelet</td><td>{@code LostQuorumTest.withoutAQuorumAnInterruptedControllerKeepsItsMetadata}</td></tr>
 * <tr><td>There is no quorum, and a running controller would return empty</td><td>{@link StorageCheck}</td>
 *     <td>blocks, even with an
 *     override</td><td>{@code LostQuorumTest.withoutAQuorumNoConsentStopsAControllerThatWouldReturnEmpty}</td></tr>
 * <tr><td>There is no quorum, and a reverted broker or the next one would delete records</td><td>{@link NextStartCheck}</td>
 *     <td>blocks before the next
 *     stop</td><td>{@code UndoInTroubleTest.withoutAQuorumNoBrokerIsRestartedWithAnEditThatDeletesRecords}</td></tr>
 * <tr><td>The quorum is lost, but nothing points to the run's change</td><td>{@link LostQuorum}</td>
 *     <td>reverts nothing, and blocks</td><td>{@code LostQuorumTest.nothingIsStoppedWithoutEvidence}</td></tr>
 * <tr><td>The quorum cannot be described, but a controller lists the reassignments</td><td>{@link LostQuorum}</td>
 *     <td>does not count the quorum as lost</td><td>{@code LostQuorumTest.nothingIsStoppedWithoutEvidence}</td></tr>
 * </table>
 *
 * <p>A revert leaves out three checks of a normal restart:
 *
 * <ul>
 *   <li>The {@link PostStopCheck}. Its remedy is to start the node unchanged, which here means with the change that made it fail. The
 *       previous release and settings are the surer way to end an outage.
 *   <li>The comparison of the quorum's epoch between polls, once a failed controller has waited for 30 seconds. It may be the one that
 *       causes the elections.
 *   <li>The {@link DynamicConfigsCheck} before the stop. The reverted broker is compared with the entry from before the change instead,
 *       because the failed process may be unreadable, or may have lost the configs itself.
 * </ul>
 *
 * <p>The remaining classes decide nothing: {@link ServerLog} extracts the cause of a failure from a node's log, {@link RecordedSettings} is
 * a journal entry with a node's static settings, and {@link NodeSteps} turns steps into node ids.
 *
 * <h2>What may be changed</h2>
 *
 * <ul>
 *   <li>Keep the steps as an explicit sequence in {@link NodeRoller}. A new check gets a place in it, and a row above.
 *   <li>The names of journal actions, and the keys and values of their entries, are a stored format. Every stored run must still
 *       resume.
 *   <li>A false diagnosis must do no harm. A revert is another restart, so it needs evidence against the run's own change. Without that
 *       evidence, block and leave the node running.
 *   <li>Test a change in both directions in {@code RollMatrixTest} or {@code RollbackMatrixTest}. {@code KilledCoordinatorTest} tests that
 *       a killed run can resume, and {@code HistoriesTest} tries combinations of faults.
 * </ul>
 */
@NullMarked
package io.quorate.upgrade.internal.roll;

import org.jspecify.annotations.NullMarked;
