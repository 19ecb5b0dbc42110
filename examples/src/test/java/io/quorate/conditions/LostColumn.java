// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.election.ElectionPlan;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/** A broker that never returns. A cell takes only the steps that a message names, and those that their refusals name. */
final class LostColumn {
    private static final int LOST = ReassignmentRows.SPARE;
    private static final TopicPartition REPLICATED = new TopicPartition(Names.PREFIX + "ledger", 0);
    private static final TopicPartition SINGLE = new TopicPartition(Names.PREFIX + "audit", 0);
    /** A topic with one replica would refuse these even without a lost broker. */
    private static final Set<String> RESTARTS =
            Set.of("restart-safety", "plan-restart", "plan-upgrade", "rolling-restart");

    private static final Set<String> OTHERS =
            Set.of("health", "backup", "cluster-config", "durability", "sweep-throttles");

    private final Fixture fixture;
    private final User user;
    private final Quorate quorate;

    private LostColumn(Fixture fixture) {
        this.fixture = fixture;
        user = fixture.user();
        quorate = user.quorate();
    }

    static Condition column() {
        return new Condition(
                        "lost",
                        "Broker 4 is lost for good. Runs `health` and what *dead* hinders. Remedy: the printed one.")
                .only(row -> RESTARTS.contains(row.id) || OTHERS.contains(row.id))
                .partial(SINGLE.topic(), "health")
                .partial("broker 4", "backup", "sweep-throttles")
                .refuses("DATA_LOSS.*broker 4 is down", "cluster-config")
                .refuses("\\b4\\b", "durability")
                .refuses("\\b4\\b", RESTARTS.toArray(String[]::new))
                .each(LostColumn::run);
    }

    private static void run(Cell cell) throws Exception {
        Fixture f = cell.fixture();
        String row = cell.operation().id;
        ReassignmentRows.registerStoppedBroker(f, running -> {
            f.oracle.create(REPLICATED.topic(), Map.of(0, List.of(LOST, 1, 2)));
            var minIsr = new Oracle.DynamicConfig(Oracle.topic(REPLICATED.topic()), "min.insync.replicas", "2");
            f.oracle.set(minIsr.resource(), minIsr.key(), minIsr.value());
            f.foreignConfigs.add(minIsr);
            f.clients.produce(List.of(REPLICATED), 5, 10);
            if (!RESTARTS.contains(row)) {
                f.oracle.create(SINGLE.topic(), Map.of(0, List.of(LOST)));
            }
        });
        LostColumn operator = new LostColumn(f);
        String text = cell.run(operator.user).text();
        cell.remedy(() -> {
            operator.follow(row.equals("health") ? operator.quorate.health().describe() : text);
            return operator.user;
        });
        assertThat(f.oracle.onlineBrokers()).doesNotContain(LOST);
        assertThat(f.clients.readThrough(REPLICATED, Map.of())).containsExactly(0L, 1L, 2L, 3L, 4L);
    }

    private void follow(String text) throws Exception {
        assertThat(text).as("a remedy").containsPattern("DATA_LOSS|planUnclean|[dD]ecommission|unregister");
        if (text.contains("DATA_LOSS")) {
            user.accepted = new Risk[] {Risk.DATA_LOSS};
        }
        if (text.contains("planUnclean")) {
            elect();
        }
        if (text.contains("ReassignmentGoal.decommission") || text.contains("goal Decommission")) {
            step(this::decommission);
            assertThat(fixture.oracle.partitions()).allSatisfy(partition -> {
                assertThat(partition.replicas()).extracting(Node::id).doesNotContain(LOST);
                assertThat(partition.isr()).hasSameSizeAs(partition.replicas());
            });
        }
        if (text.contains("Reassignments.unregister")) {
            step(() -> Result.done(() -> Reassignments.of(quorate).unregister(LOST)));
            assertThat(fixture.oracle.registeredBrokers()).doesNotContain(LOST);
        }
    }

    /** A step that is refused must succeed after its own remedy. */
    private void step(Callable<Result> call) throws Exception {
        Result result = Result.catching(call);
        Matrix.log("  remedy: " + result.status() + ": " + result.text());
        if (result.status() != Result.Status.OK) {
            assertThat(result.text()).containsPattern("planUnclean|goal Decommission");
            follow(result.text());
            result = Result.catching(call);
        }
        assertThat(result.status()).as(result.text()).isEqualTo(Result.Status.OK);
        fixture.environment.brokers.awaitMetadata();
    }

    private Result decommission() {
        Reassignments moves = Reassignments.of(quorate);
        try (var run = moves.start(moves.plan(ReassignmentGoal.decommission(LOST)))) {
            return Result.of(run.await(Await.LIMIT));
        }
    }

    private void elect() throws Exception {
        assertThat(quorate.elections().planUnclean(Set.of(SINGLE)).describe()).contains("planUnclean(Map)");
        ElectionPlan plan = quorate.elections().planUnclean(Map.of(SINGLE, 2));
        assertThat(plan.describe()).contains("restarts EMPTY");
        assertThat(quorate.elections().apply(plan, Set.of()).isSuccess()).isFalse();
        assertThat(fixture.oracle.replicas(SINGLE.topic())).containsExactly(List.of(LOST));

        var result = quorate.elections().apply(plan, Set.of(new TopicConsent(SINGLE.topic(), Risk.DATA_LOSS)));
        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        fixture.environment.brokers.awaitMetadata();
        assertThat(fixture.oracle.replicas(SINGLE.topic())).containsExactly(List.of(2));
        assertThat(fixture.clients.readThrough(SINGLE, Map.of())).isEmpty();
    }
}
