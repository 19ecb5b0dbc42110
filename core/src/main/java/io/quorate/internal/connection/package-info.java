// SPDX-License-Identifier: Apache-2.0
/**
 * Creates Kafka clients, keeps them connected, and finds out why they cannot connect. Start at {@link KafkaClients}. This is the map; the
 * reasons, and when each workaround can go, are in {@code docs/adr/0016-one-path-to-kafka.md}. The map of {@code internal.admin} follows a
 * call through a connection.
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
 *       waits until a {@link BootstrapCheck} passes, which all calls share ({@link SharedBootstrapCheck}); if an address is silent, a
 *       background check of up to a minute can also do the replacing.
 *       A direct call of the application gets a new client after one check of up to 2 s, unless every address speaks another
 *       protocol. Each new client asks the config providers again, and the checks follow their addresses
 *       ({@link ProvidedAddresses}).
 *   <li><b>Backed off.</b> Once every bootstrap server that is up rejects a password that has worked, the {@link LoginBackoff} of the
 *       {@link ClientContext} fails the library's calls instead of replacing the client, until one of its rare {@link TestLogins} is not
 *       rejected. Claims ask it too before they create a producer or consumer. If there are several bootstrap servers, a client that has
 *       failed to renew a session is closed, so that its other sessions cost no further logins. A claim's producer always is.
 *   <li><b>Pinned.</b> While a run holds a {@code ClusterPin}, {@link ClusterIdGuard} fails the library's requests to another cluster, and
 *       marks that client as down. A new client, and a write after a lost connection, first wait for the cluster's id. A
 *       producer closes itself at another cluster ({@link PinningSerializer}).
 *   <li><b>Closed for good.</b> The owner closes the proxy, and {@link AdminConnection} closes all its clients. Calls then fail
 *       without a retry or a diagnosis.
 * </ol>
 *
 * <p>A connection also has temporary clients: that of {@link ProbeClient} for one ZooKeeper probe, and one for each of the
 * {@link TestLogins}. Above a connection, {@link PollingAdmin} closes the whole connection of a monitor or broker probe when a poll has
 * failed, the client has no open socket and every bootstrap address refuses. It opens a new one at the first poll at which an address no
 * longer refuses.
 *
 * <h2>2. The diagnosis</h2>
 *
 * <ol>
 *   <li>A call that fails, or is about to, asks the {@link Diagnoser} of its {@link ClientContext}. That is {@link Diagnoses}, which runs
 *       one diagnosis in the background for all such calls. A user starts one with {@link io.quorate.observe.ConnectionDiagnosis}.
 *   <li>{@link ConnectionProbe} reads the settings ({@link ProbeSettings}), and tests the bootstrap servers and then the advertised
 *       addresses, in parallel.
 *   <li>{@link AddressProbe} tests one IP address over a {@link ProbeChannel}: TCP, TLS, SASL, the metadata, and the
 *       {@link BrokerIdentity}.
 *   <li>A step that fails becomes a {@link ConnectionFailure}, with a symptom and a remedy from {@link TransportFailures} or
 *       {@link LoginRemedies}. The {@link ProbeReport} has the first failure as its problem, and the others as warnings.
 * </ol>
 *
 * <h2>3. The remaining classes</h2>
 *
 * <ul>
 *   <li>Protection of the application's JVM: {@link AppInfoGuard} (MBeans), {@link GuardedSslEngine} and its factory (the heap, renewed
 *       stores), {@link ClientFailures} (secrets).
 *   <li>Certificates: {@link BrokerCertificates} and {@link TlsGreeting} read them without a Kafka client.
 * </ul>
 *
 * <h2>4. What a change must not break</h2>
 *
 * <p>The tests marked "full" or "sweep" have that JUnit tag. Run them too after a change to part 1.
 *
 * <ul>
 *   <li>A wrong password costs at most twice the failed logins of a plain {@code Admin}, clients do not pile up, and a rotated password
 *       arrives: {@code BesideAPlainAdminIT.aWrongPasswordFailsAtMostTwiceAsOftenAndItsRotationArrives} (full).
 *   <li>A password that stops working costs a move or a monitor one failed login in each period of the back-off, and a restart two,
 *       and they go on when it works again: {@code RotatedPasswordIT} (full), {@code LoginBackoffTest}.
 *   <li>A silent token endpoint blocks no call, no cancellation and no other client of the JVM:
 *       {@code BesideAPlainAdminIT.aSilentTokenEndpointBlocksNoCallNoCancelAndNoOtherClient} (full).
 *   <li>A slow broker is not taken for a dead one: {@code BesideAPlainAdminIT.aSlowBrokerLeavesTheApplicationReady} and
 *       {@code SlowBrokerIT} (both full). A slow bootstrap server is still used:
 *       {@code PropertyEffectsIT.aStatedRequestTimeoutLetsTheCheckAndTheMonitorOutlastASlowLogin}.
 *   <li>A port with another protocol does not exhaust the heap, and a closed port does not flood the log: {@code HostJvmTest} (sweep).
 *   <li>An outage ends Kafka's client, and calls work again after it; losing only the bootstrap server does no harm; a wrong protocol or
 *       password fails without waiting for the timeout; calls work with any context class loader: {@code ConnectionRoutesIT}.
 *   <li>A run writes to no other cluster, and follows its own to a new address: {@code ClusterPinIT}.
 *   <li>An outage costs hundreds of callers as many connections as one: {@code SharedBootstrapCheckTest}.
 *   <li>A client leaves a frozen bootstrap broker: {@code AdminClientsTest}.
 *   <li>The application keeps its MBeans: {@code SharedClientIdTest} (sweep). Its group and transactional id do not reach our clients, and
 *       its own {@code Admin} is never closed: {@code ConnectTest}.
 *   <li>The failure to create a client quotes no secret: {@code KafkaClientsTest}. An interrupt does not make a consumer's or
 *       producer's {@code close} throw: {@code InterruptedCloseTest}.
 *   <li>A renewed store is loaded, but only once it is whole: {@code RenewedStoresTest}. Runs outlive a certificate and an outage of their
 *       token endpoint: {@code RenewedLoginsIT} (full).
 * </ul>
 *
 * <p><b>Further behaviour of Kafka that this package works around:</b>
 *
 * <ul>
 *   <li>Quotas match the whole {@code client.id}, so a stated id is kept. Clients with one id replace each other's MBeans, so the JMX
 *       reporter is left out.
 *   <li>A client waits {@code request.timeout.ms} for a frozen bootstrap broker, and on a busy machine often starts waiting again. Our
 *       clients get a short one, and a {@code metadata.recovery.rebootstrap.trigger.ms} of 1.9 times that.
 * </ul>
 */
@NullMarked
package io.quorate.internal.connection;

import org.jspecify.annotations.NullMarked;
