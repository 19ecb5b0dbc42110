// SPDX-License-Identifier: Apache-2.0
/**
 * The calls to Kafka's {@code Admin}. No other package of the library (the testkit and the examples aside) makes any, except
 * {@code internal.connection}, which creates the clients. Start at {@link AdminCalls}. This is the map; the reasons, and when each
 * workaround can go, are in {@code docs/adr/0016-one-path-to-kafka.md}.
 *
 * <p>A <i>connection</i> is a {@link LibraryConnection}: the {@code Admin} proxy that a caller holds, with one current Kafka <i>client</i>
 * behind it. The map of {@code internal.connection} has its life. An <i>application's own client</i> ({@code Quorate.using(admin)}) has no
 * connection. A <i>frozen</i> broker accepts sockets but never responds.
 *
 * <h2>1. The path of one call</h2>
 *
 * <p>The <i>call timeout</i> applies to each call. The optional <i>overall deadline</i> ({@link AdminCalls#within}) applies to all calls
 * together: nothing is sent after it, and it cuts short the waits for the connection, a response, a quota and a diagnosis. Steps marked
 * with (c) need a connection.
 *
 * <h3>A read</h3>
 *
 * <ol>
 *   <li>A feature asks {@link ConfigCalls}, {@link TopicCalls}, {@link GroupCalls} or the like. They describe the request and its
 *       {@link RequiredAcl}s as a {@link Call}, for which {@link AdminCalls} creates {@link Replies}.
 *   <li>(c) If the client is not connected, the call waits up to 2 s for it to connect or to be marked as down. If it is down, the call is
 *       postponed until it is awaited. It then checks the bootstrap addresses, with pauses of 200 ms, for the rest of its timeout (at least
 *       a quarter). If none becomes usable, or a diagnosis blames a setting, it fails without a retry. So it does
 *       once the connection is closed.
 *   <li>The call's precheck fails the keys that must not be sent, such as partitions without a leader. The others are sent in batches (by
 *       default 200 keys), all at once, or one after another for a sequential call.
 *       If many callers use the client, they first wait for a turn in its {@link CallQueue}, where a read may join an equal one that has
 *       not been sent. That wait counts against the overall deadline, but not against the call timeout.
 *   <li>(c) For keys that need ZooKeeper, {@link ZooKeeperGuard} waits up to a tenth of the timeout to learn from
 *       {@code MetadataStoreDetector} whether the cluster may use it. If so, such batches go one at a time, each attempt for at most one
 *       {@code request.timeout.ms}. After an attempt without a response, they are held back until {@link ZooKeeperProbe} allows them again,
 *       and are resent if their timeout has not passed.
 *   <li>Kafka's client retries by itself within the timeout. {@link Replies} waits for a future at most twice the timeout plus 5 s. (c) It
 *       stops early if the client has never worked and a diagnosis blames a setting.
 *   <li>{@link AdminErrors} classifies each error. After a transient one, {@link ReadRetry} pauses about 50 ms and repeats the failed keys
 *       once, from the wait for a usable address on, with the rest of the timeout but at least a quarter. A read from partition leaders has
 *       a short first attempt unless the client is busy, and gets a second retry.
 *       With an application's own client that may be stuck on a frozen broker, the reads
 *       with which operations begin (such as describing the cluster or listing groups) are repeated for up to four timeouts or 40 s,
 *       whichever is less.
 *   <li>If the {@link Call} asks for it, {@link Replies} halves a batch whose response cannot be parsed, and repeats in small batches the
 *       keys that overflowed a broker's queue. Each of these requests has a whole timeout.
 *   <li>(c) A timeout or failed login waits for the diagnosis of the {@code ClientContext}, up to half the timeout and at most 5 s. The
 *       feature then gets a value or an error for each key.
 * </ol>
 *
 * <p>If the feature asks for it ({@link AdminCalls#hedgedAfter}), {@link HedgedRead} repeats steps 2 to 4 once while a response is late and
 * the client is not busy. The remaining steps apply to the request that is answered first.
 *
 * <h3>A write</h3>
 *
 * <ol>
 *   <li>{@link AdminCalls} sends one batch at a time (at most 5,000 metadata records, unless one key has more), each by steps 2 to 5 and 8
 *       of a read, with a whole timeout. {@link ReadRetry} repeats nothing. Within that timeout, however, Kafka's client can resend an
 *       unanswered request, and so does {@link ZooKeeperGuard}.
 *   <li>Keys that the controller rejects for a mutation quota are sent again after the wait that it asks for, by default for up to five
 *       minutes for the whole write. After a batch that stays throttled or has no response, the later batches fail without being sent.
 *   <li>An operation repeats a write only after a read has shown that it was not applied. {@code AdminCalls.writeAndRecheck} implements
 *       that: after a transient error, it pauses 100 ms, asks the operation for a {@link Recheck}, writes the keys that were not applied
 *       once more, and rechecks those that fail again. (A few operations, such as a validation, answer "not applied" without a read.)
 *   <li>If a repeated write conflicts with what may be its own first request ({@link LateWrites}), {@code writeAndRecheck} reads for up to
 *       5 s, until the brokers show the change.
 * </ol>
 *
 * <p>Around reads and writes alike, a reassignment or upgrade has a {@link LoginWait}. After a failed login, it repeats a call of the run's
 * gateway up to six times in five minutes. That includes some writes, without a new read (see its rules).
 *
 * <h2>2. The remaining classes</h2>
 *
 * <p>The other {@code ...Calls} classes have the requests of one subject each. Features also share helpers, such as {@link ListingVisibility},
 * {@link OffsetQuery}, {@link EditEvidenceReader}, {@link OnlineBrokerConfigs}, {@link UsableReplicas} and {@link VisibleConfigWrites}.
 *
 * <h2>3. What a change must not break</h2>
 *
 * <ul>
 *   <li>A read repeats only its failed keys, once; a denial is never repeated; a write that timed out is repeated only if a recheck says
 *       so; nothing is sent after the overall deadline: {@code AdminCallsTest}.
 *   <li>No caller gets the answer to a request that was sent before it asked; the wait behind other callers shortens no timeout, and causes
 *       no retry or second request: {@code CallQueueTest}, {@code SharedRoundsTest}.
 *   <li>A hedged read keeps the overall deadline and the usual retry, and a write is never hedged: {@code HedgedReadTest}.
 *   <li>While ZooKeeper is down, a request is resent only after a probe has had a response, and never after its timeout:
 *       {@code ZooKeeperGuardTest}. Probes stay few, and notice the end of even a long outage: {@code ZooKeeperProbeTest}.
 *   <li>No gateway method is repeated after a failed login unless somebody has classified it: {@code RepeatedCallsTest}.
 *   <li>Only this package and {@code internal.connection} call {@code Admin}, and only {@code KafkaClients} creates clients: the
 *       ArchUnit rules in {@code Floors}.
 * </ul>
 *
 * <p><b>Further behaviour of Kafka that this package works around:</b>
 *
 * <ul>
 *   <li>{@code Admin} repeats the lookup of a leaderless partition or an offline coordinator without a pause, so such a key fails unsent. A
 *       leader that is the only in-sync replica is pinged, because it may be dead and not yet fenced, unless it has responded
 *       while the topic was described ({@link BrokerResponses}). A topic that loses its leader during
 *       a call still causes a burst of lookups, and so does an offline coordinator whose topic the principal may not describe.
 *   <li>Before OffsetFetch 8, a call for many groups times out, so each group gets its own call, 16 at a time.
 *   <li>{@code validateOnly} spends mutation quota, so topics are created without validation. A restore still validates, because it writes
 *       nothing if a step would be rejected.
 *   <li>{@code electLeaders}, {@code deleteAcls} and {@code listGroups} put errors into a successful result. They become failures.
 *   <li>With ZooKeeper, {@code electLeaders} keeps calling a former controller. After {@code NOT_CONTROLLER}, listing one reassignment
 *       makes {@code Admin} find the new one.
 *   <li>Only the reads after a slow one are hedged, because hedging all would double the requests to an overloaded cluster.
 * </ul>
 */
@NullMarked
package io.quorate.internal.admin;

import org.jspecify.annotations.NullMarked;
