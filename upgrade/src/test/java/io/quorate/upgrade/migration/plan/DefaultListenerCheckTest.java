// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Endpoint;
import io.quorate.upgrade.migration.plan.internal.DefaultListenerCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultListenerCheckTest {
    private final Map<String, String> file = new HashMap<>(Map.of(
            "listeners", "LOGIN://b1:9095",
            "listener.security.protocol.map", "LOGIN:SASL_SSL,OPEN:PLAINTEXT,NODES:PLAINTEXT,TLS:SSL",
            "inter.broker.listener.name", "LOGIN"));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            LOGIN://b1:1                          | LOGIN | ''                                              | true
            OPEN://b1:1                           | OPEN  | ''                                              | false
            TLS://b1:1                            | TLS   | ''                                              | false
            TLS://b1:1                            | TLS   | ssl.client.auth=required                        | true
            LOGIN://b1:1,OPEN://B1:2              | LOGIN | ''                                              | false
            LOGIN://b1:1,NODES://b1:2             | NODES | ''                                              | true
            LOGIN://b1:1,NODES://b1:2             | LOGIN | control.plane.listener.name=nodes               | true
            LOGIN://b1:1,NODES://b1:2,OPEN://b1:3 | NODES | ''                                              | false
            LOGIN://b1:1,OPEN://localhost:2       | LOGIN | ''                                              | true
            LOGIN://:1,OPEN://:2                  | LOGIN | advertised.listeners=LOGIN://public:1,OPEN://b1:2 | true
            LOGIN://:1,OPEN://:2                  | LOGIN | advertised.listeners=LOGIN://b1:1               | true
            """)
    void refusesOnlyIfTheClientsOfSomeNetworkMustLogIn(
            String listeners, String interBroker, String setting, boolean isRefused) {
        file.putAll(Map.of("listeners", listeners, "inter.broker.listener.name", interBroker));
        if (!setting.isEmpty()) {
            String[] parts = setting.split("=", 2);
            file.put(parts[0], parts[1]);
        }

        assertThat(finding(requestFor("c1")).isPresent()).isEqualTo(isRefused);
    }

    @Test
    void judgesTheAddressThatEachControllerBinds() {
        assertThat(finding(requestFor("localhost"))).isEmpty();
        assertThat(finding(requestFor("localhost").controllerSetting("listeners", "CONTROLLER://:9093")))
                .isPresent();

        var mixed = MigrationRequest.to(Map.of(11, new Endpoint("localhost", 9093), 12, new Endpoint("c2", 9093)));
        assertThat(finding(mixed).orElseThrow().describe()).contains("broker listener LOGIN", "on controller 12 ");
    }

    @Test
    void aRequestThatDeclaresTheDefaultPassesAndIsAnotherValue() {
        MigrationRequest.Builder declared = requestFor("c1").listener("CONTROLLER", "PLAINTEXT");

        assertThat(finding(declared)).isEmpty();
        assertThat(declared.build()).isNotEqualTo(requestFor("c1").build());
    }

    private static MigrationRequest.Builder requestFor(String host) {
        return MigrationRequest.to(Map.of(11, new Endpoint(host, 9093)));
    }

    private Optional<PreflightFinding> finding(MigrationRequest.Builder request) {
        return new DefaultListenerCheck(Map.of(1, new NodeSettings(file, file.keySet())), request.build()).finding();
    }
}
