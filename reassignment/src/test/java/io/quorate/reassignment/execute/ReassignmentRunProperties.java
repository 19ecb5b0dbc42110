// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.error.KafkaOperationException;
import io.quorate.error.RefusedException;
import io.quorate.observe.ClusterObservationException;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Whatever happens to the cluster and to the process: a run ends, no partition loses its data, nobody's reassignment is
 * left in flight, no throttle stays, the journal is clean, and a run that was cancelled leaves the ordered originals. No partition loses a
 * rack that its plan keeps, and a run is incomplete only if another client or a long outage has caused that. No request of a run does
 * one of the harms of {@link HarmModel}, also if the cluster is degraded from the start.
 */
@Tag("sweep")
class ReassignmentRunProperties {
    private static final ConfigResource BROKER_1 = new ConfigResource(ConfigResource.Type.BROKER, "1");

    @Property(tries = 1000)
    void endsWellWhateverHappens(
            @ForAll Rules rules,
            @ForAll @IntRange(max = 1_000_000) int shape,
            @ForAll("events") List<Weather.Event> events) {
        ControllerModel cluster = cluster(rules);
        cluster.throttles.set(BROKER_1, ThrottleGateway.LEADER_RATE, "123456789");
        ReassignmentPlan plan = Plans.of(cluster, targets(cluster, new Random(shape)));
        Map<TopicPartition, List<Integer>> originals = cluster.replicas();
        Rig rig = new Rig().with(builder -> shape % 2 == 0 ? builder.reroutingExplicitTargets() : builder);
        Weather weather = new Weather(cluster, rig, events);
        cluster.under(weather::next);

        Optional<ReassignmentResult> result = runToTheEnd(rig, cluster, plan, weather);

        assertThat(result).as("the end of the last run").isPresent();
        check(result.get(), cluster, plan, originals, weather, rig);

        // The next plan settles what could not be restored while brokers were away.
        weather.calm();
        ReassignmentResult next = new Rig(rig.journal).run(cluster, Plans.of(cluster, Map.of()));
        assertThat(next.isSuccess()).as(next.describe()).isTrue();
        assertThat(rig.journal.unfinished(ControllerModel.CLUSTER)).isEmpty();
        assertThat(ours(cluster)).isEmpty();
        cluster.partitions.forEach((name, partition) -> partition.isr.forEach(
                node -> assertThat(partition.copied).as("what %s has", name).containsEntry(node, partition.size)));
        assertThat(cluster.throttles.set().getOrDefault(BROKER_1, Map.of()))
                .isEqualTo(Map.of(ThrottleGateway.LEADER_RATE, "123456789"));
        assertNoThrottleOfOurs(cluster);
    }

    /** Brokers may differ in retention, and the cluster is hurt before the plan is made and again before it is run. */
    @Property(tries = 600, shrinking = ShrinkingMode.OFF)
    void harmsNoClusterThatIsAlreadyHurt(@ForAll Rules rules, @ForAll long seed) {
        Random random = new Random(seed);
        ControllerModel cluster = cluster(rules).topic("stock", 2, List.of(List.of(1, 2), List.of(3, 4)));
        if (random.nextBoolean()) {
            cluster.racks.clear();
        }
        // A preferred leader need not lead, as after a restart of its broker.
        cluster.partitions.values().forEach(found -> found.leader = oneOf(found.isr, random));
        random.ints(random.nextInt(3), 1, 7).forEach(node -> cluster.retentionHours.put(node, "1"));
        Rig rig = new Rig().with(builder -> seed % 2 == 0 ? builder.reroutingExplicitTargets() : builder);
        Weather weather = new Weather(cluster, rig, eventsOfARun(random));
        degrade(weather, random);
        weather.recordPlanning();
        ReassignmentPlan plan = Plans.observed(cluster, goal(cluster, random));
        Map<TopicPartition, List<Integer>> originals = cluster.replicas();
        degrade(weather, random);
        cluster.under(weather::next);

        Optional<ReassignmentResult> result = runToTheEnd(rig, cluster, plan, weather);

        assertThat(cluster.harms.found()).as("harms done by %s", plan.moves()).isEmpty();
        if (result.isEmpty()) {
            assertThatThrownBy(() -> rig.run(cluster, plan)).isInstanceOf(RefusedException.class);
            assertThat(cluster.submitted()).as("requests of a refused plan").isZero();
            return;
        }
        check(result.get(), cluster, plan, originals, weather, rig);
        weather.calm();
        ReassignmentResult next = new Rig(rig.journal).run(cluster, Plans.of(cluster, Map.of()));
        assertThat(next.isSuccess()).as(next.describe()).isTrue();
        assertThat(cluster.harms.found()).as("harms done by the next run").isEmpty();
        assertNoThrottleOfOurs(cluster);
    }

    /** A drain: whoever does not come to its end gives the broker back, and whoever does leaves nothing on it. */
    @Property(tries = 300)
    void emptiesABrokerOrGivesItBack(
            @ForAll Rules rules, @ForAll @IntRange(max = 3) int shape, @ForAll("events") List<Weather.Event> events) {
        Set<Integer> leaving = shape % 2 == 0 ? Set.of(1) : Set.of(1, 2);
        // A step cannot keep a cordoned broker, so it replaces all that leave.
        ControllerModel cluster = cluster(rules).allowingAtOnce(leaving.size());
        cluster.harms.drained.addAll(leaving);
        if (shape >= 2) {
            cluster.racks.clear();
        }
        Map<TopicPartition, List<Integer>> originals = cluster.replicas();
        ReassignmentPlan plan = ReassignmentPlanner.plan(
                ControllerModel.CLUSTER,
                Plans.map(cluster),
                ReassignmentRequest.of(new ReassignmentGoal.Decommission(leaving)));
        Rig rig = new Rig();
        Weather weather = new Weather(cluster, rig, events);
        cluster.under(weather::next);

        ReassignmentResult end = runToTheEnd(rig, cluster, plan, weather).orElseThrow();

        check(end, cluster, plan, originals, weather, rig);
        boolean completed = end.outcome() == Outcome.COMPLETED;
        if (completed) {
            assertThat(end.facts()).contains("broker 1 hosts 0 replicas");
            plan.moves().stream()
                    .map(move -> move.partition())
                    .filter(name -> !weather.isTouched(name))
                    .forEach(name -> assertThat(cluster.partition(name.topic(), name.partition()).replicas)
                            .as(name.toString())
                            .doesNotContainAnyElementsOf(leaving));
        }
        weather.calm();
        ReassignmentResult next = new Rig(rig.journal).run(cluster, Plans.of(cluster, Map.of()));
        assertThat(next.isSuccess()).as(next.describe()).isTrue();
        assertThat(cluster.cordoned).as("after %s", end.describe()).allSatisfy((broker, dirs) -> {
            assertThat(broker).isIn(leaving);
            assertThat(dirs).contains("*");
        });
        if (!completed) {
            assertThat(cluster.cordoned).as("after %s", end.describe()).isEmpty();
        }
        assertNoThrottleOfOurs(cluster);
    }

    @Example
    void uncordonsAfterAKillDuringCleanUp() {
        emptiesABrokerOrGivesItBack(
                Rules.UP_TO_4_2,
                2,
                List.of(
                        new Weather.Event(14, Weather.Kind.BROKER_DIES, 0),
                        new Weather.Event(2, Weather.Kind.BROKER_DIES, 0),
                        new Weather.Event(14, Weather.Kind.BROKER_DIES, 0),
                        new Weather.Event(0, Weather.Kind.OTHERS_REASSIGN, 7),
                        new Weather.Event(1, Weather.Kind.PROCESS_DIES, 0)));
    }

    @Example
    void resumesARollbackThatIsInFlight() {
        endsWellWhateverHappens(
                Rules.UP_TO_4_2,
                1,
                List.of(
                        new Weather.Event(7, Weather.Kind.CANCELLED, 0),
                        new Weather.Event(4, Weather.Kind.DETACHED, 0)));
    }

    private static void check(
            ReassignmentResult result,
            ControllerModel cluster,
            ReassignmentPlan plan,
            Map<TopicPartition, List<Integer>> originals,
            Weather weather,
            Rig rig) {
        assertThat(cluster.harms.found()).as("harms done by %s", plan.moves()).isEmpty();
        Set<TopicPartition> redirected = rig.events.stream()
                .filter(ReassignmentEvent.Redirected.class::isInstance)
                .map(event -> ((ReassignmentEvent.Redirected) event).move().partition())
                .collect(Collectors.toSet());
        plan.moves().forEach(move -> {
            TopicPartition name = move.partition();
            if (!weather.isTouched(name)) {
                List<Integer> replicas = cluster.partition(name.topic(), name.partition()).replicas;
                assertThat(racks(cluster, replicas))
                        .as("racks of %s on %s after %s", move, replicas, result.describe())
                        .isGreaterThanOrEqualTo(Math.min(racks(cluster, move.from()), racks(cluster, move.to())));
                if (result.outcome() == Outcome.COMPLETED && !redirected.contains(name)) {
                    assertThat(replicas)
                            .as("%s after %s", name, result.describe())
                            .isEqualTo(move.to());
                } else if (result.outcome() == Outcome.CANCELLED) {
                    assertThat(replicas)
                            .as("%s after %s", name, result.describe())
                            .isEqualTo(originals.get(name));
                }
            }
        });
        if (result.outcome() == Outcome.COMPLETED) {
            assertThat(result.progress().count(MoveState.DRIFTED)).isZero();
        } else if (result.outcome() == Outcome.INCOMPLETE) {
            assertThat(weather.explains(result))
                    .as("an outside cause of %s", result.describe())
                    .isTrue();
        }
    }

    /** A copy that outlives its run keeps its throttle, and only a result that is to be resumed need not name it. */
    private static void checkCopiesLeftRunning(ReassignmentResult result, ControllerModel cluster, Weather weather) {
        for (TopicPartition name : cluster.harms.copiesOfTheRun()) {
            if (!goesOn(result)) {
                assertThat(result.outcome())
                        .as("with %s in flight: %s", name, result.describe())
                        .isEqualTo(Outcome.INCOMPLETE);
                assertThat(result.describe()).contains(name.toString());
            }
            if (weather.sparedThrottleOf(name)) {
                String throttled = cluster.throttles
                        .set()
                        .getOrDefault(new ConfigResource(ConfigResource.Type.TOPIC, name.topic()), Map.of())
                        .getOrDefault(ThrottleGateway.FOLLOWER_REPLICAS, "");
                cluster.partition(name.topic(), name.partition())
                        .adding
                        .forEach(node -> assertThat(throttled.split(",", -1))
                                .as("throttled followers of %s after %s", name, result.describe())
                                .contains(name.partition() + ":" + node));
            }
        }
    }

    private static long racks(ControllerModel cluster, List<Integer> brokers) {
        return brokers.stream().map(cluster.racks::get).distinct().count();
    }

    /** Starts the plan in one process after the other; empty if none of them comes to an end. */
    private static Optional<ReassignmentResult> runToTheEnd(
            Rig rig, ControllerModel cluster, ReassignmentPlan plan, Weather weather) {
        Optional<ReassignmentResult> result = Optional.empty();
        for (int runs = 0; runs < 12 && result.isEmpty(); runs++) {
            result = run(rig, cluster, plan);
            result.ifPresent(found -> checkCopiesLeftRunning(found, cluster, weather));
            result = result.filter(found -> !goesOn(found));
            if (runs == 6) {
                weather.calm();
            }
        }
        return result;
    }

    /** Runs once; empty if the process died or could not begin. */
    private static Optional<ReassignmentResult> run(Rig rig, ControllerModel cluster, ReassignmentPlan plan) {
        try {
            return Optional.of(rig.run(cluster, plan));
        } catch (CallFault.Killed | RefusedException | ClusterObservationException _) {
            return Optional.empty();
        } catch (KafkaOperationException e) {
            assertThat(e).hasMessageContaining("starting a reassignment").hasCauseInstanceOf(KafkaException.class);
            return Optional.empty();
        }
    }

    private static boolean goesOn(ReassignmentResult result) {
        return result.outcome() == Outcome.DETACHED || result.outcome() == Outcome.FAILED;
    }

    private static List<TopicPartition> ours(ControllerModel cluster) {
        List<TopicPartition> left = new ArrayList<>();
        cluster.ongoing().forEach(found -> left.add(found.partition()));
        return left;
    }

    private static void assertNoThrottleOfOurs(ControllerModel cluster) {
        cluster.throttles
                .set()
                .forEach((resource, values) -> values.forEach((key, value) -> {
                    if (resource.type() == ConfigResource.Type.TOPIC) {
                        for (String entry : value.split(",", -1)) {
                            assertThat(entry).as("%s of %s", key, resource).matches("5[0-6]:10[0-4]");
                        }
                    } else {
                        assertThat(resource).isEqualTo(BROKER_1);
                    }
                }));
    }

    private static ControllerModel cluster(Rules rules) {
        return new ControllerModel(rules, 1, 2, 3, 4, 5, 6)
                .inRacks("a", "b", "c", "a", "b", "c")
                .topic("orders", 2, List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2)))
                .topic("payments", 1, List.of(List.of(1), List.of(2, 1)))
                .topic("untouched", 1, List.of(List.of(4, 5, 6)));
    }

    private static Map<TopicPartition, List<Integer>> targets(ControllerModel cluster, Random random) {
        Map<TopicPartition, List<Integer>> targets = new HashMap<>();
        cluster.partitions.forEach((name, partition) -> {
            if (!name.topic().equals("untouched")) {
                List<Integer> nodes = new ArrayList<>(cluster.brokers);
                Collections.shuffle(nodes, random);
                targets.put(name, List.copyOf(nodes.subList(0, 2 + random.nextInt(2))));
            }
        });
        return targets;
    }

    /** Random targets. Most of them avoid what the check before the start refuses, because such a plan tests no run. */
    private static ReassignmentGoal goal(ControllerModel cluster, Random random) {
        List<TargetReplicas> targets = new ArrayList<>();
        cluster.partitions.forEach((name, partition) -> {
            List<Integer> nodes = new ArrayList<>(cluster.brokers);
            if (random.nextInt(30) > 0) {
                nodes.removeIf(node -> !partition.replicas.contains(node)
                        && (cluster.retentionHours.containsKey(node) || !cluster.online.contains(node)));
            }
            Collections.shuffle(nodes, random);
            if (random.nextBoolean()) {
                // Most real moves keep the replicas that they can.
                nodes.sort(Comparator.comparing(node -> !partition.replicas.contains(node)));
            }
            if (!name.topic().equals("untouched") && !cluster.retentionHours.containsKey(nodes.getFirst())) {
                int factor = Math.min(nodes.size(), 2 + random.nextInt(2));
                targets.add(TargetReplicas.of(name.topic(), name.partition(), nodes.subList(0, factor)));
            }
        });
        return new ReassignmentGoal.ExplicitTarget(targets);
    }

    private static void degrade(Weather weather, Random random) {
        for (int left = random.nextInt(3); left > 0; left--) {
            Weather.Kind kind = random.nextInt(3) == 0 ? Weather.Kind.BROKER_DIES : Weather.Kind.REPLICA_LAGS;
            weather.strike(new Weather.Event(0, kind, random.nextInt(10_000)));
        }
    }

    /** Any events, and more often than by chance a cancellation and the moves of another client. */
    private static List<Weather.Event> eventsOfARun(Random random) {
        List<Weather.Kind> frequent =
                List.of(Weather.Kind.CANCELLED, Weather.Kind.OTHERS_COPY_SLOWLY, Weather.Kind.OTHERS_COPY_AT_ONCE);
        List<Weather.Event> events = new ArrayList<>();
        for (int left = random.nextInt(9); left > 0; left--) {
            Weather.Kind kind = oneOf(random.nextBoolean() ? frequent : List.of(Weather.Kind.values()), random);
            events.add(new Weather.Event(random.nextInt(14), kind, random.nextInt(10_000)));
        }
        return events;
    }

    private static <T> T oneOf(List<T> all, Random random) {
        return all.get(random.nextInt(all.size()));
    }

    @Provide
    Arbitrary<List<Weather.Event>> events() {
        return Combinators.combine(
                        Arbitraries.integers().between(0, 40),
                        Arbitraries.of(Weather.Kind.class),
                        Arbitraries.integers().between(0, 10_000))
                .as(Weather.Event::new)
                .list()
                .ofMaxSize(12);
    }
}
