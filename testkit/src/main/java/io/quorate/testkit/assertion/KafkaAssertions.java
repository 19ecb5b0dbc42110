// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.internal.OpenClusters;
import io.quorate.testkit.load.WorkloadReport;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.assertj.core.api.Assertions;
import org.jspecify.annotations.Nullable;

/**
 * Provides AssertJ {@code assertThat} methods for clusters and workloads (test producers and consumers that track every record). The
 * {@code send} methods produce test records. Assertions about a cluster poll until they pass, for up to 30 seconds by default.
 *
 * <pre>{@code
 * assertThat(cluster).group("billing").isAssigned("orders");
 * send(cluster, "orders", "alice", "a book");
 * assertThat(cluster).topic("invoices").containsRecord("alice", "12 EUR");
 *
 * assertThat(cluster).within(Duration.ofSeconds(30)).hasBrokersOnline(1, 2, 3);
 * assertThat(cluster).topic("orders").hasReplicationFactor(3).isFullyInSync();
 * assertThat(cluster).partition("orders", 0).isLedBy(2);
 * assertThat(cluster).group("billing").isStable().hasNoLag();
 * assertThat(cluster).quorum().hasVoters(1, 2, 3).isLedByAnyOf(1, 3);
 * assertThat(report).lostNothing().isOrdered().wasUnavailableAtMost(Duration.ofSeconds(3));
 * }</pre>
 */
public final class KafkaAssertions extends Assertions {
    private KafkaAssertions() {}

    /**
     * Starts assertions about a test cluster.
     *
     * @param actual the cluster
     * @return its assertions
     */
    public static ClusterAssert assertThat(TestCluster actual) {
        return new ClusterAssert(actual.admin(), actual::clientConfig, actual::stoppedOrPausedNodes);
    }

    /**
     * Starts assertions about any cluster. To make assertions about records, use {@link #assertThat(TestCluster)} instead. Stopped
     * and paused nodes are known only if the client is a test cluster's {@link TestCluster#admin()}.
     *
     * @param actual a client of the cluster, which is used only for reading and is not closed
     * @return the cluster's assertions
     */
    public static ClusterAssert assertThat(Admin actual) {
        return new ClusterAssert(
                actual,
                () -> {
                    throw new IllegalStateException(
                            "An Admin cannot read records. Use assertThat(TestCluster); for an existing"
                                    + " cluster, get one from TestCluster.connect(clientConfig).");
                },
                () -> OpenClusters.ownerOf(actual)
                        .map(TestCluster::stoppedOrPausedNodes)
                        .orElse(Set.of()));
    }

    /**
     * Starts assertions about the report of a workload.
     *
     * @param actual the report
     * @return its assertions
     */
    public static WorkloadReportAssert assertThat(WorkloadReport actual) {
        return new WorkloadReportAssert(actual);
    }

    /**
     * Sends a record without a key, like {@link #send(TestCluster, ProducerRecord)}.
     *
     * @param cluster the cluster
     * @param topic an existing topic
     * @param value the value
     * @return the partition and offset of the record
     */
    public static RecordMetadata send(TestCluster cluster, String topic, Object value) {
        return send(cluster, new ProducerRecord<>(topic, value));
    }

    /**
     * Sends a record with a key, like {@link #send(TestCluster, ProducerRecord)}.
     *
     * @param cluster the cluster
     * @param topic an existing topic
     * @param key the key
     * @param value the value, or null for a tombstone
     * @return the partition and offset of the record
     */
    public static RecordMetadata send(TestCluster cluster, String topic, Object key, @Nullable Object value) {
        return send(cluster, new ProducerRecord<>(topic, key, value));
    }

    /**
     * Sends a record with {@code acks=all}, and waits up to 60 seconds for its acknowledgement. This method never creates the topic. Each
     * call uses a new producer. To send many records, use a {@code Producer} that is injected into the test.
     *
     * @param cluster the cluster
     * @param record a record whose key and value have built-in serializers, such as {@code String}, {@code byte[]} or {@code Long}
     * @return the partition and offset of the record
     * @throws AssertionError if the topic or partition still does not exist after 10 seconds, or if the record is not acknowledged
     * @throws IllegalArgumentException if the key or the value has no built-in serializer
     */
    public static RecordMetadata send(TestCluster cluster, ProducerRecord<?, ?> record) {
        return RecordSender.send(cluster, record, AssertionPoller.REQUEST_TIMEOUT);
    }
}
