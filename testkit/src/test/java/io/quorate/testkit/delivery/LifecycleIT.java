// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.KafkaTest;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Deployments, sends that hang, and applications that give up, each with the few faults that show it. */
@Tag("full")
@Timeout(600)
@KafkaTest(
        nodes = 1,
        properties = {
            "group.streams.min.session.timeout.ms=6000",
            "group.streams.session.timeout.ms=6000",
            "group.streams.min.heartbeat.interval.ms=1000",
            "group.streams.heartbeat.interval.ms=1000"
        })
class LifecycleIT {
    private final TestCluster cluster;
    private final Path files;

    LifecycleIT(TestCluster cluster, @TempDir Path files) {
        this.cluster = cluster;
        this.files = files;
    }

    @Test
    void aCommitAtShutdownLosesItemsAndNoSecondInstanceStartsUnlessItIsAllowed() throws Exception {
        List<DeliveryReport> reports = run(
                check(Lifecycles.CommitAtShutdown.class, "term-bug")
                        .missingTimeout(Duration.ZERO)
                        .faults(DeliveryFault.REDEPLOY_APPLICATION),
                check(Lifecycles.CommitAtShutdown.class, "term-twin"));

        assertThatThrownBy(reports.get(0)::assertAtLeastOnce).hasMessageContaining("lost during REDEPLOY_APPLICATION");
        assertThat(reports.get(1).assertExactlyOnce().assertOrderedByKey().describe())
                .contains("ended on SIGTERM", "a second instance (use allowSecondInstance");
        assertThat(files.resolve("term-twin")).isEmptyFile();
        String notTested = reports.get(1).describe().lines().toList().get(1);
        assertThat(EnumSet.complementOf(EnumSet.of(DeliveryFault.REDEPLOY_APPLICATION)))
                .allSatisfy(fault -> assertThat(notTested).containsOnlyOnce(fault.name()));
    }

    @Test
    void aQueueThatIsClearedInARebalanceLosesItems() throws Exception {
        List<DeliveryReport> reports = run(
                check(Lifecycles.ClearOnRevocation.class, "revoked-bug")
                        .missingTimeout(Duration.ZERO)
                        .allowSecondInstance()
                        .faults(DeliveryFault.REDEPLOY_APPLICATION),
                check(Lifecycles.ClearOnRevocation.class, "revoked-twin").allowSecondInstance());

        assertThatThrownBy(reports.get(0)::assertAtLeastOnce).hasMessageContaining("lost during REDEPLOY_APPLICATION");
        assertThat(reports.get(1).assertAtLeastOnce().assertOrderedByKey().describe())
                .contains("a second instance took partitions");
    }

    @Test
    void anInstanceThatStopsForGoodInARebalanceFails() throws Exception {
        assertThatThrownBy(check(Lifecycles.PauseOnRevocation.class, "paused-bug")
                        .allowSecondInstance()
                        .faults(DeliveryFault.REDEPLOY_APPLICATION)
                        .timeout(Duration.ofSeconds(30))::run)
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("stalled in the rebalance", "raise timeout", "log is kept in");
    }

    @Test
    void aSlowRebalanceOrAStandbyInstanceIsNoFailure() throws Exception {
        List<DeliveryReport> reports = run(
                check(Lifecycles.PauseOnRevocation.class, "paused-twin")
                        .allowSecondInstance()
                        .faults(DeliveryFault.REDEPLOY_APPLICATION),
                check(Lifecycles.Standby.class, "standby-twin").allowSecondInstance());

        assertThat(reports)
                .allSatisfy(report -> assertThat(report.assertAtLeastOnce().describe())
                        .contains("a second instance took partitions"));
    }

    @Test
    void anItemThatWaitsForItsRetryIsNotLost() throws Exception {
        DeliveryReport report = check(Lifecycles.LateRetry.class, "retry-twin")
                .faults(DeliveryFault.FAILED_SENDS)
                .run();

        assertThat(report.assertAtLeastOnce().reordered()).isNotEmpty();
    }

    @Test
    void aLockedFileOrAFixedTransactionalIdIsNoFailure() throws Exception {
        List<DeliveryReport> reports = run(
                check(Processors.RandomGroup.class, "fenced-twin")
                        .allowSecondInstance()
                        .faults(DeliveryFault.REDEPLOY_APPLICATION),
                check(Lifecycles.CommitAtShutdown.class, "locked-twin").allowSecondInstance());

        reports.forEach(report -> report.assertExactlyOnce().assertOrderedByKey());
        assertThat(reports.get(1).describe()).contains("a second instance (it exited with code 1", "ended on SIGTERM");
        assertThat(files.resolve("locked-twin")).hasContent("locked");
    }

    @Test
    void aStaticMemberThatIsFencedIsNoRebalance() throws Exception {
        DeliveryReport report = check(Lifecycles.StaticMember.class, "static-twin")
                .allowSecondInstance()
                .faults(DeliveryFault.REDEPLOY_APPLICATION)
                .run();

        assertThat(report.assertAtLeastOnce().describe())
                .contains("no group had members of both")
                .doesNotContain("took partitions");
    }

    @Test
    void aStreamsGroupLosesItsCommitsAndGetsASecondInstance() throws Exception {
        createTopic("streamed", 4);
        createTopic("streamed-out", 2);

        DeliveryReport report = quick().application(TestApplication.of(Lifecycles.StreamsProtocol.class)
                        .args("streamed", files + "/${quorate.instance}"))
                .allowSecondInstance()
                .inputTopic("streamed", item -> "" + item.id())
                .outputTopic("streamed-out", ConsumerRecord::value)
                .faults(DeliveryFault.LOST_COMMIT, DeliveryFault.REDEPLOY_APPLICATION)
                .run();

        assertThatThrownBy(report.assertAtLeastOnce()::assertExactlyOnce)
                .hasMessageContainingAll("duplicated during LOST_COMMIT", "a second instance took partitions");
    }

    @Test
    void aCommitWhileSendsHangLosesItems() throws Exception {
        List<DeliveryReport> reports = run(
                check(Lifecycles.CommitWithoutFlush.class, "hang-bug")
                        .missingTimeout(Duration.ZERO)
                        .faults(DeliveryFault.CRASH_WHILE_SENDS_HANG),
                check(Lifecycles.CommitWithoutFlush.class, "hang-twin"));

        assertThatThrownBy(reports.get(0)::assertAtLeastOnce)
                .hasMessageContaining("lost during CRASH_WHILE_SENDS_HANG");
        assertThat(reports.get(1).assertAtLeastOnce().describe()).doesNotContain("a crash while sends hang");
    }

    @Test
    void aLossAfterARejectedSendIsNotBlamedOnOneCause() throws Exception {
        DeliveryReport report = check(Lifecycles.MarkBeforeSend.class, "marked-bug")
                .missingTimeout(Duration.ZERO)
                .faults(DeliveryFault.FAILED_SENDS)
                .run();

        assertThatThrownBy(report::assertAtLeastOnce)
                .hasMessageContainingAll("Seen: the brokers rejected sends", "marked as done before it is sent")
                .hasMessageNotContaining("Likely cause")
                .satisfies(error -> assertThat(ApplicationLogTest.named(error.getMessage()))
                        .hasParent(cluster.directory())
                        .content()
                        .contains("MarkBeforeSend.main"));
    }

    @Test
    void deadLettersCountAndAnApplicationThatStopsAtADatabaseErrorIsRestarted() throws Exception {
        createTopic("letters-twin-dlt", 1);

        List<DeliveryReport> reports = run(
                withDatabase(Lifecycles.DeadLetters.class, "letters-twin")
                        .outputTopic("letters-twin-dlt", ConsumerRecord::value)
                        .faults(DeliveryFault.CRASH_DURING_OUTAGE),
                withDatabase(Lifecycles.StopOnError.class, "stops-twin"));

        assertThat(reports.get(0).assertAtLeastOnce().assertOrderedByKey().describe())
                .contains("items went to letters-twin-dlt while database was down")
                .doesNotContain("check its stop hook", "no send was rejected", "stalled");
        assertThat(reports.get(1).assertAtLeastOnce().describe())
                .contains("stalled after the outage of database and was restarted");
    }

    @Test
    void sendsThatOvertakeEachOtherInAPoolAreReordered(Producer<String, String> producer) throws Exception {
        createTopic("pool", 1);
        ExecutorService pool = Executors.newCachedThreadPool();
        try {
            DeliveryReport report = quick().inputAsync(item -> pool.submit(() -> {
                        Shop.pause(item.id() % 3 == 0 ? 1_000 : 5);
                        return producer.send(new ProducerRecord<>("pool", item.key(), "" + item.id()))
                                .get();
                    }))
                    .outputTopic("pool", ConsumerRecord::value)
                    .faults()
                    .fault("none", faults -> {})
                    .run();

            assertThatThrownBy(report.assertExactlyOnce()::assertOrderedByKey)
                    .hasMessageContainingAll("sends from a thread pool", "the order of sends from a pool during faults")
                    .hasMessageNotContaining("idempotence");
        } finally {
            pool.shutdownNow();
        }
    }

    @Test
    void anotherAddressThatTheTestPassesIsOnlyNamed() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String address = "localhost:" + other.getLocalPort();
            DeliveryCheck check =
                    check(Lifecycles.Auditor.class, "passed-twin").faults().fault("none", faults -> {});
            check.process().orElseThrow().args("--audit=127.0.0.1:" + other.getLocalPort());
            Files.writeString(files.resolve("passed-twin"), address);

            assertThat(check.run().assertExactlyOnce().describe()).contains("the other cluster at " + address);
        }
    }

    private List<DeliveryReport> run(DeliveryCheck... checks) {
        return CheckRun.run(cluster, List.of(checks)).stream()
                .map(DeliveryReport::requireComplete)
                .toList();
    }

    private DeliveryCheck withDatabase(Class<?> application, String name) throws Exception {
        Path table = files.resolve(name);
        Path away = files.resolve(name + ".away");
        return check(application, name)
                .dependency("database", () -> Files.move(table, away), () -> Files.move(away, table));
    }

    private DeliveryCheck check(Class<?> application, String name) throws Exception {
        createTopic(name + "-orders", 4);
        createTopic(name + "-events", 2);
        Path file = Files.createFile(files.resolve(name));
        return quick().application(TestApplication.of(application)
                        .args(name, name.substring(name.indexOf('-') + 1), file.toString()))
                .inputTopic(name + "-orders", item -> "" + item.id())
                .outputTopic(name + "-events", ConsumerRecord::value);
    }

    private DeliveryCheck quick() {
        return DeliveryCheck.on(cluster)
                .itemsPerSecond(20)
                .faultDuration(Duration.ofSeconds(2))
                .settleTime(Duration.ofSeconds(2));
    }

    private void createTopic(String name, int partitions) throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic(name, partitions, (short) 1)))
                .all()
                .get();
    }
}
