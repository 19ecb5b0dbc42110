// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.cluster.Endpoint;
import io.quorate.internal.context.FeatureContext;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.upgrade.internal.run.AdminGateway;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class MutualTlsControllerIT {
    @Test
    void itsNameIsCheckedWithoutAFailedAuthentication(@TempDir Path directory) throws Exception {
        Pems pems = new Pems(directory);
        try (TestCluster cluster = TestCluster.builder()
                .nodes(1)
                .property("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL")
                .property("ssl.client.auth", "required")
                .property("ssl.keystore.type", "PEM")
                .property("ssl.keystore.location", pems.issue("ours", "valid", Pems.LOOPBACK))
                .property("ssl.truststore.type", "PEM")
                .property("ssl.truststore.location", pems.trusting("ours"))
                .start()) {
            var gateway = new AdminGateway(
                    FeatureContext.withDefaults(cluster.admin()),
                    Quorate.using(cluster.admin()),
                    new TestClusterLifecycle(cluster),
                    Optional.empty());
            int port = cluster.node(1).controllerEndpoint().orElseThrow().port();

            assertThat(List.of("127.0.0.1", "localhost"))
                    .map(host -> gateway.certificate(new Endpoint(host, port))
                            .orElseThrow()
                            .namesHost())
                    .containsExactly(true, false);

            cluster.stop(1);
            assertThat(Files.readString(cluster.node(1).logFile()))
                    .contains("INFO")
                    .doesNotContain("Failed authentication");
        }
    }
}
