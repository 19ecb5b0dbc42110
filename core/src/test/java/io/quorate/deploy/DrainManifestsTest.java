// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.quorate.deploy.lint.LintRule;
import io.quorate.deploy.lint.ManifestFile;
import io.quorate.deploy.lint.ManifestLint;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** {@code DrainProof}, in the upgrade module, shows what a real control plane does with these budgets. */
@Tag("sweep")
class DrainManifestsTest {
    private static final String BUDGET = "PodDisruptionBudget";

    static Stream<KubernetesManifests.Builder> layouts() {
        return Stream.of(
                        base().combined(1),
                        base().combined(1, 2, 3).brokers(4),
                        base().combined(1, 2).controllers(3).brokers(4),
                        base().controllers(1).brokers(11, 12, 13),
                        base().controllers(1, 2, 3).brokers(11, 12, 13, 14).spreadOver("a", "b", "c"))
                .map(topology -> KubernetesManifests.builder(topology.build()));
    }

    private static ClusterTopologyBuilder base() {
        return ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ");
    }

    @ParameterizedTest
    @MethodSource("layouts")
    void eachPodHasExactlyOneBudgetThatTheLintAccepts(KubernetesManifests.Builder layout) {
        for (KubernetesManifests manifests :
                List.of(layout.build(), layout.forbidEvictions().build())) {
            List<JsonObject> budgets = specs(manifests, BUDGET);
            assertThat(specs(manifests, "StatefulSet"))
                    .isNotEmpty()
                    .allSatisfy(set -> assertThat(budgets)
                            .filteredOn(budget -> selects(budget, set))
                            .hasSize(1));
            assertThat(ManifestLint.lint(manifests.files().stream()
                                    .map(file -> new ManifestFile(file.path(), file.content()))
                                    .toList())
                            .findings())
                    .noneMatch(finding -> finding.rule() == LintRule.K22);
        }
    }

    @ParameterizedTest
    @MethodSource("layouts")
    void aBudgetRequiresAllItsPodsButOneEvenIfTheyAreMissing(KubernetesManifests.Builder layout) {
        List<JsonObject> sets = specs(layout.build(), "StatefulSet");
        assertThat(specs(layout.build(), BUDGET)).isNotEmpty().allSatisfy(budget -> {
            int pods = sets.stream()
                    .filter(set -> selects(budget, set))
                    .mapToInt(set -> set.get("replicas").getAsInt())
                    .sum();
            assertThat(budget.keySet()).containsOnly("minAvailable", "selector");
            assertThat(budget.get("minAvailable").getAsInt()).isEqualTo(pods - 1);
        });
    }

    @ParameterizedTest
    @MethodSource("layouts")
    void forbiddingEvictionsChangesOnlyTheBudgets(KubernetesManifests.Builder layout) {
        List<RenderedFile> usual = layout.build().files();
        KubernetesManifests strict = layout.forbidEvictions().build();

        assertThat(strict.files())
                .filteredOn(file -> !usual.contains(file))
                .map(RenderedFile::path)
                .containsExactly("policies.yaml");
        assertThat(specs(strict, BUDGET)).isNotEmpty().allSatisfy(budget -> {
            assertThat(budget.keySet()).containsOnly("maxUnavailable", "selector");
            assertThat(budget.get("maxUnavailable").getAsInt()).isZero();
        });
    }

    @Test
    void aLogRecoveryMayTakeADay() {
        JsonObject probe = specs(
                        KubernetesManifests.builder(base().combined(1).build()).build(), "StatefulSet")
                .getFirst()
                .getAsJsonObject("template")
                .getAsJsonObject("spec")
                .getAsJsonArray("containers")
                .get(0)
                .getAsJsonObject()
                .getAsJsonObject("startupProbe");

        assertThat(Duration.ofSeconds(probe.get("periodSeconds").getAsLong()
                        * probe.get("failureThreshold").getAsLong()))
                .isEqualTo(Duration.ofDays(1));
    }

    private static boolean selects(JsonObject budget, JsonObject set) {
        return set.getAsJsonObject("template")
                .getAsJsonObject("metadata")
                .getAsJsonObject("labels")
                .entrySet()
                .containsAll(budget.getAsJsonObject("selector")
                        .getAsJsonObject("matchLabels")
                        .entrySet());
    }

    private static List<JsonObject> specs(KubernetesManifests manifests, String kind) {
        Load load = new Load(LoadSettings.builder().build());
        return manifests.files().stream()
                .flatMap(file -> StreamSupport.stream(
                        load.loadAllFromString(file.content()).spliterator(), false))
                .map(document -> new Gson().toJsonTree(document).getAsJsonObject())
                .filter(document -> document.get("kind").getAsString().equals(kind))
                .map(document -> document.getAsJsonObject("spec"))
                .toList();
    }
}
