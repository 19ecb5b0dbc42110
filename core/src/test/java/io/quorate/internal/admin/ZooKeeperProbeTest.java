// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.admin.SimulatedOutage.Probe;
import java.time.Duration;
import java.util.Set;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.Test;

class ZooKeeperProbeTest {
    private final SimulatedOutage outage = new SimulatedOutage();
    private final ZooKeeperProbe probe = outage.newProbe();
    private final ZooKeeperProbe.Request counterpart = KafkaFuture::completedFuture;

    @Test
    void oneProbeNoticesTheEndOfAShortOutageAtOnce() {
        outage.end = ofMinutes(5);
        assertThat(recovery()).isBetween(ofSeconds(300), ofSeconds(301));
        assertThat(outage.probes).hasSize(1);
        assertThat(probe.explain(new TimeoutException())).isEmpty();
    }

    @Test
    void aLostProbeIsRepeatedAfterHalfAMinuteInEachOutage() {
        outage.idle = ofSeconds(10);
        for (int i = 0; i < 2; i++) {
            outage.end = outage.elapsed().plusSeconds(20);
            assertThat(recovery()).isBetween(ofSeconds(40), ofSeconds(42));
        }
    }

    @Test
    void theIntervalsGrowTenfold() {
        outage.end = Duration.ofHours(9);
        assertThat(recovery()).isLessThan(Duration.ofHours(10));
        assertThat(outage.probes).extracting(sent -> sent.at().toMinutes()).containsExactly(0L, 10L, 25L, 85L, 595L);
    }

    @Test
    void brokersTakeTurns() {
        outage.brokerCount = 3;
        outage.end = ofMinutes(50);
        assertThat(recovery()).isLessThan(ofMinutes(51));
        assertThat(outage.probes).extracting(Probe::broker).containsExactly(1, 2, 3, 1, 2);
    }

    @Test
    void aFrozenBrokerDoesNotKeepTheOtherFromItsNextProbe() {
        outage.brokerCount = 2;
        outage.frozen = broker -> broker.id() == 2;
        outage.end = ofMinutes(11);
        assertThat(recovery()).isLessThan(ofMinutes(12));
    }

    @Test
    void aConnectionThatIsDroppedWithoutNoticeIsGivenUp() {
        outage.dropped = 1;
        outage.end = ofMinutes(1);
        assertThat(recovery()).isBetween(ofMinutes(11), ofMinutes(12));
    }

    @Test
    void aRestartIsNoticedEvenBetweenCalls() {
        outage.idle = ofSeconds(2);
        outage.end = ofSeconds(5);
        outage.stopped = broker -> outage.isPast(ofSeconds(10)) && !outage.isPast(ofSeconds(13));
        probe.holdBackRequests("CreateTopics", counterpart);
        assertThat(probe.allowRequestOrStartProbe()).isFalse();
        outage.sleep(ofSeconds(5));
        assertThat(outage.probes).hasSize(1);
        assertThat(recovery()).isLessThan(ofSeconds(1));
        assertThat(outage.elapsed()).isLessThan(ofSeconds(20));
    }

    @Test
    void aClientWithoutCallsSendsNoFurtherProbe() {
        probe.holdBackRequests("CreateTopics", counterpart);
        assertThat(probe.allowRequestOrStartProbe()).isFalse();
        assertThat(outage.probes).hasSize(1);
        assertThat(probe.explain(new TimeoutException()).orElseThrow())
                .hasMessageContainingAll("ZooKeeper is probably down", "a later probe");
    }

    @Test
    void aNewTopicEndsTheWait() {
        outage.topics = () -> outage.isPast(ofMinutes(40)) ? Set.of("remedy") : Set.of();
        assertThat(recovery()).isBetween(ofMinutes(40), ofMinutes(40).plusSeconds(2));
    }

    @Test
    void aPreferredReadThatFailsProvesNothing() {
        ZooKeeperProbe.Request read = client -> KafkaFuture.allOf();
        probe.preferAsProbe(read);
        outage.meanwhile =
                () -> outage.probes.getFirst().response().completeExceptionally(new UnknownTopicOrPartitionException());
        probe.holdBackRequests("CreateTopics", counterpart);
        assertThat(probe.allowRequestOrStartProbe()).isFalse();
        assertThat(probe.allowRequestOrStartProbe()).isFalse();
        assertThat(outage.probes).extracting(Probe::request).containsExactly(read, counterpart);
    }

    /** How long a client that calls all the time is held back. */
    private Duration recovery() {
        Duration start = outage.elapsed();
        outage.meanwhile = probe::allowRequestOrStartProbe;
        probe.holdBackRequests("CreateTopics", counterpart);
        while (!probe.allowRequestOrStartProbe()) {
            assertThat(outage.probes).hasSizeLessThan(8);
        }
        return outage.elapsed().minus(start);
    }
}
