// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static org.junit.jupiter.api.Assertions.assertAll;

import io.quorate.testkit.cluster.TestCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/**
 * Random sequences of the calls that create a partition, move its start or move a group, beside real consumers with Kafka's defaults.
 * {@code -Dquorate.sequences.count=NUMBER} runs more of them, and {@code -Dquorate.seed} chooses others. A seed fixes the choices, but not
 * how far a consumer has fetched ahead.
 */
abstract class CallSequenceCases {
    private static final int SEQUENCES = Integer.getInteger("quorate.sequences.count", 12);
    private static final int AT_A_TIME = 12;

    @Test
    void withoutAConsentEveryGroupReadsEveryRecordThatWasNotDeleted(TestCluster cluster) {
        String chosenSeed = System.getProperty("quorate.seed", "1");
        long seed = chosenSeed.equals("random") ? System.nanoTime() : Long.parseLong(chosenSeed);
        SplittableRandom seeds = new SplittableRandom(seed);
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        // The producer outlives the topics, and a recreated topic knows nothing of its sequence numbers.
        settings.put("enable.idempotence", "false");
        settings.put("linger.ms", "0");

        List<Future<Optional<AssertionError>>> outcomes = new ArrayList<>();
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var threads = Executors.newFixedThreadPool(AT_A_TIME)) {
            for (int number = 0; number < SEQUENCES; number++) {
                outcomes.add(threads.submit(
                        new CallSequence("sequence" + number, seeds.nextLong(), cluster, producer)::run));
            }
        }

        assertAll(
                "-Dquorate.seed=" + seed,
                outcomes.stream()
                        .flatMap(outcome -> outcome.resultNow().stream())
                        .map(failure -> () -> {
                            throw failure;
                        }));
    }
}
