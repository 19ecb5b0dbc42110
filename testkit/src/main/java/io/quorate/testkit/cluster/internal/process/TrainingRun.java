// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.process;

import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.cluster.internal.jvm.NodeJvm;
import io.quorate.testkit.cluster.internal.spec.ClusterSpec;
import io.quorate.testkit.cluster.internal.spec.MetadataStore;
import io.quorate.testkit.cluster.internal.spec.Wiring;
import io.quorate.testkit.cluster.internal.storage.StorageTemplate;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.internal.QuorateCache;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;

/**
 * Runs a single broker briefly, so that its JVM records a class data archive: starts it, creates a topic, and stops it. Also saves the
 * feature levels of its newly formatted storage as the {@link StorageTemplate} of the release. Used by {@link ProcessSettings}.
 */
final class TrainingRun {
    private static final Duration CREATE_TOPIC_TIMEOUT = Duration.ofSeconds(20);

    private TrainingRun() {}

    static void run(KafkaDistribution distribution, NodeJvm recording, Duration startTimeout) {
        boolean kraft = distribution.release().isAtLeast(3, 3);
        ClusterSpec one = new ClusterSpec(
                distribution,
                kraft ? MetadataStore.KRAFT : MetadataStore.ZOOKEEPER,
                Uuid.randomUuid().toString(),
                List.of(kraft ? NodeSpec.combined(1) : NodeSpec.broker(1)),
                distribution.release().isAtLeast(3, 9) ? Quorum.DYNAMIC : Quorum.STATIC,
                Timeouts.FAST,
                Map.of(),
                Optional.empty());
        ProcessSettings settings = new ProcessSettings(
                recording, null, startTimeout, Wiring.DIRECT, 1, any -> List.of(), Optional.empty());
        try (ProcessTestCluster cluster = ProcessTestCluster.start(one, settings)) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic("training", 1, (short) 1)))
                    .all()
                    .get(CREATE_TOPIC_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            StorageTemplate.saveToCache(
                    QuorateCache.ofUser(), distribution, cluster.node(1).dataDirectory());
            cluster.admin().close();
            cluster.stop(1); // the JVM writes the archive when it exits
        } catch (ExecutionException | TimeoutException e) {
            throw new TestClusterException(
                    "Cannot create a topic on the broker that records the class data archive", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TestClusterException("Interrupted while creating the class data archive", e);
        }
    }
}
