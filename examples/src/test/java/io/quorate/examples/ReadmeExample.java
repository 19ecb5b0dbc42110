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
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.FileUpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.CommandLifecycle;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** The README's samples. {@link ReadmeTest} compares the two, and {@link OneToThreeIT} runs the main job. */
final class ReadmeExample {
    private ReadmeExample() {}

    static void makeDurable(Quorate quorate) {
        // README begin
        Reassignments moves = Reassignments.of(quorate)
                .throttle(DataRate.ofMegabytesPerSecond(50))
                .journal(FileJournal.in(Path.of("target/journal"))); // lets the next run clean up after a kill
        DurabilityPolicy policy = DurabilityPolicy.builder().build(); // 3 replicas, 2 in sync, 3 controllers
        DurabilityPlan plan = moves.plan(policy);
        System.out.println(plan.describe()); // nothing has been changed yet
        moves.start(plan).await(Duration.ofDays(3)).requireSuccess();
        // README end
    }

    static void everythingStartsHere() throws IOException {
        // README entry begin
        TopicPolicy orders = TopicPolicy.named("orders").partitions(12).build();
        TopicPolicies policies = TopicPolicies.builder().topic(orders).build();

        try (Quorate quorate = Quorate.connect("kafka-1:9092,kafka-2:9092")) {
            System.out.println(quorate.health().describe()); // healthy, or what is wrong and what to do
            quorate.backup().writeTo(Path.of("cluster.json")); // topics, offsets and access rules
            quorate.topics().require(policies, Mode.CREATE_MISSING, Duration.ofMinutes(1));
        }
        // README entry end
    }

    static void upgrade(Quorate quorate) {
        // README upgrade begin
        BrokerLifecycle nodes = CommandLifecycle.sshBuilder(Map.of(1, "kafka-1", 2, "kafka-2", 3, "kafka-3"))
                .sudo()
                .build();
        Upgrades upgrades = Upgrades.of(quorate, nodes, FileUpgradeJournal.in(Path.of("upgrade-journal")));
        UpgradePlan upgrade = upgrades.plan(KafkaVersion.of("4.4.0"));
        System.out.println(upgrade.describe());
        upgrades.start(upgrade).await(Duration.ofHours(2)).requireSuccess(); // can be rolled back
        upgrades.finalizeUpgrade(upgrade).await(Duration.ofHours(1)).requireSuccess(); // is permanent
        // README upgrade end
    }
}
