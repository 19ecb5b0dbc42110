// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ConfigValue;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a plan and a result say about the single listeners. The run uses TOOL, and followers use INNER. */
class ListenerValuesTest {
    private static final String KEYSTORE = "ssl.keystore.location";

    private final SimulatedCluster cluster = Simulation.combined(SimulatedCluster.Weather.CALM);
    private final Simulation simulation = Simulation.of(cluster);

    @BeforeEach
    void listen() {
        runWith(
                "listeners",
                node -> "TOOL://localhost:" + (9000 + node) + ",INNER://:1, outer://:2,PLAIN://:3,QUORUM://:4");
        runWith(
                "listener.security.protocol.map",
                node -> "TOOL:SSL,INNER:SSL,OUTER:SASL_SSL,PLAIN:PLAINTEXT,QUORUM:SSL");
        runWith("inter.broker.listener.name", node -> "INNER");
        runWith("controller.listener.names", node -> "QUORUM");
        runWith(KEYSTORE, node -> "old");
        runWith("ssl.truststore.location", node -> "old");
    }

    private void runWith(String key, IntFunction<String> value) {
        cluster.nodes.forEach((id, node) -> {
            node.files.put(key, value.apply(id));
            node.loaded.put(key, value.apply(id));
        });
    }

    private UpgradePlan plan(Map<String, String> change) {
        Map<Integer, Map<String, List<ConfigValue>>> settings = new HashMap<>();
        cluster.brokerSettings().orElse(Map.of()).forEach((node, broker) -> settings.put(node, broker.values()));
        return UpgradePlanner.targeting(UpgradeRequest.restart()
                        .change(ConfigChange.of(change, Set.of()))
                        .build())
                .plan(UpgradeSurveyBuilder.copyOf(simulation.survey())
                        .brokerSettings(settings)
                        .build());
    }

    @ParameterizedTest
    @CsvSource({
        "true, outer.ssl.keystore.location, old, ssl.keystore.location, fix before you start",
        "true, outer.ssl.keystore.location, own, ssl.keystore.location, check before you start",
        "true, outer.ssl.keystore.location, 7, ssl.keystore.location, ''",
        "false, outer.ssl.keystore.location, old, ssl.keystore.location, check before you start",
        "true, plain.ssl.keystore.location, old, ssl.keystore.location, ''",
        "true, gone.ssl.keystore.location, old, ssl.keystore.location, ''",
        "true, inner.ssl.truststore.location, old, ssl.truststore.location, check before you start",
        "true, inner.ssl.keystore.location, old, ssl.truststore.location, ''",
        "true, inner.ssl.keystore.location, own, ssl.truststore.location, fix before you start",
        "true, quorum.ssl.truststore.location, own, ssl.keystore.location, fix before you start",
        "false, inner.ssl.keystore.location, own, ssl.truststore.location, check before you start",
        "true, outer.ssl.keystore.location, own, ssl.truststore.location, ''",
        "true, inner.ssl.keystore.location, own, queued.max.requests, ''",
        "false, outer.plain.connections.max.reauth.ms, 5, connections.max.reauth.ms, check before you start",
        "false, outer.max.connections, 5, max.connections, ''"
    })
    void aPlanNamesAListenersOwnValueUnlessTheRequestStatesIt(
            boolean isDynamic, String suffix, String value, String key, String verdict) {
        String own = "listener.name." + suffix;
        if (isDynamic) {
            cluster.dynamic.put("1/" + own, value);
        } else {
            cluster.node(1).loaded.put(own, value);
        }

        String text = plan(Map.of(key, "7")).describe();

        if (verdict.isEmpty()) {
            assertThat(text).doesNotContain(own);
        } else {
            assertThat(text)
                    .contains(verdict + ": node 1 has " + (isDynamic ? "the dynamic value " : "") + own + "=" + value);
        }
        assertThat(text.contains("configs FAILED")).isEqualTo(verdict.equals("fix before you start"));
        assertThat(plan(Map.of(key, "7", own, value)).describe()).doesNotContain("configs FAILED", "node 1 has");
    }

    @ParameterizedTest
    @CsvSource({
        "ssl.keystore.location, OUTER QUORUM",
        "listener.name.outer.ssl.keystore.location, OUTER",
        "listener.name.tool.ssl.keystore.location, ''",
        "listener.name.inner.ssl.keystore.location, ''",
        "queued.max.requests, ''"
    })
    void aResultNamesOnlyTheChangedListenersThatNobodyReached(String key, String names) {
        long[] offset = {0};
        cluster.logSize = () -> ++offset[0];
        cluster.highWatermark = () -> ++offset[0];

        assertThat(String.join(
                        " ",
                        warnings(key, "7").stream()
                                .map(text -> text.replaceAll(".*TLS listener (\\w+),.*", "$1"))
                                .toList()))
                .isEqualTo(names);
    }

    @Test
    void withoutWritesReplicationIsVerifiedOnlyOnTheFirstBroker() {
        cluster.logSize = () -> 0;
        cluster.highWatermark = () -> 0;

        assertThat(warnings("listener.name.inner." + KEYSTORE, "new"))
                .singleElement()
                .asString()
                .contains("TLS listener INNER")
                .doesNotContain("2");
    }

    @Test
    void aListenerThatGetsTlsIsNamed() {
        assertThat(warnings("listener.security.protocol.map", "TOOL:SSL,INNER:SSL,OUTER:SSL,PLAIN:SSL,QUORUM:SSL"))
                .anyMatch(text -> text.contains("TLS listener PLAIN"));
    }

    /** Omits the warning that every roll gets here, because the simulated quorum reports no endpoints. {@link LostQuorumTest} covers it. */
    private List<String> warnings(String key, String value) {
        return successful(simulation.start(simulation.restart(key, value))).warnings().stream()
                .filter(text -> !text.contains("the quorum does not report its endpoints"))
                .toList();
    }
}
