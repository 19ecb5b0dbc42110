// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.tickets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.Await;
import io.quorate.error.ConsentRequiredException;
import io.quorate.error.KafkaOperationException;
import io.quorate.error.OutdatedPlanException;
import io.quorate.result.Consent;
import io.quorate.result.Plan;
import io.quorate.result.PlanChangedException;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Passes every kind of plan through the same code, as a self-service endpoint would. Only {@link PlanKind} knows their types. */
@Tag("full")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EveryPlanIT {
    private static final Map<PlanKind, List<String>> CONSENTS = Map.of(
            PlanKind.TOPICS, List.of("topic NAME=DATA_LOSS", "topic NAME=PRODUCER_BREAK"),
            PlanKind.ACCESS, List.of("quota of client-id NAME=AVAILABILITY"),
            PlanKind.POLICY,
                    List.of(
                            "quota of client-id NAME=AVAILABILITY",
                            "topic NAME=DATA_LOSS",
                            "topic NAME=PRODUCER_BREAK"),
            PlanKind.RESTORE, List.of("configs of topic NAME retention.ms=DATA_LOSS"),
            PlanKind.CONFIGS, List.of("topic NAME=DATA_LOSS", "topic NAME=PRODUCER_BREAK"),
            PlanKind.RECORD_DELETION, List.of("topic NAME=DATA_LOSS"),
            PlanKind.TOPIC_DELETION, List.of("topic NAME=DATA_LOSS"),
            PlanKind.ELECTION, List.of("topic NAME=DATA_LOSS"));

    private TestCluster shared;
    private TestCluster foreign;

    @BeforeAll
    void start() {
        foreign = TestCluster.builder().nodes(1).start();
        shared = threeBrokers().start();
    }

    @AfterAll
    void stop() {
        try {
            shared.close();
        } finally {
            foreign.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void isShownStoredConsentedToAndAppliedOnlyWhereItStillHolds(PlanKind kind) throws Exception {
        String name = kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
        switch (kind) {
            case MIGRATION -> {
                // Only a cluster with ZooKeeper can be asked to migrate, so the foreign cluster needs one too.
                try (TestCluster own = withZooKeeper().start();
                        TestCluster other = withZooKeeper().start()) {
                    PlanScene staleScene = new PlanScene(other, name + "-stale");
                    refuseStalePlan(kind, kind.adapter, staleScene);
                    serve(kind, kind.adapter, new PlanScene(own, name), staleScene);
                }
            }
            case ELECTION, RESTART -> {
                try (TestCluster own = threeBrokers().start()) {
                    serveOn(own, kind, name);
                }
            }
            default -> serveOn(shared, kind, name);
        }
    }

    private void serveOn(TestCluster cluster, PlanKind kind, String name) throws Exception {
        refuseStalePlan(kind, kind.adapter, new PlanScene(cluster, name + "-stale"));
        if (kind == PlanKind.ELECTION) {
            cluster.start(3);
        }
        PlanScene foreignScene = new PlanScene(foreign, name);
        foreignScene.prepare(PlanKind.TOPICS);
        serve(kind, kind.adapter, new PlanScene(cluster, name), foreignScene);
    }

    private <P extends Plan> void serve(
            PlanKind kind, PlanKind.Adapter<P> adapter, PlanScene scene, PlanScene foreignScene) throws Exception {
        scene.prepare(kind);
        List<Object> before = scene.read();

        P filed = adapter.planner().apply(scene, Set.of());
        assertThat(filed.isExecutable()).as(filed.describe()).isTrue();
        assertThat(filed).hasToString(filed.describe());
        String ticket = filed.toJson();
        Set<Consent> answer = approve(ticket);
        assertThat(answer).isEqualTo(filed.requiredConsents());
        assertThat(filed.requiredConsents())
                .extracting(consent -> consent.text().replace(scene.topic(), "NAME"))
                .isEqualTo(CONSENTS.getOrDefault(kind, List.of()));
        if (!answer.isEmpty()) {
            assertThatThrownBy(() ->
                            adapter.applier().apply(scene, filed, Set.of()).requireSuccess())
                    .hasCauseInstanceOf(ConsentRequiredException.class);
        }

        P approved = adapter.planner().apply(scene, answer);
        approved.requireSameAs(ticket);
        refuseOnForeignCluster(adapter, approved, answer, foreignScene);
        assertThat(scene.read()).isEqualTo(before);

        adapter.applier().apply(scene, approved, answer).requireSuccess();
        Await.until(() -> assertThat(scene.read()).isNotEqualTo(before));
    }

    private <P extends Plan> void refuseStalePlan(PlanKind kind, PlanKind.Adapter<P> adapter, PlanScene scene)
            throws Exception {
        scene.prepare(kind);
        Set<Consent> answer = approve(adapter.planner().apply(scene, Set.of()).toJson());
        P approved = adapter.planner().apply(scene, answer);
        String ticket = approved.toJson();
        scene.disturb(kind);
        List<Object> before = scene.read();

        // A migration reads the brokers again before each step, and takes a new one along. Only its ticket is void.
        if (kind != PlanKind.MIGRATION) {
            assertThatThrownBy(() ->
                            adapter.applier().apply(scene, approved, answer).requireSuccess())
                    .isInstanceOf(KafkaOperationException.class);
        }

        assertThatThrownBy(() -> adapter.planner().apply(scene, answer).requireSameAs(ticket))
                .isInstanceOf(PlanChangedException.class);
        assertThat(scene.read()).isEqualTo(before);
    }

    /** Whether a result or a refusal comes back, it has the same words and the same cause. */
    private <P extends Plan> void refuseOnForeignCluster(
            PlanKind.Adapter<P> adapter, P plan, Set<Consent> consents, PlanScene scene) throws Exception {
        List<Object> before = scene.read();

        assertThatThrownBy(() -> adapter.applier().apply(scene, plan, consents).requireSuccess())
                .isInstanceOf(KafkaOperationException.class)
                .hasMessageContaining("but this is cluster " + scene.clusterId())
                .hasCauseInstanceOf(OutdatedPlanException.class);

        assertThat(scene.read()).isEqualTo(before);
    }

    /** Reads the consents from the ticket with a parser that is not Quorate's, as the approver's web page would. */
    private static Set<Consent> approve(String ticket) {
        Map<?, ?> json = (Map<?, ?>) new Load(LoadSettings.builder().build()).loadFromString(ticket);
        return ((List<?>) json.get("requiredConsents"))
                .stream()
                        .map(consent -> Consent.parse((String) ((Map<?, ?>) consent).get("text")))
                        .collect(Collectors.toSet());
    }

    private static TestClusterBuilder threeBrokers() {
        return TestCluster.builder()
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2))
                .node(NodeSpec.broker(3))
                .property("min.insync.replicas", "1")
                .property("offsets.topic.num.partitions", "1")
                .property("transaction.state.log.num.partitions", "1");
    }

    private static TestClusterBuilder withZooKeeper() {
        return TestCluster.builder()
                .version("3.9.2")
                .layout(Layout.ZOOKEEPER)
                .nodes(2)
                .property("min.insync.replicas", "1")
                .property("offsets.topic.num.partitions", "1")
                .startTimeout(PlanScene.TIMEOUT);
    }
}
