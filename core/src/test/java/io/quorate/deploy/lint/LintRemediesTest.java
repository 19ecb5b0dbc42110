// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A remedy that would harm a cluster with data says so, and gives the other way. {@link LintRemediesIT} follows them. */
class LintRemediesTest {
    private static final EditedFile BROKER = EditedFile.properties("process.roles=broker", "node.id=1");

    @Test
    void aSuggestedKeyNeverChangesTheUnitInSilence() {
        assertThat(fix(BROKER.and("log.retention.days=30"), LintRule.K29))
                .contains("log.retention.hours=720?", "can delete existing records");
        assertThat(fix(BROKER.and("log.retention.days=-1"), LintRule.K29)).contains("log.retention.hours=-1?");
        assertThat(fix(BROKER.and("log.retention.days=${DAYS}"), LintRule.K29)).contains("converted to milliseconds");
        assertThat(fix(BROKER.and("log.retention.mins=30"), LintRule.K29)).contains("converted to milliseconds");
    }

    @Test
    void aStoredMinIsrIsChangedTooAndOnlyWithThreeReplicas() {
        EditedFile file = BROKER.and(
                "default.replication.factor=3\ntransaction.state.log.replication.factor=2\ntransaction.state.log.min.isr=1");
        assertThat(fix(file, LintRule.K12)).contains("cluster default with configs()");
        assertThat(fix(file, LintRule.K13))
                .containsSubsequence("factor=3", "min.isr=2", "reassignment", "__transaction_state");
    }

    @Test
    void dataIsMovedBeforeItsDirectoryChanges() {
        assertThat(fix(BROKER, LintRule.K17)).startsWith("For a new node").contains("first stop it and move");
        assertThat(fix(EditedFile.kubernetes().withoutClaims(), LintRule.K18))
                .startsWith("For a new node")
                .contains("while it still runs");
    }

    @Test
    void aClusterWithZooKeeperIsMigrated() {
        EditedFile file = new EditedFile(
                "compose.yaml",
                "services: {kafka: {image: confluentinc/cp-kafka, environment: {KAFKA_ZOOKEEPER_CONNECT: z}}}");
        assertThat(fix(file, LintRule.K25))
                .startsWith("If the cluster has data, pin")
                .containsSubsequence("zookeeper-to-kraft.md", "Only for a new cluster", "process.roles");
    }

    @Test
    void anExistingQuorumGrowsByTheGuide() {
        assertThat(fix(EditedFile.found("apache-default-directory.yml"), LintRule.K08))
                .startsWith("For a new cluster")
                .contains("never add or remove voters", "one-to-three.md");
    }

    private static String fix(EditedFile file, LintRule rule) {
        assertThat(file.fixedBy(rule)).hasSize(1);
        return file.fixedBy(rule).getFirst();
    }
}
