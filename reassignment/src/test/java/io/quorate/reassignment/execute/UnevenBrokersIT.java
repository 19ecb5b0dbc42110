// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.reassignment.Brokers;
import io.quorate.reassignment.Everywhere;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.RackRule;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Three brokers with two log dirs each, of which the third has no rack. Plans are made from what they say. */
@CanIgnoreReturnValue
@Tag("full")
class UnevenBrokersIT extends LiveReassignments {
    private static final String CORDONED = "cordoned.log.dirs";

    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(Brokers.builder()
            .node(NodeSpec.combined(1).withRack("a"))
            .node(NodeSpec.broker(2).withRack("b"))
            .node(NodeSpec.broker(3))
            .logDirs(2));

    @Override
    TestCluster cluster() {
        return KAFKA.cluster();
    }

    @Test
    void aBrokerWithoutARackIsRefusedByStrictPlansAndNamedByOthers() throws Exception {
        create("racked 1>1", Map.of());
        var request = ReassignmentRequest.builder(new ReassignmentGoal.ChangeReplicationFactor(3, Map.of()))
                .topics("racked"::equals);

        assertThat(plan(request.racks(RackRule.STRICT)).problems())
                .extracting(PlanProblem::describe)
                .anySatisfy(text -> assertThat(text).contains("Broker 3: has no rack"));
        ReassignmentPlan lenient = plan(request.racks(RackRule.BEST_EFFORT));
        assertThat(lenient.describe()).contains("broker.rack is not set on broker 3,");
        assertThat(lenient.moves()).hasSize(1);
    }

    @Test
    void relievesTheFullestBrokerByNoMoreThanItTakes() throws Exception {
        LivePlan heavy = create(LivePlan.of("heavy", 6, "1>1"), Map.of());
        Numbers.fill(cluster().clientConfig(), "heavy", 6, 6);

        // All brokers are on one disk here, so none has room for what another should give up.
        assertThat(plan(ReassignmentRequest.builder(new ReassignmentGoal.RelieveDisks(1e-6)))
                        .describe())
                .contains("stays above the limit");

        // Its share is two partitions, so it may keep four.
        var request = ReassignmentRequest.builder(new ReassignmentGoal.RelieveBrokers(2.2));
        ReassignmentPlan plan = plan(request);
        assertThat(plan.moves()).hasSize(2);
        run(builder(), plan).throwIfFailed();

        List<List<Integer>> expected = new ArrayList<>(heavy.from());
        plan.moves().forEach(move -> expected.set(move.partition().partition(), move.to()));
        assertReplicas("heavy", expected);
        Everywhere.awaitOnce(
                admin(),
                _ -> plan(request).moves().stream()
                        .map(move -> "still to move: " + move)
                        .toList());
    }

    @Test
    void aCordonedLogDirGetsNothingAndStopsNothing() throws Exception {
        assumeTrue(Brokers.areAtLeast("4.3"), "cordons need Kafka 4.3");
        LivePlan target = create(LivePlan.of("beside", 4, "1>1,2"), Map.of());
        set(
                ConfigResource.Type.BROKER,
                "2",
                CORDONED,
                cluster().node(2).dataDirectory().toString());
        Everywhere.awaitOnce(admin(), _ -> cordoned(state()).isEmpty() ? List.of("nothing is cordoned") : List.of());
        try {
            var request = ReassignmentRequest.builder(new ReassignmentGoal.ChangeReplicationFactor(2, Map.of()))
                    .topics("beside"::equals)
                    .exclude(Set.of(3));
            run(builder(), plan(request)).throwIfFailed();

            assertReplicas("beside", target.to());
            assertThat(cordoned(state()).orElseThrow().sizes().keySet())
                    .noneMatch(partition -> partition.topic().equals("beside"));
        } finally {
            set(ConfigResource.Type.BROKER, "2", CORDONED, "");
        }
    }

    @Test
    void aRunThatIsKilledAtAnyWriteOfItsJournalIsFinishedByTheNext(@TempDir Path directory) throws Exception {
        KillingJournal journal = new KillingJournal(FileJournal.in(directory));
        ReassignmentExecutor executor = builder()
                .pollInterval(Duration.ofMillis(20))
                .journal(journal)
                .throttle(DataRate.ofMegabytesPerSecond(50))
                .build();
        int kills = 0;
        for (; kills < 100; kills++) {
            LivePlan target = create("killed" + kills + " 1,2>3,1", Map.of());
            ReassignmentPlan plan = target.plan(admin());
            journal.killAtWrite(1 + kills / 2, kills % 2 == 1);
            try {
                executor.prepare(plan).run().throwIfFailed();
                break; // it has fewer writes
            } catch (CallFault.Killed killed) {
                executor.prepare(plan).run().throwIfFailed();
            }
            assertReplicas(target.topic(), target.to());
            assertThrottles(target.topic(), Map.of());
            assertThat(journal.unfinished(plan.clusterId())).isEmpty();
        }
        assertThat(kills).isBetween(10, 99);
    }

    private ReassignmentPlan plan(ReassignmentRequest.Builder request) {
        return ReassignmentPlanner.plan(state(), request.build());
    }

    private static Optional<LogDir> cordoned(ClusterState state) {
        return state.logDirs().orElse(Map.of()).getOrDefault(2, List.of()).stream()
                .filter(LogDir::cordoned)
                .findFirst();
    }
}
