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
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;

/** Reads the metadata of one broker, which {@code Admin} cannot. */
final class BrokerMetadata {
    // The newest versions of Kafka 2.1.
    private static final short METADATA_VERSION = 7;
    private static final short CONFIGS_VERSION = 2;

    private BrokerMetadata() {}

    /** Returns a line for the controller, each broker and each partition. */
    static Set<String> of(TestNode broker) throws ExecutionException {
        var response = (MetadataResponse)
                send(broker, MetadataRequest.Builder.allTopics().build(METADATA_VERSION));
        Set<String> lines = new TreeSet<>();
        lines.add("controller " + response.data().controllerId());
        response.brokers().forEach(node -> lines.add("broker " + node.id()));
        response.topicMetadata()
                .forEach(topic -> topic.partitionMetadata()
                        .forEach(one -> lines.add(one.topicPartition + " " + one.leaderId + one.replicaIds
                                + new TreeSet<>(one.inSyncReplicaIds))));
        return lines;
    }

    /** Whether the broker answers a request for a topic's configs, which it reads from ZooKeeper each time. */
    static boolean readsFromZooKeeper(TestNode broker) throws ExecutionException {
        var data = new DescribeConfigsRequestData();
        data.resources()
                .add(new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName("__consumer_offsets"));
        return send(broker, new DescribeConfigsRequest(data, CONFIGS_VERSION))
                .errorCounts()
                .keySet()
                .equals(Set.of(Errors.NONE));
    }

    private static AbstractResponse send(TestNode broker, AbstractRequest body) throws ExecutionException {
        Endpoint endpoint = broker.clientEndpoint().orElseThrow();
        RequestHeader header = new RequestHeader(body.apiKey(), body.version(), "walk", 1);
        byte[] request = Utils.toArray(body.serializeWithHeader(header));
        try (Socket socket = new Socket(endpoint.host(), endpoint.port())) {
            socket.setSoTimeout(5000);
            socket.setTcpNoDelay(true);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(request.length);
            out.write(request);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] response = new byte[in.readInt()];
            in.readFully(response);
            return AbstractResponse.parseResponse(ByteBuffer.wrap(response), header);
        } catch (IOException e) {
            throw new ExecutionException(e);
        }
    }
}
