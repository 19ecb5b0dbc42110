// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import io.quorate.Quorate;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The first samples of the README, the first steps and the start-up check. {@link ReadmeTest} compares them with the pages, and
 * {@link OneToThreeIT} runs the main job.
 */
final class ReadmeExample {
    private ReadmeExample() {}

    static void makeDurable(String bootstrapServers) {
        // README begin
        try (Quorate quorate = Quorate.connect(bootstrapServers)) {
            Reassignments moves = Reassignments.of(quorate)
                    .throttle(DataRate.ofMegabytesPerSecond(50))
                    .journal(FileJournal.in(Path.of("target/journal"))); // lets the next run clean up after a kill
            DurabilityPolicy policy = DurabilityPolicy.builder().build(); // 3 replicas, 2 in sync, 3 controllers
            DurabilityPlan plan = moves.plan(policy);
            System.out.println(plan.describe()); // nothing has been changed yet
            moves.start(plan).await(Duration.ofDays(3)).requireSuccess();
        }
        // README end
    }

    static void tool(String[] args) throws IOException {
        // tool begin
        try (Quorate quorate = Quorate.connect(args[0])) {
            System.out.println(quorate.health().describe()); // healthy, or what is wrong and what to do
            quorate.backup().writeTo(Path.of("cluster.json")); // topics, offsets and access rules
        }
        // tool end
    }

    static void checkAtStartUp() {
        // start-up begin
        TopicPolicy orders = TopicPolicy.named("orders")
                .partitions(12)
                .retention(Duration.ofDays(7))
                .build();
        TopicPolicies policies = TopicPolicies.builder().topic(orders).build();

        try (Quorate quorate = Quorate.connect("kafka-1:9092,kafka-2:9092")) {
            quorate.topics().require(policies, Mode.CREATE_MISSING, Duration.ofSeconds(30));
        }
        // start-up end
    }
}
