// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.fixture.Requests;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.KafkaTopic;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;

/**
 * Holds the number of requests that small jobs send to one broker. {@code Admin} needs two to describe topics, and looks up the coordinator
 * anew for each call about groups.
 */
abstract class RequestCountCases {
    @Test
    void theLatestOffsetsTakeOneDescriptionAndOneLookup(TestCluster cluster, @KafkaTopic String topic) {
        long requests = countRequests(
                cluster,
                quorate -> assertThat(quorate.topicOperations().latestOffsets(topic))
                        .isEqualTo(Map.of(0, 0L)));

        assertThat(requests).isEqualTo(3);
    }

    /** Runs the job twice and counts the second run, for which the client is connected and knows the leaders. */
    private static long countRequests(TestCluster cluster, Consumer<Quorate> job) {
        try (Admin admin = Admin.create(cluster.clientConfig())) {
            Quorate quorate = Quorate.using(admin);
            job.accept(quorate);
            long before = Requests.sentBy(admin);
            job.accept(quorate);
            return Requests.sentBy(admin) - before;
        }
    }
}
