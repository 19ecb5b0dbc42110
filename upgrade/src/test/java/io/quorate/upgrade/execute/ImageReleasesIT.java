// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesCrudDispatcher;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.mockwebserver.Context;
import io.fabric8.mockwebserver.MockWebServer;
import io.quorate.error.RefusedException;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.version.KafkaVersion;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs end on the right images, whatever their tags say. On a simulated cluster and the Kubernetes client's mock server. */
class ImageReleasesIT {
    /** Referenced, or its level is forgotten. */
    private static final Logger REQUESTS = Logger.getLogger(MockWebServer.class.getName());

    private static final KubernetesMockServer SERVER = new KubernetesMockServer(
            new Context(), new MockWebServer(), new HashMap<>(), new KubernetesCrudDispatcher(), false);
    private static final KubernetesClient CLIENT = connect();
    private static final AtomicInteger NAMESPACES = new AtomicInteger();
    private static final int NEVER = 0;

    @SuppressWarnings("NullAway.Init") // set by createCluster
    private Simulation simulation;

    @SuppressWarnings("NullAway.Init") // set by createCluster
    private SimulatedStatefulSets sets;

    enum Tag {
        RELEASE(release -> "apache/kafka:" + release),
        DIGEST(release -> "apache/kafka@sha256:" + release.replace(".", "")),
        CONFLUENT(release -> "confluentinc/cp-kafka:8" + release.substring(1)),
        COMPANY(release -> "registry.example:5000/platform/kafka:1" + release.substring(1));

        @SuppressWarnings("ImmutableEnumChecker")
        final Function<String, String> image;

        Tag(Function<String, String> image) {
            this.image = image;
        }
    }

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

    static List<Arguments> table() {
        List<Arguments> rows = new ArrayList<>();
        for (Tag tag : Tag.values()) {
            for (String target : List.of("4.3.1", "4.2.2", "4.2.0", "4.1.2")) {
                for (int failingStop : List.of(1, 2, NEVER)) {
                    rows.add(Arguments.of(tag, target, failingStop));
                }
            }
        }
        return rows;
    }

    @ParameterizedTest
    @MethodSource("table")
    void aRollbackRestoresTheImagesAndLeavesOtherStatefulSetsAlone(Tag tag, String target, int failingStop) {
        createCluster(tag);
        UpgradePlan plan = plan(tag.image.apply(target), target);

        startUntil(plan, failingStop);

        assertRollsBack(plan, tag);
    }

    @ParameterizedTest
    @CsvSource({"DIGEST, 4.2.2, 2", "DIGEST, 4.2.0, 0", "CONFLUENT, 4.3.1, 1", "COMPANY, 4.3.1, 1"})
    void aRunThatRecordedNoReleasesIsRolledBack(Tag tag, String target, int failingStop) {
        createCluster(tag);
        UpgradePlan plan = plan(tag.image.apply(target), target);
        sets.isTold = false;
        startUntil(plan, failingStop);
        sets.isTold = true;

        assertRollsBack(plan, tag);
    }

    @ParameterizedTest
    @EnumSource
    void aResumedUpgradeAndALaterDowngradeInstallTheImagesThatAreNamed(Tag tag) {
        createCluster(tag);
        UpgradePlan upgrade = plan(tag.image.apply("4.3.1"), "4.3.1");
        startUntil(upgrade, 2);
        startUntil(upgrade, NEVER);
        coordinator().abandon("to downgrade");

        startUntil(plan(tag.image.apply("4.3.0"), "4.3.0"), NEVER);
    }

    @ParameterizedTest
    @EnumSource
    void aCorrectedImageReplacesAWrongOneThatRuns(Tag tag) {
        createCluster(tag);
        String wrong = tag.image.apply("4.2.2");
        sets.contents.put(wrong, KafkaVersion.of("4.2.2"));
        UpgradePlan plan = plan(tag.image.apply("4.3.1"), "4.3.1");
        sets.newImage = wrong;
        assertThat(RunProblem.sentencesOf(await(coordinator().start(plan)).problems()))
                .anyMatch(reason -> reason.contains("expected 4.3.1"));

        sets.newImage = tag.image.apply("4.3.1");
        startUntil(plan, NEVER);

        assertRollsBack(plan, tag);
    }

    @ParameterizedTest
    @CsvSource({"DIGEST, 4.2.2", "CONFLUENT, 4.3.1", "COMPANY, 4.2.2"})
    void theRollbackOfARunThatChangedNothingInstallsNothing(Tag tag, String target) {
        createCluster(tag);
        UpgradePlan plan = plan(tag.image.apply(target), target);
        sets.failsAtOnce = true;
        assertThatThrownBy(() -> await(coordinator().start(plan))).hasStackTraceContaining("has crashed");
        sets.failsAtOnce = false;

        assertRollsBack(plan, tag);
    }

    @Test
    void theRollbackOfAPlanThatWasNeverStartedInstallsNothing() {
        createCluster(Tag.CONFLUENT);

        assertRollsBack(plan(Tag.CONFLUENT.image.apply("4.3.1"), "4.3.1"), Tag.CONFLUENT);
    }

    /** Kafka reports no patch number, so nothing would show that the rollback had installed the new image. */
    @ParameterizedTest
    @EnumSource(names = {"DIGEST", "CONFLUENT", "COMPANY"})
    void theRollbackOfAPatchUpgradeThatWasNeverStartedIsRefusedIfTheImagesNameNoRelease(Tag tag) {
        createCluster(tag);
        UpgradePlan plan = plan(tag.image.apply("4.2.2"), "4.2.2");

        assertThatThrownBy(() -> await(coordinator().rollBack(plan)).requireSuccess())
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("source(");

        assertThat(sets.imagesOfPods.values()).containsOnly(tag.image.apply("4.2.1"));
        assertThat(sets.stops).isZero();
    }

    @Test
    void aPatchUpgradeByHandIsUndoneAsTheRefusalAdvises() {
        createCluster(Tag.DIGEST);
        sets.newImage = Tag.DIGEST.image.apply("4.2.0");
        sets.contents.put(sets.newImage, KafkaVersion.of("4.2.0"));

        startUntil(
                UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.to(KafkaVersion.of("4.2.0")))
                                .source(KafkaVersion.of("4.2.1"))
                                .build())
                        .plan(simulation.survey()),
                NEVER);
    }

    @Test
    void theRollbackWritesNothingToAStatefulSetThatOnlyAnEarlierUpgradeChanged() {
        createCluster(Tag.RELEASE);
        StatefulSet single = sets.statefulSet("single");
        single.getMetadata().setAnnotations(Map.of("quorate.io/former-image", "apache/kafka:4.1.0"));
        single.getSpec().getUpdateStrategy().setType("RollingUpdate");
        StatefulSet before = CLIENT.resource(single).update();
        UpgradePlan plan = plan("apache/kafka:4.3.1", "4.3.1");
        startUntil(plan, 1);

        assertRollsBack(plan, Tag.RELEASE);

        assertThat(sets.statefulSet("single")).isEqualTo(before);
    }

    @Test
    void aTagThatHasMovedToTheTargetIsKept() {
        createCluster(Tag.DIGEST);

        startUntil(plan(sets.imageOfTemplate("pair"), "4.2.2"), NEVER);

        assertThat(simulation.cluster().nodes.values()).allMatch(node -> node.runs.equals(KafkaVersion.of("4.2.2")));
    }

    private void createCluster(Tag tag) {
        simulation = Simulation.of(Simulation.combined(SimulatedCluster.Weather.CALM, KafkaVersion.of("4.2.1")))
                .with(SwapOrder.INSTALL_STOP_START);
        sets = new SimulatedStatefulSets(
                simulation, CLIENT, "test-" + NAMESPACES.incrementAndGet(), tag.image.apply("4.2.1"));
    }

    private UpgradePlan plan(String image, String target) {
        sets.newImage = image;
        sets.contents.put(image, KafkaVersion.of(target));
        return UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.to(KafkaVersion.of(target)))
                        .build())
                .plan(simulation.survey());
    }

    private void startUntil(UpgradePlan plan, int failingStop) {
        sets.failingStop = failingStop;
        if (failingStop == NEVER) {
            await(coordinator().start(plan)).requireSuccess();
            assertThat(sets.imagesOfPods.values()).containsOnly(sets.newImage);
        } else {
            assertThatThrownBy(() -> await(coordinator().start(plan))).hasStackTraceContaining("has crashed");
        }
    }

    private void assertRollsBack(UpgradePlan plan, Tag tag) {
        String original = tag.image.apply("4.2.1");
        List<Integer> untouchedNodes = SimulatedStatefulSets.SETS.entrySet().stream()
                .filter(set -> sets.imageOfTemplate(set.getKey()).equals(original))
                .flatMap(set -> set.getValue().stream())
                .toList();
        simulation.cluster().rounds.clear();

        await(coordinator().rollBack(plan)).requireSuccess();

        assertThat(sets.imagesOfPods.values()).containsOnly(original);
        assertThat(SimulatedStatefulSets.SETS.keySet())
                .map(sets::imageOfTemplate)
                .containsOnly(original);
        assertThat(simulation.cluster().rounds)
                .noneMatch(round -> round.stream().anyMatch(untouchedNodes::contains));
    }

    private RollingUpgradeCoordinator coordinator() {
        return RollingUpgradeCoordinator.builder(simulation.cluster(), sets, simulation.journal())
                .time(simulation.cluster())
                .runner(tasks -> tasks.forEach(Runnable::run))
                .build();
    }

    private static UpgradeResult await(UpgradeExecution execution) {
        return execution.await(Duration.ofMinutes(2));
    }
}
