// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Observed;
import io.quorate.health.bench.WireCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TopicDefaultsReaderTest {
    private static final byte STATIC_BROKER_CONFIG = 4;

    @Test
    void aCallerWithLittleTimeGetsTheDefaultsAlthoughAnotherCallersRoundOutlastsIt() throws IOException {
        CompletableFuture<Map<TopicDefaultsReader.Question, ConfigSet>> otherRound = new CompletableFuture<>();
        try (WireCluster wire = new WireCluster(1, 1);
                Quorate quorate = Quorate.connect(wire.bootstrapServers())) {
            wire.answerWith((_, request) -> request instanceof DescribeConfigsRequestData asked
                    ? Optional.of(withInheritedRetention(asked))
                    : Optional.empty());
            ClusterState state = quorate.observe().toBuilder()
                    .brokerConfigs(Observed.present(Map.of()))
                    .build();
            var _ = LibraryConnection.of(quorate.admin())
                    .orElseThrow()
                    .topicDefaultsRounds()
                    .join(List.of(), Duration.ofSeconds(5), (_, _) -> otherRound.join());
            AdminCalls calls = new AdminCalls(quorate.admin(), quorate.callTimeout()).within(Duration.ofSeconds(19));

            Map<Integer, ConfigSet> defaults = new TopicDefaultsReader(calls)
                    .readInto(state, state.topics().orElseThrow().values())
                    .describedTopicDefaults();

            assertThat(defaults.values())
                    .isNotEmpty()
                    .allSatisfy(ofBroker -> assertThat(ofBroker.values()).containsKey("retention.ms"));
        } finally {
            otherRound.complete(Map.of());
        }
    }

    private static DescribeConfigsResponseData withInheritedRetention(DescribeConfigsRequestData asked) {
        return new DescribeConfigsResponseData()
                .setResults(asked.resources().stream()
                        .map(resource -> new DescribeConfigsResponseData.DescribeConfigsResult()
                                .setResourceType(resource.resourceType())
                                .setResourceName(resource.resourceName())
                                .setConfigs(List.of(new DescribeConfigsResponseData.DescribeConfigsResourceResult()
                                        .setName("retention.ms")
                                        .setValue("86400000")
                                        .setConfigSource(STATIC_BROKER_CONFIG))))
                        .toList());
    }
}
