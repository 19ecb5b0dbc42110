// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ZooKeeperGuardTest {
    private final SimulatedOutage outage = new SimulatedOutage();
    private final ZooKeeperProbe probe = outage.newProbe();
    private final ZooKeeperGuard guard = new ZooKeeperGuard(new Connection(), probe, outage);
    private final List<Long> sentAtSecond = new ArrayList<>();
    private Optional<KafkaException> rejection = Optional.empty();
    private boolean usesZooKeeper = true;

    @Test
    void aSoundClusterGetsOneRequestAndNoProbe() {
        outage.end = Duration.ZERO;
        assertThat(write()).isEmpty();
        assertThat(sentAtSecond).containsExactly(0L);
        assertThat(outage.probes).isEmpty();
    }

    @Test
    void aRequestIsResentOnlyAfterTheProbeHasAResponse() {
        outage.end = ofSeconds(42);
        assertThat(write()).isEmpty();
        assertThat(sentAtSecond).containsExactly(0L, 42L);
    }

    @Test
    void nothingIsSentAfterTheTimeout() {
        outage.end = ofSeconds(61);
        assertThat(write().get("orders")).isInstanceOf(TimeoutException.class);
        assertThat(sentAtSecond).containsExactly(0L);
    }

    @Test
    void laterCallsAreHeldBackUntilTheClusterUsesKRaft() {
        assertThat(write()).hasSize(1);
        assertThat(write()).hasSize(1);
        assertThat(sentAtSecond).hasSize(1);
        usesZooKeeper = false;
        outage.end = Duration.ZERO;
        assertThat(write()).isEmpty();
        assertThat(probe.allowRequestOrStartProbe()).isTrue();
    }

    static List<KafkaException> conflicts() {
        return List.of(
                new TopicExistsException("created"),
                new InvalidPartitionsException("grown"),
                new UnknownTopicIdException("deleted"),
                new UnknownTopicOrPartitionException("deleted"),
                new ResourceNotFoundException("no such user"));
    }

    @ParameterizedTest
    @MethodSource("conflicts")
    void aLateWriteSucceedsOnceTheBrokersShowIt(KafkaException conflict) {
        outage.end = ofSeconds(7);
        rejection = Optional.of(conflict);
        assertThat(writeAndRead(Recheck.NOT_APPLIED, Recheck.APPLIED)).isEmpty();
        assertThat(sentAtSecond).containsExactly(0L, 7L);
    }

    @Test
    void aConflictAtTheFirstRequestIsNeverOurs() {
        outage.end = Duration.ZERO;
        rejection = Optional.of(new TopicExistsException("earlier"));
        assertThat(writeAndRead(Recheck.APPLIED)).containsValue(rejection.get());
    }

    @Test
    void aConflictStaysIfTheReadShowsAnotherChange() {
        outage.end = ofSeconds(7);
        rejection = Optional.of(new TopicExistsException("theirs"));
        assertThat(writeAndRead(Recheck.UNKNOWN).get("orders"))
                .isInstanceOf(TopicExistsException.class)
                .hasMessage("theirs");
    }

    @Test
    void aWriteThatOutlastsItsCallIsAlsoAwaited() {
        outage.end = ofSeconds(61);
        rejection = Optional.of(new TopicExistsException("created"));
        assertThat(writeAndRead(Recheck.NOT_APPLIED, Recheck.NOT_APPLIED, Recheck.APPLIED))
                .isEmpty();
    }

    private Map<String, KafkaException> writeAndRead(Recheck... reads) {
        var next = List.of(reads).iterator();
        return AdminCalls.writeAndRecheck(List.of("orders"), keys -> write(), keys -> key -> next.next());
    }

    private Map<String, KafkaException> write() {
        var call = Call.withoutKeys("CreateTopics", this::respond)
                .writesZooKeeper(key -> true, (client, keys) -> KafkaFuture.completedFuture(""));
        Throwable error =
                catchThrowable(guard.send(call, List.of("orders"), ofMinutes(1)).getFirst()::get);
        return error == null ? Map.of() : Map.of("orders", (KafkaException) Objects.requireNonNull(error.getCause()));
    }

    private KafkaFuture<Void> respond(int timeoutMs) {
        sentAtSecond.add(outage.elapsed().toSeconds());
        return KafkaFuture.allOf(KafkaFuture.completedFuture("").thenApply(value -> {
            if (!outage.isPast(outage.end)) {
                outage.sleep(Duration.ofMillis(timeoutMs));
                throw new TimeoutException("no response");
            }
            if (rejection.isPresent()) {
                throw rejection.get();
            }
            return value;
        }));
    }

    private final class Connection implements ZooKeeperGuard.Connection {
        @Override
        public Duration requestTimeout() {
            return ofSeconds(5);
        }

        @Override
        public boolean mayUseZooKeeper(Duration limit) {
            return usesZooKeeper;
        }

        @Override
        public <K, V> List<KafkaFuture<V>> send(Call<K, V> call, List<K> keys, Duration timeout) {
            return call.send(keys, timeout);
        }
    }
}
