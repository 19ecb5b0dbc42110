// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.error.RefusedException;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.internal.PortLease;
import io.quorate.topic.Risk;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replaces the authority after a reload as in docs/configs.md, on a release that drops all dynamic configs if it rejects one. */
@Tag("full")
class ReloadedKeystoreIT {
    private static final String KEYSTORE = "ssl.keystore.location";
    private static final String TRUSTSTORE = "ssl.truststore.location";
    private static final String INNER = "listener.name.ssl." + KEYSTORE;
    private static final String OUTER = "listener.name.external." + KEYSTORE;
    private static final String RETENTION = "log.retention.ms";
    private static final String MONTH = "2592000000";
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @Test
    void bothRemediesKeepTheRetentionAndAnUnverifiedListenerIsNamed(@TempDir Path directory) throws Exception {
        Pems pems = new Pems(directory);
        String old = pems.issue("old", "old-node", Pems.LOOPBACK);
        String renewed = pems.issue("new", "new-node", Pems.LOOPBACK);
        String expired = pems.issue("new", "expired", Pems.LOOPBACK + " -startdate -100d -validity 90");
        String both = Files.writeString(
                        directory.resolve("both.pem"),
                        Files.readString(Path.of(pems.trusting("old")))
                                + Files.readString(Path.of(pems.trusting("new"))))
                .toString();
        try (PortLease inner = PortLease.take();
                PortLease outer = PortLease.take();
                TestCluster cluster = TestCluster.builder()
                        .nodes(1)
                        .version("3.9.2")
                        .startTimeout(LIMIT)
                        .property("broker.session.timeout.ms", "9000")
                        .start()) {
            Map<String, String> settings = new HashMap<>(Map.of(KEYSTORE, old, TRUSTSTORE, both));
            settings.putAll(Map.of("ssl.keystore.type", "PEM", "ssl.truststore.type", "PEM"));
            settings.put("inter.broker.listener.name", "SSL");
            settings.put(
                    "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL,EXTERNAL:SSL");
            for (String key : List.of("listeners", "advertised.listeners")) {
                settings.put(
                        key,
                        cluster.properties(1).get(key) + ",SSL://127.0.0.1:" + inner.port() + ",EXTERNAL://127.0.0.1:"
                                + outer.port());
            }
            cluster.stop(1);
            cluster.configure(1, settings, Set.of());
            cluster.start(1);
            try (Quorate quorate = Quorate.connect(client(inner, both))) {
                Upgrades upgrades = Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal());
                ConfigUpdate broker = ConfigUpdate.of(Configs.broker(1));
                apply(quorate, broker.set(RETENTION, MONTH).set(INNER, old).set(OUTER, old));
                assertThatThrownBy(() -> restart(upgrades, Map.of(KEYSTORE, renewed)))
                        .isInstanceOf(RefusedException.class)
                        .hasMessageContainingAll(INNER, OUTER);

                apply(quorate, broker.set(INNER, renewed));
                assertThatThrownBy(() -> restart(upgrades, Map.of(TRUSTSTORE, pems.trusting("old"))))
                        .isInstanceOf(RefusedException.class)
                        .hasMessageContaining(INNER);

                apply(quorate, broker.remove(INNER));
                assertThat(restart(upgrades, Map.of(KEYSTORE, renewed, TRUSTSTORE, pems.trusting("new"), OUTER, old)))
                        .noneMatch(warning -> warning.contains("listener SSL"));
                assertThat(retention(inner, pems.trusting("new"))).isEqualTo(MONTH);
                assertThat(retention(outer, pems.trusting("old"))).isEqualTo(MONTH);

                apply(quorate, broker.remove(OUTER));
                assertThat(restart(upgrades, Map.of(OUTER, expired)))
                        .anyMatch(warning -> warning.contains("Not verified on node 1: the TLS listener EXTERNAL"));
                assertThatThrownBy(() -> retention(outer, both)).hasCauseInstanceOf(SslAuthenticationException.class);
            }
        }
    }

    private static void apply(Quorate quorate, ConfigUpdate update) {
        quorate.configs()
                .apply(quorate.configs().plan(update), Risk.AVAILABILITY)
                .requireSuccess();
    }

    private static List<String> restart(Upgrades upgrades, Map<String, String> settings) {
        UpgradeRequest request = UpgradeRequest.restart()
                .change(ConfigChange.of(settings, Set.of()))
                .policy(new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of()))
                .build();
        return successful(upgrades.start(upgrades.plan(request)).await(LIMIT)).warnings();
    }

    private static String retention(PortLease listener, String trusted) throws Exception {
        try (Admin admin = Admin.create(client(listener, trusted))) {
            return admin.describeConfigs(List.of(Configs.broker(1)))
                    .all()
                    .get()
                    .values()
                    .iterator()
                    .next()
                    .get(RETENTION)
                    .value();
        }
    }

    private static Map<String, Object> client(PortLease listener, String trusted) {
        return Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + listener.port(),
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                TRUSTSTORE,
                trusted);
    }
}
