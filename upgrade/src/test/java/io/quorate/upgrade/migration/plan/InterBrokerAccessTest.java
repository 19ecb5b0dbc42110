// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Endpoint;
import io.quorate.upgrade.migration.plan.internal.InterBrokerAccess;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InterBrokerAccessTest {
    private static final String MECHANISM = "sasl.mechanism.inter.broker.protocol";
    private static final String OWN = "listener.name.internal.";

    private final Map<String, String> broker = new HashMap<>(Map.of("inter.broker.listener.name", "INTERNAL"));
    private final MigrationRequest.Builder request = MigrationRequest.to(Map.of(11, new Endpoint("c1", 9093)));

    @Test
    void theSecurityOfOtherListenersIsNotNeeded() {
        broker.putAll(Map.of(MECHANISM, "PLAIN", "ssl.client.auth", "required"));
        assertMissing("PLAINTEXT", List.of(), List.of());
    }

    @Test
    void theMechanismIsCertainAndTheLoginMayBeInAJaasFile() {
        broker.put(MECHANISM, "PLAIN");
        List<String> login = List.of(OWN + "plain.sasl.jaas.config");
        assertMissing("SASL_PLAINTEXT", List.of(MECHANISM, OWN + "sasl.enabled.mechanisms"), login);
        request.controllerSetting(MECHANISM, "PLAIN").controllerSetting("sasl.enabled.mechanisms", "GSSAPI, PLAIN");
        assertMissing("SASL_PLAINTEXT", List.of(), login);
        request.controllerSetting(login.getFirst(), "x");
        assertMissing("SASL_PLAINTEXT", List.of(), List.of());
        broker.putAll(Map.of(MECHANISM, "SCRAM-SHA-256", OWN + "sasl.enabled.mechanisms", "SCRAM-SHA-256,PLAIN"));
        assertMissing("SASL_PLAINTEXT", List.of(), List.of());
    }

    @Test
    void kerberosAndAClientAuthThatKafkaIgnoresBlockNothing() {
        broker.putAll(Map.of("sasl.kerberos.service.name", "kafka", "ssl.client.auth", "required"));
        assertMissing(
                "SASL_SSL",
                List.of(),
                List.of(
                        OWN + "gssapi.sasl.jaas.config",
                        "sasl.kerberos.service.name",
                        OWN + "ssl.truststore.location"));
    }

    @Test
    void aRequiredKeyStoreIsCertainAndTheJvmMayTrustTheBrokers() {
        broker.put("ssl.client.auth", "required");
        request.controllerSetting("listener.name.controller.ssl.keystore.location", "/of/another/listener");
        assertMissing("SSL", List.of(OWN + "ssl.keystore.location"), List.of(OWN + "ssl.truststore.location"));
        request.controllerSetting("ssl.keystore.key", "x").controllerSetting(OWN + "ssl.truststore.location", "x");
        assertMissing("SSL", List.of(), List.of());
    }

    private void assertMissing(String protocol, List<String> certain, List<String> likely) {
        broker.put("listener.security.protocol.map", "OUTSIDE:SASL_SSL,INTERNAL:" + protocol);
        var brokers = Map.of(1, new NodeSettings(broker, broker.keySet()));
        InterBrokerAccess access = new InterBrokerAccess(
                brokers,
                new MigrationSettings(request.build(), brokers).controller(11).set());
        assertThat(access.certainlyMissing()).map(text -> text.split(":", 2)[0]).isEqualTo(certain);
        assertThat(access.likelyMissing()).map(text -> text.split(":", 2)[0]).isEqualTo(likely);
    }
}
