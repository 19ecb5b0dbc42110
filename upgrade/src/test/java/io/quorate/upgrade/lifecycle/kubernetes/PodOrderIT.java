// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesCrudDispatcher;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.mockwebserver.Context;
import io.fabric8.mockwebserver.MockWebServer;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.StopMode;
import io.quorate.upgrade.lifecycle.StopRequest;
import io.quorate.upgrade.lifecycle.internal.StopPostponedException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Which pods the lifecycle deletes while others of their StatefulSet are not ready. On the client's mock server, a namespace per test.
 * {@link PodOrderProof} shows what a real control plane does.
 */
class PodOrderIT {
    private static final Fence FENCE = new Fence("run-1", 1);

    /** Referenced, or its level is forgotten. */
    private static final Logger REQUESTS = Logger.getLogger(MockWebServer.class.getName());

    private static final KubernetesMockServer SERVER = new KubernetesMockServer(
            new Context(), new MockWebServer(), new HashMap<>(), new KubernetesCrudDispatcher(), false);
    private static final KubernetesClient CLIENT = connect();
    private static final AtomicInteger NAMESPACES = new AtomicInteger();
    private static final String SPEC = "spec: {containers: [{name: kafka, image: 'apache/kafka:4.2.0'}]}";

    private final String namespace = "test-" + NAMESPACES.incrementAndGet();

    /** Node 13 is in the third of four pods, whose ordinals begin at 5. */
    private final KubernetesLifecycle lifecycle = KubernetesLifecycle.builder(CLIENT, namespace)
            .statefulSet("set", List.of(11, 15, 13, 17))
            .startTimeout(Duration.ofMillis(100))
            .build();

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
        "unready ready ready ready, set-5",
        "ready crashed ready ready, set-6",
        "ready missing ready ready, set-6",
        "terminating ready ready ready, set-5",
        "unready unready unready unready, set-5"
    })
    void leavesAPodRunningThatWouldNotBeRecreated(String pods, String lower) {
        create("OrderedReady", pods);
        String uid = uid();

        assertThatThrownBy(this::stop)
                .isInstanceOf(LifecycleException.class)
                .hasMessageContaining("while pod " + lower + " is not ready");
        assertThat(uid()).isEqualTo(uid);
    }

    @ParameterizedTest
    @CsvSource({
        "OrderedReady, ready ready ready ready",
        "OrderedReady, ready ready ready crashed",
        "OrderedReady, ready ready unready ready",
        "OrderedReady, crashed ready crashed ready",
        "Parallel, crashed missing ready ready"
    })
    void deletesAPodThatWillBeRecreatedOrIsDown(String policy, String pods) {
        create(policy, pods);

        stop();

        assertThat(pod("set-7")).isNull();
    }

    @Test
    void aStopThatWaitedForALowerPodMustBeRepeated() {
        create("OrderedReady", "ready missing ready ready");

        assertThatThrownBy(() -> new PodOrder(CLIENT, new NodeSet(namespace, "set", 11, List.of(), 5), 13, "kafka")
                        .requireReplaceable(uid(), condition -> {
                            assertThat(condition.getAsBoolean()).isFalse();
                            createPod("set-6", "ready");
                            return condition.getAsBoolean();
                        }))
                .hasCauseInstanceOf(StopPostponedException.class);
        stop();

        assertThat(pod("set-7")).isNull();
    }

    @Test
    void killsAHungPodBehindAnUnreadyOne() {
        create("OrderedReady", "unready ready unready ready");

        lifecycle.stop(FENCE, 13, new StopRequest(uid(), StopMode.KILL, Duration.ofSeconds(1)));

        assertThat(pod("set-7")).isNull();
    }

    @Test
    void aStartDeletesACrashedPodAndNamesThePodThatHoldsBackItsReplacement() {
        create("OrderedReady", "unready ready crashed ready");

        assertThatThrownBy(() -> lifecycle.start(FENCE, 13)).hasMessageContaining("while pod set-5 is not ready");
        assertThat(pod("set-7")).isNull();
    }

    private void stop() {
        lifecycle.stop(FENCE, 13, new StopRequest(uid(), StopMode.CONTROLLED, Duration.ofSeconds(1)));
    }

    private String uid() {
        return pod("set-7").getMetadata().getUid();
    }

    private Pod pod(String name) {
        return CLIENT.pods().inNamespace(namespace).withName(name).get();
    }

    private void create(String policy, String pods) {
        apply(
                "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: set}, spec: {replicas: 4, ordinals: {start: 5},"
                        + " updateStrategy: {type: OnDelete}, podManagementPolicy: " + policy + ", template: {" + SPEC
                        + "}}}");
        int ordinal = 5;
        for (String state : pods.split(" ", -1)) {
            createPod("set-" + ordinal++, state);
        }
    }

    private void createPod(String name, String state) {
        if (state.equals("missing")) {
            return;
        }
        boolean isTerminating = state.equals("terminating");
        apply("{apiVersion: v1, kind: Pod, metadata: {name: " + name
                + (isTerminating ? ", finalizers: [a/b]}, " : "}, ")
                + SPEC.replace("spec: {", "spec: {terminationGracePeriodSeconds: 1, ")
                + ", status: {phase: Running, conditions: [{type: Ready, status: '"
                + (state.equals("ready") || isTerminating ? "True" : "False")
                + "'}], containerStatuses: [{name: kafka, state: {"
                + (state.equals("crashed") ? "terminated: {exitCode: 1}" : "running: {}") + "}}]}}");
        if (isTerminating) {
            CLIENT.pods().inNamespace(namespace).withName(name).delete();
        }
    }

    private void apply(String yaml) {
        CLIENT.resource("---\n" + yaml).inNamespace(namespace).create();
    }
}
