// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.problem.Problem;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a run does if Kafka would take the text of a reference for its value. */
class UnresolvedReferencesTest {
    private static final String USERS = "listener.name.clients.plain.sasl.jaas.config";
    private static final String KEY = "replica.selector.class";
    private static final String REFERENCE = "${secrets:/etc/secrets:ops}";

    private final Simulation simulation = Simulation.small();
    private final SimulatedCluster cluster = simulation.cluster();
    private final Set<String> missing = simulation.lifecycle().missingSecrets;

    @BeforeEach
    void declareTheProvider() {
        setEverywhere("config.providers", "secrets");
        setEverywhere("config.providers.secrets.class", "a.Provider");
    }

    @Test
    void aNodeKeepsRunningUntilItHasItsSecret() {
        missing.add(REFERENCE);
        UpgradePlan plan = simulation.restart(KEY, REFERENCE);

        UpgradeResult result = simulation.start(plan);

        assertThat(result.problems()).extracting(Problem::kind).containsOnly(Problem.Kind.UNSAFE);
        assertThat(result.describe()).contains("was not stopped", "In " + KEY + ": there is no file");
        assertThat(cluster.nodes.values()).allMatch(node -> node.running && !node.files.containsKey(KEY));
        missing.clear();
        assertThat(simulation.start(plan).outcome()).isEqualTo(Outcome.FINISHED);
    }

    @Test
    void aChangeThatReplacesTheReferenceIsNotHeldUpByIt() {
        setEverywhere(KEY, REFERENCE);
        missing.add(REFERENCE);

        assertThat(simulation.start(simulation.restart("num.io.threads", "5")).outcome())
                .isEqualTo(Outcome.BLOCKED);
        assertThat(simulation.start(simulation.restart(KEY, "new")).outcome()).isEqualTo(Outcome.FINISHED);
    }

    @Test
    void aRollbackIsHeldUpOnlyByAReferenceThatLetsSomebodyIn() {
        setEverywhere(USERS, "user_ops=" + REFERENCE);
        setEverywhere("ssl.key.password", "${secrets:/etc/secrets:key}");
        UpgradePlan plan = simulation.restart(KEY, "new");
        simulation.start(plan).requireSuccess();
        missing.addAll(Set.of(REFERENCE, "${secrets:/etc/secrets:key}"));

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "was not stopped", USERS);
        assertThat(cluster.nodes.values()).allMatch(node -> node.running);

        missing.remove(REFERENCE);
        assertThat(simulation.rollBack(plan).describe())
                .contains("ROLLED_BACK", "a reference in ssl.key.password that Kafka cannot resolve");
    }

    @Test
    void aNodeThatIsDownIsNotStartedWithAReferenceAsAUsersPassword() {
        setEverywhere(USERS, "user_ops=" + REFERENCE);
        UpgradePlan plan = simulation.restart(KEY, SimulatedLifecycle.FATAL);
        cluster.beforeStop = _ -> missing.add(REFERENCE);

        assertThat(simulation.start(plan).describe()).contains("BLOCKED", "was not started", USERS);
        assertThat(cluster.nodes.values()).filteredOn(node -> !node.running).hasSize(1);

        cluster.beforeStop = _ -> {};
        missing.clear();
        assertThat(simulation.rollBack(plan).outcome()).isEqualTo(Outcome.ROLLED_BACK);
        assertThat(cluster.nodes.values()).allMatch(node -> node.running);
    }

    @Test
    void aLifecycleThatCannotTellBlocksNothingAndIsListedOnlyForNodesWithAProvider() {
        simulation.lifecycle().checksReferences = false;
        cluster.node(1).files.remove("config.providers");

        UpgradeResult result = simulation.start(simulation.restart(KEY, "new"));

        assertThat(result.outcome()).isEqualTo(Outcome.FINISHED);
        assertThat(result.unverified())
                .extracting(Problem::message)
                .anyMatch(text -> text.contains("node 2 can resolve its references"))
                .noneMatch(text -> text.contains("node 1 can resolve its references"));
    }

    private void setEverywhere(String key, String value) {
        cluster.nodes.values().forEach(node -> {
            node.files.put(key, value);
            node.loaded.put(key, value);
        });
    }
}
