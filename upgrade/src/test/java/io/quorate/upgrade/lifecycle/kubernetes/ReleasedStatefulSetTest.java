// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesCrudDispatcher;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.mockwebserver.Context;
import io.fabric8.mockwebserver.MockWebServer;
import io.quorate.architecture.ReleasedFile;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * StatefulSets of an upgrade that a release began, on the client's mock server. Their tags are not Kafka releases: the run has found 4.2.1
 * in the image 1.2.1, and has given one of the two the image 1.3.1 for 4.3.1.
 */
@Tag("sweep")
class ReleasedStatefulSetTest {
    private static final String NAMESPACE = "kafka";
    private static final KafkaVersion FOUND = KafkaVersion.of("4.2.1");

    /** Referenced, or its level is forgotten. */
    private static final Logger REQUESTS = Logger.getLogger(MockWebServer.class.getName());

    private static final KubernetesMockServer SERVER = new KubernetesMockServer(
            new Context(), new MockWebServer(), new HashMap<>(), new KubernetesCrudDispatcher(), false);
    private static final KubernetesClient CLIENT = connect();

    private static KubernetesClient connect() {
        REQUESTS.setLevel(Level.WARNING);
        SERVER.init(InetAddress.getLoopbackAddress(), 0);
        return SERVER.createClient();
    }

    @AfterAll
    static void close() {
        CLIENT.close();
        SERVER.destroy();
    }

    @ParameterizedTest
    @CsvSource({"unreached, 4.2.1", "upgraded, 4.3.1"})
    void theFoundReleaseOverrulesTheTagAndLeadsBackToItsImage(String sample, String installed) throws IOException {
        String yaml =
                ReleasedFile.of("0682cb05/statefulset-" + sample + ".yaml").text();
        var set = CLIENT.resource(CLIENT.getKubernetesSerialization().unmarshal(yaml, StatefulSet.class))
                .inNamespace(NAMESPACE);
        KubernetesLifecycle lifecycle = KubernetesLifecycle.builder(CLIENT, NAMESPACE)
                .statefulSet(set.create().getMetadata().getName(), 0)
                .image(release -> "other/kafka:" + release)
                .build();
        assertThat(lifecycle.status(0).version()).contains(KafkaVersion.of(installed));

        lifecycle.install(new Fence("rollback", 2), 0, FOUND);

        assertThat(set.get().getSpec().getTemplate().getSpec().getContainers())
                .extracting(Container::getImage)
                .containsExactly("platform/kafka:1.2.1");
        assertThat(lifecycle.status(0).version()).contains(FOUND);
    }
}
