// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import static io.quorate.deploy.ScriptFixture.at;
import static io.quorate.deploy.ScriptFixture.base;
import static io.quorate.deploy.ScriptFixture.manifests;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.TopologyNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The volumes, names and ports of generated files fit what the nodes declare. */
class VolumesNamesAndPortsTest {
    @ParameterizedTest
    @ValueSource(strings = {"/var/lib/kafka/metadata", "/var/lib/kafka/data2", "/var/lib/kafka/data/below", "data"})
    void aMetadataLogOutsideTheLogDirsIsRefused(String dir) {
        ClusterTopologyBuilder topology = base().combined(1, 2, 3).property("metadata.log.dir", dir);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> ComposeFile.of(topology.build()))
                .withMessageContainingAll("metadata.log.dir=" + dir, "logDir(...)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> manifests(topology).files())
                .withMessageContaining("metadata.log.dir=" + dir);
        assertThat(ServerProperties.of(topology.build(), 1)).containsEntry("metadata.log.dir", dir);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/disk/metadata", "/disk//metadata/"})
    void aMetadataLogThatIsAlsoALogDirGetsAVolume(String dir) {
        ClusterTopologyBuilder topology = base().property("metadata.log.dir", dir)
                .node(TopologyNode.combined(1)
                        .logDir("/disk/data")
                        .logDir("/disk/metadata")
                        .build());

        assertThat(ComposeFile.of(topology.build()).getFirst().content()).contains("kafka-1-data-1:/disk/metadata");
        assertThat(manifests(topology).files().getLast().content()).contains("mountPath: /disk/metadata");
    }

    /** A copy in any other place would be replaced by an empty volume as soon as the files are generated again. */
    @Test
    void theRefusalNamesThePlaceWhereTheCorrectedFilesExpectTheMetadataLog() {
        ClusterTopologyBuilder refused = base().combined(1).property("metadata.log.dir", "/disk/metadata");
        ClusterTopologyBuilder corrected = base().property("metadata.log.dir", "/disk/metadata")
                .node(TopologyNode.combined(1)
                        .logDir("/var/lib/kafka/data")
                        .logDir("/disk/metadata")
                        .build());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> ComposeFile.of(refused.build()))
                .withMessageContainingAll("[/var/lib/kafka/data, /disk/metadata]", "the Compose volume kafka-1-data-1");
        assertThat(ComposeFile.of(corrected.build()).getFirst().content()).contains("kafka-1-data-1:/disk/metadata");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> manifests(refused).files())
                .withMessageContaining("the subPath \"metadata\" of a claim from the template data-1");
        assertThat(manifests(corrected).files().getLast().content())
                .containsPattern("name: data-1\\s+mountPath: /disk/metadata\\s+subPath: metadata");
    }

    @Test
    void aStatefulSetsNameLeavesRoomForTheHashOfItsRevision() {
        String name = "k".repeat(40);

        assertThat(manifests(base().name(name).combined(1).spreadOver("sixsix"))
                        .statefulSets()
                        .keySet())
                .singleElement()
                .asString()
                .hasSize(52);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> manifests(base().name(name).combined(1).spreadOver("seven77")))
                .withMessageContainingAll(name + "-node-seven77", "shorter name(...)");
    }

    @Test
    void theNetworkPolicyAndTheServicesHaveThePortsOfTheNodes() {
        KubernetesManifests manifests = manifests(base().node(TopologyNode.combined(1)
                .port("CLIENT", 19092)
                .port("CONTROLLER", 19093)
                .build()));
        List<Object> policies = documents(manifests, "NetworkPolicy");

        assertThat(policies).hasSize(1);
        assertThat(ports(policies.getFirst(), 0)).contains(19092, 19093);
        assertThat(ports(policies.getFirst(), 1)).contains(19092).doesNotContain(19093, 9093);
        assertThat(at(documents(manifests, "Service").getLast(), "spec", "ports", 0, "targetPort"))
                .isEqualTo("client");
    }

    @Test
    void aControllersPortStaysClosedWhereABrokerServesClientsOnIt() {
        List<Object> policies = documents(
                manifests(base().node(TopologyNode.controller(1)
                                .port("CONTROLLER", 9092)
                                .build())
                        .node(TopologyNode.broker(2).build())),
                "NetworkPolicy");

        assertThat(policies).hasSize(2);
        assertThat((List<?>) at(policies.getFirst(), "spec", "ingress")).hasSize(1);
        assertThat(at(policies.getLast(), "spec", "podSelector", "matchLabels", "statefulset.kubernetes.io/pod-name"))
                .isEqualTo("kafka-broker-0");
        assertThat(ports(policies.getLast(), 0)).containsExactly(9092);
    }

    @Test
    void podsOfOneStatefulSetShareThePortOfTheirProbes() {
        ClusterTopologyBuilder topology = base().combined(1, 2)
                .node(TopologyNode.combined(3).port("CLIENT", 19092).build());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> manifests(topology).files())
                .withMessageContainingAll("Nodes 1 and 3", "CLIENT", "9092 and 19092");
    }

    @Test
    void podsMayDifferInAPortThatIsReachedOnlyByTheirOwnAddresses() {
        ClusterTopologyBuilder topology = base().combined(1, 2)
                .node(TopologyNode.combined(3).port("CONTROLLER", 19093).build());

        assertThat(manifests(topology).files().getLast().content()).contains(":19093");
    }

    private static List<Object> ports(Object policy, int rule) {
        return ((List<?>) at(policy, "spec", "ingress", rule, "ports"))
                .stream().map(port -> at(port, "port")).toList();
    }

    private static List<Object> documents(KubernetesManifests manifests, String kind) {
        List<Object> documents = new ArrayList<>();
        manifests
                .files()
                .forEach(file -> new Load(LoadSettings.builder().build())
                        .loadAllFromString(file.content())
                        .forEach(documents::add));
        documents.removeIf(document -> !at(document, "kind").equals(kind));
        return documents;
    }
}
