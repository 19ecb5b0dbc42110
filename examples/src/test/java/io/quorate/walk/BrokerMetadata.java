// SPDX-License-Identifier: Apache-2.0
package io.quorate.walk;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.TestNode;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;

/** Reads the metadata of one broker, which {@code Admin} cannot. */
final class BrokerMetadata {
    /** The newest version of Kafka 2.1. */
    private static final short VERSION = 7;

    private BrokerMetadata() {}

    /** Returns a line for the controller, each broker and each partition. */
    static Set<String> of(TestNode broker) throws ExecutionException {
        MetadataResponse response = request(broker.clientEndpoint().orElseThrow());
        Set<String> lines = new TreeSet<>();
        lines.add("controller " + response.data().controllerId());
        response.brokers().forEach(node -> lines.add("broker " + node.id()));
        response.topicMetadata().forEach(topic -> topic.partitionMetadata()
                .forEach(one -> lines.add(one.topicPartition + " " + one.leaderId + one.replicaIds
                        + new TreeSet<>(one.inSyncReplicaIds))));
        return lines;
    }

    private static MetadataResponse request(Endpoint endpoint) throws ExecutionException {
        RequestHeader header = new RequestHeader(ApiKeys.METADATA, VERSION, "walk", 1);
        byte[] request =
                Utils.toArray(MetadataRequest.Builder.allTopics().build(VERSION).serializeWithHeader(header));
        try (Socket socket = new Socket(endpoint.host(), endpoint.port())) {
            socket.setSoTimeout(5000);
            socket.setTcpNoDelay(true);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(request.length);
            out.write(request);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] response = new byte[in.readInt()];
            in.readFully(response);
            return (MetadataResponse) AbstractResponse.parseResponse(ByteBuffer.wrap(response), header);
        } catch (IOException e) {
            throw new ExecutionException(e);
        }
    }
}
