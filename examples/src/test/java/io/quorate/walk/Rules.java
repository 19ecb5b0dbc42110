// SPDX-License-Identifier: Apache-2.0
package io.quorate.walk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.error.KafkaOperationException;
import io.quorate.fixture.ClusterInUse;
import io.quorate.fixture.OldRecords;
import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthFinding;
import io.quorate.health.HealthStatus;
import io.quorate.reassignment.execute.DurabilityResult;
import io.quorate.reassignment.execute.ReassignmentResult;
import io.quorate.result.OperationResult;
import io.quorate.upgrade.progress.UpgradeResult;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;

/** The rules that {@link Walk} lists. What the cluster is like, they learn from Kafka's own clients alone. */
final class Rules {
    private static final String NO_LOSS =
            "1. No acknowledged record, however old or remote, and no commit is lost without consent";
    private static final String SURVIVAL = "7. No broker or log dir dies of what Quorate asked for";
    private static final String THROTTLE = ".*(throttled|log.dirs.io).*";
    private static final TopicPartition CLAIMS = new TopicPartition("__quorate_claims", 0);

    private final World world;
    private final ClusterInUse inUse;
    private final Map<String, Map<TopicPartition, Long>> commits = new HashMap<>();
    private List<?> retention;

    Rules(World world, ClusterInUse inUse) throws Exception {
        this.world = world;
        this.inUse = inUse;
        retention = retention();
        nothingIsLost();
    }

    void nothingIsLost() throws Exception {
        rule(NO_LOSS, () -> {
            Map<TopicPartition, Map<Long, Long>> unread = new HashMap<>();
            world.acknowledged.forEach((partition, offsets) -> unread.put(partition, new HashMap<>(offsets)));
            if (!unread.isEmpty()) {
                world.read(
                        unread.keySet(),
                        record -> Objects.requireNonNull(
                                        unread.get(new TopicPartition(record.topic(), record.partition())))
                                .remove(
                                        record.offset(),
                                        ByteBuffer.wrap(record.value()).getLong()));
            }
            unread.forEach((partition, offsets) ->
                    assertThat(offsets).as("lost in %s", partition).isEmpty());
            inUse.assertNothingLost();
            for (String group : List.of(
                    ClusterInUse.WORKING_GROUP,
                    ClusterInUse.IDLE_GROUP,
                    ClusterInUse.ASSIGNING_GROUP,
                    ClusterInUse.ABANDONED_GROUP,
                    ClusterInUse.OVERTAKEN_GROUP)) {
                Map<TopicPartition, Long> now = world.commits(group);
                commits.getOrDefault(group, Map.of())
                        .forEach((partition, before) -> assertThat(now.get(partition))
                                .as("commit of %s in %s", group, partition)
                                .isBetween(before, group.equals(ClusterInUse.WORKING_GROUP) ? Long.MAX_VALUE : before));
                commits.put(group, now);
            }
        });
    }

    /** Old brokers make no retention check in their first 30 s, so this waits for one only if its result can have changed. */
    void oldRecordsAreKept() throws Exception {
        List<?> before = retention;
        retention = retention();
        rule(NO_LOSS, retention.equals(before) ? inUse.oldRecords()::assertPresent : inUse.oldRecords()::assertKept);
    }

    /** All that decides whether the old records stay: their brokers, and the brokers' configs and release. */
    private List<?> retention() throws Exception {
        Map<String, String> configs = world.configs();
        configs.keySet().removeIf(key -> !Character.isDigit(key.charAt(0)) || key.endsWith(Restarts.SETTING));
        return List.of(
                configs,
                world.release,
                world.replicas(OldRecords.TOPIC).stream().flatMap(List::stream).collect(Collectors.toSet()));
    }

    void theDiskIsRelieved(Attempt<?> attempt) throws Exception {
        rule("2. Success means that the goal holds", attempt.operation.relief);
    }

    /** Beside another operation, a change cannot be attributed to the refused one. */
    void theResultIsTrue(Step step, Attempt<?> attempt, boolean alone) throws Exception {
        boolean refused = attempt.refused || attempt.operation.harmful || attempt.operation.lacking.isPresent();
        rule("2. Success means that the goal holds, and a refusal that nothing changed", () -> {
            if (attempt.succeeded()) {
                assertThat(attempt.operation.harmful)
                        .as("succeeded without consent")
                        .isFalse();
                attempt.operation.goal.check();
            } else if (alone && (refused || ended(attempt, ReassignmentResult.Outcome.CANCELLED))) {
                assertUnchanged(step.replicas, world.replicas(), partition -> step.foreign.contains(partition.topic()));
                if (refused) {
                    assertUnchanged(
                            step.configs,
                            world.configs(),
                            key -> step.foreign.contains(key.substring(0, key.indexOf(' '))));
                }
            }
        });
    }

    private static boolean ended(Attempt<?> attempt, ReassignmentResult.Outcome outcome) {
        return attempt.result
                .filter(result -> result instanceof ReassignmentResult moved && moved.outcome() == outcome)
                .isPresent();
    }

    private static <K> void assertUnchanged(Map<K, ?> before, Map<K, ?> now, Predicate<K> excused) {
        Stream.concat(before.keySet().stream(), now.keySet().stream())
                .filter(excused.negate())
                .forEach(key -> assertThat((Object) now.get(key)).as("%s", key).isEqualTo(before.get(key)));
    }

    void aValidOperationSucceeds(Attempt<?> attempt) throws Exception {
        rule("3. Without an event, a valid operation succeeds, and planning it again finds nothing to do", () -> {
            assertThat(attempt.succeeded()).as("%s succeeds", attempt).isTrue();
            attempt.operation.goalAtRest.check();
            assertThat(attempt.findsNothingToDo())
                    .as("the second plan is empty")
                    .isTrue();
        });
    }

    void theRefusalNamesTheRelease(Attempt<?> attempt) throws Exception {
        rule("3. What the release lacks is refused, with the release that it needs", () -> {
            assertThat(attempt.succeeded()).as("%s succeeds", attempt).isFalse();
            assertThat(attempt.told).contains(attempt.operation.lacking.orElseThrow());
        });
    }

    /** After the remedy for a receiver that would have deleted old records. */
    void theRefusalWasNeeded() throws Exception {
        rule(
                "3. Only a move that would delete records is refused for its retention",
                () -> assertThat(world.replicas(OldRecords.TOPIC))
                        .anyMatch(on -> on.contains(ClusterChoice.LATE_BROKER)));
    }

    /** A cancellation or a new tool is the user's own act, so it needs no remedy unless the cluster has changed too. */
    void theRunObeys(Attempt<?> attempt, boolean cancelled) throws Exception {
        rule("4. A run that is cancelled stops, and one that is resumed finishes", () -> {
            assertThat(attempt.refused).as("refused").isFalse();
            OperationResult result = attempt.result.orElseThrow();
            boolean stopped = ended(attempt, ReassignmentResult.Outcome.CANCELLED)
                    || (result instanceof DurabilityResult durable
                            && durable.outcome() == DurabilityResult.Outcome.CANCELLED)
                    || (result instanceof UpgradeResult restart && restart.outcome() == UpgradeResult.Outcome.ABORTED);
            // A cancellation may come too late.
            assertThat(result.isSuccess() || (cancelled && stopped))
                    .as(result.describe())
                    .isTrue();
        });
    }

    void theRemedyWorks(Attempt<?> attempt) throws Exception {
        rule("4. After an event, the documented remedy reaches the goal", () -> {
            attempt.remedy();
            world.settle();
            attempt.operation.goal.check();
            attempt.operation.goalAtRest.check();
        });
    }

    /** Before any remedy, which would remove it. */
    void aSuccessLeavesNoThrottle() throws Exception {
        rule(
                "5. No throttle stays after a success",
                () -> assertThat(world.configs().keySet())
                        .filteredOn(key -> key.matches(THROTTLE))
                        .isEmpty());
    }

    /** A claim that could not be released while a node was away stays until it expires. */
    void nothingStays(Step step, boolean nodeFailed) throws Exception {
        rule("5. No throttle, cordon or claim stays, and no partition loses a replica or a rack unasked", () -> {
            assertThat(world.configs().keySet())
                    .filteredOn(key -> key.matches(THROTTLE) || key.contains("cordoned"))
                    .isEmpty();
            Await.Assertion noClaims = () -> assertThat(claims()).as("claims").isEmpty();
            if (nodeFailed) {
                Await.until(noClaims);
            }
            noClaims.check();
            world.replicas().forEach((partition, on) -> {
                List<Integer> before = step.replicas.getOrDefault(partition, on);
                if (!step.placed.contains(partition.topic())) {
                    assertThat(on)
                            .as("%s was on %s", partition, before)
                            .hasSizeGreaterThanOrEqualTo(before.size())
                            .matches(
                                    now -> step.foreign.contains(partition.topic())
                                            || World.racks(on)
                                                    >= Math.min(World.racks(before), World.racks(step.staying)),
                                    "keeps its racks");
                }
            });
        });
    }

    private Collection<String> claims() throws Exception {
        Map<String, String> live = new HashMap<>();
        if (world.topics().contains(CLAIMS.topic())) {
            world.read(List.of(CLAIMS), record -> {
                live.remove(record.key());
                if (record.value() != null && record.timestamp() > System.currentTimeMillis() - 30_000) {
                    live.put(record.key(), new String(record.value(), StandardCharsets.UTF_8));
                }
            });
        }
        return live.values();
    }

    void healthAgrees(Tool tool, Producer<byte[], byte[]> producer) throws Exception {
        rule("6. Once the cluster has settled, health agrees with what clients can do", () -> {
            for (Future<?> record : world.write(producer)) {
                record.get();
            }
            inUse.assertWorking();
            boolean spread = world.replicas().values().stream().allMatch(World::isSpread);
            ClusterHealth health = tool.quorate.health();
            // How full the disk of this machine is, is not the walk's doing.
            assertThat(health.findings())
                    .as(health.describe())
                    .filteredOn(finding -> finding.status() != HealthStatus.HEALTHY
                            && !(world.disks.isEmpty() && finding.id().equals("log-dirs-filling")))
                    .map(HealthFinding::id)
                    .isEqualTo(spread ? List.of() : List.of("partitions-rack-unsafe"));
        });
    }

    /** Asks only the operating system, so it also works during a fault. */
    static void noBrokerDies(Step step) throws Exception {
        rule(SURVIVAL, () -> {
            assertThat(step.failedStart).isEmpty();
            for (int broker : World.BROKERS) {
                OptionalLong now = step.world.cluster.node(broker).pid();
                if (!step.restarting.contains(broker)) {
                    assertThat(now)
                            .as("process of broker %d", broker)
                            .isEqualTo(step.processes.getOrDefault(broker, now));
                }
            }
            assertThat(step.world.disks.values())
                    .filteredOn(disk -> disk.freeBytes() == 0)
                    .as("full disks")
                    .isEmpty();
        });
    }

    /** Once the faults are repaired. */
    void everyBrokerIsWhole(Step step) throws Exception {
        noBrokerDies(step);
        rule(SURVIVAL, () -> {
            for (int broker : World.BROKERS) {
                assertThat(world.cluster.node(broker).pid())
                        .as("process of broker %d", broker)
                        .isPresent();
                Await.until(() -> assertThat(world.logDirs(broker)).isNotEmpty());
                world.logDirs(broker)
                        .forEach((path, dir) -> assertThat(dir.error()).as(path).isNull());
            }
        });
    }

    /** By default, a run reports a stall after a minute. */
    static void aStalledRunSaysWhy(Progress progress) throws Exception {
        rule(
                "8. A run that makes no progress says why",
                () -> assertThat(progress.unexplained())
                        .as("time without progress or a reason")
                        .isLessThan(Duration.ofSeconds(90)));
    }

    private static void rule(String text, Await.Assertion holds) throws Exception {
        try {
            holds.check();
        } catch (AssertionError | KafkaOperationException e) {
            throw new AssertionError("Rule " + text + ": " + e.getMessage(), e);
        }
    }
}
