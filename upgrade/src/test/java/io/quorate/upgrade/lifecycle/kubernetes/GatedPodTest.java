// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.quorate.deploy.KubernetesManifests;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.QuorumKind;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the lifecycle reads from a generated pod whose init container has a gate. */
class GatedPodTest {
    private static final String ID = "q1Sh-9_ISia_zwGINzRvyQ";

    private static PodSpec generated(QuorumKind quorum) {
        String file = KubernetesManifests.builder(ClusterTopology.builder(ID)
                        .quorum(quorum)
                        .combined(1, 2, 3)
                        .build())
                .build()
                .files()
                .get(2)
                .content();
        return new KubernetesSerialization()
                .unmarshal(file.substring(file.indexOf("\n---\n") + 5), StatefulSet.class)
                .getSpec()
                .getTemplate()
                .getSpec();
    }

    @ParameterizedTest
    @EnumSource(names = {"STATIC", "DYNAMIC"})
    void theClusterIdIsKnown(QuorumKind quorum) {
        assertThat(KafkaContainerSpec.of(generated(quorum), "kafka")
                        .orElseThrow()
                        .clusterId())
                .contains(ID);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"if [ -e f ]; then exit; fi", "[ ! -e f ] || exit 0", "[ ! -e f ] || exec true", "[ -e f ] ||"})
    void theIdOfAFormatThatMayBeSkippedIsNotTrusted(String firstLine) {
        PodSpec spec = generated(QuorumKind.STATIC);
        spec.getInitContainers()
                .getFirst()
                .getCommand()
                .set(2, firstLine + "\nexec kafka-storage.sh format --cluster-id " + ID);

        assertThat(KafkaContainerSpec.of(spec, "kafka").orElseThrow().clusterId())
                .isEmpty();
    }

    @Test
    void aWaitingPodPointsToTheLogOfItsInitContainerButNotOfASidecar() {
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withName("kafka-node-0")
                .withNamespace("data")
                .withUid("1")
                .endMetadata()
                .withSpec(generated(QuorumKind.STATIC))
                .withNewStatus()
                .addNewInitContainerStatus()
                .withName("format")
                .withNewState()
                .withNewRunning("2027-01-01T00:00:00Z")
                .endState()
                .endInitContainerStatus()
                .endStatus()
                .build();
        KafkaPod waiting = new KafkaPod(pod, "kafka");

        assertThat(waiting.status(1, Optional.empty()).describe())
                .contains("kubectl -n data logs kafka-node-0 -c format");
        assertThat(waiting.containerToRead()).isEqualTo("format");
        assertThat(waiting.hasCrashed()).isFalse();

        pod.getSpec().getInitContainers().getFirst().setRestartPolicy("Always");
        assertThat(waiting.containerToRead()).isEqualTo("kafka");
    }
}
