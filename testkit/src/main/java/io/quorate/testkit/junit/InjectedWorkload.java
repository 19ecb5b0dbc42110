// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.testkit.load.WorkloadBuilder;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;

/** Creates the values of {@link Workload} and {@link WorkloadBuilder} parameters, for the test's cluster. */
final class InjectedWorkload {
    private static final int PARTITIONS = 6;

    /** Batches records. A request, its replication and a commit for each record would take a whole core from the cluster under test. */
    private static final int LINGER_MS = 100;

    private InjectedWorkload() {}

    static Object builder(InjectionPoint point) {
        return newBuilder(point);
    }

    static Object startWorkload(InjectionPoint point) {
        String topic = (String)
                (point.annotation(KafkaTopic.class).isPresent()
                        ? InjectedTopic.createFromAnnotation(point)
                        : createDefaultTopic(point));
        Workload workload = newBuilder(point)
                .topics(topic)
                .producer(ProducerSpec.idempotent("idempotent").with("linger.ms", LINGER_MS))
                .producer(ProducerSpec.transactional(point.uniqueName("transactional"))
                        .with("linger.ms", LINGER_MS))
                .start();
        return point.closedAfterwards(workload, workload::close);
    }

    private static WorkloadBuilder newBuilder(InjectionPoint point) {
        return Workload.builder(point.cluster().clientConfig()).group(point.uniqueName("workload"), 2);
    }

    /** Creates a topic with one replica per broker, up to 3. With two or more replicas, its min ISR allows one of them to be missing. */
    private static String createDefaultTopic(InjectionPoint point) {
        int replicas = point.shared().defaultReplicas();
        NewTopic topic = new NewTopic(point.uniqueName("workload"), PARTITIONS, (short) replicas)
                .configs(Map.of("min.insync.replicas", String.valueOf(Math.max(1, replicas - 1))));
        return InjectedTopic.create(point, topic);
    }
}
