// SPDX-License-Identifier: Apache-2.0
/**
 * Stores claims in a compacted topic. With a claim, a tool reserves nodes or a role, or shows that the owner of a journal is alive.
 * Start with {@code Lease}, which takes and renews one claim. {@code ClaimLog} reads and writes the topic, {@code ClaimRecord} is the
 * stored form, and {@code CompactedTopic} creates the topic. ADR 18 has the reasons for this design.
 *
 * <p>The topic {@code __quorate_claims} has the keys {@code claim:/ID/0}, and {@code claim:/ID/1} for the mark that breaks a claim. In a
 * journal, the cluster id follows the colon. A value is JSON with {@code nodes}, {@code role}, {@code holder}, {@code purpose},
 * {@code expiryMs} and {@code token}. One that cannot be read counts as a claim on the cluster for a day.
 *
 * <p><b>Why a claim has one holder.</b> The rules are the three that {@code Lease} lists, and a term runs for 29/30 of the expiry.
 *
 * <p>Take rivals A and B, where A has the lower token. B has read all that precedes its record, so if it was granted, A was released or had
 * expired by then. A holder stops before it releases. If A had expired, its term had ended too, because it began before the append and is
 * shorter than the expiry; and by rule 3, a renewal that is appended after B's record cannot revive it. So A ends before B begins, and
 * tokens rise.
 *
 * <ul>
 *   <li>A former leader that is cut off cannot acknowledge a write, and lacks the holder's record. The reader turns to the leader that
 *       acknowledged it.
 *   <li>A follower may lag, so readers drop {@code client.rack}. Rule 1 holds whoever answers.
 *   <li>Compaction can replace a rival's record by one beyond the end of a read. After a gap in the offsets, the reader asks for the end
 *       again.
 *   <li>If a first record arrives twice, readers keep the lower token.
 *   <li>A renewal that arrives after the release or the expiry revives the record, never the holder. A successor that sees it stops by rule
 *       2.
 *   <li>If a taker deletes an expired claim while it is renewed, or the log is truncated or recreated, the holder stops by rule 1.
 * </ul>
 *
 * <p>The argument needs {@code unclean.leader.election.enable=false}, {@code message.timestamp.type=LogAppendTime} and a
 * {@code min.compaction.lag.ms} of 10 minutes on the topic. With three replicas, the topic is created with {@code min.insync.replicas=2}.
 * {@code Claims.enable()} sets those of the first three settings that an existing topic lacks, or warns if it may not. It leaves a value
 * that somebody set on the topic, and warns of unclean election. Taking a claim reads no configs, which would need another ACL. A new
 * journal topic gets the same settings; an existing one belongs to the user, and only causes the warning.
 *
 * <p>Reads without a write, such as {@code observe()}, may come from a former leader. They inform, and grant nothing. A claim that only
 * announces work, such as starting a node that is down, has no rivals.
 *
 * <p>{@code ClaimHistoryIT} checks the history of four instances in two processes while leaders are cut off, killed and paused, holders are
 * killed and paused, and the log is compacted. The full tier has a short run; the long one is {@code .ci/bench core
 * io.quorate.claim.ClaimHistoryIT 500}.
 */
@CheckReturnValue
@NullMarked
package io.quorate.internal.claim;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
