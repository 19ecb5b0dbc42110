// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestNode;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;

/** What each running broker says about itself. */
record Brokers(TestCluster cluster, Set<Integer> failed) {
    /** Replication, the brokers' traffic with the controller, and handshakes, which depend on the broker that a client picks. */
    private static final String UNCOUNTED =
            ".*request=(Fetch\\w*|Broker\\w+|Envelope|AlterPartition|ApiVersions|Sasl\\w+),.*";

    List<TestNode> running() {
        return cluster.nodes().stream()
                .filter(node -> !failed.contains(node.nodeId()))
                .toList();
    }

    /** The super-user's settings. Broker 1 never fails. */
    Map<String, Object> clientConfig() {
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.put("bootstrap.servers", address(1));
        config.put("enable.metrics.push", false);
        return config;
    }

    String address(int broker) {
        var endpoint = cluster.node(broker).clientEndpoint().orElseThrow();
        return endpoint.host() + ":" + endpoint.port();
    }

    long requests() throws Exception {
        AtomicLong sum = new AtomicLong();
        onEach(node -> {
            Map<String, Double> counts = new HashMap<>();
            Await.until(() -> {
                counts.putAll(node.metrics("kafka.network:type=RequestMetrics,name=RequestsPerSec,*", "Count"));
                assertThat(counts).isNotEmpty();
            });
            counts.keySet().removeIf(name -> name.matches(UNCOUNTED));
            sum.addAndGet(counts.values().stream().mapToLong(Double::longValue).sum());
        });
        return sum.get();
    }

    private void onEach(Action<TestNode> action) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (var done : running().stream()
                    .map(node -> threads.submit(() -> {
                        action.run(node);
                        return node;
                    }))
                    .toList()) {
                done.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Waits until every broker has applied what the controller has committed: topics, configs, ACLs and quotas. */
    void awaitMetadata() throws Exception {
        if (cluster.zooKeeper().isPresent()) {
            Await.until(() -> {
                Set<Set<String>> views = new HashSet<>();
                for (TestNode node : running()) {
                    views.add(partitionsKnownTo(node));
                }
                assertThat(views).hasSize(1);
            });
            return;
        }
        List<Double> committed = new ArrayList<>();
        Await.until(() -> committed.add(metric(cluster.node(1), "raft-metrics", "log-end-offset") - 1));
        onEach(node ->
                Await.until(() -> assertThat(metric(node, "broker-metadata-metrics", "last-applied-record-offset"))
                        .isGreaterThanOrEqualTo(committed.getFirst())));
    }

    private static double metric(TestNode node, String type, String attribute) {
        return node.metric("kafka.server:type=" + type, attribute)
                .orElseThrow(() -> new AssertionError("Broker " + node.nodeId() + " did not report " + attribute));
    }

    /** Admin cannot send a Metadata request to a chosen broker. */
    private static Set<String> partitionsKnownTo(TestNode node) throws IOException {
        var endpoint = node.clientEndpoint().orElseThrow();
        try (Socket socket = new Socket(endpoint.host(), endpoint.port())) {
            socket.setSoTimeout((int) Await.LIMIT.toMillis());
            RequestHeader header = new RequestHeader(ApiKeys.METADATA, (short) 8, "oracle", 1);
            ByteBuffer request = MetadataRequest.Builder.allTopics()
                    .build(header.apiVersion())
                    .serializeWithHeader(header);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(4 + request.remaining())
                            .putInt(request.remaining())
                            .put(request)
                            .array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            var response = (MetadataResponse)
                    AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
            return response.topicMetadata().stream()
                    .flatMap(topic -> topic.partitionMetadata().stream())
                    .map(Object::toString)
                    .collect(Collectors.toSet());
        }
    }
}
