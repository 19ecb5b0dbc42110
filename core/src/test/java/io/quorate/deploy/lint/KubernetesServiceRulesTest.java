// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class KubernetesServiceRulesTest {
    private static final String SERVICE_NAME = "  serviceName: kafka-nodes\n";

    private static EditedFile exposed(EditedFile file, int port) {
        return file.and(
                "---\napiVersion: v1\nkind: Service\nmetadata:\n  name: open\nspec:\n  type: NodePort\n  selector:\n    app: kafka\n  ports:\n    - port: "
                        + port + "\n");
    }

    private static EditedFile encrypted() {
        return EditedFile.kubernetes()
                .with("value: CLIENT:PLAINTEXT,CONTROLLER:PLAINTEXT", "value: CLIENT:SSL,CONTROLLER:SSL");
    }

    private static String withoutServices() {
        String all = EditedFile.kubernetes().text();
        return all.substring(all.indexOf("apiVersion: policy/v1"));
    }

    @Test
    void aSetWithoutServiceNameHasNoNamesInDns() {
        EditedFile none = EditedFile.kubernetes().without(SERVICE_NAME);

        assertThat(none.rules()).containsExactly(LintRule.K20);
        assertThat(none.saidBy(LintRule.K20)).containsExactly("kafka has no serviceName: its pods have no DNS names");
    }

    @Test
    void podsWaitForEachOtherOnlyIfTheyAreProbed() {
        EditedFile ordered = EditedFile.kubernetes()
                .with("podManagementPolicy: Parallel", "podManagementPolicy: OrderedReady")
                .with("publishNotReadyAddresses: true", "publishNotReadyAddresses: false");

        assertThat(ordered.saidBy(LintRule.K20)).hasSize(2).noneMatch(text -> text.contains("once you add"));
        assertThat(ordered.with("readinessProbe:", "ignored:").saidBy(LintRule.K20))
                .hasSize(2)
                .allMatch(text -> text.endsWith("once you add a readiness probe"));
    }

    @Test
    void aServiceThatIsNotThereIsNamed() {
        assertThat(EditedFile.kubernetes()
                        .with(SERVICE_NAME, "  serviceName: others\n")
                        .saidBy(LintRule.K20))
                .singleElement()
                .asString()
                .startsWith("service others of kafka is missing");
    }

    @Test
    void servicesMayBeInFilesThatWereNotGiven() {
        assertThat(new EditedFile("kubernetes.yaml", withoutServices()).rules()).isEmpty();
    }

    @Test
    void onlySeveralPodsNeedABudget() {
        String budget = EditedFile.kubernetes().text();
        budget = budget.substring(
                budget.indexOf("---\napiVersion: policy/v1"), budget.indexOf("---\napiVersion: apps/v1"));

        assertThat(EditedFile.kubernetes()
                        .without(budget)
                        .with("  replicas: 3\n", "  replicas: 1\n")
                        .saidBy(LintRule.K22))
                .isEmpty();
        assertThat(EditedFile.threeSets("app: kafka", "app: kafka", List.of("a", "b", "c"))
                        .without(budget.replace("maxUnavailable: 1", "minAvailable: 2"))
                        .saidBy(LintRule.K22))
                .hasSize(3);
    }

    @Test
    void whatIsEncryptedMayBeReached() {
        assertThat(exposed(encrypted().with("$(POD_NAME).kafka-nodes", "$(POD_NAME).example.com"), 9092)
                        .rules())
                .isEmpty();
    }

    @Test
    void controllersMayNotBeReachedEvenIfEncrypted() {
        assertThat(exposed(encrypted(), 9093).saidBy(LintRule.K27))
                .singleElement()
                .asString()
                .endsWith("exposes listener CONTROLLER outside the cluster, which is the controller listener");
        assertThat(exposed(EditedFile.kubernetes(), 9092).saidBy(LintRule.K27))
                .singleElement()
                .asString()
                .endsWith("exposes listener CLIENT outside the cluster, unencrypted");
    }
}
