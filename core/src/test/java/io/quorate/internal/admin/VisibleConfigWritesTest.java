// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.time.internal.ManualTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Scripted reads: the client is never asked. */
class VisibleConfigWritesTest {
    private static final String RATE = "leader.replication.throttled.rate";
    private static final String CORDONED = "cordoned.log.dirs";
    private static final Config NOTHING = new Config(List.of());

    private final ManualTime time = ManualTime.startingAt(Instant.EPOCH);

    @RegisterExtension
    final SilentBroker silent = new SilentBroker();

    private final AdminCalls calls = silent.calls();

    @Test
    void aLagWithinTheLimitIsNoWarning() {
        assertThat(await(
                        change(CORDONED, "*", OpType.SET),
                        (broker, millis) -> millis < 9_000 ? NOTHING : dynamic(CORDONED, "*")))
                .isEmpty();
        assertThat(time.now()).isBetween(Instant.ofEpochSecond(9), Instant.ofEpochSecond(10));
    }

    @Test
    void aLaggingBrokerIsAskedLessAndLessOftenAndTheOthersOnce() {
        List<String> asked = new ArrayList<>();

        var warnings = await(change(RATE, "1000", OpType.SET), (broker, _) -> {
            asked.add(broker);
            return broker.equals("1") ? dynamic(RATE, "1000") : NOTHING;
        });

        assertThat(warnings).hasSize(1);
        assertThat(asked).containsOnlyOnce("1").hasSizeLessThan(30);
    }

    @Test
    void aShortLagIsNoticedSoon() {
        assertThat(await(
                        change(RATE, "1000", OpType.SET), (_, millis) -> millis < 50 ? NOTHING : dynamic(RATE, "1000")))
                .isEmpty();
        assertThat(time.now()).isEqualTo(Instant.ofEpochMilli(60));
    }

    @Test
    void aLongerLagNamesTheBrokerAndTheSetting() {
        assertThat(await(
                        change(RATE, "", OpType.DELETE),
                        (broker, millis) -> broker.equals("2") ? dynamic(RATE, "1000") : NOTHING))
                .containsExactly("Broker 2 has not confirmed a config change: after 10 s, expected no value for " + RATE
                        + ", found '1000'. Check that it has applied the change before you start another run, which"
                        + " would otherwise take the outdated value for yours and restore it.");
    }

    @Test
    void aDeniedReadIsAWarningAtOnce() {
        assertThat(await(change(CORDONED, "", OpType.DELETE), (broker, millis) -> {
                    if (broker.equals("1")) {
                        throw new ClusterAuthorizationException("denied");
                    }
                    return NOTHING;
                }))
                .singleElement()
                .asString()
                .startsWith("Broker 1 has not confirmed a config change: could not read " + CORDONED)
                .contains("denied");
        assertThat(time.now()).isEqualTo(Instant.EPOCH);
    }

    @Test
    void aReadThatTimesOutDoesNotEndTheWait() {
        assertThat(await(change(RATE, "1000", OpType.SET), (broker, millis) -> {
                    if (millis == 0) {
                        throw new TimeoutException("no response");
                    }
                    return dynamic(RATE, "1000");
                }))
                .isEmpty();
        assertThat(time.now()).isAfter(Instant.EPOCH);
    }

    /** Brokers 1 and 2 have the change; {@code answers} gets the broker and the milliseconds since the write. */
    private List<String> await(Collection<AlterConfigOp> change, BiFunction<String, Long, Config> answers) {
        var read = new Call<ConfigResource, Config>(
                "DescribeConfigs",
                (batch, timeoutMs) -> broker -> KafkaFuture.completedFuture(broker.name())
                        .thenApply(name -> answers.apply(name, time.now().toEpochMilli())));
        return VisibleConfigWrites.awaitConfirmation(
                Map.of(ConfigCalls.brokerResource(1), change, ConfigCalls.brokerResource(2), change),
                brokers -> calls.read(brokers, read),
                time);
    }

    private static List<AlterConfigOp> change(String key, String value, OpType type) {
        return List.of(new AlterConfigOp(new ConfigEntry(key, value), type));
    }

    private static Config dynamic(String key, String value) {
        return new Config(List.of(new ConfigEntry(
                key,
                value,
                ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG,
                false,
                false,
                List.of(),
                ConfigEntry.ConfigType.STRING,
                "")));
    }
}
