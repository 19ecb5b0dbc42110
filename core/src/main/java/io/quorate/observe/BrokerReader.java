// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.Broker;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ClusterCalls;
import io.quorate.internal.admin.Reply;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.gap.GapSubjects;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;

/**
 * Reads the cluster id and the registered brokers, as the first step of an {@link Observation}. The controller that {@code describeCluster}
 * names is ignored, because it is an arbitrary broker.
 */
final class BrokerReader {
    private static final String SUBJECT = "brokers";

    private final AdminCalls calls;

    BrokerReader(AdminCalls calls) {
        this.calls = calls;
    }

    record Registered(String clusterId, Observed<List<Broker>> brokers) {}

    Registered read() {
        try {
            return readWithFenced();
        } catch (KafkaException e) {
            throw new ClusterObservationException(AdminErrors.gap(SUBJECT, e), e);
        }
    }

    private Registered readWithFenced() {
        if (!ClientFeature.FENCED_BROKERS.isAvailable()) {
            return readWithoutFenced();
        }
        try {
            return read(calls.cluster().describeWithFenced(), List.of());
        } catch (KafkaException e) {
            if (AdminErrors.classify(e) == AdminErrors.Kind.UNSUPPORTED) {
                return read(calls.cluster().describe(), List.of(AdminErrors.gap(GapSubjects.FENCED_BROKERS, e)));
            }
            // This is how the client reports that a controller cannot list fenced brokers.
            if (e.getCause() instanceof IllegalArgumentException
                    && calls.cluster().isControllerEndpoint()) {
                return ofController();
            }
            throw e;
        }
    }

    private Registered readWithoutFenced() {
        return calls.cluster().isControllerEndpoint()
                ? ofController()
                : read(
                        calls.cluster().describe(),
                        List.of(ClientFeature.FENCED_BROKERS.gap(GapSubjects.FENCED_BROKERS)));
    }

    /** Returns only the cluster id, because the nodes that a controller lists are controllers, not brokers. */
    private Registered ofController() {

        Gap gap = new Gap(
                SUBJECT,
                Gap.Category.UNSUPPORTED,
                "the client is connected to a controller, and only brokers can list brokers");
        return new Registered(calls.cluster().describe().get().clusterId(), Observed.unavailable(gap));
    }

    private static Registered read(Reply<ClusterCalls.Description> reply, List<Gap> gaps) {
        ClusterCalls.Description cluster = reply.get();
        return new Registered(
                cluster.clusterId(),
                Observed.of(cluster.nodes().stream().map(BrokerReader::broker).toList(), gaps));
    }

    private static Broker broker(Node node) {
        String rack = node.rack() == null || node.rack().isEmpty() ? null : node.rack();
        return new Broker(node.id(), new Endpoint(node.host(), node.port()), rack, isFenced(node));
    }

    private static boolean isFenced(Node node) {
        return ClientFeature.FENCED_BROKERS.isAvailable() && node.isFenced();
    }
}
