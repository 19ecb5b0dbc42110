// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PluginPropertiesTest {
    private static ClusterTopologyBuilder builder(String release) {
        return ClusterTopology.builder(ClusterTopology.randomClusterId())
                .release(release)
                .combined(1, 2, 3);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            4.4.0 | rlmm.config.remote.log.metadata.topic.replication.factor | 3 | only a plugin
            3.9.2 | rsm.config.chunk.size | 4194304 | only a plugin
            4.4.0 | cruise.control.metrics.topic.auto.create | true | only a plugin
            4.4.0 | rsm.config.storage.gcs.credentials.default | true | only a plugin
            4.4.0 | rsm.config.storage.aws.secret.access.key | ${file:/s:key} | only a plugin
            4.4.0 | reporter.sasl.jaas.config | Login required password="${file:/s:key}"; | only a plugin
            4.99.0 | mirror.fetch.threads | 2 | no data for Kafka 4.99.0
            9.0.0 | num.io.thread | 2 | did you mean num.io.threads?
            """)
    void aKeyOfAPluginOrANewerReleaseIsAcceptedWithAWarning(String release, String key, String value, String warning) {
        ClusterTopology topology = builder(release).property(key, value).build();

        assertThat(topology.nodeProperties(1)).containsEntry(key, value);
        assertThat(topology.check())
                .map(TopologyFinding::describe)
                .anySatisfy(text -> assertThat(text).contains("WARNING", key, warning));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            4.4.0 | num.io.thread | 16 | did you mean num.io.threads?
            4.3.1 | group.streams.assignors | a | has no broker property
            9.0.0 | zookeeper.session.timeout.ms | 1 | has no broker property
            4.4.0 | rsm.config.storage.aws.secret.access.key | hunter2 | use a reference
            4.4.0 | reporter.sasl.jaas.config | Login required username="${env:U}" password="hunter2"; | use a reference
            """)
    void aMistakeOrAPluginsSecretIsRefused(String release, String key, String value, String reason) {
        assertThatThrownBy(builder(release).property(key, value)::build)
                .hasMessageContainingAll(key, reason)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void kafkasOwnKeysAddNoFinding() {
        ClusterTopology topology = builder("3.3.2")
                .property("ssl.key.password", "${file:/s:key}")
                .property("config.providers", "file")
                .build();

        assertThat(topology.check()).isEqualTo(builder("3.3.2").build().check());
    }
}
