// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Only the variables of a known image show that ZooKeeper servers form no ensemble. */
class ZooKeepersTest {
    private static final String BROKER = """
              kafka-%1$d:
                image: confluentinc/cp-kafka:7.6.1
                environment:
                  KAFKA_BROKER_ID: %1$d
                  KAFKA_ZOOKEEPER_CONNECT: %2$s
                  KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-%1$d:9092
                  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
            """;

    private static EditedFile twoServers(String service) {
        return new EditedFile("compose.yaml", "services:\n  zoo-1: {" + service + "}\n  zoo-2: {" + service + "}\n");
    }

    private static List<String> saidOf(String service) {
        return twoServers(service)
                .and(BROKER.formatted(1, "zoo-1:2181,zoo-2:2181"))
                .saidBy(LintRule.K33);
    }

    @Test
    void knownImagesWithoutTheirVariableAreReported() {
        assertThat(List.of(
                        "image: zookeeper",
                        "image: registry.example.com/library/zookeeper:3.8",
                        "image: mirror.example.com/zookeeper:3.8",
                        "image: mirror.example.com/hub/confluentinc/cp-zookeeper:7.6.1",
                        "image: bitnami/zookeeper:3.8",
                        "image: zookeeper, volumes: ['./data:/data', './jaas.conf:/conf/jaas.conf']"))
                .allSatisfy(service -> assertThat(saidOf(service)).hasSize(1));
    }

    @Test
    void anUnknownImageOrAnOwnConfigurationIsNotJudged() {
        assertThat(List.of(
                        "image: example/zookeeper:1.0",
                        "image: zookeeper, build: .",
                        "image: zookeeper, command: /start.sh",
                        "image: zookeeper, env_file: zookeeper.env",
                        "image: zookeeper, environment: {ZOO_CFG_EXTRA: 'server.1=zoo-1:2888:3888 server.2=zoo-2:2888:3888'}",
                        "image: zookeeper, volumes: ['./zoo.cfg:/conf/zoo.cfg:ro']",
                        "image: zookeeper, volumes: [{type: bind, source: ./settings, target: /conf}]"))
                .allSatisfy(service -> assertThat(saidOf(service)).isEmpty());
    }

    @Test
    void brokersOfDifferentUnknownServersMayBeOneClusterOrTwo() {
        EditedFile apart = twoServers("image: example/zookeeper:1.0")
                .and(BROKER.formatted(1, "zoo-1:2181") + BROKER.formatted(2, "zoo-2:2181"));

        assertThat(apart.rules()).doesNotContain(LintRule.K14);
        assertThat(apart.with("BROKER_ID: 2", "BROKER_ID: 1").rules()).doesNotContain(LintRule.K31);
        assertThat(apart.with("example/zookeeper:1.0", "zookeeper:3.8").rules()).contains(LintRule.K14);
        assertThat(apart.with("zoo-2:2181", "zoo-1:2181").rules()).contains(LintRule.K14);
    }
}
