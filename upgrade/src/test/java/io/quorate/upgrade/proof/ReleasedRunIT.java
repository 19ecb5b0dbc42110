// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.ReleasedFile;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.upgrade.execute.RollingUpgradeCoordinator;
import io.quorate.upgrade.execute.UpgradeExecution;
import io.quorate.upgrade.journal.FileUpgradeJournal;
import io.quorate.upgrade.observe.UpgradeObserver;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A released version was killed after it had restarted two nodes of three. */
@Tag("full")
class ReleasedRunIT {
    private static final Duration ENOUGH = Duration.ofMinutes(3);

    @TempDir
    private Path directory;

    @Test
    void itsRunIsTakenUpWhereItEnded() throws Exception {
        Path journal = ReleasedFile.of("76c3d39/upgrade-journal-no-topics").copyTo(directory);
        try (TestCluster cluster = TestCluster.builder()
                .clusterId("q1Sh-9_ISia_zwGINzRvyQ")
                .version("4.3.1")
                .nodes(3)
                .start()) {
            TestClusterLifecycle hands = new TestClusterLifecycle(cluster);
            Map<Integer, String> before = startIds(hands);
            RollingUpgradeCoordinator coordinator = RollingUpgradeCoordinator.builder(
                            Quorate.using(cluster.admin()), hands, FileUpgradeJournal.in(journal))
                    .gateTimeout(ENOUGH)
                    .nodeTimeout(ENOUGH)
                    .build();

            try (UpgradeExecution run = coordinator.start(restart(cluster, hands))) {
                UpgradeResult result = run.await(ENOUGH);

                assertThat(result.outcome()).as(result.toString()).isEqualTo(UpgradeResult.Outcome.FINISHED);
                assertThat(result.runId()).isEqualTo("fa529d6a-149b-43a7-93ae-5a147f107a92");
            }
            Map<Integer, String> after = startIds(hands);
            assertThat(after.get(3)).isNotEqualTo(before.get(3));
            assertThat(after).containsEntry(1, before.get(1)).containsEntry(2, before.get(2));
        }
    }

    private static UpgradePlan restart(TestCluster cluster, TestClusterLifecycle hands) {
        UpgradeSurvey survey = UpgradeObserver.builder(Quorate.using(cluster.admin()))
                .lifecycle(hands)
                .build()
                .observe();
        UpgradeRequest.Builder request = UpgradeRequest.restart();
        UpgradePlanner.targeting(request.build())
                .plan(survey)
                .preflight()
                .blocking()
                .forEach(finding -> request.override(finding.check(), "a test cluster"));
        return UpgradePlanner.targeting(request.build()).plan(survey);
    }

    private static Map<Integer, String> startIds(TestClusterLifecycle hands) {
        Map<Integer, String> ids = new TreeMap<>();
        for (int nodeId = 1; nodeId <= 3; nodeId++) {
            ids.put(nodeId, hands.status(nodeId).startId().orElse("stopped"));
        }
        return ids;
    }
}
