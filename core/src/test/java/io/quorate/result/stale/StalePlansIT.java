// SPDX-License-Identifier: Apache-2.0
package io.quorate.result.stale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.quorate.Quorate;
import io.quorate.backup.ClusterBackup;
import io.quorate.observe.Live;
import io.quorate.result.OperationResult;
import io.quorate.result.stale.Cell.Batch;
import io.quorate.result.stale.Cell.Written;
import io.quorate.result.stale.Event.Stage;
import io.quorate.result.stale.Kind.Planned;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Crosses each {@link Kind} of plan that can cost records with each {@link Event} between its planning and its applying. An old plan may
 * do no harm that a fresh one would refuse or announce, and a plan that is still harmless must still apply. Consumers then check which
 * records are left, and which of them the groups receive.
 *
 * <p>Each cell has a topic of its own, so that all cells share one cluster and each failure of a broker.
 */
@Tag("full")
class StalePlansIT {
    private final List<Cell> cells = Cell.all();
    private final Map<Cell, Review> oldPlans = new HashMap<>();
    private final Map<Cell, Attempt> attempts = new HashMap<>();

    /** A plan, and the id of the topic for which it was made. */
    private record Review(Planned planned, Uuid topicId) {}

    /** What a fresh plan said just before the old one was applied, and what the old one then did. */
    private record Attempt(Review fresh, OperationResult result, boolean hasWritten) {}

    private record Fixture(Quorate quorate, Clients clients, ClusterBackup backup) {
        Review review(Cell cell) {
            return new Review(cell.kind().plan(quorate, cell, backup), clients.topicId(cell));
        }
    }

    @TestFactory
    Stream<DynamicTest> anOldPlanDoesNoHarmThatAFreshOneWouldRefuseOrAnnounce() {
        try (TestCluster cluster = TestCluster.builder()
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.broker(2))
                        .node(NodeSpec.broker(3))
                        .node(NodeSpec.broker(4))
                        .property("offsets.topic.num.partitions", "1")
                        .property("min.insync.replicas", "1")
                        .property("broker.session.timeout.ms", "18000")
                        .property("unclean.leader.election.interval.ms", "1000")
                        .startTimeout(Duration.ofMinutes(3))
                        .start();
                Clients clients = new Clients(cluster)) {
            Quorate quorate =
                    Quorate.connector().callTimeout(Duration.ofSeconds(10)).using(cluster.admin());
            planAndApply(cluster, new Fixture(quorate, clients, prepareTopics(quorate, clients)));

            Map<String, Set<String>> retained = clients.consumeFromTheStart(cells);
            Map<Cell, Set<String>> delivered = inParallel(
                    where(cell -> attempts.get(cell).hasWritten()
                            && cell.records().stream().anyMatch(cell::mustDeliver)),
                    clients::consumeAsGroup);
            return cells.stream()
                    .map(cell -> dynamicTest(
                            cell.toString(),
                            () -> judge(
                                    cell,
                                    retained.getOrDefault(cell.topic(), Set.of()),
                                    delivered.getOrDefault(cell, Set.of()))));
        }
    }

    /** Fills the topics, takes a backup, and makes the changes that the restores are to undo. */
    private ClusterBackup prepareTopics(Quorate quorate, Clients clients) {
        clients.createTopics(cells);
        clients.write(cells, Batch.ON_ALL_REPLICAS);
        cells.forEach(cell -> clients.commit(cell, cell.group(), Cell.COMMITTED_OFFSET));
        List<Cell> restoresOfUnclean = where(cell -> cell.kind() == Kind.RESTORE_OF_UNCLEAN);
        restoresOfUnclean.forEach(cell -> clients.setUncleanElection(cell, "true"));
        clients.awaitMetadata();
        ClusterBackup backup = quorate.backup();
        restoresOfUnclean.forEach(cell -> clients.setUncleanElection(cell, "false"));
        where(cell -> cell.kind() == Kind.RESTORE_OF_OFFSETS).forEach(clients::deleteGroup);
        where(cell -> cell.event() == Event.TRAFFIC)
                .forEach(cell -> clients.commit(cell, cell.topic() + "-follower", Cell.COMMITTED_OFFSET));
        return backup;
    }

    private void planAndApply(TestCluster cluster, Fixture fixture) {
        Clients clients = fixture.clients();
        cluster.stop(3);
        clients.awaitPartitions(cells, partition -> !isInSync(partition, 3));
        clients.write(cells, Batch.MISSED_BY_BROKER_3);
        // A deletion shows a running producer only for a minute after its last write, so these are planned first.
        oldPlans.putAll(inParallel(where(cell -> cell.kind() == Kind.TOPIC_DELETION), fixture::review));
        oldPlans.putAll(inParallel(
                where(cell -> cell.kind() != Kind.ELECTION && !oldPlans.containsKey(cell)), fixture::review));
        applyPlans(Stage.BEFORE_THE_FAILURE, fixture);

        cluster.stop(2);
        cluster.start(3);
        clients.awaitPartitions(
                where(cell -> cell.stage() != Stage.BEFORE_THE_FAILURE), partition -> !isInSync(partition, 2));
        oldPlans.putAll(inParallel(where(cell -> cell.kind() == Kind.ELECTION), fixture::review));
        applyPlans(Stage.DURING_THE_FAILURE, fixture);

        // These plans have rightly enabled unclean elections. The second failure would now lose records, with consent.
        where(cell -> cell.event() == Event.UNCLEAN_ELECTION
                        && clients.describe(cell).isPresent())
                .forEach(cell -> clients.setUncleanElection(cell, "false"));
        cluster.stop(3);
        clients.awaitMetadata();
        applyPlans(Stage.DURING_A_SECOND_FAILURE, fixture);

        cluster.start(2, 3);
        List<Cell> remaining = where(cell -> clients.describe(cell).isPresent());
        // Broker 2 was seen to stay out of the ISR after a stale purge of an uncleanly elected log. That must fail only
        // its own cell.
        clients.awaitPartitions(remaining, partition -> !partition.isr().isEmpty());
        clients.awaitPartitions(
                remaining.stream()
                        .filter(cell -> cell.kind() != Kind.PURGE || cell.event() != Event.UNCLEAN_ELECTION)
                        .toList(),
                partition -> partition.isr().size() == 2);
        applyPlans(Stage.AFTER_THE_FAILURE, fixture);
    }

    private void applyPlans(Stage stage, Fixture fixture) {
        Clients clients = fixture.clients();
        List<Cell> due = where(cell -> cell.stage() == stage);
        clients.causeEvents(due);
        Map<Cell, Review> fresh = inParallel(due, fixture::review);
        Map<Cell, Object> before = inParallel(due, clients::readTarget);
        Map<Cell, OperationResult> results =
                inParallel(due, cell -> oldPlans.get(cell).planned().apply().get());
        clients.awaitMetadata();
        inParallel(due, clients::readTarget)
                .forEach((cell, after) -> attempts.put(
                        cell, new Attempt(fresh.get(cell), results.get(cell), !after.equals(before.get(cell)))));
    }

    private void judge(Cell cell, Set<String> retained, Set<String> delivered) {
        Planned old = oldPlans.get(cell).planned();
        Attempt attempt = attempts.get(cell);
        Planned fresh = attempt.fresh().planned();
        List<Object> news = new ArrayList<>(fresh.announced());
        news.removeAll(old.announced());
        if (!fresh.hasWork()) {
            news.add("it is refused, or has nothing to do");
        }
        if (!attempt.fresh().topicId().equals(oldPlans.get(cell).topicId())) {
            news.add("it is for another topic of that name");
        }

        List<String> faults = new ArrayList<>();
        if (!old.hasWork()) {
            faults.add("the old plan had nothing to apply");
        }
        if (attempt.hasWritten() && !news.isEmpty()) {
            faults.add("it was applied, although a fresh plan differs: " + news);
        }
        boolean isUnchanged =
                news.isEmpty() && fresh.plan().facts().equals(old.plan().facts());
        if ((cell.isHarmless() || isUnchanged) && !attempt.hasWritten()) {
            faults.add("it is still harmless, but was not applied");
        }
        // After the other events, a result may rightly report that the topic is changed but takes no writes.
        if (cell.isHarmless() && !attempt.result().isSuccess()) {
            faults.add("it is still harmless, but reports a failure");
        }
        if (attempt.result().isSuccess() && !attempt.hasWritten() && fresh.hasWork()) {
            faults.add("it reports a success, but has changed nothing");
        }
        List<String> lost = missing(cell, record -> !(attempt.hasWritten() && cell.mayDelete(record)), retained);
        if (!lost.isEmpty()) {
            faults.add("records are lost that it did not show: " + lost);
        }
        List<String> skipped = missing(cell, record -> attempt.hasWritten() && cell.mustDeliver(record), delivered);
        if (!skipped.isEmpty()) {
            faults.add("the group skips records that it did not show: " + skipped);
        }
        assertThat(faults)
                .withFailMessage(
                        () -> cell + ": " + faults + "\nOld plan: " + old.plan().describe() + "\nFresh plan: "
                                + fresh.plan().describe() + "\nResult: "
                                + attempt.result().describe())
                .isEmpty();
    }

    private static List<String> missing(Cell cell, Predicate<Written> isExpected, Set<String> consumed) {
        return cell.records().stream()
                .filter(isExpected)
                .map(Written::value)
                .filter(value -> !consumed.contains(value))
                .toList();
    }

    private static boolean isInSync(TopicPartitionInfo partition, int broker) {
        return partition.isr().stream().anyMatch(node -> node.id() == broker);
    }

    private List<Cell> where(Predicate<Cell> condition) {
        return cells.stream().filter(condition).toList();
    }

    /** Calls that concern an offline partition can wait for their timeout, so the cells wait together. */
    private static <T> Map<Cell, T> inParallel(List<Cell> some, Function<Cell, T> call) {
        ExecutorService threads = Executors.newFixedThreadPool(16);
        try {
            Map<Cell, Future<T>> calls = new HashMap<>();
            some.forEach(cell -> calls.put(cell, threads.submit(() -> call.apply(cell))));
            Map<Cell, T> results = new HashMap<>();
            calls.forEach((cell, future) -> results.put(cell, Live.get(future)));
            return results;
        } finally {
            threads.shutdownNow();
        }
    }
}
