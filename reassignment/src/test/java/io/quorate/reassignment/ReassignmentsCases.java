// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.AdmissionLimits;
import io.quorate.reassignment.execute.DurabilityExecution;
import io.quorate.reassignment.execute.Numbers;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.execute.ReassignmentExecutor;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.reassignment.throttle.TimeWindow;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.time.Time;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs that are started from {@link Reassignments}, judged with a plain {@code Admin}. They leave no topic behind. */
abstract class ReassignmentsCases {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final DataRate SLOW = DataRate.ofMegabytesPerSecond(1);
    private static final DataRate FAST = DataRate.ofMegabytesPerSecond(200);
    private static final String COPYING = "copying";

    private final List<String> topics = new ArrayList<>();

    @TempDir
    private Path journal;

    abstract TestCluster cluster();

    /** A tool that adds broker 3, and says when it copies. */
    static final class Tool {
        private Tool() {}

        public static void main(String[] args) {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", args[0]))) {
                Reassignments moves = Reassignments.of(Quorate.using(admin))
                        .throttle(SLOW)
                        .journal(FileJournal.in(Path.of(args[1])))
                        .listener(event -> {
                            if (event instanceof ReassignmentEvent.Advanced now
                                    && now.progress().count(MoveState.IN_FLIGHT) > 0) {
                                System.out.println(COPYING);
                            }
                        });
                moves.start(moves.plan(ReassignmentGoal.addBrokers(3)))
                        .await(LIMIT)
                        .throwIfFailed();
            }
        }
    }

    /** The machine's clock, with a time of day that the test sets. */
    private static final class Clock implements Time {
        private volatile Instant now = Instant.parse("2026-01-10T23:00:00Z");

        @Override
        public Instant now() {
            return now;
        }

        @Override
        public long nanos() {
            return Time.system().nanos();
        }

        @Override
        public void sleep(Duration duration) throws InterruptedException {
            Time.system().sleep(duration);
        }

        void advanceHalfADay() {
            now = now.plus(Duration.ofHours(12));
        }
    }

    @AfterEach
    void leavesNothingBehind() throws Exception {
        Set<TopicPartition> ongoing =
                admin().listPartitionReassignments().reassignments().get().keySet();
        admin().deleteTopics(topics).all().get();
        await(() -> admin().listTopics().names().get().stream().noneMatch(topics::contains));
        assertThat(ongoing).isEmpty();
        await(() -> rate(1).isEmpty() && rate(2).isEmpty() && rate(3).isEmpty());
    }

    @Test
    void aToolThatIsKilledWhileItCopiesPlansAgainAndFillsTheNewBroker() throws Exception {
        create("killed", 90, List.of(List.of(1, 2), List.of(2, 1), List.of(1, 2)));
        Process tool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Tool.class.getName(),
                        cluster().bootstrapServers(),
                        journal.toString())
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(tool.inputReader(StandardCharsets.UTF_8).lines().anyMatch(COPYING::equals))
                    .isTrue();
        } finally {
            tool.destroyForcibly().waitFor();
        }
        assertThat(admin().listPartitionReassignments().reassignments().get()).hasSize(2);
        Reassignments moves =
                Reassignments.of(Quorate.using(admin())).throttle(FAST).journal(FileJournal.in(journal));

        moves.start(moves.plan(ReassignmentGoal.addBrokers(3))).await(LIMIT).throwIfFailed();

        await(() -> replicas("killed").stream()
                        .filter(brokers -> brokers.size() == 2 && brokers.contains(3))
                        .count()
                == 2);
    }

    @Test
    void slowsDownOutsideItsWindowMovesOneTopicAtATimeAndRefusesASecondThrottle() throws Exception {
        create("first", 40, List.of(List.of(1)));
        create("second", 41, List.of(List.of(1)));
        create("rival", 0, List.of(List.of(1)));
        Clock clock = new Clock();
        CompletableFuture<Void> held = new CompletableFuture<>();
        Reassignments plain = Reassignments.of(Quorate.connector().time(clock).using(admin()));
        Reassignments moves = plain.throttle(DataRate.ofMegabytesPerSecond(2))
                .window(night())
                .limits(AdmissionLimits.builder().oneTopicAtATime().build())
                .listener(event -> {
                    if (event instanceof ReassignmentEvent.MovesStarted && !held.isDone()) {
                        clock.advanceHalfADay();
                    } else if (event.describe().contains("outside the time window 22:00-06:00")) {
                        held.complete(null);
                    }
                });

        try (ReassignmentExecution run = moves.start(
                moves.plan(new ReassignmentGoal.ChangeReplicationFactor(0, Map.of("first", 2, "second", 2))))) {
            held.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            await(() -> rate(1).equals("1000000"));
            assertThat(admin().listPartitionReassignments().reassignments().get())
                    .containsOnlyKeys(new TopicPartition("first", 0));
            ReassignmentPlan rival =
                    plain.plan(ReassignmentGoal.explicitTarget(TargetReplicas.of("rival", 0, List.of(1, 2))));
            assertThatThrownBy(() -> plain.throttle(FAST).start(rival))
                    .hasMessageContaining("a broker has only one rate");

            run.throttle(FAST);
            clock.advanceHalfADay();
            run.await(LIMIT).throwIfFailed();
        }

        await(() -> replicas("first").getFirst().size() == 2
                && replicas("second").getFirst().size() == 2);
    }

    @Test
    @Tag("full")
    void twoThrottledRunsThatStartTogetherTakeTurns() throws Exception {
        create("left", 0, List.of(List.of(1)));
        create("right", 0, List.of(List.of(1)));
        Reassignments moves = Reassignments.of(Quorate.using(admin()));
        CompletableFuture<Void> throttled = new CompletableFuture<>();
        CompletableFuture<String> rival = new CompletableFuture<>();

        // The first run has set its rate, and has nothing in flight yet.
        ReassignmentExecution first = moves.throttle(FAST)
                .listener(event -> {
                    if (event instanceof ReassignmentEvent.MovesStarted) {
                        throttled.complete(null);
                        rival.join();
                    }
                })
                .start(moves.plan(ReassignmentGoal.explicitTarget(TargetReplicas.of("left", 0, List.of(1, 2)))));
        throttled.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        ReassignmentExecution second = moves.throttle(SLOW)
                .listener(event -> {
                    if (event instanceof ReassignmentEvent.Holding || event instanceof ReassignmentEvent.MovesStarted) {
                        rival.complete(event.describe());
                    }
                })
                .start(moves.plan(ReassignmentGoal.explicitTarget(TargetReplicas.of("right", 0, List.of(1, 2)))));

        first.await(LIMIT).throwIfFailed();
        second.await(LIMIT).throwIfFailed();
        assertThat(rival.join()).contains("Another run of this process uses the throttle of broker 1");
    }

    @Test
    void aPlanNamesItsThrottleAndATooLowOneIsRefusedBeforeTheApproval() throws Exception {
        create("named", 0, List.of(List.of(1)));
        Reassignments plain = Reassignments.of(Quorate.using(admin()));
        Reassignments throttled = plain.throttle(DataRate.ofMegabytesPerSecond(16));
        ReassignmentGoal goal = ReassignmentGoal.moveTopics(Set.of("named"), 2);
        DurabilityPolicy policy =
                DurabilityPolicy.builder().minInSyncReplicas(1).build();
        var move = plain.plan(goal);
        var growth = plain.plan(policy);

        assertThat(List.of(throttled.plan(goal), throttled.restorePlan(move.toJson())))
                .allSatisfy(plan -> {
                    assertThat(plan.describe()).contains("throttle is set to 16 MB/s");
                    assertThat(plan.fingerprint()).isEqualTo(move.fingerprint());
                });
        assertThat(List.of(throttled.plan(policy), throttled.restoreDurabilityPlan(growth.toJson())))
                .allSatisfy(plan -> {
                    assertThat(plan.describe()).contains("throttle is set to 16 MB/s");
                    assertThat(plan.fingerprint()).isEqualTo(growth.fingerprint());
                });

        DataRate crawl = DataRate.ofBytesPerSecond(500_000);
        for (Reassignments slow : List.of(plain.throttle(crawl), plain.window(night().throttleOutside(crawl)))) {
            assertThatThrownBy(() -> slow.plan(goal)).hasMessageContaining("500 kB/s is below the minimum");
            assertThatThrownBy(() -> slow.plan(policy)).hasMessageContaining("500 kB/s is below the minimum");
            assertThat(slow.plan(ReassignmentGoal.moveTopics(Set.of("named"), 1))
                            .isEmpty())
                    .isTrue();
        }
    }

    @Test
    void aDurabilityPlanWaitsForTheWindowAndUsesTheThrottleAndTheJournal() throws Exception {
        create("fragile", 0, List.of(List.of(1)));
        Clock clock = new Clock();
        clock.advanceHalfADay();
        CompletableFuture<Void> held = new CompletableFuture<>();
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> checked = new CompletableFuture<>();
        Reassignments moves = Reassignments.of(Quorate.connector().time(clock).using(admin()))
                .throttle(FAST)
                .journal(FileJournal.in(journal))
                .window(night())
                .listener(event -> {
                    if (event.describe().contains("outside the time window")) {
                        held.complete(null);
                    } else if (event instanceof ReassignmentEvent.MovesStarted) {
                        started.complete(null);
                        checked.join();
                    }
                });

        try (DurabilityExecution run = moves.start(
                moves.plan(DurabilityPolicy.builder().minInSyncReplicas(1).build()))) {
            try {
                held.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
                assertThat(started).isNotDone();
                clock.advanceHalfADay();
                await(() -> rate(1).equals("200000000"));
                assertThat(journal).isDirectoryRecursivelyContaining("glob:**.journal");
            } finally {
                checked.complete(null);
            }
            run.await(LIMIT).requireSuccess();
        }

        await(() -> replicas("fragile").getFirst().size() == 3);
    }

    @Test
    @Tag("full")
    void aReceiverThatRestartsForLongerThanItsGraceKeepsItsCopy() throws Exception {
        create("long", 200, List.of(List.of(1)));
        List<ReassignmentEvent> events = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> partly = new CompletableFuture<>();
        Quorate quorate = Quorate.connector().callTimeout(Duration.ofSeconds(4)).using(admin());
        ReassignmentPlan plan = Reassignments.of(quorate)
                .plan(ReassignmentGoal.explicitTarget(TargetReplicas.of("long", 0, List.of(1, 3))));
        ReassignmentExecutor executor = ReassignmentExecutor.builder(quorate)
                .throttle(DataRate.ofMegabytesPerSecond(10))
                .brokerGrace(Duration.ofMillis(1))
                .listener(event -> {
                    events.add(event);
                    // That much extends the grace by 40 s.
                    if (event instanceof ReassignmentEvent.Advanced now
                            && now.progress().copied().bytes() > 40_000_000) {
                        partly.complete(null);
                    }
                })
                .build();

        try (ReassignmentExecution run = executor.start(plan)) {
            partly.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            cluster().stop(3);
            cluster().start(3);
            run.throttle(FAST);
            run.await(LIMIT).throwIfFailed();
        }

        assertThat(events)
                .noneMatch(ReassignmentEvent.DestinationLost.class::isInstance)
                .filteredOn(ReassignmentEvent.MovesStarted.class::isInstance)
                .hasSize(1);
        await(() -> replicas("long").equals(List.of(List.of(1, 3))));
    }

    private static TimeWindow night() {
        return TimeWindow.daily(LocalTime.of(22, 0), LocalTime.of(6, 0), ZoneOffset.UTC);
    }

    @Test
    void balancingLeadersHoldsTheElectionsThatItsPlanShows() throws Exception {
        create("led", 1, List.of(List.of(1, 2), List.of(1, 2)));
        TopicPartition second = new TopicPartition("led", 1);
        // A new order of the same replicas keeps the leader.
        admin().alterPartitionReassignments(Map.of(second, Optional.of(new NewPartitionReassignment(List.of(2, 1)))))
                .all()
                .get();
        await(() -> replicas("led").get(1).equals(List.of(2, 1)));
        Reassignments moves = Reassignments.of(Quorate.using(admin()));
        var request = ReassignmentRequest.builder(ReassignmentGoal.balanceLeaders())
                .topics("led"::equals)
                .build();
        // Any broker may answer, so keep the first plan that has seen the new order.
        AtomicReference<ReassignmentPlan> seen = new AtomicReference<>();
        await(() -> {
            ReassignmentPlan next = moves.plan(request);
            if (next.moves().isEmpty()) {
                seen.set(next);
            }
            return seen.get() != null;
        });
        ReassignmentPlan plan = Objects.requireNonNull(seen.get());

        assertThat(plan.isEmpty()).isFalse();
        assertThat(plan.elections()).isEqualTo(Map.of(second, 2));
        moves.start(plan).await(LIMIT).requireSuccess();

        await(() -> admin().describeTopics(List.of("led")).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> partition.leader().id())
                .toList()
                .equals(List.of(1, 2)));
    }

    private Admin admin() {
        return cluster().admin();
    }

    private void create(String topic, int megabytes, List<List<Integer>> replicas) throws Exception {
        Map<Integer, List<Integer>> assignment = new HashMap<>();
        replicas.forEach(brokers -> assignment.put(assignment.size(), brokers));
        topics.add(topic);
        Everywhere.create(admin(), new NewTopic(topic, assignment).configs(Map.of("min.insync.replicas", "1")));
        Numbers.fill(cluster().clientConfig(), topic, replicas.size(), megabytes);
    }

    private List<List<Integer>> replicas(String topic) throws Exception {
        return admin()
                .describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .partitions()
                .stream()
                .map(partition -> partition.replicas().stream().map(Node::id).toList())
                .toList();
    }

    private String rate(int broker) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(broker));
        ConfigEntry entry = admin().describeConfigs(List.of(resource))
                .all()
                .get()
                .values()
                .iterator()
                .next()
                .get("leader.replication.throttled.rate");
        return entry != null && entry.source() == ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG ? entry.value() : "";
    }

    private void await(Callable<Boolean> condition) {
        Everywhere.await(admin(), state -> {
            try {
                return condition.call() ? List.of() : List.of("the condition does not hold");
            } catch (Exception e) {
                return List.of(e.toString());
            }
        });
    }
}
