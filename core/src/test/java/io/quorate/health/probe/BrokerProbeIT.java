// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.CreationPreview;
import io.quorate.observe.ClusterConditions;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two brokers of which one hangs, comes back, and dies. */
@Tag("full")
class BrokerProbeIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(TestCluster.builder()
            .layout(Layout.SEPARATE)
            .brokers(2)
            .controllers(1)
            .property("broker.session.timeout.ms", "5000")
            .property("auto.leader.rebalance.enable", "false"));

    private final TestCluster cluster = KAFKA.cluster();

    @Test
    void tellsABrokerThatHangsFromOneThatLeadsNothingAndSeesItReturn() throws Exception {
        try (Live live = new Live(cluster);
                BrokerProbe patient = BrokerProbe.builder(cluster.clientConfig())
                        .timeout(Duration.ofSeconds(30))
                        .build();
                BrokerProbe probe = BrokerProbe.builder(cluster.clientConfig())
                        .timeout(Duration.ofSeconds(1))
                        .build()) {
            // Who is asked must know of both, or one gets no partition.
            live.awaitEverywhere(ClusterConditions.brokersOnline(Set.of(1, 2)));
            assertThat(patient.run().describe()).contains("Call prepareTopic() once");

            assertThat(patient.prepareTopic()).startsWith("Created topic quorate-probe");
            ProbeReport first = patient.run();
            assertThat(answered(first, 1) && answered(first, 2))
                    .as(first.describe())
                    .isTrue();
            ProbeReport well = until(probe, report -> answered(report, 1) && answered(report, 2));
            BrokerAnswer.Answered answer =
                    (BrokerAnswer.Answered) well.answer(1).orElseThrow();
            assertThat(answer.written()).isGreaterThan(Duration.ZERO);
            assertThat(answer.endToEnd()).isGreaterThan(Duration.ZERO);
            assertThat(patient.prepareTopic()).startsWith("Topic quorate-probe has a partition for each");

            // Registered for as long as its session lasts, and silent: only the probe sees it.
            cluster.pause(2);
            until(probe, report -> failed(report, 2));
            until(probe, report -> answered(report, 1) && report.answer(2).isEmpty());

            cluster.resume(2);
            ProbeReport follower = until(
                    probe,
                    report -> report.answer(2)
                            .filter(BrokerAnswer.LeadsNothing.class::isInstance)
                            .isPresent());
            assertThat(follower.describe())
                    .contains("broker 2 was not probed: quorate-probe-1 is currently led by broker 1");

            leadBack(live, new TopicPartition("quorate-probe", 1));
            until(probe, report -> answered(report, 1) && answered(report, 2));
        }
    }

    @Test
    void aPrincipalThatCannotReadLogDirsLearnsOfACordonFromTheController() throws Exception {
        Admin admin = cluster.admin();
        Admin withoutLogDirs = (Admin) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Admin.class}, (_, method, arguments) -> {
                    if (method.getName().equals("describeLogDirs")) {
                        throw new ClusterAuthorizationException("no DESCRIBE on the cluster");
                    }
                    return method.invoke(admin, arguments);
                });
        try (Live live = new Live(cluster)) {
            live.awaitEverywhere(ClusterConditions.brokersOnline(Set.of(1, 2)));
            changeCordonOfBrokerTwo(admin, AlterConfigOp.OpType.SET);
            try {
                assertThat(new ProbeTopic("beside-a-cordon", Live.LONG_ENOUGH).prepare(withoutLogDirs))
                        .contains("each of the brokers [1]", "no new replica on broker 2");
            } finally {
                changeCordonOfBrokerTwo(admin, AlterConfigOp.OpType.DELETE);
            }
        }
    }

    /** Also waits until the broker's heartbeat has told the controller. */
    private static void changeCordonOfBrokerTwo(Admin admin, AlterConfigOp.OpType change) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, "2"),
                        List.of(new AlterConfigOp(new ConfigEntry("cordoned.log.dirs", "*"), change))))
                .all()
                .get();
        Live.until(
                () -> CreationPreview.refusesBroker(new AdminCalls(admin, Live.LONG_ENOUGH), "absent", 2),
                Optional.of(change == AlterConfigOp.OpType.SET)::equals);
    }

    /**
     * It answers before it is back in the ISR, and an election asked for until then would change nothing. Until it has heard
     * of its loss, it tells that it leads and that the ISR is full.
     */
    private static void leadBack(Live live, TopicPartition partition) throws Exception {
        live.awaitEverywhere(ClusterConditions.everyIsrFull(partition.topic()::equals)
                .and(state -> state.topic(partition.topic())
                                .filter(topic -> topic.leader(partition.partition()) == 1)
                                .isPresent()
                        ? List.of()
                        : List.of("1 is not said to lead " + partition)));
        live.admin()
                .electLeaders(ElectionType.PREFERRED, Set.of(partition))
                .all()
                .get(30, TimeUnit.SECONDS);
    }

    private static boolean failed(ProbeReport report, int nodeId) {
        return report.answer(nodeId)
                .filter(BrokerAnswer.Failed.class::isInstance)
                .isPresent();
    }

    private static boolean answered(ProbeReport report, int nodeId) {
        return report.answer(nodeId)
                .filter(BrokerAnswer.Answered.class::isInstance)
                .isPresent();
    }

    private static ProbeReport until(BrokerProbe probe, Predicate<ProbeReport> wanted) {
        return Live.until(probe::run, wanted);
    }
}
