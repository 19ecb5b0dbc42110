// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StrimziTest {
    private static final String POOLS = """
            apiVersion: kafka.strimzi.io/v1
            kind: KafkaNodePool
            metadata:
              name: controller
              labels: {strimzi.io/cluster: main}
            spec:
              replicas: 3
              roles: [controller]
              storage: {type: persistent-claim, size: 10Gi}
            ---
            apiVersion: kafka.strimzi.io/v1
            kind: KafkaNodePool
            metadata:
              name: broker
              labels: {strimzi.io/cluster: main}
            spec:
              replicas: 3
              roles: [broker]
              storage:
                type: jbod
                volumes:
                  - {id: 0, type: persistent-claim, size: 100Gi}
            """;
    private static final String KAFKA = """
            ---
            apiVersion: kafka.strimzi.io/v1
            kind: Kafka
            metadata:
              name: main
            spec:
              kafka:
                version: 4.1.0
                listeners:
                  - {name: tls, port: 9093, type: internal, tls: true}
                config:
                  default.replication.factor: 3
                  min.insync.replicas: 2
                  auto.create.topics.enable: false
                rack: {topologyKey: topology.kubernetes.io/zone}
            """;
    private static final String TOPIC = """
            ---
            apiVersion: kafka.strimzi.io/v1
            kind: KafkaTopic
            metadata:
              name: orders
              labels: {strimzi.io/cluster: main}
            spec:
              partitions: 6
              replicas: 3
              config: {min.insync.replicas: 2}
            """;
    private static final EditedFile GOOD = new EditedFile("strimzi.yaml", POOLS + KAFKA + TOPIC);

    @Test
    void nodesComeFromTheirPools() {
        assertThat(GOOD.report().describe()).isEqualTo("6 Kafka nodes, 0 errors, 0 warnings\n");
        assertThat(GOOD.report().nodes()).first().asString().startsWith("main-controller-0 (id unknown, controller)");
    }

    @Test
    void propertiesAndStorageAreLookedAt() {
        assertThat(EditedFile.found("strimzi.yaml").verdicts())
                .containsExactly(
                        "WARNING K15",
                        "WARNING K12",
                        "ERROR K11",
                        "ERROR K13",
                        "ERROR K16",
                        "ERROR K17",
                        "WARNING K08");
        assertThat(GOOD.with("size: 100Gi", "size: 100Gi}\n      - {id: 1, type: ephemeral")
                        .rules())
                .containsExactly(LintRule.K17);
    }

    @Test
    void whatTheOperatorSetsItselfHasNoEffect() {
        assertThat(GOOD.with("      min.insync", "      log.dirs: /data\n      min.insync")
                        .rules())
                .containsExactly(LintRule.K29);
        assertThat(GOOD.with("      min.insync", "      log.retention.hours: 24\n      min.insync")
                        .rules())
                .isEmpty();
    }

    @Test
    void aTopicNeedsAsManyBrokersAsReplicas() {
        EditedFile one = GOOD.with("replicas: 3\n  roles: [broker]", "replicas: 1\n  roles: [broker]");

        assertThat(one.saidBy(LintRule.K32))
                .contains("topic orders requests 3 replicas, but the cluster has 1 broker: it cannot be created");
        assertThat(GOOD.with("config: {min.insync.replicas: 2}", "config: {min.insync.replicas: 3}")
                        .verdicts())
                .containsExactly("ERROR K11");
        assertThat(GOOD.with("  partitions: 6\n  replicas: 3", "  partitions: 6\n  replicas: 1")
                        .verdicts())
                .containsExactly("WARNING K12");
    }

    @Test
    void aTopicAloneIsReadAsFarAsItGoes() {
        EditedFile topic = EditedFile.found("strimzi-topic.yaml");

        assertThat(topic.report().hasErrors()).isFalse();
        assertThat(topic.report().unknown())
                .containsExactly("the number of brokers for topic orders: Kafka \"demo\" is not among the files");
        assertThat(topic.with("replicas: 3", "replicas: 1").verdicts()).containsExactly("WARNING K12");
    }

    @Test
    void halfAClusterIsNamed() {
        assertThat(new EditedFile("kafka.yaml", KAFKA).notRead())
                .singleElement()
                .asString()
                .startsWith("the nodes of Kafka main are defined in KafkaNodePools");
        assertThat(new EditedFile("pools.yaml", POOLS).notRead()).hasSize(2);
    }

    @Test
    void aListenerForOthersIsToBeEncrypted() {
        assertThat(GOOD.with("type: internal, tls: true", "type: loadbalancer, tls: false")
                        .rules())
                .containsExactly(LintRule.K27);
        assertThat(GOOD.with("type: internal, tls: true", "type: internal, tls: false")
                        .rules())
                .isEmpty();
    }
}
