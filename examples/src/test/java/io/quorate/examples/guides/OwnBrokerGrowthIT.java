// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.health.HealthStatus;
import io.quorate.observe.ConnectionDiagnosis;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.durability.DurabilityStep;
import io.quorate.testkit.link.internal.Links;
import io.quorate.topology.ControllerFinding;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradeRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Grows brokers whose files neither the testkit nor a topology wrote, from copies as the guide prints it, under traffic. */
@Isolated("reads what the guide prints")
@DisabledOnOs(OS.WINDOWS)
@Timeout(900)
@Tag("full")
class OwnBrokerGrowthIT extends GrowthFixture {
    private static final String SCRAM_REMEDY = "controller-security.md#if-your-controller-uses-scram";

    private final List<String> ledger = new ArrayList<>();
    private OwnBroker broker;
    private CopySteps steps;

    @ParameterizedTest
    @EnumSource
    void itKeepsItsRecordsAndLoginsAndStartsAgainAfterAFullStop(OwnBroker.Kind kind) throws Throwable {
        start(kind);
        assertQuorateReadsIt(1);

        prepareTheFirstNode();
        steps.prepareCopies();
        if (kind == OwnBroker.Kind.FORWARDED_PORT) {
            overlookTheControllerAddressAtFirst();
        }
        grow();

        assertThat(printed).doesNotContain(SCRAM_REMEDY);
        if (kind == OwnBroker.Kind.OPEN_CONTROLLER) {
            assertThat(broker.letsStrangerCreateAcls(2)).isFalse();
        }
        assertThat(plan().describe().contains("zookeeper.connect lists only 1 server"))
                .isEqualTo(!broker.isKRaft());
        assertThat(plan().describe().contains("3 controllers")).isEqualTo(broker.isKRaft());
        assertQuorateReadsIt(1, 2, 3);
        assertItStartsAgain(stopEverything());
    }

    @Test
    void aGrownQuorumLeavesScramWithTwoRollingRestarts() throws Throwable {
        growWithScram();

        for (ConfigChange step : steps.scramToPlain()) {
            restart(UpgradeRequest.restart().change(step));
        }

        assertThat(plan().describe()).doesNotContain(SCRAM_REMEDY);
        assertItStartsAgain(stopEverything());
    }

    @Test
    void aGrownQuorumThatScramKeepsDownStartsWithPlain() throws Throwable {
        growWithScram();
        List<String> orders = stopEverything();
        int earlier = hosts.node(1).output().length();
        hosts.start(1, 2, 3);
        hosts.awaitControllerPorts(1, 2, 3);
        Await.until(() -> assertThat(hosts.node(1).output().substring(earlier)).contains("invalid credentials"));
        assertThat(admin.describeMetadataQuorum().quorumInfo()).failsWithin(LONG);

        for (int id = 1; id <= 3; id++) {
            hosts.kill(id);
            changeToPlain(id);
        }

        assertItStartsAgain(orders);
    }

    @Test
    void aGrownQuorumGainsALoginWithAFullStop() throws Throwable {
        start(OwnBroker.Kind.OPEN_CONTROLLER);
        steps.edit(1, steps.dynamicConfigs());
        steps.prepareCopies();
        grow();
        assertThat(broker.letsStrangerCreateAcls(2)).isTrue();

        List<String> orders = stopEverything();
        for (int id = 1; id <= 3; id++) {
            steps.protectTheControllerListener(id);
        }

        assertItStartsAgain(orders);
        assertThat(broker.letsStrangerCreateAcls(2)).isFalse();
    }

    private void growWithScram() throws Throwable {
        start(OwnBroker.Kind.SASL_INLINE);
        steps.edit(1, steps.dynamicConfigs());
        steps.prepareCopies();
        grow();
        assertThat(plan().describe()).contains("KAFKA-15513", SCRAM_REMEDY);
    }

    private void start(OwnBroker.Kind kind) throws Throwable {
        if (kind == OwnBroker.Kind.ZOOKEEPER_LOGIN) {
            release = "3.9.2";
        }
        startCluster(
                () -> {
                    broker = new OwnBroker(kind, hosts, opened(Links.open()), directory);
                    broker.install();
                },
                1);
        steps = new CopySteps(guide, hosts, broker);
        raiseTheRetentionOutsideTheFile();
        admin.createTopics(List.of(new NewTopic("ledger", 3, (short) 1))).all().get();
        startTraffic(application().settings(1, 2, 3), 1);
        assertEachClientWorks(1);
    }

    /** A copy without this dynamic config deletes the aged records. */
    private void raiseTheRetentionOutsideTheFile() throws Exception {
        var node = new ConfigResource(ConfigResource.Type.BROKER, "1");
        var month = new ConfigEntry(
                "log.retention.ms", String.valueOf(Duration.ofDays(30).toMillis()));
        admin.incrementalAlterConfigs(Map.of(node, List.of(new AlterConfigOp(month, AlterConfigOp.OpType.SET))))
                .all()
                .get();
        Await.until(() -> assertThat(
                        admin.describeConfigs(List.of(node)).all().get().values())
                .map(config -> config.get(month.name()).value())
                .containsExactly(month.value()));
    }

    private void assertQuorateReadsIt(Integer... nodes) throws Exception {
        String clusterId = admin.describeCluster().clusterId().get();
        var health = quorate.health();
        assertThat(health.status()).as(health.describe()).isEqualTo(HealthStatus.HEALTHY);
        assertThat(health.findingIds().contains("partitions-single-replica")).isEqualTo(nodes.length == 1);
        assertThat(health.clusterId()).as(health.describe()).contains(clusterId);
        var backup = quorate.backup();
        assertThat(backup.isComplete()).as("%s", backup.gaps()).isTrue();
        assertThat(backup.topics().orElse(Map.of())).containsKeys("orders", "ledger");
        if (broker.isKRaft()) {
            var topology = quorate.topology();
            assertThat(topology.nodes()).containsOnlyKeys(nodes);
            assertThat(topology.check().stream().anyMatch(ControllerFinding.TooFewControllers.class::isInstance))
                    .as("%s", topology.check())
                    .isEqualTo(nodes.length == 1);
        }
        for (OwnClient client : broker.clients()) {
            var diagnosis = ConnectionDiagnosis.of(client.settings(nodes));
            assertThat(diagnosis.isSuccess()).as(diagnosis.describe()).isTrue();
        }
    }

    private void prepareTheFirstNode() throws Exception {
        steps.edit(1, steps.dynamicConfigs());
        if (steps.setting(1, CopySteps.ADVERTISED).contains("localhost")) {
            steps.replace(1, CopySteps.ADVERTISED, "localhost", "127.0.0.1");
            steps.replace(1, CopySteps.VOTERS, "localhost", "127.0.0.1");
            restartTheSingleNode();
        }
        if (broker.kind() == OwnBroker.Kind.OPEN_CONTROLLER) {
            steps.protectTheControllerListener(1);
            restartTheSingleNode();
        }
        if (steps.setting(1, "sasl.mechanism.controller.protocol").startsWith("SCRAM")) {
            changeToPlain(1);
            restartTheSingleNode();
        }
        // These have a static quorum, for which the guide has two ways.
        if (broker.kind() == OwnBroker.Kind.JAAS_FILE) {
            run(sample("alsoFinalize"), Map.of());
        } else if (broker.kind() == OwnBroker.Kind.PEM_STORES) {
            hosts.runAsClient(guide.block("sh", "kafka-features.sh"));
        }
    }

    private void changeToPlain(int id) throws IOException {
        for (ConfigChange step : steps.scramToPlain()) {
            steps.edit(id, step);
        }
    }

    private void restartTheSingleNode() {
        restart(UpgradeRequest.restart()
                .policy(new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of())));
        workload.awaitTraffic(LONG);
    }

    /** Leaves node 2 stopped, with a corrected file. */
    private void overlookTheControllerAddressAtFirst() throws Exception {
        steps.replace(2, CopySteps.ADVERTISED, steps.controller(2), steps.controller(1));
        startTheCopies();

        DurabilityPlan plan = plan();
        assertThat(plan.steps()).noneMatch(step -> step instanceof DurabilityStep.AddVoter add && add.nodeId() == 2);
        assertThat(plan.describe()).contains("Controller 2", CopySteps.ADVERTISED);
        assertThat(moves.start(plan).await(RUN).isSuccess()).as(plan.describe()).isFalse();
        assertThat(quorum().voters()).noneMatch(voter -> voter.replicaId() == 2);

        steps.replace(2, CopySteps.ADVERTISED, steps.controller(1), steps.controller(2));
        hosts.stop(2);
    }

    private void startTheCopies() throws Exception {
        hosts.start(2, 3);
        hosts.awaitBrokers(1, 2, 3);
    }

    private void grow() throws Exception {
        startTheCopies();
        run(sample("DurabilityPlan plan"), Map.of());
        assertEachClientWorks(1, 2, 3);

        steps.setQuorumAndDefaults(1);
        run(sample("onlyNodes"), Map.of());

        DurabilityPlan last = plan();
        assertThat(last.steps()).as(last.describe()).isEmpty();
        // The only advice is that a single ZooKeeper server remains.
        assertThat(last.advice())
                .as(last.describe())
                .hasSize(broker.isKRaft() ? 0 : 1)
                .hasSameSizeAs(last.unverified());
        assertThreeNodesWork();
    }

    /** Returns the records of the traffic. */
    private List<String> stopEverything() throws Exception {
        assertNothingLost();
        List<String> orders = application().read("orders");
        assertThat(orders).hasSizeGreaterThanOrEqualTo(100);
        if (broker.isKRaft()) {
            // The last voter has no quorum for a controlled shutdown.
            List.of(1, 2, 3).forEach(hosts::kill);
        } else {
            List.of(1, 2, 3, 0).forEach(hosts::stop);
        }
        return orders;
    }

    private void assertItStartsAgain(List<String> orders) throws Exception {
        if (!broker.isKRaft()) {
            hosts.startZooKeeper();
        }
        hosts.start(1, 2, 3);
        assertThreeNodesWork();
        assertThat(application().read("orders")).containsExactlyInAnyOrderElementsOf(orders);
        aged.assertKept();
    }

    private void assertThreeNodesWork() throws Exception {
        hosts.awaitBrokers(1, 2, 3);
        awaitEveryReplicaInSync(1, 2, 3);
        if (broker.isKRaft()) {
            hosts.awaitVoters(admin, 1, 2, 3);
            assertThat(quorum().nodes())
                    .hasSize(3)
                    .allSatisfy((id, node) -> assertThat(node.endpoints())
                            .map(endpoint -> endpoint.host() + ":" + endpoint.port())
                            .containsExactly(steps.controller(id)));
        }
        assertEachClientWorks(1, 2, 3);
    }

    private void assertEachClientWorks(int... nodes) throws Exception {
        for (OwnClient client : broker.clients()) {
            for (int id : nodes) {
                client.assertOnlyItsCredentialsLogInTo(id);
            }
            ledger.addAll(client.write("ledger", "entry " + ledger.size()));
            assertThat(client.read("ledger")).containsExactlyInAnyOrderElementsOf(ledger);
        }
    }

    private OwnClient application() {
        return broker.clients().getLast();
    }

    private DurabilityPlan plan() {
        return moves.plan(DurabilityPolicy.builder().build());
    }
}
