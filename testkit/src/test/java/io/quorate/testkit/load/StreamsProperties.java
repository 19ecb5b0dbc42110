// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Properties that keep a Kafka Streams application available and make it process each record exactly once. They are plain
 * keys and values, because the testkit does not depend on Streams.
 *
 * <pre>{@code
 * Properties config = new Properties();
 * config.putAll(StreamsProperties.exactlyOnce(cluster.clientConfig(), "copier", 3, stateDirectory));
 * KafkaStreams streams = new KafkaStreams(topology, config);
 * ...
 * workload.stop(Duration.ofSeconds(30)).throwIfNotClean();
 * workload.judgePassage("copier", "out", Duration.ofSeconds(60)).throwIfNotClean();
 * }</pre>
 */
final class StreamsProperties {
    private static final int MAX_REPLICAS = 3;

    private StreamsProperties() {}

    /**
     * Returns properties for exactly-once processing, with replicated internal topics.
     *
     * @param clientConfig the client connection configs: {@code bootstrap.servers} and any security settings
     * @param applicationId the {@code application.id}, which is also the application's group id
     * @param brokers the number of brokers. Internal topics get that many replicas, up to 3. With two or more replicas, these topics remain
     *     writable if one replica is lost
     * @param stateDirectory the state directory, which must be unique to each instance
     * @return a new map, to which you can add serdes and other configs
     */
    static Map<String, Object> exactlyOnce(
            Map<String, ?> clientConfig, String applicationId, int brokers, Path stateDirectory) {
        if (applicationId.isBlank() || brokers < 1) {
            throw new IllegalArgumentException(
                    "A Streams application needs an id and at least 1 broker; found \"%s\" and %s."
                            .formatted(applicationId, brokers));
        }
        int replicas = Math.min(MAX_REPLICAS, brokers);
        Map<String, Object> config = new HashMap<>(clientConfig);
        config.put("application.id", applicationId);
        config.put("processing.guarantee", "exactly_once_v2");
        config.put("replication.factor", replicas);
        config.put("topic.min.insync.replicas", String.valueOf(Math.max(1, replicas - 1)));
        config.put("num.standby.replicas", replicas > 1 ? 1 : 0);
        config.put("state.dir", stateDirectory.toString());
        // The application's group has no offsets at first, and must also process the records written before its start.
        config.put("main.consumer.auto.offset.reset", "earliest");
        // Time out a request to a hanging broker early enough to retry it with the next leader.
        config.put("producer.request.timeout.ms", 5_000);
        config.put("producer.delivery.timeout.ms", 120_000);
        return config;
    }
}
