// SPDX-License-Identifier: Apache-2.0
/**
 * The only package of the library (the testkit and the examples aside) that calls Kafka's {@code Admin}, and that creates Kafka clients.
 * Start at {@link AdminCalls}. This is the map; the reasons, and when each workaround can go, are in
 * {@code docs/adr/0016-one-path-to-kafka.md}.
 *
 * <p>A <i>connection</i> is an {@link AdminConnection}: the {@code Admin} proxy that a caller holds, with one current Kafka <i>client</i>
 * behind it. An <i>application's own client</i> ({@code Quorate.using(admin)}) has no connection, so nothing in part 1 applies to it. A
 * <i>frozen</i> broker accepts sockets but never responds.
 *
 * <h2>1. The life of a connection</h2>
 *
 * <ol>
 *   <li><b>Opened.</b> {@link ClientSettings} chooses the timeouts. {@link KafkaClients} drops the settings that belong to the
 *       application's clients, and creates the {@link AdminConnection}.
 *   <li><b>First client.</b> {@link AdminConnection} creates it at once. Without TLS, or with {@code bootstrap.resolve.timeout.ms},
 *       a {@link BootstrapCheck} of up to 0.5 s comes first.
 *       If no address responds as Kafka does in that time, the client is a placeholder that does not connect, and counts as down from the
 *       start.
 *   <li><b>Marked as down.</b> {@link WatchedAdmin} polls the client's metrics every 150 ms. It marks a client without an open socket as
 *       down in three cases: its attempts to connect have failed in three polls; a login has failed since the library's last successful
 *       call, and the client is idle (see 5) and uses no OAuth token; or a login has failed, a config provider has a new value, and no
 *       earlier client is still open. A client whose password has worked is also marked as down, and closed at once, when two logins
 *       have failed and it has no session left. That fails the library's pending calls, but waits for those of the application.
 *       Polled or not, a client is down if it has tried no connection within its {@code bootstrap.resolve.timeout.ms}.
 *   <li><b>Kept.</b> Every other client stays: one with an open socket, however slow or frozen its broker is, and a busy or OAuth client
 *       whose login fails with unchanged settings. A client that does not rebootstrap (kafka-clients before 4.0, or
 *       {@code metadata.recovery.strategy=none}) is not polled, so an outage does not replace it.
 *   <li><b>Closed when down.</b> {@link WatchedAdmin} closes a client that is down as soon as it is idle: the library's calls have ended,
 *       the last of them was sent at least 0.5 s ago (5 s if the client replaced one that had just been marked as down for a failed login
 *       while idle), and each direct call of the application is older than twice its timeout. A placeholder is closed when it is replaced.
 *   <li><b>Replaced.</b> {@link AdminConnection} replaces only a client that is down, and only because of a call. A call of the library
 *       waits until a {@link BootstrapCheck} passes; if an address is silent, a background check of up to a minute can also do the
 *       replacing. A direct call of the application gets a new client after one check of up to 2 s, unless every address speaks another
 *       protocol. Each new client asks the config providers again, and the checks follow their addresses
 *       ({@link ProvidedAddresses}).
 *   <li><b>Backed off.</b> Once every bootstrap server rejects a password that has worked, the {@link LoginBackoff} of the
 *       {@link ClientContext} fails the library's calls instead of replacing the client, until one of its rare {@link TestLogins} is not
 *       rejected. Claims ask it too before they create a producer or consumer.
 *   <li><b>Pinned.</b> While a run holds a {@link ClusterPin}, {@link ClusterIdGuard} fails the library's requests to another cluster, and
 *       marks that client as down. A new client, and a write after a lost connection, first wait for the cluster's id. A
 *       producer closes itself at another cluster ({@link PinningSerializer}).
 *   <li><b>Closed for good.</b> The owner closes the proxy, and {@link AdminConnection} closes all its clients.
 * </ol>
 *
 * <p>A connection also has temporary clients: that of {@link ProbeClient} for one ZooKeeper probe, and one for each of the
 * {@link TestLogins}. Above a connection, {@link PollingAdmin} closes the whole connection of a monitor or broker probe when a poll has
 * failed, the client has no open socket and every bootstrap address refuses. It opens a new one at the first poll at which an address no
 * longer refuses.
 *
 * <h2>2. The path of one call</h2>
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
 *       a quarter). If none becomes usable, or a diagnosis blames a setting, it fails without a retry.
 *   <li>The call's precheck fails the keys that must not be sent, such as partitions without a leader. The others are sent in batches (by
 *       default 200 keys), all at once, or one after another for a sequential call.
 *   <li>(c) For keys that need ZooKeeper, {@link ZooKeeperGuard} waits up to a tenth of the timeout to learn from
 *       {@link MetadataStoreDetector} whether the cluster may use it. If so, such batches go one at a time, each attempt for at most one
 *       {@code request.timeout.ms}. After an attempt without a response, they are held back until {@link ZooKeeperProbe} allows them again,
 *       and are resent if their timeout has not passed.
 *   <li>Kafka's client retries by itself within the timeout. {@link Replies} waits for a future at most twice the timeout plus 5 s. (c) It
 *       stops early if the client has never worked and a diagnosis blames a setting.
 *   <li>{@link AdminErrors} classifies each error. After a transient one, {@link ReadRetry} pauses about 50 ms and repeats the failed keys
 *       once, from the wait for a usable address on, with the rest of the timeout but at least a quarter. A read from partition leaders has
 *       a short first attempt, and gets a second retry. With an application's own client that may be stuck on a frozen broker, the reads
 *       with which operations begin (such as describing the cluster or listing groups) are repeated for up to four timeouts or 40 s,
 *       whichever is less.
 *   <li>If the {@link Call} asks for it, {@link Replies} halves a batch whose response cannot be parsed, and repeats in small batches the
 *       keys that overflowed a broker's queue. Each of these requests has a whole timeout.
 *   <li>(c) A timeout or failed login waits for the diagnosis of the {@link ClientContext}, up to half the timeout and at most 5 s. The
 *       feature then gets a value or an error for each key.
 * </ol>
 *
 * <p>If the feature asks for it ({@link AdminCalls#hedgedAfter}), {@link HedgedRead} repeats steps 2 to 4 once while a response is late.
 * The remaining steps apply to the request that is answered first.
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
 * <h2>3. The remaining classes</h2>
 *
 * <ul>
 *   <li>Protection of the application's JVM: {@link AppInfoGuard} (MBeans), {@link GuardedSslEngine} and its factory (the heap, renewed
 *       stores), {@link ClientFailures} (secrets).
 *   <li>Certificates: {@link BrokerCertificates} and {@link TlsGreeting} read them without a Kafka client.
 *   <li>Requests by subject: the other {@code ...Calls} classes, and helpers that features share, such as {@link ListingVisibility},
 *       {@link OffsetQuery}, {@link TopicDefaultsReader}, {@link UsableReplicas} and {@link VisibleConfigWrites}.
 * </ul>
 *
 * <h2>4. What a change must not break</h2>
 *
 * <p>The tests marked "full" or "sweep" have that JUnit tag. Run them too after a change to part 1.
 *
 * <ul>
 *   <li>A wrong password costs at most twice the failed logins of a plain {@code Admin}, clients do not pile up, and a rotated password
 *       arrives: {@code BesideAPlainAdminIT.aWrongPasswordFailsAtMostTwiceAsOftenAndItsRotationArrives} (full).
 *   <li>A password that stops working costs a move, a restart or a monitor only a few failed logins after the first seconds, and they go on when
 *       it works again: {@code RotatedPasswordIT} (full), {@code LoginBackoffTest}.
 *   <li>A silent token endpoint blocks no call, no cancellation and no other client of the JVM:
 *       {@code BesideAPlainAdminIT.aSilentTokenEndpointBlocksNoCallNoCancelAndNoOtherClient} (full).
 *   <li>A slow broker is not taken for a dead one: {@code BesideAPlainAdminIT.aSlowBrokerLeavesTheApplicationReady} and
 *       {@code SlowBrokerIT} (both full). A slow bootstrap server is still used:
 *       {@code PropertyEffectsIT.aStatedRequestTimeoutLetsTheCheckAndTheMonitorOutlastASlowLogin}.
 *   <li>A port with another protocol does not exhaust the heap, and a closed port does not flood the log: {@code HostJvmTest} (sweep).
 *   <li>An outage ends Kafka's client, and calls work again after it; losing only the bootstrap server does no harm; a wrong protocol or
 *       password fails without waiting for the timeout; calls work with any context class loader: {@code ConnectionRoutesIT}.
 *   <li>A run writes to no other cluster, and follows its own to a new address: {@code ClusterPinIT}.
 *   <li>A client leaves a frozen bootstrap broker: {@code AdminClientsTest}.
 *   <li>The application keeps its MBeans: {@code SharedClientIdTest} (sweep). Its group and transactional id do not reach our clients, and
 *       its own {@code Admin} is never closed: {@code ConnectTest}.
 *   <li>The failure to create a client quotes no secret: {@code KafkaClientsTest}.
 *   <li>A renewed store is loaded, but only once it is whole: {@code RenewedStoresTest}. Runs outlive a certificate and an outage of their
 *       token endpoint: {@code RenewedLoginsIT} (full).
 *   <li>A read repeats only its failed keys, once; a denial is never repeated; a write that timed out is repeated only if a recheck says
 *       so; nothing is sent after the overall deadline: {@code AdminCallsTest}.
 *   <li>A hedged read keeps the overall deadline and the usual retry, and a write is never hedged: {@code HedgedReadTest}.
 *   <li>While ZooKeeper is down, a request is resent only after a probe has had a response, and never after its timeout:
 *       {@code ZooKeeperGuardTest}. Probes stay few, and notice the end of even a long outage: {@code ZooKeeperProbeTest}.
 *   <li>No gateway method is repeated after a failed login unless somebody has classified it: {@code RepeatedCallsTest}.
 *   <li>No other package of the library calls {@code Admin}, and only {@link KafkaClients} creates clients: the ArchUnit rules in
 *       {@code Floors}.
 * </ul>
 *
 * <p><b>Further behaviour of Kafka that this package works around:</b>
 *
 * <ul>
 *   <li>{@code Admin} repeats the lookup of a leaderless partition or an offline coordinator without a pause, so such a key fails unsent. A
 *       leader that is the only in-sync replica is pinged, because it may be dead and not yet fenced. A topic that loses its leader during
 *       a call still causes a burst of lookups, and so does an offline coordinator whose topic the principal may not describe.
 *   <li>Before OffsetFetch 8, a call for many groups times out, so each group gets its own call, 16 at a time.
 *   <li>{@code validateOnly} spends mutation quota, so topics are created without validation. A restore still validates, because it writes
 *       nothing if a step would be rejected.
 *   <li>Quotas match the whole {@code client.id}, so a stated id is kept. Clients with one id replace each other's MBeans, so the JMX
 *       reporter is left out.
 *   <li>{@code electLeaders}, {@code deleteAcls} and {@code listGroups} put errors into a successful result. They become failures.
 *   <li>With ZooKeeper, {@code electLeaders} keeps calling a former controller. After {@code NOT_CONTROLLER}, listing one reassignment
 *       makes {@code Admin} find the new one.
 *   <li>A client waits {@code request.timeout.ms} for a frozen bootstrap broker, and on a busy machine often starts waiting again. Our
 *       clients get a short one, and a {@code metadata.recovery.rebootstrap.trigger.ms} of 1.9 times that.
 *   <li>Only the reads after a slow one are hedged, because hedging all would double the requests to an overloaded cluster.
 * </ul>
 */
@NullMarked
package io.quorate.internal.admin;

import org.jspecify.annotations.NullMarked;
