// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.deploy.lint.LintRule;
import io.quorate.deploy.lint.ManifestFile;
import io.quorate.deploy.lint.ManifestLint;
import io.quorate.health.HealthStatus;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.testkit.link.internal.Links;
import io.quorate.topology.OpenControllerListener;
import io.quorate.upgrade.lifecycle.ConfigChange;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Isolated;

/** Compares the warning of an open controller listener with what a client without a login can do on a real node. */
@Isolated("reads what the guide prints")
@DisabledOnOs(OS.WINDOWS)
@Timeout(600)
@Tag("full")
class OpenControllerIT extends GrowthFixture {
    private static final String PROTOCOLS = "listener.security.protocol.map";

    private OwnBroker broker;
    private CopySteps steps;

    @Test
    void aPlaintextListenerIsReportedOnceItLeavesLoopbackAndUntilItHasALogin() throws Throwable {
        start();
        assertWarns(false);

        bindTheControllerToAHostName();
        restartByHand();
        assertThat(broker.letsStrangerCreateAcls(1)).isTrue();
        assertWarns(true);

        steps.protectTheControllerListener(1);
        restartByHand();
        assertThat(broker.letsStrangerCreateAcls(1)).isFalse();
        assertWarns(false);
    }

    @Test
    void aTlsListenerIsReportedUntilItRequiresCertificates() throws Throwable {
        start();
        bindTheControllerToAHostName();
        hosts.run("\"${JAVA%java}keytool\" -genkeypair -keyalg EC -keystore node.p12 -storepass made-up"
                + " -dname CN=node -ext san=ip:127.0.0.1");
        Map<String, String> stores = new HashMap<>(store("truststore"));
        stores.putAll(store("keystore"));
        steps.edit(1, ConfigChange.of(stores, Set.of()));
        steps.replace(1, PROTOCOLS, "CONTROLLER:PLAINTEXT", "CONTROLLER:SSL");
        Map<String, String> withoutCertificate = new HashMap<>(store("truststore"));
        withoutCertificate.put("security.protocol", "SSL");
        restartByHand();
        assertThat(broker.letsStrangerCreateAcls(1, withoutCertificate)).isTrue();
        assertWarns(true);

        String line = Guide.of("controller-security").block("properties", "ssl.client.auth");
        steps.edit(1, ConfigChange.of(Hosts.parse(line), Set.of()));
        steps.replace(1, "super.users", "User:ANONYMOUS", "User:CN=node");
        restartByHand();
        assertThat(broker.letsStrangerCreateAcls(1, withoutCertificate)).isFalse();
        assertWarns(false);
    }

    private void start() throws Throwable {
        startCluster(
                () -> {
                    broker = new OwnBroker(OwnBroker.Kind.OPEN_CONTROLLER, hosts, opened(Links.open()), directory);
                    broker.install();
                },
                1);
        steps = new CopySteps(guide, hosts, broker);
    }

    /** Only the node's own JVM knows the name, and resolves it to loopback, so this test opens no port to the network. */
    private void bindTheControllerToAHostName() throws Exception {
        hosts.write(1, "hosts", "127.0.0.1 localhost kafka-1\n");
        hosts.write(1, "kafka.env", "export KAFKA_OPTS=-Djdk.net.hosts.file=hosts\n");
        steps.replace(1, "listeners", "CONTROLLER://127.0.0.1", "CONTROLLER://kafka-1");
    }

    private Map<String, String> store(String name) {
        return Map.of(
                "ssl." + name + ".location",
                directory.resolve("node.p12").toString(),
                "ssl." + name + ".password",
                "made-up");
    }

    private void restartByHand() throws Exception {
        hosts.stop(1);
        hosts.start(1);
        hosts.awaitBrokers(1);
    }

    private void assertWarns(boolean expected) throws Exception {
        DurabilityPlan plan = moves.plan(DurabilityPolicy.builder().build());
        assertThat(plan.describe().contains("controller listener CONTROLLER does not authenticate"))
                .as(plan.describe())
                .isEqualTo(expected);
        assertThat(quorate.topology().check().stream().anyMatch(OpenControllerListener.class::isInstance))
                .isEqualTo(expected);
        String file = Files.readString(hosts.home(1).resolve("server.properties"));
        assertThat(ManifestLint.lint(List.of(new ManifestFile("server.properties", file))).findings().stream()
                        .anyMatch(finding -> finding.rule() == LintRule.K27))
                .isEqualTo(expected);
        assertThat(quorate.health().status()).isEqualTo(HealthStatus.HEALTHY);
    }
}
