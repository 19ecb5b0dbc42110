// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import static io.quorate.client.ClientAuditTest.map;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The audit promises no more than the settings give. {@link SurvivalIT} compares it with a real producer. */
class SurvivalTest {
    private static final String THREE = "bootstrap.servers=k1:9092,k2:9092,k3:9092;";

    @ParameterizedTest
    @CsvSource({
        "PRODUCER, acks=all, 118 s (limited by delivery.timeout.ms=120000",
        "PRODUCER, retries=3, 240 ms (limited by retries=3",
        "PRODUCER, retries=10, 5 s (limited by retries=10",
        "PRODUCER, retries=4;retry.backoff.ms=5000, 3 s (limited by retries=4",
        "PRODUCER, retries=1000, 118 s (limited by delivery.timeout.ms",
        "PRODUCER, retry.backoff.ms=0, 118 s (limited by delivery.timeout.ms",
        "PRODUCER, retry.backoff.max.ms=30000, 89 s (limited by delivery.timeout.ms",
        "PRODUCER, transactional.id=t;transaction.timeout.ms=20000, 18 s (limited by transaction.timeout.ms",
        "PRODUCER, transactional.id=t;max.block.ms=5000, 3 s (limited by max.block.ms",
        "PRODUCER, transaction.timeout.ms=20000;max.block.ms=5000, 118 s (limited by delivery.timeout.ms",
        "STREAMS, application.id=a;producer.retries=3, 240 ms (limited by retries=3",
        "STREAMS, application.id=a;processing.guarantee=exactly_once_v2, 8 s (limited by transaction.timeout.ms=10000",
        "STREAMS, application.id=a;processing.guarantee=exactly_once_v2;transaction.timeout.ms=30000, 28 s"
    })
    void anOutageIsSurvivedUntilTheFirstLimit(ClientRole role, String config, String limit) {
        Survival survival = survival(role, config);

        assertThat(survival.survives()).anyMatch(line -> line.startsWith("an outage of up to " + limit));
        assertThat(survival.suffers())
                .anyMatch(line -> line.contains("buffer.memory") && line.contains("max.block.ms"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "retries=0",
                "retries=1",
                "retries=100;retry.backoff.ms=0",
                "config.providers=env;retries=${env:RETRIES}"
            })
    void noOutageIsPromisedIfRecordsMayFailAtOnce(String config) {
        Survival survival = survival(ClientRole.PRODUCER, config);

        assertThat(survival.survives()).noneMatch(line -> line.contains("outage"));
        assertThat(survival.suffers()).anyMatch(line -> line.contains("outage") && line.contains("retries"));
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "3, 1"})
    void theLossOfALeaderIsNotSurvivedIfItAloneMayHaveTheRecord(int replicas, int minIsr) {
        Survival survival = onTopic(replicas, minIsr);

        assertThat(survival.survives()).noneMatch(line -> line.startsWith("the loss of a leader"));
        assertThat(survival.suffers()).anyMatch(line -> line.startsWith("the loss of a leader: topic orders"));
    }

    @Test
    void writesStopWithOneBrokerIfEveryReplicaIsNeeded() {
        assertThat(onTopic(2, 2).suffers()).anyMatch(line -> line.contains("writes stop"));
    }

    @Test
    void aConsumerWithoutAGroupIsPromisedNoCommits() {
        assertThat(survival(ClientRole.CONSUMER, "client.id=c").survives()).noneMatch(line -> line.contains("commit"));
    }

    @Test
    void anAdminWithoutTimeForASecondRequestSuffersAHangingBroker() {
        assertThat(survival(ClientRole.ADMIN, "request.timeout.ms=60000").suffers())
                .anyMatch(line -> line.contains("hung broker"));
        assertThat(survival(ClientRole.ADMIN, "client.id=a").suffers()).noneMatch(line -> line.contains("hung broker"));
    }

    private static Survival survival(ClientRole role, String config) {
        return ClientAudit.of(role).audit(map(THREE + config)).survival();
    }

    private static Survival onTopic(int replicas, int minIsr) {
        List<Integer> brokers = IntStream.rangeClosed(1, replicas).boxed().toList();
        ClusterState cluster =
                Clusters.healthy(3, minIsr, Clusters.topic("orders", Clusters.partition(0, brokers, brokers)));
        return ClientAudit.builder(ClientRole.PRODUCER)
                .cluster(cluster)
                .topics(Set.of("orders"))
                .build()
                .audit(map(THREE))
                .survival();
    }
}
