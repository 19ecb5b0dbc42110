// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenControllerListenersTest {
    private static final String BROKER_ONLY = "listeners=CLIENT://:9092";
    private static final String TLS_CONTROLLER = "listener.security.protocol.map=CLIENT:SASL_SSL,CONTROLLER:SSL";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | ssl.client.auth=required
            true  | listeners=CLIENT://:9092,CONTROLLER://kafka-1:9093
            true  | listeners=CLIENT://:9092,CONTROLLER://[::]:9093
            true  | listeners=client://:9092, controller://0.0.0.0:9093
            false | listeners=CLIENT://:9092,CONTROLLER://localhost:9093
            false | listeners=CLIENT://:9092,CONTROLLER://127.0.1.1:9093
            false | listeners=CLIENT://:9092,CONTROLLER://[::1]:9093
            false | listeners=CLIENT://:9092,CONTROLLER://${env:HOST}:9093
            false | listeners=${env:LISTENERS}
            false | listener.security.protocol.map=${env:PROTOCOLS}
            false | listener.security.protocol.map=CLIENT:SASL_SSL,CONTROLLER:SASL_PLAINTEXT
            false | listener.security.protocol.map=CLIENT:PLAINTEXT,CONTROLLER:PLAINTEXT
            false | listener.security.protocol.map=CLIENT:SSL,CONTROLLER:PLAINTEXT
            true  | listener.security.protocol.map=CLIENT:SSL,CONTROLLER:PLAINTEXT & ssl.client.auth=required
            true  | listener.security.protocol.map=client:sasl_ssl,controller:plaintext
            false | listeners=CLIENT://:9092,OTHER://:9094,CONTROLLER://:9093 & listener.security.protocol.map=CLIENT:SASL_SSL,OTHER:PLAINTEXT,CONTROLLER:PLAINTEXT
            """)
    void aPlaintextListenerIsOpenIfOnlyItLetsStrangersIn(boolean isOpen, String edits) {
        assertThat(OpenControllerListeners.find(List.of(node(edits.split(" & ", -1)))))
                .hasSize(isOpen ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | node.id=1
            true  | ssl.client.auth=requested
            false | ssl.client.auth=required
            false | ssl.client.auth=${env:AUTH}
            false | listener.name.controller.ssl.client.auth=required
            true  | ssl.client.auth=required & listener.name.controller.ssl.client.auth=none
            """)
    void aTlsListenerIsOpenUnlessItRequiresCertificates(boolean isOpen, String edits) {
        assertThat(OpenControllerListeners.find(List.of(node((TLS_CONTROLLER + " & " + edits).split(" & ", -1)))))
                .hasSize(isOpen ? 1 : 0);
    }

    @Test
    void aBrokerRevealsAPlaintextListenerOfControllersOnOtherHosts() {
        String voters = "controller.quorum.voters=1@controller-1:9093";

        assertThat(OpenControllerListeners.find(List.of(node(BROKER_ONLY, voters))))
                .containsExactly("CONTROLLER");
        assertThat(OpenControllerListeners.find(
                        List.of(node(BROKER_ONLY, "controller.quorum.bootstrap.servers=[::1]:9093"))))
                .isEmpty();
        assertThat(OpenControllerListeners.find(List.of(node(BROKER_ONLY, voters, TLS_CONTROLLER))))
                .isEmpty();
    }

    @Test
    void aDedicatedControllerIsJudgedOnlyTogetherWithABroker() {
        Map<String, String> controller = node("listeners=CONTROLLER://:9093", TLS_CONTROLLER);

        assertThat(OpenControllerListeners.find(List.of(controller))).isEmpty();
        assertThat(OpenControllerListeners.find(List.of(controller, node(BROKER_ONLY, TLS_CONTROLLER))))
                .containsExactly("CONTROLLER");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | CONTROLLER | CONTROLLER://:9093
            false | CONTROLLER | CONTROLLER://localhost:9093
            false | SASL_SSL   | SASL_SSL://:9093
            false | CONTROLLER | CONTROLLER://:9093,${env:MORE}
            """)
    void aControllerWithoutAProtocolMapHasKafkasDefault(boolean isOpen, String name, String listeners) {
        Map<String, String> controller = Map.of("listeners", listeners, "controller.listener.names", name);

        assertThat(OpenControllerListeners.find(List.of(controller, node(BROKER_ONLY))))
                .hasSize(isOpen ? 1 : 0);
    }

    private static Map<String, String> node(String... edits) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "listeners", "CLIENT://:9092,CONTROLLER://:9093",
                "controller.listener.names", "CONTROLLER",
                "listener.security.protocol.map", "CLIENT:SASL_SSL,CONTROLLER:PLAINTEXT"));
        for (String edit : edits) {
            String[] keyAndValue = edit.split("=", 2);
            settings.put(keyAndValue[0], keyAndValue[1]);
        }
        return settings;
    }
}
