// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesCrudDispatcher;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.mockwebserver.Context;
import io.fabric8.mockwebserver.MockWebServer;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A wrong image gives way to a corrected one, and the way back stays exact. On the client's mock server, a namespace per test. */
class CorrectedImageIT {
    private static final Fence FENCE = new Fence("run-1", 2);
    private static final KafkaVersion OLD = KafkaVersion.of("4.0.2");
    private static final KafkaVersion NEW = KafkaVersion.of("4.3.1");

    /** Referenced, or its level is forgotten. */
    private static final Logger REQUESTS = Logger.getLogger(MockWebServer.class.getName());

    private static final KubernetesMockServer SERVER = new KubernetesMockServer(
            new Context(), new MockWebServer(), new HashMap<>(), new KubernetesCrudDispatcher(), false);
    private static final KubernetesClient CLIENT = connect();
    private static final AtomicInteger NAMESPACES = new AtomicInteger();

    private final String namespace = "test-" + NAMESPACES.incrementAndGet();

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
    @CsvSource({
        "a/kafka:4.0.2-r7, a/kafka:4.3.1-r7, false",
        "a/kafka:4.0.2-r7, a/kafka:4.3.1-r7, true",
        "a/kafka:4.0.2-r7, a/kafka:4.3.0, false",
        "a/kafka:latest, a/kafka:typo, false",
        "a/kafka:latest, a/kafka:typo, true"
    })
    void usesACorrectedImageAndStillGoesBackExactly(String original, String wrong, boolean isRolledBack) {
        KubernetesLifecycle first =
                set("image: '" + original + "'").image(release -> wrong).build();
        first.install(FENCE, 0, NEW);
        if (isRolledBack) {
            first.install(FENCE, 0, OLD);
        }

        KubernetesLifecycle corrected = withImagesOf("right");
        List.of(0, 1).forEach(node -> corrected.install(FENCE, node, NEW));
        assertThat(kafka().getImage()).isEqualTo("right:kafka-4.3.1");

        List.of(0, 1).forEach(node -> corrected.install(FENCE, node, OLD));
        assertThat(kafka().getImage()).isEqualTo(original);
    }

    @Test
    void theRollbackOfADowngradeGoesBackExactly() {
        KubernetesLifecycle lifecycle = set("image: 'a/kafka:4.3.1-r7'")
                .image(release -> "other:kafka-" + release)
                .build();

        List.of(OLD, NEW, NEW).forEach(release -> lifecycle.install(FENCE, 0, release));

        assertThat(kafka().getImage()).isEqualTo("a/kafka:4.3.1-r7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.0.2", "4.3.1", "4.4.0"})
    void aLaterRunGoesBackToTheImageThatAnEarlierOneLeftRunning(String target) {
        set("image: 'a/kafka:4.0.2'").build().install(FENCE, 0, NEW);
        create(
                "{apiVersion: v1, kind: Pod, metadata: {name: set-0}, spec: {containers: [{name: kafka, image: 'a/kafka:4.3.1'}]},"
                        + " status: {phase: Running, containerStatuses: [{name: kafka, state: {running: {}}}]}}");
        KubernetesLifecycle later = withImagesOf("other");
        Fence laterRun = new Fence("run-2", 3);

        later.install(laterRun, 0, KafkaVersion.of(target));
        later.install(laterRun, 0, NEW);

        assertThat(kafka().getImage()).isEqualTo("a/kafka:4.3.1");
    }

    private KubernetesLifecycle withImagesOf(String repository) {
        return builder()
                .statefulSet("set", 0)
                .image(release -> repository + ":kafka-" + release)
                .build();
    }

    private KubernetesLifecycleBuilder set(String container) {
        create(
                "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: set}, spec: {replicas: 2, updateStrategy: {type: OnDelete},"
                        + " template: {spec: {containers: [{name: kafka, " + container + "}]}}}}");
        return builder().statefulSet("set", 0);
    }

    private KubernetesLifecycleBuilder builder() {
        return KubernetesLifecycle.builder(CLIENT, namespace);
    }

    private void create(String yaml) {
        CLIENT.load(new ByteArrayInputStream(("---\n" + yaml).getBytes(UTF_8)))
                .inNamespace(namespace)
                .create();
    }

    private Container kafka() {
        return template("set").getContainers().getFirst();
    }

    private PodSpec template(String name) {
        return CLIENT.apps()
                .statefulSets()
                .inNamespace(namespace)
                .withName(name)
                .get()
                .getSpec()
                .getTemplate()
                .getSpec();
    }
}
