// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.internal.config.NodeListeners;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.ListenerCertificate;
import io.quorate.upgrade.internal.run.NodeUpdate;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Checks the TLS certificate of a restarted KRaft controller, and reorders the roll so that an election tests a new certificate authority.
 *
 * <p>{@link NodeRoller} keeps one instance for the roll, and calls {@link #checkAfterStart} for each node that has rejoined. A follower of the
 * quorum only calls the leader, and nobody calls it until the next election. So it rejoins even with a certificate that the others reject,
 * and without this class the fault would show only when the leader restarts, by which time the quorum cannot elect another.
 *
 * <p>The certificate is compared with that of the quorum's leader, which the other nodes are calling:
 *
 * <ul>
 *   <li>If it has expired or does not name its host, the leader's has neither fault, and the nodes verify certificates in
 *       Kafka's default way, the roll ends at this controller.
 *   <li>If the plan has changed its keystore and it has another authority, only an election shows whether the nodes trust it. The leader
 *       is then restarted before the remaining followers, while the majority still has the old authority. {@link PostStopCheck} judges
 *       that election.
 * </ul>
 *
 * <p>The run's own truststore plays no part.
 */
final class ControllerCertificates {
    /** With one of these settings, the nodes may not verify a certificate as Kafka does by default. */
    private static final List<String> CUSTOM_VERIFICATION_KEYS =
            List.of("ssl.endpoint.identification.algorithm", "ssl.engine.factory.class");

    private static final Pattern FAILED_AUTHENTICATION_LINE =
            Pattern.compile("RaftManager.*Connection to node (\\d{1,9}) .*failed authentication");

    private final RunContext context;
    private final Roll roll;

    /** Once the leader's certificate could not be read, the rest of the roll skips the check. */
    private boolean isLeaderCertificateUnreadable;

    private Set<Integer> deferredFollowers = Set.of();

    ControllerCertificates(RunContext context, Roll roll) {
        this.context = context;
        this.roll = roll;
    }

    /** The followers of the quorum that the next wave must leave out, so that the leader's stop tests a new authority. Usually none. */
    Set<Integer> deferredFollowers() {
        return deferredFollowers;
    }

    /**
     * Notes the errors that the deferred followers have logged so far, and returns a check for a new one that rejects an updated
     * controller. Call it before the leader's stop.
     *
     * <p>A successful election is not enough proof. A leader that shuts down still votes, so an unchanged follower can win without the
     * changed ones. It then logs that it cannot call them.
     */
    Supplier<Optional<String>> watchForNewRejection() {
        Map<Integer, List<String>> earlierErrors = new TreeMap<>();
        deferredFollowers.forEach(node ->
                context.lifecycle().loggedErrors(node).value().ifPresent(lines -> earlierErrors.put(node, lines)));
        return () -> earlierErrors.entrySet().stream()
                .flatMap(log -> context.lifecycle().loggedErrors(log.getKey()).orElse(List.of()).stream()
                        .filter(line -> !log.getValue().contains(line))
                        .map(FAILED_AUTHENTICATION_LINE::matcher)
                        .filter(found ->
                                found.find() && context.journal().mayBeUpdated(Integer.parseInt(found.group(1))))
                        .map(found -> "controller " + log.getKey() + " rejects the new certificate of controller "
                                + found.group(1)))
                .findFirst();
    }

    /**
     * Throws if the node is a controller with a faulty certificate, and otherwise decides anew which followers are deferred. Checks nothing
     * in a roll that is not {@linkplain NodeUpdate#isForward forward}, on a plain broker, or if the controllers' listener has no
     * TLS. Only warns if the quorum does not report the controller's endpoint, as before Kafka 3.9.
     */
    void checkAfterStart(NodeStep step, ClusterState state) {
        deferredFollowers = Set.of();
        MetadataQuorum quorum = state.quorum().value().orElse(null);
        int node = step.nodeId();
        if (isLeaderCertificateUnreadable
                || !NodeUpdate.isForward(roll)
                || quorum == null
                || !(step.role().isController() || quorum.endpoints().containsKey(node))
                || state.onlineBrokers().isEmpty()) {
            return;
        }
        // The settings of the controllers' listener are read from a broker's file.
        int broker = Collections.min(state.onlineBrokers());
        if (!quorum.endpoints().containsKey(node)) {
            controllerListenerIfTls(broker)
                    .ifPresent(listener -> context.tracker()
                            .warnOfUnverified(
                                    Problem.Kind.UNSUPPORTED,
                                    new Subject.Other("certificates of the controllers"),
                                    "The certificates of the controllers' listener " + listener
                                            + " were not checked, because the quorum does not report its endpoints, as before Kafka 3.9."
                                            + " Check their names and expiry yourself."));
            return;
        }
        int leader = quorum.leadership().leaderId();
        controllerListenerIfTls(broker)
                .ifPresent(listener -> readCertificate(quorum, leader, listener)
                        .ifPresent(leaderCertificate -> readCertificate(quorum, node, listener)
                                .ifPresent(nodeCertificate -> {
                                    // A fault counts only if the leader's certificate has none, and the nodes do verify
                                    // certificates.
                                    if (describeFault(leaderCertificate).isEmpty()
                                            && describeFault(nodeCertificate).isPresent()
                                            && usesDefaultVerification(broker, listener)) {
                                        throw failForCertificate(
                                                step,
                                                "Other nodes cannot connect to controller " + node
                                                        + ": the certificate of its listener " + listener + " "
                                                        + describeFault(nodeCertificate)
                                                                .orElseThrow() + ".");
                                    }
                                    warnIfExpired(node, nodeCertificate);
                                    // The plan changed the keystore, and the certificate has another authority than the
                                    // leader's.
                                    if (!nodeCertificate.authority().equals(leaderCertificate.authority())
                                            && Changes.keys(context.plan().change(node)).stream()
                                                    .anyMatch(key -> key.contains("ssl.keystore."))) {
                                        deferFollowersIfLeaderIsDue(quorum, step.role());
                                    }
                                })));
    }

    /** The name of the first controller listener, if it uses TLS. A plaintext listener would take a handshake for a huge request. */
    private Optional<String> controllerListenerIfTls(int broker) {
        NodeListeners file = NodeListeners.of(
                readNormalizedSettings(broker, Set.of(NodeListeners.CONTROLLER_NAMES, NodeListeners.PROTOCOL_MAP)));
        return file.controllerProtocol()
                .filter(protocol -> protocol.endsWith("SSL"))
                .map(_ -> file.controllerNames().getFirst());
    }

    private boolean usesDefaultVerification(int broker, String listener) {
        Set<String> keys = new TreeSet<>(CUSTOM_VERIFICATION_KEYS);
        CUSTOM_VERIFICATION_KEYS.forEach(
                key -> keys.add("listener.name." + listener.toLowerCase(Locale.ROOT) + "." + key));
        return readNormalizedSettings(broker, keys).values().stream().allMatch("HTTPS"::equals);
    }

    /** The values that the broker's file sets for these keys, in upper case and without spaces. */
    private Map<String, String> readNormalizedSettings(int broker, Set<String> keys) {
        Map<String, String> found = new TreeMap<>();
        NextStartCheck.readLoadedSettings(context, broker, keys)
                .forEach((key, value) -> value.ifPresent(
                        text -> found.put(key, text.replace(" ", "").toUpperCase(Locale.ROOT))));
        return found;
    }

    /** Reads a controller's certificate in a TLS handshake. A failure is reported, and is remembered if the controller is the leader. */
    private Optional<ListenerCertificate> readCertificate(MetadataQuorum quorum, int node, String listener) {
        Optional<ListenerCertificate> certificate = quorum.endpoints().getOrDefault(node, List.of()).stream()
                .filter(found -> found.listener().equalsIgnoreCase(listener))
                .findFirst()
                .flatMap(found -> context.gateway().certificate(found.endpoint()));
        if (certificate.isEmpty()) {
            isLeaderCertificateUnreadable = node == quorum.leadership().leaderId();
            context.tracker().report("The certificate of controller " + node + " could not be read from here");
        }
        return certificate;
    }

    /** For a certificate that does not end the roll, because the nodes may accept it or the leader's is no better. */
    private void warnIfExpired(int node, ListenerCertificate certificate) {
        if (certificate.expires().isBefore(context.time().now())) {
            context.tracker()
                    .warn("The certificate of controller " + node + " expired at " + certificate.expires()
                            + ", so other nodes may be unable to connect to it.");
        }
    }

    private Optional<String> describeFault(ListenerCertificate certificate) {
        if (certificate.expires().isBefore(context.time().now())) {
            return Optional.of("expired at " + certificate.expires());
        }
        return certificate.namesHost() ? Optional.empty() : Optional.of("does not name its host");
    }

    /**
     * Returns the exception that ends the roll. It asks for a revert if the roll gave the node requested settings; otherwise the node keeps
     * running.
     */
    private RuntimeException failForCertificate(NodeStep step, String reason) {
        if (context.nodeUpdate().appliesRequestedSettings(context, step.nodeId(), roll)) {
            return FailedRestart.REVERT.prepareEndOfRoll(context.tracker(), step, reason, List.of(reason));
        }
        return FailedRestart.CHECK_AGAIN.prepareEndOfRoll(
                context.tracker(),
                step,
                reason,
                List.of(
                        reason,
                        "No further nodes were restarted. Replace the certificate and stop that node, then repeat the call, which starts it."));
    }

    /**
     * Defers the followers that are not updated yet, once the updated voters are the largest minority (1 of 3, 2 of 5) and the leader is
     * not among them. The election after the leader's stop then most likely needs an updated voter. If it fails, starting the old leader
     * unchanged brings back a majority with the old authority.
     */
    private void deferFollowersIfLeaderIsDue(MetadataQuorum quorum, NodeRole role) {
        Set<Integer> pendingVoters = NodeSteps.ids(roll.steps().stream()
                .filter(step -> step.role() == role && quorum.isVoter(step.nodeId()))
                .toList());
        int voterCountOfRole = pendingVoters.size();
        pendingVoters.removeIf(context.journal()::mayBeUpdated);
        // The difference is the number of updated voters. remove() is true if the leader is still pending, and leaves
        // only the followers in the set.
        if (voterCountOfRole - pendingVoters.size() == (quorum.voters().size() - 1) / 2
                && pendingVoters.remove(quorum.leadership().leaderId())) {
            deferredFollowers = pendingVoters;
            context.tracker()
                    .note(
                            "The active controller is next, to test the new certificate authority before the majority uses it");
        }
    }
}
