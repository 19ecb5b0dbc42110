// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.internal.journal.PlanId;
import io.quorate.reassignment.internal.journal.RecordedRun;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.States;
import io.quorate.reassignment.plan.Tickets;
import io.quorate.reassignment.plan.internal.access.PlanAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tickets and a journal with the consent to data loss on broker 2. */
class ReleasedDataLossConsentTest {
    private static final String CLUSTER = "q1Sh-9_ISia_zwGINzRvyQ";
    private static final Uuid AUDIT = Uuid.fromString("YzDIvkSGTsKmHzURqSLqkw");

    private final ClusterState state = cluster();

    @Test
    void theTicketOfAMoveKeepsIt() throws IOException {
        String ticket = text("ticket-move.json");
        ReassignmentPlan plan = Tickets.restore(ticket, state);

        plan.requireSameAs(ticket);
        assertThat(plan.isExecutable()).as(plan.describe()).isTrue();
        assertThat(plan.request().dataLossAllowedOn()).containsExactly(2);
        assertThat(plan.toJson()).contains("\"data loss on broker 2\"");
    }

    @Test
    void theTicketOfADurabilityPlanKeepsIt() throws IOException {
        String ticket = text("ticket-durability.json");
        DurabilityPlan plan = DurabilityPlanner.following(ticket).plan(state);

        assertThat(plan.isExecutable()).as(plan.describe()).isTrue();
        plan.requireSameAs(ticket);
        assertThat(plan.policy().dataLossAllowedOn()).containsExactly(2);
        assertThat(plan.toJson()).contains("\"data loss on broker 2\"");
    }

    @Test
    void theJournalKeepsIt(@TempDir Path directory) throws IOException {
        List<String> lines = text("reassignment-journal-topic.txt")
                .lines()
                .filter(line -> line.startsWith(CLUSTER))
                .map(line -> line.substring(line.indexOf('\t') + 1))
                .toList();
        RecordedRun journal = new RecordedRun();
        FileJournal.read(Files.write(directory.resolve("lines"), lines), journal);
        ReassignmentPlan approved = Tickets.restore(text("ticket-move.json"), state);

        ReassignmentPlan resumed = PlanAccess.get()
                .resume(journal.storedPlan().orElseThrow(), approved.moves(), Map.of("audit", AUDIT), state);

        assertThat(journal.isResumable()).isTrue();
        assertThat(resumed.request().dataLossAllowedOn()).containsExactly(2);
        assertThat(PlanId.of(resumed)).isEqualTo("64a8f316dc8612b707037ef1ffcb4de6");
    }

    private static String text(String name) throws IOException {
        return ReleasedFile.of("866db1d/" + name).text();
    }

    private static ClusterState cluster() {
        Topic audit = Topic.builder("audit")
                .id(AUDIT)
                .partition(Partition.builder(0)
                        .leader(1)
                        .replicas(List.of(1))
                        .isr(List.of(1))
                        .build())
                .build();
        ClusterState base = States.withMinIsr(
                States.withTopic(States.cluster(1, 2), audit), "audit", 1, ConfigValue.Source.STATIC_BROKER);
        return ClusterState.builder(CLUSTER, States.NOW)
                .brokers(base.brokers())
                .topics(base.topics())
                .topicConfigs(base.topicConfigs())
                .brokerConfigs(base.brokerConfigs())
                .clusterDefaults(base.clusterDefaults())
                .features(base.features())
                .quorum(base.quorum())
                .logDirs(base.logDirs())
                .reassignments(base.reassignments())
                .build();
    }
}
