// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.deploy.ComposeFile;
import io.quorate.deploy.KubernetesManifests;
import io.quorate.deploy.ServerProperties;
import io.quorate.deploy.StorageFormat;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes from a running cluster. {@code RenderedClusterIT} and {@code GrowthGuideIT} read real ones. */
class ObservedPredecessorTest {
    private static final String UNCHANGED =
            "Cluster kafka already has this topology.\n" + Remedies.REPLACE_FOUNDING_FILES;

    private final ClusterTopology declared = ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
            .release("4.4.0")
            .quorum(QuorumKind.DYNAMIC)
            .combined(1, 2, 3)
            .brokers(4)
            .build();

    /** What brokers report that run from the topology's files, with further settings. An empty value removes one. */
    static ClusterTopology running(ClusterTopology topology, Map<String, String> further, Set<Integer> down) {
        return running(topology, further, down, Map.of());
    }

    private static ClusterTopology withDefault(ClusterTopology topology, String key, String value) {
        return running(
                topology,
                Map.of(),
                Set.of(),
                Map.of(key, new ConfigValue(value, ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT)));
    }

    static ClusterTopology running(
            ClusterTopology topology,
            Map<String, String> further,
            Set<Integer> down,
            Map<String, ConfigValue> dynamic) {
        Map<Integer, ConfigSet> files = new HashMap<>();
        Map<Integer, ConfigSet> configs = new HashMap<>();
        for (TopologyNode node : topology.brokers()) {
            Map<String, String> file = new HashMap<>(topology.nodeProperties(node.nodeId()));
            file.putAll(further);
            file.values().removeIf(String::isEmpty);
            Map<String, ConfigValue> values = new HashMap<>();
            file.forEach((key, value) -> values.put(key, new ConfigValue(value, ConfigValue.Source.STATIC_BROKER)));
            files.put(node.nodeId(), new ConfigSet(values));
            values.putAll(dynamic);
            configs.put(node.nodeId(), new ConfigSet(values));
        }
        configs.keySet().removeAll(down);
        List<Broker> brokers = topology.brokers().stream()
                .map(node -> new Broker(
                        node.nodeId(),
                        topology.endpoint(node, topology.interBrokerListener()),
                        node.rack().orElse(null),
                        down.contains(node.nodeId())))
                .toList();
        return ClusterTopology.of(ClusterState.builder(topology.clusterId(), Clusters.NOW)
                .brokers(Observed.present(brokers))
                .quorum(Observed.present(Clusters.quorum(3)))
                .features(Observed.present(
                        new ClusterFeatures(Map.of("kraft.version", topology.quorum() == QuorumKind.DYNAMIC ? 1 : 0))))
                .brokerConfigs(Observed.present(configs))
                .staticLogDefaults(files)
                .build());
    }

    @Test
    void droppingTieredStorageIsAWarning() {
        String key = "remote.log.storage.system.enable";
        ClusterTopology tiered = with(key, "true");
        for (ClusterTopology before : List.of(tiered, running(declared, Map.of(key, "true"), Set.of()))) {
            assertThat(declared.changeFrom(before).describe()).contains("turn off tiered storage");
            assertThat(tiered.changeFrom(before).warnings()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "compression.type, GZIP, gzip",
        "log.cleanup.policy, Compact, compact",
        "log.message.timestamp.type, logappendtime, LogAppendTime",
        "ssl.client.auth, NONE, none",
        "group.coordinator.rebalance.protocols, CLASSIC, classic",
        "metrics.recording.level, debug, DEBUG",
        "ssl.enabled.protocols, tlsv1.3, TLSv1.3"
    })
    void noNodeRestartsToGetASpellingThatKafkaRejects(String key, String misspelled, String running) {
        ClusterTopology live = running(declared, Map.of(key, running), Set.of());

        assertThat(with(key, misspelled).changeFrom(live).describe()).isEqualTo(UNCHANGED);
    }

    @Test
    void aLongerRetentionIsNeverDroppedSilently() {
        ClusterTopology live = running(declared, Map.of("log.retention.hours", "-1"), Set.of());

        assertThat(declared.changeFrom(live).describe())
                .contains("may delete records", "property(\"log.retention.ms\", \"-1\")");
        assertThat(declared.changeFrom(live).removedSettings(1)).containsExactly("log.retention.hours");
        assertThat(declared.toBuilder()
                        .property("log.retention.hours", "-1")
                        .build()
                        .changeFrom(live)
                        .describe())
                .isEqualTo(UNCHANGED);
    }

    @Test
    void aDeclaredTimeReplacesItsOldSpellingUnderAnyDynamicValue() {
        for (String dynamic : List.of("2592000000", "7776000000", "1000")) {
            TopologyChange change = with("log.retention.ms", "7776000000")
                    .changeFrom(withDefault(with("log.retention.hours", "720"), "log.retention.ms", dynamic));

            assertThat(change.newSettings(1)).isEqualTo(Map.of("log.retention.ms", "7776000000"));
            assertThat(change.removedSettings(1)).containsExactly("log.retention.hours");
            assertThat(change.describe().contains("this pin")).isEqualTo(dynamic.equals("2592000000"));
            assertThat(change.describe().contains("configs()")).isEqualTo(!dynamic.equals("7776000000"));
        }
    }

    @Test
    void aPinGetsShorterOnlyWithADeclaredTimeAndAWarning() {
        ClusterTopology live = withDefault(with("log.retention.ms", "2592000000"), "log.retention.ms", "2592000000");

        assertThat(with("log.retention.ms", "1000").changeFrom(live).describe()).contains("may delete records");
        assertThat(declared.changeFrom(live).describe()).isEqualTo(UNCHANGED);
        TopologyChange hours = with("log.retention.hours", "2160").changeFrom(live);
        assertThat(hours.removedSettings(1)).isEmpty();
        assertThat(hours.describe())
                .contains("set(\"log.retention.ms\", \"7776000000\")", "Also declare log.retention.ms");
    }

    @Test
    void noFileLosesTheOldSpellingOfATimeWithoutGettingTheNewOne() {
        ClusterTopology millis = with("log.retention.ms", "7776000000");

        assertThat(millis.changeFrom(running(millis, Map.of("log.retention.hours", "720"), Set.of(4)))
                        .newSettings(4))
                .containsOnlyKeys("log.retention.ms");
        assertThat(with("log.roll.jitter.ms", "5")
                        .changeFrom(withDefault(with("log.roll.jitter.hours", "1"), "log.roll.jitter.ms", "9"))
                        .steps())
                .isEmpty();
    }

    @Test
    void anOverriddenMinIsrIsAWarningUntilTheDefaultIsRaised() {
        String key = "min.insync.replicas";
        ClusterTopology weak =
                declared.toBuilder().durability(Durability.of(3, 1)).build();
        TopologyChange change = declared.changeFrom(withDefault(weak, key, "1"));

        assertThat(change.newSettings(1)).doesNotContainKey(key);
        assertThat(change.warnings())
                .singleElement()
                .asString()
                .contains("Configs.cluster()).set(\"min.insync.replicas\", \"2\")");
        assertThat(declared.changeFrom(withDefault(weak, key, "2")).warnings()).isEmpty();
        assertThat(weak.changeFrom(withDefault(weak, key, "1")).describe()).isEqualTo(UNCHANGED);
    }

    @Test
    void aDurabilityStepRaisesTheMinIsrButDoesNotLowerIt() {
        ClusterTopology single =
                declared.toBuilder().durability(Durability.of(1, 1)).build();

        assertThat(declared.changeFrom(withDefault(single, "min.insync.replicas", "1"))
                        .describe())
                .contains("minInSyncReplicas(2)")
                .doesNotContain("Warning");
        assertThat(declared.changeFrom(withDefault(single, "min.insync.replicas", "3"))
                        .warnings())
                .hasSize(1);
    }

    @Test
    void aDeliberateOverrideIsNamedButJoinsNoRestart() {
        for (String key : List.of(
                "log.retention.ms", "message.max.bytes", "num.io.threads", "listener.name.client.max.connections")) {
            ClusterTopology same = with(key, "16");
            ClusterTopology live = running(
                    same, Map.of(), Set.of(), Map.of(key, new ConfigValue("12", ConfigValue.Source.DYNAMIC_BROKER)));

            assertThat(same.changeFrom(live).steps()).isEmpty();
            assertThat(same.changeFrom(live).describe()).contains("Configs.broker(4)).set(\"" + key + "\", \"16\")");
            assertThat(same.toBuilder()
                            .property("num.partitions", "6")
                            .build()
                            .changeFrom(live)
                            .newSettings(1))
                    .containsOnlyKeys("num.partitions");
        }
    }

    @Test
    void aTopicDefaultReachesTheFileOnceTheDynamicValueAgrees() {
        String key = "message.max.bytes";

        assertThat(with(key, "2000")
                        .changeFrom(withDefault(declared, key, "1000"))
                        .steps())
                .isEmpty();
        assertThat(with(key, "2000")
                        .changeFrom(withDefault(declared, key, "2000"))
                        .newSettings(1))
                .containsOnlyKeys(key);
    }

    @Test
    void superUsersThatWereNotComparedAreMentioned() {
        ClusterTopology secured = declared.toBuilder()
                .security(TopologySecurity.builder("/secrets")
                        .superUser("User:ANONYMOUS")
                        .build())
                .build();

        assertThat(secured.changeFrom(running(secured, Map.of("super.users", ""), Set.of()))
                        .describe())
                .contains("already has this topology", "do not report super.users");
        assertThat(secured.changeFrom(secured).describe()).doesNotContain("super.users");
    }

    private ClusterTopology with(String key, String value) {
        return declared.toBuilder().property(key, value).build();
    }

    @Test
    void onlyADeclarationThatKeepsFewerRecordsIsAWarning() {
        ClusterTopology live = running(declared, Map.of("log.retention.hours", "720"), Set.of());
        ClusterTopology outdated = with("log.retention.hours", "168");

        assertThat(outdated.changeFrom(live).warnings())
                .singleElement()
                .asString()
                .contains("2592000000", "604800000");
        assertThat(outdated.changeFrom(live).newSettings(1)).isEqualTo(Map.of("log.retention.hours", "168"));
        assertThat(outdated.toBuilder()
                        .property("log.retention.ms", "2592000000")
                        .build()
                        .changeFrom(live)
                        .warnings())
                .isEmpty();
        assertThat(with("log.retention.hours", "721").changeFrom(live).warnings())
                .isEmpty();
        assertThat(declared.changeFrom(running(declared, Map.of("log.cleanup.policy", "compact"), Set.of()))
                        .describe())
                .contains("Topics inherit cleanup.policy=compact");
    }

    @Test
    void aRestartAlsoSetsWhatBrokersDoNotReport() {
        ClusterTopology live = running(declared, Map.of(), Set.of());
        ClusterTopology hidden = with("ssl.key.password", "${secrets:/secrets:key}");

        assertThat(hidden.changeFrom(live).steps()).isEmpty();
        assertThat(hidden.toBuilder()
                        .property("num.io.threads", "16")
                        .build()
                        .changeFrom(live)
                        .newSettings(1))
                .containsOnlyKeys("num.io.threads", "ssl.key.password");
    }

    @Test
    void aNodeThatCannotBeReadKeepsItsAddresses() {
        ClusterTopology live = running(declared, Map.of("listeners", "CLIENT://0.0.0.0:9092"), Set.of(4));

        TopologyChange change = with("num.io.threads", "16").changeFrom(live);

        assertThat(change.newSettings(1)).containsOnlyKeys("num.io.threads", "listeners");
        assertThat(change.newSettings(4)).containsOnlyKeys("num.io.threads");
    }

    @Test
    void aHandWrittenStatefulSetGetsNoGeneratedManifests() {
        for (String service : List.of("kafka", "kafka-nodes")) {
            ClusterTopologyBuilder builder = ClusterTopology.builder(declared.clusterId());
            for (int id = 1; id <= 3; id++) {
                builder.node(TopologyNode.combined(id)
                        .host("kafka-" + id + "." + service + ".shop.svc.cluster.local")
                        .build());
            }
            ClusterTopology own = builder.build();
            ClusterTopology live = running(own, Map.of(), Set.of());
            ClusterTopology changed =
                    own.toBuilder().brokers(4).build().changeFrom(live).topology();

            for (ClusterTopology refused :
                    List.of(live, changed, changed.changeFrom(changed).topology())) {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> KubernetesManifests.builder(refused)
                                .namespace("shop")
                                .build())
                        .withMessageContainingAll("node 1 runs at", "empty volume", "--no-initial-controllers");
            }
            assertThatIllegalArgumentException().isThrownBy(() -> ComposeFile.of(changed));
            assertThat(ServerProperties.file(changed, 4)).contains("node.id=4");
        }
    }

    @Test
    void generatedFilesAreGeneratedAgainButAHandWrittenComposeFileIsNot() {
        ClusterTopology grown = declared.toBuilder().brokers(5).build();
        ClusterTopology own = grown.changeFrom(
                        running(declared, Map.of("unclean.leader.election.enable", ""), Set.of()))
                .topology();
        ClusterTopology pods = grown.changeFrom(running(declared.inPods("kafka"), Map.of(), Set.of()))
                .topology();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> ComposeFile.of(own))
                .withMessageContaining("empty volume");
        assertThat(ComposeFile.of(own.changeFrom(declared).topology())).isNotEmpty();
        assertThat(ComposeFile.of(
                        grown.changeFrom(running(declared, Map.of(), Set.of(4))).topology()))
                .isNotEmpty();
        assertThat(KubernetesManifests.builder(pods).build().files()).isNotEmpty();
    }

    @Test
    void aTopologyThatWasReadGainsBrokersButNoFounders() {
        ClusterTopology live = running(declared, Map.of(), Set.of());
        ClusterTopology founders = live.toBuilder().combined(5, 6).build();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> StorageFormat.of(founders, 5, "f"))
                .withMessageContainingAll("second quorum", "changeFrom");
        assertThatIllegalArgumentException().isThrownBy(() -> ComposeFile.of(founders));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ServerProperties.file(
                        founders.toBuilder().quorum(QuorumKind.STATIC).build(), 5))
                .withMessageContaining("second quorum");
        assertThat(StorageFormat.of(live.toBuilder().brokers(5).build(), 5, "f").arguments())
                .isNotEmpty();
    }

    @Test
    void anUnknownReleaseIsNotNamed() {
        assertThat(running(declared, Map.of(), Set.of()).describe()).startsWith("kafka: dynamic quorum");
    }

    @Test
    void withZooKeeperTheRefusalSaysHowToGrow() {
        ConfigSet configs = new ConfigSet(
                Map.of("zookeeper.connect", new ConfigValue("zk:2181", ConfigValue.Source.STATIC_BROKER)));
        ClusterState state = ClusterState.builder(declared.clusterId(), Clusters.NOW)
                .brokers(Observed.present(List.of()))
                .brokerConfigs(Observed.present(Map.of(1, configs)))
                .build();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClusterTopology.of(state))
                .withMessageContainingAll("uses ZooKeeper", "durability plan")
                .withMessageNotContaining("reachable");
    }

    @Test
    void otherSettingsThatTheNewFilesLackAreWarnings() {
        ClusterTopology live =
                running(declared, Map.of("log.retention.hours", "168", "num.io.threads", "16"), Set.of());

        assertThat(declared.changeFrom(live).warnings())
                .hasSize(4)
                .allSatisfy(warning ->
                        assertThat(warning).contains("num.io.threads=16").doesNotContain("168"));
    }

    @Test
    void turningOffTopicCreationIsAWarningUntilItIsKept() {
        ClusterTopology live = running(declared, Map.of("auto.create.topics.enable", "true"), Set.of());
        Durability kept = Durability.of(3, 2).withTopicCreation(Durability.TopicCreation.AUTOMATIC);

        assertThat(declared.changeFrom(live).warnings())
                .singleElement()
                .asString()
                .contains("withTopicCreation");
        assertThat(declared.toBuilder()
                        .durability(kept)
                        .build()
                        .changeFrom(live)
                        .describe())
                .isEqualTo(UNCHANGED);
    }

    @Test
    void aTopologyThatWasReadCanOnlyBeThePredecessor() {
        ClusterTopology live = running(declared, Map.of(), Set.of());

        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> live.withBrokers(TopologyNode.broker(5).build()).changeFrom(live))
                .withMessageContaining("only as the predecessor");
    }

    @Test
    void theRestartSaysWhichFilesWereNotCompared() {
        ClusterTopology separate = ClusterTopology.builder(declared.clusterId())
                .release("4.4.0")
                .quorum(QuorumKind.DYNAMIC)
                .controllers(1, 2, 3)
                .brokers(11, 12, 13)
                .build();

        assertThat(separate.toBuilder()
                        .controllers(4, 5)
                        .build()
                        .changeFrom(running(separate, Map.of(), Set.of()))
                        .describe())
                .contains("Restart nodes 1, 2, 3, 11, 12 and 13", "The settings of nodes 1, 2 and 3 could not be read");
    }

    @Test
    void aLostBrokerCanBeReplacedAtItsAddress() {
        ClusterTopology replaced = declared.withoutBroker(4)
                .withBrokers(TopologyNode.broker(5).host("kafka-4").build());

        assertThat(replaced.changeFrom(running(declared, Map.of(), Set.of(4))).steps())
                .hasToString("[START [5], DECOMMISSION [4], RETIRE [4]]");
    }

    @Test
    void aNodeThatIsDownKeepsItsPodIfItsRegistrationNamesIt() {
        TopologyChange change = declared.changeFrom(running(declared.inPods("events"), Map.of(), Set.of(4)));

        assertThat(change.steps()).isEmpty();
        assertThat(change.topology().podNames()).containsEntry(4, "kafka-broker-0");
    }

    @Test
    void dedicatedControllersKeepTheRacksInTheNamesOfTheirPods() {
        ClusterTopologyBuilder separate = ClusterTopology.builder(declared.clusterId())
                .release("4.4.0")
                .controllers(1, 2, 3)
                .brokers(11, 12, 13);
        ClusterTopology before = separate.spreadOver("a", "b", "c").build().inPods("events");

        TopologyChange change =
                separate.spreadOver("c", "b", "a").build().changeFrom(running(before, Map.of(), Set.of()));

        assertThat(change.steps()).isEmpty();
        assertThat(change.topology().node(1).rack()).contains("a");
        assertThat(change.topology().podNames()).isEqualTo(before.podNames());
    }

    @Test
    void theAddressesOfPodsTellTheirNamesAndTheNamespace() {
        ClusterTopology grown = declared.withBrokers(TopologyNode.broker(0).build());
        ClusterTopology inPods = grown.changeFrom(declared).topology().inPods("events");

        TopologyChange change = grown.changeFrom(running(inPods, Map.of(), Set.of()));

        assertThat(change.steps()).isEmpty();
        assertThat(change.topology().podNames())
                .containsEntry(4, "kafka-broker-0")
                .containsEntry(0, "kafka-broker-id0-0");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> change.topology().inPods("kafka"))
                .withMessageContaining("namespace(\"events\")");
    }
}
