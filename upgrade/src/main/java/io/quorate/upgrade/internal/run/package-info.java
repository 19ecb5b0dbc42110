// SPDX-License-Identifier: Apache-2.0
/**
 * What every run (upgrade, rolling restart or migration) shares. The packages {@code phase}, {@code roll} and {@code migration} do the work
 * with it. A run consists of calls (start, finalize, roll back), and a call that has ended early can be repeated.
 *
 * <p>The state of a run:
 *
 * <ul>
 *   <li>{@link RunContext}: hands the plan and the shared objects to every step, and has the common wait loop.
 *   <li>{@link RunJournal}: writes an <i>intent</i> before an action and a <i>result</i> after it, so that a repeated call knows what is
 *       left. {@link JournalKey} lists its entries, and {@link RestartRecorder} writes those of a restart. No other package builds keys.
 *   <li>{@link NodeHistory}, {@link Restart}: what the run has done to each node, replayed once from the journal.
 *   <li>{@link RunSettings}, {@link PollSettings}: timeouts and intervals.
 *   <li>{@link RunSignals}: the operator's requests to pause, abort, detach or approve. {@link Approvals} ties each approval to one wait.
 *   <li>{@link ProgressTracker}: progress, warnings and events for the operator.
 *   <li>{@link RetentionJudgement}: whether a rollback could read the cluster when it chose the values to keep.
 *   <li>{@link RunStoppedException}: ends a call early, with an outcome and reasons.
 * </ul>
 *
 * <p>Access to the cluster and its hosts:
 *
 * <ul>
 *   <li>{@link ClusterGateway}: reads and writes of the cluster. {@link AdminGateway} implements it, with {@link ReplicaLag},
 *       {@link ListenerCertificate} and {@link ControllerProbe}.
 *   <li>{@link RequiredReads}: repeats a read that the run cannot do without.
 *   <li>{@link RunLogins}: decides whether a failed login is waited out, or blamed on a restarted node.
 *   <li>{@link HostWait}: waits for a host that becomes unreachable while its node is stopped.
 *   <li>{@link FoundReleases}: tells the lifecycle which releases the run has found.
 *   <li>{@link NodeUpdate}: what a roll changes on a node, and which roll undoes that.
 * </ul>
 *
 * <p>Guards:
 *
 * <ul>
 *   <li>{@link ClusterIdCheck}: this is the cluster that the plan was made for.
 *   <li>{@link VisibilityGuard}: no topic is hidden from the run's principal.
 *   <li>{@link FinalizingWrite}: a failed write of a finalization leaves the rollback open only if it is proven to have changed nothing.
 *   <li>{@link RunClaims}: no other tool that uses claims does conflicting work at the same time.
 *   <li>{@link Canary}, {@link KafkaCanary}: test records can still be written and read.
 * </ul>
 *
 * <p>Helpers: {@link ParallelRunner} restarts the nodes of a wave at the same time, and {@link Stopwatch} measures waits.
 */
@NullMarked
package io.quorate.upgrade.internal.run;

import org.jspecify.annotations.NullMarked;
