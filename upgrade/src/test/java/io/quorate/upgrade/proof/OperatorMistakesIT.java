// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.FileUpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mistakes on a real node, judged by its process, its file and a plain {@code Admin}. */
@Tag("full")
class OperatorMistakesIT {
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final String SELECTOR = "replica.selector.class";
    private static final String CLASS = "org.apache.kafka.common.replica.RackAwareReplicaSelector";
    private static final String SECRET = "made-up-for-this-test";

    @Test
    void aTypoAnUnreadFileASlowStopAndAPasswordDoNoHarm() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .nodes(1)
                .property("num.io.threads", "3")
                .startTimeout(Duration.ofMinutes(2))
                .start()) {
            Path journal = cluster.directory().resolve("journal");
            List<String> events = new CopyOnWriteArrayList<>();
            AtomicBoolean editsAnotherFile = new AtomicBoolean();
            Upgrades upgrades = Upgrades.of(
                            Quorate.using(cluster.admin()),
                            withoutCopies(new TestClusterLifecycle(cluster), editsAnotherFile),
                            FileUpgradeJournal.in(journal))
                    .listener(event -> events.add(event.describe()));
            Map<String, String> before = cluster.properties(1);

            UpgradeResult typo = upgrades.start(plan(upgrades, Map.of(SELECTOR, CLASS + "x", "num.io.threads", "5")))
                    .await(LIMIT);

            assertThat(typo.describe()).contains("BLOCKED", CLASS + "x", "with its previous settings again");
            assertThat(cluster.properties(1)).isEqualTo(before);
            assertThat(upgrades.status().orElseThrow().isFinished()).isFalse();

            // Kafka parses the last three into other text than they have here.
            UpgradePlan corrected = plan(
                    upgrades,
                    Map.of(
                            SELECTOR,
                            CLASS,
                            "ssl.keystore.password",
                            SECRET,
                            "log.cleanup.policy",
                            "compact, delete",
                            "log.cleaner.min.cleanable.ratio",
                            ".50",
                            "listener.name.other.ssl.client.auth",
                            "NONE"));
            editsAnotherFile.set(true);
            assertThat(upgrades.start(corrected).await(LIMIT).describe())
                    .contains("BLOCKED", SELECTOR + " not set, expected", "ssl.keystore.password not set");

            editsAnotherFile.set(false);
            UpgradeResult slow = upgrades.coordinatorBuilder()
                    .stopTimeout(Duration.ofMillis(1))
                    .build()
                    .start(corrected)
                    .await(LIMIT);

            assertThat(successful(slow).warnings()).anyMatch(warning -> warning.contains("not confirmed in time"));
            assertThat(slow.warnings())
                    .filteredOn(warning -> warning.startsWith("Not verified"))
                    .singleElement()
                    .asString()
                    .contains("ssl.keystore.password");
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
            assertThat(cluster.admin()
                            .describeConfigs(List.of(broker))
                            .all()
                            .get(1, TimeUnit.MINUTES)
                            .values()
                            .iterator()
                            .next()
                            .get(SELECTOR)
                            .value())
                    .isEqualTo(CLASS);
            assertThat(cluster.properties(1)).containsEntry("ssl.keystore.password", SECRET);
            assertThat(events
                            + corrected.describe()
                            + Files.readString(
                                    journal.resolve(cluster.clusterId()).resolve("upgrade.journal")))
                    .doesNotContain(SECRET);
            assertThat(upgrades.abandon("nothing is unfinished")).isEmpty();

            Upgrades refusing = Upgrades.of(
                    Quorate.using(cluster.admin()),
                    refusingChanges(new TestClusterLifecycle(cluster)),
                    FileUpgradeJournal.in(journal));
            assertThat(plan(refusing, Map.of("num.io.threads", "6")).preflight().blocking())
                    .singleElement()
                    .asString()
                    .contains("cannot write {1=", "num.io.threads");
        }
    }

    private static UpgradePlan plan(Upgrades upgrades, Map<String, String> settings) {
        return upgrades.plan(UpgradeRequest.restart()
                .policy(new RestartPolicy(
                        RestartPolicy.DEFAULT.level(), 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of()))
                .change(ConfigChange.of(settings, Set.of()))
                .build());
    }

    private static BrokerLifecycle refusingChanges(BrokerLifecycle real) {
        return (BrokerLifecycle) Proxy.newProxyInstance(
                BrokerLifecycle.class.getClassLoader(),
                new Class<?>[] {BrokerLifecycle.class},
                (proxy, method, arguments) -> method.getName().equals("changeObstacles")
                        ? List.of("cannot write " + arguments[0])
                        : method.invoke(real, arguments));
    }

    /** Like a lifecycle that was written before settings were reverted. */
    private static BrokerLifecycle withoutCopies(BrokerLifecycle real, AtomicBoolean editsAnotherFile) {
        return (BrokerLifecycle) Proxy.newProxyInstance(
                BrokerLifecycle.class.getClassLoader(),
                new Class<?>[] {BrokerLifecycle.class},
                (proxy, method, arguments) -> {
                    if (editsAnotherFile.get() && method.getName().equals("applyConfig")) {
                        return null;
                    }
                    try {
                        return method.getName().endsWith("Settings")
                                ? InvocationHandler.invokeDefault(proxy, method, arguments)
                                : method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
