// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.observe;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.config.NodeListeners;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import javax.net.SocketFactory;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;

/**
 * Asks a controller for the registered controllers. Brokers do not forward that request, so the cluster's {@code Admin} cannot. {@link
 * UpgradeObserver} uses it.
 */
record RegistrationReader(SocketFactory sockets, Duration timeout) {
    private static final int MAX_RESPONSE = 1 << 20;

    /** Length; DescribeCluster (60) version 1, correlation id 1, no client id or tags; no operations, controllers (2), no tags. */
    private static final byte[] REQUEST = {0, 0, 0, 14, 0, 60, 0, 1, 0, 0, 0, 1, -1, -1, 0, 0, 2, 0};

    Observed<Set<Integer>> read(ClusterState state, Optional<Endpoint> controller) {
        if (controller.isEmpty()) {
            return gap(Gap.Category.UNSUPPORTED, "the endpoint of the active controller is unknown");
        }
        // The controller would log the request as a failed login.
        if (usesSasl(state)) {
            return gap(Gap.Category.UNSUPPORTED, "the controller listener requires SASL");
        }
        try {
            DescribeClusterResponseData response = describeCluster(controller.get());
            Errors error = Errors.forCode(response.errorCode());
            if (error != Errors.NONE) {
                return error == Errors.CLUSTER_AUTHORIZATION_FAILED
                        ? gap(Gap.Category.DENIED, "a controller lists them only with ALTER on the cluster")
                        : gap(Gap.Category.FAILED, error.name());
            }
            Set<Integer> ids = new TreeSet<>();
            response.brokers().forEach(registered -> ids.add(registered.brokerId()));
            return Observed.present(ids);
        } catch (IOException | RuntimeException e) {
            return gap(Gap.Category.UNREACHABLE, controller.get() + " " + e);
        }
    }

    private static boolean usesSasl(ClusterState state) {
        return state.brokerConfigs().orElse(Map.of()).values().stream()
                .anyMatch(configs -> new NodeListeners(configs::value)
                        .controllerProtocol()
                        .orElse("")
                        .startsWith("SASL_"));
    }

    private DescribeClusterResponseData describeCluster(Endpoint endpoint) throws IOException {
        int millis = Math.toIntExact(timeout.toMillis());
        try (Socket socket = sockets.createSocket()) {
            socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), millis);
            socket.setSoTimeout(millis);
            socket.getOutputStream().write(REQUEST);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            int length = in.readInt();
            if (length < 0 || length > MAX_RESPONSE) {
                throw new IOException("not a Kafka response; for TLS, set sockets(ClientSockets.of(clientConfig))");
            }
            // After the header: the correlation id and no tags.
            ByteBuffer body = ByteBuffer.wrap(in.readNBytes(length)).position(5);
            return new DescribeClusterResponseData(new ByteBufferAccessor(body), (short) 1);
        }
    }

    private static Observed<Set<Integer>> gap(Gap.Category kind, String cause) {
        return Observed.unavailable(new Gap("registered controllers", kind, cause));
    }
}
