// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.architecture.Await;
import io.quorate.deploy.KubernetesManifests;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.topology.QuorumKind;
import io.quorate.topology.TopologyChange;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs "From one broker to three" as printed, under traffic and with old records, by both of its routes. Only its addresses,
 * directories and the way to reach the hosts are replaced. Kafka's own clients judge the result.
 */
@Isolated("reads what the guide prints")
@DisabledOnOs(OS.WINDOWS)
@Timeout(900)
@Tag("full")
class GrowthGuideIT extends GrowthFixture {
    @Test
    void generatedFilesGrowAlthoughTheNewNodesStartWhileTheFirstIsDown() throws Throwable {
        startFromGeneratedFiles(QuorumKind.DYNAMIC);
        TopologyChange growth = growFromATopology(() -> {
            hosts.kill(1);
            startWithoutNodeOne();
            hosts.start(1);
        });
        loseNodeOne();
        changeAgainFromATopology(growth);

        String shown = guide.blocks("text").getFirst();
        assertThat(printed).contains(shown.substring(0, shown.indexOf("..."))).doesNotContain("Warning:");
    }

    @Test
    void ownFilesGrowAndABadValueIsReverted() throws Throwable {
        listener = "PLAINTEXT";
        startTheFirstNode(() -> own.firstWithKRaft("controller.quorum.bootstrap.servers=", "--standalone"));
        assertThat(quorate.topology().describe()).contains("Kafka " + release.replaceFirst("\\.\\d+$", ","));
        TopologyChange growth = growFromATopology(() -> hosts.start(2, 3));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KubernetesManifests.builder(growth.topology()).build())
                .withMessageContaining("empty volume");

        TopologyChange bad = growth.topology().toBuilder()
                .property("metric.reporters", "no.Such")
                .build()
                .changeFrom(quorate.topology());
        assertThat(upgrades.start(upgrades.plan(UpgradeRequest.restartFor(bad).build()))
                        .await(RUN)
                        .describe())
                .contains("BLOCKED", "runs with its previous settings again");
        assertMatches(growth, 1, 2, 3);
        changeAgainFromATopology(growth);
    }

    @Test
    void ownManifestGrowsFromAStaticQuorum() throws Throwable {
        startTheFirstNode(() -> own.firstWithKRaft("controller.quorum.voters=1@", ""));
        makeTheQuorumDynamic();
        own.editManifest(1, 2, 3);
        growWithoutATopology(ConfigChange.NONE);
        assertVoters(1, 2, 3);
        raiseTheRetention();
        own.editManifest(4);
        fillAndRetireTheFourth();
        moves.unregister(4);
    }

    @Test
    void zooKeeperNeedsNoTopology() throws Throwable {
        release = "3.9.2";
        startTheFirstNode(() -> own.firstWithZooKeeper());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> assertThat(quorate.topology()).isNull())
                .withMessageContainingAll("uses ZooKeeper", "durability plan");
        own.copyWithZooKeeper(2, 3);
        growWithoutATopology(ConfigChange.of(own.replicationDefaultsBeforeKafka4(), Set.of()));
        raiseTheRetention();
        own.copyWithZooKeeper(4);
        fillAndRetireTheFourth();
    }

    @Test
    void beforeKafka37NewTopicsStayWritableAndTheLastRunRaisesTheDefault() throws Throwable {
        release = "3.6.2";
        startTheFirstNode(() -> own.firstWithZooKeeper());
        own.copyWithZooKeeper(2, 3);
        growWithoutATopology(ConfigChange.of(own.replicationDefaultsBeforeKafka4(), Set.of()));

        assertThat(printed).containsSubsequence("is not raised yet", "as the cluster default");
        assertNothingLost();
    }

    /** The order in which files for a new cluster bring it down: node 1 gets its new files too, and is up last. */
    @Test
    void onKafka39ItGrowsAlthoughEveryNodeGetsItsNewFilesAtOnce() throws Throwable {
        release = "3.9.2";
        startFromGeneratedFiles(QuorumKind.DYNAMIC);
        replaceNodeOne(growFromATopology(() -> {
            hosts.stop(1);
            hosts.copyFiles(1);
            startWithoutNodeOne();
            hosts.start(1);
        }));
    }

    @Test
    void aStaticQuorumIsMadeDynamicFirst() throws Throwable {
        startFromGeneratedFiles(QuorumKind.STATIC);
        replaceNodeOne(growFromATopology(() -> {
            run(sample("alsoFinalize"), Map.of());
            hosts.start(3, 2);
        }));

        assertThat(printed).contains("1. Make the quorum dynamic").doesNotContain("Warning:");
    }

    /** Follows "A new node was formatted again" in the on-call guide. */
    @Test
    void aQuorumThatAutoJoinHasLostIsRestored() throws Throwable {
        startFromGeneratedFiles(QuorumKind.DYNAMIC);
        alsoDeclared = ".property(\"controller.quorum.auto.join.enable\", \"true\")";
        run(declaration(), Map.of());
        hosts.copyFiles(2, 3);
        hosts.start(2);
        hosts.awaitBrokers(1, 2);
        hosts.awaitVoters(admin, 1, 2);
        hosts.loseDisks(2);
        hosts.start(2);
        hosts.awaitControllerPorts(2);
        Await.until(
                () -> assertThat(admin.describeMetadataQuorum().quorumInfo()).failsWithin(LONG));

        hosts.kill(1);
        hosts.kill(2);
        String words = "Latest set of voters";
        assertThat(Guide.of("on-call").text()).contains(words);
        String log = Files.readString(hosts.home(1).resolve("output.log"));
        Matcher voter = Pattern.compile("id=2, directoryId=([\\w-]{22})").matcher(log);
        assertThat(voter.find(log.lastIndexOf(words))).as(log).isTrue();
        hosts.setDirectoryId(2, voter.group(1));
        hosts.start(1, 2);
        hosts.awaitBrokers(1, 2);
        hosts.start(3);
        hosts.awaitBrokers(1, 2, 3);
        run(sample("DurabilityPlan plan"), Map.of());

        hosts.awaitVoters(admin, 1, 2, 3);
        awaitEveryReplicaInSync(1, 2, 3);
        assertNothingLost();
    }

    private void growWithoutATopology(ConfigChange change) throws Exception {
        hosts.start(2, 3);
        hosts.awaitBrokers(1, 2, 3);
        run(sample("DurabilityPlan plan"), Map.of());
        assertANewTopicIsWritable("between");
        // The restart is refused while that topic has one replica.
        run(sample("DurabilityPlan plan"), Map.of());
        restart(UpgradeRequest.restart().onlyNodes(Set.of(1)).change(change));
        run(sample("DurabilityPlan plan"), Map.of());
        awaitEveryReplicaInSync(1, 2, 3);
        for (String id : List.of("1", "2", "3")) {
            assertMinIsrIsTwo(new ConfigResource(ConfigResource.Type.BROKER, id));
        }
        assertMinIsrIsTwo(new ConfigResource(ConfigResource.Type.TOPIC, "between"));
        assertANewTopicIsWritable("after");
    }

    private void assertMinIsrIsTwo(ConfigResource resource) throws Exception {
        Await.until(() -> assertThat(
                        admin.describeConfigs(List.of(resource)).all().get().values())
                .map(config -> config.get("min.insync.replicas").value())
                .containsExactly("2"));
    }

    private void assertANewTopicIsWritable(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, Optional.empty(), Optional.empty())))
                .all()
                .get();
        Map<String, Object> settings = Map.of("bootstrap.servers", addresses(1, 2, 3), "acks", "all");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            assertThat(producer.send(new ProducerRecord<>(topic, "record"))).succeedsWithin(LONG);
        }
    }

    private void raiseTheRetention() throws Exception {
        restart(UpgradeRequest.restart().change(ConfigChange.setting("log.retention.hours", "2160")));
        aged.add(60, 3);
    }

    private void changeAgainFromATopology(TopologyChange growth) throws Exception {
        raiseTheRetention();
        TopologyChange outdated = growth.topology().changeFrom(quorate.topology());
        assertThat(outdated.describe()).contains("property(\"log.retention.ms\", \"7776000000\")");
        UpgradePlan refused = upgrades.plan(UpgradeRequest.restartFor(outdated).build());
        assertThat(refused.isExecutable()).isFalse();
        assertThat(refused.describe()).contains("DATA_LOSS", "aged-60");

        run(sample("growth = ").replace("\"720\"", "\"2160\"") + sample("fourth = "), Map.of());
        hosts.copyFiles(4);
        fillAndRetireTheFourth();
        moves.unregister(4);
    }

    private void fillAndRetireTheFourth() throws Exception {
        hosts.start(4);
        hosts.awaitBrokers(1, 2, 3, 4);
        run(sample("addBrokers"), Map.of());
        aged.assertKept();
        run(sample("decommission"), Map.of());
        hosts.stop(4);
        hosts.awaitBrokers(1, 2, 3);
        awaitEveryReplicaInSync(1, 2, 3);
        assertNothingLost();
    }

    /** Follows the steps that a change lists for a controller. */
    private void replaceNodeOne(TopologyChange growth) throws Exception {
        loseNodeOne();
        TopologyChange swap = growth.topology()
                .withBrokers(hosts.combined(4))
                .withoutBroker(1)
                .changeFrom(quorate.topology());
        generate(swap.topology(), 4);
        startAsObserver(4);
        hosts.awaitBrokers(1, 2, 3, 4);
        moves.start(moves.plan(ReassignmentGoal.decommission(1))).await(RUN).requireSuccess();
        hosts.stop(1);
        workload.awaitTraffic(LONG);
        moves.start(moves.plan(DurabilityPolicy.builder().retire(Set.of(1)).build()))
                .await(RUN)
                .requireSuccess();
        restart(UpgradeRequest.restartFor(swap));
        generate(swap.topology().changeFrom(quorate.topology()).topology(), 4);
        assertMatches(swap, 2, 3, 4);
        assertNothingLost();
    }

    private void makeTheQuorumDynamic() throws Exception {
        hosts.runAsClient(guide.block("sh", "kafka-features.sh"));
    }

    /** The new nodes are a majority of the new topology. They get the time for several elections, and must hold none. */
    private void startWithoutNodeOne() throws Exception {
        hosts.start(3, 2);
        hosts.awaitControllerPorts(2, 3);
        String controllers = "127.0.0.1:" + hosts.port(2, "CONTROLLER") + ",127.0.0.1:" + hosts.port(3, "CONTROLLER");
        try (Admin direct = Admin.create(Map.of(
                "bootstrap.controllers", controllers, "request.timeout.ms", 8000, "default.api.timeout.ms", 8000))) {
            assertThat(direct.describeMetadataQuorum().quorumInfo()).failsWithin(LONG);
        }
    }

    private void loseNodeOne() throws Exception {
        hosts.kill(1);
        hosts.awaitBrokers(2, 3);
        workload.awaitTraffic(LONG);
        hosts.start(1);
        awaitEveryReplicaInSync(1, 2, 3);
    }
}
