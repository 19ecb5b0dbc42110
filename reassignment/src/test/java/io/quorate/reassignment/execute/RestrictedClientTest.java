// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Gap;
import io.quorate.cluster.TopicVisibility;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.PreferredLeaderNotAvailableException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs of a principal that lacks ACLs, or on a service that lacks APIs. */
class RestrictedClientTest {
    private static final ReassignmentGoal DRAIN = new ReassignmentGoal.Decommission(Set.of(1));
    private final Rig rig = new Rig();
    private final ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4)
            .topic("orders", 1, List.of(List.of(1, 2), List.of(2, 1)))
            .topic("ledger", 1, List.of(List.of(1, 2)));
    private final Restrictions restrictions = cluster.restrictions;

    @Test
    void aDeniedThrottleEndsTheRunAndLeavesNothing() {
        restrictions.configWrites.put(
                ConfigResource.Type.TOPIC, new TopicAuthorizationException("Missing ACL: ALTER_CONFIGS"));

        assertEndedCleanly(run(DRAIN), "Missing ACL: ALTER_CONFIGS");
        assertThat(cluster.submitted()).isZero();
    }

    @Test
    void aDeniedCordonIsNotTakenForAnOldMetadataVersion() {
        restrictions.cordons = Optional.of(new ClusterAuthorizationException("Missing ACL: ALTER_CONFIGS"));

        assertEndedCleanly(run(DRAIN), "Missing ACL: ALTER_CONFIGS");
    }

    @Test
    void namesWhatItCannotRemoveAfterAclsWereRevoked() {
        rig.atFirstFlight(() -> {
            var denied = new ClusterAuthorizationException("Missing ACL: ALTER_CONFIGS");
            restrictions.cordons = Optional.of(denied);
            restrictions.configWrites.put(ConfigResource.Type.BROKER, denied);
            restrictions.reads.put(
                    Section.REASSIGNMENTS, new Gap("reassignments", Gap.Category.DENIED, "Missing ACL: DESCRIBE"));
        });

        ReassignmentResult result = run(DRAIN);

        assertThat(result.describe())
                .contains(
                        "FAILED",
                        "Missing ACL: DESCRIBE",
                        "could not be cancelled",
                        "broker 1 is still cordoned",
                        "the throttle of");
        assertThat(result.took()).isLessThan(Duration.ofSeconds(2));
    }

    @ParameterizedTest
    @EnumSource(
            value = Gap.Category.class,
            names = {"DENIED", "UNSUPPORTED"})
    void neitherPlansNorWaitsWithoutLogDirsUnlessOnlyLeadersChange(Gap.Category kind) {
        ReassignmentPlan plan = Plans.observed(cluster, DRAIN);
        restrictions.reads.put(Section.LOG_DIRS, new Gap("log dirs", kind, "not for tenants"));

        assertEndedCleanly(rig.run(cluster, plan), "not for tenants");
        assertThatThrownBy(() -> run(new ReassignmentGoal.Rebalance()))
                .satisfies(
                        Failures.refused(kind == Gap.Category.DENIED ? Problem.Kind.DENIED : Problem.Kind.UNSUPPORTED))
                .hasMessageContaining("not for tenants");
        run(new ReassignmentGoal.EvacuateLeadership(Set.of(1))).throwIfFailed();
        assertThat(cluster.partition("orders", 0).leader).isEqualTo(2);
    }

    @Test
    void reportsTheErrorOfEachElection() {
        restrictions.elections = Optional.of(new PreferredLeaderNotAvailableException("shutting down"));

        assertThatThrownBy(run(new ReassignmentGoal.EvacuateLeadership(Set.of(1)))::throwIfFailed)
                .hasMessageContaining(
                        "orders-0 is not yet led by its preferred leader: PreferredLeaderNotAvailableException: shutting down");
    }

    @Test
    void needsElectionsOnlyForGoalsAboutLeaders() {
        restrictions.elections = Optional.of(new UnsupportedVersionException("no ElectLeaders"));
        ReassignmentPlan reorder = Plans.of(cluster, Map.of(new TopicPartition("orders", 0), List.of(2, 1)));

        assertThat(rig.run(cluster, reorder).throwIfFailed().describe()).contains("no ElectLeaders");
        assertEndedCleanly(run(new ReassignmentGoal.EvacuateLeadership(Set.of(1))), "no ElectLeaders");
    }

    @Test
    void refusesGoalsAboutWholeBrokersInThePlanAndAtTheStart() {
        for (ReassignmentGoal goal : List.of(
                DRAIN,
                new ReassignmentGoal.ReplaceBroker(1, 3),
                new ReassignmentGoal.EvacuateLeadership(Set.of(1)),
                new ReassignmentGoal.RelieveDisks(0.9))) {
            restrictions.visibility = TopicVisibility.complete();
            ReassignmentPlan earlier = Plans.observed(cluster, goal);
            hide();

            assertThat(Plans.observed(cluster, goal).describe()).contains("no valid plan", "hidden topics (ledger)");
            assertThatThrownBy(() -> rig.run(cluster, earlier))
                    .satisfies(Failures.refused(Problem.Kind.DENIED))
                    .hasMessageContaining("hidden topics (ledger)");
        }
        assertThat(cluster.submitted()).isZero();
    }

    @Test
    void doesNotCallABrokerEmptyOnWhichAHiddenTopicWasCreatedMeanwhile() {
        rig.atFirstFlight(() -> {
            cluster.topic("late", 1, List.of(List.of(1)));
            restrictions.visibility = TopicVisibility.partial(Set.of("late"));
        });

        ReassignmentResult result = run(DRAIN);

        assertEndedCleanly(result, "hidden topics (late)");
        assertThat(result.describe()).doesNotContain("hosts 0");
    }

    @Test
    void doesNotTakeAHiddenTopicForADeletedOne() {
        ReassignmentPlan plan = Plans.of(cluster, Map.of(new TopicPartition("ledger", 0), List.of(1, 3)));
        hide();

        assertEndedCleanly(rig.run(cluster, plan), "hidden topics (ledger)");
        assertThat(Plans.observed(cluster, plan.request().goal()).describe())
                .contains("no valid plan", "hidden topics (ledger)");
    }

    @Test
    void runsOtherGoalsAndSaysIfTheyArePartial() {
        hide();

        assertThat(run(new ReassignmentGoal.ChangeReplicationFactor(0, Map.of("orders", 3)))
                        .throwIfFailed()
                        .describe())
                .doesNotContain("partial");
        assertThat(Plans.observed(cluster, new ReassignmentGoal.Rebalance()).describe())
                .contains("This plan is partial");
        assertThat(run(new ReassignmentGoal.Rebalance()).throwIfFailed().describe())
                .contains("This result is partial");
    }

    @Test
    void unknownCompletenessNeedsTheAcknowledgement() {
        ReassignmentExecutor executor =
                ReassignmentExecutor.builder(cluster, cluster.throttles).build();
        cluster.kill(4);
        restrictions.visibility = TopicVisibility.unknown(new Gap("ACLs", Gap.Category.DENIED, "denied"));

        assertThatThrownBy(() -> run(DRAIN)).hasMessageContaining("assumeAllTopicsVisible()");
        assertThatThrownBy(() -> executor.unregister(4)).hasMessageContaining("assumeAllTopicsVisible()");
        assertThat(cluster.brokers).contains(4);

        restrictions.visibility = restrictions.visibility.acknowledged();
        run(DRAIN).throwIfFailed();
        executor.unregister(4);
        assertThat(cluster.brokers).doesNotContain(4);
    }

    private void hide() {
        restrictions.visibility = TopicVisibility.partial(Set.of("ledger"));
    }

    /** Time is simulated, and the stall timeout is five minutes. */
    private void assertEndedCleanly(ReassignmentResult result, String reason) {
        assertThatThrownBy(result::throwIfFailed).hasMessageContaining(reason);
        assertThat(result.took()).isLessThan(Duration.ofSeconds(5));
        assertThat(result.pendingCleanup()).isEmpty();
        assertThat(cluster.throttles.set()).isEmpty();
        assertThat(cluster.cordoned).isEmpty();
        assertThat(cluster.ongoing()).isEmpty();
    }

    private ReassignmentResult run(ReassignmentGoal goal) {
        return rig.run(cluster, Plans.observed(cluster, goal));
    }
}
