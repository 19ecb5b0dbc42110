// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.upgrade.internal.run.ListenerCertificate;
import io.quorate.upgrade.internal.run.NodeUpdate;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.BrokerListeners;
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
 * Compares a restarted controller's certificate with that of the quorum's leader, because nobody calls a follower until the next election.
 *
 * <p>A wrong name or an expiry is a fault. Whether the nodes trust a new authority only an election shows, so the leader is then restarted
 * while the majority still has the old one. The run's own truststore plays no part.
 */
final class ControllerCertificates {
    private static final String NAMES = "controller.listener.names";
    private static final String PROTOCOLS = "listener.security.protocol.map";

    /** With one of these, the nodes may not check a certificate as Kafka does by default. */
    private static final List<String> OWN_CHECKS =
            List.of("ssl.endpoint.identification.algorithm", "ssl.engine.factory.class");

    private static final Pattern REJECTION =
            Pattern.compile("RaftManager.*Connection to node (\\d{1,9}) .*failed authentication");

    private final RunContext context;
    private final Roll roll;
    private boolean isUnreachable;
    private Set<Integer> deferred = Set.of();

    ControllerCertificates(RunContext context, Roll roll) {
        this.context = context;
        this.roll = roll;
    }

    /** The followers that the next wave leaves out, so that it tests a new authority by an election. */
    Set<Integer> deferred() {
        return deferred;
    }

    /** A leader that shuts down still votes, so an unchanged follower can win without the changed ones. It logs that it cannot call them. */
    Supplier<Optional<String>> rejectionFromNow() {
        Map<Integer, List<String>> before = new TreeMap<>();
        deferred.forEach(
                node -> context.lifecycle().loggedErrors(node).value().ifPresent(lines -> before.put(node, lines)));
        return () -> before.entrySet().stream()
                .flatMap(log -> context.lifecycle().loggedErrors(log.getKey()).orElse(List.of()).stream()
                        .filter(line -> !log.getValue().contains(line))
                        .map(REJECTION::matcher)
                        .filter(found -> found.find() && context.journal().isUpdated(Integer.parseInt(found.group(1))))
                        .map(found -> "controller " + log.getKey() + " rejects the new certificate of controller "
                                + found.group(1)))
                .findFirst();
    }

    void afterStart(NodeStep step, ClusterState state) {
        deferred = Set.of();
        MetadataQuorum quorum = state.quorum().value().orElse(null);
        int node = step.nodeId();
        if (isUnreachable
                || !NodeUpdate.isForward(roll)
                || quorum == null
                || !quorum.endpoints().containsKey(node)
                || state.onlineBrokers().isEmpty()) {
            return;
        }
        int broker = Collections.min(state.onlineBrokers());
        int leader = quorum.leadership().leaderId();
        tlsListener(broker).ifPresent(listener -> read(quorum, leader, listener)
                .ifPresent(proven -> read(quorum, node, listener).ifPresent(own -> {
                    if (fault(proven).isEmpty() && fault(own).isPresent() && hasDefaultChecks(broker, listener)) {
                        throw failure(
                                step,
                                "Other nodes cannot connect to controller " + node
                                        + ": the certificate of its listener " + listener + " "
                                        + fault(own).orElseThrow() + ".");
                    }
                    if (!own.authority().equals(proven.authority())
                            && Changes.keys(context.plan().change(node)).stream()
                                    .anyMatch(key -> key.contains("ssl.keystore."))) {
                        deferFollowers(quorum, step.role());
                    }
                })));
    }

    /** A handshake with a plaintext listener would look like a huge request to it. */
    private Optional<String> tlsListener(int broker) {
        Map<String, String> file = settings(broker, Set.of(NAMES, PROTOCOLS));
        String listener = file.getOrDefault(NAMES, "").split(",", -1)[0];
        return BrokerListeners.protocol(file.getOrDefault(PROTOCOLS, ""), listener)
                .filter(protocol -> protocol.endsWith("SSL"))
                .map(any -> listener);
    }

    private boolean hasDefaultChecks(int broker, String listener) {
        Set<String> keys = new TreeSet<>(OWN_CHECKS);
        OWN_CHECKS.forEach(key -> keys.add("listener.name." + listener.toLowerCase(Locale.ROOT) + "." + key));
        return settings(broker, keys).values().stream().allMatch("HTTPS"::equals);
    }

    private Map<String, String> settings(int broker, Set<String> keys) {
        Map<String, String> found = new TreeMap<>();
        NextStartCheck.loaded(context, broker, keys)
                .forEach((key, value) -> value.ifPresent(
                        text -> found.put(key, text.replace(" ", "").toUpperCase(Locale.ROOT))));
        return found;
    }

    private Optional<ListenerCertificate> read(MetadataQuorum quorum, int node, String listener) {
        Optional<ListenerCertificate> shown = quorum.endpoints().getOrDefault(node, List.of()).stream()
                .filter(found -> found.listener().equalsIgnoreCase(listener))
                .findFirst()
                .flatMap(found -> context.gateway().certificate(found.endpoint()));
        if (shown.isEmpty()) {
            isUnreachable = node == quorum.leadership().leaderId();
            context.tracker().report("The certificate of controller " + node + " could not be read from here");
        }
        return shown;
    }

    private Optional<String> fault(ListenerCertificate certificate) {
        if (certificate.expires().isBefore(context.time().now())) {
            return Optional.of("expired at " + certificate.expires());
        }
        return certificate.namesHost() ? Optional.empty() : Optional.of("does not name its host");
    }

    private RuntimeException failure(NodeStep step, String reason) {
        if (context.update().givesRequestedSettings(context, step.nodeId(), roll)) {
            return FailedRestart.REVERT.end(context, roll, step, reason, List.of(reason));
        }
        return FailedRestart.CHECK_AGAIN.end(
                context,
                roll,
                step,
                reason,
                List.of(
                        reason,
                        "No further nodes were restarted. Replace the certificate and stop that node, then repeat the call, which starts it."));
    }

    /** Waits for the largest minority, which the election most likely needs. The old leader's return restores the majority. */
    private void deferFollowers(MetadataQuorum quorum, NodeRole role) {
        Set<Integer> voters = NodeSteps.ids(roll.steps().stream()
                .filter(step -> step.role() == role && quorum.isVoter(step.nodeId()))
                .toList());
        int all = voters.size();
        voters.removeIf(context.journal()::isUpdated);
        if (all - voters.size() == (quorum.voters().size() - 1) / 2
                && voters.remove(quorum.leadership().leaderId())) {
            deferred = voters;
            context.tracker()
                    .note(
                            "The active controller is next, to test the new certificate authority before the majority uses it");
        }
    }
}
