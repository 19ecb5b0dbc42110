// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamedClaimsTest {
    private static final String MOUNT = "mountPath: /var/lib/kafka/data\n";
    private static final EditedFile ONE_POD = EditedFile.kubernetes()
            .withoutClaims()
            .with("replicas: 3", "replicas: 1")
            .with(
                    "      containers:",
                    "      volumes: [{name: data, persistentVolumeClaim: {claimName: one}}]\n      containers:");
    private static final EditedFile RECREATED = ONE_POD.with("StatefulSet", "Deployment")
            .with("podManagementPolicy: Parallel", "strategy: {type: Recreate}")
            .with("metadata.labels['apps.kubernetes.io/pod-index']", "metadata.labels['node-id']");

    @Test
    void oneRecreatedPodHasStableStorage() {
        assertThat(RECREATED.rules()).doesNotContain(LintRule.K17, LintRule.K18);
    }

    @Test
    void aRollingUpdateNeedsOnlyAnotherStrategy() {
        assertThat(RECREATED.without("strategy: {type: Recreate}").fixedBy(LintRule.K18))
                .containsExactly("Set strategy: {type: Recreate, rollingUpdate: null}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            replicas: 1                             | replicas: 2
            persistentVolumeClaim: {claimName: one} | emptyDir: {}
            mountPath: /var/lib/kafka/data          | mountPath: /etc/kafka
            data/records                            | data/$(POD_NAME)
            data/records                            | data/$HOSTNAME
            mountPath: /var/lib/kafka/data          | mountPath: /var/lib/kafka/data~subPathExpr: $(POD_NAME)
            node-id                                 | apps.kubernetes.io/pod-index
            """)
    void aDeploymentThatNeedsStableNamesOrVolumesIsAnError(String place, String replacement) {
        assertThat(RECREATED
                        .with(place, replacement.replace("~", "\n              "))
                        .saidBy(LintRule.K18))
                .containsExactly("kafka is a Deployment: its pods have no stable names or volumes");
    }

    @Test
    void recordsAtTheRootOfANamedClaimAreAWarning() {
        EditedFile atRoot = ONE_POD.with("data/records", "data");

        assertThat(atRoot.verdicts()).contains("WARNING K17").doesNotContain("ERROR K17");
        assertThat(atRoot.with(MOUNT, MOUNT + "              subPath: kafka\n").rules())
                .doesNotContain(LintRule.K17);
    }

    @Test
    void twoWorkloadsCannotShareADirectoryOfAClaim() {
        EditedFile second = new EditedFile(
                        "", RECREATED.text().substring(RECREATED.text().indexOf("---\napiVersion: apps")))
                .with("  name: kafka\n  namespace", "  name: second\n  namespace");

        assertThat(RECREATED.and(second.text()).saidBy(LintRule.K17))
                .singleElement()
                .asString()
                .contains("same claim data/one");
        assertThat(RECREATED
                        .and(second.with("claimName: one", "claimName: two").text())
                        .rules())
                .doesNotContain(LintRule.K17);
        assertThat(RECREATED
                        .and(second.with(MOUNT, MOUNT + "              subPath: second\n")
                                .text())
                        .rules())
                .doesNotContain(LintRule.K17);
    }
}
